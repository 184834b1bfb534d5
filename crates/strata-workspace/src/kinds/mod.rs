//! A repository is a list of sites, and each site is of one kind.
//!
//! A command asks each of [`Workspace::sites`] the same question, and the site's [`SiteKind`] answers it. A new kind
//! implements that trait. One that needs no site file also implements [`GuessedKind`], and has an entry in [`GUESSED_KINDS`].

mod guessed;
mod hiera;
mod literals;
mod project;
mod settings;
mod stacks;

use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report};
use strata_hiera::Facts;
use strata_site::diff::Diff;
use strata_site::secrets::Audience;
use strata_site::{AnyFleet, Selection};

use crate::lint::{LintOptions, Linted, LintedSite};
use crate::{Comparison, TreeOptions, Workspace};
pub(crate) use guessed::{DEPTH_BESIDE_SITE, Draft, GUESSED_KINDS, GuessedKind};

pub(crate) trait SiteKind {
    /// See [`Workspace::kind_name`].
    fn name(&self) -> &'static str;

    /// See [`Workspace::kind_title`].
    fn title(&self) -> &'static str;

    /// See [`Workspace::noun`].
    fn noun(&self) -> &'static str {
        "host"
    }

    /// Whether the options of a site describe one of this kind.
    fn claims(&self, tree: &TreeOptions) -> bool;

    /// Returns those of some real paths that a site may read. No other site is guessed from them.
    fn reads(&self, _site: &Workspace, _paths: &[PathBuf]) -> Vec<PathBuf> {
        Vec::new()
    }

    fn fleet(
        &self,
        site: &Workspace,
        hosts: &Arc<[Facts]>,
    ) -> Result<Box<dyn AnyFleet>, Diagnostics>;

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics>;

    /// The default compares two fleets.
    fn compare(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let is_wanted = |key: &str| request.wants(key);
        let is_data_only = request.is_data_only || request.keys.is_some();
        let keys = is_data_only.then_some(&is_wanted as &dyn Fn(&str) -> bool);
        let comparison = match request.between {
            Some(names) => site.diff_between(names, keys),
            None => site.diff_revisions(request.revisions, request.is_staged, keys),
        }?;
        Ok(SiteDiff::of(comparison, site, request))
    }
}

/// The arguments of `strata diff`.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct DiffRequest<'r> {
    /// Who reads the result.
    pub audience: Audience,
    /// As for git-diff(1): none, one revision, two, `A..B` or `A...B`.
    pub revisions: &'r [String],
    /// Whether the staged files take the place of the working tree.
    pub is_staged: bool,
    /// Two hosts or environments to compare instead of revisions.
    pub between: Option<[&'r str; 2]>,
    /// Whether to evaluate no code.
    pub is_data_only: bool,
    /// Selects the root keys to compare.
    pub keys: Option<&'r (dyn Fn(&str) -> bool + Sync)>,
    /// For a caller that checks whether its keys exist. A diff of stacks asks `keys` only about those that
    /// the change reaches. While this returns true, it also asks about the addresses of the other stacks.
    pub awaits_key: Option<&'r (dyn Fn() -> bool + Sync)>,
}

/// The diff of one site, ready to be shown.
#[non_exhaustive]
pub struct SiteDiff {
    /// See [`Workspace::kind_name`].
    pub kind: &'static str,
    /// The differences, without the secrets that their audience must not see.
    pub diff: Diff,
    /// Those of its hosts.
    pub names: Vec<String>,
    /// The names of the two sides, if they are one pair rather than many hosts.
    pub pair: Option<[String; 2]>,
    /// What there is to say besides the notes of the diff.
    pub notes: Vec<Diagnostic>,
    /// The messages from reading the inputs.
    pub warnings: Vec<Report>,
    /// The old and the new side, if they are fleets.
    pub fleets: Vec<Arc<dyn AnyFleet>>,
}

impl DiffRequest<'_> {
    /// Asks for all that the working tree changes since the last commit.
    pub const fn new(audience: Audience) -> Self {
        Self {
            audience,
            revisions: &[],
            is_staged: false,
            between: None,
            is_data_only: false,
            keys: None,
            awaits_key: None,
        }
    }

    pub(crate) fn wants(&self, key: &str) -> bool {
        self.keys.is_none_or(|is_wanted| is_wanted(key))
    }
}

impl SiteDiff {
    fn of(
        mut comparison: Comparison<dyn AnyFleet>,
        site: &Workspace,
        request: &DiffRequest<'_>,
    ) -> Self {
        if request.audience == Audience::Published {
            comparison.prepare_for_publishing(&site.settings);
        }
        let names = match &comparison.pair {
            Some([_, new]) => vec![new.clone()],
            None => comparison.fleets[1].names().into_iter().map(str::to_owned).collect(),
        };
        Self {
            pair: comparison.pair,
            warnings: site.take_warnings(),
            fleets: comparison.fleets.into(),
            ..Self::new(site.kind_name(), comparison.diff, names)
        }
    }

    const fn new(kind: &'static str, diff: Diff, names: Vec<String>) -> Self {
        Self {
            kind,
            diff,
            names,
            pair: None,
            notes: Vec::new(),
            warnings: Vec::new(),
            fleets: Vec::new(),
        }
    }
}

impl Workspace {
    /// Returns `hiera`, `project`, `stacks` or `settings`. For a further site, that is also its field in JSON and its option.
    pub fn kind_name(&self) -> &'static str {
        self.kind().name()
    }

    /// What a message calls the site, such as "the Terraform stacks".
    pub fn kind_title(&self) -> &'static str {
        self.kind().title()
    }

    /// What a message calls one of its hosts.
    pub fn noun(&self) -> &'static str {
        self.kind().noun()
    }

    /// Compares two states of any kind of site.
    pub fn review(&self, request: &DiffRequest<'_>) -> Result<SiteDiff, Diagnostics> {
        self.kind().compare(self, request)
    }

    /// Like [`Self::lint`], for any kind of site.
    pub fn check(&self, options: &LintOptions) -> Result<Linted<LintedSite>, Diagnostics> {
        self.kind().lint(self, options)
    }

    pub(crate) fn selection(&self) -> Result<Selection, Diagnostics> {
        Ok(self.options.select.compile(self.sources())?.with_noun(self.noun()))
    }

    pub(crate) fn kind(&self) -> &'static dyn SiteKind {
        let tree = &self.options.tree;
        match tree.guessed_kind() {
            Some(kind) => kind,
            None if project::Project.claims(tree) => &project::Project,
            None => &hiera::Hiera,
        }
    }
}
