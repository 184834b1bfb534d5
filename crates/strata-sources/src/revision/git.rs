//! Runs the user's `git`. No question that this crate asks changes the index or the work tree.

use std::collections::{BTreeSet, HashSet};
use std::io::Write as _;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::{env, thread};

use strata_diagnostics::Work;

use super::{Blame, Commit, RevisionError, canonical};

/// Returns the id of a commit, or `None` for `HEAD` before the first commit.
/// See `--verify` and `--quiet` in git-rev-parse(1).
pub fn commit(root: &Path, name: &str) -> Result<Option<String>, RevisionError> {
    let verify = |name: &str| -> Result<Option<String>, RevisionError> {
        let found = command(root, &["rev-parse", "--verify", "--quiet", name]).output()?;
        Ok(found.status.success().then(|| line(&found.stdout)))
    };
    let object = match name {
        // The first would be an option, the second a range.
        _ if name.starts_with(['-', '^']) => None,
        // In `:/TEXT`, a suffix would be part of the text.
        _ if name.contains(':') => verify(name)?,
        _ => Some(name.to_owned()),
    };
    if let Some(object) = object
        && let Some(id) = verify(&format!("{object}^{{commit}}"))?
    {
        return Ok(Some(id));
    }
    // If git refuses the whole repository, this fails with its reason.
    let is_shallow = is_shallow(root)?;
    if name == "HEAD" && verify(name)?.is_none() {
        return Ok(None);
    }
    let error = if is_shallow { RevisionError::Shallow } else { RevisionError::Unknown };
    Err(error(name.to_owned()))
}

pub(super) fn has_commit(root: &Path, id: &str) -> Result<bool, RevisionError> {
    Ok(command(root, &["cat-file", "-e", id]).output()?.status.success())
}

/// Returns the best common ancestor of two commits. Git-merge-base(1) fails silently if there is none.
pub(super) fn merge_base(root: &Path, names: [&str; 2]) -> Result<String, RevisionError> {
    let id =
        |name: &str| commit(root, name)?.ok_or_else(|| RevisionError::Unknown(name.to_owned()));
    let found = command(root, &["merge-base", &id(names[0])?, &id(names[1])?]).output()?;
    if found.status.success() {
        return Ok(line(&found.stdout));
    }
    let error = if is_shallow(root)? { RevisionError::Shallow } else { RevisionError::Unrelated };
    Err(error(names.join("...")))
}

/// Lists the latest commits of `HEAD`. See "Pretty formats" in git-log(1).
pub(super) fn log(root: &Path, count: usize) -> Result<Vec<Commit>, RevisionError> {
    commits(root, &[&format!("--max-count={count}")])
}

fn commits(root: &Path, selection: &[&str]) -> Result<Vec<Commit>, RevisionError> {
    let log = ["log", "-z", "--no-show-signature", "--format=%h%n%as%n%aN%n%p%n%s"];
    let output = run(root, &[&log[..], selection].concat())?;
    let commit = |record| {
        let record = String::from_utf8_lossy(record);
        let mut fields = record.splitn(5, '\n').map(str::to_owned);
        Some(Commit {
            id: fields.next()?,
            date: fields.next()?,
            author: fields.next()?,
            has_parent: !fields.next()?.is_empty(),
            subject: fields.next()?,
        })
    };
    Ok(records(&output).filter_map(commit).collect())
}

/// Asks who last changed some lines of a file on the disk. See "The porcelain format" in git-blame(1).
pub(super) fn blame(
    root: &Path,
    file: &Path,
    lines: &[RangeInclusive<usize>],
) -> Result<Blame, RevisionError> {
    if output(command(root, &["--literal-pathspecs", "ls-files", "--"]).arg(file))?.is_empty() {
        return Ok(Blame::default());
    }
    let mut blame = command(root, &["blame", "--porcelain", "--no-textconv"]);
    blame.args(lines.iter().map(|range| format!("-L{},{}", range.start(), range.end())));
    let output = output(blame.arg("--").arg(file))?;
    let output = String::from_utf8_lossy(&output);
    // The header of a line starts with its commit, and the line's own text with a tab.
    let starts = output.lines().filter_map(|line| line.split(' ').next());
    let is_id = |word: &&str| word.len() >= 40 && word.bytes().all(|it| it.is_ascii_hexdigit());
    let mut ids: BTreeSet<_> = starts.filter(is_id).collect();
    let count = ids.len();
    ids.retain(|id| id.bytes().any(|digit| digit != b'0'));

    let selection: Vec<_> = ["--no-walk"].into_iter().chain(ids.iter().copied()).collect();
    Ok(Blame {
        is_tracked: true,
        has_uncommitted: ids.len() < count,
        is_shallow: is_shallow(root)?,
        commits: if ids.is_empty() { Vec::new() } else { commits(root, &selection)? },
    })
}

/// Returns the current branch, and the paths that change when it moves. See git-rev-parse(1).
pub(super) fn head(root: &Path) -> Result<(Option<String>, Vec<PathBuf>), RevisionError> {
    let arguments = ["rev-parse", "--git-path", "HEAD", "--git-path", "refs"];
    let paths = run(root, &arguments)?;
    let paths = paths.split(|byte| *byte == b'\n').filter(|line| !line.is_empty());
    let branch = line(&run(root, &["branch", "--show-current"])?);
    Ok((Some(branch).filter(|it| !it.is_empty()), paths.map(|it| root.join(path(it))).collect()))
}

fn is_shallow(root: &Path) -> Result<bool, RevisionError> {
    Ok(run(root, &["rev-parse", "--is-shallow-repository"])?.starts_with(b"true"))
}

/// Returns the index that git gave to a hook of this repository. `git commit --all` makes a new one.
pub(super) fn own_index(root: &Path) -> Result<Option<PathBuf>, RevisionError> {
    // Git starts a hook at the top of the work tree.
    let Some(index) = env::var_os("GIT_INDEX_FILE").map(|name| root.join(name)) else {
        return Ok(None);
    };
    let directory = run(root, &["rev-parse", "--absolute-git-dir"])?;
    let directory = canonical(&path(directory.trim_ascii_end()))?;
    Ok(canonical(&index).ok().filter(|index| index.parent() == Some(&directory)))
}

/// Returns the remote that a partial clone gets missing objects from. See "Handling missing objects"
/// in git's "Partial clone design notes".
pub(super) fn promisor(root: &Path) -> Result<Option<String>, RevisionError> {
    let pattern = r"^(remote\..*\.promisor|extensions\.partialclone)$";
    let settings = command(root, &["config", "--get-regexp", pattern]).output()?.stdout;
    let remote = |setting: &str| match setting.split_once(' ')? {
        ("extensions.partialclone", remote) => Some(remote.to_owned()),
        (name, "true") => Some(name.strip_circumfix("remote.", ".promisor")?.to_owned()),
        _ => None,
    };
    Ok(String::from_utf8_lossy(&settings).lines().find_map(remote))
}

/// In a partial clone, fetches those of the blobs that are missing, all in one request. `starts` are
/// the arguments of git-rev-list(1) that lead to them.
pub(super) fn prefetch(
    root: &Path,
    starts: &[&str],
    blobs: &[String],
) -> Result<(), RevisionError> {
    if blobs.is_empty() || starts.is_empty() {
        return Ok(());
    }
    let Some(remote) = promisor(root)? else { return Ok(()) };
    let list = ["rev-list", "--objects", "--no-walk", "--missing=print"];
    let objects = run(root, &[&list, starts, &["--"]].concat())?;
    let objects = String::from_utf8_lossy(&objects);
    let wanted: HashSet<&str> = blobs.iter().map(String::as_str).collect();
    let missing = objects.lines().filter_map(|line| line.strip_prefix('?'));
    let request: String =
        missing.filter(|id| wanted.contains(id)).flat_map(|id| [id, "\n"]).collect();
    if request.is_empty() {
        return Ok(());
    }
    // These are the options with which git fetches missing objects itself.
    let mut fetch = command(root, &["-c", "fetch.negotiationAlgorithm=noop", "fetch", "--no-tags"]);
    fetch.args([
        "--no-write-fetch-head",
        "--recurse-submodules=no",
        "--filter=blob:none",
        "--stdin",
    ]);
    match output_for(fetch.arg("--").arg(remote), request.as_bytes()) {
        Err(RevisionError::Git(why)) => Err(RevisionError::Fetch(why)),
        result => result.map(drop),
    }
}

/// Decodes a path as git stores it. On Windows, that is UTF-8.
pub(super) fn path(bytes: &[u8]) -> PathBuf {
    #[cfg(unix)]
    let name: &std::ffi::OsStr = std::os::unix::ffi::OsStrExt::from_bytes(bytes);
    #[cfg(windows)]
    let name = String::from_utf8_lossy(bytes).into_owned();
    name.into()
}

/// Prepares `git` for the repository that contains `root`, whichever one the environment names.
pub fn command(root: &Path, arguments: &[&str]) -> Command {
    Work::Git.add();
    let mut git = Command::new("git");
    // A hook inherits these, possibly from another repository (githooks(5), "Description").
    git.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE").env_remove("GIT_INDEX_FILE");
    // The parent of a bare file name is the empty path.
    git.current_dir(Path::new(".").join(root)).args(arguments);
    git
}

/// Returns the standard output of a [`command`]. If git fails, the error has its message.
pub fn run(root: &Path, arguments: &[&str]) -> Result<Vec<u8>, RevisionError> {
    output(&mut command(root, arguments))
}

/// Runs a [`command`] whose status is 0 for yes and 1 for no.
pub fn ask(root: &Path, arguments: &[&str]) -> Result<bool, RevisionError> {
    let output = command(root, arguments).output()?;
    if output.status.code() == Some(1) { Ok(false) } else { successful(output).map(|_| true) }
}

pub(super) fn output(command: &mut Command) -> Result<Vec<u8>, RevisionError> {
    successful(command.output()?)
}

/// Writes the input from another thread, because git answers while it reads.
pub(super) fn output_for(command: &mut Command, input: &[u8]) -> Result<Vec<u8>, RevisionError> {
    let mut process =
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let mut pipe = process.stdin.take().expect("it is piped");
    thread::scope(|scope| {
        // If git stops reading, its status says why.
        scope.spawn(move || pipe.write_all(input));
        successful(process.wait_with_output()?)
    })
}

fn successful(Output { status, stdout, stderr }: Output) -> Result<Vec<u8>, RevisionError> {
    let why = String::from_utf8_lossy(&stderr).split_whitespace().collect::<Vec<_>>().join(" ");
    if status.success() { Ok(stdout) } else { Err(RevisionError::Git(why)) }
}

pub(super) fn records(output: &[u8]) -> impl Iterator<Item = &[u8]> {
    output.split(|byte| *byte == 0).filter(|record| !record.is_empty())
}

fn line(output: &[u8]) -> String {
    String::from_utf8_lossy(output).trim().to_owned()
}
