//! Compares two revisions of plain settings. Each has its own environments.
//!
//! A new environment is compared with those of its files that were there before, which is usually its base. So the
//! diff shows what it overrides. A retired one is only named.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::{self, PathExt as _};
use strata_files::{Changes, Files};
use strata_hiera::Facts;
use strata_site::diff::{Evidence, Gap, Kind, Ledger, is_document};
use strata_site::layered::{LayeredFleet, Reading, files_of_environment};
use strata_site::{AnyFleet, host_name};

use super::PlainSite;
use crate::hosts::natural_order;
use crate::repository::real;
use crate::{Comparison, Settings, Sides};

/// Says which environments to compare.
#[derive(Clone, Copy)]
pub(crate) enum Chosen<'c> {
    /// Those of the working tree, in this order.
    Exactly(&'c [Facts]),
    /// Selects among those of both revisions.
    By(&'c dyn Fn(Vec<Facts>) -> Result<Vec<Facts>, Diagnostics>),
}

/// One environment on both sides.
struct Pair {
    /// That of the new side, if it has one.
    host: Facts,
    /// `None` on the side that lacks it.
    files: [Option<Vec<String>>; 2],
}

impl PlainSite {
    pub(crate) fn compare(
        &self,
        settings: &Settings,
        sides: &Sides,
        chosen: Chosen<'_>,
        is_wanted: Option<&dyn Fn(&str) -> bool>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        let files = sides.files();
        let old = self.hosts_in(&*files[0], settings, &sides.changes)?;
        let new = self.hosts_in(&*files[1], settings, &sides.changes)?;
        let pairs = pairs(&old, &new, &files);
        let hosts = match chosen {
            Chosen::Exactly(hosts) => hosts.to_vec(),
            Chosen::By(select) => select(pairs.iter().map(|it| it.host.clone()).collect())?,
        };

        let index = Index::of(pairs.iter().map(|it| &it.host));
        let mut of_sides = [Vec::new(), Vec::new()];
        let mut one_sided = Vec::new();
        for (id, host) in (0..).zip(&hosts) {
            let pair = index.find(host).map(|at| &pairs[at]);
            let layers = match pair.map(|it| it.files.clone()) {
                Some([Some(old), Some(new)]) => [old, new],
                Some([None, Some(new)]) => {
                    one_sided.push((id, Kind::Added));
                    [new.iter().filter(|it| files[0].exists(it)).cloned().collect(), new]
                }
                Some(_) => {
                    one_sided.push((id, Kind::Removed));
                    Default::default()
                }
                None => Default::default(),
            };
            for (side, layers) in of_sides.iter_mut().zip(layers) {
                side.push(strata_site::layered::host_of_environment(host_name(host), &layers));
            }
        }
        let fleet = |side: usize| {
            let reading = Reading::new(Arc::clone(&files[side]), Arc::default());
            Arc::new(LayeredFleet::new(&self.project, &reading, &of_sides[side].as_slice().into()))
        };
        let [old, new] = [fleet(0), fleet(1)];

        let names: Vec<_> = hosts.iter().map(host_name).collect();
        let mut ledger = Ledger::of_changes(&sides.changes, &names);
        Account::new(&pairs, &files, &sides.changes).close_all(self, settings, &mut ledger);
        if let Chosen::Exactly(_) = chosen {
            for pair in pairs.iter().filter(|it| it.is_only_in_history()) {
                ledger.add_gap(Gap::NewHost, host_name(&pair.host));
            }
        }
        let diff = old.diff_environments(&new, &one_sided, ledger, is_wanted);
        sides.check()?;
        Ok(Comparison { diff, fleets: [old, new], pair: None })
    }

    /// Finds the environments of a revision, by its own site file if that lists any.
    fn hosts_in(
        &self,
        files: &dyn Files,
        settings: &Settings,
        changes: &Changes,
    ) -> Result<Vec<Facts>, Diagnostics> {
        let tables = settings.in_version(files).map(|it| it.environments).unwrap_or_default();
        if !tables.is_empty() {
            return Ok(Self { tables, ..self.clone() }.hosts(files)?.0);
        }
        // Both revisions take the files that git ignores from the disk, such as a developer's `config/local.json`.
        let is_in_revision = |file: &&str| {
            let is_ignored = |it: &String| Path::new(&files.identity(file)).starts_with(it);
            files.exists(file) && !changes.untracked.iter().any(is_ignored)
        };
        let (mut hosts, _) = self.hosts(files)?;
        hosts.retain(|host| files_of_environment(host).last().is_some_and(is_in_revision));
        Ok(hosts)
    }
}

/// Finds an environment of one side on the other.
///
/// Its name changes when a second base comes, from `live` to `config:live`. Its base and its short name stay.
struct Index<'h> {
    by_name: BTreeMap<&'h str, usize>,
    by_base: BTreeMap<(Option<&'h str>, Option<&'h str>), usize>,
}

impl<'h> Index<'h> {
    fn of(hosts: impl Iterator<Item = &'h Facts>) -> Self {
        let mut index = Self { by_name: BTreeMap::new(), by_base: BTreeMap::new() };
        for (at, host) in hosts.enumerate() {
            index.by_name.insert(host_name(host), at);
            index.by_base.insert(Self::base_and_name(host), at);
        }
        index
    }

    fn base_and_name(host: &Facts) -> (Option<&str>, Option<&str>) {
        (files_of_environment(host).first().copied(), host.environment.as_deref())
    }

    fn find(&self, host: &'h Facts) -> Option<usize> {
        let by_base = || self.by_base.get(&Self::base_and_name(host));
        self.by_name.get(host_name(host)).or_else(by_base).copied()
    }
}

/// Lists the environments of both sides by name.
fn pairs(old: &[Facts], new: &[Facts], files: &[Arc<dyn Files>; 2]) -> Vec<Pair> {
    let files_of =
        |host: &Facts| Some(files_of_environment(host).into_iter().map(String::from).collect());
    let mut pairs: Vec<_> =
        new.iter().map(|host| Pair { host: host.clone(), files: [None, files_of(host)] }).collect();
    let index = Index::of(new.iter());
    // Those that keep their name go first, so that no other takes their place.
    let (same_name, others): (Vec<_>, Vec<_>) =
        old.iter().partition(|host| index.by_name.contains_key(host_name(host)));
    for host in same_name.into_iter().chain(others) {
        match index.find(host).filter(|at| pairs[*at].files[0].is_none()) {
            Some(at) => pairs[at].files[0] = files_of(host),
            None => pairs.push(Pair { host: host.clone(), files: [files_of(host), None] }),
        }
    }

    // A file that no longer sets a key of its base is not guessed, but it is not gone either.
    for pair in &mut pairs {
        for (side, other) in [(0, 1), (1, 0)] {
            let has_all = |all: &Vec<String>| all.iter().all(|it| files[side].exists(it));
            if pair.files[side].is_none() {
                pair.files[side] = pair.files[other].clone().filter(has_all);
            }
        }
    }
    pairs.sort_by_cached_key(|pair| natural_order(host_name(&pair.host)));
    pairs
}

impl Pair {
    fn is_only_in_history(&self) -> bool {
        files_of_environment(&self.host).last().is_some_and(|it| !Path::new(it).exists())
    }
}

/// Says what each changed file is to the environments. All paths are identities, as in [`Changes`].
struct Account<'a> {
    files: &'a [Arc<dyn Files>; 2],
    changes: &'a Changes,
    /// Those of all environments, selected or not. A link counts both where it is and where it leads.
    layers: BTreeSet<String>,
}

impl<'a> Account<'a> {
    fn new(pairs: &[Pair], files: &'a [Arc<dyn Files>; 2], changes: &'a Changes) -> Self {
        let mut layers = BTreeSet::new();
        for (side, files) in files.iter().enumerate() {
            let all: BTreeSet<_> = pairs.iter().flat_map(|it| &it.files[side]).flatten().collect();
            for layer in all {
                let name = layer.rsplit('/').next().unwrap_or(layer);
                layers.insert(path::join(&files.identity(path::parent(layer)), name));
                layers.insert(files.identity(layer));
            }
        }
        Self { files, changes, layers }
    }

    fn close_all(&self, site: &PlainSite, settings: &Settings, ledger: &mut Ledger<'_>) {
        let site_file = settings.file().map(real);
        let top = real(site.directory());
        for name in ledger.open_paths() {
            let path = Path::new(name);
            if self.layers.contains(name) || site_file.as_deref() == Some(path) {
                ledger.close(name, Evidence::Compared);
            } else if is_document(path) {
                ledger.close(name, Evidence::NoInput);
            } else if self.is_in_chart(path, &top) {
                ledger.leave_open(name, Gap::Chart);
            } else {
                ledger.close(name, Evidence::NoInput);
            }
        }

        let root = Path::new(&self.changes.root);
        for layer in self.layers.iter().filter(|it| !Path::new(it).starts_with(root)) {
            ledger.add_gap(Gap::Untracked, layer);
        }
        // Without its files, nothing shows whether a submodule has settings.
        for submodule in self.changes.absent.iter().filter(|it| self.changes.changed.contains(it)) {
            if Path::new(submodule).starts_with(&top) {
                ledger.leave_open(submodule, Gap::Submodule);
            }
        }
    }

    /// A chart without environments counts too, because others may depend on it.
    fn is_in_chart(&self, path: &Path, top: &Path) -> bool {
        let is_chart = |directory: &Path| {
            self.files.iter().any(|files| files.exists(&directory.join("Chart.yaml").slashed()))
        };
        let mut above =
            path.ancestors().skip(1).take_while(|it| it.starts_with(&self.changes.root));
        above.any(|directory| {
            (directory.starts_with(top) || top.starts_with(directory)) && is_chart(directory)
        })
    }
}
