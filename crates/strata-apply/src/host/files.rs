//! Reads the file system below the root, with a plan's changes laid over it.
//!
//! Paths are those of the host, without the root. Strata resolves symbolic links itself, as
//! `path_resolution(7)` describes, so that they stay inside the root and may be planned ones.
//! A *resolved* path has no link among its directories.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ffi::OsString;
use std::fs;
use std::io::{self, Cursor, ErrorKind, Read, Write as _};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Component, Path, PathBuf};

use rustix::fs::{Access, OFlags};
use rustix::io::Errno;
use serde::{Deserialize, Serialize};

use super::disk;
use crate::problem::{Context as _, Problem, Result};
use crate::schema::path::Content;

/// The symbolic links in one path. More are an error, as on Linux.
const MAX_LINKS: usize = 40;

const STICKY: u32 = 0o1000;

/// The largest file that is read into memory. A larger one is an error.
const MAX_FILE_BYTES: u64 = 1 << 30;

#[derive(Clone)]
pub(crate) struct Files {
    root: PathBuf,
    /// By resolved path.
    planned: BTreeMap<PathBuf, Planned>,
    /// See [`Self::remember_directories`].
    directories: Option<RefCell<HashMap<OsString, Attributes>>>,
}

/// A resolved path, and what is there.
#[derive(Clone)]
pub(crate) struct Entry {
    pub(crate) path: PathBuf,
    pub(crate) metadata: Option<Metadata>,
    /// A link on the way here that another user controls.
    foreign_link: Option<PathBuf>,
}

#[derive(Clone)]
pub(crate) struct Metadata {
    pub(crate) kind: FileKind,
    pub(crate) attributes: Attributes,
}

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum FileKind {
    File,
    Directory,
    Link(PathBuf),
    /// A device, socket or pipe.
    Special,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Attributes {
    pub(crate) uid: u32,
    pub(crate) gid: u32,
    /// The permissions, with setuid, setgid and sticky.
    pub(crate) mode: u32,
}

#[derive(Clone)]
enum Planned {
    /// Hides what is on disk, at the path and below.
    Replaced(Option<Metadata>, Content),
    Modified(Attributes),
}

impl Entry {
    pub(crate) fn kind(&self) -> Option<&FileKind> {
        self.metadata.as_ref().map(|metadata| &metadata.kind)
    }

    pub(crate) fn attributes(&self) -> Option<Attributes> {
        self.metadata.as_ref().map(|metadata| metadata.attributes)
    }

    /// Returns what a file that replaces this entry keeps of its `target`'s attributes.
    ///
    /// The owner of a link chooses its target, and must not get a setuid file that way.
    pub(crate) fn passes_on(&self, target: Attributes) -> Attributes {
        if self.is_link() { Attributes { mode: target.mode & 0o777, ..target } } else { target }
    }

    pub(crate) fn exists(&self) -> bool {
        self.metadata.is_some()
    }

    pub(crate) fn is_directory(&self) -> bool {
        self.kind() == Some(&FileKind::Directory)
    }

    pub(crate) fn is_link(&self) -> bool {
        matches!(self.kind(), Some(FileKind::Link(_)))
    }

    pub(crate) fn parent(&self) -> &Path {
        self.path.parent().unwrap_or(&self.path)
    }

    /// Fails if another user could have chosen where the path leads. Call it before any change there.
    pub(crate) fn require_direct(&self) -> Result<()> {
        let Some(link) = &self.foreign_link else { return Ok(()) };
        let message = format!("another user controls the link `{}` on its way", link.display());
        Err(Problem::new(message).help("remove the link, or declare the real path"))
    }

    /// Says that the entry is not what a resource needs, such as "a file".
    pub(crate) fn is_not(&self, wanted: &str) -> Problem {
        let path = self.path.display();
        let found = match self.kind() {
            None => return Problem::new(format!("`{path}` does not exist")),
            Some(FileKind::File) => "a file",
            Some(FileKind::Directory) => "a directory",
            Some(FileKind::Link(_)) => "a symbolic link",
            Some(FileKind::Special) => "a device, socket or pipe",
        };
        Problem::new(format!("`{path}` is {found}, not {wanted}"))
    }
}

impl Attributes {
    /// The attributes of a new file of the user who runs Strata.
    pub(crate) fn own(mode: u32) -> Self {
        let (uid, gid) = (rustix::process::geteuid(), rustix::process::getegid());
        Self { uid: uid.as_raw(), gid: gid.as_raw(), mode }
    }

    /// Takes from `new` only what differs between `old` and `new`.
    pub(crate) fn with_changes(self, old: Self, new: Self) -> Self {
        let pick = |own: u32, old: u32, new: u32| if old == new { own } else { new };
        Self {
            uid: pick(self.uid, old.uid, new.uid),
            gid: pick(self.gid, old.gid, new.gid),
            mode: pick(self.mode, old.mode, new.mode),
        }
    }

    pub(crate) fn of(metadata: &fs::Metadata) -> Self {
        Self { uid: metadata.uid(), gid: metadata.gid(), mode: metadata.mode() & 0o7777 }
    }
}

impl Files {
    pub(crate) fn new(root: PathBuf) -> Self {
        Self { root, planned: BTreeMap::new(), directories: None }
    }

    /// Looks up each directory on the disk only once. This is for a caller that alters and removes none.
    pub(crate) fn remember_directories(&mut self) {
        self.directories = Some(RefCell::default());
    }

    /// Looks up a path. A link at its end is not followed.
    pub(crate) fn entry(&self, path: &Path) -> Result<Entry> {
        self.resolve(path, false, &mut 0).or_cannot("read", path)
    }

    /// Looks up a path, following all links.
    pub(crate) fn target(&self, path: &Path) -> Result<Entry> {
        self.resolve(path, true, &mut 0).or_cannot("read", path)
    }

    /// Where `path` leads, or `path` itself if that cannot be read.
    pub(crate) fn resolved(&self, path: &Path) -> PathBuf {
        self.target(path).map_or_else(|_| path.to_owned(), |entry| entry.path)
    }

    pub(crate) fn open(&self, file: &Entry) -> Result<Box<dyn Read>> {
        if file.kind() != Some(&FileKind::File) {
            return Err(file.is_not("a file"));
        }
        Ok(match self.planned.get(&file.path) {
            Some(Planned::Replaced(_, content)) => Box::new(Cursor::new(content.bytes.clone())),
            _ => Box::new(
                disk::open(self, &file.path, OFlags::RDONLY).or_cannot("read", &file.path)?,
            ),
        })
    }

    /// Reads a whole file, following links.
    pub(crate) fn read(&self, path: &Path) -> Result<Vec<u8>> {
        let bytes = self.read_start(&self.target(path)?, MAX_FILE_BYTES + 1)?;
        if bytes.len() as u64 > MAX_FILE_BYTES {
            return Err(Problem::new(format!("`{}` is larger than 1 GiB", path.display())));
        }
        Ok(bytes)
    }

    /// Like [`Self::read`], for a file that may be missing.
    pub(crate) fn read_if_present(&self, path: &Path) -> Result<Option<Vec<u8>>> {
        if self.target(path)?.exists() { self.read(path).map(Some) } else { Ok(None) }
    }

    /// Reads a system file that may be missing.
    pub(crate) fn read_or_empty(&self, path: &str) -> Result<String> {
        let file = self.target(Path::new(path))?;
        let bytes = if file.exists() { self.read(&file.path)? } else { Vec::new() };
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }

    pub(crate) fn read_start(&self, file: &Entry, limit: u64) -> Result<Vec<u8>> {
        let mut bytes = Vec::with_capacity(limit.min(1 << 16) as usize);
        self.open(file)?.take(limit).read_to_end(&mut bytes).or_cannot("read", &file.path)?;
        Ok(bytes)
    }

    /// Lists a resolved directory, sorted by name.
    pub(crate) fn list(&self, directory: &Path) -> Result<Vec<Entry>> {
        let planned = self.planned_in(directory).filter(|path| path.parent() == Some(directory));
        let mut paths: BTreeSet<PathBuf> = planned.map(Path::to_owned).collect();
        if self.is_on_disk(directory) {
            for entry in fs::read_dir(self.on_disk(directory)).or_cannot("list", directory)? {
                paths.insert(directory.join(entry.or_cannot("list", directory)?.file_name()));
            }
        }
        let mut entries = Vec::new();
        for path in paths {
            let metadata = self.metadata(&path).or_cannot("read", &path)?;
            entries
                .extend(Some(Entry { path, metadata, foreign_link: None }).filter(Entry::exists));
        }
        Ok(entries)
    }

    /// Lists the directory that `path` leads to. Without such a directory, the list is empty.
    pub(crate) fn list_or_empty(&self, path: &Path) -> Result<Vec<Entry>> {
        let directory = self.target(path)?;
        if directory.is_directory() { self.list(&directory.path) } else { Ok(Vec::new()) }
    }

    /// Replaces one of Strata's own files on disk, atomically and durably.
    pub(crate) fn write(&self, path: &Path, content: &[u8]) -> Result<()> {
        let written = disk::Temporary::file(self, path).and_then(|(new, mut file)| {
            file.write_all(content)?;
            file.sync_all()?;
            new.commit()
        });
        written.or_cannot("write", path)
    }

    /// Removes a file from the disk. Returns whether it existed.
    pub(crate) fn remove_if_present(&self, path: &Path) -> Result<bool> {
        let exists = self.entry(path)?.exists();
        if exists {
            disk::remove(self, path, false).or_cannot("remove", path)?;
        }
        Ok(exists)
    }

    /// Whether every user can read a resolved path, both today and as planned so far.
    pub(crate) fn is_public(&self, path: &Path) -> bool {
        path.ancestors().all(|part| {
            let needed = if part == path { 0o444 } else { 0o111 };
            let allows = |found: io::Result<Option<Metadata>>| {
                found.is_ok_and(|found| found.is_none_or(|m| m.attributes.mode & needed == needed))
            };
            // The directory that holds an image is not part of the host that boots from it.
            part.parent().is_none()
                || allows(self.metadata(part))
                    && allows(self.disk_metadata(part))
                    && !disk::has_acl(&self.on_disk(part))
        })
    }

    /// Fails if a resolved path is on a read-only file system, or this user may not write to it.
    pub(crate) fn require_writable(&self, path: &Path) -> Result<()> {
        let access = if self.planned.contains_key(path) {
            // Other users can only plan files of their own.
            let is_closed = self.entry(path)?.attributes().is_some_and(|new| new.mode & 0o200 == 0);
            if is_closed && !rustix::process::geteuid().is_root() {
                Err(Errno::ACCESS)
            } else {
                Ok(())
            }
        } else {
            rustix::fs::access(self.on_disk(path), Access::WRITE_OK)
        };
        access.or_cannot("write to", path)?;
        // The kernel lets anyone open an append-only file or directory for writing.
        self.require_changeable(&Entry { path: path.into(), metadata: None, foreign_link: None })
    }

    /// Fails if a link of another user leads to an entry, or if not even root may change it.
    pub(crate) fn require_changeable(&self, entry: &Entry) -> Result<()> {
        entry.require_direct()?;
        let flag = self.is_on_disk(&entry.path).then(|| disk::protection(self, &entry.path));
        let Some((state, letter)) = flag.flatten() else { return Ok(()) };
        let message = format!("`{}` is {state}", entry.path.display());
        Err(Problem::new(message).help(format!("run `chattr -{letter}` on it first")))
    }

    pub(crate) fn require_not_read_only(&self, path: &Path) -> Result<()> {
        match rustix::fs::access(self.on_disk(path), Access::WRITE_OK) {
            refused @ Err(Errno::ROFS) => refused.or_cannot("change", path),
            _ => Ok(()),
        }
    }

    /// Returns the name that this process has for a resolved path.
    pub(crate) fn on_disk(&self, path: &Path) -> PathBuf {
        self.root.join(path.trim_prefix("/"))
    }

    /// Returns the paths that the plan has changed so far, at or below a resolved directory.
    pub(crate) fn planned_in<'a>(&'a self, directory: &'a Path) -> impl Iterator<Item = &'a Path> {
        let from = self.planned.range(directory.to_owned()..).map(|(path, _)| path.as_path());
        from.take_while(move |path| path.starts_with(directory))
    }

    /// Plans to replace or remove a resolved path, and everything below it.
    pub(crate) fn assume(&mut self, path: &Path, metadata: Option<Metadata>, content: Content) {
        for below in self.planned_in(path).map(Path::to_owned).collect::<Vec<_>>() {
            self.planned.remove(&below);
        }
        self.planned.insert(path.to_owned(), Planned::Replaced(metadata, content));
    }

    pub(crate) fn assume_attributes(&mut self, path: &Path, attributes: Attributes) {
        if let Some(Planned::Replaced(Some(metadata), _)) = self.planned.get_mut(path) {
            metadata.attributes = attributes;
        } else {
            self.planned.insert(path.to_owned(), Planned::Modified(attributes));
        }
    }

    fn resolve(&self, path: &Path, follows: bool, links: &mut usize) -> io::Result<Entry> {
        let mut entry = Entry { path: "/".into(), metadata: None, foreign_link: None };
        let mut components = path.components().peekable();
        while let Some(component) = components.next() {
            let is_last = components.peek().is_none();
            match component {
                Component::Normal(name) => entry.path.push(name),
                Component::ParentDir => _ = entry.path.pop(),
                _ if is_last => {}
                _ => continue,
            }
            entry.metadata = self.metadata(&entry.path)?;
            if let Some(FileKind::Link(target)) = entry.kind()
                && (follows || !is_last)
            {
                *links += 1;
                if *links > MAX_LINKS {
                    return Err(Errno::LOOP.into());
                }
                let link = entry.clone();
                entry = self.resolve(&link.parent().join(target), true, links)?;
                let is_foreign = self.is_foreign(&link, &entry.path)?;
                entry.foreign_link =
                    link.foreign_link.or(is_foreign.then_some(link.path)).or(entry.foreign_link);
            }
        }
        Ok(entry)
    }

    /// Whether root must not follow a link, because someone else can make it lead anywhere.
    ///
    /// That is so if the link is theirs. A link of root in their directory can be moved around by them,
    /// so it must also stay below that directory, as `current -> releases/5` does.
    fn is_foreign(&self, link: &Entry, target: &Path) -> io::Result<bool> {
        let Some(own) = link.attributes() else { return Ok(false) };
        let directory = self.metadata(link.parent())?.map_or(own, |it| it.attributes);
        let is_shared = directory.mode & 0o022 != 0 && directory.mode & STICKY == 0;
        let may_be_moved = is_shared || self.is_other_user(directory.uid);
        Ok(rustix::process::geteuid().is_root()
            && (self.is_other_user(own.uid) || may_be_moved && !target.starts_with(link.parent())))
    }

    /// Whether another user can put something else in the place of a resolved path.
    pub(crate) fn may_be_swapped(&self, path: &Path) -> io::Result<bool> {
        for above in path.ancestors().skip(1) {
            // The sticky bit does not protect a user's own entries.
            let is_open = |it: Metadata| {
                it.attributes.mode & 0o022 != 0 || self.is_other_user(it.attributes.uid)
            };
            if self.metadata(above)?.is_some_and(is_open) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The owner of an image is its administrator.
    pub(crate) fn is_other_user(&self, uid: u32) -> bool {
        uid != 0 && !self.root.metadata().is_ok_and(|root| root.uid() == uid)
    }

    fn metadata(&self, path: &Path) -> io::Result<Option<Metadata>> {
        Ok(match self.planned.get(path) {
            Some(Planned::Replaced(metadata, _)) => metadata.clone(),
            Some(&Planned::Modified(attributes)) => {
                self.disk_metadata(path)?.map(|metadata| Metadata { attributes, ..metadata })
            }
            None if self.is_on_disk(path) => self.disk_metadata(path)?,
            None => None,
        })
    }

    pub(crate) fn is_on_disk(&self, path: &Path) -> bool {
        let is_replaced = |path| matches!(self.planned.get(path), Some(Planned::Replaced(..)));
        self.planned.is_empty() || !path.ancestors().any(is_replaced)
    }

    fn disk_metadata(&self, path: &Path) -> io::Result<Option<Metadata>> {
        let Some(directories) = &self.directories else { return self.stat(path) };
        if let Some(&attributes) = directories.borrow().get(path.as_os_str()) {
            return Ok(Some(Metadata { kind: FileKind::Directory, attributes }));
        }
        let found = self.stat(path)?;
        if let Some(Metadata { kind: FileKind::Directory, attributes }) = found {
            directories.borrow_mut().insert(path.into(), attributes);
        }
        Ok(found)
    }

    fn stat(&self, path: &Path) -> io::Result<Option<Metadata>> {
        let path = self.on_disk(path);
        let metadata = match path.symlink_metadata() {
            Err(error)
                if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) =>
            {
                return Ok(None);
            }
            result => result?,
        };
        let kind = match metadata.file_type() {
            kind if kind.is_file() => FileKind::File,
            kind if kind.is_dir() => FileKind::Directory,
            kind if kind.is_symlink() => FileKind::Link(path.read_link()?),
            _ => FileKind::Special,
        };
        Ok(Some(Metadata { kind, attributes: Attributes::of(&metadata) }))
    }
}
