//! Home directories.

use std::path::{Path, PathBuf};

use super::shadow::Settings;
use crate::change::{Change, Step};
use crate::host::accounts::Account;
use crate::host::{Attributes, FileKind, Host, Metadata};
use crate::problem::{Problem, Result};
use crate::schema::account::Database;
use crate::schema::path::{Absent, Content};
use crate::types::Desired as _;
use crate::types::path;

/// The files that `useradd --create-home` makes, for the rest of a plan.
pub(super) struct NewHome(Vec<(PathBuf, Metadata, Content)>);

impl NewHome {
    /// Returns `None` if the path exists. `useradd(8)` then leaves it as it is.
    pub(super) fn of(host: &Host, user: &Account, settings: &Settings) -> Result<Option<Self>> {
        let home = host.files.target(Path::new(&user.home))?;
        if home.exists() {
            return Ok(None);
        }
        let umask = settings.number("UMASK").unwrap_or(0o022);
        let mode = settings.number("HOME_MODE").unwrap_or(0o777 & !umask);
        let own = Attributes { uid: user.id, gid: user.primary_group, mode };
        let mut new = Self(Vec::new());
        for (path, _) in path::missing_directories(host, Path::new(&user.home))? {
            let attributes = if path == home.path { own } else { Attributes::own(0o755) };
            let metadata = Metadata { kind: FileKind::Directory, attributes };
            new.0.push((path, metadata, Content::default()));
        }
        let skeleton = host.files.target(Path::new(settings.get("SKEL").unwrap_or("/etc/skel")))?;
        if host.is_plan() && skeleton.is_directory() {
            new.copy(host, &skeleton.path, &home.path, own)?;
        }
        Ok(Some(new))
    }

    fn copy(&mut self, host: &Host, from: &Path, to: &Path, own: Attributes) -> Result<()> {
        for entry in host.files.list(from)? {
            let Some(mut metadata) = entry.metadata.clone() else { continue };
            metadata.attributes = Attributes { mode: metadata.attributes.mode, ..own };
            let mut content = Content::default();
            if metadata.kind == FileKind::File {
                content.bytes = host.files.read(&entry.path)?.into();
                content.is_secret = host.secret_files.contains(&entry.path);
            }
            let copy = to.join(entry.path.file_name().unwrap_or_default());
            self.0.push((copy.clone(), metadata, content));
            if entry.is_directory() {
                self.copy(host, &entry.path, &copy, own)?;
            }
        }
        Ok(())
    }
}

impl Step for NewHome {
    fn perform(&self, _: &mut Host) -> Result<()> {
        Ok(())
    }

    fn assume(&self, host: &mut Host) {
        for (path, metadata, content) in &self.0 {
            host.files.assume(path, Some(metadata.clone()), content.clone());
            host.secret_files.extend(content.is_secret.then(|| path.clone()));
        }
    }
}

/// Removes a user's home directory.
///
/// `userdel --remove` enters mounted file systems. It also deletes the account first, so after a
/// failure the next run would no longer know the directory.
pub(super) fn remove(host: &mut Host, user: &Account) -> Result<Change> {
    let home = host.files.entry(Path::new(&user.home))?;
    let Some(attributes) = home.attributes() else { return Ok(Change::none()) };
    let refuse = |problem: Problem| Err(problem.help("leave out `remove_home` to keep it"));
    let name = home.path.display().to_string();
    if !home.is_directory() {
        return refuse(home.is_not("a directory"));
    }
    if attributes.uid != user.id || home.path == Path::new("/") {
        return refuse(Problem::new(format!("`{name}` does not belong to `{}`", user.name)));
    }
    let others = host.local_accounts(Database::Users)?.filter(|other| other.name != user.name);
    for other in others.cloned().collect::<Vec<_>>() {
        if host.files.target(Path::new(&other.home))?.path.starts_with(&home.path) {
            return refuse(Problem::new(format!("`{name}` holds the home of `{}`", other.name)));
        }
    }
    home.require_direct()?;
    let removal = Absent { path: home.path, force: true }.check(host, None)?;
    Ok(Change { actions: vec![format!("also removes {name} with its contents")], ..removal })
}
