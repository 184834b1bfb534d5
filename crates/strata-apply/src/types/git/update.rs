//! Brings a checkout to a commit.

use super::FORCE;
use super::repository::{Git, KNOWN_REFERENCES, Wanted};
use crate::change::Step;
use crate::host::Host;
use crate::problem::{Problem, Result};

const ALL_BRANCHES: &str = "+refs/heads/*:refs/remotes/origin/*";

pub(super) struct Update {
    pub git: Git,
    pub wanted: Wanted,
    pub is_new: bool,
    /// Whether local changes give way.
    pub discards: bool,
}

impl Step for Update {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let commit = &self.wanted.commit;
        // Until the checkout, the files are as they were.
        self.fetch(host).map_err(Problem::harmless)?;
        let mode = if self.discards { "--force" } else { "--no-overwrite-ignore" };
        self.run(host, &["checkout", "--quiet", "--detach", mode, commit, "--"]).map_err(
            |problem| {
                let problem =
                    Problem { message: format!("cannot check out {}", self.wanted), ..problem };
                if self.discards {
                    problem
                } else {
                    problem.help(format!("if files are in the way, {FORCE}"))
                }
            },
        )?;
        self.run(
            host,
            &["config", "--local", "--replace-all", "remote.origin.fetch", ALL_BRANCHES],
        )?;
        self.run(
            host,
            &["config", "--local", "--replace-all", "remote.origin.url", &self.git.checkout.url],
        )?;
        if host.files.target(&self.git.checkout.path.join(".gitmodules"))?.exists() {
            host.note("warning: its submodules are not checked out; declare a `git` for each");
        }
        Ok(())
    }

    fn assume(&self, host: &mut Host) {
        host.pending.may_change_anything();
        if let Ok(directory) = host.files.target(&self.git.checkout.path) {
            host.pending.may_change_inside(directory.path);
        }
    }
}

impl Update {
    fn fetch(&self, host: &Host) -> Result<()> {
        let Wanted { commit, name } = &self.wanted;
        if self.is_new {
            self.run(host, &["init", "--quiet"])?;
        } else {
            self.run(host, &["update-ref", &format!("{KNOWN_REFERENCES}/previous"), "HEAD"])?;
        }
        let url = &self.git.checkout.url;
        let fetch = |what: &[&str]| {
            let fetched =
                self.run(host, &[&["fetch", "--quiet", "--no-tags", "--", url], what].concat());
            fetched
                .map_err(|problem| Problem { message: format!("cannot fetch `{url}`"), ..problem })
        };
        let has_commit = || Ok(self.git.commit(host, commit)?.is_some());
        match name {
            Some(name) => match name.strip_prefix("refs/heads/") {
                Some(branch) => fetch(&[&format!("+{name}:refs/remotes/origin/{branch}")])?,
                None if name == "HEAD" => fetch(&[name])?,
                None if self.git.commit(host, name)?.as_ref() == Some(commit) => {}
                None => fetch(&[&format!("+{name}:{name}")])?,
            },
            None if has_commit()? => {}
            // Not every server gives out a commit by its id.
            None => {
                fetch(&[commit]).or_else(|_| fetch(&[ALL_BRANCHES, "refs/tags/*:refs/tags/*"]))?;
            }
        }
        if !has_commit()? {
            let problem = Problem::new(format!("`{url}` has no commit {commit:.7}"));
            return Err(
                problem.help("check `ref`; if it is a branch that was just rewritten, run again")
            );
        }
        self.run(host, &["update-ref", &format!("{KNOWN_REFERENCES}/wanted"), commit])
    }

    fn run(&self, host: &Host, arguments: &[&str]) -> Result<()> {
        host.run(&self.git.inside(arguments))?.success().map(drop)
    }
}
