//! The Puppet code of a site, indexed by name. Lint, diffs and editors ask it what the code defines, sets and looks up.
//!
//! It runs no code. A file with a syntax error counts through the words in its text, as the `may_…` methods show.

mod calls;
mod clues;
mod edit;
mod file;
mod index;
mod layout;
mod lazy;
mod modules;
mod needs;
pub(crate) mod parameter_text;
pub(crate) mod puppetfile;
mod sensitive;
pub(crate) mod sensitive_types;
pub(crate) mod settings;
mod unseen;
mod uses;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{Diagnostic, Span};
use strata_hiera::types::Aliases;
use strata_puppet::{Assignment, Definition, Excerpt, Lookup, Merge, Owner, Parameter};
use strata_value::{Key, Value};

use calls::Calls;
pub(crate) use calls::{Precision, Wildcard};
use clues::Unparsed;
pub(crate) use edit::CodeEdit;
pub(crate) use file::CodeFile;
pub use index::{CodeIndex, CodePlace};
pub(crate) use layout::{empty_modules, main_manifest_path, own_module};
pub use layout::{has_code, is_own_module, module_directories};
pub(crate) use lazy::LazyCode;
pub(crate) use modules::{CLASSES, class_names, is_module_name};
use modules::{Declared, Modules};
pub(crate) use sensitive::SecretMember;
use strata_site::model::parallel;
pub(crate) use unseen::Unseen;
pub(crate) use uses::Uses;

/// A file, and a position in one of its lists.
type Position = (usize, usize);

/// The indexes over the parsed files of one environment. They share those files with the evaluator.
#[derive(Default)]
pub(crate) struct Code {
    pub aliases: Arc<Aliases>,
    pub files: Vec<Arc<CodeFile>>,
    pub calls: Arc<Calls>,
    pub modules: Arc<Modules>,
    /// Errors that concern no file of code, such as an unreadable directory.
    pub errors: Vec<Diagnostic>,
    /// The positions in `files` of those that were not parsed.
    unparsed: Vec<usize>,
    // These four are searched for on first use, and then serve all versions of the data.
    declared: Arc<OnceLock<Declared>>,
    strings: OnceLock<HashSet<String>>,
    loaded_files: Arc<OnceLock<HashSet<String>>>,
    unseen: OnceLock<Unseen>,
    classes: Arc<BTreeMap<String, Position>>,
    defined_types: Arc<BTreeMap<String, Position>>,
    variables: Arc<Variables>,
}

/// The variables that code sets.
#[derive(Default, PartialEq)]
struct Variables {
    top: HashSet<String>,
    /// Those in any other scope.
    local: HashSet<String>,
    /// Those of the `local` ones that a node definition sets.
    of_nodes: HashSet<String>,
}

impl Code {
    /// Indexes the files whose text `is_wanted`. The others count as empty, and are not parsed.
    pub(crate) fn read(lazy: &LazyCode, is_wanted: impl Fn(&str) -> bool + Sync) -> Self {
        let listings = lazy.layout().listings(lazy.tree().files(), |_| true);
        let places: Vec<_> = listings.iter().flat_map(|listing| &listing.places).collect();
        let errors = listings.iter().flat_map(|listing| listing.errors.clone()).collect();
        let files = parallel::map_cheap(&places, |place| {
            Arc::new(CodeFile::read_if(lazy, place, &is_wanted))
        });
        Self::of(files, errors, lazy)
    }

    fn of(files: Vec<Arc<CodeFile>>, errors: Vec<Diagnostic>, lazy: &LazyCode) -> Self {
        let mut code = Self {
            calls: Calls::new(&files).into(),
            unparsed: unparsed_among(&files),
            modules: lazy.layout().modules.with_code(&files).into(),
            variables: Variables::of(files.iter().map(|file| &**file)).into(),
            errors,
            files,
            ..Self::default()
        };
        code.index_definitions();
        code
    }

    pub(crate) fn class(&self, name: &str) -> Option<&Definition> {
        self.classes.get(name).map(|&(file, at)| &self.files[file].found.classes[at])
    }

    /// Whether a class exists, or its file has an error.
    pub(crate) fn may_define(&self, class: &str) -> bool {
        let is_its_file = |id: &usize| self.files[*id].place.name.as_deref() == Some(class);
        self.classes.contains_key(class) || self.unparsed.iter().any(is_its_file)
    }

    /// Lists the names of the classes that start with a prefix, in alphabetical order.
    pub(crate) fn classes(&self, prefix: &str) -> impl Iterator<Item = &str> {
        let names = self.classes.range(prefix.to_owned()..).map(|(name, _)| name.as_str());
        names.take_while(move |name| name.starts_with(prefix))
    }

    /// Lists the names of all classes and defined types.
    pub(crate) fn definitions(&self) -> impl Iterator<Item = &str> {
        self.classes.keys().chain(self.defined_types.keys()).map(String::as_str)
    }

    pub(crate) fn defined_type(&self, name: &str) -> Option<&Definition> {
        self.defined_types.get(name).map(|&(file, at)| &self.files[file].found.defined_types[at])
    }

    /// The class parameter that a root key is for.
    pub(crate) fn parameter(&self, key: &str) -> Option<&Parameter> {
        let (class, name) = key.rsplit_once("::")?;
        self.class(class)?.parameters.iter().find(|parameter| parameter.name == name)
    }

    /// The type of a root key's class parameter, as written.
    pub(crate) fn type_of_parameter(&self, key: &str) -> Option<&Excerpt> {
        self.parameter(key)?.ty.as_ref()
    }

    /// The calls that read a root key or may do so, each with whether it names the key exactly.
    pub(crate) fn lookups(&self, key: &str) -> Vec<(&Lookup, bool)> {
        let calls = self.calls.of(key);
        calls.map(|(call, precision)| (call, precision == Precision::Exact)).collect()
    }

    /// Finds the first call that names a merge for a root key, and that merge.
    ///
    /// A call that computes a part of the key counts only if none spells it out. `first` counts only if no call merges.
    pub(crate) fn merge_of(&self, key: Key) -> Option<(&Lookup, &Value)> {
        let calls: Vec<_> = self.calls.of(key.as_str()?).collect();
        let best = calls.iter().map(|(_, precision)| *precision).min()?;
        if best == Precision::Nothing {
            return None;
        }
        let merges = calls.into_iter().filter_map(|(call, precision)| match &call.merge {
            Merge::Literal(merge) if precision == best => Some((call, merge)),
            _ => None,
        });
        merges.min_by_key(|(_, merge)| merge.as_str() == Some("first"))
    }

    /// Whether a template or a function may look up a root key.
    pub(crate) fn is_read_outside_classes(&self, key: &str) -> bool {
        let others = self.files.iter().filter(|file| !file.place.path.contains("manifests/"));
        let spans: HashSet<_> =
            others.flat_map(|file| &file.found.lookups).map(|call| call.span).collect();
        self.may_hide(key) || self.calls.of(key).any(|(call, _)| spans.contains(&call.span))
    }

    /// Whether code that could not be read may look up a root key.
    pub(crate) fn may_hide(&self, key: &str) -> bool {
        !self.errors.is_empty()
            || self.unparsed().any(|file| file.reads_any.is_some())
            || self.may_hide_name(key)
    }

    /// Whether code that could not be read names a root key, or may define its class.
    pub(crate) fn may_hide_name(&self, key: &str) -> bool {
        if self.unparsed().any(|file| file.may_name(key)) {
            return true;
        }
        let Some((class, name)) = key.rsplit_once("::") else { return false };
        match self.classes.get(class) {
            Some(&(file, _)) => {
                // A syntax error may have cost the class this parameter.
                let clues = self.files[file].unparsed.as_ref();
                clues.is_some_and(|clues| clues.words.contains(name))
            }
            None => self.may_hide_class(class),
        }
    }

    /// Locates the calls that may read a root key although they spell out none of it.
    pub(crate) fn blind_calls(&self, key: &str) -> Vec<Span> {
        let calls = self.calls.of(key).filter(|(_, precision)| *precision == Precision::Nothing);
        let unparsed = self.unparsed().filter_map(|file| file.reads_any);
        calls.map(|(call, _)| call.span).chain(unparsed).collect()
    }

    /// Whether a root key is in the code as a string, which may end up in a lookup.
    pub(crate) fn quotes(&self, key: &str) -> bool {
        let roots =
            self.texts().flat_map(clues::strings).filter_map(|string| string.split('.').next());
        self.strings.get_or_init(|| roots.map(str::to_owned).collect()).contains(key)
    }

    /// Whether the code may read a data file without Hiera, as `loadyaml` does.
    pub(crate) fn loads(&self, path: &str) -> bool {
        let ends =
            self.loaded_files.get_or_init(|| self.texts().flat_map(clues::loaded_files).collect());
        // The code's path starts elsewhere, so try each end of this one: `/data/a.yaml`, `/a.yaml`.
        let path = format!("/{path}");
        path.match_indices('/').any(|(at, _)| ends.contains(&path[at..]))
    }

    /// Whether code that could not be read may define or declare a class.
    pub(crate) fn may_hide_class(&self, class: &str) -> bool {
        !self.errors.is_empty() || self.unparsed().any(|file| file.words.contains(class))
    }

    /// Whether the code may set a variable, written as in a token: `role` or `::role`.
    pub(crate) fn sets_variable(&self, name: &str) -> bool {
        self.variables.top.contains(name.trim_start_matches("::"))
            || self.variables.local.contains(name)
    }

    /// Whether a node definition sets a variable, so that `%{role}` need not be the fact of that name.
    pub(crate) fn hides_fact(&self, name: &str) -> bool {
        self.variables.of_nodes.contains(name.split('.').next().unwrap_or(name))
    }

    /// Whether the code or the Puppetfile names a module that is not in the module path.
    pub(crate) fn lacks_module(&self, name: &str) -> bool {
        self.modules.lacks(name)
    }

    /// Whether a file belongs to a module that is maintained outside the repository.
    pub(crate) fn is_external(&self, path: &str) -> bool {
        self.modules.is_external(path)
    }

    pub(crate) fn texts(&self) -> impl Iterator<Item = &str> {
        self.files.iter().filter_map(|file| Some(&**file.source.as_ref()?.text()))
    }

    fn unparsed(&self) -> impl Iterator<Item = &Unparsed> {
        self.unparsed.iter().filter_map(|id| self.files[*id].unparsed.as_ref())
    }

    /// Indexes the classes, defined types and aliases. If two files define a name, the one that Puppet loads wins.
    fn index_definitions(&mut self) {
        let files = &self.files;
        let [mut classes, mut defined_types] = [BTreeMap::new(), BTreeMap::new()];
        let mut aliases = Aliases::default();
        let homes: HashSet<_> = files.iter().filter_map(|file| file.place.home()).collect();
        let mut best_ranks = HashMap::new();
        // In reverse, so that the first of two files with the same rank wins.
        for (id, file) in files.iter().enumerate().rev() {
            let CodeFile { place, found, .. } = &**file;
            if place.module().is_some_and(|module| self.modules.lacks(module)) {
                continue;
            }
            let mut is_loaded = |directory: &'static str, name: &str| {
                let has_own_file = homes.contains(&(directory, name));
                let Some(rank) = place.rank(directory, name, has_own_file) else { return false };
                let best = best_ranks.entry((directory, name.to_owned())).or_insert(rank);
                *best = rank.min(*best);
                *best == rank
            };
            for (index, definitions) in
                [(&mut classes, &found.classes), (&mut defined_types, &found.defined_types)]
            {
                for (position, definition) in definitions.iter().enumerate() {
                    let name = definition.name.to_lowercase();
                    if is_loaded("manifests", &name) {
                        index.insert(name, (id, position));
                    }
                }
            }
            for alias in &found.aliases {
                if is_loaded("types", &alias.name.to_lowercase()) {
                    aliases.insert(&alias.name, &alias.ty.text);
                }
            }
        }
        self.classes = classes.into();
        self.defined_types = defined_types.into();
        self.aliases = aliases.into();
    }
}

impl Variables {
    fn of<'f>(files: impl IntoIterator<Item = &'f CodeFile>) -> Self {
        let mut all = Self::default();
        for file in files {
            all.add(file);
        }
        all
    }

    fn add(&mut self, file: &CodeFile) {
        let add = |set: &mut HashSet<String>, name: &str| {
            set.get_or_insert_with(name, str::to_owned);
        };
        self.top.extend(file.variables.iter().cloned());
        if file.place.is_external {
            return;
        }
        for Assignment { name, context, .. } in &file.found.assignments {
            add(if context.owner == Owner::Top { &mut self.top } else { &mut self.local }, name);
            if matches!(context.owner, Owner::Node(_)) {
                add(&mut self.of_nodes, name);
            }
        }
        // A token such as `%{port}` sees the variables of the class that looks up its key, and so its parameters too.
        if !file.found.lookups.is_empty() {
            let definitions = file.found.classes.iter().chain(&file.found.defined_types);
            for parameter in definitions.flat_map(|definition| &definition.parameters) {
                add(&mut self.local, &parameter.name);
            }
        }
    }
}

fn unparsed_among(files: &[Arc<CodeFile>]) -> Vec<usize> {
    (0..files.len()).filter(|id| files[*id].unparsed.is_some()).collect()
}
