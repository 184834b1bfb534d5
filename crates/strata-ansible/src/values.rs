//! [`Values`]: what each variable of one host is, in each of its plays and roles.
//!
//! Most variables are the same everywhere. So the scopes form a tree of *frames*: the inventory, below it the plays,
//! and below each its roles. A frame evaluates only the names whose definition differs from that in its parent, and
//! those that read them.

use std::convert::Infallible;
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{Diagnostics, Work};
use strata_files::{OldAndNew, path};
use strata_value::{Key, Marks, Origin, Path, Step, Value};

use crate::hidden::Hides;
use crate::jinja::{Binding, Evaluator, Failure, Variables as _, digest, is_template};
use crate::layers::{Layer, Level};
use crate::plays::ScopeId;
use crate::project::{Host, Project};
use crate::run::Tasks;
use crate::sameness::Sameness;
use crate::stack::{MAGIC, Stack, UNCLEAR_MERGE};
use crate::tagged;

/// The [cause](Flaw::cause) of a value that needs a password.
pub(crate) const VAULT: &str = "Vault";

/// Chooses among the plays and the roles of a host. The default is all of them.
#[derive(Clone, Debug, Default)]
pub struct Selection {
    /// A playbook, perhaps followed by `:` and the line of a play or a role. `none` leaves only the inventory.
    pub play: Option<String>,
    /// The name of a role. Without one, a chosen play stands for its own tasks.
    pub role: Option<String>,
}

/// The variables of one host.
#[derive(Default)]
pub struct Values {
    /// The levels of all its scopes, weakest first.
    pub levels: Vec<Level>,
    /// The names of its variables, in alphabetical order.
    pub keys: Vec<Key>,
    pub(crate) host: usize,
    /// The entries of `vars_files` that the repository lacks.
    pub(crate) absent_files: Vec<String>,
    /// The files that a computed entry of `vars_files` may be.
    possible_files: Vec<Arc<Layer>>,
    pub(crate) frames: Vec<Frame>,
    /// For each name, the frames that have evaluated it, in ascending order.
    records: HashMap<Key, Vec<(usize, Answer)>>,
    sameness: Arc<Sameness>,
}

#[derive(Clone)]
pub(crate) struct Frame {
    /// `None` for the inventory.
    pub scope: Option<ScopeId>,
    parent: Option<usize>,
    /// For the inventory, see [`Project::segments_of`].
    directory: Option<usize>,
    /// Whether the host runs anything there.
    pub is_used: bool,
}

/// A value in one scope.
#[derive(Clone, Debug)]
pub struct Answer {
    /// A string with a flaw stays as it is written.
    pub value: Value,
    /// The parts of the value that are not known.
    pub flaws: Vec<Flaw>,
    /// Where the name of the variable that wins is written.
    pub definition: Origin,
}

/// A part of a value that Strata does not know, or for which Ansible fails.
#[derive(Clone, Debug)]
pub struct Flaw {
    /// The way to it in the value.
    pub path: Path,
    /// Where it is written, or where the error is.
    pub origin: Origin,
    /// A sentence that quotes no value.
    pub reason: String,
    /// A name for what it depends on, such as that of a fact.
    pub cause: String,
    /// Whether Ansible fails for it in any run.
    pub is_error: bool,
    /// Whether it needs a variable or a file that is missing in this scope.
    pub(crate) is_incomplete: bool,
    /// For a value of Vault, a number that changes with its text.
    pub(crate) cipher: u64,
    /// In a diff, a number that changes with all that it is computed from.
    symbol: u64,
}

/// One of the different values that a variable has for a host.
pub struct Variant {
    /// The value.
    pub answer: Answer,
    /// If there are several variants, the scopes that have this one.
    pub scopes: Vec<ScopeId>,
}

/// What may give a variable another value during a run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Setter {
    Task,
    VariableFile,
}

impl Setter {
    pub(crate) const fn noun(self) -> &'static str {
        match self {
            Self::Task => "a task",
            Self::VariableFile => "a computed entry of `vars_files`",
        }
    }

    fn flaw(self, value: &Value) -> Flaw {
        let cause = if self == Self::Task { "tasks" } else { "vars_files" };
        Flaw::new(&Path::default(), value, format!("{} may set it", self.noun()), cause)
    }
}

impl Selection {
    /// Whether it leaves out anything.
    pub const fn is_given(&self) -> bool {
        self.play.is_some() || self.role.is_some()
    }
}

impl Answer {
    /// Lists its values of Vault whose text is not that of an `older` answer, each with the older one.
    pub fn secrets_changed_since<'a>(&'a self, older: &'a Self) -> Vec<OldAndNew<&'a Flaw>> {
        // Only a change that shows in the plain values can move the members of a list.
        let may_have_moved = self.value != older.value;
        let mut changed = Vec::new();
        for new in self.secrets() {
            let path = older_path(&new.path, OldAndNew { old: &older.value, new: &self.value });
            let Some(old) = older.secrets().find(|old| old.path == path) else { continue };
            let has_moved = may_have_moved && (older.has_secret(new) || self.has_secret(old));
            if old.cipher != new.cipher && !has_moved {
                changed.push(OldAndNew { old, new });
            }
        }
        changed
    }

    fn secrets(&self) -> impl Iterator<Item = &Flaw> {
        self.flaws.iter().filter(|flaw| flaw.cipher != 0)
    }

    /// Whether it has a value of Vault at the same path, or at that path in other members of its lists.
    fn has_secret(&self, wanted: &Flaw) -> bool {
        let keys_of = |flaw: &Flaw| {
            let mut steps = flaw.path.steps().to_vec();
            steps.retain(|step| matches!(step, Step::Key(_)));
            steps
        };
        self.secrets().any(|own| own.cipher == wanted.cipher && keys_of(own) == keys_of(wanted))
    }

    /// Whether both have the same value, with the same unknown parts.
    pub fn is_like(&self, other: &Self) -> bool {
        self.value == other.value && self.has_flaws_of(other)
    }

    pub(crate) fn has_flaws_of(&self, other: &Self) -> bool {
        let is_alike = |(a, b): (&Flaw, &Flaw)| {
            a.path == b.path && a.is_error == b.is_error && a.cipher == b.cipher
        };
        self.flaws.len() == other.flaws.len() && self.flaws.iter().zip(&other.flaws).all(is_alike)
    }

    /// Whether the unknown parts of both are computed from the same.
    pub fn has_symbols_of(&self, other: &Self) -> bool {
        self.flaws.iter().map(|flaw| flaw.symbol).eq(other.flaws.iter().map(|flaw| flaw.symbol))
    }

    fn add_doubt(&mut self, setter: Setter) {
        let flaw = setter.flaw(&self.value);
        if self.flaws.first().is_none_or(|first| first.reason != flaw.reason) {
            self.flaws.insert(0, flaw);
        }
    }
}

impl Values {
    /// Lists the different values of a variable. Usually there is one, or none.
    ///
    /// A scope in which the value lacks a variable does not count if another scope has all that it needs.
    pub fn variants(&self, key: Key) -> Vec<Variant> {
        let Some(records) = self.records.get(&key) else { return Vec::new() };
        let first = &records[0].1;
        let is_like_first = |answer: &Answer| {
            answer.definition == first.definition
                && (self.sameness.of_answers(answer, first) || answer.is_like(first))
        };
        if records[1..].iter().all(|(_, answer)| is_like_first(answer)) {
            return vec![Variant { answer: first.clone(), scopes: Vec::new() }];
        }
        let mut variants: Vec<Variant> = Vec::new();
        for (scope, answer) in self.answers(key) {
            let Some(answer) = answer else { continue };
            match variants.iter_mut().find(|variant| variant.answer.is_like(answer)) {
                Some(variant) => variant.scopes.extend(scope),
                None => {
                    variants
                        .push(Variant { answer: answer.clone(), scopes: Vec::from_iter(scope) });
                }
            }
        }
        let is_complete =
            |variant: &Variant| variant.answer.flaws.iter().all(|flaw| !flaw.is_incomplete);
        if variants.iter().any(is_complete) {
            variants.retain(is_complete);
        }
        variants
    }

    /// Lists the definitions of a variable that win in some scope.
    pub fn winners(&self, key: Key) -> Vec<Origin> {
        self.answers(key).filter_map(|(_, answer)| Some(answer?.definition)).collect()
    }

    /// Returns the definition of a variable that wins in a scope.
    pub fn definition_in(&self, scope: ScopeId, key: Key) -> Option<Origin> {
        Some(self.answers(key).find(|(own, _)| *own == Some(scope))?.1?.definition)
    }

    /// Names the host's encrypted files that may have variables.
    pub fn encrypted_files(&self) -> Vec<&String> {
        let layers = self.levels.iter().map(|level| &level.layer);
        layers.filter(|layer| layer.hides != Hides::Nothing).map(|layer| &layer.file).collect()
    }

    /// Lists the scopes in which the host runs anything.
    pub fn scopes(&self) -> impl Iterator<Item = ScopeId> {
        self.frames.iter().filter(|frame| frame.is_used).filter_map(|frame| frame.scope)
    }

    /// Returns a variable in each scope in which the host runs anything.
    pub(crate) fn answers(
        &self,
        key: Key,
    ) -> impl Iterator<Item = (Option<ScopeId>, Option<&Answer>)> {
        let records = self.records.get(&key).map_or(&[][..], Vec::as_slice);
        let used = self.frames.iter().enumerate().filter(|(_, frame)| frame.is_used);
        used.map(move |(position, frame)| {
            let mut line = std::iter::successors(Some(position), |at| self.frames[*at].parent);
            let found =
                line.find_map(|at| records.binary_search_by_key(&at, |record| record.0).ok());
            (frame.scope, found.map(|at| &records[at].1))
        })
    }

    /// Whether the same frames have evaluated a name on both sides, each with the same result.
    pub(crate) fn has_same_records(&self, other: &Self, key: Key) -> bool {
        let (Some(own), Some(others)) = (self.records.get(&key), other.records.get(&key)) else {
            return false;
        };
        let mut later = own.iter().chain(others).skip(1);
        own.iter().map(|(frame, _)| frame).eq(others.iter().map(|(frame, _)| frame))
            && later.all(|(_, answer)| self.sameness.of_answers(answer, &own[0].1))
    }

    fn add_frame(&mut self, frame: Frame, stack: &Stack<'_>, names: &[Key]) -> usize {
        let position = self.frames.len();
        self.frames.push(frame);
        let evaluator = stack.evaluator();
        for name in names {
            if let Some(answer) = answer_of(*name, stack, &evaluator) {
                self.records.entry(*name).or_default().push((position, answer));
            }
        }
        position
    }
}

impl Project {
    /// Evaluates all variables of the host at a position. It fails if a file that the host always loads is broken.
    pub fn values(&self, position: usize, selection: &Selection) -> Result<Values, Diagnostics> {
        let host = &self.hosts()[position];
        Work::Evaluation.add();
        let sameness = Arc::clone(&self.sameness);
        let mut values = Values { host: position, sameness, ..Values::default() };
        let mut segments = Vec::new();
        // For each play directory, the frame of the inventory and its variables.
        let mut roots: Vec<(Option<usize>, usize, Stack<'_>)> = Vec::new();
        for (play, stack, used) in self.chosen_plays(host, selection) {
            let directory = self.directory_of(&self.plays.all[play]);
            let root = roots.iter().position(|root| root.0 == directory).unwrap_or_else(|| {
                let stack = Stack::of_host(self, host, directory);
                let frame = Frame { scope: None, parent: None, directory, is_used: false };
                roots.push((directory, values.add_frame(frame, &stack, &all_names(&stack)), stack));
                roots.len() - 1
            });
            let (_, root, of_inventory) = &roots[root];
            let frame = Frame {
                scope: Some(ScopeId { play, scope: 0 }),
                parent: Some(*root),
                directory,
                is_used: used[0] == 0,
            };
            let of_play = values.add_frame(frame, &stack, &names_that_differ(&stack, of_inventory));
            for scope in used.into_iter().filter(|scope| *scope > 0) {
                let own = &self.plays.all[play].scopes[scope];
                let inner = stack.within(own);
                let frame = Frame {
                    scope: Some(ScopeId { play, scope }),
                    parent: Some(of_play),
                    directory,
                    is_used: true,
                };
                values.add_frame(frame, &inner, &names_that_differ(&inner, &stack));
                segments.extend(own.segments().map(Arc::clone));
            }
            for file in &stack.base.open_files {
                values.absent_files.extend(file.candidates.is_empty().then(|| file.name.clone()));
                values.possible_files.extend(file.candidates.iter().cloned());
            }
            segments.extend(stack.segments().cloned());
        }
        let is_inventory = selection.play.as_deref() == Some("none");
        if values.frames.is_empty() && (is_inventory || !selection.is_given()) {
            let home =
                self.play_directories.iter().position(|directory| *directory == self.directory);
            let stack = Stack::of_host(self, host, home);
            values.add_frame(
                Frame { scope: None, parent: None, directory: home, is_used: true },
                &stack,
                &all_names(&stack),
            );
            segments.extend(stack.segments().cloned());
        }

        self.doubt_names_of_tasks(&mut values);

        let mut seen = HashSet::new();
        segments.retain(|segment| seen.insert(Arc::as_ptr(segment)));
        let mut seen = HashSet::new();
        let levels = segments.iter().flat_map(|segment| &segment.levels);
        values.levels = levels
            .filter(|level| seen.insert((level.rank, Arc::as_ptr(&level.layer))))
            .cloned()
            .collect();
        values.levels.sort_by_key(|level| level.rank);
        values.keys = values.records.keys().copied().collect();
        values.keys.sort_by(|a, b| a.cmp_text(*b));

        // The errors of a role are those of its plays.
        let mut errors = Diagnostics::new();
        for level in
            values.levels.iter().filter(|level| !self.plays.errors.contains_key(&level.layer.file))
        {
            errors.extend(level.layer.errors.clone());
        }
        if errors.has_errors() { Err(errors) } else { Ok(values) }
    }

    /// Whether a variable needs a value of Vault that a password may fit. [`Self::values`] decrypts none, since that is slow.
    pub fn is_sealed(&self, values: &Values, key: Key) -> bool {
        let mut flaws =
            values.records.get(&key).into_iter().flatten().flat_map(|(_, answer)| &answer.flaws);
        self.layers.store.given.vault.is_some() && flaws.any(|flaw| flaw.cause == VAULT)
    }

    /// Evaluates some variables again, and decrypts what they need. The result has only those.
    pub fn decrypted(&self, values: &Values, keys: &[Key]) -> Values {
        let (frames, sameness) = (values.frames.clone(), Arc::clone(&values.sameness));
        let mut opened = Values { host: values.host, frames, sameness, ..Values::default() };
        let host = &self.hosts()[values.host];
        for (key, records) in keys.iter().filter_map(|key| values.records.get_key_value(key)) {
            let mut answers = Vec::new();
            for &(at, _) in records {
                let mut stack = match values.frames[at].scope {
                    Some(ScopeId { play, scope }) => {
                        Stack::of_play(self, host, play).within(&self.plays.all[play].scopes[scope])
                    }
                    None => Stack::of_host(self, host, values.frames[at].directory),
                };
                stack.mode.decrypts = true;
                answers
                    .extend(answer_of(*key, &stack, &stack.evaluator()).map(|answer| (at, answer)));
            }
            opened.records.insert(*key, answers);
        }
        opened.keys = values.keys.iter().copied().filter(|key| keys.contains(key)).collect();
        self.doubt_names_of_tasks(&mut opened);
        opened
    }

    /// Returns a variable that Ansible defines itself, such as `group_names`, for the last scope of a host.
    pub fn magic(&self, values: &Values, name: &str) -> Option<Value> {
        let host = &self.hosts()[values.host];
        let stack = match values.scopes().last() {
            _ if !MAGIC.contains(&name) => return None,
            Some(scope) => Stack::of_play(self, host, scope.play),
            None => Stack::of_host(self, host, None),
        };
        if let Binding::Final(value) = stack.find(name) { Some(value) } else { None }
    }

    /// Says why a host may have a variable that none of its levels shows.
    pub fn unseen_definition(&self, values: &Values, key: Key) -> Option<Flaw> {
        let flaw = |reason, cause| Some(Flaw::new(&Path::default(), &Value::NULL, reason, cause));
        if values.scopes().any(|scope| self.plays.all[scope.play].effects.may_set(key)) {
            return Some(Setter::Task.flaw(&Value::NULL));
        } else if values.possible_files.iter().any(|layer| layer.values.get(key).is_some()) {
            return Some(Setter::VariableFile.flaw(&Value::NULL));
        } else if let Some(file) = values.absent_files.first() {
            return flaw(format!("the absent `{file}` may set it"), "vars_files");
        }
        let name = key.to_string();
        let level = values.levels.iter().rfind(|level| level.layer.hides.covers(&name))?;
        flaw(format!("the encrypted `{}` may set it", level.layer.file), VAULT)
    }

    /// Lists the variables that the templates in a written value name, each with the location of its template.
    pub fn inputs_of(&self, written: &Value) -> Vec<(String, Origin)> {
        let mut inputs: Vec<(String, Origin)> = Vec::new();
        for (_, leaf) in written.leaves() {
            let Some(text) = leaf.as_str().filter(|text| is_template(text)) else { continue };
            for name in &self.layers.templates.mentions(text).variables {
                if inputs.iter().all(|(known, _)| known != name) {
                    inputs.push((name.clone(), leaf.origin()));
                }
            }
        }
        inputs
    }

    /// Whether a selection names any play or role.
    pub fn has_scope(&self, selection: &Selection) -> bool {
        let has_scope = |play| !self.chosen_scopes(play, selection).is_empty();
        selection.play.as_deref() == Some("none") || (0..self.plays.all.len()).any(has_scope)
    }

    /// If a task sets a name in a scope without a definition, the other scopes do not tell the host's value.
    fn doubt_names_of_tasks(&self, values: &mut Values) {
        for &name in &self.set_names {
            let sets_it = |scope: ScopeId| self.plays.all[scope.play].effects.may_set(name);
            if values.records.contains_key(&name)
                && values
                    .answers(name)
                    .any(|(scope, answer)| answer.is_none() && scope.is_some_and(sets_it))
            {
                for (_, answer) in values.records.get_mut(&name).into_iter().flatten() {
                    answer.add_doubt(Setter::Task);
                }
            }
        }
    }

    /// Lists the plays in which a host runs anything, each with its variables and its scopes.
    fn chosen_plays<'p>(
        &'p self,
        host: &'p Host,
        selection: &Selection,
    ) -> Vec<(usize, Stack<'p>, Vec<usize>)> {
        let mut plays = Vec::new();
        for &position in &host.plays {
            let mut scopes = self.chosen_scopes(position, selection);
            if scopes.is_empty() {
                continue;
            }
            let stack = Stack::of_play(self, host, position);
            scopes.retain(|scope| {
                let own = &self.plays.all[position].scopes[*scope];
                !stack.rules_out(&own.conditions, *scope)
                    && own
                        .choice
                        .as_ref()
                        .is_none_or(|choice| Tasks::may_choose(&stack, position, choice))
            });
            if !scopes.is_empty() {
                plays.push((position, stack, scopes));
            }
        }
        plays
    }

    fn chosen_scopes(&self, position: usize, selection: &Selection) -> Vec<usize> {
        let play = &self.plays.all[position];
        let mut line = None;
        if let Some(mut playbook) = selection.play.as_deref() {
            if let Some((file, number)) =
                playbook.rsplit_once(':').filter(|(_, number)| number.parse::<usize>().is_ok())
            {
                playbook = file;
                line = number.parse::<usize>().ok();
            }
            let is_meant = |file: &String| {
                *file == path::clean(playbook) || file.ends_with(&format!("/{playbook}"))
            };
            let has_play =
                |(file, plays): (_, &Vec<_>)| is_meant(file) && plays.contains(&position);
            // A line is one of the named file, and not of a playbook that it imports.
            if !self.plays.by_playbook.iter().any(has_play)
                || line.is_some() && !is_meant(&play.file)
            {
                return Vec::new();
            }
        }
        let mut scopes = Vec::new();
        for (at, scope) in play.scopes.iter().enumerate() {
            let is_wanted = match (&selection.role, &selection.play) {
                (Some(_), _) => scope.role == selection.role,
                (None, Some(_)) => at == 0 || line.is_some_and(|line| line != play.line),
                (None, None) => {
                    at > 0
                        || play.effects.has_tasks
                        || play.scopes.len() == 1
                        || play.effects.any_unseen_source().is_some()
                }
            };
            if is_wanted && line.is_none_or(|line| line == play.line || line == scope.line) {
                scopes.push(at);
            }
        }
        scopes
    }
}

fn all_names(stack: &Stack<'_>) -> Vec<Key> {
    let mut seen = HashSet::new();
    stack
        .segments()
        .flat_map(|segment| &segment.names)
        .copied()
        .filter(|name| seen.insert(*name))
        .collect()
}

/// Lists the names that may have another value in a stack than in its parent.
fn names_that_differ(stack: &Stack<'_>, parent: &Stack<'_>) -> Vec<Key> {
    let mut names = Vec::new();
    let mut known = HashSet::new();
    let is_own = |segment: &&Arc<_>| !parent.segments().any(|other| Arc::ptr_eq(segment, other));
    for name in stack.segments().filter(is_own).flat_map(|segment| &segment.names) {
        let is_same = match (stack.definition(*name), parent.definition(*name)) {
            (Some(own), Some(other)) => {
                Arc::ptr_eq(&own, &other) && stack.setter_of(*name) == parent.setter_of(*name)
            }
            _ => false,
        };
        if !is_same && known.insert(*name) {
            names.push(*name);
        }
    }
    let is_new_play = stack.is_in_play() != parent.is_in_play();
    if is_new_play {
        for name in parent.segments().flat_map(|segment| &segment.names) {
            if stack.setter_of(*name).is_some() && known.insert(*name) {
                names.push(*name);
            }
        }
    }
    let has_other_gaps = stack.base.unseen_source.is_some() != parent.base.unseen_source.is_some()
        || stack.hides() != parent.hides();
    if names.is_empty() && !is_new_play && !has_other_gaps {
        return names;
    }

    // Then those that read one of them, until there are no more.
    let mut pending = Vec::new();
    for name in stack.segments().flat_map(|segment| &segment.computed) {
        pending.extend(stack.definition(*name).filter(|_| !known.contains(name)));
    }
    let of_play = [Key::new("ansible_play_hosts_all"), Key::new("hostvars")];
    loop {
        let count = names.len();
        pending.retain(|definition| {
            let Some(reads) = &definition.reads else { return false };
            let differs = |name: &Key| {
                known.contains(name)
                    || is_new_play && (stack.setter_of(*name).is_some() || of_play.contains(name))
            };
            let is_affected =
                has_other_gaps || reads.is_open || reads.variables.iter().any(differs);
            if is_affected && known.insert(definition.entry.key) {
                names.push(definition.entry.key);
            }
            !is_affected
        });
        if names.len() == count {
            return names;
        }
    }
}

/// Translates a path in a new value to the old one. A member of a list follows the only old member that equals it.
fn older_path(path: &Path, values: OldAndNew<&Value>) -> Path {
    let mut older = Path::default();
    let mut new = Some(values.new);
    for &step in path.steps() {
        new = new.and_then(|outer| outer.step(step));
        let mut equal_members = Vec::new();
        let old_members = older.get(values.old).and_then(Value::as_seq);
        for (position, member) in old_members.into_iter().flatten().enumerate() {
            if Some(member) == new {
                equal_members.push(position);
            }
        }
        older.push(if let [only] = equal_members[..] { Step::Index(only) } else { step });
    }
    older
}

/// Evaluates each string of a variable by itself, so that one unknown part hides no other.
fn answer_of(name: Key, stack: &Stack<'_>, evaluator: &Evaluator<'_>) -> Option<Answer> {
    let definition = stack.definition(name)?;
    let written = &definition.entry.value;
    let mut answer = Answer {
        value: written.clone(),
        flaws: Vec::new(),
        definition: definition.entry.key_origin,
    };
    if definition.reads.is_some() {
        let Ok(value) = written.replace_leaves::<Infallible>(&mut |path, leaf| {
            let ciphertext = tagged::text_of(tagged::VAULT, leaf);
            if let Some(text) = ciphertext.filter(|text| stack.decrypt(text).is_none()) {
                let flaw = Flaw::new(path, leaf, "it is encrypted".to_owned(), VAULT);
                answer.flaws.push(Flaw { cipher: digest(text), ..flaw });
                return Ok(tagged::as_data(leaf));
            }
            if !leaf.as_str().is_some_and(is_template)
                && ciphertext.or(tagged::text_of(tagged::SECRET_TEMPLATE, leaf)).is_none()
            {
                return Ok(tagged::as_data(leaf));
            }
            let (result, is_secret) = evaluator.watching(|| evaluator.evaluate(leaf));
            Ok(match result {
                Ok(value) if is_secret => Some(value.marked(Marks::SENSITIVE)),
                Ok(value) => Some(value),
                Err(failure) => {
                    let failure = if is_secret { failure.without_names() } else { failure };
                    let sketch = stack.project.changes.is_some().then(|| evaluator.sketch(leaf));
                    let symbol =
                        sketch.map_or(0, |sketch| digest(&(sketch.digest(), sketch.symbol)));
                    answer.flaws.push(Flaw { symbol, ..Flaw::of(failure, path, leaf, stack) });
                    tagged::as_data(leaf)
                }
            })
        });
        if let Some(trail) = stack.project.trail() {
            trail.record(name.as_str().unwrap_or_default(), &value);
        }
        answer.value = value;
    }
    if stack.has_unclear_merge(name) {
        answer.flaws.push(Flaw::new(
            &Path::default(),
            written,
            format!("it {UNCLEAR_MERGE}"),
            "merge",
        ));
    }
    if let Some(setter) = stack.setter_of(name) {
        answer.add_doubt(setter);
    }
    Some(answer)
}

impl Flaw {
    fn new(path: &Path, written: &Value, reason: String, cause: &str) -> Self {
        Self {
            path: path.clone(),
            origin: written.origin(),
            reason,
            cause: cause.to_owned(),
            is_error: false,
            is_incomplete: false,
            cipher: 0,
            symbol: 0,
        }
    }

    fn of(failure: Failure, path: &Path, written: &Value, stack: &Stack<'_>) -> Self {
        match failure {
            // `-e` may define it, so this is no error.
            Failure::Undefined(name) => Self {
                is_incomplete: true,
                ..Self::new(path, written, format!("`{name}` is not defined"), &name)
            },
            Failure::Error(message, origin) => Self {
                is_error: true,
                origin: origin.or(written.origin()),
                ..Self::new(path, written, message, "Jinja")
            },
            Failure::Unknown(reason) => {
                let (cause, is_incomplete) =
                    stack.cause_of(&reason).unwrap_or_else(|| ("Jinja".to_owned(), false));
                Self { is_incomplete, ..Self::new(path, written, reason, &cause) }
            }
        }
    }
}
