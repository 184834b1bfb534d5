//! [`SiteKind`]: the questions that a kind answers about its site.

use std::any::Any;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{DecryptSops, Files, OldAndNew};
use strata_lookup::{Dialect, Facts};
use strata_site::layers::diff::diff_pair;
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::model::PlannedResources;
use strata_site::{About, AnyFleet, lint};

use crate::lint::{LintOptions, Linted};
use crate::lookup::{HostAnswers, LookupRequest};
use crate::{DiffRequest, Editor, Follower, HostSource, OpenSite, Settings, Sides, SiteDiff};

/// A site that was found. The defaults are for one whose fleet is a [`LayeredFleet`].
///
/// Each method gets the [`OpenSite`] that holds it, for the options, the files and the hosts.
pub trait SiteKind: HostSource + Editor + Follower + Any + Send + Sync {
    // What it consists of.

    /// Returns the facts about the site that stay the same until it is found again.
    fn description(&self) -> Description;

    /// The directory that has its facts and its tests.
    fn home(&self) -> Result<PathBuf, Diagnostics>;

    /// Returns where `facts` or `tests` is by default.
    fn beside(&self, name: &str) -> Result<PathBuf, Diagnostics> {
        Ok(self.home()?.join(name))
    }

    /// Lists the directories whose untracked entries are installed, and so belong to every revision.
    fn installed(&self, _site: &OpenSite) -> Vec<String> {
        Vec::new()
    }

    /// Selects the [real](crate::real) paths that the site may read. No later kind is guessed from them.
    fn reads(&self, _site: &OpenSite, _paths: &[PathBuf]) -> Vec<PathBuf> {
        Vec::new()
    }

    /// Describes a guess for a new site file in the site's directory.
    fn draft(&self, _site: &OpenSite) -> Result<Option<Draft>, Diagnostics> {
        Ok(None)
    }

    // What its hosts get.

    /// Reads the layers of some hosts.
    fn layers(
        &self,
        site: &OpenSite,
        _reading: &Reading,
        _hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Err(Diagnostic::error("usage", format!("{} has no layers", site.about().title)).into())
    }

    /// Returns the fleet of `hosts`, or of the selected hosts for `None`. With `sops`, it decrypts all that the user has a key for.
    fn fleet(
        &self,
        site: &OpenSite,
        hosts: Option<&Arc<[Facts]>>,
        sops: Option<&Arc<dyn DecryptSops>>,
    ) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        let hosts = hosts.cloned().map_or_else(|| site.real_hosts(), Ok)?;
        let reading = Reading { sops: sops.cloned(), ..site.reading() };
        Ok(Arc::new(site.checked_layers(&reading, &hosts)?))
    }

    /// Answers for one host.
    fn look_up(
        &self,
        site: &OpenSite,
        host: &Facts,
        request: &LookupRequest,
    ) -> Result<HostAnswers, Diagnostics> {
        site.look_up_in_layers(host, request)
    }

    /// Returns the function that lists the resources of a host's plan, if the kind has plans.
    fn planner(&self) -> Option<Planner> {
        None
    }

    /// The rules for dotted keys.
    fn dialect(&self) -> Dialect {
        Dialect::Hiera
    }

    // What a change does.

    /// Pairs the hosts of two revisions, compares them, and accounts for the changed files.
    fn compare_revisions(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics>;

    /// Compares the two hosts, environments or variable files that `--between` names.
    fn compare_between(
        &self,
        site: &OpenSite,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        site.compare_pair_with(names, request, diff_pair)
    }

    // What is wrong with it.

    fn lint(&self, site: &OpenSite, options: &LintOptions) -> Result<Linted, Diagnostics> {
        crate::lint::layers::lint(site, options, &site.description.checks.check)
    }
}

/// See [`SiteKind::planner`].
pub type Planner = fn(&OpenSite, &Facts) -> Result<PlannedResources, Diagnostics>;

/// The result of [`SiteKind::description`].
#[derive(Clone)]
pub struct Description {
    pub about: &'static About,
    /// The files and directories that the site reads, besides its home. The first is its main one.
    pub inputs: Vec<PathBuf>,
    pub checks: LayerChecks,
    /// Puts hosts into the environments that one of their facts names. With it, `--environment` only selects hosts.
    pub in_environments: Option<InEnvironments>,
}

type InEnvironments = fn(&Settings, &[Facts]) -> Vec<Facts>;

impl Description {
    /// For a site without inputs and checks.
    pub const fn of(about: &'static About) -> Self {
        let checks = LayerChecks::of(|_, _| lint::Report::default());
        Self { about, inputs: Vec::new(), checks, in_environments: None }
    }
}

/// How to lint and to fix the fleet from [`SiteKind::layers`].
#[derive(Clone, Copy)]
pub struct LayerChecks {
    pub check: fn(&LayeredFleet, &lint::Settings) -> lint::Report,
    /// Whether a [real](crate::real) path is code that gets the merged values, although lint may not read it.
    /// A key that only such files name can be fixed.
    pub is_own_code: fn(&Path) -> bool,
    /// Whether a host of the working tree also exists in another version of the files.
    pub has_host_in: fn(&OpenSite, &Facts, &dyn Files) -> bool,
}

impl LayerChecks {
    pub const fn of(check: fn(&LayeredFleet, &lint::Settings) -> lint::Report) -> Self {
        Self { check, is_own_code: |_| false, has_host_in: |_, _, _| true }
    }
}

/// A guess, for `strata init` to save.
pub struct Draft {
    /// For example "2 stacks of Terraform".
    pub description: String,
    /// Its part of the site file.
    pub tables: String,
    /// Whether that is the table `[site]`, of which a file has only one.
    pub is_main: bool,
}
