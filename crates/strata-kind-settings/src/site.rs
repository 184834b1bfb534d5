//! Plain settings as a site.
//!
//! Each environment is a host, and its files are its layers.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::path::{self, PathExt as _};
use strata_files::{Files, OldAndNew};
use strata_lookup::Facts;
use strata_repository::lint::{LintOptions, Linted, layers};
use strata_repository::{
    Description, DiffRequest, Draft, Editor, Follower, HostSource, LayerChecks, OpenSite, Sides,
    SiteDiff, SiteKind,
};
use strata_site::layers::{LayeredFleet, Reading};

use crate::conventions::helm::chart::{dependencies_of, files_of};
use crate::conventions::helm::{CHART_FILE, chart_of};
use crate::environments::{PlainSite, in_environment};
use crate::lint::{encrypted, lint_with};
use crate::parsed::ParsedFiles;
use crate::{ABOUT, files_of_environment};

impl SiteKind for PlainSite {
    fn description(&self) -> Description {
        Description {
            inputs: vec![self.directory().into()],
            checks: LayerChecks { check: crate::lint, is_own_code: is_of_chart, has_host_in },
            ..Description::of(ABOUT)
        }
    }

    fn home(&self) -> Result<PathBuf, Diagnostics> {
        Ok(if self.directory() == "." {
            PathBuf::new()
        } else {
            path::clean(self.directory()).into()
        })
    }

    fn compare_revisions(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let select = |all| {
            let hosts = in_environment(all, site.environment())?;
            Ok(site.selected(&hosts.into())?.to_vec())
        };
        let files = sides.files();
        let bases = OldAndNew { old: self.bases(&*files.old)?, new: self.bases(&*files.new)? };
        let notes = if self.tables.is_empty() {
            self.notes_on(&bases.new)
        } else {
            self.current_hosts(site.files())?.1
        };
        let result = self.compare(&site.settings, sides, &bases, &select, request)?;
        site.warn(notes);
        Ok(result)
    }

    fn layers(
        &self,
        _: &OpenSite,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Ok(crate::fleet_of(reading, hosts, self.tables.is_empty(), &mut ParsedFiles::default()))
    }

    fn lint(&self, site: &OpenSite, options: &LintOptions) -> Result<Linted, Diagnostics> {
        let is_narrowed = site.environment().is_some() || site.options.selects_hosts();
        let sops_files =
            if is_narrowed { Vec::new() } else { encrypted::files_in(self.directory()) };
        layers::lint(site, options, &|fleet, settings| lint_with(&sops_files, fleet, settings))
    }

    fn reads(&self, site: &OpenSite, paths: &[PathBuf]) -> Vec<PathBuf> {
        let Ok(hosts) = site.hosts() else { return Vec::new() };
        let names: BTreeSet<_> = hosts.all.iter().flat_map(files_of_environment).collect();
        let mut own: BTreeSet<_> = names.iter().map(|name| site.files().identity(name)).collect();
        for chart in names.iter().filter_map(|name| chart_of(name, site.files())) {
            let dependencies = dependencies_of(chart, site.files(), &SourceMap::default());
            let files = files_of(dependencies.as_deref().unwrap_or_default());
            own.extend(files.into_iter().map(|name| site.files().identity(name)));
        }
        let is_own = |path: &&PathBuf| own.contains(&site.files().identity(&path.slashed()));
        paths.iter().filter(is_own).cloned().collect()
    }

    fn draft(&self, _: &OpenSite) -> Result<Option<Draft>, Diagnostics> {
        if self.tables.is_empty() { self.tables_of_guess() } else { self.given_tables().map(Some) }
    }
}

impl HostSource for PlainSite {
    fn read_hosts(
        &self,
        site: &OpenSite,
        _: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let (mut hosts, notes) = self.current_hosts(site.files())?;
        hosts.extend(self.bases_named(site.environment(), site.files())?);
        let mut hosts = in_environment(hosts, site.environment())?;
        // A whole name gives one environment, so that a lookup prints one value. A diff keeps all.
        let has_whole_name = |host: &Facts| host.name.as_deref() == site.environment();
        if hosts.iter().any(has_whole_name) {
            hosts.retain(has_whole_name);
        }
        Ok((hosts, notes))
    }

    fn hosts_of_all_environments(
        &self,
        site: &OpenSite,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        if site.environment().is_none() {
            return Ok(None);
        }
        let (hosts, _) = self.hosts(site.files())?;
        Ok(Some(hosts))
    }

    fn hint_for_hosts(&self, _: &OpenSite) -> Result<String, Diagnostics> {
        let hint = if self.tables.is_empty() {
            "name the files of your settings, as in `strata init base.yaml '{environment}.yaml'`"
        } else {
            "check the `files` under `[[settings]]` in `strata.toml`"
        };
        Ok(hint.to_owned())
    }
}

impl Editor for PlainSite {
    /// Lists the environments that share a base with an environment that reads the file.
    fn hosts_around(
        &self,
        site: &OpenSite,
        path: &Path,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        let identity = site.files().identity(&path.slashed());
        let all = &site.hosts()?.all;
        let name = Path::new(&identity).file_name();
        // Compare the names first. Resolving a path is slow, and the site may have a thousand.
        let is_same_file = |file: &&str| {
            Path::new(file).file_name() == name && site.files().identity(file) == identity
        };
        let mut bases = BTreeSet::new();
        for host in all.iter() {
            let files = files_of_environment(host);
            if files.iter().any(is_same_file) {
                bases.extend(files.first().copied());
            }
        }
        let mut around = Vec::new();
        for host in all.iter() {
            if let Some(base) = files_of_environment(host).first()
                && bases.contains(base)
            {
                around.push(host.clone());
            }
        }
        Ok(Some(around))
    }
}

impl Follower for PlainSite {}

/// Whether a path is a template, the schema or the `Chart.yaml` of a chart.
fn is_of_chart(path: &Path) -> bool {
    const OF_CHART: [&str; 3] = ["templates", "values.schema.json", CHART_FILE];
    path.ancestors().any(|part| {
        OF_CHART.iter().any(|name| part.ends_with(name)) && part.with_file_name(CHART_FILE).exists()
    })
}

/// Whether the version `files` has an environment: it does not if it lacks the last layer, which the working tree has.
fn has_host_in(site: &OpenSite, host: &Facts, files: &dyn Files) -> bool {
    let own = files_of_environment(host).pop();
    own.is_none_or(|file| files.exists(file) || !site.files().exists(file))
}
