//! [`Stack`]: all variables that one host sees in one scope, as Jinja asks for them.

mod answers;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_files::path;
use strata_value::{Key, Value};

use crate::hidden::Hides;
use crate::jinja::Evaluator;
use crate::layers::{Definition, Layer, Level, Rank, Segment};
use crate::plays::{Condition, Play, Scope, Step};
use crate::project::{Fleet, Host, Project};
use crate::search::Search;
use crate::shape;
use crate::values::Setter;
pub(crate) use answers::MAGIC;

pub(crate) const UNCLEAR_MERGE: &str = "has maps that Ansible may not merge";

/// A copy is cheap.
#[derive(Clone)]
pub(crate) struct Stack<'p> {
    pub project: &'p Project,
    fleet: &'p Fleet,
    /// `None` for the pattern of a play, and for the hosts that only a run can tell.
    host: Option<&'p Host>,
    /// The position of the play.
    play: Option<usize>,
    /// See [`Project::segments_of`].
    directory: Option<usize>,
    pub base: Rc<Base>,
    scope: Option<&'p Scope>,
    pub task: Option<TaskPlace<'p>>,
    pub mode: Mode,
    /// Whether it is for a task, whose own `vars` it lacks.
    lacks_task: bool,
}

/// What all scopes of a play have.
#[derive(Clone, Default)]
pub(crate) struct Base {
    /// Weakest first.
    segments: Vec<Arc<Segment>>,
    /// The variable of `-e` that puts the host into the play. It beats all others.
    extra: Option<Arc<Segment>>,
    /// Something that may define any further name.
    pub unseen_source: Option<String>,
    /// Whether that is only a role which the repository lacks.
    lacks_only_roles: bool,
    /// The entries of `vars_files` that are not among the segments.
    pub open_files: Vec<OpenFile>,
    /// For each reason that it has given, the variable, and whether that simply has no definition here.
    causes: RefCell<HashMap<String, (String, bool)>>,
}

/// How to treat what is encrypted.
#[derive(Clone, Copy, Default)]
pub(crate) struct Mode {
    /// Whether a value is unknown if an unseen file may replace it.
    pub is_cautious: bool,
    /// Whether to decrypt single values of Vault, which is slow.
    pub decrypts: bool,
}

/// Where a task is among those of its host.
#[derive(Clone, Copy)]
pub(crate) struct TaskPlace<'p> {
    pub step: &'p Step,
    /// All files that the host loads with `include_vars`, in order.
    pub included: &'p [Included],
    /// How many of those it certainly comes after.
    pub earlier_includes: usize,
    /// The variables that only an older state has.
    pub removed: &'p [Key],
    /// Where its template is, while that is rendered.
    pub template_directory: Option<&'p str>,
}

/// A file of `include_vars`.
pub(crate) struct Included {
    pub layer: Arc<Layer>,
    /// The play in which the host loads it for certain, if there is one.
    pub certain_play: Option<usize>,
}

/// An entry of `vars_files` whose name needs a run, or that the repository lacks.
#[derive(Clone)]
pub(crate) struct OpenFile {
    /// As it is written.
    pub name: String,
    /// The files that it may be. Without any, it may have any variable.
    pub candidates: Vec<Arc<Layer>>,
}

impl<'p> Stack<'p> {
    /// Returns the variables of a host outside of any play.
    pub(crate) fn of_host(project: &'p Project, host: &'p Host, directory: Option<usize>) -> Self {
        let mut base = Base::default();
        base.segments.extend(project.segments_of(host, directory).iter().cloned());
        base.segments.push(Arc::clone(&project.extra_variables));
        if host.is_stand_in {
            base.unseen_source = Some("the real inventory".to_owned());
        }
        Self { host: Some(host), directory, ..Self::new(project, project.fleet_of(host), base) }
    }

    /// Returns the variables of a host in the tasks of a play.
    pub(crate) fn of_play(project: &'p Project, host: &'p Host, position: usize) -> Self {
        let play = &project.plays.all[position];
        let mut stack = Self::of_host(project, host, project.directory_of(play));
        stack.play = Some(position);
        stack.add_play(play, stack.fleet.placements[position].extra_variables.get(&host.id));
        stack
    }

    /// Returns the variables of any host in the tasks of a play. Its inventory may replace each default.
    pub(crate) fn of_any_host(project: &'p Project, fleet: &'p Fleet, position: usize) -> Self {
        let segments = vec![Arc::clone(&project.extra_variables)];
        let base = Base { segments, unseen_source: Some("the host".to_owned()), ..Base::default() };
        let mut stack = Self { play: Some(position), ..Self::new(project, fleet, base) };
        stack.add_play(&project.plays.all[position], None);
        stack
    }

    /// Returns the variables that the `hosts` of a play see.
    pub(crate) fn of_pattern(
        project: &'p Project,
        fleet: &'p Fleet,
        play: &Play,
        extra: Option<&Arc<Segment>>,
    ) -> Self {
        let mut stack = Self::new(project, fleet, Base::default());
        stack.add_play(play, extra);
        // A default such as that of `target | default('web')` is the usual case.
        let base = Rc::make_mut(&mut stack.base);
        base.unseen_source = None;
        base.segments.retain(|segment| !segment.names.is_empty());
        stack
    }

    /// Returns the variables in one scope of its play.
    pub(crate) fn within(&self, scope: &'p Scope) -> Self {
        Self { scope: Some(scope), ..self.clone() }
    }

    pub(crate) fn evaluator(&self) -> Evaluator<'_> {
        Evaluator::new(self, &self.project.layers.templates)
    }

    /// Lists its segments, weakest first.
    pub(crate) fn segments(&self) -> impl DoubleEndedIterator<Item = &Arc<Segment>> {
        // The defaults of a role come right after those of its play.
        let (weakest, others) = self.base.segments.split_at(usize::from(self.scope.is_some()));
        let of_task = self.task.map(|task| task.step.segments(&self.project.layers));
        let defaults = weakest.iter().chain(self.scope.map(|scope| &scope.defaults));
        let variables =
            self.scope.map(|it| &it.variables).into_iter().chain(of_task.map(|it| &it[0]));
        defaults.chain(others).chain(variables).chain(self.parameters())
    }

    /// Lists the parameters of its role and of its includes, which beat the names that tasks set.
    fn parameters(&self) -> impl DoubleEndedIterator<Item = &Arc<Segment>> {
        let of_includes = self.task.map(|task| &task.step.segments(&self.project.layers)[1]);
        self.scope.map(|scope| &scope.parameters).into_iter().chain(of_includes)
    }

    /// Says what its encrypted files may define.
    pub(crate) fn hides(&self) -> Hides {
        self.segments().map(|segment| segment.hides).max().unwrap_or_default()
    }

    /// Whether the [cautious mode](Mode::is_cautious) may give other answers.
    pub(crate) fn has_unseen_files(&self) -> bool {
        self.hides() != Hides::Nothing || self.has_absent_file() || self.host.is_none()
    }

    fn has_absent_file(&self) -> bool {
        self.base.open_files.iter().any(|file| file.candidates.is_empty())
    }

    fn extra_definition(&self, name: Key) -> Option<&Arc<Definition>> {
        self.project.extra_variables.get(name).or_else(|| self.base.extra.as_ref()?.get(name))
    }

    /// Returns the variable that wins for a name.
    pub(crate) fn definition(&self, name: Key) -> Option<Arc<Definition>> {
        if let Some(definition) = self.extra_definition(name) {
            return Some(Arc::clone(definition));
        }
        let layers = &self.project.layers;
        let mut definitions = self.segments().filter_map(|segment| segment.get(name));
        if !layers.merges_maps {
            return definitions.next_back().cloned();
        }
        let weakest = Arc::clone(definitions.next()?);
        Some(definitions.fold(weakest, |below, above| layers.joined(&below, above)))
    }

    /// Whether `hash_behaviour = merge` may give something else than merging all levels in order.
    ///
    /// Ansible first merges some neighboring levels, so a string between two maps may or may not hide the lower one.
    /// The `vars` of an import replace those of its plays, and the `vars` of nested tasks replace each other.
    pub(crate) fn has_unclear_merge(&self, name: Key) -> bool {
        if !self.project.layers.merges_maps {
            return false;
        }
        let levels = self.segments().flat_map(|segment| &segment.levels);
        let written: Vec<_> =
            levels.filter_map(|level| Some((level, level.layer.values.get(name)?))).collect();
        let Some(((_, winner), lower)) = written.split_last() else { return false };
        let is_inline = |level: &Level| level.rank >= Rank::Play && !level.layer.is_whole_file;
        let in_play = written.iter().filter(|(level, _)| level.rank == Rank::Play).count();
        let inline = written.iter().filter(|(level, _)| is_inline(level)).count();
        let hides_lower =
            |at: usize| lower[..at].iter().any(|(_, below)| hides_map(below, lower[at].1));
        winner.as_map().is_some()
            && (in_play > 1 || inline - in_play > 1 || (0..lower.len()).any(hides_lower))
    }

    pub(crate) const fn is_in_play(&self) -> bool {
        self.play.is_some()
    }

    /// Says what may replace the value of a name during a run, if anything does.
    pub(crate) fn setter_of(&self, name: Key) -> Option<Setter> {
        let effects = &self.project.plays.all[self.play?].effects;
        let is_of_task = effects.may_set(name) && !self.is_parameter(name)
            || self.lacks_task && effects.local_names.contains(&name);
        let mut candidates = self.base.open_files.iter().flat_map(|file| &file.candidates);
        let setter = if is_of_task {
            Setter::Task
        } else if candidates.any(|layer| layer.values.get(name).is_some())
            && !self.is_above_files(name)
        {
            Setter::VariableFile
        } else {
            return None;
        };
        self.extra_definition(name).is_none().then_some(setter)
    }

    fn is_parameter(&self, name: Key) -> bool {
        self.parameters().any(|parameters| parameters.get(name).is_some())
    }

    /// Returns the definition of a name that an earlier `include_vars` has certainly loaded, unless anything beats it.
    fn included(&self, name: Key) -> Option<&Arc<Definition>> {
        let task = self.task?;
        let may_have =
            |it: &&Included| it.layer.values.get(name).is_some() || it.layer.is_encrypted;
        let last = task.included[..task.earlier_includes].iter().rfind(may_have)?;
        let wins = last.certain_play == self.play
            && !self.project.plays.all[self.play?].effects.set_names.contains(&name)
            && !self.is_parameter(name)
            && self.extra_definition(name).is_none();
        last.layer.definition(name).filter(|_| wins)
    }

    /// Lists its levels, strongest first.
    fn levels(&self) -> impl Iterator<Item = &Level> {
        self.segments().rev().flat_map(|segment| segment.levels.iter().rev())
    }

    /// Whether a name has a definition that beats `vars_files`.
    fn is_above_files(&self, name: Key) -> bool {
        self.levels()
            .any(|level| level.rank > Rank::PlayFile && level.layer.values.get(name).is_some())
    }

    /// Whether a file that Strata cannot see may replace the definition of a name.
    fn may_be_replaced(&self, name: Key) -> bool {
        let text = name.as_str().unwrap_or_default();
        let mut above = self.levels().take_while(|level| level.layer.values.get(name).is_none());
        let is_default = |level: &Level| level.rank == Rank::RoleDefaults;
        let mut defining = self.levels().filter(|level| level.layer.values.get(name).is_some());
        self.extra_definition(name).is_none()
            && (self.hides().covers(text) && above.any(|level| level.layer.hides.covers(text))
                || self.has_absent_file() && !self.is_above_files(name)
                || self.host.is_none() && defining.next().is_some_and(is_default))
    }

    /// Says where a name of a file is looked for.
    pub(crate) fn search(&self, folder: &'static str) -> Search {
        let Some(play) = self.play.map(|position| &self.project.plays.all[position]) else {
            return Search::new(folder, std::slice::from_ref(&self.project.directory));
        };
        let Some(task) = self.task else {
            let mut search_path = self.scope.map_or_default(|scope| scope.directories.clone());
            search_path.push(path::parent(&play.file).to_owned());
            return Search::new(folder, &search_path);
        };
        let mut search = task.step.search(folder, play);
        // The directory of the playbook stays the last one.
        let last = search.directories.len() - 1;
        search.directories.splice(last..last, task.template_directory.map(str::to_owned));
        search
    }

    /// Whether one of some conditions is certainly false. `scope` is that of the task which has inherited them.
    pub(crate) fn rules_out(&self, conditions: &[Condition], scope: usize) -> bool {
        let stack = Self { mode: Mode { is_cautious: true, decrypts: true }, ..self.clone() };
        conditions.iter().any(|Condition { expression, scope: own }| {
            let stack = stack.for_condition(own.unwrap_or(scope));
            *expression == Value::bool(false)
                || expression.as_str().is_some_and(|text| stack.evaluator().is_false(text))
        })
    }

    /// Returns the variables that a `when` in a scope of its play has, whichever task inherits it.
    pub(crate) fn for_condition(&self, scope: usize) -> Self {
        let scope = self.play.map(|play| &self.project.plays.all[play].scopes[scope]);
        Self { lacks_task: true, scope, ..self.clone() }
    }

    fn new(project: &'p Project, fleet: &'p Fleet, base: Base) -> Self {
        Self {
            project,
            fleet,
            host: None,
            play: None,
            directory: None,
            base: Rc::new(base),
            scope: None,
            task: None,
            mode: Mode::default(),
            lacks_task: false,
        }
    }

    fn add_play(&mut self, play: &Play, extra: Option<&Arc<Segment>>) {
        let base = Rc::make_mut(&mut self.base);
        base.extra = extra.cloned();
        base.segments.insert(0, Arc::clone(&play.defaults));
        base.segments.push(Arc::clone(&play.variables));
        for alternatives in &play.variable_files {
            self.add_variable_file(play, alternatives);
        }
        let base = Rc::make_mut(&mut self.base);
        base.segments.push(Arc::clone(&play.exports));
        base.segments.extend(extra.cloned());
        if base.unseen_source.is_none() {
            base.lacks_only_roles = play.effects.unseen_source.is_none();
            base.unseen_source = play.effects.any_unseen_source();
        }
    }

    /// Adds the first of some files that exists. Their names see only the variables so far.
    fn add_variable_file(&mut self, play: &Play, alternatives: &[Value]) {
        let layers = &self.project.layers;
        let mut names = String::new();
        for written in alternatives {
            names.extend([&self.evaluator().sketch(written).shape(), shape::OR]);
        }
        let search = Search::new("vars", &[path::parent(&play.file).to_owned()]);
        let found = self.project.find(&search, &names);
        let mut candidates: Vec<_> =
            found.files.iter().filter_map(|it| layers.of_vars_files(it)).collect();
        let base = Rc::make_mut(&mut self.base);
        if let Some(layer) = candidates.pop_if(|_| found.is_certain) {
            return base.segments.push(layers.segment_of_vars_files(&play.file, layer));
        }
        let name = alternatives.first().and_then(Value::as_str).unwrap_or_default();
        if layers.store.given.assumes_missing(name) {
            return;
        }
        candidates.retain(|layer| !layer.errors.has_errors());
        if candidates.is_empty() || candidates.iter().any(|layer| layer.is_encrypted) {
            base.unseen_source.get_or_insert_with(|| format!("the `vars_files` of {}", play.file));
        }
        base.open_files.push(OpenFile { name: name.to_owned(), candidates });
    }
}

/// Whether a merge replaces a map, at any depth, by something else.
fn hides_map(below: &Value, above: &Value) -> bool {
    let Some(lower) = below.as_map() else { return false };
    let Some(upper) = above.as_map() else { return true };
    lower.iter().any(|entry| upper.get(entry.key).is_some_and(|own| hides_map(&entry.value, own)))
}
