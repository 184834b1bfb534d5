//! Names a project for the records on its hosts.
//!
//! A host remembers the resources of each project. A *leftover* is one that the project no longer has, and to *prune*
//! is to undo the leftovers.
//!
//! So the name must be the same in each checkout, and differ between two projects of one host. Only the site file can
//! promise that. Without a `project` there, Strata guesses one from the repository and the path in it, such as
//! `acme/infra/web`. Under such a guess, hosts list their leftovers, but prune none.

use std::path::{Path, PathBuf};

use strata_apply::Owner;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::OldAndNew;
use strata_files::path::PathExt as _;
use strata_manifest::bundle::Project;
use strata_repository::{Settings, real};
use strata_sources::git;

use super::found::has_code;
use super::manifest_of;
use crate::settings::ProjectSettings;

/// The name under which hosts know a root module, and whether they prune its leftovers.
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
        Self::in_site_file(settings.of_kind(), settings.home())
    }

    fn in_site_file(own: Option<&ProjectSettings>, home: &Path) -> Self {
        let own = own.cloned().unwrap_or_default();
        Self { home: home.to_owned(), name: own.name, prunes: own.prunes, has_site_file: true }
    }

    /// Returns the name and the choice to prune, as a bundle or a release records them. Guessing a name may ask git.
    pub fn project(&self) -> Project {
        Project {
            name: self.name.clone().unwrap_or_else(|| default_name(&real(&self.home))),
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

/// Fails if the site file has a `prune` that no run can follow. A CCM document has no root module.
pub(crate) fn check_prune(
    settings: &Settings,
    root_module: Option<&str>,
) -> Result<(), Diagnostics> {
    match root_module {
        Some(directory) => ProjectIdentity::of(directory.as_ref(), settings).check(),
        None => refuse_prune_of_manifest(settings),
    }
}

/// Fails if a site file has `prune = true`, but no root module in HCL. It is then for a CCM manifest. The agent reads no site file,
/// so that setting could not hold for each run of the manifest.
pub fn refuse_prune_of_manifest(settings: &Settings) -> Result<(), Diagnostics> {
    let (Some(file), Some(own)) = (settings.file(), settings.of_kind::<ProjectSettings>()) else {
        return Ok(());
    };
    // `own.project` is the manifest of layers or the CCM document that the site file names, and not the setting `project`.
    let has_project = match own.project {
        Some(crate::Project::Manifest { .. }) => true,
        Some(crate::Project::Document { .. }) => false,
        None => has_code(&settings.home().join(".")),
    };
    if !own.prunes || has_project {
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
    // Keep only letters and digits, because messages quote the name in a command line.
    let plain = name.replace(|c: char| !c.is_alphanumeric(), "-");
    format!("{}-{:08x}", plain.trim_matches('-'), fastrand::u32(..))
        .trim_start_matches('-')
        .to_owned()
}

/// Returns the name of the setting, `"prune"` or `"project"`, that differs between two site files in `home`. Both decide what hosts prune.
pub(crate) fn changed_identity(
    settings: OldAndNew<Option<&Settings>>,
    home: &Path,
) -> Option<&'static str> {
    let OldAndNew { old, new } = settings.map(|settings| {
        let own = settings.and_then(Settings::of_kind::<ProjectSettings>);
        ProjectIdentity::in_site_file(own, home)
    });
    if old.prunes != new.prunes {
        return Some("prune");
    }
    // Compare the effective names too, because writing down the guessed name changes nothing.
    (old.name != new.name && old.project().name != new.project().name).then_some("project")
}

fn default_name(home: &Path) -> String {
    let repository = home.ancestors().find(|directory| directory.join(".git").exists());
    let top = repository.unwrap_or(home);
    let of_directory = || top.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let name = repository.and_then(name_of_origin).unwrap_or_else(of_directory);
    let inside = home.strip_prefix(top).unwrap_or(home).slashed();
    if inside.is_empty() { name } else { format!("{name}/{inside}") }
}

/// Returns a name such as `acme/infra` from the URL of the remote `origin`. CI gives the directory a name of its own choice.
fn name_of_origin(top: &Path) -> Option<String> {
    // Allow any owner, because root may apply a checkout of another user. Reading one setting runs nothing from there.
    let arguments = ["-c", "safe.directory=*", "config", "--local", "--get", "remote.origin.url"];
    let url = git::run(top, &arguments).ok()?;
    let url = String::from_utf8_lossy(&url);
    let url = url.trim().trim_end_matches('/').trim_end_matches(".git");
    let mut names = url.rsplit(['/', ':', '\\']).filter(|name| !matches!(*name, "" | "."));
    let name = names.next()?;
    // Put the owner before the name of a remote repository, because two teams on one server may each have a `config`.
    let is_remote = url.contains('@') || url.contains("://") && !url.starts_with("file:");
    Some(match names.next() {
        Some(owner) if is_remote => format!("{}/{name}", owner.rsplit('@').next().unwrap_or(owner)),
        _ => name.to_owned(),
    })
}
