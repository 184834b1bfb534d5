//! `--key` and `--path`: select the keys to compare, and notice a selector that matches none.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use globset::GlobMatcher;
use strata_diagnostics::{Diagnostic, Diagnostics, one_line};
use strata_repository::{DiffRequest, SiteDiff};
use strata_site::search::similar_key;
use strata_site::{AnyFleet, State};
use strata_value::written_path::WrittenPath;

use super::Keys;
use crate::Workspace;

pub(super) struct KeyFilter<'k> {
    selectors: Vec<KeySelector<'k>>,
}

struct KeySelector<'k> {
    pattern: KeyPattern<'k>,
    has_matched: AtomicBool,
}

#[derive(Clone, Copy)]
enum KeyPattern<'k> {
    Glob(&'k GlobMatcher),
    Path(&'k WrittenPath),
}

impl<'k> KeyFilter<'k> {
    pub(super) fn new(Keys { globs, paths }: Keys<'k>) -> Self {
        let patterns = globs.iter().map(KeyPattern::Glob).chain(paths.iter().map(KeyPattern::Path));
        let selector = |pattern| KeySelector { pattern, has_matched: AtomicBool::new(false) };
        Self { selectors: patterns.map(selector).collect() }
    }

    /// Compares only these keys, and notes which selectors match. Without any, it compares all.
    pub(super) fn diff(
        &self,
        request: DiffRequest<'_>,
        site: &Workspace,
    ) -> Result<SiteDiff, Diagnostics> {
        let has_addresses = site.about().variable_prefix.is_some();
        let is_wanted = |key: &str| self.selects(key, has_addresses);
        let awaits_key = || self.has_unmatched();
        let mut request = request;
        if !self.selectors.is_empty() {
            request.keys = Some(&is_wanted);
            request.awaits_key = Some(&awaits_key);
        }
        let result = site.diff(&request)?;
        if self.has_unmatched() {
            // The diff has asked only about the keys that may differ.
            for key in keys_of(&result) {
                self.selects(key, has_addresses);
            }
        }
        for selector in &self.selectors {
            if let KeyPattern::Path(path) = selector.pattern
                && leads_nowhere(path, site, &result)
            {
                selector.has_matched.store(false, Ordering::Relaxed);
            }
        }
        Ok(result)
    }

    pub(super) fn has_unmatched(&self) -> bool {
        self.unmatched().next().is_some()
    }

    /// Takes over the matches in one site. Returns whether there are any, or no selectors at all.
    pub(super) fn add_matches_of(&self, site: &Self) -> bool {
        for (own, other) in self.selectors.iter().zip(&site.selectors) {
            own.has_matched.fetch_or(other.has_matched.load(Ordering::Relaxed), Ordering::Relaxed);
        }
        self.selectors.is_empty() || site.unmatched().count() < self.selectors.len()
    }

    /// Returns an error for each selector that has matched no key. A job that guards a renamed key would pass forever.
    pub(super) fn errors_of_unmatched(&self, results: &[&SiteDiff]) -> Diagnostics {
        let mut errors = Diagnostics::new();
        for selector in self.unmatched() {
            let keys = results.iter().flat_map(|result| keys_of(result));
            errors.push(selector.pattern.no_match(keys));
        }
        errors
    }

    /// Points to `--path` for each `--key` that is a path into a key of the result.
    pub(super) fn widened_in(&self, result: &SiteDiff) -> Vec<Diagnostic> {
        let groups = result.diff.groups.iter().chain(&result.diff.resources);
        let changes = groups.flat_map(|group| &group.changes);
        let mut notes = Vec::new();
        for selector in &self.selectors {
            let KeyPattern::Glob(glob) = selector.pattern else { continue };
            let text = glob.glob().glob();
            let mut keys = changes.clone().map(|change| change.edit.key.as_str());
            if let Some(key) = keys.find(|key| is_below(text, key) && !glob.is_match(key)) {
                let message = one_line(&format!("`--key {text}` compares all of `{key}`"));
                let hint = "to compare only that value, use `--path` instead";
                notes.push(Diagnostic::warning("diff-whole-key", message).hint(hint));
            }
        }
        notes
    }

    /// Whether to compare a key. It also notes that the key exists.
    fn selects(&self, key: &str, has_addresses: bool) -> bool {
        let mut is_selected = false;
        for selector in &self.selectors {
            if selector.pattern.selects(key, has_addresses) {
                selector.has_matched.store(true, Ordering::Relaxed);
                is_selected = true;
            }
        }
        is_selected
    }

    fn unmatched(&self) -> impl Iterator<Item = &KeySelector<'k>> {
        self.selectors.iter().filter(|selector| !selector.has_matched.load(Ordering::Relaxed))
    }
}

impl KeyPattern<'_> {
    /// A path such as `db.host` or `apps[web]` selects its root key. An address such as `module.vpc` selects all below it.
    fn selects(self, key: &str, has_addresses: bool) -> bool {
        match self {
            Self::Glob(glob) => {
                let text = glob.glob().glob();
                glob.is_match(key) || is_below(text, key) || is_below(key, text)
            }
            Self::Path(path) => {
                path.below(key).is_some() || has_addresses && is_below(key, path.as_str())
            }
        }
    }

    fn no_match<'r>(self, mut keys: impl Iterator<Item = &'r str> + Clone) -> Diagnostic {
        let (message, name, advice) = match self {
            Self::Glob(glob) => (
                format!("no key matches `{}`", glob.glob()),
                glob.glob().glob(),
                "write a whole root key or address, with `*` for any characters",
            ),
            Self::Path(path) => (
                format!("neither side has a value at `{path}`"),
                path.steps()[0].key().unwrap_or_default(),
                "`strata search` finds a path by any of its names",
            ),
        };
        let hint = match similar_key(name, keys.clone()) {
            Some(close) if !keys.any(|key| key == name) => {
                format!("did you mean `{}`?", one_line(close))
            }
            _ => advice.to_owned(),
        };
        Diagnostic::error("diff-no-key", message).hint(hint)
    }
}

/// Whether a path starts with a key of the data, but no host has anything at its end.
fn leads_nowhere(path: &WrittenPath, site: &Workspace, result: &SiteDiff) -> bool {
    let mut fleets: Vec<_> = result.fleets.iter().flatten().cloned().collect();
    if fleets.is_empty() && result.diff.is_empty() {
        // A diff of stacks keeps no sides. It shows nothing, so the working tree stands for both.
        fleets.extend(site.fleet().ok());
    }
    let has_root = |fleet: &Arc<dyn AnyFleet>| {
        fleet.typed_key(path.as_str()).is_ok_and(|key| fleet.has_root_of(&key))
    };
    let lacks_path = |fleet: &Arc<dyn AnyFleet>| {
        let Ok(key) = fleet.typed_key(path.as_str()) else { return false };
        let rows = fleet.rows(&key, None, None).unwrap_or_default();
        rows.iter().all(|row| row.state == State::Missing)
    };
    fleets.iter().any(has_root) && fleets.iter().all(lacks_path)
}

fn is_below(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent).is_some_and(|rest| rest.starts_with(['.', '[']))
}

fn keys_of(result: &SiteDiff) -> Vec<&str> {
    result.fleets.iter().flatten().flat_map(|fleet| fleet.keys()).collect()
}
