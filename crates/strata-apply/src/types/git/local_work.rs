//! Finds what an update of a checkout would lose.

use std::path::Path;

use super::repository::Git;
use crate::host::Host;
use crate::problem::Result;
use crate::types::declared_edits;

/// The state of a checkout and its submodules. The paths start at the checkout.
#[derive(Default)]
pub(super) struct LocalWork {
    /// The tracked files that differ from their commit, other than by the edits of the configuration.
    changed: Vec<String>,
    /// Those of the repositories with commits that were not pushed. The checkout's own is empty.
    unpushed: Vec<String>,
    pub has_untracked: bool,
    /// The submodules that are missing, or at another commit.
    pub stale_submodules: Vec<String>,
}

/// How the files of one repository differ from its commit.
#[derive(Default)]
pub(super) struct Status {
    changed: Vec<String>,
    /// The files whose only edits are those of other resources, which make them again after an update.
    pub declared: Vec<String>,
    has_untracked: bool,
}

impl LocalWork {
    /// `leaves` is the present commit, if the checkout is to get another.
    pub(super) fn of(git: &Git, host: &mut Host, leaves: Option<&str>) -> Result<Self> {
        let mut work = Self::default();
        if let Some(commit) = leaves
            && git.is_own(host, commit)?
        {
            work.unpushed.push(String::new());
        }
        work.add(git, host, "")?;
        Ok(work)
    }

    /// Returns `None` if there is nothing to lose.
    pub(super) fn description(&self) -> Option<String> {
        let mut parts = Vec::new();
        if let Some((first, others)) = self.changed.split_first() {
            let more = if others.is_empty() {
                String::new()
            } else {
                format!(" and {} more", others.len())
            };
            parts.push(format!("local changes in `{first}`{more}"));
        }
        if let Some(path) = self.unpushed.first() {
            let place = if path.is_empty() { String::new() } else { format!(" in `{path}`") };
            parts.push(format!("commits that were not pushed{place}"));
        }
        Some(parts.join(", and ")).filter(|it| !it.is_empty())
    }

    /// The length of a path bounds the recursion.
    fn add(&mut self, git: &Git, host: &mut Host, prefix: &str) -> Result<()> {
        let status = Status::of(git, host)?;
        self.changed.extend(status.changed.iter().map(|it| format!("{prefix}{it}")));
        self.has_untracked |= status.has_untracked;
        for submodule in git.submodules(host)? {
            let path = format!("{prefix}{}", submodule.path);
            let Some(present) = submodule.present(host)? else {
                self.stale_submodules.push(path);
                continue;
            };
            self.add(&submodule.git, host, &format!("{path}/"))?;
            if present != submodule.commit {
                if submodule.git.is_own(host, &present)? {
                    self.unpushed.push(path.clone());
                }
                self.stale_submodules.push(path);
            }
        }
        Ok(())
    }
}

impl Status {
    pub(super) fn of(git: &Git, host: &mut Host) -> Result<Self> {
        let options = ["--no-renames", "--untracked-files=normal", "--ignored"];
        let command = git.inside(&["status", "--porcelain", "-z", "--ignore-submodules=all"]);
        let output = host.query(&command.args(options))?.success()?;
        let top = host.files.target(&git.directory)?.path;
        let mut status = Self::default();
        for entry in output.text.split_terminator('\0') {
            match entry.split_at_checked("XY ".len()) {
                Some(("?? " | "!! ", _)) => status.has_untracked = true,
                // Only a person stages a change.
                Some((code, path))
                    if code.starts_with(' ') && is_declared(git, host, &top, path)? =>
                {
                    status.declared.push(path.to_owned());
                }
                Some((_, path)) => status.changed.push(path.to_owned()),
                None => {}
            }
        }
        Ok(status)
    }
}

/// Lists the files that a commit starts to track, and whose whole content another resource declares.
pub(super) fn declared_among_new(git: &Git, host: &mut Host, commit: &str) -> Result<Vec<String>> {
    let options = ["-r", "-z", "--name-only", "--diff-filter=A", "HEAD", commit];
    let added = host.query(&git.inside(&["diff-tree"]).args(options))?.success()?.text;
    let top = host.files.target(&git.directory)?.path;
    let mut declared = Vec::new();
    for path in added.split_terminator('\0') {
        if is_declared(git, host, &top, path)? {
            declared.push(path.to_owned());
        }
    }
    Ok(declared)
}

fn is_declared(git: &Git, host: &mut Host, top: &Path, path: &str) -> Result<bool> {
    declared_edits::explain(host, &top.join(path), |host| {
        let command = git.inside(&["cat-file", "--filters", &format!("HEAD:{path}")]);
        Ok(host.query(&command)?.success()?.text)
    })
}
