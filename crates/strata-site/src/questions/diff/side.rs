//! Tells what a changed file is to one tree: data, configuration or code.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use strata_files::Changes;
use strata_files::path::{PathExt as _, clean};
use strata_hiera::Layer;
use strata_hiera::index::Level;

use crate::kinds::puppet::Site;
use crate::kinds::puppet::code::{main_manifest_path, module_directories, puppetfile};
use crate::kinds::puppet::fleet::Part;
use crate::model::diff::gaps::Gap;
use crate::model::diff::ledger::{from_root, is_document};

/// One tree on one side. Paths are identities, as in [`Changes`].
pub(super) struct Side<'s> {
    pub site: &'s Site,
    /// The data files that a level can name, with their positions in the hierarchy.
    pub files: BTreeMap<String, usize>,
    /// Each `hiera.yaml`, with its layer.
    pub configs: BTreeMap<String, Layer>,
    /// The directory of the environment, and then those of its modules.
    homes: Vec<Home>,
    /// A file or a directory.
    main_manifest: PathBuf,
}

/// The directory of an environment or a module.
struct Home {
    identity: PathBuf,
    /// The path as the user knows it.
    name: String,
}

impl<'s> Side<'s> {
    pub(super) fn new(part: &'s Part) -> Self {
        let site = &part.site;
        let layout = site.tree.layout();
        let files = site.tree.files();
        let home = |name: String| Home { identity: files.identity(&name).into(), name };

        let mut configs = BTreeMap::new();
        configs.extend(layout.global.iter().map(|it| (files.identity(it), Layer::Global)));
        configs
            .extend(layout.environment.iter().map(|it| (files.identity(it), Layer::Environment)));
        let mut homes = vec![home(layout.environment_directory(files))];
        for (name, directory) in module_directories(&site.tree) {
            configs.insert(files.identity(&format!("{directory}/hiera.yaml")), Layer::Module(name));
            homes.push(home(directory));
        }

        let paths = site.hierarchy.by_path.iter();
        let data_files = paths.map(|(path, id)| (files.identity(path), *id)).collect();
        let main_manifest = files.identity(&main_manifest_path(&site.tree, &homes[0].name)).into();
        Self { site, files: data_files, configs, homes, main_manifest }
    }

    /// Names a path as the user would: from the nearest known directory, or else from the repository.
    pub(super) fn name(&self, path: &str, changes: &Changes) -> String {
        let path = Path::new(path);
        if let Some((home, rest)) = self.home_of(path) {
            return clean(&Path::new(&home.name).join(rest).slashed());
        }
        path.strip_prefix(&changes.root).unwrap_or(path).slashed().into_owned()
    }

    /// Returns a path from the top of its module or its environment, or else of the repository.
    pub(super) fn inside_home<'p>(&self, path: &'p str, changes: &Changes) -> &'p Path {
        self.home_of(Path::new(path)).map_or_else(|| from_root(path, changes), |(_, rest)| rest)
    }

    /// Whether a file is in a module of the module path.
    pub(super) fn is_in_module(&self, path: &str) -> bool {
        self.homes[1..].iter().any(|module| Path::new(path).starts_with(&module.identity))
    }

    /// Whether a layer that could have a file has an invalid `hiera.yaml`.
    pub(super) fn lacks_hierarchy_for(&self, path: &str) -> bool {
        self.site.hierarchy.invalid_layers.iter().any(|layer| {
            let has_path = |config: &String| {
                Path::new(config).parent().is_some_and(|it| Path::new(path).starts_with(it))
            };
            !layer.is_module() || self.configs.iter().any(|(it, own)| own == layer && has_path(it))
        })
    }

    /// Whether a file has this name at the top of the environment.
    pub(super) fn is_own(&self, path: &str, name: &str) -> bool {
        path == self.site.tree.files().identity(&format!("{}/{name}", self.homes[0].name))
    }

    /// Whether a command in `environment.conf` has the name of a file. If that command fails, so do all hosts.
    pub(super) fn is_run_by_server(&self, path: &str) -> bool {
        let settings = &self.site.code.environment().layout().untried_settings;
        let mut words = settings.iter().flat_map(|(_, value)| value.split_whitespace());
        words.any(|word| Path::new(word).file_name() == Path::new(path).file_name())
    }

    /// Whether a directory has modules or the environment, and so more than data.
    pub(super) fn has_home_in(&self, directory: &str) -> bool {
        self.homes.iter().any(|home| home.identity.starts_with(directory))
    }

    /// Whether a file is in the directory of an environment beside this one, and nothing to this one.
    pub(super) fn is_in_other_environment(&self, path: &str) -> bool {
        if self.files.contains_key(path)
            || self.configs.contains_key(path)
            || self.may_have_data(path)
        {
            return false;
        }
        let path = Path::new(path);
        let all = self.homes[0].identity.parent();
        let Some(other) = path.ancestors().skip(1).find(|it| it.parent() == all) else {
            return false;
        };
        let has = |name: &&str| self.site.tree.files().exists(&other.join(name).slashed());
        let is_environment = all.is_some_and(|it| it.ends_with("environments"))
            || ["environment.conf", "hiera.yaml"].iter().any(has);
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
            || top.extension().is_some_and(|it| it == "md")
            || top.as_os_str().as_encoded_bytes().starts_with(b".")
            || NAMES.iter().any(|name| top == Path::new(name))
    }

    /// Whether hosts take a module from where the Puppetfile puts it, or else data from there.
    ///
    /// If not, something installs it elsewhere, and the files at that place say nothing.
    pub(super) fn uses_as_listed(&self, module: &str) -> bool {
        let tree = &self.site.tree;
        let Some(place) = puppetfile::place_of(tree, module) else { return true };
        let place = tree.files().identity(&place);
        match module_directories(tree).get(module) {
            Some(directory) => tree.files().identity(directory) == place,
            None => self.files.keys().any(|file| Path::new(file).starts_with(&place)),
        }
    }

    /// Says why it is unknown who reads the files of a level.
    pub(super) fn gap_of(&self, level: &Level) -> Option<Gap> {
        if level.is_assumed_missing() {
            return None;
        }
        if level.reader().is_none() {
            return Some(Gap::Level);
        }
        for variable in &level.tokens().variables {
            let name = &variable.name;
            if self.site.hosts.may_get_later(name) || self.site.code.hides_fact(name) {
                return Some(Gap::Variable);
            }
        }
        None
    }

    /// Finds the gap for a file that no level names. A custom function may find its files by itself.
    pub(super) fn gap_of_unnamed(&self, path: &str) -> Option<Gap> {
        for level in self.site.hierarchy.levels.iter() {
            let is_in_datadir =
                self.datadir(level).is_some_and(|it| Path::new(path).starts_with(it));
            if is_in_datadir && self.gap_of(level) == Some(Gap::Level) {
                return Some(Gap::Level);
            }
        }
        None
    }

    /// Returns the identity of a level's `datadir`, unless that holds more than data.
    fn datadir(&self, level: &Level) -> Option<PathBuf> {
        let (datadir, _) = level.datadir();
        let identity = PathBuf::from(self.site.tree.files().identity(datadir));
        if self.homes.iter().any(|home| home.identity == identity) { None } else { Some(identity) }
    }

    fn datadirs(&self) -> impl Iterator<Item = PathBuf> {
        self.site.hierarchy.levels.iter().filter_map(|level| self.datadir(level))
    }

    pub(super) fn may_have_data(&self, directory: &str) -> bool {
        let directory = Path::new(directory);
        self.datadirs().any(|it| it.starts_with(directory) || directory.starts_with(it))
    }

    /// Whether a site file is above a file, but not above this tree.
    pub(super) fn is_of_other_site(&self, path: &str) -> bool {
        let mut above =
            Path::new(path).ancestors().take_while(|it| !self.homes[0].identity.starts_with(it));
        above.any(|it| self.site.tree.files().exists(&it.join("strata.toml").slashed()))
    }

    pub(super) fn is_in_datadir(&self, path: &str) -> bool {
        self.datadirs().any(|datadir| Path::new(path).starts_with(datadir))
    }

    /// Classifies a file by its own path, and by the paths through links that lead to it.
    pub(super) fn gap_of_linked_code(&self, path: &str, changes: &Changes) -> Option<Gap> {
        if let Some(gap) = self.gap_of_code(path, changes) {
            return Some(gap);
        }
        changes.links.iter().find_map(|(link, target)| {
            let below_target = Path::new(path).strip_prefix(target).ok()?;
            self.gap_of_code(&Path::new(link).join(below_target).slashed(), changes)
        })
    }

    /// Classifies a file by its directory in a module ("Module structure" in Puppet's manual).
    ///
    /// It walks down from the file's home. In `dist/web/templates/a.erb`, the name `templates` counts if
    /// `dist/web` is a known module or has `manifests`. So modules outside the module path are found too.
    fn gap_of_code(&self, path: &str, changes: &Changes) -> Option<Gap> {
        // An editor's backup, which Puppet does not load.
        if path.ends_with(".pp~") {
            return None;
        }
        let rest = self.inside_home(path, changes);
        let path = Path::new(path);
        if self.is_puppetfile_above(path) {
            return Some(Gap::Puppetfile);
        }
        let is_manifest = path.extension().is_some_and(|extension| extension == "pp");
        if path == self.main_manifest || is_manifest && path.starts_with(&self.main_manifest) {
            return Some(Gap::Code);
        }
        let home = self.home_of(path).map(|(home, _)| &home.identity);
        let mut parent = home.cloned().unwrap_or_else(|| PathBuf::from(&changes.root));
        for name in rest {
            if is_for_tests(Path::new(name)) || name == "plans" {
                return None;
            }
            let is_in_environment = parent == self.homes[0].identity;
            if let Some(gap) = gap_of_entry(name.to_str().unwrap_or_default(), is_in_environment)
                && (Some(&parent) == home || self.has_manifests(&parent))
            {
                // Puppet serves and renders files of any name, but does not run a README.
                return if gap == Gap::Code && is_document(path) { None } else { Some(gap) };
            }
            parent.push(name);
        }
        if is_manifest || self.is_module(path) { Some(Gap::Code) } else { None }
    }

    /// Such a file may install modules into the environment.
    fn is_puppetfile_above(&self, path: &Path) -> bool {
        let is_named =
            path.file_name().is_some_and(|it| it.to_string_lossy().starts_with("Puppetfile"));
        is_named && self.homes[0].identity.ancestors().skip(1).any(|it| Some(it) == path.parent())
    }

    /// Returns the home that a path is in, and the rest of the path. A module wins over its environment.
    fn home_of<'p>(&self, path: &'p Path) -> Option<(&Home, &'p Path)> {
        self.homes
            .iter()
            .rev()
            .find_map(|home| Some((home, path.strip_prefix(&home.identity).ok()?)))
    }

    fn has_manifests(&self, directory: &Path) -> bool {
        self.site.tree.files().exists(&directory.join("manifests").slashed())
    }

    /// Whether a path is an entry of the module path. If git lists it as a file, it is a link to a module.
    fn is_module(&self, path: &Path) -> bool {
        self.homes[1..].iter().any(|module| {
            let (parent, name) = module.name.rsplit_once('/').unwrap_or((".", &module.name));
            path == Path::new(&self.site.tree.files().identity(parent)).join(name)
        })
    }
}

/// Classifies a name at the top of a module or an environment.
fn gap_of_entry(name: &str, is_in_environment: bool) -> Option<Gap> {
    match name {
        "manifests" | "functions" | "types" | "lib" | "facts.d" | "environment.conf" => {
            Some(Gap::Code)
        }
        "templates" => Some(Gap::Template),
        "files" => Some(Gap::File),
        // Puppet serves the scripts of modules only.
        "scripts" if !is_in_environment => Some(Gap::File),
        // Such as `Puppetfile.lock`, or a part that the Puppetfile loads. Its own lines are compared.
        _ if name.starts_with("Puppetfile") && name != "Puppetfile" => Some(Gap::Puppetfile),
        _ => None,
    }
}

fn is_for_tests(path: &Path) -> bool {
    path.iter().any(|name| ["spec", "examples", "tests"].iter().any(|it| name == *it))
}
