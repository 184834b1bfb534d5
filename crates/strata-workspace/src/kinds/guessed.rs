//! [`GuessedKind`]: a kind of site that needs neither facts nor a site file.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_site::AnyFleet;

use super::{SiteKind, settings, stacks};
use crate::project::Revisions;
use crate::{Comparison, Options, Settings, Sides, TreeOptions, Workspace};

/// If a repository has several and no other site, the first is the one that commands mean.
pub(crate) const GUESSED_KINDS: [&dyn GuessedKind; 2] = [&stacks::Stacks, &settings::PlainSettings];

/// Beside another kind of site, the search for a first file goes only this deep, because every
/// command makes it. A deeper site is silently not found.
pub(crate) const DEPTH_BESIDE_SITE: usize = 5;

/// A kind whose own files define its hosts. The site file lists those, or else Strata guesses them.
///
/// A repository can have such a site beside another one.
pub(crate) trait GuessedKind: SiteKind {
    /// Returns the options for the site that the user has asked for by its [kind](TreeOptions::kind).
    fn open(&self, tree: &TreeOptions, settings: &Settings) -> Result<TreeOptions, Diagnostics>;

    /// Like [`Self::open`], where a search has found no Hiera tree.
    fn find(&self, tree: &TreeOptions, settings: &Settings) -> Option<TreeOptions>;

    /// Opens the site that the repository has beside another one, unless an option is only for that.
    fn open_beside(&self, first: &Workspace) -> Option<Workspace>;

    /// Opens such a site with the same options, if all the names are those of its hosts.
    fn open_for_names(
        &self,
        first: &Workspace,
        names: &[String],
    ) -> Option<Result<Workspace, Diagnostics>>;

    /// Refuses the options that would have no effect.
    fn check_options(&self, given: &Options) -> Result<(), Diagnostics>;

    /// Returns all hosts, and a note about what was guessed.
    fn hosts(&self, site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics>;

    /// Returns the error for a site without hosts.
    fn no_hosts(&self) -> Diagnostic;

    /// Lists the hosts that an editor needs for a file or a directory.
    fn hosts_around(&self, site: &Workspace, identity: &str) -> Result<Vec<Facts>, Diagnostics>;

    /// Whether a file that another site does not read may be one of this kind's data.
    fn may_read(&self, _file: &Path) -> bool {
        false
    }

    /// Compares exactly these hosts of the working tree, in their order.
    fn compare_revisions(
        &self,
        revisions: &Revisions,
        sides: &Sides,
        hosts: &Arc<[Facts]>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics>;

    /// Guesses the site at and below the directory of a new site file.
    fn draft(
        &self,
        settings: &Settings,
        is_beside_site: bool,
    ) -> Result<Option<Draft>, Diagnostics>;
}

/// A guess, for `strata init` to save.
pub(crate) struct Draft {
    /// For example "2 stacks of Terraform".
    pub description: String,
    /// The end of the site file.
    pub tables: String,
}

impl TreeOptions {
    /// The kind of the site that these options describe, if it is such a one.
    pub(crate) fn guessed_kind(&self) -> Option<&'static dyn GuessedKind> {
        GUESSED_KINDS.into_iter().find(|kind| kind.claims(self))
    }

    /// The kind that an option asks for.
    pub(crate) fn chosen_kind(&self) -> Result<Option<&'static dyn GuessedKind>, Diagnostics> {
        let of_flag = self.stacks.then(|| stacks::Stacks.name());
        let Some(name) = self.kind.or(of_flag) else { return Ok(None) };
        let kind = GUESSED_KINDS.into_iter().find(|kind| kind.name() == name);
        let unknown =
            || Diagnostic::error("usage", format!("no option selects a site of the kind `{name}`"));
        Ok(Some(kind.ok_or_else(unknown)?))
    }
}

impl Workspace {
    /// Whether the files of the site define its hosts, as they do stacks and environments.
    pub fn has_own_hosts(&self) -> bool {
        self.options.tree.guessed_kind().is_some()
    }

    /// Opens the first site of a repository, or the one whose hosts have all these names.
    pub fn with_hosts(
        settings: Settings,
        options: Options,
        names: &[String],
    ) -> Result<Self, Diagnostics> {
        let first = Self::with_settings(settings, options)?;
        if first.given.tree.chosen_kind()?.is_some() {
            return Ok(first);
        }
        let other = GUESSED_KINDS.iter().find_map(|kind| kind.open_for_names(&first, names));
        other.unwrap_or(Ok(first))
    }

    /// Lists this site, and then the others of its repository that the options do not rule out.
    pub fn sites(self) -> Vec<Self> {
        let mut sites = self.sites_beside();
        sites.insert(0, self);
        sites
    }

    /// Like [`Self::sites`], without this one.
    pub fn sites_beside(&self) -> Vec<Self> {
        if !matches!(self.given.tree.chosen_kind(), Ok(None)) {
            return Vec::new();
        }
        GUESSED_KINDS.iter().filter_map(|kind| kind.open_beside(self)).collect()
    }

    /// Names the [kind](TreeOptions::kind) of a further site, if that has a file among its data.
    pub fn kind_beside_for(&self, file: &Path) -> Option<&'static str> {
        let identity = self.files().identity(&file.slashed());
        let has_it = |kind: &&dyn GuessedKind| {
            let site = kind.may_read(file).then(|| kind.open_beside(self)).flatten();
            site.is_some_and(|it| {
                kind.hosts_around(&it, &identity).is_ok_and(|all| !all.is_empty())
            })
        };
        GUESSED_KINDS.into_iter().find(has_it).map(SiteKind::name)
    }
}
