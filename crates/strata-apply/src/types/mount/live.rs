//! Compares the mounts of the running system with an entry, and changes them with `mount(8)`.

use std::fs::{self, File};
use std::io;
use std::os::fd::AsRawFd as _;
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use super::table::MountEntry;
use crate::change::Step;
use crate::host::{Host, disk};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::command::Command;

/// The options that the kernel reports as they are written, each with its opposite.
const FLAGS: [(&str, &str); 4] =
    [("ro", "rw"), ("nosuid", "suid"), ("nodev", "dev"), ("noexec", "exec")];

/// The tags that may name a device, and the directories in which udev links them.
const TAGS: [(&str, &str); 4] = [
    ("UUID=", "/dev/disk/by-uuid"),
    ("LABEL=", "/dev/disk/by-label"),
    ("PARTUUID=", "/dev/disk/by-partuuid"),
    ("PARTLABEL=", "/dev/disk/by-partlabel"),
];

/// A call of `mount` or `umount`.
pub(super) struct MountJob {
    /// All but the last argument, which is the mount point.
    command: Command,
    /// The resolved mount point.
    path: PathBuf,
    verb: Verb,
}

#[derive(Clone, Copy, PartialEq)]
enum Verb {
    Mount,
    Remount,
    Unmount,
}

/// Lists the file systems at a resolved path. The last one hides the others.
pub(super) fn mounts_at(path: &Path) -> Result<Vec<MountEntry>> {
    let table = Path::new("/proc/self/mounts");
    let bytes = fs::read(table).or_cannot("read", table)?;
    let entries = bytes.split(|byte| *byte == b'\n').filter_map(MountEntry::parse);
    Ok(entries.filter(|entry| entry.path == path).collect())
}

/// Whether `live` is known to be another file system than `new`. `old` is the entry in `fstab`.
///
/// The kernel may name the same device differently, so two names alone prove nothing.
pub(super) fn is_other(live: &MountEntry, old: Option<&MountEntry>, new: &MountEntry) -> bool {
    if new.has_option("bind") || new.has_option("rbind") {
        let inode = |path: &Path| fs::metadata(path).ok().map(|it| (it.dev(), it.ino()));
        return inode(Path::new(&new.device)) != inode(&live.path);
    }
    // `nfs` is mounted as `nfs4`, and a helper such as `ntfs` as some kind of `fuse`.
    let is_same_type = live.fstype.contains(&new.fstype)
        || new.fstype.contains(&live.fstype)
        || new.fstype == "auto"
        || live.fstype.starts_with("fuse");
    let is_other_device = match (block_device(&live.device), block_device(&new.device)) {
        // Any member of a btrfs pool stands for all of it.
        (Some(mounted), Some(wanted)) => mounted != wanted && live.fstype != "btrfs",
        _ => old.is_some_and(|old| old.device == live.device && old.device != new.device),
    };
    !is_same_type || is_other_device
}

/// Whether the mount contradicts one of the [`FLAGS`] that the entry spells out.
pub(super) fn has_other_flags(live: &MountEntry, new: &MountEntry) -> bool {
    FLAGS.iter().any(|(flag, opposite)| {
        let last = new.options.rsplit(',').find(|option| option == flag || option == opposite);
        last.is_some_and(|last| (last == *flag) != live.has_option(flag))
    })
}

fn block_device(name: &str) -> Option<u64> {
    let tagged = TAGS.iter().find_map(|(tag, directory)| {
        Some(Path::new(directory).join(name.strip_prefix(tag)?.trim_matches('"')))
    });
    let path = Some(tagged.unwrap_or_else(|| name.into())).filter(|path| path.has_root())?;
    let metadata = fs::metadata(path).ok()?;
    metadata.file_type().is_block_device().then(|| metadata.rdev())
}

impl MountJob {
    pub(super) fn mount(host: &Host, entry: &MountEntry, path: &Path) -> Result<Self> {
        let command = Command::system("mount").args([
            "-t",
            &entry.fstype,
            "-o",
            &entry.options,
            &entry.device,
        ]);
        Self::new(host, command, path, Verb::Mount)
    }

    /// With both the device and the path, `mount` does not read the old options in `fstab`.
    pub(super) fn remount(
        host: &Host,
        old: Option<&MountEntry>,
        new: &MountEntry,
        path: &Path,
    ) -> Result<Self> {
        let mut options = vec!["remount"];
        // Some versions of `mount` keep a flag unless its opposite is given.
        for (flag, opposite) in FLAGS {
            if old.is_some_and(|old| old.has_option(flag)) && !new.has_option(flag) {
                options.push(opposite);
            }
        }
        options.push(&new.options);
        let command = Command::system("mount").args(["-o", &options.join(","), &new.device]);
        Self::new(host, command, path, Verb::Remount)
    }

    pub(super) fn unmount(host: &Host, path: &Path) -> Result<Self> {
        Self::new(host, Command::system("umount"), path, Verb::Unmount)
    }

    fn new(host: &Host, command: Command, path: &Path, verb: Verb) -> Result<Self> {
        if !rustix::process::geteuid().is_root() {
            return Err(Problem::needs_root("change mounts"));
        }
        host.locate(&command)?;
        Ok(Self { command, path: path.to_owned(), verb })
    }

    /// Returns the whole command, and the descriptor that must stay open while it runs.
    ///
    /// If another user could swap the mount point for a link, the program gets a descriptor's name
    /// in `/proc` instead of the path. An existing mount cannot be renamed, and would be busy while
    /// it is open, so the directory above it is enough.
    fn pinned(&self, host: &Host) -> io::Result<(Command, Option<File>)> {
        let command = self.command.clone();
        if !host.files.may_be_swapped(&self.path)? {
            return Ok((command.args([self.path.to_string_lossy()]), None));
        }
        let file = match self.verb {
            Verb::Mount => disk::open(&host.files, &self.path, OFlags::RDONLY)?,
            Verb::Remount | Verb::Unmount => disk::open_parent(&host.files, &self.path)?,
        };
        // `/proc/self` would be the program's own directory.
        let mut name = fs::canonicalize("/proc/self")?.join(format!("fd/{}", file.as_raw_fd()));
        if self.verb != Verb::Mount {
            name.extend(self.path.file_name());
        }
        Ok((command.args(["--no-canonicalize", &name.to_string_lossy()]), Some(file)))
    }
}

impl Step for MountJob {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let (command, _open) = self.pinned(host).or_cannot("open", &self.path)?;
        match host.run(&command)?.success() {
            Ok(_) => Ok(()),
            Err(problem) if self.verb == Verb::Remount => {
                Err(problem.help("check `options`; if they need a new mount, unmount it first"))
            }
            Err(problem) => Err(problem),
        }
    }

    /// A plan cannot look into the file system. Even a remount can make a later write possible.
    fn assume(&self, host: &mut Host) {
        host.pending.may_change_anything();
        if self.verb != Verb::Remount {
            host.may_change(&self.path);
        }
    }
}
