//! Files as they were at a git commit.

mod error;
mod git;

use std::collections::{BTreeSet, HashMap};
use std::ffi::OsString;
use std::io;
use std::path::{Component, Path, PathBuf};
use std::sync::{Mutex, OnceLock, PoisonError};

use strata_files::limits::MAX_FILE_BYTES;
use strata_files::path::PathExt as _;
use strata_files::{Cause, Contents, Disk, Entries, FileError, Files, SourceError};

pub use error::RevisionError;

/// The symbolic links that one path may go through, as on Linux.
const MAX_LINKS: usize = 40;

/// The file system as if a commit were checked out. It needs the program `git`.
///
/// Relative paths start at the working directory. Ignored files, submodules, nested clones and paths
/// outside the repository come from the disk. Filters such as git-crypt do not run.
pub struct Revision {
    working_directory: PathBuf,
    /// By absolute path.
    nodes: HashMap<PathBuf, Node>,
    objects: Mutex<git::Objects>,
    failure: OnceLock<RevisionError>,
}

/// The recent past of a work tree.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct History {
    /// The current branch, unless `HEAD` is detached.
    pub branch: Option<String>,
    /// The latest commits, newest first.
    pub commits: Vec<Commit>,
    /// The files and directories that change when a branch or `HEAD` moves.
    pub references: Vec<PathBuf>,
}

/// One commit of a [`History`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Commit {
    /// The abbreviated id.
    pub id: String,
    /// The first line of the message.
    pub subject: String,
}

enum Node {
    Directory(BTreeSet<OsString>),
    File(String),
    Link(String),
    OnDisk,
}

impl History {
    /// Reads up to `count` commits of the work tree whose top directory is `root`.
    pub fn read(root: &Path, count: usize) -> Result<Self, RevisionError> {
        let root = work_tree(root)?;
        let (branch, references) = git::head(&root)?;
        let has_commits = git::commit(&root, "HEAD")?.is_some();
        let commits = if has_commits { git::log(&root, count)? } else { Vec::new() };
        Ok(Self { branch, commits, references })
    }
}

impl Revision {
    /// Opens the commit `name` in the work tree whose top directory is `root`.
    ///
    /// Untracked entries of the directories in `module_path` are taken as installed, and come from the
    /// disk. Other untracked files are taken as new, and are absent. Before the first commit, `HEAD` is empty.
    pub fn open(root: &Path, name: &str, module_path: &[String]) -> Result<Self, RevisionError> {
        let root = work_tree(root)?;
        let tracked =
            git::commit(&root, name)?.map_or(Ok(Vec::new()), |id| git::tree(&root, &id))?;
        let mut revision = Self {
            working_directory: canonical(Path::new("."))?,
            nodes: HashMap::from([(root.clone(), Node::Directory(BTreeSet::new()))]),
            objects: Mutex::new(git::Objects::start(&root)?),
            failure: OnceLock::new(),
        };
        let installed = installed(&root, module_path)?.into_iter().map(|path| (path, Node::OnDisk));
        for (path, node) in tracked.into_iter().chain(installed) {
            revision.add(&path, node);
        }
        Ok(revision)
    }

    /// Returns the id of the commit where two revisions diverge, which `A...B` starts at in git-diff(1).
    pub fn merge_base(root: &Path, a: &str, b: &str) -> Result<String, RevisionError> {
        git::merge_base(&work_tree(root)?, [a, b])
    }

    /// Returns the first failure of git during a read. After one, files may seem missing or broken.
    pub fn failure(&self) -> Option<&RevisionError> {
        self.failure.get()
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
        self.nodes.get(path).or_else(|| match path.parent().and_then(|up| self.nodes.get(up)) {
            None | Some(Node::OnDisk) => Some(&Node::OnDisk),
            Some(_) => None,
        })
    }

    fn find(&self, path: &str) -> Option<(String, &Node)> {
        let mut real = self.working_directory.clone();
        let mut links = MAX_LINKS;
        self.walk(&mut real, Path::new(path), &mut links)?;
        // The working directory may be newer than the commit.
        let exists = real.ancestors().all(|step| self.node(step).is_some());
        Some((real.slashed().into_owned(), self.node(&real).filter(|_| exists)?))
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
                Node::Link(id) => Some(git::path(&self.blob(id, MAX_FILE_BYTES).ok()?)),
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

    fn blob(&self, id: &str, limit: u64) -> Result<Contents, FileError> {
        let bytes = self.objects.lock().unwrap_or_else(PoisonError::into_inner).read(id, limit + 1);
        let bytes = bytes.map_err(|error| {
            let error = self.failure.get_or_init(|| error);
            FileError::new(Cause::Operation, error.message()).with_help(error.help())
        })?;
        Contents::from(bytes).within(limit)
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
            Some((_, Node::File(id))) => self.blob(id, limit.min(MAX_FILE_BYTES)).map(Some),
            Some((real, Node::OnDisk)) => Files::read(&Disk::unconfined(), &real, limit),
            Some(_) => Err(SourceError::Directory { path: path.to_owned() }.into()),
            None => Ok(None),
        }
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        match self.find(directory) {
            Some((real, Node::Directory(names))) => {
                let names = names.iter().filter(|name| {
                    entries.includes(self.is_directory(&Path::new(&real).join(name)))
                });
                Ok(Some(names.map(|name| name.to_string_lossy().into_owned()).collect()))
            }
            Some((real, Node::OnDisk)) => Files::list(&Disk::unconfined(), &real, entries),
            _ => Ok(None),
        }
    }

    fn exists(&self, path: &str) -> bool {
        self.find(path)
            .is_some_and(|(real, node)| !matches!(node, Node::OnDisk) || Path::new(&real).exists())
    }

    fn identity(&self, path: &str) -> String {
        self.find(path).map_or_else(|| path.to_owned(), |(real, _)| real)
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

/// Lists the untracked paths that are not part of a change.
fn installed(root: &Path, module_path: &[String]) -> Result<Vec<PathBuf>, RevisionError> {
    let real = |path: &Path| canonical(path).ok();
    let modules: Vec<_> = module_path.iter().filter_map(|path| real(Path::new(path))).collect();
    let mut paths = git::untracked(root, &["--ignored"])?;
    for path in git::untracked(root, &[])? {
        let mut places = path.ancestors().take(2).filter_map(real);
        if path.join(".git").exists() || places.any(|place| modules.contains(&place)) {
            paths.push(path);
        } else {
            paths.extend(modules.iter().filter(|directory| directory.starts_with(&path)).cloned());
        }
    }
    Ok(paths)
}
