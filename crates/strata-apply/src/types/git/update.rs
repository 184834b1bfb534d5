//! Brings a checkout and its submodules to a commit.
//!
//! A new submodule is cloned last. If that fails, declared files have the commit's content until a
//! run succeeds. A submodule that a commit drops stays on the disk, as with git.

use super::FORCE;
use super::local_work::{Status, declared_among_new};
use super::repository::{Git, PREVIOUS, WANTED, Wanted, literal};
use super::submodules::Submodule;
use crate::change::Step;
use crate::host::Host;
use crate::original::tree;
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
        let top = host.files.target(&self.git.directory)?.path;
        tree::writing(host, &[top], |host| self.update(host))
    }

    fn assume(&self, host: &mut Host) {
        host.pending.may_change_anything();
        if let Ok(directory) = host.files.target(&self.git.directory) {
            host.pending.may_change_inside(directory.path);
        }
    }
}

impl Update {
    fn update(&self, host: &mut Host) -> Result<()> {
        // Until the checkout, the files are as they were.
        self.prepare(host).map_err(Problem::harmless)?;
        // A first checkout replaces the files of an earlier try.
        let checked_out =
            self.git.check_out(host, &self.wanted.commit, self.discards || self.is_new);
        checked_out.map_err(|problem| self.failed(&self.wanted.to_string(), problem))?;
        self.update_submodules(host, &self.git)
    }

    /// The remote is set before any file is written, because Git LFS finds its server there.
    fn prepare(&self, host: &Host) -> Result<()> {
        let Self { git, wanted, .. } = self;
        if self.is_new {
            git.run(host, &["init", "--quiet"])?;
            self.set_remote(host)?;
        } else {
            git.run(host, &["update-ref", PREVIOUS, "HEAD"])?;
        }
        git.fetch(host, &git.checkout.url, wanted, self.is_new)?;
        if !self.is_new {
            git.fetch_submodules(host, &wanted.commit)?;
            // A new address comes only now. Otherwise the tags of the old one would pass for its own.
            self.set_remote(host)?;
        }
        git.run(host, &["update-ref", WANTED, &wanted.commit])
    }

    fn set_remote(&self, host: &Host) -> Result<()> {
        for (name, value) in [("fetch", ALL_BRANCHES), ("url", &self.git.checkout.url)] {
            let name = format!("remote.origin.{name}");
            self.git.run(host, &["config", "--local", "--replace-all", &name, value])?;
        }
        Ok(())
    }

    /// The length of a path bounds the recursion.
    fn update_submodules(&self, host: &mut Host, parent: &Git) -> Result<()> {
        for submodule in parent.submodules(host)? {
            let updated = self.update_submodule(host, parent, &submodule);
            let name = format!("the submodule `{}`", submodule.path);
            updated.map_err(|problem| self.failed(&name, problem))?;
            self.update_submodules(host, &submodule.git)?;
        }
        Ok(())
    }

    fn update_submodule(&self, host: &mut Host, parent: &Git, submodule: &Submodule) -> Result<()> {
        let Submodule { path, commit, git } = submodule;
        let path = literal(path);
        parent.run(host, &["submodule", "--quiet", "sync", "--", &path])?;
        if submodule.present(host)?.is_some() {
            // `git submodule update` would overwrite ignored files.
            git.fetch(host, "origin", &Wanted { commit: commit.clone(), name: None }, false)?;
            git.check_out(host, commit, self.discards)?;
        } else {
            let options = ["--init", "--checkout", "--force", "--", &path];
            parent.run(host, &[&["submodule", "--quiet", "update"], &options[..]].concat())?;
        }
        git.run(host, &["update-ref", WANTED, commit])
    }

    fn failed(&self, subject: &str, problem: Problem) -> Problem {
        let problem = Problem { message: format!("cannot check out {subject}"), ..problem };
        if self.discards || self.is_new {
            return problem;
        }
        problem.help(format!("if files are in the way, {FORCE}"))
    }
}

impl Git {
    /// Gets the branches and their tags, as a clone has them, unless what is wanted is there already.
    fn fetch(&self, host: &Host, remote: &str, wanted: &Wanted, is_new: bool) -> Result<()> {
        let Wanted { commit, name } = wanted;
        let has = |name: &str| Ok(self.commit(host, name)?.as_ref() == Some(commit));
        let is_branch = |name: &str| name.starts_with("refs/heads/");
        let name = name.as_deref();
        if !is_new
            && name != Some("HEAD")
            && !name.is_some_and(is_branch)
            && has(name.unwrap_or(commit))?
        {
            return Ok(());
        }
        let fetch = |options: &[&str], what: &str| {
            let start = ["fetch", "--quiet", "--no-recurse-submodules"];
            let fetched = self.run(host, &[&start, options, &["--", remote, what]].concat());
            fetched.map_err(|it| Problem { message: format!("cannot fetch `{remote}`"), ..it })
        };
        // Pruning lets the branch `release/2` take the place of `release`. `--tags` would fail for a tag that has moved.
        fetch(if is_new { &["--prune", "--tags"] } else { &["--prune"] }, ALL_BRANCHES)?;
        match name {
            Some(name) if name != "HEAD" && !is_branch(name) && !has(name)? => {
                fetch(&[], &format!("+{name}:{name}"))?;
            }
            _ if has(commit)? => {}
            // Not every server gives out a commit by its id.
            _ => fetch(&[], name.unwrap_or(commit))
                .or_else(|_| fetch(&[], "refs/tags/*:refs/tags/*"))?,
        }
        if !has(commit)? {
            let problem = Problem::new(format!("`{remote}` has no commit {commit:.7}"));
            return Err(
                problem.help("check `ref`; if it is a branch that was just rewritten, run again")
            );
        }
        Ok(())
    }

    /// Gets the commits that the present submodules have in `commit`, so that a server that is down stops the update
    /// before it writes a file. The length of a path bounds the recursion.
    fn fetch_submodules(&self, host: &Host, commit: &str) -> Result<()> {
        let submodules = self.submodules(host)?;
        // The old addresses may no longer work.
        if submodules.is_empty()
            || !self.differing(host, commit, &[".gitmodules".to_owned()], "ADMT")?.is_empty()
        {
            return Ok(());
        }
        for submodule in submodules {
            let entry = self.inside(&["ls-tree", commit, "--", &submodule.path]);
            let entry = host.query(&entry)?.success()?.text;
            if let [_, "commit", next, ..] = entry.split([' ', '\t']).collect::<Vec<_>>()[..]
                && submodule.present(host)?.is_some()
            {
                let wanted = Wanted { commit: next.to_owned(), name: None };
                submodule.git.fetch(host, "origin", &wanted, false).map_err(|problem| Problem {
                    message: format!("cannot fetch the submodule `{}`", submodule.path),
                    ..problem
                })?;
                submodule.git.fetch_submodules(host, next)?;
            }
        }
        Ok(())
    }

    /// Git leaves a file alone if the index already has its new version. That gets a file with declared edits
    /// past the check for local changes. It keeps these edits if git refuses for another reason.
    fn check_out(&self, host: &mut Host, commit: &str, discards: bool) -> Result<()> {
        let mode = if discards { "--force" } else { "--no-overwrite-ignore" };
        let checkout =
            ["checkout", "--quiet", "--no-recurse-submodules", "--detach", mode, commit, "--"];
        if discards {
            return self.run(host, &checkout);
        }
        let mut declared = Status::of(self, host)?.declared;
        declared.extend(declared_among_new(self, host, commit)?);
        let differing = self.differing(host, commit, &declared, "ADMT")?;
        let replaced = self.differing(host, commit, &differing, "AMT")?;
        self.run_on(host, &["reset", "--quiet", commit], &differing)?;
        if let Err(problem) = self.run(host, &checkout) {
            self.run_on(host, &["reset", "--quiet", "HEAD"], &differing)?;
            return Err(problem);
        }
        self.run_on(host, &["checkout", "--quiet"], &replaced)
    }

    /// Lists those of some files that are different in a commit. `filter` is as for git-diff(1).
    fn differing(
        &self,
        host: &Host,
        commit: &str,
        paths: &[String],
        filter: &str,
    ) -> Result<Vec<String>> {
        if paths.is_empty() {
            return Ok(Vec::new());
        }
        let filter = format!("--diff-filter={filter}");
        let command =
            self.inside(&["diff-tree", "-r", "-z", "--name-only", &filter, "HEAD", commit, "--"]);
        let output = host.query(&command.args(paths.iter().map(|it| literal(it))))?.success()?;
        Ok(output.text.split_terminator('\0').map(str::to_owned).collect())
    }

    /// Without any path, the command would be about all.
    fn run_on(&self, host: &Host, arguments: &[&str], paths: &[String]) -> Result<()> {
        if paths.is_empty() {
            return Ok(());
        }
        let command = self.inside(arguments).args(["--"]).args(paths.iter().map(|it| literal(it)));
        host.run(&command)?.success().map(drop)
    }

    fn run(&self, host: &Host, arguments: &[&str]) -> Result<()> {
        host.run(&self.inside(arguments))?.success().map(drop)
    }
}
