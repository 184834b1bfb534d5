//! The old and the new side of a diff.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::Files;
use strata_hiera::Facts;
use strata_site::{DEFAULT_ENVIRONMENT, Fleet, Selection, host_name};
use strata_sources::Revision;

use crate::fleet::{FleetOptions, disk, environment_of};
use crate::report::Report;
use crate::repository::{Repository, revision_error};
use crate::site::Site;
use crate::tree;

const HEAD: &str = "HEAD";

pub(super) struct Sides {
    pub(super) fleets: [Fleet; 2],
    /// Whether each side is one host.
    pub(super) is_pair: bool,
    revisions: Vec<Arc<Revision>>,
}

impl Sides {
    pub(super) fn of_revisions(
        arguments: &[String],
        options: &FleetOptions,
        site: &Site,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let root = Repository::around(&tree::home(&options.tree)?, site)?.root;
        let names = revision_names(arguments, &root)?;
        let hosts: Arc<[_]> =
            options.selected(options.some_hosts(report, sources)?, sources)?.into();
        let module_path = options.module_path(&hosts)?;
        let open = |name: &String| Revision::open(&root, name, &module_path).map(Arc::new);
        let revisions = names.iter().map(open).collect::<Result<Vec<_>, _>>();
        let revisions = revisions.map_err(|error| revision_error(&error))?;
        let fleet = |at: usize| {
            let files = revisions.get(at).map_or_else(disk, |it| Arc::clone(it) as Arc<dyn Files>);
            options.open(&hosts, &files)
        };
        Ok(Self { fleets: [fleet(0)?, fleet(1)?], is_pair: false, revisions })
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
                return Ok(Self { fleets: [a?, b?], is_pair: false, revisions: Vec::new() });
            }
        }
        let [a, b] = names.map(|name| of_host(name, &hosts, options));
        let fleets = [a?, b?];
        if options.select.is_given() {
            let message = "`--between` with two hosts takes no `--node` or `--where`";
            return Err(Diagnostic::error("usage", message).hint("remove the selection").into());
        }
        Ok(Self { fleets, is_pair: true, revisions: Vec::new() })
    }

    /// Fails if git did. Files then seemed missing or broken.
    pub(super) fn check(&self) -> Result<(), Diagnostics> {
        self.revisions
            .iter()
            .find_map(|it| it.failure())
            .map_or(Ok(()), |it| Err(revision_error(it)))
    }
}

/// Returns the old revision, and the new one unless that is the working tree. See git-diff(1).
fn revision_names(arguments: &[String], root: &Path) -> Result<Vec<String>, Diagnostics> {
    let or_head = |name: &str| if name.is_empty() { HEAD } else { name }.to_owned();
    let [range] = arguments else {
        return Ok(if arguments.is_empty() { vec![HEAD.to_owned()] } else { arguments.to_vec() });
    };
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
