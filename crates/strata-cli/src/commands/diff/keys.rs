//! `--key`: selects the keys to compare, and notices a glob that matches none.

use std::sync::atomic::{AtomicBool, Ordering};

use globset::{Glob, GlobMatcher};
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_site::search::similar_key;
use strata_workspace::{DiffRequest, SiteDiff, Workspace};

use crate::report::one_line;

pub(super) struct KeyFilter<'k> {
    globs: Vec<KeyGlob<'k>>,
}

struct KeyGlob<'k> {
    matcher: &'k GlobMatcher,
    has_matched: AtomicBool,
}

pub(super) fn glob(text: &str) -> Result<GlobMatcher, String> {
    Glob::new(text).map(|glob| glob.compile_matcher()).map_err(|error| error.kind().to_string())
}

impl<'k> KeyFilter<'k> {
    pub(super) fn new(matchers: &'k [GlobMatcher]) -> Self {
        let glob = |matcher| KeyGlob { matcher, has_matched: AtomicBool::new(false) };
        Self { globs: matchers.iter().map(glob).collect() }
    }

    /// Compares only these keys, and notes which globs match. Without globs, it compares all.
    pub(super) fn review(
        &self,
        request: DiffRequest<'_>,
        site: &Workspace,
    ) -> Result<SiteDiff, Diagnostics> {
        let is_wanted = |key: &str| self.selects(key);
        let awaits_key = || self.has_unmatched();
        let mut request = request;
        if !self.globs.is_empty() {
            request.keys = Some(&is_wanted);
            request.awaits_key = Some(&awaits_key);
        }
        let result = site.review(&request)?;
        if self.has_unmatched() {
            // The diff has asked only about the keys that may differ.
            for key in keys_of(&result) {
                self.selects(key);
            }
        }
        Ok(result)
    }

    pub(super) fn has_unmatched(&self) -> bool {
        self.unmatched().next().is_some()
    }

    /// Takes over the matches in one site. Returns whether there are any, or no globs at all.
    pub(super) fn add_matches_of(&self, site: &Self) -> bool {
        for (own, other) in self.globs.iter().zip(&site.globs) {
            own.has_matched.fetch_or(other.has_matched.load(Ordering::Relaxed), Ordering::Relaxed);
        }
        self.globs.is_empty() || site.unmatched().count() < self.globs.len()
    }

    /// Fails for each glob that has matched no key. A job that guards a renamed key would pass forever.
    pub(super) fn require_matches(&self, results: &[&SiteDiff]) -> Result<(), Diagnostics> {
        let mut errors = Diagnostics::new();
        for glob in self.unmatched() {
            errors.push(no_key(
                glob.matcher.glob().glob(),
                results.iter().flat_map(|it| keys_of(it)),
            ));
        }
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    /// Whether to compare a key. It also notes that the key exists.
    fn selects(&self, key: &str) -> bool {
        let mut is_selected = false;
        for glob in self.globs.iter().filter(|glob| glob.selects(key)) {
            glob.has_matched.store(true, Ordering::Relaxed);
            is_selected = true;
        }
        is_selected
    }

    fn unmatched(&self) -> impl Iterator<Item = &KeyGlob<'k>> {
        self.globs.iter().filter(|glob| !glob.has_matched.load(Ordering::Relaxed))
    }
}

impl KeyGlob<'_> {
    /// A path such as `db.host` or `apps[web]` selects all of its root key, which is the least that a diff compares.
    /// An address such as `module.vpc` selects all below it.
    fn selects(&self, key: &str) -> bool {
        let text = self.matcher.glob().glob();
        self.matcher.is_match(key) || is_below(text, key) || is_below(key, text)
    }
}

fn is_below(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent).is_some_and(|rest| rest.starts_with(['.', '[']))
}

fn keys_of(result: &SiteDiff) -> Vec<&str> {
    result.fleets.iter().flat_map(|fleet| fleet.keys()).collect()
}

fn no_key<'k>(glob: &str, keys: impl Iterator<Item = &'k str> + Clone) -> Diagnostic {
    let hint = match similar_key(glob, keys) {
        Some(close) => format!("did you mean `{}`?", one_line(close)),
        None => "write a whole root key or address, with `*` for any characters".to_owned(),
    };
    Diagnostic::error("diff-no-key", format!("no key matches `{glob}`")).hint(hint)
}
