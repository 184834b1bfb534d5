//! [`SiteKind`]: the questions that a kind answers about its site.

use std::any::Any;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{DecryptSops, Files, OldAndNew};
use strata_lookup::{Dialect, Facts};
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::model::PlannedResource;
use strata_site::{About, AnyFleet, lint};

use crate::lint::{LintOptions, Linted};
use crate::lookup::{HostLookup, LookupOptions};
use crate::{DiffRequest, Editor, Follower, HostSource, OpenSite, Sides, SiteDiff};

/// A site that was found. The defaults are for one whose fleet is a [`LayeredFleet`].
///
/// Each method gets the [`OpenSite`] that holds it, for the options, the files and the hosts.
pub trait SiteKind: HostSource + Editor + Follower + Any + Send + Sync {
    // What it consists of.

    fn about(&self) -> &'static About;

    /// The directory that has its facts and its tests.
    fn home(&self) -> Result<PathBuf, Diagnostics>;

    /// Returns where `facts` or `tests` is by default.
    fn beside(&self, name: &str) -> Result<PathBuf, Diagnostics> {
        Ok(self.home()?.join(name))
    }

    /// Lists the files and directories that it reads, besides its home. The first is its main one.
    fn inputs(&self) -> Vec<PathBuf> {
        Vec::new()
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
        _site: &OpenSite,
        _reading: &Reading,
        _hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Err(Diagnostic::error("usage", format!("{} has no layers", self.about().title)).into())
    }

    fn fleet_of(
        &self,
        site: &OpenSite,
        hosts: &Arc<[Facts]>,
    ) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        Ok(Arc::new(site.checked_layers(&site.reading(), hosts)?))
    }

    /// Like [`Self::fleet_of`], with the plain text of the values that the user has a key for.
    fn decrypted_fleet_of(
        &self,
        site: &OpenSite,
        hosts: &Arc<[Facts]>,
        sops: &Arc<dyn DecryptSops>,
    ) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        let reading = Reading { sops: Some(Arc::clone(sops)), ..site.reading() };
        Ok(Arc::new(site.checked_layers(&reading, hosts)?))
    }

    /// Returns the fleet of the selected hosts.
    fn fleet(&self, site: &OpenSite) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        self.fleet_of(site, &site.real_hosts()?)
    }

    /// Calls `ask` with one host.
    fn look_up(
        &self,
        site: &OpenSite,
        host: &Facts,
        options: LookupOptions,
        ask: &mut dyn FnMut(&dyn HostLookup),
    ) -> Result<(), Diagnostics> {
        ask(&site.layers_of_one(host.clone(), options.sops)?);
        Ok(())
    }

    /// Lists the resources that a plan of a host would have, if the kind [has plans](About::has_plans).
    fn planned_resources(
        &self,
        _site: &OpenSite,
        _host: &Facts,
    ) -> Result<Vec<PlannedResource>, Diagnostics> {
        Ok(Vec::new())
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
        site.compare_layers_of(names, request)
    }

    // What is wrong with it.

    fn lint(&self, site: &OpenSite, options: &LintOptions) -> Result<Linted, Diagnostics> {
        crate::lint::layers::lint(site, options, &|fleet, settings| {
            self.lint_layers(fleet, settings)
        })
    }

    /// Checks the values in a fleet from [`Self::layers`].
    fn lint_layers(&self, _fleet: &LayeredFleet, _settings: &lint::Settings) -> lint::Report {
        lint::Report::default()
    }

    /// Whether a [real](crate::real) path is code that gets the merged values, although lint may not read it.
    /// A key that only such files name can be fixed.
    fn is_own_code(&self, _path: &Path) -> bool {
        false
    }

    /// Whether another version of the files has a host of the working tree.
    fn has_host_in(&self, _site: &OpenSite, _host: &Facts, _files: &dyn Files) -> bool {
        true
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
