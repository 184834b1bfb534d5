//! Runs `git`. None of these commands changes the index or the work tree.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, Output, Stdio};

use super::{Commit, Node, RevisionError};

/// Returns the id of a commit, or `None` for `HEAD` before the first commit.
/// See `--verify` and `--quiet` in git-rev-parse(1).
pub(super) fn commit(root: &Path, name: &str) -> Result<Option<String>, RevisionError> {
    let is_shallow = is_shallow(root)?;
    let verify = |name: &str| git(root, &["rev-parse", "--verify", "--quiet", name]).output();
    // The first would be an option, the second a range.
    if !name.starts_with(['-', '^']) {
        let found = verify(&format!("{name}^{{commit}}"))?;
        if found.status.success() {
            return Ok(Some(String::from_utf8_lossy(&found.stdout).trim().to_owned()));
        }
    }
    if name == "HEAD" && !verify(name)?.status.success() {
        return Ok(None);
    }
    let error = if is_shallow { RevisionError::Shallow } else { RevisionError::Unknown };
    Err(error(name.to_owned()))
}

/// Returns the best common ancestor of two commits. Git-merge-base(1) fails silently if there is none.
pub(super) fn merge_base(root: &Path, names: [&str; 2]) -> Result<String, RevisionError> {
    let id =
        |name: &str| commit(root, name)?.ok_or_else(|| RevisionError::Unknown(name.to_owned()));
    let found = git(root, &["merge-base", &id(names[0])?, &id(names[1])?]).output()?;
    if found.status.success() {
        return Ok(String::from_utf8_lossy(&found.stdout).trim().to_owned());
    }
    let error = if is_shallow(root)? { RevisionError::Shallow } else { RevisionError::Unrelated };
    Err(error(names.join("...")))
}

/// Lists the latest commits of `HEAD`. See "Pretty formats" in git-log(1).
pub(super) fn log(root: &Path, count: usize) -> Result<Vec<Commit>, RevisionError> {
    let count = format!("--max-count={count}");
    let output = run(root, &["log", "-z", "--no-show-signature", &count, "--format=%h %s"])?;
    let commit = |record| {
        let record = String::from_utf8_lossy(record);
        let (id, subject) = record.split_once(' ')?;
        Some(Commit { id: id.to_owned(), subject: subject.to_owned() })
    };
    Ok(records(&output).filter_map(commit).collect())
}

/// Returns the current branch, and the paths that change when it moves. See git-rev-parse(1).
pub(super) fn head(root: &Path) -> Result<(Option<String>, Vec<PathBuf>), RevisionError> {
    let arguments = ["rev-parse", "--git-path", "HEAD", "--git-path", "refs"];
    let paths = run(root, &arguments)?;
    let paths = paths.split(|byte| *byte == b'\n').filter(|line| !line.is_empty());
    let branch = run(root, &["branch", "--show-current"])?;
    let branch = String::from_utf8_lossy(&branch).trim().to_owned();
    Ok((Some(branch).filter(|it| !it.is_empty()), paths.map(|it| root.join(path(it))).collect()))
}

fn is_shallow(root: &Path) -> Result<bool, RevisionError> {
    Ok(run(root, &["rev-parse", "--is-shallow-repository"])?.starts_with(b"true"))
}

/// Lists a commit's files. See "Output format" in git-ls-tree(1).
pub(super) fn tree(root: &Path, commit: &str) -> Result<Vec<(PathBuf, Node)>, RevisionError> {
    let entry = |record: &[u8]| {
        let mut fields = record.splitn(4, |byte| matches!(byte, b' ' | b'\t'));
        let (mode, id) = (fields.next()?, String::from_utf8_lossy(fields.nth(1)?).into_owned());
        let node = match mode {
            b"120000" => Node::Link(id),
            b"160000" => Node::OnDisk,
            _ => Node::File(id),
        };
        Some((root.join(path(fields.next()?)), node))
    };
    let entries: Option<_> = records(&run(root, &["ls-tree", "-rz", commit])?).map(entry).collect();
    entries.ok_or_else(|| RevisionError::Git("unexpected output of `ls-tree`".to_owned()))
}

/// Lists untracked paths, without the contents of untracked directories. See git-ls-files(1).
pub(super) fn untracked(root: &Path, options: &[&str]) -> Result<Vec<PathBuf>, RevisionError> {
    let list = ["ls-files", "-z", "--others", "--directory", "--exclude-standard"];
    let output = run(root, &[&list, options].concat())?;
    Ok(records(&output).map(|name| root.join(path(name))).collect())
}

/// Decodes a path as git stores it. On Windows, that is UTF-8.
pub(super) fn path(bytes: &[u8]) -> PathBuf {
    #[cfg(unix)]
    let name: &std::ffi::OsStr = std::os::unix::ffi::OsStrExt::from_bytes(bytes);
    #[cfg(windows)]
    let name = String::from_utf8_lossy(bytes).into_owned();
    name.into()
}

/// One process that reads all files. See "Batch output" in git-cat-file(1).
pub(super) struct Objects {
    process: Child,
    requests: ChildStdin,
    replies: BufReader<ChildStdout>,
}

impl Objects {
    pub(super) fn start(root: &Path) -> io::Result<Self> {
        let mut process = git(root, &["cat-file", "--batch"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let requests = process.stdin.take().expect("it is piped");
        let replies = BufReader::new(process.stdout.take().expect("it is piped"));
        Ok(Self { process, requests, replies })
    }

    /// Returns up to `limit` bytes of a blob.
    pub(super) fn read(&mut self, id: &str, limit: u64) -> Result<Vec<u8>, RevisionError> {
        let unreadable = || RevisionError::Git(format!("cannot read the object {id}"));
        self.requests.write_all(format!("{id}\n").as_bytes())?;
        let mut header = String::new();
        self.replies.read_line(&mut header)?;
        let size = header.split_whitespace().nth(2).and_then(|size| size.parse().ok());
        let size: u64 = size.ok_or_else(unreadable)?;
        // A newline follows the contents.
        let mut reply = self.replies.by_ref().take(size.saturating_add(1));
        let mut bytes = Vec::new();
        reply.by_ref().take(size.min(limit)).read_to_end(&mut bytes)?;
        io::copy(&mut reply, &mut io::sink())?;
        if reply.limit() == 0 { Ok(bytes) } else { Err(unreadable()) }
    }
}

impl Drop for Objects {
    fn drop(&mut self) {
        // This fails only if the process is already gone.
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}

fn git(root: &Path, arguments: &[&str]) -> Command {
    let mut git = Command::new("git");
    // A hook inherits these, possibly from another repository (githooks(5), "Description").
    git.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE").env_remove("GIT_INDEX_FILE");
    git.current_dir(root).args(arguments);
    git
}

fn run(root: &Path, arguments: &[&str]) -> Result<Vec<u8>, RevisionError> {
    let Output { status, stdout, stderr } = git(root, arguments).output()?;
    let why = String::from_utf8_lossy(&stderr).split_whitespace().collect::<Vec<_>>().join(" ");
    if status.success() { Ok(stdout) } else { Err(RevisionError::Git(why)) }
}

fn records(output: &[u8]) -> impl Iterator<Item = &[u8]> {
    output.split(|byte| *byte == 0).filter(|record| !record.is_empty())
}
