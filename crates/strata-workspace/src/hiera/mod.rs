//! A Hiera tree, with any Puppet code beside it. Its state is in the [`TreeOptions`].

mod dialect;
mod draft;
pub(crate) mod layout;
mod lookup;
mod moved;
mod revisions;
mod search;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_kind_puppet::Fleet;
use strata_site::{About, AnyFleet};

use crate::compare::Wanted;
use crate::kinds::{Draft, Kind, SiteKind};
use crate::lint::{LintOptions, Linted, LintedSite};
use crate::lookup::{HostLookup, LookupOptions};
use crate::{DiffRequest, SiteDiff, TreeOptions, Workspace, real};
pub(crate) use dialect::GuessedDialect;
pub(crate) use revisions::{BothSides, TreeRevisions};
pub(crate) use search::{Found, nothing_to_describe};

pub(crate) const KIND: Kind = Kind {
    about: Fleet::ABOUT,
    signs: "`hiera.yaml` or Puppet code",
    options: "--assume-missing --basemodulepath --classified --codedir --confdir --config --datadir \
        --dialect --environment --environmentpath --fact --facts --global-config --like --manifest \
        --modulepath --scope",
    instead_of_options: "remove it",
    is_guessed: true,
    find: search::find,
};

/// If no kind finds a site, this is Puppet code further down, or a tree whose questions say that there is nothing.
pub(crate) const LAST_RESORT: Kind = Kind { find: search::find_anything, ..KIND };

#[derive(Debug)]
pub(crate) struct Hiera;

impl SiteKind for Hiera {
    fn about(&self) -> &'static About {
        Fleet::ABOUT
    }

    fn home(&self, tree: &TreeOptions) -> Result<PathBuf, Diagnostics> {
        layout::home(tree)
    }

    fn compare_revisions(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        Ok(SiteDiff::of(site.revisions(request, keys)?.into_any(), site, request))
    }

    fn compare_hosts(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        names: [&str; 2],
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        Ok(SiteDiff::of(site.between(names, keys, request.paths)?.into_any(), site, request))
    }

    fn hint_for_hosts(&self, site: &Workspace) -> Result<String, Diagnostics> {
        let fetch = if site.is_own_module() { "" } else { "run `strata fetch hosts`, or " };
        site.hint_for_facts(&format!("{fetch}save `facter --json`"))
    }

    fn fleet(
        &self,
        site: &Workspace,
        hosts: &Arc<[Facts]>,
    ) -> Result<Box<dyn AnyFleet>, Diagnostics> {
        Ok(Box::new(site.noted_fleet(hosts)?))
    }

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics> {
        site.lint_tree(options).map(Linted::into_any)
    }

    fn look_up(
        &self,
        site: &Workspace,
        host: &Facts,
        options: LookupOptions,
        ask: &mut dyn FnMut(&dyn HostLookup),
    ) -> Result<(), Diagnostics> {
        ask(&lookup::HieraSite::open(site, host, options)?.host(host.clone()));
        Ok(())
    }

    /// A tree reads the files that some level can name, and all in its environments and its modules.
    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let mut own = Vec::from_iter(site.options.tree.environments().map(real));
        if let Ok(tree) = site.version.tree(&site.options.tree, None) {
            own.extend(strata_kind_puppet::module_directories(&tree).into_values().map(real));
            own.extend(tree.layout().environment.iter().chain(&tree.layout().global).map(real));
        }
        let is_read = |path: &&PathBuf| {
            own.iter().any(|it| path.starts_with(it))
                || site.site().is_ok_and(|it| !it.paths_of(&path.slashed()).is_empty())
        };
        paths.iter().filter(is_read).cloned().collect()
    }

    fn draft(&self, site: &Workspace) -> Result<Option<Draft>, Diagnostics> {
        draft::of(site)
    }

    fn fleet_around(&self, site: &Workspace, _: &Path) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        Ok(site.fleet()?)
    }

    fn findings_in(&self, site: &Workspace, path: &Path) -> Result<Vec<Diagnostic>, Diagnostics> {
        if site.host_list_path().is_some_and(|list| real(list) == real(path)) {
            return Ok(site.host_list(&site.version).err().into_iter().flatten().collect());
        }
        let identity = site.files().identity(&path.slashed());
        let settings = &site.settings.lint;
        let tree = site.site()?;
        let of_data = tree.paths_of(&identity).first().copied();
        Ok(match of_data.or_else(|| Some(tree.code_index().place_of(&identity)?.path)) {
            Some(name) => tree.lint_file(name, settings),
            None if identity.ends_with("/hiera.yaml") => {
                site.only_in(path, tree.lint(settings).findings)
            }
            None => Vec::new(),
        })
    }
}
