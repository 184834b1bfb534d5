//! The `git` type.
//!
//! A checkout has a detached `HEAD`, so no branch of a user is ever rewritten. A new one starts as an empty
//! repository in its place, and is then updated like any other. So a run that is killed between two commands
//! leaves a state from which the next one goes on.

mod local_work;
mod repository;
mod submodules;
mod update;

use std::path::PathBuf;

use super::path::{PathStep, in_the_way, missing_directories};
use super::{Desired, Refresh};
use crate::Outcome;
use crate::change::Change;
use crate::host::{Attributes, Entry, Host};
use crate::original::Original;
use crate::problem::{Problem, ProblemKind, Result};
use crate::schema::account::Database;
use crate::schema::git::Checkout;
use local_work::LocalWork;
use repository::{Git, WANTED, Wanted};
use update::Update;

const FORCE: &str = "save them elsewhere, or set `force = true` to discard them";

/// A checkout that has a commit.
struct Present {
    commit: String,
    origin: Option<String>,
}

impl Desired for Checkout {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let directory = host.files.target(&self.path)?;
        host.pending.require_known(&directory.path.join(".git"))?;
        let git = Git::new(self, host)?;
        let present =
            if self.has_repository(host, &directory)? { git.present(host)? } else { None };
        let has_same_origin =
            present.as_ref().is_some_and(|it| it.origin.as_ref() == Some(&self.url));
        let wanted =
            git.wanted(host, has_same_origin).map_err(|problem| unless_pending(host, problem))?;
        let change = match present {
            Some(present) => self.check_present(host, git, &present, wanted)?,
            None => self.check_new(host, git, &directory, wanted)?,
        };
        let original = Original::Lasting("Strata did not create it".to_owned());
        Ok(if change.steps.is_empty() { change } else { change.replacing([original]) })
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        if let Some([_, password]) = &self.login {
            host.secrets.add(password.reveal());
        }
        Ok(())
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }

    /// This tells a checkout around it that the submodule here has a resource of its own.
    fn paths_on(&self, _: &mut Host) -> Result<Vec<PathBuf>> {
        Ok(vec![self.path.join(".git")])
    }
}

impl Checkout {
    /// Fails for a directory that the resource must not take over.
    fn has_repository(&self, host: &mut Host, directory: &Entry) -> Result<bool> {
        if !directory.exists() {
            return Ok(false);
        }
        if !directory.is_directory() {
            return Err(in_the_way(directory, "a directory"));
        }
        directory.require_direct()?;
        let dot_git = host.files.target(&directory.path.join(".git"))?;
        // A repository can name programs to run, so its owner must be the one who runs git.
        let (uid, _) = self.owner(host)?;
        for entry in [directory, &dot_git] {
            if let Some(other) = entry.attributes().map(|it| it.uid).filter(|it| *it != uid) {
                let owner = host.account_name(Database::Users, other);
                let message = format!("`{}` belongs to {owner}", entry.path.display());
                return Err(Problem::new(message)
                    .help(format!("set `user = \"{owner}\"`, or change its owner")));
            }
        }
        Ok(dot_git.exists())
    }

    fn check_new(
        &self,
        host: &mut Host,
        git: Git,
        directory: &Entry,
        wanted: Wanted,
    ) -> Result<Change> {
        // The files may be those of a first checkout that has failed.
        if directory.exists() && git.commit(host, WANTED)?.is_none() {
            let is_expected =
                |it: &Entry| [".git", "lost+found"].iter().any(|name| it.path.ends_with(name));
            if !host.files.list(&directory.path)?.iter().all(is_expected) {
                let message = format!("`{}` has files, but no commit", self.path.display());
                return Err(Problem::new(message).help("move them away first, or use another path"));
            }
        }
        let mut change = Change::new(Outcome::Created).action(format!("{wanted} of {}", self.url));
        let (uid, gid) = self.owner(host)?;
        for (path, attributes) in missing_directories(host, &self.path)? {
            let is_own = path == directory.path && self.user.is_some();
            let attributes =
                if is_own { Attributes { uid, gid, ..attributes } } else { attributes };
            change = change.step(PathStep::CreateDirectory(path, attributes));
        }
        Ok(change.step(Update { git, wanted, is_new: true, discards: false }))
    }

    fn check_present(
        &self,
        host: &mut Host,
        git: Git,
        present: &Present,
        wanted: Wanted,
    ) -> Result<Change> {
        let leaves = Some(&*present.commit).filter(|it| *it != wanted.commit);
        let work = LocalWork::of(&git, host, leaves)?;
        let mut change = Change::new(Outcome::Changed);
        if let Some(commit) = leaves {
            change = change.action(format!("{commit:.7} -> {wanted}"));
        }
        for path in &work.stale_submodules {
            change = change.action(format!("checks out the submodule `{path}`"));
        }
        let moves = !change.actions.is_empty();
        match work.description() {
            Some(local) if self.force => change = change.action(format!("discards {local}")),
            Some(local) if moves && !host.options.only.is_empty() => {
                let help = "if another resource declares them, run without `--only`";
                return Err(Problem::new(format!("it has {local}")).help(help));
            }
            Some(local) if moves => return Err(Problem::new(format!("it has {local}")).help(FORCE)),
            Some(local) => {
                host.warn(format!("it has {local}, which stop the next update"));
            }
            None => {}
        }
        if moves && work.has_untracked && host.is_plan() {
            let effect = if self.force { "it replaces" } else { "the update stops at" };
            host.note(format!("{effect} an untracked file, if the commit has one of that name"));
        }
        change.is_bookkeeping = change.actions.is_empty();
        if present.origin.as_ref() != Some(&self.url) {
            // The old address may have a password.
            change = change.action(format!("origin becomes {}", self.url));
        }
        if change.actions.is_empty() {
            return Ok(Change::none());
        }
        Ok(change.step(Update { git, wanted, is_new: false, discards: self.force }))
    }

    /// Returns the ids of the user who runs git.
    fn owner(&self, host: &mut Host) -> Result<(u32, u32)> {
        let Some(name) = &self.user else {
            let own = Attributes::own(0);
            return Ok((own.uid, own.gid));
        };
        let user = host.require_account(Database::Users, name)?;
        Ok((user.id, user.primary_group))
    }
}

/// An earlier resource may bring the key, the address or the repository itself.
fn unless_pending(host: &Host, problem: Problem) -> Problem {
    if host.pending.change.is_some() && problem.kind == ProblemKind::Host {
        return problem.for_now();
    }
    problem
}
