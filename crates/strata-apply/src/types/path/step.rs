//! The steps that create, change and remove paths.

use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use crate::change::Step;
use crate::host::disk::{self, Temporary};
use crate::host::journal::{Filling, PathAction};
use crate::host::{Attributes, FileKind, Host, Metadata};
use crate::problem::{Context as _, Result};
use crate::schema::command::Command;
use crate::schema::path::Content;

/// A change to a resolved path, other than its content.
pub(crate) enum PathStep {
    CreateDirectory(PathBuf, Attributes),
    SetAttributes(PathBuf, Attributes),
    Link { path: PathBuf, target: PathBuf },
    Remove { path: PathBuf, with_contents: bool },
}

impl Step for PathStep {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let files = &host.files;
        let set = |file, attributes| {
            disk::set_attributes(&file, attributes).and_then(|()| file.sync_all())
        };
        match self {
            Self::CreateDirectory(path, attributes) => {
                let (new, directory) =
                    Temporary::directory(files, path).or_cannot("create", path)?;
                label(host, &directory, path, "dir")?;
                set(directory, *attributes)
                    .and_then(|()| host.commit(new, path, || Filling::Directory))
                    .or_cannot("create", path)
            }
            &Self::SetAttributes(ref path, new) => {
                let change = || {
                    let file = disk::open_in_place(files, path, OFlags::RDONLY)?;
                    let old = Attributes::of(&file.metadata()?);
                    host.noting(path, PathAction::SetAttributes { old, new }, None, || {
                        set(file, new)
                    })
                };
                change().or_cannot("set the attributes of", path)
            }
            Self::Link { path, target } => Temporary::link(files, path, target)
                .and_then(|new| host.commit(new, path, || Filling::of_link(target)))
                .or_cannot("create", path),
            Self::Remove { path, with_contents } => {
                let remove = || disk::remove(files, path, *with_contents);
                host.noting(path, PathAction::Remove, None, remove).or_cannot("remove", path)
            }
        }
    }

    fn assume(&self, host: &mut Host) {
        let (path, metadata) = match self {
            Self::SetAttributes(path, attributes) => {
                return host.files.assume_attributes(path, *attributes);
            }
            &Self::CreateDirectory(ref path, attributes) => {
                (path, Some(Metadata { kind: FileKind::Directory, attributes }))
            }
            Self::Link { path, target } => {
                let kind = FileKind::Link(target.clone());
                (path, Some(Metadata { kind, attributes: Attributes::own(0o777) }))
            }
            Self::Remove { path, .. } => (path, None),
        };
        host.files.assume(path, metadata, Content::default());
    }
}

/// Gives something new the `SELinux` label that the policy has for `path` (`matchpathcon(8)`).
///
/// The kernel chose its label by the temporary name, which the policy does not know.
pub(crate) fn label(host: &Host, new: &std::fs::File, path: &Path, kind: &str) -> Result<()> {
    let is_enabled = !host.is_image() && Path::new("/sys/fs/selinux/enforce").exists();
    // Other users could read a sensitive path in the arguments.
    if !is_enabled
        || host.secret_names.occur_in(&path.to_string_lossy())
        || !host.has_program("matchpathcon")
    {
        return Ok(());
    }
    let command = Command::system("matchpathcon").args(["-n", "-m", kind, &path.to_string_lossy()]);
    let output = host.query(&command)?;
    // Paths such as `/tmp/x` have no default label.
    if !output.text.contains(':') {
        return Ok(());
    }
    let label = output.text.trim().as_bytes();
    strata_sources::publish::set_selinux_label(new, label).or_cannot("label", path)
}
