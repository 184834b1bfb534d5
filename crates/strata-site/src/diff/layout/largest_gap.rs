//! Names, for the end of a headline, the largest thing that a diff has not compared. The notes have the others.

use std::collections::BTreeSet;

use strata_diagnostics::{count, one_line};

use super::headline::count_hosts_with;
use crate::diff::edit::Kind;
use crate::diff::group::count_hosts;
use crate::diff::{Diff, Gap, Remainder};

/// A longer name loses its start.
const MAX_NAME: usize = 60;

pub(super) fn largest_gap(diff: &Diff) -> Option<String> {
    let failing = count_hosts_with(diff, Kind::StillFails);
    if failing > 0 {
        let verb = if failing == 1 { "fails" } else { "fail" };
        return Some(format!("{} {verb} on both sides", count(failing, diff.noun())));
    }
    // The last of the largest wins, so the least telling ones come first.
    let mut clauses = Vec::new();
    // A file that is no data seldom reaches a host, so it is news only where nothing else is.
    if !diff.unread_data.is_empty() || !diff.not_read.is_empty() && diff.affected_hosts() == [0, 0]
    {
        let names = if diff.unread_data.is_empty() { &diff.not_read } else { &diff.unread_data };
        let verb = if names.len() == 1 { "was" } else { "were" };
        clauses
            .push((diff.unread_data.len(), format!("{} {verb} not read", first_and_more(names))));
    }
    if !diff.unknown.is_empty() {
        let verb = if diff.unknown.len() == 1 { "depends" } else { "depend" };
        clauses.push((
            diff.unknown.len(),
            format!("{} {verb} on data that Strata cannot read", first_and_more(&diff.unknown)),
        ));
    }
    for (gap, items) in diff.gaps.iter().rev() {
        // Unknown roles are the same for each change, so any other gap says more.
        let size = if *gap == Gap::UNTYPICAL { 0 } else { items.len() };
        clauses.extend(in_words(diff, *gap, items).map(|words| (size, words)));
    }
    clauses.into_iter().max_by_key(|(size, _)| *size).map(|(_, words)| words)
}

/// Returns `None` for a gap that the headline has elsewhere.
fn in_words(diff: &Diff, gap: Gap, items: &BTreeSet<String>) -> Option<String> {
    let is_in_headline = match gap {
        Gap::SKIPPED => true,
        Gap::MODULE => diff.affected_hosts()[0] == 0 && data_of_missing_modules(diff).1 > 0,
        Gap::UNREACHED => {
            diff.affected_hosts() == [0, 0] && !diff.remainders.iter().any(Remainder::is_trial)
        }
        _ => false,
    };
    if is_in_headline {
        return None;
    }
    if gap == Gap::UNTYPICAL {
        return Some(format!("the role of {} is unknown", count(items.len(), "sample")));
    }
    let [one, several] = gap.headline;
    let words = if items.len() == 1 { one } else { several };
    Some(words.replace("{}", &first_and_more(items)))
}

/// Lists the missing modules that own a changed key, and counts the hosts that get such a key.
pub(super) fn data_of_missing_modules(diff: &Diff) -> (BTreeSet<String>, usize) {
    let mut modules = BTreeSet::new();
    let mut groups = Vec::new();
    for group in &diff.groups {
        let owners = group.changes.iter().filter_map(|change| change.edit.key.split_once("::"));
        let missing: Vec<_> =
            owners.filter_map(|(owner, _)| diff.missing_modules.get(owner)).cloned().collect();
        if !missing.is_empty() && diff.not_compiled.is_empty() {
            modules.extend(missing);
            groups.push(group);
        }
    }
    (modules, count_hosts(diff.hosts, groups.into_iter()))
}

/// Writes "`a`" or "`a` and 2 more". There must be at least one name.
pub(super) fn first_and_more<'n>(names: impl IntoIterator<Item = &'n String>) -> String {
    let mut names = names.into_iter();
    let mut first = one_line(names.next().expect("there is a name"));
    if let Some((cut, _)) = first.char_indices().rev().nth(MAX_NAME) {
        first.replace_range(..cut, "…");
    }
    match names.count() {
        0 => format!("`{first}`"),
        more => format!("`{first}` and {more} more"),
    }
}
