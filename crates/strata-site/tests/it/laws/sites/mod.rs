//! Laws that compare a site with host-by-host lookups. Any bytes describe a site.

mod case;
pub(crate) mod fleet;

use strata_hiera::diagnostics::Severity;
use strata_hiera::{Kind, LookupKey, Value, code};
use strata_site::lint::{Rule, Settings};
use strata_site::{Outcome, Site};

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
            let mut settings = Settings::default();
            settings.ignore = Rule::ALL.iter().copied().filter(|other| *other != rule).collect();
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

fn origins(
    value: &Value,
    sources: &strata_hiera::diagnostics::SourceMap,
) -> Vec<(String, usize, usize)> {
    let locations = value.leaves().filter_map(|(_, leaf)| sources.locate(leaf.origin().address()?));
    locations.map(|at| (at.file.name().to_owned(), at.line, at.column)).collect()
}
