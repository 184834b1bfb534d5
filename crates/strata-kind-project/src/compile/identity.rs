//! Names a project for the records on its hosts.
//!
//! The name must be the same in each checkout, and differ between two projects of one host. By default, it is the
//! name of the repository and the path in it, such as `acme/infra/web`.

use std::path::{Path, PathBuf};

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
        Project { name: name_of(self.name.as_deref(), &self.home), prunes: self.prunes }
    }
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
