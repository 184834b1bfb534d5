//! Fetches the commit that a lock file pins, or finds the one to pin.

use std::path::Path;

use strata_diagnostics::{Diagnostic, Severity, one_line};

use super::git::{Remote, Target};
use super::{Job, Servers};
use crate::{Cache, FETCH, Result, failure};

/// A repository whose commits go to the cache.
pub struct GitRepository<'r> {
    remote: Remote<'r>,
    url: &'r str,
    cache: &'r Cache,
}

impl<'r> GitRepository<'r> {
    /// Git runs in the directory `home`, whose settings may rewrite the address.
    pub fn new(url: &'r str, home: &'r Path, cache: &'r Cache, servers: &'r Servers) -> Self {
        cache.remove_abandoned();
        Self { remote: Remote::new(url, Job { home, cache, servers }), url, cache }
    }

    /// Fetches what a tag, a branch or an id stands for now, and returns the id of that commit.
    pub fn fetch(&self, name: &str) -> Result<String> {
        let commit = match Target::of(name, &self.remote.references()?) {
            Some(target) => self.remote.install(&target)?,
            None => None,
        };
        commit.ok_or_else(|| {
            let message = one_line(&format!("`{}` has no `{name}`", self.url));
            failure(message, "check the name of the tag, the branch or the commit")
        })
    }

    /// Fetches a commit by its full id, unless the cache has it.
    pub fn fetch_commit(&self, id: &str) -> Result<()> {
        let target = Target { name: id.to_owned(), commit: Some(id.to_owned()), is_pinned: true };
        if self.remote.install(&target)?.is_some() {
            return Ok(());
        }
        let message = format!("`{}` no longer has the commit {id:.7}", self.url);
        Err(failure(message, "to pin the present one, run `strata fetch modules --update`"))
    }

    /// Fetches the commit that is pinned for a name, and checks that the name still stands for it.
    ///
    /// A moved tag is an error. Any other difference is a message to show.
    pub fn fetch_pinned(&self, name: &str, pinned: &str) -> Result<Option<Diagnostic>> {
        let remark = if pinned.starts_with(&name.to_ascii_lowercase()) && name.len() >= 7 {
            None
        } else {
            self.compare(name, pinned)?
        };
        self.fetch_commit(pinned)?;
        Ok(remark)
    }

    fn compare(&self, name: &str, pinned: &str) -> Result<Option<Diagnostic>> {
        const UPDATE: &str = "`strata fetch modules --update`";
        let references = match self.remote.references() {
            Ok(references) => references,
            Err(error) if self.cache.tree(pinned).is_some() => {
                let warning = Diagnostic { severity: Severity::Warning, ..*error };
                let note = format!("the cache has the pinned commit, but `{name}` was not checked");
                return Ok(Some(warning.note(note)));
            }
            Err(error) => return Err(error),
        };
        let url = self.url;
        let Some(target) = Target::of(name, &references) else {
            let warning = Diagnostic::warning(FETCH, format!("`{url}` no longer has `{name}`"));
            return Ok(Some(warning.hint("the pinned commit may go too; name another `ref`")));
        };
        match target.commit {
            Some(now) if now != pinned && target.is_pinned => Err(failure(
                format!("the tag `{name}` of `{url}` has moved from {pinned:.7} to {now:.7}"),
                format!(
                    "if you trust the new commit, run {UPDATE}; otherwise write `ref={pinned}`"
                ),
            )),
            Some(now) if now != pinned => {
                let message =
                    format!("`{name}` of `{url}` is at {now:.7}, but stays at {pinned:.7}");
                Ok(Some(
                    Diagnostic::info(FETCH, message).hint(format!("to follow it, run {UPDATE}")),
                ))
            }
            _ => Ok(None),
        }
    }
}
