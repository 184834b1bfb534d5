//! Decides which hosts share a table, if the user has not selected any.
//!
//! The environments of two charts have little in common, and neither have a network's stack and a database's.
//! In one table, nearly all of their values would differ.

use std::collections::{BTreeMap, BTreeSet};

use strata_lookup::LookupKey;

use crate::AnyFleet;
use crate::model::HostId;

/// The hosts of a fleet, divided into the sets that are worth comparing. Each is in ascending order.
#[derive(Debug, Default)]
pub struct HostFamilies {
    /// The hosts of each table, ordered by the first of each.
    pub families: Vec<Vec<HostId>>,
    /// The hosts that are like no other.
    pub alone: Vec<HostId>,
    /// The hosts whose lookups all fail.
    pub failing: Vec<HostId>,
}

impl HostFamilies {
    /// Puts the hosts that do not fail into one family.
    pub fn of_selection(fleet: &dyn AnyFleet, hosts: impl IntoIterator<Item = HostId>) -> Self {
        let (failing, hosts): (Vec<_>, Vec<_>) =
            hosts.into_iter().partition(|host| fleet.failure(*host).is_some());
        let families = if hosts.is_empty() { Vec::new() } else { vec![hosts] };
        Self { families, alone: Vec::new(), failing }
    }

    /// Groups the hosts by [their names](crate::About::family_of), as with `api:live` and `api:test`.
    /// The remaining hosts are one family if they share half of their keys.
    pub fn of_fleet(fleet: &dyn AnyFleet) -> Self {
        let all = Self::of_selection(fleet, 0..fleet.hosts().len() as HostId);
        let names = fleet.names();
        let mut by_start: BTreeMap<&str, Vec<HostId>> = BTreeMap::new();
        for &host in all.families.iter().flatten() {
            let start = (fleet.about().family_of)(names[host as usize]);
            by_start.entry(start).or_default().push(host);
        }
        let (mut families, singles): (Vec<_>, Vec<_>) =
            by_start.into_values().partition(|hosts| hosts.len() > 1);
        let mut singles = singles.concat();
        singles.sort_unstable();

        let mut alone = Vec::new();
        for hosts in by_keys(fleet, &singles) {
            match hosts[..] {
                [only] => alone.push(only),
                _ => families.push(hosts),
            }
        }
        if families.is_empty() {
            return all;
        }
        families.sort_unstable();
        Self { families, alone, failing: all.failing }
    }
}

/// Adds each host to the first family with whose first host it shares half of their keys.
fn by_keys(fleet: &dyn AnyFleet, hosts: &[HostId]) -> Vec<Vec<HostId>> {
    let mut families: Vec<(BTreeSet<&str>, Vec<HostId>)> = Vec::new();
    for &host in hosts {
        let keys: BTreeSet<_> = fleet.keys_of(host).into_iter().map(LookupKey::as_str).collect();
        let is_similar = |other: &BTreeSet<&str>| {
            !keys.is_empty() && 2 * keys.intersection(other).count() >= keys.union(other).count()
        };
        match families.iter().position(|(other, _)| is_similar(other)) {
            Some(position) => families[position].1.push(host),
            None => families.push((keys, vec![host])),
        }
    }
    families.into_iter().map(|(_, hosts)| hosts).collect()
}
