//! Changes the file system, atomically and durably.
//!
//! Every function takes a resolved path and opens it without following links. A user who swaps a
//! directory for a link after the check causes an error, not a write somewhere else.

use std::ffi::{OsStr, OsString};
use std::fs::{File, Permissions};
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, fchown};
use std::path::{Path, PathBuf};

use rustix::fs::{self, AtFlags, FileType, Mode, OFlags};

use super::{Attributes, Files};

const MARKER: &str = ".strata-";
const RANDOM_BYTES: usize = 6;

/// Keeps temporary names within `NAME_MAX`.
const MAX_NAME_BYTES: usize = 255 - 1 - MARKER.len() - RANDOM_BYTES;

/// Opens a directory that this user may enter but not list.
#[cfg(target_os = "linux")]
const SEARCH: OFlags = OFlags::PATH;
#[cfg(not(target_os = "linux"))]
const SEARCH: OFlags = OFlags::RDONLY;

/// Without `NONBLOCK`, a pipe at the path would stop the run.
const ALWAYS: OFlags = OFlags::NOFOLLOW.union(OFlags::CLOEXEC).union(OFlags::NONBLOCK);

/// A file, directory or link under the name `.NAME.strata-XXXXXX`. Dropping it removes it.
pub(crate) struct Temporary {
    directory: File,
    name: OsString,
    destination: PathBuf,
}

impl Temporary {
    /// Creates a file with mode 0600 next to `destination`.
    pub(crate) fn file(files: &Files, destination: &Path) -> io::Result<(Self, File)> {
        let new = Self::beside(files, destination)?;
        let file =
            open_at(&new.directory, &new.name, OFlags::RDWR | OFlags::CREATE | OFlags::EXCL)?;
        Ok((new, file.into()))
    }

    /// Creates a directory with mode 0700 next to `destination`.
    pub(crate) fn directory(files: &Files, destination: &Path) -> io::Result<(Self, File)> {
        let new = Self::beside(files, destination)?;
        fs::mkdirat(&new.directory, &new.name, Mode::RWXU)?;
        let directory = open_at(&new.directory, &new.name, OFlags::DIRECTORY)?;
        Ok((new, directory.into()))
    }

    pub(crate) fn link(files: &Files, destination: &Path, target: &Path) -> io::Result<Self> {
        let new = Self::beside(files, destination)?;
        fs::symlinkat(target, &new.directory, &new.name)?;
        Ok(new)
    }

    pub(crate) fn path(&self) -> PathBuf {
        self.destination.with_file_name(&self.name)
    }

    /// The number that it keeps under its final name.
    pub(crate) fn inode(&self) -> io::Result<u64> {
        Ok(fs::statat(&self.directory, &self.name, AtFlags::SYMLINK_NOFOLLOW)?.st_ino)
    }

    /// Gives it its name, and syncs the directory. Sync the content first.
    pub(crate) fn commit(self) -> io::Result<()> {
        fs::renameat(&self.directory, &self.name, &self.directory, file_name(&self.destination))?;
        self.directory.sync_all()
    }

    /// Returns how the temporary names for `destination` start.
    pub(crate) fn prefix(destination: &Path) -> OsString {
        let name = file_name(destination).as_bytes();
        let name = OsStr::from_bytes(&name[..name.len().min(MAX_NAME_BYTES)]);
        [OsStr::new("."), name, OsStr::new(MARKER)].into_iter().collect()
    }

    /// Returns the prefix of `name`, if it is a temporary name.
    pub(crate) fn prefix_in(name: &OsStr) -> Option<&OsStr> {
        let (prefix, random) = name.as_bytes().split_last_chunk::<RANDOM_BYTES>()?;
        let is_temporary = prefix.starts_with(b".")
            && prefix.ends_with(MARKER.as_bytes())
            && random.iter().all(u8::is_ascii_alphanumeric);
        is_temporary.then(|| OsStr::from_bytes(prefix))
    }

    fn beside(files: &Files, destination: &Path) -> io::Result<Self> {
        let mut name = Self::prefix(destination);
        name.push((0..RANDOM_BYTES).map(|_| fastrand::alphanumeric()).collect::<String>());
        Ok(Self {
            directory: open_parent(files, destination)?,
            name,
            destination: destination.into(),
        })
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        // After a commit, nothing has this name. If removing fails, the next run tries again.
        let _ = remove_at(&self.directory, &self.name, true);
    }
}

pub(crate) fn open(files: &Files, path: &Path, flags: OFlags) -> io::Result<File> {
    // Linux 5.6 does it in one call. The walk is for other systems, and gives all of them the same errors.
    #[cfg(target_os = "linux")]
    if !flags.contains(OFlags::CREATE)
        && let Ok(file) = fs::openat2(
            fs::CWD,
            files.on_disk(path),
            flags | ALWAYS,
            Mode::empty(),
            fs::ResolveFlags::NO_SYMLINKS,
        )
    {
        return Ok(file.into());
    }
    let root = files.on_disk(Path::new("/"));
    let mut directory = fs::open(root, SEARCH | OFlags::CLOEXEC, Mode::empty())?;
    for name in path.parent().into_iter().flatten().skip(1) {
        directory = open_at(directory, name, SEARCH | OFlags::DIRECTORY)?;
    }
    Ok(open_at(directory, file_name(path), flags)?.into())
}

pub(crate) fn open_parent(files: &Files, path: &Path) -> io::Result<File> {
    open(files, path.parent().unwrap_or(path), OFlags::DIRECTORY)
}

/// Removes a file, link or directory. It never enters a link or another file system.
pub(crate) fn remove(files: &Files, path: &Path, with_contents: bool) -> io::Result<()> {
    let directory = open_parent(files, path)?;
    remove_at(&directory, file_name(path), with_contents)?;
    directory.sync_all()
}

pub(crate) fn set_attributes(file: &File, new: Attributes) -> io::Result<()> {
    let old = Attributes::of(&file.metadata()?);
    if (old.uid, old.gid) != (new.uid, new.gid) {
        // The new owners must not get the old permissions, even for a moment.
        file.set_permissions(Permissions::from_mode(old.mode & new.mode))?;
        keeping_capabilities(file, || fchown(file, Some(new.uid), Some(new.gid)))?;
    } else if old.mode == new.mode {
        return Ok(());
    }
    // Last, because `chown` clears setuid and setgid.
    file.set_permissions(Permissions::from_mode(new.mode))
}

/// `chown` drops a program's capabilities (`capabilities(7)`), and only root can put them back.
fn keeping_capabilities(file: &File, chown: impl FnOnce() -> io::Result<()>) -> io::Result<()> {
    const NAME: &str = "security.capability";
    let mut value = [0_u8; 64];
    let length = fs::fgetxattr(file, NAME, &mut value[..]);
    chown()?;
    match length {
        Ok(length) if rustix::process::geteuid().is_root() => {
            Ok(fs::fsetxattr(file, NAME, &value[..length], fs::XattrFlags::empty())?)
        }
        _ => Ok(()),
    }
}

/// Opens a file or directory to change it where it is.
///
/// Unless the kernel forbids it, the owner of a directory can put a hard link to any file there
/// (`proc_sys_fs(5)`, `protected_hardlinks`).
pub(crate) fn open_in_place(files: &Files, path: &Path, flags: OFlags) -> io::Result<File> {
    let file = open(files, path, flags)?;
    let found = file.metadata()?;
    if found.is_file() && found.nlink() > 1 {
        let setting = std::fs::read("/proc/sys/fs/protected_hardlinks").unwrap_or_default();
        let keeper = open_parent(files, path)?.metadata()?.uid();
        if !setting.starts_with(b"1") && keeper != found.uid() && files.is_other_user(keeper) {
            return Err(io::Error::other("it is a hard link in another user's directory"));
        }
    }
    Ok(file)
}

/// Whether a path of this process has an ACL, which can deny what the mode allows (`acl(5)`).
pub(super) fn has_acl(on_disk: &Path) -> bool {
    fs::lgetxattr(on_disk, strata_sources::publish::ACL, &mut [0_u8; 0]).is_ok()
}

pub(crate) fn is_mount_point(files: &Files, path: &Path) -> bool {
    is_mount_at(fs::CWD, files.on_disk(path).as_os_str())
}

/// Names the flag that forbids changes to a path, and its letter in `chattr(1)`.
#[cfg(target_os = "linux")]
pub(super) fn protection(files: &Files, path: &Path) -> Option<(&'static str, char)> {
    use fs::StatxAttributes as Flags;
    let (path, none) = (files.on_disk(path), fs::StatxFlags::empty());
    match fs::statx(fs::CWD, path, AtFlags::SYMLINK_NOFOLLOW, none).ok()?.stx_attributes {
        flags if flags.contains(Flags::IMMUTABLE) => Some(("immutable", 'i')),
        flags if flags.contains(Flags::APPEND) => Some(("append-only", 'a')),
        _ => None,
    }
}

#[cfg(not(target_os = "linux"))]
pub(super) fn protection(_: &Files, _: &Path) -> Option<(&'static str, char)> {
    None
}

/// `STATX_ATTR_MOUNT_ROOT` (`statx(2)`, Linux 5.8) also recognizes bind mounts.
#[cfg(target_os = "linux")]
fn is_mount_at(directory: impl AsFd, name: &OsStr) -> bool {
    fs::statx(directory, name, AtFlags::SYMLINK_NOFOLLOW, fs::StatxFlags::empty())
        .is_ok_and(|found| found.stx_attributes.contains(fs::StatxAttributes::MOUNT_ROOT))
}

#[cfg(not(target_os = "linux"))]
fn is_mount_at(_: impl AsFd, _: &OsStr) -> bool {
    false
}

fn remove_at(directory: &File, name: &OsStr, with_contents: bool) -> io::Result<()> {
    let found = fs::statat(directory, name, AtFlags::SYMLINK_NOFOLLOW)?;
    if FileType::from_raw_mode(found.st_mode) != FileType::Directory {
        return Ok(fs::unlinkat(directory, name, AtFlags::empty())?);
    }
    if with_contents {
        if is_mount_at(directory, name) || found.st_dev != fs::fstat(directory)?.st_dev {
            return Err(io::Error::other(format!("`{}` is a mount point", name.display())));
        }
        let inner = File::from(open_at(directory, name, OFlags::DIRECTORY)?);
        for entry in fs::Dir::read_from(&inner)?.collect::<Result<Vec<_>, _>>()? {
            let name = OsStr::from_bytes(entry.file_name().to_bytes());
            if name != "." && name != ".." {
                remove_at(&inner, name, true)?;
            }
        }
    }
    Ok(fs::unlinkat(directory, name, AtFlags::REMOVEDIR)?)
}

fn open_at(directory: impl AsFd, name: &OsStr, flags: OFlags) -> io::Result<OwnedFd> {
    Ok(fs::openat(directory, name, flags | ALWAYS, Mode::RUSR | Mode::WUSR)?)
}

fn file_name(path: &Path) -> &OsStr {
    path.file_name().unwrap_or(OsStr::new("."))
}
