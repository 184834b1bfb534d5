//! Writes the last clause of a headline, which names the largest thing that the diff has not compared.
//!
//! An example is "`nginx` and 2 more are not installed". The closing notes name the smaller gaps.

use std::collections::BTreeSet;

use strata_diagnostics::{count, one_line};

use super::headline::count_whole_hosts;
use crate::diff::gaps::and_more;
use crate::diff::{Certainty, Change, Diff, Gap, Kind, Remainder};
use crate::model::HostId;

/// The most characters of a name. A longer name loses its start.
const MAX_NAME: usize = 60;

const NOT_READ: [&str; 2] = ["{} was not read", "{} were not read"];
const UNKNOWN: [&str; 2] =
    ["{} depends on data that Strata cannot read", "{} depend on data that Strata cannot read"];

/// The changed keys that belong to modules which are not installed, such as `nginx::port`.
pub(super) struct MissingModuleData {
    pub modules: BTreeSet<String>,
    /// The number of hosts that get such a key.
    pub readers: usize,
}

/// Returns the clause for the gap with the most items. Hosts that fail on both sides win over any gap.
pub(super) fn largest_gap(diff: &Diff) -> Option<String> {
    let failing = count_whole_hosts(diff, Kind::StillFails);
    if failing > 0 {
        let verb = if failing == 1 { "fails" } else { "fail" };
        return Some(format!("{} {verb} on both sides", count(failing, diff.noun())));
    }
    // Each clause has the size of its gap. In a tie the last one wins, so the least important come first.
    let mut clauses = Vec::new();
    if !diff.unread.likely_data.is_empty() {
        let words = about_names(&diff.unread.likely_data, NOT_READ);
        clauses.push((diff.unread.likely_data.len(), words));
    } else if !diff.unread.by_strata.is_empty() && affects_no_host(diff) {
        // Files other than data seldom reach a host, so any other gap wins.
        clauses.push((0, about_names(&diff.unread.by_strata, NOT_READ)));
    }
    if !diff.unknown.is_empty() {
        clauses.push((diff.unknown.len(), about_names(&diff.unknown, UNKNOWN)));
    }
    for (&gap, items) in diff.gaps.iter().rev() {
        if gap == Gap::UNTYPICAL {
            // Every diff of the site has the same unknown roles, so any other gap says more.
            clauses.push((0, format!("the role of {} is unknown", count(items.len(), "sample"))));
        } else if !is_earlier_in_headline(diff, gap) {
            clauses.push((items.len(), about_names(items, gap.headline)));
        }
    }
    clauses.into_iter().max_by_key(|(size, _)| *size).map(|(_, words)| words)
}

/// Whether another clause of the headline already mentions a gap.
fn is_earlier_in_headline(diff: &Diff, gap: Gap) -> bool {
    match gap {
        Gap::SKIPPED => true,
        Gap::MODULE => {
            diff.count_compiled(Certainty::Changes) == 0 && MissingModuleData::of(diff).readers > 0
        }
        Gap::UNREACHED => affects_no_host(diff) && !diff.remainders.iter().any(Remainder::is_trial),
        _ => false,
    }
}

fn affects_no_host(diff: &Diff) -> bool {
    diff.count_compiled(Certainty::Changes) + diff.count_compiled(Certainty::MayChange) == 0
}

/// Puts some names in place of `{}`, in the singular or the plural form of a clause.
fn about_names(names: &BTreeSet<String>, [singular, plural]: [&str; 2]) -> String {
    let clause = if names.len() == 1 { singular } else { plural };
    clause.replace("{}", &first_and_more(names))
}

impl MissingModuleData {
    /// Finds the keys in a diff. It finds none if some hosts were not compiled.
    pub(super) fn of(diff: &Diff) -> Self {
        let mut modules = BTreeSet::new();
        let mut readers: BTreeSet<HostId> = BTreeSet::new();
        if !diff.not_compiled.is_empty() {
            return Self { modules, readers: 0 };
        }
        let missing_owner = |change: &Change| {
            let (owner, _) = change.edit.key.split_once("::")?;
            diff.missing_modules.get(owner).cloned()
        };
        for group in &diff.groups {
            for module in group.changes.iter().filter_map(missing_owner) {
                modules.insert(module);
                readers.extend(&group.hosts);
            }
        }
        // Below a level such as Vault, the keys are shown as written. All readers count only if no other key is among them.
        for remainder in diff.remainders.iter().filter(|remainder| !remainder.readers.is_empty()) {
            let owners: Option<Vec<_>> = remainder.changes.iter().map(missing_owner).collect();
            if let Some(owners) = owners.filter(|owners| !owners.is_empty()) {
                modules.extend(owners);
                readers.extend(&remainder.readers);
            }
        }
        Self { modules, readers: readers.len() }
    }
}

/// Writes "`a`" or "`a` and 2 more". There must be at least one name.
pub(super) fn first_and_more<'n>(names: impl IntoIterator<Item = &'n String>) -> String {
    let mut names = names.into_iter();
    let mut first = one_line(names.next().expect("there is a name"));
    if let Some((cut, _)) = first.char_indices().rev().nth(MAX_NAME) {
        first.replace_range(..cut, "…");
    }
    format!("`{first}`{}", and_more(names.count()))
}
