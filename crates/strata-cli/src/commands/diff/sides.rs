//! The old and the new side of a diff.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::path::PathExt as _;
use strata_files::{Changes, Files};
use strata_hiera::Facts;
use strata_site::diff::{Gap, Gaps};
use strata_site::{DEFAULT_ENVIRONMENT, Fleet, Selection, host_name};
use strata_sources::{Revision, Version};

use crate::fleet::{FleetOptions, disk, environment_of};
use crate::report::Report;
use crate::repository::{Repository, real, revision_error};
use crate::site::Site;
use crate::tree;

const HEAD: &str = "HEAD";

pub(super) struct Sides {
    pub(super) fleets: [Fleet; 2],
    /// Whether each side is one host.
    pub(super) is_pair: bool,
    /// What git knows, if the sides are revisions.
    pub(super) changes: Option<Changes>,
    /// The changes to the hosts themselves. Both sides have the hosts of the working tree.
    pub(super) gaps: Gaps,
    revisions: Vec<Arc<Revision>>,
}

impl Sides {
    pub(super) fn of_revisions(
        arguments: &[String],
        is_staged: bool,
        options: &FleetOptions,
        site: &Site,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let root = Repository::around(&tree::home(&options.tree)?, site)?.root;
        let versions = versions(revision_names(arguments, &root)?, is_staged)?;
        let (hosts, missing) = options.hosts_and_missing(report, sources)?;
        if hosts.is_empty() {
            return Err(options.no_hosts()?.into());
        }
        let hosts: Arc<[_]> = options.selected(hosts, sources)?.into();
        let module_path = options.module_path(&hosts)?;
        let (revisions, changes) =
            Revision::compare(&root, &versions, &module_path).map_err(|it| revision_error(&it))?;
        let revisions = revisions.map(Arc::new);
        let fleet =
            |at: usize| options.open(&hosts, &(Arc::clone(&revisions[at]) as Arc<dyn Files>));
        let fleets = [fleet(0)?, fleet(1)?];
        let gaps = gaps_of_hosts(&changes, options, &missing)?;
        Ok(Self {
            fleets,
            is_pair: false,
            changes: Some(changes),
            gaps,
            revisions: revisions.into(),
        })
    }

    /// The names mean environments if one of them is an environment, and neither is a host.
    pub(super) fn between(
        names: [&str; 2],
        options: &FleetOptions,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let hosts = options.read_hosts(options.own_environment(), report, sources)?;
        if hosts.is_empty() {
            return Err(options.no_hosts()?.into());
        }
        if !hosts.iter().any(|host| names.contains(&host_name(host))) {
            let selected = options.selected(hosts.clone(), sources)?.into();
            let [a, b] = names.map(|name| of_environment(name, &hosts, &selected, options));
            if a.is_ok() || b.is_ok() {
                return Ok(Self {
                    fleets: [a?, b?],
                    is_pair: false,
                    changes: None,
                    gaps: Gaps::new(),
                    revisions: Vec::new(),
                });
            }
        }
        let [a, b] = names.map(|name| of_host(name, &hosts, options));
        let fleets = [a?, b?];
        if options.select.is_given() {
            let message = "`--between` with two hosts takes no `--node` or `--where`";
            return Err(Diagnostic::error("usage", message).hint("remove the selection").into());
        }
        Ok(Self { fleets, is_pair: true, changes: None, gaps: Gaps::new(), revisions: Vec::new() })
    }

    /// Fails if git did. Files then seemed missing or broken.
    pub(super) fn check(&self) -> Result<(), Diagnostics> {
        self.revisions
            .iter()
            .find_map(|it| it.failure())
            .map_or(Ok(()), |it| Err(revision_error(it)))
    }
}

/// Names the changed facts files, and the `missing` environments that changed.
fn gaps_of_hosts(
    changes: &Changes,
    options: &FleetOptions,
    missing: &[String],
) -> Result<Gaps, Diagnostics> {
    let facts = real(options.facts.clone().map_or_else(|| options.default_facts(), Ok)?);
    let environments = options.tree.environments().map(real).unwrap_or_default();
    let mut gaps = Gaps::new();
    for path in changes.changed.iter().map(Path::new) {
        // A fresh export in the working tree is not part of the change.
        if path.starts_with(&facts) && !changes.has_working_tree {
            let name = path.strip_prefix(&changes.root).unwrap_or(path);
            gaps.entry(Gap::Facts).or_default().insert(name.slashed().into_owned());
        } else if let Some(name) = missing.iter().find(|it| path.starts_with(environments.join(it)))
        {
            gaps.entry(Gap::Environment).or_default().insert(name.clone());
        }
    }
    Ok(gaps)
}

fn versions(names: Vec<String>, is_staged: bool) -> Result<[Version; 2], Diagnostics> {
    let mut commits = names.into_iter().map(Version::Commit);
    let old = commits.next().unwrap_or_else(|| Version::Commit(HEAD.to_owned()));
    match commits.next() {
        Some(_) if is_staged => {
            let error = Diagnostic::error("usage", "`--staged` takes at most one revision");
            Err(error.hint("the staged files are the new side").into())
        }
        Some(new) => Ok([old, new]),
        None => Ok([old, if is_staged { Version::Staged } else { Version::Working }]),
    }
}

/// Returns the old revision, and the new one unless that is the working tree. See git-diff(1).
fn revision_names(arguments: &[String], root: &Path) -> Result<Vec<String>, Diagnostics> {
    let or_head = |name: &str| if name.is_empty() { HEAD } else { name }.to_owned();
    let [range] = arguments else { return Ok(arguments.to_vec()) };
    // This searches the messages of commits, which may have dots.
    if range.starts_with(":/") {
        return Ok(vec![range.clone()]);
    }
    if let Some((a, b)) = range.split_once("...") {
        let base = Revision::merge_base(root, &or_head(a), &or_head(b));
        return Ok(vec![base.map_err(|error| revision_error(&error))?, or_head(b)]);
    }
    Ok(range
        .split_once("..")
        .map_or_else(|| vec![range.clone()], |(a, b)| vec![or_head(a), or_head(b)]))
}

fn of_host(name: &str, hosts: &[Facts], options: &FleetOptions) -> Result<Fleet, Diagnostics> {
    let names: Vec<_> = hosts.iter().map(host_name).collect();
    // A host may have facts in several environments.
    let preferred = options.environment().unwrap_or(DEFAULT_ENVIRONMENT);
    let found = hosts
        .iter()
        .filter(|host| host_name(host) == name)
        .min_by_key(|host| environment_of(host) != preferred);
    let host = found.ok_or_else(|| {
        Selection::no_match(name, &names).note("`--between` takes two hosts or two environments")
    })?;
    options.open(&[host.clone()].into(), &disk())
}

/// Puts the selected hosts into one environment. With one tree, the facts or the data must know it.
fn of_environment(
    name: &str,
    all: &[Facts],
    selected: &Arc<[Facts]>,
    options: &FleetOptions,
) -> Result<Fleet, Diagnostics> {
    let mut options = options.clone();
    options.tree.environment = Some(name.to_owned());
    let fleet = options.open(selected, &disk())?;
    let is_of_hosts =
        name == DEFAULT_ENVIRONMENT || all.iter().any(|host| environment_of(host) == name);
    if options.tree.has_environments() || is_of_hosts || fleet.has_environment_data() {
        return Ok(fleet);
    }
    let message = format!("the environment `{name}` has neither hosts nor data");
    let hint =
        "set `--environmentpath`; if environments are git branches, compare them as revisions";
    Err(Diagnostic::error("site-selection", message).hint(hint).into())
}
