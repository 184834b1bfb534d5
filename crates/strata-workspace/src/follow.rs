//! Keeps the list of sites up to date, for a program that runs for long.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Report, SourceMap};
use strata_repository::Change;
use strata_repository::hosts::is_stream;

use crate::find::Broken;
use crate::{Options, Sites, Workspace, load_settings};

impl Sites {
    /// Returns the directory in which further sites may appear, unless the options leave no room for any.
    pub fn searched_directory(&self, options: &Options) -> Option<&Path> {
        // A pipe cannot be read again.
        let has_pipe = options.facts.as_deref().is_some_and(is_stream);
        if has_pipe || options.names_one_site() { None } else { Some(&self.scope) }
    }

    /// Tells each site about some changed files. After a change of the site file, each stays of its kind.
    pub fn apply(&mut self, saved: &BTreeSet<PathBuf>) -> Vec<Result<(), Report>> {
        let follow = |site: &mut Workspace| {
            let kind = site.kind_name();
            site.follow(saved.iter().cloned().map(Change::Saved), |settings, mut options| {
                if !options.names_one_site() {
                    options.tree.kind = Some(kind);
                }
                Ok(Workspace::find(&settings, &options)?.0)
            })
        };
        self.selected.iter_mut().map(follow).collect()
    }

    /// Looks for sites that were added or removed. Returns whether the list has changed.
    ///
    /// If so, all sites start afresh, because each leaves some files to the others.
    /// If the search fails, all sites stay, and report their own errors.
    pub fn search_again(&mut self, options: &Options) -> bool {
        if self.searched_directory(options).is_none() {
            return false;
        }
        let settings = load_settings(&self.settings.directory, &SourceMap::default());
        let Ok(found) = settings.and_then(|settings| Self::find(&settings, options)) else {
            return false;
        };
        let mut known = std::mem::replace(self, found).selected;
        // One site file that does not parse may stand for several known sites.
        let same_in_new = |old: &Workspace| self.selected.iter().position(|new| old.is_still(new));
        let mut positions: Vec<_> = known.iter().map(same_in_new).collect();
        positions.dedup();
        if positions.into_iter().eq((0..self.selected.len()).map(Some)) {
            self.selected = known;
            return false;
        }
        for new in std::mem::take(&mut self.selected) {
            // Such a site reports the error itself, above what it has read before.
            let kept: Vec<_> =
                known.extract_if(.., |old| new.is_broken() && old.is_still(&new)).collect();
            if kept.is_empty() {
                self.selected.push(new);
            }
            self.selected.extend(kept);
        }
        true
    }

    /// Returns the current state of all sites, which later changes leave alone.
    #[must_use]
    pub fn snapshot(&self) -> Self {
        self.copied(|site| Workspace(site.snapshot()))
    }

    /// Like [`Self::snapshot`], for one question. See [`OpenSite::apart`](strata_repository::OpenSite::apart).
    #[must_use]
    pub fn apart(&self) -> Self {
        self.copied(|site| Workspace(site.apart()))
    }

    fn copied(&self, copy: impl Fn(&Workspace) -> Workspace) -> Self {
        Self {
            selected: self.selected.iter().map(&copy).collect(),
            left_out: self.left_out.iter().map(&copy).collect(),
            scope: self.scope.clone(),
            settings: self.settings.clone(),
            narrowing: self.narrowing.clone(),
        }
    }
}

impl Workspace {
    fn is_broken(&self) -> bool {
        self.of_kind::<Broken>().is_some()
    }

    /// Whether a new search has found this site again. A site file that no longer parses has no kind.
    fn is_still(&self, found: &Self) -> bool {
        let has_same_kind = self.kind_name() == found.kind_name();
        let has_lost_kind = found.is_broken() && found.settings.file().is_none();
        let has_same_errors = || self.home().err() == found.home().err();
        self.label == found.label
            && if self.is_broken() { has_same_errors() } else { has_same_kind || has_lost_kind }
    }
}
