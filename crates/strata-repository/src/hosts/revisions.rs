//! Gives each revision its own hosts, if their facts are in git.
//!
//! A comparison needs the same hosts in the same order on both sides. So each side gets the hosts of both, with its
//! own facts for them, and the ledger learns which side really has a host.
//!
//! If a revision has no facts, both sides take the hosts of the working tree. The first export of facts adds no
//! host: it only describes those that were there.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::{DiffSide, Files, OldAndNew};
use strata_lookup::Facts;
use strata_site::diff::{Evidence, Ledger, is_document};
use strata_site::model::sample::known::with_value;
use strata_site::{AnyFleet, HostId, host_name};
use strata_value::{Key, Map};

use super::new_host::merged;
use super::{FactsFiles, Place, natural_order};
use crate::{OpenSite, Sides, real};

/// The selected hosts of two revisions.
pub struct RevisionHosts {
    pub hosts: OldAndNew<Arc<[Facts]>>,
    /// Where the facts of each side are.
    pub files: OldAndNew<Arc<dyn Files>>,
    /// The hosts whose facts differ. For a new or a retired host, the value is the only side that has it.
    differing: BTreeMap<HostId, Option<DiffSide>>,
    /// The changed files of facts.
    changed: Vec<String>,
}

/// A host on each side that has it.
type Pair = OldAndNew<Option<Facts>>;

/// The name of a host for sorting, and its environment if that tells it from another host.
type Identity = (Vec<u8>, Option<String>);

impl OpenSite {
    /// Reads and pairs the hosts of both sides. Returns `None` if the hosts of the working tree stand for both.
    pub fn hosts_of_revisions(&self, sides: &Sides) -> Result<Option<RevisionHosts>, Diagnostics> {
        let working = self.hosts()?;
        let facts = real(self.facts_path()?);
        let mut changed = sides.changes.changed.clone();
        changed.retain(|path| {
            sides.is_reached(Path::new(path), &facts) && !is_document(Path::new(path))
        });
        let is_as_on_disk = changed.is_empty() && sides.changes.has_working_tree;
        let is_in_git = facts.starts_with(&sides.changes.root);
        if working.all.is_empty() || working.new.is_some() || is_as_on_disk || !is_in_git {
            return Ok(None);
        }

        let files = sides.files();
        let changed_paths: BTreeSet<_> = changed.iter().map(PathBuf::from).collect();
        let of_new = FactsFiles::default();
        let (new, known) = if sides.changes.has_working_tree {
            (Some(Arc::clone(&working.all)), &self.facts_files)
        } else {
            (self.hosts_in(&of_new, &*files.new), &of_new)
        };
        let old = self.hosts_in(&known.without(&changed_paths), &*files.old);
        let (Some(old), Some(new)) = (old, new) else { return Ok(None) };
        let all = OldAndNew { old: &old[..], new: &new[..] };
        let identity = self.identity_among(all);
        let mut pairs: BTreeMap<Identity, Pair> = BTreeMap::new();
        for side in DiffSide::BOTH {
            for host in all[side] {
                pairs.entry(identity(host)).or_default()[side] = Some(host.clone());
            }
        }

        let pairs: Vec<_> = pairs.into_values().collect();
        let selected = self.selected_on_either_side(&hosts_of(&pairs))?;
        let pairs: Vec<_> = selected.into_iter().map(|position| pairs[position].clone()).collect();
        let mut differing = BTreeMap::new();
        for (host, pair) in (0..).zip(&pairs).filter(|(_, pair)| differs(pair)) {
            let only_side = DiffSide::BOTH.into_iter().find(|side| pair[side.other()].is_none());
            differing.insert(host, only_side);
        }
        Ok(Some(RevisionHosts { hosts: hosts_of(&pairs), files, differing, changed }))
    }

    /// Gives some hosts the facts that they had in a revision, and leaves out those that it lacks.
    pub fn hosts_as_in(&self, files: &dyn Files, hosts: &[Facts]) -> Vec<Facts> {
        if hosts.is_empty() {
            return Vec::new();
        }
        let Some(own) = self.hosts_in(&FactsFiles::default(), files) else { return hosts.to_vec() };
        let identity = self.identity_among(OldAndNew { old: &own, new: hosts });
        let own: BTreeMap<_, _> = own.iter().map(|host| (identity(host), host)).collect();
        hosts.iter().filter_map(|host| own.get(&identity(host)).copied().cloned()).collect()
    }

    /// Returns the positions of the selected hosts. Either side counts, because `--where` may read a fact that changes.
    pub fn selected_on_either_side(
        &self,
        hosts: &OldAndNew<Arc<[Facts]>>,
    ) -> Result<BTreeSet<usize>, Diagnostics> {
        if !self.options.select.is_given() {
            return Ok((0..hosts.new.len()).collect());
        }
        let selection = self.selection()?;
        let old = selection.of(&hosts.old, self.default_environment());
        match (old, selection.of(&hosts.new, self.default_environment())) {
            (Err(_), Err(errors)) => Err(errors),
            (old, new) => Ok(old.into_iter().chain(new).flatten().collect()),
        }
    }

    /// Reads the hosts of a revision, if it has any. Broken facts count as none, so that their repair can be compared.
    fn hosts_in(&self, known: &FactsFiles, files: &dyn Files) -> Option<Arc<[Facts]>> {
        let environment = self.own_environment();
        let (hosts, messages) =
            self.saved_hosts_in(known, Place::Version(files), environment).ok()?;
        let (hosts, _) = self.finished(hosts, messages, environment).ok()?;
        let hosts = self.kind.usable_hosts(self, hosts).ok()?.all;
        if hosts.is_empty() { None } else { Some(hosts) }
    }

    /// Returns the function by which the hosts of two sides are paired.
    ///
    /// The environment counts if two hosts share a name, or if each environment has its own Hiera tree. A pair must
    /// read one tree, so a host that moves is retired in one environment and new in another.
    fn identity_among(&self, hosts: OldAndNew<&[Facts]>) -> impl Fn(&Facts) -> Identity + use<> {
        let has_twins =
            hosts.iter().any(|all| all.windows(2).any(|pair| pair[0].name == pair[1].name));
        let needs_environment = has_twins || self.options.tree.has_environments();
        move |host| {
            let environment = needs_environment.then(|| super::environment_of(host).to_owned());
            (natural_order(host_name(host)), environment)
        }
    }
}

impl RevisionHosts {
    /// Closes the changed files of facts, and tells the ledger which hosts are new, retired or have other facts.
    pub fn enter_in(&self, ledger: &mut Ledger<'_>, fleets: OldAndNew<&dyn AnyFleet>) {
        for path in &self.changed {
            ledger.close(path, Evidence::Compared);
        }
        for (&host, &only_side) in &self.differing {
            let shown = OldAndNew::from_fn(|side| {
                let has_host = only_side.is_none_or(|only| only == side);
                has_host.then(|| facts_of_levels(fleets[side], host, fleets))
            });
            ledger.set_saved_facts(host, shown);
        }
    }
}

/// Returns the facts of a host that the levels of both sides read, such as `role` for `roles/%{facts.role}.yaml`.
///
/// A diff shows only these, because other facts may be private, or differ with each export.
fn facts_of_levels(fleet: &dyn AnyFleet, host: HostId, both: OldAndNew<&dyn AnyFleet>) -> Map {
    let mut facts = Map::default();
    for name in both.new.variables().into_iter().filter(|name| both.old.variables().contains(name))
    {
        let Some(value) = fleet.variable(host, name) else { continue };
        let path = name.trim_start_matches("::").trim_start_matches("facts.");
        let path: Vec<_> = path.split('.').map(Key::new).collect();
        facts = merged(&facts, &with_value(&Map::default(), &path, value)).unwrap_or(facts);
    }
    facts
}

/// Gives both sides all hosts. A side that lacks a host takes its facts from the other side.
fn hosts_of(pairs: &[Pair]) -> OldAndNew<Arc<[Facts]>> {
    OldAndNew::from_fn(|side| pairs.iter().map(|pair| on_side(pair, side).clone()).collect())
}

fn on_side(pair: &Pair, side: DiffSide) -> &Facts {
    pair[side].as_ref().or(pair[side.other()].as_ref()).expect("one side has the host")
}

fn differs(pair: &Pair) -> bool {
    let OldAndNew { old: Some(old), new: Some(new) } = pair else { return true };
    if old.values != new.values || old.trusted != new.trusted || old.environment != new.environment
    {
        return true;
    }
    match (&old.source, &new.source) {
        // Both are from one unchanged file.
        (Some(old), Some(new)) if Arc::ptr_eq(old, new) => false,
        // Facts that cannot be read count as different.
        _ => old.all().ok().is_none_or(|old| new.all().ok() != Some(old)),
    }
}
