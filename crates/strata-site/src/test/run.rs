//! Runs tests for all hosts.

use std::cmp::Reverse;

use hashbrown::HashMap;
use strata_hiera::LookupKey;
use strata_value::{Step, Value};

use super::expression::{Subjects, Truth};
use super::{Check, Failure, Observed, Problem, Test, Verdict};
use crate::hosts::by_columns;
use crate::question::FleetQuestion;
use crate::secrets::marks::{hidden_if, redacted};
use crate::{Fleet, HostId, Location, State, parallel};

impl Fleet {
    /// Runs each test for the selected hosts that match its `where`. `selected` is in ascending order.
    ///
    /// A test fails if it matches no host of the fleet. If it matches only others, it does not run.
    pub fn test(&self, tests: &[Test], selected: &[HostId]) -> Vec<Verdict> {
        let subjects = Subjects::new(self);
        parallel::map(tests, |test| run(test, &subjects, selected))
    }
}

fn run(test: &Test, subjects: &Subjects<'_>, selected: &[HostId]) -> Verdict {
    let mut verdict = Verdict::default();
    let hosts = hosts_of(test, subjects, selected, &mut verdict);
    verdict.hosts = hosts.len();
    for check in test.checks.iter().filter(|_| !hosts.is_empty()) {
        match check {
            Check::Value(key, expected, location) => {
                let question = FleetQuestion::new(subjects.fleet, key, None);
                let results = by_columns(&hosts, [question.column()]).into_iter().map(|hosts| {
                    let truth = check_value(&question, key, expected.as_ref(), hosts[0]);
                    (hosts, truth)
                });
                verdict.add(location, results);
            }
            Check::Assertion(it) => verdict.add(&it.location, it.evaluate(subjects, &hosts)),
        }
    }
    verdict
}

fn hosts_of(
    test: &Test,
    subjects: &Subjects<'_>,
    selected: &[HostId],
    verdict: &mut Verdict,
) -> Vec<HostId> {
    let Some(condition) = &test.condition else { return selected.to_vec() };
    let all: Vec<_> = (0..subjects.fleet.hosts().len() as HostId).collect();
    let (mut matches, mut errors) = (vec![false; all.len()], Vec::new());
    for (mut hosts, truth) in condition.evaluate(subjects, &all) {
        match truth {
            Truth::Holds => hosts.iter().for_each(|host| matches[*host as usize] = true),
            Truth::Fails(Problem::Condition { error: Some(_), .. }) => {
                hosts.retain(|host| selected.binary_search(host).is_ok());
                errors.extend((!hosts.is_empty()).then_some((hosts, truth)));
            }
            _ => {}
        }
    }
    if errors.is_empty() && !matches.contains(&true) {
        errors.push((Vec::new(), Truth::Fails(Problem::NoHost)));
    }
    verdict.add(&condition.location, errors);
    selected.iter().copied().filter(|host| matches[*host as usize]).collect()
}

fn check_value(
    question: &FleetQuestion<'_>,
    key: &LookupKey,
    expected: Option<&Value>,
    host: HostId,
) -> Truth {
    let (mut key, mut expected) = (key.as_str().to_owned(), expected);
    let mut state = question.state(host);
    match &state {
        State::Unknown => return Truth::Unknown,
        State::Failed(_) => {}
        _ if is_equal(expected, state.value()) => return Truth::Holds,
        _ => {}
    }
    while let Some((wanted, actual)) =
        expected.and_then(Value::as_map).zip(state.value().and_then(Value::as_map))
        && let Some(step) = wanted
            .iter()
            .chain(actual)
            .map(|entry| entry.key)
            .find(|it| !is_equal(wanted.get(*it), actual.get(*it)))
    {
        key = format!("{key}.{}", Step::Key(step));
        expected = wanted.get(step);
        state = actual.get(step).cloned().map_or(State::Missing, State::Value);
    }
    let is_secret = question.is_secret() || state.has_secret();
    Truth::Fails(Problem::Value {
        expected: expected
            .map_or(State::Missing, |it| State::Value(redacted(&hidden_if(is_secret, it)))),
        actual: Observed {
            key,
            locations: question.locations(host, &state),
            state: state.map(redacted),
        },
    })
}

fn is_equal(expected: Option<&Value>, actual: Option<&Value>) -> bool {
    expected == actual.map(|value| value.unmark_deep().0).as_ref()
}

impl Verdict {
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
