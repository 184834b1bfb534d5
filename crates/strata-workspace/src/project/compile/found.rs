//! Finds the root module, the layers and the facts that a command which compiles is about.

use std::fs;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, one_line};
use strata_files::path::PathExt as _;
use strata_kind_project::Project;
use strata_manifest::outline;

use crate::Settings;
use crate::project::search as projects;
use crate::repository::shortened;

pub(super) const LEFT_OUT: &str = "site-layers";

/// The result of [`Settings::find_project`].
#[derive(Clone, Debug, Default)]
pub struct FoundProject {
    /// The directory of the root module.
    pub root_module: PathBuf,
    /// The file that lists the layers. Only an option or the site file names one.
    pub manifest: Option<PathBuf>,
    /// Without a manifest, a warning about the layers that `lookup` finds.
    pub left_out: Option<Diagnostic>,
}

impl Settings {
    /// Completes the directory and the manifest of a command line.
    pub fn find_project(&self, directory: Option<&Path>, manifest: Option<&Path>) -> FoundProject {
        let root_module = self.root_module_for(directory);
        let manifest = manifest.map(Path::to_owned).or_else(|| self.manifest_of(&root_module));
        let mut found = FoundProject { root_module, manifest, ..FoundProject::default() };
        if found.manifest.is_some() || !found.root_module.is_dir() {
            return found;
        }
        if let Some(own) = projects::manifests_for(&shortened(&found.root_module)).first() {
            found.left_out = Some(unnamed_layers(own));
        } else if let Some(Project::Manifest { configuration, manifest }) = self.project() {
            found.left_out = Some(layers_of_another_module(manifest, configuration));
        }
        found
    }

    /// Returns the settings as if the site file named these layers. Then they find the same facts as `lookup` does.
    #[must_use]
    pub fn with_layers_of(mut self, project: &FoundProject) -> Self {
        if let (None, Some(manifest)) = (&self.project, &project.manifest) {
            self.directory.clone_from(&project.root_module);
            self.project = Some(Project::Manifest {
                configuration: project.root_module.slashed().into_owned(),
                manifest: manifest.slashed().into_owned(),
            });
        }
        self
    }

    /// The directory of a site stands for its root module, unless it has code of its own.
    fn root_module_for(&self, directory: Option<&Path>) -> PathBuf {
        let named = directory.unwrap_or(Path::new("."));
        let means_site = directory.is_none() || self.is_in(named);
        match self.project() {
            Some(Project::Manifest { configuration, .. }) if means_site && !has_code(named) => {
                configuration.into()
            }
            _ => named.to_owned(),
        }
    }
}

fn has_code(directory: &Path) -> bool {
    let mut entries = fs::read_dir(directory).into_iter().flatten().flatten();
    entries.any(|entry| outline::is_module_file(&entry.file_name().to_string_lossy()))
}

fn unnamed_layers(manifest: &Path) -> Diagnostic {
    let manifest = one_line(&manifest.slashed());
    Diagnostic::warning(LEFT_OUT, format!("the layers of `{manifest}` are left out"))
        .hint(how_to_name(&manifest, true))
}

fn layers_of_another_module(manifest: &str, root_module: &str) -> Diagnostic {
    Diagnostic::warning(LEFT_OUT, format!("the layers of `{}` are left out", one_line(manifest)))
        .note(format!("the site file has them for the root module in `{}`", one_line(root_module)))
        .hint(how_to_name(manifest, false))
}

/// Returns the help for layers that are left out. `is_own` says whether they are for the root module.
pub(super) fn how_to_name(manifest: &str, is_own: bool) -> String {
    let site_file = Settings::FILE_NAME;
    if is_own {
        format!("pass `--data-hierarchy {manifest}`, or set `data-hierarchy` in `{site_file}`")
    } else {
        format!("pass `--data-hierarchy FILE`, or give this directory its own `{site_file}`")
    }
}
