//! The environments of plain settings as a site. Their files are the layers of a fleet.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;
use strata_files::path::{self, PathExt as _};
use strata_hiera::Facts;
use strata_site::About;
use strata_site::layered::{ABOUT_SETTINGS, Project, files_of_environment};

use super::revisions::Chosen;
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

fn find(search: &Search<'_>, mut tree: TreeOptions) -> Result<Option<TreeOptions>, Diagnostics> {
    let tables = search.settings.environments.clone();
    if !tables.is_empty() {
        return Ok(Some(tree.with_site(PlainSite::new(search.settings.home(), tables))));
    }
    for directory in search.directories() {
        let mut site = PlainSite::new(&directory, Vec::new());
        let bases = site.own_bases(search)?;
        if bases.is_empty() {
            continue;
        }
        // The layers of a project often have such names, and mean something else.
        if search.earlier.is_empty() && tree.chosen_kind().is_none() && search.has_unnamed_project()
        {
            break;
        }
        tree.guess = site.description(&bases);
        return Ok(Some(tree.with_site(site)));
    }
    Ok(None)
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
        let select =
            |all| Ok(site.selected(&in_environment(all, site.environment())?.into())?.to_vec());
        let chosen = request.hosts.map_or(Chosen::By(&select), |hosts| Chosen::Exactly(hosts));
        let comparison = self.compare(&site.settings, &site.sides(request)?, chosen, keys)?;
        site.warn(self.hosts(site.files())?.1);
        Ok(SiteDiff::of(comparison, site, request))
    }

    fn project(&self) -> Option<&Project> {
        Some(&self.project)
    }

    fn own_hosts(&self, site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let (hosts, notes) = self.hosts(site.files())?;
        Ok((in_environment(hosts, site.environment())?, notes))
    }

    fn hint_for_hosts(&self, _: &Workspace) -> Result<String, Diagnostics> {
        Ok("check the `files` under `[[settings]]` in `strata.toml`".to_owned())
    }

    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let is_read = |path: &&PathBuf| matches!(self.hosts_around(site, path), Ok(Some(hosts)) if !hosts.is_empty());
        paths.iter().filter(is_read).cloned().collect()
    }

    fn draft(&self, _: &Workspace) -> Result<Option<Draft>, Diagnostics> {
        self.tables_of_guess()
    }

    /// These are all that share a base with one that reads the file.
    fn hosts_around(
        &self,
        site: &Workspace,
        path: &Path,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        let identity = site.files().identity(&path.slashed());
        let all = &site.hosts()?.all;
        let name = Path::new(&identity).file_name();
        // Resolving a path is slow, and the site may have a thousand.
        let is_it = |file: &&str| {
            Path::new(file).file_name() == name && site.files().identity(file) == identity
        };
        let readers = all.iter().map(files_of_environment).filter(|files| files.iter().any(is_it));
        let bases: BTreeSet<_> = readers.map(|files| files[0]).collect();
        let is_around =
            |host: &&Facts| files_of_environment(host).first().is_some_and(|it| bases.contains(it));
        Ok(Some(all.iter().filter(is_around).cloned().collect()))
    }
}
