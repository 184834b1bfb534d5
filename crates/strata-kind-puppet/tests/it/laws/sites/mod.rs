//! Laws that compare a site with host-by-host lookups. Any bytes describe a site.

mod case;
pub(crate) mod fleet;
pub(crate) mod layout;
pub(crate) mod samples;
pub(crate) mod spelling;

use std::sync::Arc;

use strata_hiera::diagnostics::Severity;
use strata_hiera::{Kind, LookupKey, Store, Value, code};
use strata_kind_puppet::{Outcome, Site};
use strata_site::lint::{Rule, Settings};

use case::{Case, KEYS};

/// Shared work gives each host the value, origins or failure of its own lookup.
pub(crate) fn answers_equal_lookups(choices: &[u8]) {
    let case = Case::new(choices);
    let site = Site::new(case.tree(), &case.hosts);
    let tree = case.tree();
    for key in KEYS.into_iter().chain(["m::b.k", "absent"]) {
        let mut answered = Vec::new();
        for answer in site.answers(&LookupKey::parse(key, case.dialect).unwrap()) {
            let shared = match answer.outcome {
                Outcome::Value(value) => Ok(Some((origins(&value, site.sources()), value))),
                Outcome::Missing => Ok(None),
                Outcome::Failed(_) => Err(()),
                Outcome::Unknown => panic!("{key} is unknown in {case:#?}"),
            };
            for host in answer.hosts {
                let own = tree.host(case.hosts[host as usize].clone()).lookup(key).map_err(drop);
                let own =
                    own.map(|found| found.map(|value| (origins(&value, tree.sources()), value)));
                assert_eq!(shared, own, "{key} of host {host} in {case:#?}");
                answered.push(host as usize);
            }
        }
        answered.sort_unstable();
        assert_eq!(answered, (0..case.hosts.len()).collect::<Vec<_>>());
    }
}

/// Removing all values that a rule calls dead changes no result, whether or not it saw the facts.
pub(crate) fn dead_values_change_nothing(choices: &[u8]) {
    let before = Case::new(choices);
    for hosts in [&before.hosts[..], &[]] {
        let site = Site::new(before.tree(), hosts);
        for rule in [Rule::Redundant, Rule::NeverWins] {
            let ignore = Rule::ALL.iter().copied().filter(|other| *other != rule).collect();
            let settings = Settings { ignore, ..Settings::default() };
            let mut after = Case::new(choices);
            for finding in site.lint(&settings).findings {
                let at = site.sources().locate(finding.primary.unwrap().span.start).unwrap();
                after.files.get_mut(at.file.name()).unwrap()[at.line - 1].clear();
            }
            for (old, new) in before.values().into_iter().zip(after.values()) {
                assert!(
                    old.is_err() || old == new,
                    "{rule:?}: {old:?} is now {new:?}\n{before:?}\n{after:?}"
                );
            }
        }
    }
}

/// If a host's lookup fails, there is an error. This still holds after each error is fixed, so that
/// one cannot stand in for another.
///
/// A variable that a host lacks is exempt: it is a warning, and only if no host has it.
pub(crate) fn failures_are_reported(choices: &[u8]) {
    let mut case = Case::new(choices);
    // `%{facts.tags.0}` fails where the fact is a string.
    case.hosts.retain(|host| host.values.get("tags".into()).unwrap().as_seq().is_some());
    // Without any host that has it, the variable is unknown, and so is the merge of a module's keys.
    if case.hosts.iter().all(|host| host.values.get("zone".into()).is_none()) {
        return;
    }
    loop {
        let site = Site::new(case.tree(), &case.hosts);
        let mut findings = site.lint(&Settings::default()).findings.into_iter();
        let Some(error) = findings.find(|finding| finding.severity == Severity::Error) else {
            break;
        };
        let at = site.sources().locate(error.primary.unwrap().span.start).unwrap();
        let lines = case.files.get_mut(at.file.name()).unwrap();
        lines.remove(at.line.min(lines.len()) - 1);
    }
    let tree = case.tree();
    for host in case.hosts.iter().map(|facts| tree.host(facts.clone())) {
        for report in KEYS.iter().filter_map(|key| host.lookup(key).err()) {
            let is_exempt = report
                .diagnostics()
                .iter()
                .all(|error| error.code == code(Kind::UndefinedVariable));
            assert!(is_exempt, "no finding for {report}\n{case:?}");
        }
    }
}

/// `lint_file` equals `lint` filtered to that file, with and without facts.
pub(crate) fn files_get_their_share_of_lint(choices: &[u8]) {
    let case = Case::new(choices);
    let settings = Settings::default();
    for hosts in [&case.hosts[..], &[]] {
        let site = Site::new(case.tree(), hosts);
        let all = site.lint(&settings).findings;
        for path in case.files.keys() {
            let mut expected = all.clone();
            expected.retain(|finding| {
                let at = finding.primary.as_ref().unwrap().span;
                site.sources().file_at(at.start).unwrap().name() == path
            });
            assert_eq!(site.lint_file(path, &settings), expected, "{path} in {case:#?}");
        }
    }
}

/// After each of a few edits, the site has the same keys and findings as one that is read from scratch.
pub(crate) fn edits_equal_new_sites(choices: &[u8]) {
    let mut case = Case::new(choices);
    let reversed: Vec<u8> = choices.iter().rev().copied().collect();
    let edited = Case::new(&reversed);
    let mut store = Arc::new(Store::default());
    let mut site = Site::new(case.tree().with_store(Arc::clone(&store)), &case.hosts);
    for (path, lines) in edited.files.iter().step_by(3) {
        case.files.insert(path.clone(), lines.clone());
        store = Arc::new(store.without(|other| other == path));
        let tree = case.tree();
        site = site.with_files_read_again(std::slice::from_ref(path), &tree.shared_files(), &store);
        assert_eq!(summary(&site), summary(&Site::new(tree, &case.hosts)), "{path} in {case:#?}");
    }
}

/// Lists a site's keys and findings, without addresses.
fn summary(site: &Site) -> Vec<String> {
    let mut lines: Vec<_> = site.keys().map(|key| key.as_str().to_owned()).collect();
    for finding in site.lint(&Settings::default()).findings {
        let place = site.sources().describe(finding.primary.unwrap().span).unwrap();
        lines.push(format!("{place}: {} {:?}", finding.message, finding.notes));
    }
    lines
}

fn origins(
    value: &Value,
    sources: &strata_hiera::diagnostics::SourceMap,
) -> Vec<(String, usize, usize)> {
    let locations = value.leaves().filter_map(|(_, leaf)| sources.locate(leaf.origin().address()?));
    locations.map(|at| (at.file.name().to_owned(), at.line, at.column)).collect()
}
