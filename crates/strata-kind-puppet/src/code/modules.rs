//! Tells which modules a site has installed, which it needs but lacks, and which are other people's.
//!
//! A missing module may have data, options and readers for any key, so lint and diffs ask before they judge one.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_hiera::Layer;
use strata_value::{Origin, Value};

use super::layout::{Place, is_inside, tidy};
use super::{Code, CodeFile};
use crate::Site;
use crate::data_file::DataFile;

/// By convention, the key that lists a host's classes. A node classifier may read it instead of code.
pub(crate) const CLASSES: &str = "classes";

#[derive(Clone, Default)]
pub(crate) struct Modules {
    pub installed: BTreeSet<String>,
    /// The modules that the Puppetfile lists, or that have a directory.
    pub expected: BTreeSet<String>,
    /// A directory of the repository that has its roles or profiles, but is not in the module path.
    pub overlooked: Option<String>,
    /// The module whose repository this is.
    pub own: Option<String>,
    /// Whether the Puppetfile may list more modules than it names.
    pub are_computed: bool,
    /// The modules that any code refers to in any way.
    mentioned: HashSet<String>,
    /// The directories of the modules that are maintained outside the repository.
    external: HashSet<PathBuf>,
}

/// The classes that the code asks for, whether or not they exist.
#[derive(Default, PartialEq)]
pub(super) struct Declared {
    /// Those that the site's own code names.
    classes: BTreeSet<String>,
    /// The modules of `classes`.
    modules: BTreeSet<String>,
    /// The keys whose values are included as classes.
    keys: BTreeSet<String>,
}

impl Declared {
    pub(super) fn of<'f>(files: impl IntoIterator<Item = &'f CodeFile>) -> Self {
        let mut declared = Self::default();
        declared.keys.insert(CLASSES.to_owned());
        for file in files {
            for call in file.found.lookups.iter().filter(|call| call.included.is_some()) {
                declared.keys.extend(call.key.as_literal().map(str::to_owned));
            }
            if !file.place.is_external {
                let classes = file.found.declarations.iter().map(|declaration| &declaration.class);
                declared.classes.extend(classes.map(ToString::to_string));
            }
        }
        declared.modules = declared.classes.iter().map(|class| module_of(class)).collect();
        declared
    }
}

impl Code {
    /// Whether the site's own code names a class, whether or not it exists.
    pub(crate) fn declares(&self, class: &str) -> bool {
        self.declared().classes.contains(class)
    }

    /// The keys whose values code declares as classes.
    pub(crate) fn keys_of_classes(&self) -> impl Iterator<Item = &String> {
        self.declared().keys.iter()
    }

    fn declared(&self) -> &Declared {
        self.declared.get_or_init(|| Declared::of(self.files.iter().map(|file| &**file)))
    }
}

impl Modules {
    pub(super) fn install(&mut self, modules: Vec<Place>) {
        for module in modules {
            if module.is_external {
                self.external.insert(module.path.into());
            }
            self.installed.extend(module.name);
        }
    }

    /// Returns a copy that also knows the modules that some files mention or define.
    pub(super) fn with_code(&self, files: &[Arc<CodeFile>]) -> Self {
        let mut all = self.clone();
        for CodeFile { place, found, .. } in files.iter().map(|file| &**file) {
            // `$settings::…` is built in.
            for name in found.modules.iter().filter(|name| *name != "settings") {
                all.mentioned.get_or_insert_with(name, Clone::clone);
            }
            // A class in the main manifest needs no module, so its namespace counts as installed unless such a module is expected.
            if place.is_main_manifest() {
                let definitions = found.classes.iter().chain(&found.defined_types);
                let own = definitions.map(|definition| module_of(&definition.name));
                all.installed.extend(own.filter(|name| !self.expected.contains(name)));
            }
        }
        all
    }

    pub(super) fn lacks(&self, name: &str) -> bool {
        !self.installed.contains(name)
            && (self.expected.contains(name) || self.mentioned.contains(name))
    }

    pub(super) fn is_external(&self, path: &str) -> bool {
        tidy(path).ancestors().any(|directory| self.external.contains(directory))
    }
}

impl Site {
    /// Whether a file is other people's. The environment's data never is, even in a fetched module.
    pub(crate) fn is_third_party(&self, path: &str) -> bool {
        if !self.code.is_external(path) {
            return false;
        }
        let own_levels = self.hierarchy.levels.iter().filter(|level| !level.layer().is_module());
        let mut own_datadirs = own_levels.map(|level| level.datadir().0);
        let path = tidy(path);
        !own_datadirs
            .any(|datadir| path.starts_with(tidy(datadir)) && self.code.is_external(datadir))
    }

    /// Whether other environments may read a file. Those that are branches of one repository each have
    /// their own copy of it, but the global layer and a directory beside the environments serve all.
    pub(crate) fn may_share(&self, file: &DataFile) -> bool {
        let files = self.tree.files();
        let root = files.identity(&self.tree.layout().environment_directory(files));
        if is_inside(&tidy(files.identity(file.text.name())), &tidy(&root)) {
            return false;
        }
        let siblings = format!("{}/../*/hiera.yaml", strata_files::escape_glob(&root));
        file.layer == Layer::Global || files.glob(&siblings).is_ok_and(|all| all.len() > 1)
    }

    /// Whether the site uses a module that is not in the module path. It may have data and options.
    pub(crate) fn lacks_module(&self, name: &str) -> bool {
        self.code.lacks_module(name) || self.missing_modules().contains(name)
    }

    /// Whether a module that is not in the module path may have a function or a type whose name has no `::`.
    pub(crate) fn may_lack_plugin(&self, name: &str) -> bool {
        /// The types of stdlib, which nearly every server has.
        const OF_STDLIB: [&str; 2] = ["anchor", "file_line"];
        !self.missing_modules().is_empty()
            || self.code.environment().layout().may_lack_modules
            || OF_STDLIB.iter().any(|known| known.eq_ignore_ascii_case(name))
    }

    /// Lists the classes that the data names for `include`, whether or not they exist.
    pub(crate) fn classes_in_data(&self) -> BTreeSet<String> {
        let mut classes = BTreeSet::new();
        for key in &self.code.declared().keys {
            for written in self.definitions(&self.key(key.as_str().into())) {
                classes.extend(class_names(&written.entry.value).into_iter().map(|(name, _)| name));
            }
        }
        classes
    }

    /// The modules that are not in the module path, although the site lists them or their classes.
    pub(crate) fn missing_modules(&self) -> &BTreeSet<String> {
        let modules = &self.code.modules;
        self.missing_modules.get_or_init(|| {
            let mut names = modules.expected.clone();
            names.extend(self.code.declared().modules.iter().cloned());
            names.extend(self.classes_in_data().iter().map(|class| module_of(class)));
            names.retain(|name| is_module_name(name) && !modules.installed.contains(name));
            names
        })
    }
}

/// Lists the classes that `include` takes from a value.
pub(crate) fn class_names(value: &Value) -> Vec<(String, Origin)> {
    match (value.as_str(), value.as_seq()) {
        (Some(name), _) => vec![(name.trim_start_matches("::").to_lowercase(), value.origin())],
        (_, Some(list)) => list.iter().flat_map(class_names).collect(),
        _ => Vec::new(),
    }
}

/// Whether a module may have this name. See "Modules" in Puppet's "Reserved words and acceptable names".
pub(crate) fn is_module_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_'))
}

fn module_of(class: &str) -> String {
    strata_puppet::loading::module_of(class).to_owned()
}
