//! Finds the root module and the layers for a command that compiles, from its arguments and the site file.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, one_line};
use strata_files::path::PathExt as _;
use strata_manifest::outline;
use strata_repository::{Settings, shortened};

use super::{ProjectIdentity, manifest_of};
use crate::settings::ProjectSettings;
use crate::{Project, find};

/// The code of the messages about layers that a command does not use.
pub(super) const LEFT_OUT: &str = "site-layers";

/// The result of [`find_project`].
#[derive(Clone, Debug, Default)]
pub struct FoundProject {
    /// The directory of the root module.
    pub root_module: PathBuf,
    /// The file that lists the layers. Only an option or the site file names one.
    pub manifest: Option<PathBuf>,
    /// Without a manifest, a warning about the layers that `lookup` finds.
    pub left_out: Option<Diagnostic>,
    /// How its hosts know it.
    pub identity: ProjectIdentity,
}

/// Completes the directory and the manifest of a command line.
pub fn find_project(
    settings: &Settings,
    directory: Option<&Path>,
    manifest: Option<&Path>,
) -> FoundProject {
    let root_module = root_module_for(settings, directory);
    let manifest = manifest.map(Path::to_owned).or_else(|| manifest_of(settings, &root_module));
    let identity = ProjectIdentity::of(&root_module, settings);
    let mut found = FoundProject { root_module, manifest, left_out: None, identity };
    if found.manifest.is_some() || !found.root_module.is_dir() {
        return found;
    }
    if let Some(own) = find::manifests_for(&shortened(&found.root_module)).first() {
        found.left_out = Some(unnamed_layers(own));
    } else if let Some(Project::Manifest { configuration, manifest }) = Project::named_in(settings)
    {
        found.left_out = Some(layers_of_another_module(manifest, configuration));
    }
    found
}

/// Returns the settings as if the site file named these layers. Then they find the same facts as `lookup` does.
#[must_use]
pub fn with_layers_of(mut settings: Settings, project: &FoundProject) -> Settings {
    let (None, Some(manifest)) = (Project::named_in(&settings), &project.manifest) else {
        return settings;
    };
    settings.directory.clone_from(&project.root_module);
    let project = Project::Manifest {
        configuration: project.root_module.slashed().into_owned(),
        manifest: manifest.slashed().into_owned(),
    };
    let own = ProjectSettings::naming(project, &settings);
    settings.with(Arc::new(own))
}

/// Returns the directory that the user names. If that is the site's and has no HCL, returns the site's root module instead.
fn root_module_for(settings: &Settings, directory: Option<&Path>) -> PathBuf {
    let named = directory.unwrap_or(Path::new("."));
    let means_site = directory.is_none() || settings.is_in(named);
    match Project::named_in(settings) {
        Some(Project::Manifest { configuration, .. }) if means_site && !has_code(named) => {
            configuration.into()
        }
        _ => named.to_owned(),
    }
}

pub(super) fn has_code(directory: &Path) -> bool {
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
