//! [`RevisionError`].

use std::io;
use std::path::PathBuf;

/// The reason why a revision cannot be read.
#[derive(Debug)]
pub enum RevisionError {
    /// This directory is not the root of a work tree.
    NoRepository(PathBuf),
    /// No commit has this name.
    Unknown(String),
    /// No commit has this name, and the clone lacks part of the history.
    Shallow(String),
    /// The commits of this range have no common ancestor.
    Unrelated(String),
    /// Git failed with this message.
    Git(String),
    /// An object cannot be read, for this reason.
    Corrupt(String),
    /// A partial clone cannot fetch an object, for this reason.
    Fetch(String),
    /// The index has files of a merge that are not resolved.
    Conflicts,
    /// Git cannot be started, or stopped answering.
    Io(io::Error),
}

message_and_help!(RevisionError);

impl RevisionError {
    fn describe(&self) -> (String, String) {
        let (message, help) = match self {
            Self::NoRepository(path) => (
                format!("`{}` is not in a git repository", path.display()),
                "run Strata in a clone, which has a `.git` directory",
            ),
            Self::Unknown(name) => (
                format!("cannot find the revision `{name}`"),
                "name one commit, branch or tag, such as `HEAD` or `origin/production`",
            ),
            Self::Shallow(name) => (
                format!("cannot find the revision `{name}` in this shallow clone"),
                "fetch it first; set `fetch-depth: 0` in GitHub Actions, or `GIT_DEPTH: 0` in GitLab",
            ),
            Self::Unrelated(range) => (
                format!("the revisions of `{range}` have no common ancestor"),
                "use `..` to compare them directly",
            ),
            Self::Git(why) => (format!("git failed: {why}"), "check that `git status` works here"),
            Self::Corrupt(why) => (format!("git failed: {why}"), "check the clone with `git fsck`"),
            Self::Fetch(why) => (
                format!("this partial clone cannot fetch the files of the revision: {why}"),
                "check that `git fetch` works here, or clone without `--filter`",
            ),
            Self::Conflicts => (
                "the index has conflicts, so it cannot be committed".to_owned(),
                "resolve them, and stage the files with `git add`",
            ),
            Self::Io(why) => (format!("cannot run git: {why}"), "check that `git` is on `PATH`"),
        };
        (message, help.to_owned())
    }
}

impl std::error::Error for RevisionError {}

impl From<io::Error> for RevisionError {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}
