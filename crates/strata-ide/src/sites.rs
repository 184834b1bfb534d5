//! Finds the site of each file, and keeps one workspace for each.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Report, SourceMap};
use strata_kind_puppet::repository::PuppetSite;
use strata_kind_terraform::ABOUT as ABOUT_STACKS;
use strata_repository::{Settings, real};
use strata_workspace::{Change, KINDS, Options, Workspace, load_settings};

use crate::kind::FileKind;

/// The files that mark the top of a site, most telling first. A module of a control repository has the later ones too.
const MARKERS: [&[&str]; 5] = [
    &[Settings::FILE_NAME],
    &["environment.conf", "Puppetfile"],
    &[".git"],
    &["hiera.yaml", "manifests/site.pp"],
    &["metadata.json"],
];

/// A position among the workspaces.
pub(crate) type SiteId = usize;

#[derive(Default)]
pub(crate) struct Sites {
    options: Options,
    pub workspaces: Vec<Workspace>,
    /// `None` if the directory has no such site.
    known: HashMap<(PathBuf, Reading), Option<SiteId>>,
    /// The files outside all sites that an answer has led to, such as those of a fetched module.
    /// Each has the file where the way to it began.
    visited: HashMap<PathBuf, PathBuf>,
    pub paths_to_watch: Vec<PathBuf>,
    /// The errors of the site files that are invalid, by their directories.
    failures: HashMap<PathBuf, Report>,
}

/// How to open a directory.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Reading {
    Usual,
    Environment(String),
    /// Puppet code that has no hierarchy.
    Code,
    /// The site of this [kind](strata_repository::TreeOptions::kind).
    Kind(&'static str),
}

impl Sites {
    pub(crate) fn new(options: Options) -> Self {
        Self { options, ..Self::default() }
    }

    pub(crate) fn of_file(&mut self, file: &Path) -> Option<SiteId> {
        let file = &self.visited.get(file).map_or_else(|| file.to_owned(), Clone::clone);
        let kind = FileKind::of(file);
        let directory = file.parent()?;
        let nearest = |names: &[&str]| {
            directory.ancestors().find(|it| names.iter().any(|name| it.join(name).exists()))
        };
        if matches!(kind, FileKind::Terraform | FileKind::TerraformVariables) {
            // A site file above the repository is that of another site.
            return self.open(
                nearest(&[Settings::FILE_NAME, ".git"]).unwrap_or(directory),
                Reading::Kind(ABOUT_STACKS.name),
            );
        }
        let roots: Vec<_> = MARKERS.into_iter().filter_map(nearest).collect();
        for root in &roots {
            if kind == FileKind::Data
                && let Some(id) = self.open_plain(root, file)
            {
                return Some(id);
            }
            if let Some(id) = self.open(root, Reading::Usual).filter(|id| self.takes(*id, kind)) {
                return self.in_environment(id, root, file);
            }
        }
        let root = roots.first().filter(|_| matches!(kind, FileKind::Puppet(_)))?;
        self.open(root, Reading::Code).filter(|id| self.takes(*id, kind))
    }

    /// Opens the site of plain data that has a file, if there is one.
    fn open_plain(&mut self, root: &Path, file: &Path) -> Option<SiteId> {
        let mut kinds = KINDS.iter().map(|kind| kind.usage().about).filter(|about| about.is_plain);
        kinds.find_map(|about| {
            self.open(root, Reading::Kind(about.name)).filter(|id| self.workspaces[*id].reads(file))
        })
    }

    /// Takes note that an answer about a file of a site has led to another file.
    pub(crate) fn visit(&mut self, id: SiteId, from: &Path, file: &Path) {
        if !file.starts_with(&self.workspaces[id].settings.directory) {
            let start = self.visited.get(from).map_or_else(|| from.to_owned(), Clone::clone);
            self.visited.insert(file.to_owned(), start);
        }
    }

    /// Whether changes on the disk may make, remove or rearrange a site. A workspace finds its parts only once.
    pub(crate) fn may_move_with(&self, paths: &[&PathBuf]) -> bool {
        let is_main_file = |path: &Path| self.workspaces.iter().any(|site| site.is_main_file(path));
        for path in paths {
            let is_marker = MARKERS.into_iter().flatten().any(|name| path.ends_with(name));
            if is_marker || path.is_dir() || is_main_file(path) {
                return true;
            }
        }
        // Only its kind knows which files a site cannot do without. Editors remove temporary files all the time.
        paths.iter().any(|path| !path.exists()) && !self.are_all_found_again()
    }

    fn are_all_found_again(&self) -> bool {
        let identity = |site: &Workspace| (site.kind_name(), site.description.inputs.clone());
        #[expect(clippy::iter_over_hash_type, reason = "the order does not matter")]
        for ((root, reading), id) in &self.known {
            let Some(id) = id else { continue };
            let found = Workspace::open(root, self.options_for(reading)).ok();
            if found.as_ref().map(identity) != Some(identity(&self.workspaces[*id])) {
                return false;
            }
        }
        true
    }

    pub(crate) fn close_all(&mut self) {
        self.workspaces.clear();
        self.known.clear();
    }

    /// Lets the next question try again to open what has failed.
    pub(crate) fn forget_failures(&mut self) {
        self.known.retain(|_, id| id.is_some());
        self.failures.clear();
    }

    pub(crate) fn failure_around(&self, file: &Path) -> Option<&Report> {
        file.ancestors().find_map(|directory| self.failures.get(directory))
    }

    pub(crate) fn apply(&mut self, id: SiteId, changes: Vec<Change>) {
        let workspace = &mut self.workspaces[id];
        if !changes.is_empty()
            && let Err(report) = workspace.apply(changes)
        {
            self.failures.insert(workspace.settings.directory.clone(), report);
        }
    }

    fn takes(&self, id: SiteId, kind: FileKind) -> bool {
        let workspace = &self.workspaces[id];
        match kind {
            FileKind::Puppet(_) => workspace.about().has_classes,
            FileKind::Hcl => workspace.about().has_facts && !workspace.about().has_classes,
            _ => true,
        }
    }

    /// Each environment has its own code, so it needs its own workspace.
    fn in_environment(&mut self, id: SiteId, root: &Path, file: &Path) -> Option<SiteId> {
        let base = self.workspaces[id].options.tree.environmentpath.as_ref().map(real);
        match base.as_ref().and_then(|base| file.parent()?.strip_prefix(base).ok()?.iter().next()) {
            Some(name) => {
                self.open(root, Reading::Environment(name.to_string_lossy().into_owned()))
            }
            None => Some(id),
        }
    }

    fn options_for(&self, reading: &Reading) -> Options {
        let mut options = self.options.clone();
        match reading {
            Reading::Usual => {}
            Reading::Environment(name) => options.tree.environment = Some(name.clone()),
            Reading::Code => options.tree.may_lack_hierarchy = true,
            Reading::Kind(kind) => options.tree.kind = Some(kind),
        }
        options
    }

    fn open(&mut self, root: &Path, reading: Reading) -> Option<SiteId> {
        let key = (root.to_owned(), reading);
        if let Some(known) = self.known.get(&key) {
            return *known;
        }
        let id = match Workspace::open(root, self.options_for(&key.1)) {
            Ok(workspace)
                if workspace.has_site()
                    && (matches!(key.1, Reading::Kind(_)) || !workspace.about().has_plans) =>
            {
                self.paths_to_watch.extend(inputs_of(&workspace));
                self.workspaces.push(workspace);
                Some(self.workspaces.len() - 1)
            }
            Ok(_) => None,
            Err(report) => {
                // Otherwise it only says that the directory has no site of this kind yet.
                let is_of_site_file =
                    key.1 == Reading::Usual || load_settings(root, &SourceMap::default()).is_err();
                if is_of_site_file && root.join(Settings::FILE_NAME).exists() {
                    self.failures.insert(root.to_owned(), report);
                }
                None
            }
        };
        if id.is_none() {
            self.paths_to_watch.push(root.join(Settings::FILE_NAME));
        }
        self.known.insert(key, id);
        id
    }
}

/// Lists the paths whose changes matter to a site, with the modules that are installed elsewhere or may be fetched.
pub(crate) fn inputs_of(workspace: &Workspace) -> Vec<PathBuf> {
    let mut paths = workspace.inputs();
    if let Ok(tree) = PuppetSite::of(workspace) {
        paths.extend(tree.module_inputs());
    }
    paths
}
