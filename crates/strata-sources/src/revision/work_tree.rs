//! What git says about the files of one repository: in a commit, in the index and on the disk.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::git::{self, records};
use super::{RevisionError, canonical};

/// A path from the top of its repository, as git stores it.
pub(super) type Name = Vec<u8>;

pub(super) type Listing = BTreeMap<Name, Entry>;

/// The strings are the ids of objects.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Entry {
    /// The flag is set if it is executable.
    File(String, bool),
    Link(String),
    Submodule(String),
    /// It is on the disk, where git has no id for it.
    Edited,
}

/// What git does to a file when it checks it out, apart from line endings. See gitattributes(5).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Conversion {
    /// `ident`, `working-tree-encoding` or Git LFS.
    Public,
    /// Any other filter. It may decrypt, as git-crypt and transcrypt do.
    Secret,
}

pub(super) struct WorkTree {
    pub root: PathBuf,
    index: Listing,
    /// The tracked files that the disk has, or may have, in another form.
    edited: HashSet<Name>,
    deleted: HashSet<Name>,
    /// The tracked files that a sparse checkout leaves out.
    sparse: HashSet<Name>,
    /// The files that `git add --intent-to-add` entered without their contents.
    announced: HashSet<Name>,
    has_conflicts: bool,
    /// The untracked files that are part of a change.
    pub new: Vec<Name>,
    /// The other untracked files and directories.
    pub installed: Vec<PathBuf>,
    /// Those of them that git does not ignore, except clones and links.
    pub unignored: BTreeSet<PathBuf>,
}

impl WorkTree {
    /// Untracked entries of the directories in `modules` are taken as installed.
    pub(super) fn read(root: &Path, modules: &[PathBuf]) -> Result<Self, RevisionError> {
        let mut tree = Self {
            root: root.to_owned(),
            index: Listing::new(),
            edited: HashSet::new(),
            deleted: HashSet::new(),
            sparse: HashSet::new(),
            announced: HashSet::new(),
            has_conflicts: false,
            new: Vec::new(),
            installed: Vec::new(),
            unignored: BTreeSet::new(),
        };
        let index = git::own_index(root)?;
        let run = |arguments: &[&str]| {
            git::output(
                git::command(root, arguments).envs(index.iter().map(|it| ("GIT_INDEX_FILE", it))),
            )
        };
        tree.add_index(&run(&["ls-files", "-z", "--stage", "-v"])?)?;
        let status = run(&[
            "--no-optional-locks",
            "status",
            "--porcelain",
            "-z",
            "--no-renames",
            "--untracked-files=all",
            "--ignored=matching",
            "--ignore-submodules=none",
        ])?;
        tree.add_status(&status, modules);
        Ok(tree)
    }

    /// Reads records of the form `TAG MODE ID STAGE\tNAME`. See git-ls-files(1).
    fn add_index(&mut self, output: &[u8]) -> Result<(), RevisionError> {
        for record in records(output) {
            let ([tag, mode, id, stage], name) = fields(record)?;
            // With these two flags, `git status` does not look at the file.
            let is_skipped = tag.eq_ignore_ascii_case(b"S");
            let is_assumed_unchanged = tag.iter().all(u8::is_ascii_lowercase);
            if is_skipped || is_assumed_unchanged {
                let set = match self.path(name).symlink_metadata() {
                    Ok(_) => &mut self.edited,
                    Err(_) if is_skipped => &mut self.sparse,
                    Err(_) => &mut self.deleted,
                };
                set.insert(name.to_vec());
            }
            self.has_conflicts |= stage != b"0";
            self.index.insert(name.to_vec(), Entry::new(mode, id));
        }
        Ok(())
    }

    /// Reads records of the form `XY NAME`, where `Y` compares the disk with the index. See "Short
    /// format" in git-status(1).
    fn add_status(&mut self, output: &[u8], modules: &[PathBuf]) {
        for record in records(output) {
            let [staged, on_disk, _, name @ ..] = record else { continue };
            match (staged, on_disk) {
                (b'!', _) => self.installed.push(self.path(name)),
                (b'?', _) => match self.installed_around(name, modules) {
                    Some(directory) => {
                        if directory != self.path(name) {
                            self.unignored.insert(directory.clone());
                        }
                        self.installed.push(directory);
                    }
                    None => self.new.push(name.to_vec()),
                },
                (_, b' ') => {}
                // After a conflict, the letters describe the two branches instead.
                (b' ' | b'M' | b'A' | b'T', b'D') => drop(self.deleted.insert(name.to_vec())),
                _ => {
                    if (staged, on_disk) == (&b' ', &b'A') {
                        self.announced.insert(name.to_vec());
                    }
                    self.edited.insert(name.to_vec());
                }
            }
        }
        self.installed.dedup();
    }

    /// Returns the nested clone or the installed module that an untracked file belongs to.
    fn installed_around(&self, name: &[u8], modules: &[PathBuf]) -> Option<PathBuf> {
        let path = self.path(name);
        // Git names a nested clone instead of its files.
        let is_clone = name.ends_with(b"/");
        let is_link_to_modules =
            || path.is_symlink() && canonical(&path).is_ok_and(|real| modules.contains(&real));
        if is_clone || is_link_to_modules() {
            return Some(path);
        }
        let ends = (0..name.len()).filter(|at| name[*at] == b'/').chain([name.len()]);
        let mut directories = ends.map(|end| &name[..end]);
        let module = directories.find(|directory| {
            self.path(directory).parent().is_some_and(|base| modules.iter().any(|it| it == base))
        })?;
        let inside = [module, b"/"].concat();
        let next = self.index.range(inside.clone()..).next();
        let is_tracked = next.is_some_and(|(name, _)| name.starts_with(&inside));
        (!is_tracked).then(|| self.path(module))
    }

    pub(super) fn path(&self, name: &[u8]) -> PathBuf {
        self.root.join(git::path(name.trim_suffix(b"/")))
    }

    /// Lists a commit's files. See "Output format" in git-ls-tree(1).
    pub(super) fn commit(&self, id: &str) -> Result<Listing, RevisionError> {
        let mut listing = Listing::new();
        for record in records(&git::run(&self.root, &["ls-tree", "-rz", id])?) {
            let ([mode, _kind, id], name) = fields(record)?;
            listing.insert(name.to_vec(), Entry::new(mode, id));
        }
        Ok(listing)
    }

    /// Lists the files that `git commit` would record.
    pub(super) fn staged(&self) -> Result<Listing, RevisionError> {
        if self.has_conflicts {
            return Err(RevisionError::Conflicts);
        }
        let mut listing = self.index.clone();
        listing.retain(|name, _| !self.announced.contains(name));
        Ok(listing)
    }

    /// Lists the files that `git add --all` would stage.
    pub(super) fn working(&self) -> Listing {
        let mut listing = self.index.clone();
        listing.retain(|name, _| !self.deleted.contains(name));
        for (name, entry) in &mut listing {
            if self.edited.contains(name) {
                *entry = Entry::Edited;
            }
        }
        listing.extend(self.new.iter().map(|name| (name.clone(), Entry::Edited)));
        listing
    }

    /// Returns the id of a file's blob in the index.
    pub(super) fn staged_id(&self, name: &Name) -> Option<String> {
        match self.index.get(name)? {
            Entry::File(id, _) => Some(id.clone()),
            _ => None,
        }
    }

    /// Whether git finds that the disk has exactly this entry.
    pub(super) fn is_on_disk(&self, name: &Name, entry: &Entry) -> bool {
        self.index.get(name) == Some(entry)
            && ![&self.edited, &self.deleted, &self.sparse].iter().any(|set| set.contains(name))
    }

    /// Finds the files that git converts. See "Output" in git-check-attr(1).
    pub(super) fn conversions(
        &self,
        names: &[&Name],
    ) -> Result<HashMap<Name, Conversion>, RevisionError> {
        let input: Vec<u8> =
            names.iter().flat_map(|name| name.iter().chain(&[0])).copied().collect();
        let mut command = git::command(&self.root, &["check-attr", "-z", "--stdin", "--all"]);
        let output = git::output_for(&mut command, &input)?;
        let fields: Vec<&[u8]> = output.split(|byte| *byte == 0).collect();
        let mut conversions = HashMap::new();
        for [name, attribute, value] in fields.as_chunks().0 {
            let conversion = match (*attribute, *value) {
                (_, b"unset") => continue,
                (b"filter", b"lfs") | (b"ident" | b"working-tree-encoding", _) => {
                    Conversion::Public
                }
                (b"filter", _) => Conversion::Secret,
                _ => continue,
            };
            let known = conversions.entry(name.to_vec()).or_insert(conversion);
            *known = conversion.max(*known);
        }
        Ok(conversions)
    }
}

impl Entry {
    fn new(mode: &[u8], id: &[u8]) -> Self {
        let id = String::from_utf8_lossy(id).into_owned();
        match mode {
            b"120000" => Self::Link(id),
            b"160000" => Self::Submodule(id),
            _ => Self::File(id, mode == b"100755"),
        }
    }
}

/// Splits a record into the words before its tab, and the name after it.
fn fields<const N: usize>(record: &[u8]) -> Result<([&[u8]; N], &[u8]), RevisionError> {
    let unexpected = || RevisionError::Git("its list of files has an unexpected form".to_owned());
    let tab = record.iter().position(|byte| *byte == b'\t').ok_or_else(unexpected)?;
    let words: Vec<&[u8]> = record[..tab].split(|byte| *byte == b' ').collect();
    Ok((words.try_into().map_err(|_| unexpected())?, &record[tab + 1..]))
}
