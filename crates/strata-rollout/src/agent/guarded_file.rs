//! A file as it was before a run, so that the agent can put it back.

use std::fs::{self, DirBuilder, Permissions};
use std::io::{self, Write as _};
use std::os::unix::fs::{
    DirBuilderExt as _, MetadataExt as _, PermissionsExt as _, fchown, symlink,
};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use strata_diagnostics::Diagnostic;

use crate::Result;

#[derive(Serialize, Deserialize)]
pub(super) struct GuardedFile {
    pub path: PathBuf,
    pub content: Option<Vec<u8>>,
    /// The owner, the group and the mode. `None` if there is no such file.
    access: Option<[u32; 3]>,
    /// Where the content is, if the path is a symbolic link.
    target: Option<PathBuf>,
}

impl GuardedFile {
    pub(super) fn read(path: PathBuf) -> Self {
        let path = std::path::absolute(&path).unwrap_or(path);
        let access = path.metadata().ok().map(|it| [it.uid(), it.gid(), it.mode() & 0o777]);
        let target = if path.is_symlink() { path.canonicalize().ok() } else { None };
        Self { content: on_disk(&path), access, target, path }
    }

    pub(super) fn restore(&self, root: Option<&Path>) -> Result<()> {
        if on_disk(&self.path) == self.content {
            return Ok(());
        }
        self.write_with_link(root).map_err(|error| {
            let message = format!("cannot put back `{}`: {error}", self.path.display());
            Diagnostic::error("io", message).into()
        })
    }

    /// The mode of a target may rely on its directory, so the content must not move to the place of the link.
    fn write_with_link(&self, root: Option<&Path>) -> io::Result<()> {
        // A link in an image leads elsewhere for this process.
        let (Some(target), None) = (&self.target, root) else {
            return self.write(&self.path, root);
        };
        if on_disk(target) != self.content {
            self.write(target, None)?;
        }
        if on_disk(&self.path) != self.content {
            let directory = self.path.parent().unwrap_or(&self.path);
            create_private(directory)?;
            tempfile::Builder::new()
                .make_in(directory, |link| symlink(target, link))?
                .persist(&self.path)?;
        }
        Ok(())
    }

    fn write(&self, path: &Path, root: Option<&Path>) -> io::Result<()> {
        let directory = path.parent().unwrap_or(path);
        let real = directory.ancestors().find_map(|above| above.canonicalize().ok());
        if real.and_then(|real| path_on_host(&real, root)).is_none() {
            return Err(io::Error::other("it is outside the image"));
        }
        let (Some(content), Some([owner, group, mode])) = (&self.content, self.access) else {
            return fs::remove_file(path);
        };
        create_private(directory)?;
        let mut file = tempfile::NamedTempFile::new_in(directory)?;
        file.write_all(content)?;
        fchown(&file, Some(owner), Some(group))?;
        file.as_file().set_permissions(Permissions::from_mode(mode))?;
        file.as_file().sync_all()?;
        file.persist(path)?;
        Ok(())
    }
}

/// A directory that a run has removed may have been all that protected its files.
fn create_private(directory: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(directory)
}

/// The settings may have come from a pipe, which cannot be read twice.
pub(super) fn on_disk(path: &Path) -> Option<Vec<u8>> {
    if path.is_file() { fs::read(path).ok() } else { None }
}

/// Returns the name that resources have for a path of this process, unless it is outside their image.
pub(super) fn path_on_host(path: &Path, root: Option<&Path>) -> Option<PathBuf> {
    let path = std::path::absolute(path).ok()?;
    let Some(root) = root else { return Some(path) };
    let top = if path.starts_with(root) {
        root
    } else {
        // The two may be spelled through different links.
        let inode = |path: &Path| path.metadata().ok().map(|it| (it.dev(), it.ino()));
        let root = inode(root)?;
        path.ancestors().find(|above| inode(above) == Some(root))?
    };
    Some(Path::new("/").join(path.strip_prefix(top).ok()?))
}
