//! Compares revisions, environments or hosts of a Hiera tree.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report};
use strata_files::OldAndNew;
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_kind_puppet::Fleet;
use strata_site::diff::{DiffPaths, Gap, Ledger, Progress};
use strata_site::{DEFAULT_ENVIRONMENT, HostId};
use strata_sources::{Revision, Version as GitVersion};
use strata_value::Map;

use super::{layout, moved};
use crate::compare::{Wanted, label_among, unlocated};
use crate::host_files::HostFiles;
use crate::hosts::{ListPair, environment_of, samples_of};
use crate::modules::{Modules, on_control_branch};
use crate::repository::revision_error;
use crate::sides::{HEAD, versions};
use crate::version::Version;
use crate::{Comparison, DiffRequest, TreeOptions, Workspace};

impl Workspace {
    pub(crate) fn revisions(
        &self,
        request: &DiffRequest<'_>,
        is_wanted: Wanted<'_>,
    ) -> Result<Comparison, Diagnostics> {
        let root = self.repository()?.root;
        let versions = versions(request.revisions, request.is_staged, &root)?;
        let site = self.hosts()?;
        // The samples come from both sides, because a file that is gone has hosts too.
        let has_samples = site.all.is_empty() && site.new.is_none() && request.hosts.is_none();
        let hosts = match request.hosts {
            Some(hosts) => Arc::clone(hosts),
            None if has_samples => self.hosts_of_samples(&site.samples)?,
            None => self.selected_hosts()?,
        };
        let mut module_path = Vec::new();
        for name in self.environments_of(&hosts) {
            let tree = self.version.tree(&self.options.tree, name.as_deref())?;
            module_path.extend_from_slice(&tree.layout().module_path);
        }
        let open = |[old, new]: [&Version; 2]| {
            let lists = if has_samples { self.list_pair(OldAndNew { old, new })? } else { None };
            let hosts = if let Some(lists) = &lists {
                lists.hosts.clone()
            } else if has_samples {
                let hosts = self.selected_samples(&samples_of(&[old, new], &self.options.tree)?)?;
                OldAndNew { old: Arc::clone(&hosts), new: hosts }
            } else {
                OldAndNew { old: Arc::clone(&hosts), new: Arc::clone(&hosts) }
            };
            let fleet = |version: &Version, hosts| {
                version.fleet(&version.own_options(&self.options.tree), hosts)
            };
            Ok(BothSides { fleets: [fleet(old, &hosts.old)?, fleet(new, &hosts.new)?], lists })
        };
        let revisions = TreeRevisions {
            module_path: &module_path,
            modules: &self.modules(),
            options: Some(&self.options.tree),
            host_files: &self.host_files()?,
            paths: request.paths,
            is_gate: request.is_gate,
            progress: request.progress,
            is_selection: hosts.len() < site.all.len(),
            open: &|versions| open(versions).map_err(unlocated),
        };
        let mut comparison =
            revisions.compare(&root, &versions, is_wanted).map_err(Report::into_diagnostics)?;
        if self.options.select.is_given() || site.new.is_some() {
            // They are probably for the other hosts.
            comparison.diff.unread.clear();
        }
        self.checked(comparison)
    }

    pub(crate) fn between(
        &self,
        names: [&str; 2],
        is_wanted: Wanted<'_>,
        paths: DiffPaths<'_>,
    ) -> Result<Comparison, Diagnostics> {
        let mut hosts: Arc<[_]> = self.read_hosts(self.own_environment())?.into();
        let samples = if hosts.is_empty() { self.samples()? } else { Vec::new() };
        let new = self.new_host(&hosts, &samples)?;
        if hosts.is_empty() {
            hosts = self.hosts_of_samples(&samples)?;
        }
        let hosts: Arc<[_]> = new.iter().chain(&*hosts).cloned().collect();
        if names.iter().all(|name| label_among(&hosts, name).is_none()) {
            let selected = match &new {
                Some(new) => [new.clone()].into(),
                None => self.selected(&hosts)?,
            };
            let [a, b] = names.map(|name| self.in_environment(name, &hosts, &selected));
            if a.is_ok() || b.is_ok() {
                let fleets = [a?, b?].map(Arc::new);
                let ledger = Ledger::of_hosts(&fleets[1].names()).only_at(paths);
                let diff = fleets[0].diff_in(&fleets[1], ledger, is_wanted);
                return self.checked(Comparison { diff, fleets, pair: None });
            }
        }
        let pair = self.pair(names, &hosts, new.is_some())?;
        let fleet = Arc::new(self.version.fleet(&self.options.tree, &pair)?);
        let diff = match is_wanted {
            Some(is_wanted) => fleet.diff_hosts_at([0, 1], is_wanted, paths),
            None => fleet.diff_catalogs_of_hosts([0, 1]),
        };
        let fleets = [Arc::clone(&fleet), fleet];
        self.checked(Comparison { diff, fleets, pair: Some(names.map(str::to_owned)) })
    }

    fn checked(&self, comparison: Comparison) -> Result<Comparison, Diagnostics> {
        let [old, new] = &comparison.fleets;
        layout::check_assumed(&self.options.tree, old.trees().chain(new.trees()))?;
        self.add_warnings(new.warnings());
        if new.has_samples() {
            self.note_samples(new)?;
        }
        Ok(comparison)
    }

    /// Puts the selected hosts into one environment. With one tree, the facts or the data must know it.
    fn in_environment(
        &self,
        name: &str,
        all: &[Facts],
        selected: &Arc<[Facts]>,
    ) -> Result<Fleet, Diagnostics> {
        let mut options = self.options.tree.clone();
        options.environment = Some(name.to_owned());
        let fleet = self.version.fleet(&options, selected)?;
        let is_of_hosts =
            name == DEFAULT_ENVIRONMENT || all.iter().any(|host| environment_of(host) == name);
        if options.has_environments() || is_of_hosts || fleet.has_environment_data() {
            return Ok(fleet);
        }
        let message = format!("the environment `{name}` has neither hosts nor data");
        let hint =
            "set `--environmentpath`; if environments are git branches, compare them as revisions";
        Err(Diagnostic::error("site-selection", message).hint(hint).into())
    }
}

type OpenBoth<'o> = dyn Fn([&Version; 2]) -> Result<BothSides, Report> + 'o;

/// Two revisions with their hosts.
pub(crate) struct BothSides {
    pub fleets: [Fleet; 2],
    /// It is set if each side has the hosts of its own list.
    pub lists: Option<ListPair>,
}

/// What a comparison of two revisions of a Hiera tree needs.
pub(crate) struct TreeRevisions<'r> {
    pub module_path: &'r [String],
    pub modules: &'r Modules,
    pub options: Option<&'r TreeOptions>,
    pub host_files: &'r HostFiles,
    pub paths: DiffPaths<'r>,
    pub is_gate: bool,
    pub progress: Option<&'r Progress>,
    /// Whether the site has further hosts.
    pub is_selection: bool,
    /// Gives both versions their hosts.
    pub open: &'r OpenBoth<'r>,
}

impl TreeRevisions<'_> {
    /// Compares two versions in the repository at `root`.
    pub(crate) fn compare(
        &self,
        root: &Path,
        versions: &[GitVersion; 2],
        is_wanted: Wanted<'_>,
    ) -> Result<Comparison, Report> {
        let (revisions, mut changes) = Revision::compare(root, versions, self.module_path)
            .map_err(|error| unlocated(revision_error(&error)))?;
        let revisions = revisions.map(Arc::new);
        let [old, new] = self.modules.beside_both(&revisions, &mut changes).map(Version::of);
        let BothSides { fleets, lists } = (self.open)([&old, &new])?;

        let mut ledger = Ledger::of_changes(&changes, &fleets[1].names())
            .only_at(self.paths)
            .for_gate(self.is_gate)
            .with_progress(self.progress);
        if self.is_selection {
            ledger.leave_out_hosts();
        }
        if let Some(lists) = lists {
            lists.enter_in(&mut ledger);
            // Those entries cover all that the file changes.
            if let Some(path) = &self.host_files.list {
                ledger.close_harmless(&path.slashed());
            }
        } else if self.host_files.has_listed_hosts {
            // The caller has chosen the hosts, from the list of the working tree.
            for id in 0..fleets[1].hosts().len() as HostId {
                ledger.set_listed_facts(id, OldAndNew::from_fn(|_| Some(Map::default())));
            }
        }
        self.host_files.account([&*old.files, &*new.files], &changes, &mut ledger);
        if let Some(options) = self.options {
            for trees in fleets[0].trees().zip(fleets[1].trees()) {
                for item in moved::between([&old, &new], trees.into(), options) {
                    ledger.add_gap(Gap::Layout, item);
                }
            }
        }
        // Both sides have the modules of the current branch, but r10k would give each its own.
        if versions.iter().any(may_be_other_branch) {
            for line in fleets.iter().flat_map(Fleet::trees).flat_map(on_control_branch) {
                ledger.add_gap(Gap::Puppetfile, line);
            }
        }
        let diff = fleets[0].review(&fleets[1], ledger, is_wanted);

        // If git failed, files only seemed missing or broken.
        if let Some(failure) = revisions.iter().find_map(|revision| revision.failure()) {
            return Err(unlocated(revision_error(failure)));
        }
        Ok(Comparison { diff, fleets: fleets.map(Arc::new), pair: None })
    }
}

/// Whether a version is named by something other than `HEAD` or the id of a commit.
fn may_be_other_branch(version: &GitVersion) -> bool {
    let GitVersion::Commit(name) = version else { return false };
    let start = name.split(['~', '^']).next().unwrap_or(name);
    let is_id = start.len() >= 7 && start.bytes().all(|it| it.is_ascii_hexdigit());
    start != HEAD && !is_id
}
