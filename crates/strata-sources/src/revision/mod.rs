//! Files as they are in a git commit, in the index or in the working tree.

mod builder;
mod error;
pub mod git;
mod history;
mod line_endings;
mod moved;
mod objects;
mod work_tree;

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io;
use std::path::{Component, Path, PathBuf};
use std::sync::{Arc, OnceLock, PoisonError, RwLock};

use hashbrown::{HashMap, HashSet};
use strata_files::limits::MAX_FILE_BYTES;
use strata_files::path::PathExt as _;
use strata_files::{Cause, Changes, Contents, Disk, Entries, FileError, Files, SourceError};

pub use error::RevisionError;
pub use history::{Blame, Commit, History};
use line_endings::WorkingFile;
use objects::{Objects, is_empty_blob};

/// The symbolic links that one path may go through, as on Linux. More are an error.
const MAX_LINKS: usize = 40;

/// The file system as if a commit were checked out. It needs the program `git`.
///
/// Relative paths start at the working directory. Submodules have the commits that the revision
/// records, and filters such as git-crypt run as for a checkout. Ignored files, nested clones and paths
/// outside the repository come from the disk.
pub struct Revision {
    working_directory: PathBuf,
    /// By absolute path.
    nodes: HashMap<PathBuf, Node>,
    /// The files that a filter may decrypt.
    secret: HashSet<PathBuf>,
    /// In a comparison, the files on the disk whose line endings git may convert.
    working: HashMap<PathBuf, WorkingFile>,
    /// The untracked files of the work tree that count as part of a change.
    new_files: Vec<PathBuf>,
    failure: OnceLock<RevisionError>,
    /// The directories that paths have led through, as written. `None` if one does not exist.
    directories: RwLock<HashMap<OsString, Option<Reached>>>,
    /// The tracked directories that were listed, as written. Many globs ask for them again.
    listings: RwLock<HashMap<String, Listing>>,
    /// The matches of each glob. Most hosts have the same ones.
    matches: RwLock<HashMap<String, Vec<String>>>,
}

/// Each name, and whether it is a directory.
type Listing = Vec<(String, bool)>;

/// The end of a walk along a path.
#[derive(Clone)]
struct Reached {
    /// Absolute, and without links.
    real: PathBuf,
    /// How many more links the walk may follow.
    links: usize,
}

/// A state of the files of a repository.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Version {
    /// A commit, by any name that git accepts. Before the first commit, `HEAD` is empty.
    Commit(String),
    /// The index, which `git commit` would record.
    Staged,
    /// The disk, with the files that a sparse checkout leaves out.
    Working,
}

enum Node {
    Directory(BTreeSet<OsString>),
    File(Blob),
    Link(Blob),
    /// A tracked file that is the same on the disk.
    Unchanged,
    /// Such a file, which the disk has at this other path. See [`Revision::follow_move`].
    LeftBehind(PathBuf),
    /// A submodule that is the same on the disk.
    UnchangedDirectory,
    /// Whatever the disk has at this path and below it.
    OnDisk,
}

#[derive(Clone)]
struct Blob {
    objects: Arc<Objects>,
    id: String,
    /// Whether git would convert it in a checkout.
    is_converted: bool,
    /// Whether the disk had it when the revision was opened.
    is_checked_out: bool,
}

impl Revision {
    /// Opens the commit `name` in the work tree whose top directory is `root`.
    ///
    /// Untracked entries of the directories in `module_path` are taken as installed, and come from the
    /// disk. Other untracked files are taken as new, and are absent. Before the first commit, `HEAD` is empty.
    pub fn open(root: &Path, name: &str, module_path: &[String]) -> Result<Self, RevisionError> {
        Self::at(root, Version::Commit(name.to_owned()), module_path)
    }

    /// Like [`Self::open`], for any version.
    pub fn at(
        root: &Path,
        version: Version,
        module_path: &[String],
    ) -> Result<Self, RevisionError> {
        let (mut revisions, _) = builder::build(root, &[version], module_path)?;
        Ok(revisions.remove(0))
    }

    /// Opens an old and a new version, and asks git where they differ.
    pub fn compare(
        root: &Path,
        versions: &[Version; 2],
        module_path: &[String],
    ) -> Result<([Self; 2], Changes), RevisionError> {
        let (mut revisions, changes) = builder::build(root, versions, module_path)?;
        Ok(([revisions.remove(0), revisions.remove(0)], changes))
    }

    /// Lists the tracked files that a sparse checkout leaves out of the work tree at `root`.
    pub fn left_out(root: &Path) -> Result<Vec<PathBuf>, RevisionError> {
        // Nearly every clone can tell without starting git. See "Internals" in git-sparse-checkout(1).
        if !root.join(".git").is_file() && !root.join(".git/info/sparse-checkout").exists() {
            return Ok(Vec::new());
        }
        let index = git::run(root, &["ls-files", "-zt"])?;
        let skipped = git::records(&index).filter_map(|record| record.strip_prefix(b"S "));
        let paths = skipped.map(|name| root.join(git::path(name)));
        Ok(paths.filter(|path| path.symlink_metadata().is_err()).collect())
    }

    /// Lists the untracked files and directories below `directory` that git ignores, with paths from there.
    pub fn ignored(directory: &Path) -> Result<Vec<PathBuf>, RevisionError> {
        let options =
            ["ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory"];
        let output = git::run(directory, &options)?;
        Ok(git::records(&output).map(|name| PathBuf::new().join(git::path(name))).collect())
    }

    /// Returns the id of the commit where two revisions diverge, which `A...B` starts at in git-diff(1).
    pub fn merge_base(root: &Path, a: &str, b: &str) -> Result<String, RevisionError> {
        git::merge_base(&work_tree(root)?, [a, b])
    }

    /// Whether a further `module_path` would take some untracked file as installed. Otherwise it makes no difference.
    pub fn has_new_files_in(&self, module_path: &[String]) -> bool {
        module_path.iter().filter_map(|path| canonical(Path::new(path)).ok()).any(|modules| {
            let is_link = |file: &Path| canonical(file).is_ok_and(|real| real == modules);
            self.new_files
                .iter()
                .any(|file| file.starts_with(&modules) || file.is_symlink() && is_link(file))
        })
    }

    /// Returns the first failure of git during a read. After one, files may seem missing or broken.
    pub fn failure(&self) -> Option<&RevisionError> {
        self.failure.get()
    }

    /// Whether a file comes from the disk because git does not have it, so that its past is unknown.
    pub fn is_untracked(&self, path: &str) -> bool {
        let Some((real, _)) = self.find(path) else { return false };
        let nearest = Path::new(&real).ancestors().find_map(|up| self.nodes.get(up));
        matches!(nearest, None | Some(Node::OnDisk))
    }

    fn empty(root: &Path) -> io::Result<Self> {
        Ok(Self {
            working_directory: canonical(Path::new("."))?,
            nodes: HashMap::from([(root.to_owned(), Node::Directory(BTreeSet::new()))]),
            secret: HashSet::new(),
            working: HashMap::new(),
            new_files: Vec::new(),
            failure: OnceLock::new(),
            directories: RwLock::default(),
            listings: RwLock::default(),
            matches: RwLock::default(),
        })
    }

    /// Adds a node with its parents, unless something is in its way.
    fn add(&mut self, path: &Path, mut node: Node) {
        let nearest =
            path.ancestors().enumerate().find_map(|(steps, up)| Some((steps, self.nodes.get(up)?)));
        let Some((missing, Node::Directory(_))) = nearest else { return };
        for path in path.ancestors().take(missing) {
            let name = path.file_name().unwrap_or_default().to_owned();
            self.nodes.insert(path.to_owned(), node);
            if let Some(Node::Directory(names)) =
                path.parent().and_then(|up| self.nodes.get_mut(up))
            {
                names.insert(name);
                break;
            }
            node = Node::Directory([name].into());
        }
    }

    /// Looks at an absolute path whose directory exists and has no links.
    fn node(&self, path: &Path) -> Option<&Node> {
        let parent = || path.parent().and_then(|up| self.nodes.get(up));
        match self.nodes.get(path) {
            Some(Node::UnchangedDirectory) => Some(&Node::OnDisk),
            Some(node) => Some(node),
            None => match parent() {
                None | Some(Node::OnDisk | Node::UnchangedDirectory) => Some(&Node::OnDisk),
                Some(_) => None,
            },
        }
    }

    fn find(&self, path: &str) -> Option<(String, &Node)> {
        let Reached { real, .. } = self.reach(Path::new(path))?;
        Some((real.slashed().into_owned(), self.node(&real)?))
    }

    /// Follows a path. The files of a directory share the walk to it, which asks the disk at each step.
    fn reach(&self, path: &Path) -> Option<Reached> {
        let (Some(directory), Some(name)) = (path.parent(), path.file_name()) else {
            return self.reach_from_start(path);
        };
        let known = self
            .directories
            .read()
            .unwrap_or_else(PoisonError::into_inner)
            .get(directory.as_os_str())
            .cloned();
        let Reached { mut real, mut links } = known.unwrap_or_else(|| {
            let reached = self.reach_from_start(directory);
            let mut all = self.directories.write().unwrap_or_else(PoisonError::into_inner);
            all.entry(directory.into()).or_insert(reached).clone()
        })?;
        self.walk(&mut real, Path::new(name), &mut links)?;
        Some(Reached { real, links })
    }

    fn reach_from_start(&self, path: &Path) -> Option<Reached> {
        let mut real = self.working_directory.clone();
        let mut links = MAX_LINKS;
        self.walk(&mut real, path, &mut links)?;
        // The working directory may be newer than the commit.
        let exists = real.ancestors().all(|step| self.node(step).is_some());
        exists.then_some(Reached { real, links })
    }

    /// Moves `real` along a path. Links may lead out of the repository and back in.
    fn walk(&self, real: &mut PathBuf, path: &Path, links: &mut usize) -> Option<()> {
        for part in path.components().filter(|part| *part != Component::CurDir) {
            if part == Component::ParentDir {
                real.pop();
                continue;
            }
            real.push(part);
            let target = match self.node(real)? {
                Node::Link(blob) => {
                    let target = blob.objects.read(&blob.id, MAX_FILE_BYTES);
                    Some(git::path(&self.recorded(target).ok()?))
                }
                Node::OnDisk => real.read_link().ok(),
                _ => None,
            };
            if let Some(target) = target {
                *links = links.checked_sub(1)?;
                real.pop();
                self.walk(real, &target, links)?;
            } else if !cfg!(target_os = "linux")
                && !self.nodes.contains_key(real)
                && real.has_root()
            {
                // In another letter case or on a mapped drive, the repository would come from the disk.
                *real = canonical(real).unwrap_or_else(|_| real.clone());
            }
        }
        Some(())
    }

    /// Keeps the first failure of git.
    fn recorded(&self, result: Result<Vec<u8>, RevisionError>) -> Result<Vec<u8>, FileError> {
        result.map_err(|error| {
            let error = self.failure.get_or_init(|| error);
            FileError::new(Cause::Operation, error.message()).with_help(error.help())
        })
    }

    fn is_directory(&self, path: &Path) -> bool {
        match self.node(path) {
            Some(Node::OnDisk) => path.symlink_metadata().is_ok_and(|found| found.is_dir()),
            node => matches!(node, Some(Node::Directory(_))),
        }
    }
}

impl Files for Revision {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        match self.find(path) {
            Some((real, Node::File(blob))) => {
                let limit = limit.min(MAX_FILE_BYTES);
                let bytes = if blob.is_converted {
                    blob.objects.read_converted(&blob.id, Path::new(&real))
                } else if limit == 0 && !is_empty_blob(&blob.id) {
                    // This only asks whether the file exists, and git would send all of it.
                    return Err(FileError::larger_than(limit));
                } else {
                    let copy = blob.is_checked_out.then_some(Path::new(&real));
                    blob.objects.read_or_copy(&blob.id, limit + 1, copy)
                };
                Contents::from(self.recorded(bytes)?).within(limit).map(Some)
            }
            Some((real, Node::OnDisk | Node::Unchanged)) => {
                // An error should name the file as the user does.
                let near = Path::new(&real).strip_prefix(&self.working_directory).ok();
                let name = near.filter(|it| it.file_name().is_some()).unwrap_or(Path::new(&real));
                let contents = Files::read(&Disk::unconfined(), &name.slashed(), limit)?;
                match (contents, self.working.get_key_value(Path::new(&real))) {
                    (Some(contents), Some((path, file))) => {
                        Ok(Some(self.recorded(file.stored(path, contents.into_vec()))?.into()))
                    }
                    (contents, _) => Ok(contents),
                }
            }
            Some((_, Node::LeftBehind(file))) => {
                Files::read(&Disk::unconfined(), &file.slashed(), limit)
            }
            Some(_) => Err(SourceError::Directory { path: path.to_owned() }.into()),
            None => Ok(None),
        }
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        let wanted = |listing: &Listing| -> Vec<String> {
            let kept = listing.iter().filter(|(_, is_directory)| entries.includes(*is_directory));
            kept.map(|(name, _)| name.clone()).collect()
        };
        if let Some(known) =
            self.listings.read().unwrap_or_else(PoisonError::into_inner).get(directory)
        {
            return Ok(Some(wanted(known)));
        }
        match self.find(directory) {
            Some((real, Node::Directory(names))) => {
                let mut listing = Listing::new();
                for name in names {
                    let is_directory = self.is_directory(&Path::new(&real).join(name));
                    listing.push((name.to_string_lossy().into_owned(), is_directory));
                }
                let mut all = self.listings.write().unwrap_or_else(PoisonError::into_inner);
                Ok(Some(wanted(all.entry_ref(directory).or_insert(listing))))
            }
            Some((real, Node::OnDisk)) => Files::list(&Disk::unconfined(), &real, entries),
            _ => Ok(None),
        }
    }

    fn exists(&self, path: &str) -> bool {
        self.find(path)
            .is_some_and(|(real, node)| !matches!(node, Node::OnDisk) || Path::new(&real).exists())
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FileError> {
        if let Some(known) =
            self.matches.read().unwrap_or_else(PoisonError::into_inner).get(pattern)
        {
            return Ok(known.clone());
        }
        let paths = strata_files::glob_by_listing(self, pattern)?;
        self.matches
            .write()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(pattern.to_owned(), paths.clone());
        Ok(paths)
    }

    fn identity(&self, path: &str) -> String {
        self.find(path).map_or_else(|| path.to_owned(), |(real, _)| real)
    }

    fn is_secret(&self, path: &str) -> bool {
        !self.secret.is_empty() && self.secret.contains(Path::new(&self.identity(path)))
    }
}

fn work_tree(root: &Path) -> Result<PathBuf, RevisionError> {
    if !root.join(".git").exists() {
        return Err(RevisionError::NoRepository(root.to_owned()));
    }
    Ok(canonical(root)?)
}

/// On Windows, git and users write paths without the prefix that `canonicalize` adds.
fn canonical(path: &Path) -> io::Result<PathBuf> {
    let path = path.canonicalize()?;
    Ok(if cfg!(windows) { (*path.slashed()).into() } else { path })
}
