//! Runs [tests](Test) on a fleet, for `strata test`.
//!
//! The checks of keys run first, once for each group of hosts that share a value. The checks of catalogs follow, for all
//! tests together, so that each host is evaluated only once.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use hashbrown::HashMap;
use strata_lookup::LookupKey;
use strata_value::written_path::append_key;
use strata_value::{Entry, Key, Map, Value};

use super::expression::{Subjects, Truth};
use super::{Check, Failure, Observed, Problem, Test, Verdict, catalog, opaque};
use crate::AnyFleet;
use crate::fleet::asked::Asked;
use crate::model::hosts::by_columns;
use crate::model::marks::{hidden_if, redacted};
use crate::model::{HostId, Location, State, parallel};
use crate::secrets::content;

impl dyn AnyFleet {
    /// Runs each test for the selected hosts that match its `where`. `selected` is in ascending order.
    ///
    /// A test fails if it matches no host of the fleet. If it matches only others, it does not run.
    pub fn test(&self, tests: &[Test], selected: &[HostId]) -> Vec<Verdict> {
        let subjects = Subjects::new(self, tests);
        let (mut verdicts, hosts): (Vec<_>, Vec<_>) =
            parallel::map(tests, |test| run(test, &subjects, selected)).into_iter().unzip();
        self.check_catalogs(&subjects, tests, &hosts, &mut verdicts);
        verdicts
    }

    /// Whether some host's value of a key has a part that tests cannot see without a private key.
    pub fn has_ciphertext(&self, key: &LookupKey) -> bool {
        let question = self.ask_typed(key);
        let mut states = question.groups().into_iter().map(|hosts| question.state(hosts[0]));
        states.any(|state| state.value().is_some_and(opaque::is_in))
    }

    /// Runs the checks of classes and resources. `hosts` and `verdicts` have an item for each test.
    fn check_catalogs(
        &self,
        subjects: &Subjects<'_>,
        tests: &[Test],
        hosts: &[Vec<HostId>],
        verdicts: &mut [Verdict],
    ) {
        let mut checks = Vec::new();
        // For each host, the positions of its checks.
        let mut of_hosts: BTreeMap<HostId, Vec<usize>> = BTreeMap::new();
        for (at, test) in tests.iter().enumerate() {
            for check in &test.checks {
                let Check::Catalog(expectation, location) = check else { continue };
                for host in &hosts[at] {
                    of_hosts.entry(*host).or_default().push(checks.len());
                }
                checks.push((at, expectation, location));
            }
        }
        if of_hosts.is_empty() {
            return;
        }
        let catalogs = self.tested_catalogs();
        let of_hosts = Vec::from_iter(of_hosts);
        let truths = parallel::map_deep(&of_hosts, |(host, positions)| {
            let expectations: Vec<_> = positions.iter().map(|at| checks[*at].1).collect();
            catalog::check(subjects, &catalogs, *host, &expectations)
        });
        let mut results: Vec<Vec<_>> = checks.iter().map(|_| Vec::new()).collect();
        for ((host, positions), truths) in of_hosts.iter().zip(truths) {
            for (at, truth) in positions.iter().zip(truths) {
                results[*at].push((vec![*host], truth));
            }
        }
        for ((at, _, location), results) in checks.into_iter().zip(results) {
            verdicts[at].add_check(self, location, results);
        }
        for verdict in verdicts {
            verdict.failures.sort_by_key(|failure| failure.location.line);
        }
    }
}

/// Runs the checks of keys. Also returns the hosts of the test.
fn run(test: &Test, subjects: &Subjects<'_>, selected: &[HostId]) -> (Verdict, Vec<HostId>) {
    let mut verdict = Verdict::default();
    let hosts = hosts_of(test, subjects, selected, &mut verdict);
    verdict.hosts = hosts.len();
    if hosts.is_empty() {
        return (verdict, hosts);
    }
    for check in &test.checks {
        match check {
            Check::Value { key, expected, location } => {
                let question = subjects.fleet.ask_typed(key);
                let mut results = Vec::new();
                for group in by_columns(&hosts, [question.column()]) {
                    let truth =
                        check_value(subjects.fleet, &*question, key, expected.as_ref(), group[0]);
                    results.push((group, truth));
                }
                verdict.add_check(subjects.fleet, location, results);
            }
            Check::Assertion(assertion) => {
                let results = assertion.evaluate(subjects, &hosts);
                verdict.add_check(subjects.fleet, &assertion.location, results);
            }
            Check::Catalog(..) => {}
        }
    }
    if subjects.fleet.has_samples() && verdict.failures.is_empty() && !verdict.is_incomplete {
        // The test holds for a sample's own files, but a host that fits may read others.
        for key in test.keys() {
            let question = subjects.fleet.ask_typed(key);
            let doubtful = hosts.iter().filter(|host| !question.doubts(**host).is_empty());
            verdict.undecided.extend(doubtful);
        }
    }
    (verdict, hosts)
}

/// Returns the selected hosts that match a test's `where`, and adds its problems to the verdict.
fn hosts_of(
    test: &Test,
    subjects: &Subjects<'_>,
    selected: &[HostId],
    verdict: &mut Verdict,
) -> Vec<HostId> {
    let Some(condition) = &test.condition else { return selected.to_vec() };
    // All hosts are tried, to tell a `where` that is wrong from one that is for hosts not selected now.
    let all: Vec<_> = (0..subjects.fleet.hosts().len() as HostId).collect();
    let mut matches = vec![false; all.len()];
    let mut errors = Vec::new();
    let mut may_match = false;
    for (mut hosts, truth) in condition.evaluate(subjects, &all) {
        match truth {
            Truth::Holds => {
                for host in hosts {
                    matches[host as usize] = true;
                }
            }
            Truth::Fails(Problem::Condition { error: Some(_), .. }) => {
                hosts.retain(|host| selected.binary_search(host).is_ok());
                if !hosts.is_empty() {
                    errors.push((hosts, truth));
                }
            }
            // Most samples lack the facts of a condition, so that makes the test incomplete only if no sample matches.
            Truth::Unknown if subjects.fleet.has_samples() => may_match = true,
            Truth::Unknown => {
                hosts.retain(|host| selected.binary_search(host).is_ok());
                errors.push((hosts, truth));
            }
            // A condition that is only false leaves its hosts out.
            Truth::Fails(_) => {}
        }
    }
    if errors.is_empty() && !matches.contains(&true) && !subjects.fleet.has_samples() {
        errors.push((Vec::new(), Truth::Fails(Problem::NoHost)));
    }
    verdict.is_incomplete |= may_match && !matches.contains(&true);
    verdict.add(&condition.location, errors);
    selected.iter().copied().filter(|host| matches[*host as usize]).collect()
}

/// Compares a host's value with the expected one, and narrows a failure to the first entry that differs.
///
/// If `users` should be `{ann: {uid: 1}}` and is `{ann: {uid: 2}}`, the problem is that `users.ann.uid` is 2.
fn check_value(
    fleet: &dyn AnyFleet,
    question: &dyn Asked,
    key: &LookupKey,
    mut expected: Option<&Value>,
    host: HostId,
) -> Truth {
    let mut state = question.answer(host).into_state_to_judge();
    if state == State::Unknown {
        return Truth::Unknown;
    }
    if let (Some(expected), Some(actual)) = (expected, state.value())
        && may_be_expected(expected, actual)
        && opaque::is_in(actual)
    {
        return Truth::Unknown;
    }
    // A test cannot write marks, so they do not count.
    let unmarked = state.value().map(|value| value.unmark_deep().0);
    // A failed lookup has no value, but that does not make its key absent.
    if state.error().is_none() && expected == unmarked.as_ref() {
        return Truth::Holds;
    }

    let mut path = key.as_str().to_owned();
    while let Some(expected_map) = expected.and_then(Value::as_map)
        && let Some(actual_map) = state.value().and_then(Value::as_map)
        && let Some(step) = first_difference(expected_map, actual_map)
    {
        append_key(&mut path, step);
        expected = expected_map.get(step);
        state = actual_map.get(step).cloned().map_or(State::Missing, State::Value);
    }

    // If the actual value is a secret, hide the expected one too.
    let is_secret = question.is_secret() || state.has_secret();
    let expected = match expected {
        Some(value) => State::Value(redacted(&hidden_if(is_secret, &content::mark(value)))),
        None => State::Missing,
    };
    let locations = state.locations(fleet.sources(host));
    let actual = Observed { is_resource: false, key: path, state: state.map(redacted), locations };
    Truth::Fails(Problem::Value { expected, actual })
}

fn first_difference(expected: &Map, actual: &Map) -> Option<Key> {
    let mut keys = expected.iter().chain(actual).map(|entry| entry.key);
    keys.find(|key| match (expected.get(*key), actual.get(*key)) {
        (Some(expected), Some(actual)) => !may_be_expected(expected, actual),
        _ => true,
    })
}

/// Whether a value is as expected, apart from its marks and its encrypted or unknown parts.
fn may_be_expected(expected: &Value, actual: &Value) -> bool {
    may_be_equal(expected, &opaque::as_unknown(actual).unmark_deep().0)
}

fn may_be_equal(expected: &Value, actual: &Value) -> bool {
    if let (Some(expected), Some(actual)) = (expected.as_map(), actual.as_map()) {
        let has_entry = |entry: &Entry| {
            actual.get(entry.key).is_some_and(|own| may_be_equal(&entry.value, own))
        };
        return expected.len() == actual.len() && expected.iter().all(has_entry);
    }
    if let (Some(expected), Some(actual)) = (expected.as_seq(), actual.as_seq()) {
        let mut pairs = expected.iter().zip(actual);
        return expected.len() == actual.len()
            && pairs.all(|(expected, actual)| may_be_equal(expected, actual));
    }
    expected == actual || !actual.is_known() && !expected.is_null()
}

impl Verdict {
    /// Like [`Self::add`], but a check counts as done if it is decided for some sample.
    fn add_check(
        &mut self,
        fleet: &dyn AnyFleet,
        location: &Location,
        mut results: Vec<(Vec<HostId>, Truth)>,
    ) {
        let is_decided = |(_, truth): &(Vec<HostId>, Truth)| !matches!(truth, Truth::Unknown);
        if fleet.has_samples() && results.iter().any(is_decided) {
            let undecided = results.extract_if(.., |result| !is_decided(result));
            self.undecided.extend(undecided.flat_map(|(hosts, _)| hosts));
        }
        self.add(location, results);
    }

    /// Records the results of one check, and joins the hosts that fail in the same way.
    fn add(
        &mut self,
        location: &Location,
        results: impl IntoIterator<Item = (Vec<HostId>, Truth)>,
    ) {
        let mut problems: HashMap<Problem, Vec<HostId>> = HashMap::new();
        for (hosts, truth) in results {
            match truth {
                Truth::Holds => {}
                Truth::Fails(problem) => problems.entry(problem).or_default().extend(hosts),
                Truth::Unknown => self.is_incomplete = true,
            }
        }
        let mut problems = Vec::from_iter(problems);
        for (_, hosts) in &mut problems {
            hosts.sort_unstable();
        }
        problems.sort_unstable_by_key(|(_, hosts)| (Reverse(hosts.len()), hosts.first().copied()));
        if !problems.is_empty() {
            self.failures.push(Failure { location: location.clone(), problems });
        }
    }
}
