//! Holds an unpacked archive in a private directory.
//!
//! The directory is flat, and its entries have numbers for names. The tree exists only in memory,
//! so no name or link in the archive can direct a write anywhere else.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::{File, Permissions};
use std::io::{self, BufWriter, Read, Write as _};
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Component, Path, PathBuf};

use rustix::fs::{self, AtFlags, Gid, Mode, OFlags, Timespec, Timestamps, Uid};

use super::formats::Receiver;
use crate::host::disk::Temporary;
use crate::host::{Attributes, Files};
use crate::problem::Result;
use crate::types::path::{SETGID, require_allowed};

/// A stage inside `extract_parent` is the temporary directory for this name.
pub(super) const NAME: &str = "extracting";

/// The entries of an archive, including the directories that names imply. More fail the resource.
const MAX_ENTRIES: usize = 1_000_000;
/// The size of an archive, unpacked. A larger one fails the resource.
const MAX_UNPACKED_BYTES: u64 = 64 << 30;

/// The paths of all entries, which the tree keeps in memory. More fail the resource.
const MAX_TOTAL_PATH_BYTES: usize = 256 << 20;

/// `PATH_MAX` of Linux. An entry whose path reaches it fails the resource.
pub(super) const MAX_PATH_BYTES: usize = 4096;
/// `NAME_MAX` of Linux. A longer name in an entry's path fails the resource.
const MAX_NAME_BYTES: usize = 255;

const BUFFER_BYTES: usize = 1 << 16;

pub(super) struct Stage {
    temporary: Temporary,
    pub(super) directory: File,
    /// By relative path. Every ancestor of a path is in it too, as a directory.
    pub(super) tree: BTreeMap<PathBuf, Node>,
    pub(super) owner: Owner,
    totals: Totals,
}

/// The size of an archive so far.
#[derive(Default)]
pub(super) struct Totals {
    entries: usize,
    bytes: u64,
    path_bytes: usize,
}

/// The ids for extracted entries. Without one, they get the same as any new file.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Owner {
    pub(super) uid: Option<u32>,
    pub(super) gid: Option<u32>,
}

pub(super) struct Node {
    /// The name in the stage.
    pub(super) name: String,
    pub(super) is_directory: bool,
    /// Seconds since 1970.
    modified: Option<i64>,
}

pub(super) enum Member<'a> {
    Directory,
    /// The content, and its size according to the archive.
    File(&'a mut dyn Read, u64),
    Symlink(&'a [u8]),
    HardLink(&'a [u8]),
    /// An entry that cannot be extracted, and the reason.
    Refused(&'static str),
}

impl Stage {
    pub(super) fn beside(files: &Files, path: &Path, owner: Owner) -> io::Result<Self> {
        let (temporary, directory) = Temporary::directory(files, path)?;
        let (tree, totals) = Default::default();
        Ok(Self { temporary, directory, tree, owner, totals })
    }

    /// Returns the path that an entry has until it moves.
    pub(super) fn path_of(&self, node: &Node) -> PathBuf {
        self.temporary.path().join(&node.name)
    }

    /// Syncs the whole file system (`syncfs(2)`), which is much faster than syncing each entry.
    pub(super) fn sync(&self) -> io::Result<()> {
        #[cfg(target_os = "linux")]
        fs::syncfs(&self.directory)?;
        #[cfg(not(target_os = "linux"))]
        fs::sync();
        self.directory.sync_all()
    }

    fn insert(
        &mut self,
        path: &Path,
        member: Member<'_>,
        mode: u32,
        modified: Option<i64>,
    ) -> io::Result<()> {
        self.totals.count(path, &member)?;
        let (name, is_directory) =
            (self.totals.entries.to_string(), matches!(member, Member::Directory));
        if self.tree.get(path).is_some_and(|old| old.is_directory != is_directory) {
            return Err(refuse(path, "is both a directory and a file or link"));
        }
        match member {
            Member::Refused(reason) => return Err(refuse(path, reason)),
            Member::Directory => self.create_directory(&name, mode)?,
            Member::File(content, size) => {
                // Reading past the end makes a zip entry verify its CRC.
                if self.create_file(&name, content.take(size + 1), mode)? != size {
                    return Err(refuse(path, "is truncated or has the wrong size"));
                }
            }
            Member::Symlink(target) => fs::symlinkat(target, &self.directory, &name)?,
            Member::HardLink(target) => {
                let old = self.tree.get(&relative(target)?).filter(|old| !old.is_directory);
                let old = old.ok_or_else(|| refuse(path, "is a hard link to no earlier file"))?;
                fs::linkat(&self.directory, &old.name, &self.directory, &name, AtFlags::empty())?;
            }
        }
        if self.owner != Owner::default() {
            let (uid, gid) = (self.owner.uid.map(Uid::from_raw), self.owner.gid.map(Gid::from_raw));
            fs::chownat(&self.directory, &name, uid, gid, AtFlags::SYMLINK_NOFOLLOW)?;
        }
        let node = Node { name, is_directory, modified };
        node.set_time(&self.directory, node.name.as_ref())?;
        self.tree.insert(path.to_owned(), node);
        Ok(())
    }

    fn create_directory(&self, name: &str, mode: u32) -> io::Result<()> {
        fs::mkdirat(&self.directory, name, Mode::RWXU)?;
        let new = self.open(name, OFlags::DIRECTORY)?;
        let inherited = new.metadata()?.permissions().mode() & SETGID;
        // Only root can fill a read-only directory, now or in an upgrade.
        let needed = if rustix::process::geteuid().is_root() { 0 } else { 0o700 };
        new.set_permissions(Permissions::from_mode(mode | inherited | needed))
    }

    fn create_file(&self, name: &str, mut content: impl Read, mode: u32) -> io::Result<u64> {
        let new = self.open(name, OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL)?;
        let mut writer = BufWriter::with_capacity(BUFFER_BYTES, &new);
        let size = io::copy(&mut content, &mut writer)?;
        writer.flush()?;
        new.set_permissions(Permissions::from_mode(mode))?;
        Ok(size)
    }

    fn open(&self, name: &str, flags: OFlags) -> io::Result<File> {
        let flags = flags | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        Ok(fs::openat(&self.directory, name, flags, Mode::RUSR | Mode::WUSR)?.into())
    }
}

impl Receiver for Stage {
    fn add(
        &mut self,
        name: &[u8],
        member: Member<'_>,
        mode: u32,
        modified: Option<i64>,
    ) -> io::Result<()> {
        let path = relative(name)?;
        for parent in path.ancestors().skip(1) {
            if self.tree.get(parent).is_some_and(|node| node.is_directory) {
                break;
            }
            self.insert(parent, Member::Directory, 0o755, None)?;
        }
        // The entry's owner is not kept, so setuid and setgid would grant the wrong rights.
        self.insert(&path, member, mode & 0o1777, modified)
    }
}

impl Totals {
    /// Counts an entry, and fails at a limit.
    pub(super) fn count(&mut self, path: &Path, member: &Member<'_>) -> io::Result<()> {
        self.entries += 1;
        self.path_bytes += path.as_os_str().len();
        if let Member::File(_, size) = member {
            self.bytes = self.bytes.saturating_add(*size);
        }
        let limit = if self.entries > MAX_ENTRIES {
            format!("{MAX_ENTRIES} entries")
        } else if self.bytes > MAX_UNPACKED_BYTES {
            format!("{} GiB unpacked", MAX_UNPACKED_BYTES >> 30)
        } else if self.path_bytes > MAX_TOTAL_PATH_BYTES {
            format!("{} MiB of names", MAX_TOTAL_PATH_BYTES >> 20)
        } else {
            return Ok(());
        };
        Err(io::Error::other(format!("it exceeds the limit of {limit}")))
    }
}

impl Owner {
    /// Fails unless this user may give away files to these ids.
    pub(super) fn require_allowed(self) -> Result<()> {
        let own = Attributes::own(0);
        let uid = self.uid.unwrap_or(own.uid);
        let gid = self.gid.unwrap_or(own.gid);
        require_allowed(own, Attributes { uid, gid, ..own })
    }

    /// Whether entries that were extracted for `other` have the declared ids.
    pub(super) fn accepts(self, other: Self) -> bool {
        (self.uid.is_none() || self.uid == other.uid)
            && (self.gid.is_none() || self.gid == other.gid)
    }
}

impl Node {
    pub(super) fn set_time(&self, directory: &File, name: &OsStr) -> io::Result<()> {
        let Some(tv_sec) = self.modified else { return Ok(()) };
        let times = Timestamps {
            last_access: Timespec { tv_sec: 0, tv_nsec: fs::UTIME_OMIT },
            last_modification: Timespec { tv_sec, tv_nsec: 0 },
        };
        Ok(fs::utimensat(directory, name, &times, AtFlags::SYMLINK_NOFOLLOW)?)
    }
}

/// Normalizes a name. The top directory, `./` or in some zips `/`, becomes the empty path.
pub(super) fn relative(name: &[u8]) -> io::Result<PathBuf> {
    let path = Path::new(OsStr::from_bytes(name));
    if name.len() >= MAX_PATH_BYTES || path.iter().any(|part| part.len() > MAX_NAME_BYTES) {
        return Err(io::Error::other("a name in it is too long"));
    }
    let parts = path.components().filter(|part| *part != Component::CurDir && name != b"/");
    let checked = parts.map(|part| match part {
        Component::Normal(part) => Ok(part),
        _ => Err(refuse(path, "is absolute or contains `..`")),
    });
    checked.collect()
}

fn refuse(path: &Path, reason: &str) -> io::Error {
    io::Error::other(format!("`{}` {reason}", path.to_string_lossy().escape_debug()))
}

#[cfg(test)]
mod tests {
    use super::{
        Files, MAX_ENTRIES, MAX_TOTAL_PATH_BYTES, Member, Owner, Receiver as _, Stage, Totals,
    };

    /// Real archives of this size take too long, so the stage starts almost full.
    #[test]
    fn the_limits_include_implied_directories() {
        let root = tempfile::tempdir().unwrap();
        let files = Files::new(root.path().into());
        for (entries, path_bytes, limit) in [
            (MAX_ENTRIES - 3, 0, "1000000 entries"),
            (0, MAX_TOTAL_PATH_BYTES - 4, "256 MiB of names"),
        ] {
            let empty = Stage::beside(&files, "/opt".as_ref(), Owner::default()).unwrap();
            let mut stage = Stage { totals: Totals { entries, path_bytes, bytes: 0 }, ..empty };
            stage.add(b"a/b", Member::Directory, 0o755, None).unwrap();
            let error = stage.add(b"c", Member::Directory, 0o755, None).unwrap_err();
            assert_eq!(error.to_string(), format!("it exceeds the limit of {limit}"));
        }
    }
}
