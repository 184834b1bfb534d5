//! Names a project for the records on its hosts.
//!
//! The name must be the same in each checkout, and differ between two projects of one host. Only the site file can
//! promise that. Without a `project` there, Strata guesses one from the repository and the path in it, such as
//! `acme/infra/web`. Hosts name their leftovers under such a guess, but prune none.

use std::path::{Path, PathBuf};

use strata_apply::Owner;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_manifest::bundle::Project;
use strata_repository::{Settings, real};
use strata_sources::git;

use super::manifest_of;
use crate::settings::ProjectSettings;

/// What a site says about the project of a root module.
#[derive(Clone, Debug, Default)]
pub struct ProjectIdentity {
    /// The directory of the site file, or else of the root module.
    home: PathBuf,
    name: Option<String>,
    /// Whether the site file has `prune`.
    pub prunes: bool,
    /// Whether a site file is for this root module.
    pub has_site_file: bool,
}

impl ProjectIdentity {
    pub(super) fn of(root_module: &Path, settings: &Settings) -> Self {
        let has_site_file = settings.file().is_some()
            && (manifest_of(settings, root_module).is_some() || settings.is_in(root_module));
        if !has_site_file {
            return Self { home: root_module.to_owned(), ..Self::default() };
        }
        let own = settings.of_kind::<ProjectSettings>().cloned().unwrap_or_default();
        Self { home: settings.home().to_owned(), name: own.name, prunes: own.prunes, has_site_file }
    }

    /// Returns what a bundle or a release records. It may ask git.
    pub fn project(&self) -> Project {
        Project {
            name: name_of(self.name.as_deref(), &self.home),
            is_name_guessed: self.name.is_none(),
            prunes: self.prunes,
        }
    }

    /// Fails if it prunes without a name.
    pub fn check(&self) -> Result<(), Diagnostics> {
        if self.prunes && self.name.is_none() {
            return Err(Owner::unnamed_prune(&self.project().name).into());
        }
        Ok(())
    }
}

/// Fails if the site file has a `prune` that no run can follow.
pub(crate) fn check_prune(settings: &Settings) -> Result<(), Diagnostics> {
    refuse_prune_of_manifest(settings)?;
    ProjectIdentity::of(settings.home(), settings).check()
}

/// Fails if a site file has `prune = true`, but no project. The agent reads no site file, so that setting
/// could not hold for each run of a CCM manifest.
pub fn refuse_prune_of_manifest(settings: &Settings) -> Result<(), Diagnostics> {
    let (Some(file), Some(own)) = (settings.file(), settings.of_kind::<ProjectSettings>()) else {
        return Ok(());
    };
    if !own.prunes || matches!(own.project, Some(crate::Project::Manifest { .. })) {
        return Ok(());
    }
    let message = format!("`prune` in `{}` does not apply to a CCM manifest", file.slashed());
    let error = Diagnostic::error("site-setting", message);
    Err(error.hint("remove it, and pass `--prune` to `plan` and `apply`").into())
}

/// Makes a name for a new project in a directory.
pub(crate) fn unique_name(directory: &Path) -> String {
    let directory = real(directory);
    let name = directory.file_name().unwrap_or_default().to_string_lossy();
    // Messages quote it in a command line.
    let plain = name.replace(|c: char| !c.is_alphanumeric(), "-");
    format!("{}-{:08x}", plain.trim_matches('-'), fastrand::u32(..))
        .trim_start_matches('-')
        .to_owned()
}

/// Returns the name of the project, if the site file in `home` has its hosts remove their leftovers.
///
/// Without a prune, the name has no effect on what a run does.
pub(crate) fn pruned_project(settings: Option<&Settings>, home: &Path) -> Option<String> {
    let own = settings?.of_kind::<ProjectSettings>()?;
    if !own.prunes {
        return None;
    }
    Some(name_of(own.name.as_deref(), home))
}

fn name_of(chosen: Option<&str>, home: &Path) -> String {
    chosen.map_or_else(|| default_name(&real(home)), str::to_owned)
}

fn default_name(home: &Path) -> String {
    let repository = home.ancestors().find(|directory| directory.join(".git").exists());
    let top = repository.unwrap_or(home);
    let of_directory = || top.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let name = repository.and_then(name_of_origin).unwrap_or_else(of_directory);
    let inside = home.strip_prefix(top).unwrap_or(home).slashed();
    if inside.is_empty() { name } else { format!("{name}/{inside}") }
}

/// CI clones into directories of its own choice, so the remote knows better than the directory.
fn name_of_origin(top: &Path) -> Option<String> {
    // Root may apply a checkout of another user. Reading one setting runs nothing from there.
    let url = git::run(
        top,
        &["-c", "safe.directory=*", "config", "--local", "--get", "remote.origin.url"],
    )
    .ok()?;
    let url = String::from_utf8_lossy(&url);
    let url = url.trim().trim_end_matches('/').trim_end_matches(".git");
    let mut names = url.rsplit(['/', ':', '\\']).filter(|name| !matches!(*name, "" | "."));
    let name = names.next()?;
    // On a server, two teams may each have a `config`.
    let is_remote = url.contains('@') || url.contains("://") && !url.starts_with("file:");
    Some(match names.next().filter(|_| is_remote) {
        Some(owner) => format!("{}/{name}", owner.rsplit('@').next().unwrap_or(owner)),
        None => name.to_owned(),
    })
}
