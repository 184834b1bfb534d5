//! Registers plain settings as a kind of site: how to find one, and how it answers the questions of
//! a workspace.
//!
//! Each environment is a host, and its files are its layers.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::{self, PathExt as _};
use strata_hiera::Facts;
use strata_kind_settings::{ABOUT as ABOUT_SETTINGS, files_of_environment};
use strata_site::About;
use strata_site::layers::{LayeredFleet, Reading};

use super::guess::Base;
use super::revisions::EnvironmentChoice;
use super::{PlainSite, in_environment};
use crate::compare::Wanted;
use crate::kinds::{Draft, Kind, Search, SiteKind};
use crate::{DiffRequest, SiteDiff, TreeOptions, Workspace};

pub(crate) const KIND: Kind = Kind {
    about: ABOUT_SETTINGS,
    signs: "`values.yaml` or `config/default.yaml` with files for environments",
    options: "--environment",
    instead_of_options: "select an environment with `--environment`; it needs no facts",
    is_guessed: true,
    find,
};

/// Finds a site: the environments that the site file lists, or else the first directory with a guess.
fn find(search: &Search<'_>, mut tree: TreeOptions) -> Result<Option<TreeOptions>, Diagnostics> {
    let tables = search.settings.environments.clone();
    if !tables.is_empty() {
        return Ok(Some(tree.with_site(PlainSite::new(search.settings.home(), tables))));
    }
    let mut found = None;
    for directory in search.directories() {
        let mut site = PlainSite::new(&directory, Vec::new());
        let bases = site.claim_bases(search)?;
        if bases.iter().any(Base::is_complete) {
            found = Some((site, bases));
            break;
        }
        // The missing base or environments may be further up, so the search goes on.
        if found.is_none() && !bases.is_empty() {
            found = Some((site, bases));
        }
    }
    let Some((site, bases)) = found else { return Ok(None) };
    // The layers of a project often have such names, and mean something else.
    if search.earlier.is_empty() && tree.chosen_kind().is_none() && search.has_unnamed_project() {
        return Ok(None);
    }
    tree.guess = site.description(&bases);
    Ok(Some(tree.with_site(site)))
}

impl SiteKind for PlainSite {
    fn about(&self) -> &'static About {
        ABOUT_SETTINGS
    }

    fn home(&self, _: &TreeOptions) -> Result<PathBuf, Diagnostics> {
        Ok(if self.directory() == "." {
            PathBuf::new()
        } else {
            path::clean(self.directory()).into()
        })
    }

    fn compare_revisions(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let select = |all| {
            let hosts = in_environment(all, site.environment())?;
            Ok(site.selected(&hosts.into())?.to_vec())
        };
        let (all, notes) = self.current_hosts(site.files())?;
        let choice = match request.hosts {
            Some(chosen) => EnvironmentChoice::Exactly { chosen, all: &all },
            None => EnvironmentChoice::By(&select),
        };
        let comparison =
            self.compare(&site.settings, &site.sides(request)?, choice, keys, request.paths)?;
        site.warn(notes);
        Ok(SiteDiff::of(comparison, site, request))
    }

    fn layers(
        &self,
        _: &Workspace,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Ok(strata_kind_settings::fleet_of(reading, hosts))
    }

    fn lint_layers(
        &self,
        fleet: &LayeredFleet,
        settings: &strata_site::lint::Settings,
    ) -> strata_site::lint::Report {
        strata_kind_settings::lint(fleet, settings)
    }

    fn inputs(&self) -> Vec<PathBuf> {
        vec![self.directory().into()]
    }

    fn own_hosts(&self, site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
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
        site: &Workspace,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        if site.environment().is_none() {
            return Ok(None);
        }
        let (hosts, _) = self.hosts(site.files())?;
        Ok(Some(hosts))
    }

    fn hint_for_hosts(&self, _: &Workspace) -> Result<String, Diagnostics> {
        Ok("check the `files` under `[[settings]]` in `strata.toml`".to_owned())
    }

    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let mut read = Vec::new();
        for path in paths {
            if let Ok(Some(hosts)) = self.hosts_around(site, path)
                && !hosts.is_empty()
            {
                read.push(path.clone());
            }
        }
        read
    }

    fn draft(&self, _: &Workspace) -> Result<Option<Draft>, Diagnostics> {
        if self.tables.is_empty() { self.tables_of_guess() } else { self.given_tables().map(Some) }
    }

    /// Lists the environments that share a base with an environment that reads the file.
    fn hosts_around(
        &self,
        site: &Workspace,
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
