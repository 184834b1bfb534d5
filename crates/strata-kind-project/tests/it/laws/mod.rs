//! Laws that compare a layered project or a document with each of its hosts by itself.

mod case;

use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_kind_project::lint::{Depth, lint};
use strata_lookup::LookupKey;
use strata_site::diff::{Group, Kind, Ledger, WHOLE_HOST};
use strata_site::layers::diff::{ChangedFiles, LayerComparison};
use strata_site::lint::{Rule, Settings};
use strata_site::{AnyFleet, HostId, State};

use case::{Case, KEYS, Texts, text};

/// Each host is in one row, which has the host's own value.
pub(crate) fn rows_equal_own_values(choices: &[u8]) {
    let case = Case::new(choices);
    let fleet: &dyn AnyFleet = &case.fleet();
    let own: Vec<_> = (0..case.hosts.len()).map(|host| case.alone(host)).collect();
    for key in KEYS {
        let mut hosts = Vec::new();
        for row in fleet.rows(&LookupKey::root_only(key), None, None).unwrap() {
            let shared = match &row.state {
                State::Failed(_) => None,
                state => Some(state.value().map(text)),
            };
            for host in row.hosts {
                let values = own[host as usize][0].as_ref();
                assert_eq!(
                    shared,
                    values.map(|it| it.get(key).cloned()),
                    "{key} of {host} in {case:#?}"
                );
                hosts.push(host as usize);
            }
        }
        hosts.sort_unstable();
        assert_eq!(hosts, (0..own.len()).collect::<Vec<_>>());
    }
}

/// A diff names exactly the keys and resources of a host that differ when it is compiled on both sides.
pub(crate) fn diffs_equal_own_results(choices: &[u8]) {
    // The last bytes say which of the others change.
    let mut changed = choices.to_vec();
    for pair in choices.rchunks_exact(2).take(3) {
        changed[usize::from(pair[0]) % choices.len().min(64)] = pair[1];
    }
    let cases = [choices, &changed].map(Case::new);
    let mut files = ChangedFiles::default();
    files.has_other_than_layers = ["main.hcl", "site.yaml"]
        .iter()
        .any(|it| cases[0].files.get(*it) != cases[1].files.get(*it));
    let fleets = OldAndNew::from(cases.each_ref().map(Case::fleet));
    let comparison = LayerComparison { files, ..LayerComparison::new(fleets.as_ref(), None) };
    let diff = strata_kind_project::compare(&comparison, Ledger::of_hosts(&comparison.names), None);
    for host in 0..cases[0].hosts.len() {
        let [[old_values, old_resources], [new_values, new_resources]] =
            cases.each_ref().map(|case| case.alone(host));
        let context = || format!("host {host} in {cases:#?}\n{diff:#?}");
        let mut keys = named(&diff.groups, host);
        keys.extend(named(&diff.no_effect, host));
        let resources = named(&diff.resources, host);
        if let Some(expected) = differing(&old_values, &new_values) {
            assert_eq!(keys, expected, "{}", context());
        }
        if old_values.is_some()
            && new_values.is_some()
            && let Some(expected) = differing(&old_resources, &new_resources)
        {
            assert_eq!(resources, expected, "{}", context());
        }
    }
}

fn named(groups: &[Group], host: usize) -> BTreeSet<&str> {
    let groups = groups.iter().filter(|group| group.hosts.contains(&(host as HostId)));
    let edits = groups.flat_map(|group| &group.changes).map(|change| &change.edit);
    edits.filter(|edit| edit.kind != Kind::StillFails).map(|edit| edit.key.as_str()).collect()
}

/// Returns `None` if both sides fail, which may be in the same way or not.
fn differing<'t>(old: &'t Texts, new: &'t Texts) -> Option<BTreeSet<&'t str>> {
    match (old, new) {
        (Some(old), Some(new)) => {
            let names = old.keys().chain(new.keys()).map(String::as_str);
            Some(names.filter(|name| old.get(*name) != new.get(*name)).collect())
        }
        (None, None) => None,
        _ => Some([WHOLE_HOST].into()),
    }
}

/// Removing all values that a rule calls dead changes no host that has a result.
pub(crate) fn dead_values_change_nothing(choices: &[u8]) {
    let before = Case::new(choices);
    let fleet = before.fleet();
    let findings = lint(&fleet, &Settings::default(), Depth::Values).findings;
    for rule in [Rule::Redundant, Rule::NeverWins] {
        let mut after = Case::new(choices);
        for finding in findings.iter().filter(|finding| finding.code == rule.code()) {
            let at =
                fleet.source_map().locate(finding.primary.as_ref().unwrap().span.start).unwrap();
            after.files.get_mut(at.file.name()).unwrap()[at.line - 1].clear();
        }
        for host in 0..before.hosts.len() {
            let [old, new] = [&before, &after].map(|case| case.alone(host));
            assert!(old[0].is_none() || old == new, "{rule:?} for {host}\n{before:#?}\n{after:#?}");
        }
    }
}
