//! Answers the lookups of running code. A result is opaque if it may depend on data that Strata lacks.
//!
//! | cause | what is opaque |
//! | --- | --- |
//! | `ENC[…]` | that string |
//! | an opaque variable in a token | that part of the string |
//! | a token's key is missing, and the checkout lacks private data | that part of the string |
//! | an opaque variable in a path | each key that some file of that level has |
//! | a file that a sample only may read | each key that it can change |
//! | a level whose function cannot finish, such as Vault | each key whose search reaches it |
//! | a module that is not installed | each key of its namespace, unless the site sets a single value |
//!
//! An opaque value has a reason and an *identity*, which is computed from its inputs. A diff takes two opaque values
//! with one identity as equal. So each function here passes on all that the unknown value may depend on.

use std::collections::BTreeSet;
use std::mem;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_hiera::index::{AnyHost, Level, Place, Unknown};
use strata_hiera::types::UNKNOWN;
use strata_hiera::{
    DECRYPTED, Dialect, Facts, Interpreter, Layer, LookupKey, MapScope, Scope, Searched, Segment,
    Session, Tree,
};
use strata_puppet::{Found, Question, SECRET, Variables, opaque};
use strata_site::model::marks::{has_leaf, shares_memory};
use strata_site::model::{Ciphertext, SecretInputs};
use strata_site::secrets::content;
use strata_value::{Key, Map, Value};

use super::backends::CatalogInterpreter;
use super::facts::HostFacts;
use super::sample::{Doubts, Indexed, OTHER_DATA};
use crate::Site;
use crate::fleet::notes::is_collection;
use crate::hierarchy::{Absent, absent, loose, own_levels, variable_names};

const ABSENT_DATA: &str = "it may come from data that the checkout lacks";
const UNKNOWN_LEVEL: &str = "it may come from a level that Strata cannot read";

/// A tree as Puppet's compiler reads it. All hosts share it.
pub(crate) struct Data {
    tree: Tree,
    missing_modules: BTreeSet<String>,
    has_version_3: bool,
    absent: OnceLock<Vec<Absent>>,
    /// For a variable in a path, the content of all files that it can choose.
    choices: Mutex<HashMap<String, Arc<[Map]>>>,
}

/// The lookups of one host.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct HostData<'d> {
    data: &'d Data,
    /// `None` while the index is being built.
    indexed: Option<Indexed<'d>>,
    session: Session,
    /// The session of `search_known_levels`, which skips the unknown levels.
    skipping_session: Session,
    /// The root keys that were found.
    pub found_keys: Vec<Key>,
    /// Each result, with the key that was asked for, and again with each key that its tokens looked up.
    pub found_values: Vec<(Key, Value)>,
    /// The last large result of each root key, before and after its secrets were marked.
    large_results: HashMap<Key, (Value, Value)>,
    /// The leaves that an earlier evaluation has shown to be secrets.
    pub secret_inputs: SecretInputs,
    /// See [`Fleet::guesses`](crate::Fleet).
    pub guesses: Option<strata_site::secrets::Secrets>,
    /// Whether a file that a sample only may read could have changed a result.
    pub is_in_doubt: bool,
    /// See [`super::HostCatalog::has_unknown_level`].
    pub has_unknown_level: bool,
    pub has_failed_lookup: bool,
    has_run_backend: bool,
    /// Whether the last lookup of a typical host has passed over a level that Strata cannot read.
    has_skipped_level: bool,
    /// Whether the host takes nothing from the files and levels that it cannot see.
    pub is_typical: bool,
}

/// The variables that tokens see: those of the code, and then those of the host.
struct CallerScope<'s> {
    code: &'s dyn Variables,
    facts: &'s HostFacts,
    data: &'s Data,
    backends: CatalogInterpreter<'s>,
}

impl Site {
    pub(super) fn data(&self) -> &Data {
        self.data.get_or_init(|| Data::new(&self.tree))
    }

    /// Whether data that the checkout lacks may have the missing key of a token.
    pub(crate) fn may_lack_keys(&self) -> bool {
        self.data().is_partial(self.hosts.are_samples)
    }

    /// Whether a level may be a backend of Hiera 3. Puppet asks such a backend even if none of its files exists.
    fn has_hiera_3_backend(&self) -> bool {
        self.hierarchy.levels.iter().any(|level| {
            *level.layer() == Layer::Global
                && level.reader().is_none()
                && !level.is_assumed_missing()
                && level.paths().next().is_some()
                && !self.code.environment().has_backend(level.function().0)
        })
    }
}

impl Data {
    pub(crate) fn new(tree: &Tree) -> Self {
        let mut tree = tree.twin().with_decrypt(Arc::new(Ciphertext));
        if tree.dialect() != Dialect::Puppet8 {
            // Puppet 7 is the most lenient with code, so the choice of this dialect causes no error by itself.
            tree = tree.with_dialect(Dialect::Puppet7);
        }
        let (global, _) = tree.levels(&Layer::Global).unwrap_or_default();
        Self {
            missing_modules: crate::missing_modules(&tree),
            has_version_3: global.iter().any(|level| level.version() == 3),
            absent: OnceLock::new(),
            choices: Mutex::default(),
            tree,
        }
    }

    pub(super) fn scope(&self, facts: &Facts) -> MapScope {
        self.tree.scope(facts).without_code()
    }

    /// Whether the server may have [data that the checkout lacks](absent).
    fn is_partial(&self, is_sample: bool) -> bool {
        let tree = &self.tree;
        let find = || own_levels(tree).flat_map(|level| absent(tree, &level)).collect();
        let missing = self.absent.get_or_init(find);
        // For a real host, only data that is surely kept elsewhere counts. A file that nobody wrote must not hide a missing key.
        missing.iter().any(|level| is_sample || level.is_kept_apart(tree))
    }

    /// Lists the values of a root key in all files that a variable can choose.
    fn values_chosen_by(&self, variable: &str, root: Key) -> Vec<Value> {
        let has_variable = |level: &Level| {
            let mut names = variable_names(level.tokens());
            names.any(|name| name == variable || name.split('.').next() == Some(variable))
        };
        let find = || {
            let layers = self.tree.layers().unwrap_or_default();
            let levels =
                layers.iter().flat_map(|layer| self.tree.levels(layer).unwrap_or_default().0);
            levels.filter(has_variable).flat_map(|level| self.files_of(&level)).collect()
        };
        let mut known = self.choices.lock().unwrap_or_else(PoisonError::into_inner);
        let files = Arc::clone(known.entry_ref(variable).or_insert_with(find));
        drop(known);
        files.iter().filter_map(|file| file.get(root).cloned()).collect()
    }

    fn files_of(&self, level: &Level) -> Vec<Map> {
        let mut paths = Vec::new();
        for place in self.tree.places(level, &AnyHost).unwrap_or_default() {
            if let Place::Pattern(parts) = place {
                paths.extend(self.tree.files().glob(&loose(&parts)).unwrap_or_default());
            }
        }
        let files = paths.iter().filter_map(|path| self.tree.data_file(path, level.reader()));
        files.map(|file| file.map().clone()).collect()
    }
}

impl<'d> HostData<'d> {
    pub(super) fn new(data: &'d Data, indexed: Option<Indexed<'d>>) -> Self {
        Self {
            data,
            indexed,
            session: Session::default(),
            skipping_session: Session::default(),
            found_keys: Vec::new(),
            found_values: Vec::new(),
            large_results: HashMap::new(),
            secret_inputs: SecretInputs::default(),
            guesses: None,
            is_in_doubt: false,
            has_unknown_level: false,
            has_failed_lookup: false,
            has_run_backend: false,
            has_skipped_level: false,
            is_typical: indexed.is_some_and(|indexed| indexed.site.is_typical),
        }
    }

    /// Lists the data files that the lookups have read. No lookup may follow.
    pub(super) fn take_read_paths(&mut self) -> BTreeSet<String> {
        let mut paths = mem::take(&mut self.session).into_read_paths();
        paths.extend(mem::take(&mut self.skipping_session).into_read_paths());
        paths
    }

    pub(super) const fn has_version_3(&self) -> bool {
        self.data.has_version_3
    }

    /// Returns an opaque value if data that Strata cannot see may have a key that the last lookup has not found.
    pub(super) fn unseen_value(&self, key: &str, is_sample: bool) -> Option<Value> {
        let reason = if self.data.is_partial(is_sample) {
            ABSENT_DATA
        } else if self.has_skipped_level || self.site().is_some_and(Site::has_hiera_3_backend) {
            UNKNOWN_LEVEL
        } else {
            return None;
        };
        Some(opaque::value(reason, &[&Value::string(key)]))
    }

    /// Answers one question of the code. The result has its secrets marked, and is opaque if it is in doubt.
    pub(super) fn lookup(
        &mut self,
        asked: Question<'_>,
        facts: &HostFacts,
        code: &dyn Variables,
    ) -> Result<Found, Diagnostics> {
        let data = self.data;
        let backends = CatalogInterpreter::new(code, self.site());
        let mut scope = CallerScope { code, facts, data, backends };
        let mut result = search(&mut self.session, &data.tree, &scope, asked);
        self.has_skipped_level = self.is_typical
            && !scope.backends.calls().is_waiting
            && result.as_ref().is_err_and(Unknown::caused);
        if self.has_skipped_level {
            self.has_unknown_level = true;
            result = self.search_known_levels(asked, &mut scope);
        }
        let calls = scope.backends.calls();
        self.has_run_backend |= calls.has_result;
        self.has_unknown_level |= calls.has_unknown
            || !self.is_typical && self.session.unknown_variables().next().is_some();
        let Searched { mut value, references, .. } = match result {
            Ok(searched) => searched,
            Err(errors) if Unknown::caused(&errors) && !calls.is_waiting => {
                return Ok(Found::new(Some(self.unknown_value(asked, scope)), Vec::new()));
            }
            Err(errors) => {
                self.has_failed_lookup |= !calls.is_waiting;
                return Err(errors);
            }
        };

        // The keys that tokens have looked up, each with whether it was found.
        let nested: Vec<_> =
            references.into_iter().map(|used| (used.key, used.found_at.is_some())).collect();
        let keys = [asked.key].into_iter().chain(nested.iter().map(|(key, _)| key.as_str()));
        let mut elements_read = 0;
        if let Some(value) = &mut value {
            if nested.iter().any(|(_, is_found)| !is_found) {
                *value = self.with_absent_untyped(asked, &scope, value);
            }
            let root = asked.sibling.unwrap_or_else(|| root_of(asked.key));
            elements_read = self.mark_and_note(root, keys.clone(), value);
        }

        // Each doubt wraps the result so far in an opaque value.
        let mut bound = None;
        if let Some((opaque, of_files)) = self.doubt_of_unread_files(keys, value.as_ref()) {
            value = Some(opaque);
            // The bound lists all possible values. A token, or a further file of a sample, could add others, so those get none.
            if nested.is_empty() && !facts.scope().is_sample() {
                bound = of_files;
            }
        }
        value = self.doubt_of_sample(asked, &scope, value.as_ref()).or(value);
        if self.has_run_backend {
            // The index does not know the tokens in a function's values, so ask for each of their keys.
            for (key, _) in &nested {
                let inner = Question { key, merge: None, ..asked };
                value = self.doubt_of_sample(inner, &scope, value.as_ref()).or(value);
            }
        }
        Ok(Found { value, nested, bound, elements_read })
    }

    /// Gives each alias of [absent data](CallerScope::unseen_value) an unknown type. Hiera has taken it for a string.
    fn with_absent_untyped(&self, asked: Question<'_>, scope: &dyn Scope, value: &Value) -> Value {
        value.map_leaves(|leaf| {
            if opaque::sole_reason(leaf) != Some(ABSENT_DATA) {
                return None;
            }
            // On the server the alias may be a map, and merge with the values that it hides here. So those join its identity.
            let hidden =
                self.indexed.and_then(|indexed| indexed.inputs(asked, scope, |_| leaf == value));
            let hidden = hidden.unwrap_or(Value::NULL);
            Some(opaque::value(ABSENT_DATA, &[leaf, &hidden]).at(leaf.origin()))
        })
    }

    /// Searches again, as if the levels that Strata cannot read were empty.
    fn search_known_levels(
        &mut self,
        mut asked: Question<'_>,
        scope: &mut CallerScope<'_>,
    ) -> Result<Searched, Diagnostics> {
        // `sibling` is a shortcut that reuses the previous search, which `skipping_session` may not have made.
        asked.sibling = None;
        scope.backends.skips_unknown = true;
        search(&mut self.skipping_session, &self.data.tree, scope, asked)
    }

    /// Returns the opaque result of a search that has met something unknown.
    fn unknown_value(&mut self, asked: Question<'_>, mut scope: CallerScope<'_>) -> Value {
        let tree = &self.data.tree;
        let reason = match scope.backends.calls().causes.last().and_then(opaque::reason) {
            Some(obstacle) => format!("{UNKNOWN_LEVEL}: {obstacle}"),
            None if tree.unknown_levels().is_empty() => {
                "it is converted from an opaque value, or has one in a key".to_owned()
            }
            None => UNKNOWN_LEVEL.to_owned(),
        };
        // A change in the known levels must change the opaque value's identity, so their result is one of its inputs.
        let known = self.search_known_levels(asked, &mut scope);
        let known = known.ok().map(|found| found.value.unwrap_or(Value::NULL));
        let is_unseen = known.is_none() || self.sample().is_some();
        let written = self.indexed.and_then(|indexed| indexed.inputs(asked, &scope, |_| is_unseen));
        let inputs = [Some(Value::string(asked.key)), asked.tokens.cloned(), known, written];
        self.has_unknown_level = true;
        let inputs: Vec<_> =
            inputs.iter().flatten().chain(&scope.backends.calls().causes).collect();
        opaque::value(&reason, &inputs)
    }

    pub(super) fn site(&self) -> Option<&'d Site> {
        self.indexed.map(|indexed| indexed.site)
    }

    pub(super) fn sample(&self) -> Option<Indexed<'d>> {
        self.indexed.filter(|indexed| indexed.site.hosts.are_samples)
    }

    /// Returns an opaque value if a file that a sample only may read can change the result.
    fn doubt_of_sample(
        &mut self,
        asked: Question<'_>,
        scope: &dyn Scope,
        value: Option<&Value>,
    ) -> Option<Value> {
        let sample = self.sample()?;
        if self.is_typical || sample.doubts == Doubts::Ignored && value.is_some() {
            return None;
        }
        let inputs =
            sample.inputs(asked, scope, |question| question.depends_on_open_files(sample.host))?;
        self.is_in_doubt = true;
        Some(opaque::value(OTHER_DATA, &[value.unwrap_or(&Value::NULL), &inputs]))
    }

    /// Lists the variables in paths that may choose other files than the search has read, each with an opaque value.
    ///
    /// The variables that a sample lacks are left to [`Self::doubt_of_sample`].
    fn unseen_choices(&mut self) -> Vec<(String, Value)> {
        let sample = self.sample().map(|sample| &sample.site.hosts[sample.host]);
        let mut all = Vec::new();
        for (name, value) in self.session.unknown_variables() {
            if sample.is_none_or(|host| host.knows(name)) {
                all.push((name.to_owned(), value.clone()));
            }
        }
        let Some(host) = sample else { return all };
        // A variable of the running class can hide one that the sample knows. The search has then used another value than the index.
        for (name, value) in self.session.variables() {
            if host.knows(name) && host.lookup(name).is_some_and(|own| Some(&own) != value) {
                let opaque = opaque::value(OTHER_DATA, &[value.unwrap_or(&Value::NULL)]);
                all.push((name.to_owned(), opaque));
            }
        }
        all
    }

    /// Marks the secrets in a result, and adds it to `found_values`. Returns how many elements that has read.
    ///
    /// Each of a thousand instances may look up the same large hash. It is searched and kept only once.
    fn mark_and_note<'k>(
        &mut self,
        root: Key,
        keys: impl Iterator<Item = &'k str>,
        value: &mut Value,
    ) -> usize {
        const LARGE: u32 = 256;
        self.found_keys.push(root);
        let is_large = value.content_len() >= LARGE;
        let last = if is_large { self.large_results.get(&root) } else { None };
        let repeated = last.filter(|(last, _)| last.origin() == value.origin() && last == value);
        // Reuse the marks only for the very same value. A merge builds a new map each time, and equal maps may differ in order.
        if let Some((last, marked)) = repeated
            && shares_memory(last, value)
        {
            *value = marked.clone();
            return 0;
        }
        let marked = self.with_secrets_marked(root, with_encrypted_opaque(value));
        if repeated.is_none() {
            self.found_values.extend(keys.map(|key| (Key::new(key), marked.clone())));
        }
        let unmarked = mem::replace(value, marked);
        if is_large {
            self.large_results.insert(root, (unmarked, value.clone()));
        }
        value.content_len() as usize
    }

    pub(super) fn with_secrets_marked(&self, key: Key, value: Value) -> Value {
        let Some(site) = self.site() else { return value };
        let secrets = site.secrets();
        let guessed = self.guesses.as_ref().map(|judge| site.guessed_leaves(judge));
        if secrets.of_key(key) || content::has_secret_key(&value) {
            return value.marked(SECRET);
        }
        let is_secret = |leaf: &Value| {
            secrets.is_secret_leaf(leaf)
                || self.secret_inputs.has_leaf(leaf)
                || guessed.is_some_and(|leaves| leaves.contains_key(&leaf.origin()))
        };
        if !has_leaf(&value, &is_secret) {
            return value;
        }
        value.map_leaves(|leaf| is_secret(leaf).then(|| leaf.clone().marked(SECRET)))
    }

    /// Returns an opaque value if files that the search has not read may have one of the keys.
    /// It comes with its [bound](Found::bound), if it has one.
    fn doubt_of_unread_files<'k>(
        &mut self,
        keys: impl Iterator<Item = &'k str>,
        value: Option<&Value>,
    ) -> Option<(Value, Option<Value>)> {
        let data = self.data;
        let unseen_choices = if self.is_typical { Vec::new() } else { self.unseen_choices() };
        if unseen_choices.is_empty() && data.missing_modules.is_empty()
            || self.is_typical && value.is_some()
        {
            return None;
        }
        let is_single = value.is_some_and(|value| !is_collection(value));
        let found = &value.cloned().unwrap_or(Value::NULL);
        for key in keys {
            for (name, variable) in &unseen_choices {
                let others = data.values_chosen_by(name, root_of(key));
                if !others.is_empty() {
                    let others = Value::list(others);
                    let reason = opaque::reason(variable).unwrap_or_default();
                    let bound = self.bound(key, found, &unseen_choices);
                    return Some((opaque::value(&reason, &[variable, found, &others]), bound));
                }
            }
            // The data of a module has the lowest priority. It can only fill in a missing key, or join a merge.
            if !is_single
                && !data.missing_modules.is_empty()
                && let Some((module, _)) = key.split_once("::")
                && data.missing_modules.contains(module)
            {
                let reason = opaque::not_installed(module);
                return Some((opaque::value(&reason, &[&Value::string(key), found]), None));
            }
        }
        None
    }

    /// Lists all values of a key in the files of the site, if they are plain names or lists of them.
    fn bound(&self, key: &str, found: &Value, variables: &[(String, Value)]) -> Option<Value> {
        let site = self.site()?;
        let root = root_of(key);
        let is_all_seen = root.as_str() == Some(key)
            && self.data.tree.unknown_levels().is_empty()
            && !self.data.is_partial(false)
            && !self.data.missing_modules.contains(strata_puppet::loading::module_of(key));
        // A file that the host may read can ask for a merge, so the values below the found one count too.
        let mut all = vec![found.clone()];
        all.extend(site.definitions(&site.key(root)).map(|written| written.entry.value.clone()));
        for (name, _) in variables {
            all.extend(self.data.values_chosen_by(name, root));
        }
        let all = self.with_secrets_marked(root, Value::list(all));
        let is_computed =
            |value: &Value| value.as_str().is_some_and(|text| text.contains(['%', '[']));
        (is_all_seen && !has_leaf(&all, &is_computed)).then_some(all)
    }
}

fn search(
    session: &mut Session,
    tree: &Tree,
    scope: &dyn Scope,
    asked: Question<'_>,
) -> Result<Searched, Diagnostics> {
    if let Some(key) = asked.sibling {
        session.lookup_sibling(tree, scope, key)
    } else if let Some(value) = asked.tokens {
        session.interpolate(tree, scope, value)
    } else if asked.is_legacy {
        session.legacy_lookup(tree, scope, asked.key, asked.merge)
    } else {
        session.lookup(tree, scope, asked.key, asked.merge)
    }
}

/// Returns `users` for `users.alice.uid`.
pub(super) fn root_of(key: &str) -> Key {
    if !key.bytes().any(|byte| matches!(byte, b'.' | b'\'' | b'"')) {
        return Key::new(key);
    }
    LookupKey::parse(key, Dialect::Puppet7).map_or_else(|_| Key::new(key), |key| key.root())
}

/// Replaces each `ENC[…]` with an opaque secret. [`Ciphertext`] has left it as it is, with the mark `DECRYPTED`.
fn with_encrypted_opaque(value: &Value) -> Value {
    if !value.all_marks().contains(DECRYPTED) {
        return value.clone();
    }
    let (plain, marks) = value.unmark();
    let inner = if marks.contains(DECRYPTED) {
        opaque::string("it is encrypted", &[&plain]).marked(SECRET).at(value.origin())
    } else {
        plain.map_leaves(|leaf| leaf.contains_marks().then(|| with_encrypted_opaque(leaf)))
    };
    inner.marked(marks.without(DECRYPTED))
}

impl CallerScope<'_> {
    /// Returns a variable for a token, which will then follow `path` into it. `is_top` asks only the top scope, as `%{::name}` does.
    fn get(&self, name: &str, path: &[Segment], is_top: bool) -> Option<Value> {
        let keys: Vec<_> = path.iter().map_while(key_of).collect();
        let of_code =
            if matches!(name, "facts" | "trusted") { None } else { self.code.get(name, is_top) };
        let value = of_code
            .or_else(|| self.caller(name))
            .or_else(|| self.facts.get(Key::new(name), &keys))?;
        if !value.marks().contains(UNKNOWN) || path.is_empty() && !opaque::is_any(&value) {
            return Some(value);
        }
        // Any part of an opaque value is an opaque string. Put that at the end of `path`, where the token will look.
        let steps: Vec<_> = path.iter().map(|step| Value::string(step.to_string())).collect();
        let reason = opaque::reason(&value).unwrap_or_default();
        let mut dug = opaque::string(&reason, &[&value, &Value::list(steps)]);
        for step in path.iter().rev() {
            let key = match step {
                Segment::Name(key) => *key,
                Segment::Number(number) => Key::of(&Value::int(*number)),
            };
            dug = Value::map(Map::from_iter([(key, dug)]));
        }
        Some(dug)
    }

    /// Returns one of the variables that Hiera 3 has for the class that asks.
    fn caller(&self, name: &str) -> Option<Value> {
        if !self.data.has_version_3 {
            return None;
        }
        let (class, module) = self.code.caller();
        match name {
            "calling_class" => Some(Value::string(class)),
            "calling_class_path" => Some(Value::string(class.replace("::", "/"))),
            "calling_module" => Some(Value::string(module)),
            _ => None,
        }
    }
}

fn key_of(segment: &Segment) -> Option<Key> {
    if let Segment::Name(key) = segment { Some(*key) } else { None }
}

impl Scope for CallerScope<'_> {
    fn interpreter(&self) -> Option<&dyn Interpreter> {
        Some(&self.backends)
    }

    fn unseen_value(&self, key: &str) -> Option<Value> {
        let may_exist = self.data.is_partial(self.facts.scope().is_sample());
        may_exist.then(|| opaque::string(ABSENT_DATA, &[&Value::string(key)]))
    }

    fn variable(&self, name: &str) -> Option<Value> {
        self.get(name, &[], false)
    }

    fn variable_along(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.get(name, path, false)
    }

    fn top_variable(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.get(name, path, true)
    }

    /// Lists names for a "did you mean". It bypasses `HostFacts::get`, which would build all facts and record them as read.
    fn names_in(&self, reference: &str) -> Vec<&str> {
        self.facts.scope().names_in(reference)
    }
}
