//! Tells what a changed file is to one Hiera tree in one revision: data, configuration, code or none of them.
//!
//! [`TreeChanges`](super::tree_changes::TreeChanges) asks these questions to classify each changed file.
//!
//! Paths are *identities*, as in [`Changes`], so a file has the same path however the tree reaches it.
//! The *home* of a file is the directory of its module, or else of its environment.
//! A [`Gap`] is the reason why a comparison of keys cannot cover the file.

mod code;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use strata_files::Changes;
use strata_files::path::{PathExt as _, clean};
use strata_hiera::Layer;
use strata_hiera::index::Level;
use strata_site::diff::ledger::from_root;
use strata_site::diff::{Gap, is_document};

use crate::code::{main_manifest_path, puppetfile};
use crate::diff::gaps;
use crate::hierarchy::variable_names;
use crate::{Site, module_directories};

/// One tree on one side of the comparison.
pub(super) struct TreeSide<'s> {
    pub site: &'s Site,
    /// The data files that a level can name, each with its position among the files of the hierarchy.
    pub data_files: BTreeMap<String, usize>,
    /// Each `hiera.yaml`, with its layer.
    pub configs: BTreeMap<String, Layer>,
    environment: Home,
    modules: Vec<Home>,
    /// A file or a directory.
    main_manifest: PathBuf,
}

/// The directory of an environment or a module.
struct Home {
    identity: PathBuf,
    /// The path as the user knows it.
    name: String,
}

impl Home {
    fn new(site: &Site, name: String) -> Self {
        Self { identity: site.tree.files().identity(&name).into(), name }
    }
}

impl<'s> TreeSide<'s> {
    pub(super) fn new(site: &'s Site) -> Self {
        let layout = site.tree.layout();
        let files = site.tree.files();

        let mut configs = BTreeMap::new();
        if let Some(config) = &layout.global {
            configs.insert(files.identity(config), Layer::Global);
        }
        if let Some(config) = &layout.environment {
            configs.insert(files.identity(config), Layer::Environment);
        }
        let environment = Home::new(site, layout.environment_directory(files));
        let mut modules = Vec::new();
        for (name, directory) in module_directories(&site.tree) {
            configs.insert(files.identity(&format!("{directory}/hiera.yaml")), Layer::Module(name));
            modules.push(Home::new(site, directory));
        }

        let paths = site.hierarchy.by_path.iter();
        let data_files = paths.map(|(path, id)| (files.identity(path), *id)).collect();
        let main_manifest =
            files.identity(&main_manifest_path(&site.tree, &environment.name)).into();
        Self { site, data_files, configs, environment, modules, main_manifest }
    }

    /// Names a path as the user would: from the nearest known directory, or else from the repository.
    pub(super) fn name(&self, path: &str, changes: &Changes) -> String {
        let path = Path::new(path);
        if let Some((home, inside)) = self.home_of(path) {
            return clean(&Path::new(&home.name).join(inside).slashed());
        }
        path.strip_prefix(&changes.root).unwrap_or(path).slashed().into_owned()
    }

    /// Returns a path from the top of its module or its environment, or else of the repository.
    pub(super) fn inside_home<'p>(&self, path: &'p str, changes: &Changes) -> &'p Path {
        match self.home_of(Path::new(path)) {
            Some((_, inside)) => inside,
            None => from_root(path, changes),
        }
    }

    /// Whether a file is a `hiera.yaml`, or a data file that a level can name.
    pub(super) fn is_hiera_file(&self, path: &str) -> bool {
        self.data_files.contains_key(path) || self.configs.contains_key(path)
    }

    /// Whether a file is in a module of the module path.
    pub(super) fn is_in_module(&self, path: &str) -> bool {
        self.modules.iter().any(|module| Path::new(path).starts_with(&module.identity))
    }

    /// Whether a file could belong to a layer whose `hiera.yaml` is invalid.
    pub(super) fn lacks_hierarchy_for(&self, path: &str) -> bool {
        let mut layers = self.site.hierarchy.invalid_layers.iter();
        // The global and the environment layer may have their data anywhere.
        layers.any(|layer| !layer.is_module() || self.is_below_config_of(layer, path))
    }

    /// Whether a file is in the directory that has the `hiera.yaml` of a layer.
    fn is_below_config_of(&self, layer: &Layer, path: &str) -> bool {
        let configs = self.configs.iter().filter(|(_, of_config)| *of_config == layer);
        let mut directories = configs.filter_map(|(config, _)| Path::new(config).parent());
        directories.any(|directory| Path::new(path).starts_with(directory))
    }

    /// Whether `path` is the file called `name` at the top of the environment.
    pub(super) fn is_environment_file(&self, path: &str, name: &str) -> bool {
        path == self.site.tree.files().identity(&format!("{}/{name}", self.environment.name))
    }

    /// Whether a command in `environment.conf`, such as `config_version`, names a file.
    ///
    /// The server runs that command, and all hosts fail if it does.
    pub(super) fn is_run_by_server(&self, path: &str) -> bool {
        let name = Path::new(path).file_name();
        let settings = &self.site.code.environment().layout().untried_settings;
        let mut words = settings.iter().flat_map(|(_, command)| command.split_whitespace());
        words.any(|word| Path::new(word).file_name() == name)
    }

    /// Whether a directory contains a module or the environment, and so holds more than data.
    pub(super) fn has_home_in(&self, directory: &str) -> bool {
        self.homes().any(|home| home.identity.starts_with(directory))
    }

    /// Whether a file is in the directory of an environment beside this one, and this one does not use it.
    pub(super) fn is_in_other_environment(&self, path: &str) -> bool {
        if self.is_hiera_file(path) || self.may_have_data(path) {
            return false;
        }
        let path = Path::new(path);
        let shared_parent = self.environment.identity.parent();
        let mut directories = path.ancestors().skip(1);
        let Some(sibling) = directories.find(|above| above.parent() == shared_parent) else {
            return false;
        };
        let is_environment = shared_parent.is_some_and(|parent| parent.ends_with("environments"))
            || self.has_entry(sibling, "environment.conf")
            || self.has_entry(sibling, "hiera.yaml");
        is_environment && self.home_of(path).is_none()
    }

    /// Whether a file that is neither data nor code is for people, for tests, for Bolt or for a tool such as git.
    ///
    /// Most names show that only at the top: `conf/.bashrc` and `conf/motd.md` may well be for hosts.
    pub(super) fn is_incidental(&self, path: &str, changes: &Changes) -> bool {
        const NAMES: [&str; 7] =
            ["Gemfile", "Gemfile.lock", "Rakefile", "doc", "docs", "plans", "tasks"];
        let inside = self.inside_home(path, changes);
        let top = Path::new(inside.iter().next().unwrap_or_default());
        is_document(inside)
            || is_for_tests(top)
            || top.extension() == Some("md".as_ref())
            || top.as_os_str().as_encoded_bytes().starts_with(b".")
            || NAMES.iter().any(|name| top == Path::new(name))
    }

    /// Whether hosts use the directory in which the Puppetfile installs a module, as that module or as data.
    ///
    /// If not, they get the module from elsewhere, and comparing that directory says nothing about them.
    pub(super) fn uses_as_listed(&self, module: &str) -> bool {
        let tree = &self.site.tree;
        let Some(place) = puppetfile::place_of(tree, module) else { return true };
        let place = tree.files().identity(&place);
        match module_directories(tree).get(module) {
            Some(directory) => tree.files().identity(directory) == place,
            None => self.data_files.keys().any(|file| Path::new(file).starts_with(&place)),
        }
    }

    /// Says why the lookups cannot tell which hosts read the files of a level. Returns `None` if they can.
    pub(super) fn gap_of_level(&self, level: &Level) -> Option<Gap> {
        if level.is_assumed_missing() {
            return None;
        }
        if level.reader().is_none() {
            return Some(gaps::LEVEL);
        }
        for name in variable_names(level.tokens()) {
            if self.site.hosts.may_get_later(name) || self.site.code.hides_fact(name) {
                return Some(gaps::VARIABLE);
            }
        }
        None
    }

    pub(super) fn has_file(&self, path: &str) -> bool {
        self.site.tree.files().exists(path)
    }

    /// Whether a file is in the `datadir` of a custom function, which may find it although no level names it.
    pub(super) fn is_in_custom_datadir(&self, path: &str) -> bool {
        for level in self.site.hierarchy.levels.iter() {
            if let Some(datadir) = self.datadir(level)
                && Path::new(path).starts_with(datadir)
                && self.gap_of_level(level) == Some(gaps::LEVEL)
            {
                return true;
            }
        }
        false
    }

    /// Returns the identity of a level's `datadir`, unless that is a home and so holds more than data.
    fn datadir(&self, level: &Level) -> Option<PathBuf> {
        let (datadir, _) = level.datadir();
        let identity = PathBuf::from(self.site.tree.files().identity(datadir));
        if self.homes().any(|home| home.identity == identity) { None } else { Some(identity) }
    }

    fn datadirs(&self) -> impl Iterator<Item = PathBuf> {
        self.site.hierarchy.levels.iter().filter_map(|level| self.datadir(level))
    }

    /// Whether a directory contains a `datadir`, or is inside one.
    pub(super) fn may_have_data(&self, directory: &str) -> bool {
        let path = Path::new(directory);
        self.datadirs().any(|datadir| datadir.starts_with(path) || path.starts_with(datadir))
    }

    pub(super) fn is_in_datadir(&self, path: &str) -> bool {
        self.datadirs().any(|datadir| Path::new(path).starts_with(datadir))
    }

    /// Whether the nearest `hiera.yaml` above a file is one that no host uses.
    pub(super) fn is_in_unused_tree(&self, path: &str) -> bool {
        for directory in Path::new(path).ancestors().skip(1) {
            if self.has_entry(directory, "hiera.yaml") {
                let config = directory.join("hiera.yaml");
                return !self.configs.contains_key(&*config.slashed()) && !is_for_tests(&config);
            }
        }
        false
    }

    /// Whether some `strata.toml` is above a file, but not above this tree.
    pub(super) fn is_of_other_site(&self, path: &str) -> bool {
        for directory in Path::new(path).ancestors() {
            if self.environment.identity.starts_with(directory) {
                break;
            }
            if self.has_entry(directory, "strata.toml") {
                return true;
            }
        }
        false
    }

    /// Lists the directory of the environment, and then the directories of its modules.
    fn homes(&self) -> impl DoubleEndedIterator<Item = &Home> {
        std::iter::once(&self.environment).chain(&self.modules)
    }

    /// Returns the home that a path is in, and the rest of the path. A module wins over its environment.
    fn home_of<'p>(&self, path: &'p Path) -> Option<(&Home, &'p Path)> {
        self.homes().rev().find_map(|home| Some((home, path.strip_prefix(&home.identity).ok()?)))
    }

    /// Whether a directory has a file or a directory of this name.
    fn has_entry(&self, directory: &Path, name: &str) -> bool {
        self.site.tree.files().exists(&directory.join(name).slashed())
    }
}

fn is_for_tests(path: &Path) -> bool {
    path.iter().any(|name| name == "spec" || name == "examples" || name == "tests")
}
