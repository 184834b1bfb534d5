//! Tells what a changed file is to one tree: data, configuration or code.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use strata_files::Changes;
use strata_files::path::{PathExt as _, clean};
use strata_hiera::Layer;
use strata_hiera::index::Level;

use super::gaps::Gap;
use crate::Site;
use crate::code::module_directories;
use crate::fleet::Part;

/// One tree on one side. Paths are identities, as in [`Changes`].
pub(super) struct Side<'s> {
    pub site: &'s Site,
    /// The data files that a level can name, with their positions in the hierarchy.
    pub files: BTreeMap<String, usize>,
    /// Each `hiera.yaml`, with its layer.
    pub configs: BTreeMap<String, Layer>,
    /// The directories of the environment and its modules, each with the path that the user knows.
    homes: Vec<(PathBuf, String)>,
}

impl<'s> Side<'s> {
    pub(super) fn new(part: &'s Part) -> Self {
        let site = &part.site;
        let (tree, files) = (&site.tree, site.tree.files());
        let paths = site.hierarchy.by_path.iter();
        let mut homes = vec![tree.layout().environment_directory(files)];
        let mut configs = BTreeMap::new();
        configs.extend(tree.layout().global.iter().map(|it| (files.identity(it), Layer::Global)));
        let environment = tree.layout().environment.iter();
        configs.extend(environment.map(|it| (files.identity(it), Layer::Environment)));
        for (name, directory) in module_directories(tree) {
            configs.insert(files.identity(&format!("{directory}/hiera.yaml")), Layer::Module(name));
            homes.push(directory);
        }
        Self {
            site,
            files: paths.map(|(path, id)| (files.identity(path), *id)).collect(),
            configs,
            homes: homes.into_iter().map(|home| (files.identity(&home).into(), home)).collect(),
        }
    }

    /// Names a path as the user would: from the nearest known directory, or else from the repository.
    pub(super) fn name(&self, path: &str, changes: &Changes) -> String {
        let path = Path::new(path);
        for (identity, known) in self.homes.iter().rev() {
            if let Ok(rest) = path.strip_prefix(identity) {
                return clean(&Path::new(known).join(rest).slashed());
            }
        }
        path.strip_prefix(&changes.root).unwrap_or(path).slashed().into_owned()
    }

    /// Says why it is unknown who reads the files of a level.
    pub(super) fn gap_of(&self, level: &Level) -> Option<Gap> {
        let mut variables = level.tokens().variables.iter();
        if level.is_assumed_missing() {
            None
        } else if level.reader().is_none() {
            Some(Gap::Level)
        } else {
            let is_open =
                |name: &str| self.site.hosts.may_get_later(name) || self.site.code.hides_fact(name);
            variables.any(|it| is_open(&it.name)).then_some(Gap::Variable)
        }
    }

    /// A custom function may find its files by itself.
    pub(super) fn gap_of_unnamed(&self, path: &str) -> Option<Gap> {
        let levels = self.site.hierarchy.levels.iter();
        let mut around = levels.filter(|level| {
            self.datadir(level).is_some_and(|datadir| Path::new(path).starts_with(datadir))
        });
        around.find_map(|level| self.gap_of(level).filter(|gap| *gap == Gap::Level))
    }

    /// Returns the identity of a level's `datadir`, unless that holds more than data.
    fn datadir(&self, level: &Level) -> Option<PathBuf> {
        let (datadir, _) = level.datadir();
        let identity = PathBuf::from(self.site.tree.files().identity(datadir));
        self.homes.iter().all(|(home, _)| *home != identity).then_some(identity)
    }

    pub(super) fn may_have_data(&self, submodule: &str) -> bool {
        let mut datadirs = self.site.hierarchy.levels.iter().filter_map(|it| self.datadir(it));
        datadirs.any(|it| it.starts_with(submodule) || Path::new(submodule).starts_with(it))
    }

    /// Whether a file is in a `datadir`, or belongs to a `hiera.yaml` that no host uses.
    pub(super) fn is_in_some_tree(&self, path: &str) -> bool {
        let path = Path::new(path);
        let mut datadirs = self.site.hierarchy.levels.iter().filter_map(|it| self.datadir(it));
        let mut configs =
            path.ancestors().skip(1).map(|up| up.join("hiera.yaml").slashed().into_owned());
        let config = configs.find(|config| self.site.tree.files().exists(config));
        datadirs.any(|datadir| path.starts_with(datadir))
            || config
                .is_some_and(|it| !self.configs.contains_key(&it) && !is_for_tests(Path::new(&it)))
    }

    /// Classifies a file by its own path, and by the paths through links that lead to it.
    pub(super) fn gap_of_linked_code(&self, path: &str, changes: &Changes) -> Option<Gap> {
        let mut through_links = changes.links.iter().filter_map(|(link, target)| {
            Some(Path::new(link).join(Path::new(path).strip_prefix(target).ok()?))
        });
        self.gap_of_code(path)
            .or_else(|| through_links.find_map(|it| self.gap_of_code(&it.slashed())))
    }

    /// Classifies a file by its directory in a module ("Module structure" in Puppet's manual).
    fn gap_of_code(&self, path: &str) -> Option<Gap> {
        if path.ends_with(".pp~") {
            return None;
        }
        let path = Path::new(path);
        let mut homes = self.homes.iter().rev();
        let (home, rest) =
            homes.find_map(|(home, _)| Some((home, path.strip_prefix(home).ok()?)))?;
        // A module may lie outside the module path that Strata knows.
        let mut module = home.clone();
        for name in rest {
            let gap = match name.to_str() {
                Some(
                    "manifests" | "functions" | "types" | "lib" | "facts.d" | "environment.conf",
                ) => Some(Gap::Code),
                // Such as `Puppetfile.lock`, or a part that the Puppetfile loads.
                Some(name) if name.starts_with("Puppetfile") && name != "Puppetfile" => {
                    Some(Gap::Puppetfile)
                }
                Some("templates") => Some(Gap::Template),
                Some("files" | "scripts") if module != self.homes[0].0 || name == "files" => {
                    Some(Gap::File)
                }
                _ if is_for_tests(Path::new(name)) || name == "plans" => return None,
                _ => None,
            };
            let has_manifests =
                || self.site.tree.files().exists(&module.join("manifests").slashed());
            if gap.is_some() && (module == *home || has_manifests()) {
                return gap;
            }
            module.push(name);
        }
        // A link in the module path stands for a whole module.
        let is_module = self.homes[1..].iter().any(|(_, known)| {
            let (base, name) = known.rsplit_once('/').unwrap_or((".", known));
            path == Path::new(&self.site.tree.files().identity(base)).join(name)
        });
        (is_module || path.extension().is_some_and(|it| it == "pp")).then_some(Gap::Code)
    }
}

fn is_for_tests(path: &Path) -> bool {
    path.iter().any(|name| ["spec", "examples", "tests"].iter().any(|it| name == *it))
}
