//! The environments of plain settings. Their files are the layers of a project.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path;
use strata_hiera::Facts;
use strata_site::layered::{self, files_of_environment};
use strata_site::{AnyFleet, host_name};

use super::project::Project;
use super::{DEPTH_BESIDE_SITE, DiffRequest, Draft, GuessedKind, SiteDiff, SiteKind};
use crate::lint::{LintOptions, Linted, LintedSite};
use crate::plain::{self, Chosen, PlainSite};
use crate::project::Revisions;
use crate::search::projects;
use crate::sides::versions;
use crate::{Comparison, Options, Settings, Sides, TreeOptions, Workspace, settings};

pub(super) struct PlainSettings;

impl SiteKind for PlainSettings {
    fn name(&self) -> &'static str {
        "settings"
    }

    fn title(&self) -> &'static str {
        "the plain settings"
    }

    fn noun(&self) -> &'static str {
        plain::NOUN
    }

    fn claims(&self, tree: &TreeOptions) -> bool {
        tree.plain_site.is_some()
    }

    fn fleet(
        &self,
        site: &Workspace,
        hosts: &Arc<[Facts]>,
    ) -> Result<Box<dyn AnyFleet>, Diagnostics> {
        Project.fleet(site, hosts)
    }

    fn lint(
        &self,
        site: &Workspace,
        options: &LintOptions,
    ) -> Result<Linted<LintedSite>, Diagnostics> {
        Project.lint(site, options)
    }

    fn compare(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let is_wanted = |key: &str| request.wants(key);
        if let Some(names) = request.between {
            return Ok(SiteDiff::of(site.diff_between(names, Some(&is_wanted))?, site, request));
        }
        let root = site.repository()?.root;
        let versions = versions(request.revisions, request.is_staged, &root)?;
        let select = |all| {
            let all = plain::in_environment(all, site.environment())?;
            Ok(site.selected(&all.into())?.to_vec())
        };
        let plain = plain_site(&site.options.tree);
        let sides = Sides::of_versions(&root, &versions)?;
        let comparison =
            plain.compare(&site.settings, &sides, Chosen::By(&select), Some(&is_wanted))?;
        site.warn(plain.hosts(site.files())?.1);
        Ok(SiteDiff::of(comparison, site, request))
    }
}

impl GuessedKind for PlainSettings {
    fn open(&self, tree: &TreeOptions, settings: &Settings) -> Result<TreeOptions, Diagnostics> {
        let mut options = Options::default();
        options.tree.cache.clone_from(&tree.cache);
        let first = Workspace::with_settings(settings.clone(), options).ok();
        let found = match first.filter(|it| it.has_site() && !self.claims(&it.options.tree)) {
            Some(first) => beside(&first),
            None => alone(settings),
        };
        let Some(site) = found else {
            let error = Diagnostic::error("usage", "there are no plain settings here");
            let hint =
                "list their files under `[[settings]]` in `strata.toml`, or remove `--settings`";
            return Err(error.hint(hint).into());
        };
        Ok(with_site(tree, site))
    }

    fn find(&self, tree: &TreeOptions, settings: &Settings) -> Option<TreeOptions> {
        // The layers of a project often have such names, and mean something else.
        let has_project = || !matches!(projects::below(&settings.directory), Ok(None));
        let site =
            alone(settings).filter(|_| !settings.environments.is_empty() || !has_project())?;
        Some(with_site(tree, site))
    }

    fn open_beside(&self, first: &Workspace) -> Option<Workspace> {
        if !first.has_site() || self.claims(&first.options.tree) || first.given.selects() {
            return None;
        }
        opened(first, beside(first)?, Options::default()).ok()
    }

    fn open_for_names(
        &self,
        first: &Workspace,
        names: &[String],
    ) -> Option<Result<Workspace, Diagnostics>> {
        // Hiera has hosts and environments with plain names too, and without facts it answers for any.
        let may_be = names.iter().all(|it| it.contains(':')) || first.has_stacks();
        if names.is_empty() || !may_be || !first.has_site() || self.claims(&first.options.tree) {
            return None;
        }
        let site = beside(first)?;
        let (hosts, _) = site.hosts(first.files()).ok()?;
        let is_own = |name: &String| hosts.iter().any(|it| host_name(it) == name);
        if !names.iter().all(is_own) || first.has_some_host(names) {
            return None;
        }
        Some(opened(first, site, first.given.clone()))
    }

    fn check_options(&self, given: &Options) -> Result<(), Diagnostics> {
        let Some(name) = given.for_facts_or_hiera().find(|it| *it != "--environment") else {
            return Ok(());
        };
        let error =
            Diagnostic::error("usage", format!("`{name}` does not apply to plain settings"));
        Err(error.hint("select an environment with `--environment`; it needs no facts").into())
    }

    fn hosts(&self, site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let (hosts, notes) = plain_site(&site.options.tree).hosts(site.files())?;
        Ok((plain::in_environment(hosts, site.environment())?, notes))
    }

    fn no_hosts(&self) -> Diagnostic {
        Diagnostic::error("site-no-facts", "found no environment")
            .hint("check the `files` under `[[settings]]` in `strata.toml`")
    }

    /// These are all that share a base with one that reads the file.
    fn hosts_around(&self, site: &Workspace, identity: &str) -> Result<Vec<Facts>, Diagnostics> {
        let all = &site.hosts()?.all;
        let name = Path::new(identity).file_name();
        // Resolving a path is slow, and the site may have a thousand.
        let is_it = |file: &&str| {
            Path::new(file).file_name() == name && site.files().identity(file) == identity
        };
        let readers = all.iter().map(files_of_environment).filter(|files| files.iter().any(is_it));
        let bases: BTreeSet<_> = readers.map(|files| files[0]).collect();
        let is_around =
            |host: &&Facts| files_of_environment(host).first().is_some_and(|it| bases.contains(it));
        Ok(all.iter().filter(is_around).cloned().collect())
    }

    fn may_read(&self, file: &Path) -> bool {
        plain::is_data_file(&file.to_string_lossy())
    }

    fn compare_revisions(
        &self,
        revisions: &Revisions,
        sides: &Sides,
        hosts: &Arc<[Facts]>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        let site = plain_site(&revisions.tree);
        site.compare(&revisions.settings, sides, Chosen::Exactly(hosts), is_wanted)
    }

    fn draft(&self, settings: &Settings, _: bool) -> Result<Option<Draft>, Diagnostics> {
        let Some(site) = PlainSite::find(settings, None, usize::MAX) else { return Ok(None) };
        let first = Workspace::with_settings(settings.clone(), Options::default()).ok();
        let site = match first.filter(|it| it.has_site() && !self.claims(&it.options.tree)) {
            Some(first) => apart_from_others(site, &first),
            None => Some(site),
        };
        site.map_or(Ok(None), |it| it.draft())
    }
}

fn alone(settings: &Settings) -> Option<PlainSite> {
    let top = settings::find(&settings.directory, ".git");
    PlainSite::find(settings, top.as_deref(), usize::MAX)
}

/// Looks no higher than the other site is.
fn beside(first: &Workspace) -> Option<PlainSite> {
    let site = PlainSite::find(&first.settings, first.home().ok().as_deref(), DEPTH_BESIDE_SITE)?;
    apart_from_others(site, first)
}

fn apart_from_others(site: PlainSite, first: &Workspace) -> Option<PlainSite> {
    // The notes of these workspaces are dropped with them. Those that the command asks have their own.
    let first =
        Workspace::with_settings(first.settings.clone(), first.given.without_selection()).ok()?;
    let stacks = first.stacks_beside();
    site.apart_from(&[Some(&first), stacks.as_ref()].into_iter().flatten().collect::<Vec<_>>())
}

fn opened(
    first: &Workspace,
    site: PlainSite,
    mut options: Options,
) -> Result<Workspace, Diagnostics> {
    PlainSettings.check_options(&options)?;
    options.tree.kind = Some(PlainSettings.name());
    let in_site = Options { tree: with_site(&options.tree, site), ..options.clone() };
    Ok(Workspace::with_options(first.settings.clone(), options, in_site))
}

fn with_site(tree: &TreeOptions, site: PlainSite) -> TreeOptions {
    let project = layered::Project::Settings(site.directory.clone());
    let home = if site.directory == "." { String::new() } else { path::clean(&site.directory) };
    TreeOptions { project: Some((project, home.into())), plain_site: Some(site), ..tree.clone() }
}

fn plain_site(tree: &TreeOptions) -> &PlainSite {
    tree.plain_site.as_ref().expect("this kind claims only plain settings")
}
