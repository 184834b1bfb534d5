//! Describes why a check fails.

use strata_site::records::{self, list, record};
use strata_site::test::{Failure, Observed, Problem};
use strata_site::{HostId, State};
use strata_value::Value;

use crate::output::brief::{Brief, count};
use crate::report::one_line;

/// The most problems to show of one check, unless `--verbose` is given.
const MAX_PROBLEMS: usize = 3;

/// The same for the resources of one problem.
const MAX_RESOURCES: usize = 10;

/// Returns a paragraph for each problem: its hosts, and indented lines that say what is wrong.
pub(super) fn problems(failure: &Failure, brief: Brief<'_>, noun: &str) -> Vec<String> {
    let mut all = failure.problems.iter();
    let shown = all.by_ref().take(brief.at_most(MAX_PROBLEMS));
    let paragraph = |(problem, hosts): &(Problem, Vec<HostId>)| {
        let lines = who(hosts, brief).into_iter().chain(lines(problem, brief, noun));
        lines.map(|line| one_line(line.trim_end())).collect::<Vec<_>>().join("\n  ")
    };
    let mut paragraphs: Vec<_> = shown.map(paragraph).collect();
    let more = all.map(|(_, hosts)| hosts.len()).sum();
    paragraphs.extend(
        (more > 0).then(|| format!("{}, in other ways", count(more, &format!("more {noun}")))),
    );
    paragraphs
}

pub(super) fn records(failure: &Failure, names: &[&str]) -> Vec<Value> {
    let observed = |it: &Observed| {
        let locations = ("locations", records::locations(&it.locations));
        record(
            [vec![("key", Value::string(&it.key))], records::state(&it.state), vec![locations]]
                .concat(),
        )
    };
    let resource = |found: &Observed| {
        record([
            ("id", Value::string(&found.key)),
            ("locations", records::locations(&found.locations)),
        ])
    };
    let string = |text: Option<&String>| text.map_or(Value::NULL, Value::string);
    let one = |(problem, hosts): &(Problem, Vec<HostId>)| {
        let (kind, fields) = match problem {
            Problem::NoHost => ("no-host", Vec::new()),
            Problem::Value { expected, actual } => (
                "value",
                vec![("expected", record(records::state(expected))), ("actual", observed(actual))],
            ),
            Problem::Condition { text, error, lookups, resources } => {
                let error = ("error", string(error.as_ref().map(|(message, _)| message)));
                let lookups = ("lookups", list(lookups.iter().map(observed)));
                let mut fields = vec![("condition", string(text.as_ref())), error, lookups];
                if !resources.is_empty() {
                    fields.push(("resources", list(resources.iter().map(resource))));
                }
                ("condition", fields)
            }
        };
        let location = ("location", records::location(&failure.location));
        let common =
            [("problem", Value::string(kind)), location, ("hosts", records::hosts(hosts, names))];
        record(common.into_iter().chain(fields))
    };
    failure.problems.iter().map(one).collect()
}

fn who(hosts: &[HostId], brief: Brief<'_>) -> Option<String> {
    let first = brief.hosts(hosts.get(..1)?);
    Some(if hosts.len() == 1 { first } else { format!("{first} and {} more", hosts.len() - 1) })
}

fn lines(problem: &Problem, brief: Brief<'_>, noun: &str) -> Vec<String> {
    match problem {
        Problem::NoHost => vec![format!("no {noun} matches `where`")],
        Problem::Value { expected, actual } => {
            let what = match (expected.value(), &actual.state) {
                (Some(_), _) if actual.is_resource => "the host lacks it".to_owned(),
                (None, _) if actual.is_resource => {
                    "expected it to be absent, but the host has it".to_owned()
                }
                (Some(expected), State::Value(actual)) => {
                    format!("expected {}", brief.pair([expected, actual]).join(", got "))
                }
                (Some(_), State::Missing) => {
                    format!("expected {}, but it was not found", brief.state(expected))
                }
                (Some(_), actual) => {
                    format!("expected {}, got {}", brief.state(expected), brief.state(actual))
                }
                (None, actual) => format!("expected it to be absent, got {}", brief.state(actual)),
            };
            vec![format!("{}: {what}  {}", actual.key, places(actual, brief))]
        }
        Problem::Condition { text, error, lookups, resources } => {
            let text = text.as_deref().unwrap_or("(a condition that reads a secret)");
            let mut lines = vec![match error {
                Some((message, _)) => format!("{text}: {message}"),
                None => format!("{text} is false"),
            }];
            let shown = resources.len().min(brief.at_most(MAX_RESOURCES));
            for resource in &resources[..shown] {
                lines.push(format!("{}  {}", resource.key, places(resource, brief)));
            }
            if shown < resources.len() {
                lines.push(format!("and {}", count(resources.len() - shown, "more resource")));
            }
            let found = lookups.iter().filter(|it| error.is_none() || it.state != State::Missing);
            lines.extend(found.map(|it| {
                format!("{} = {}  {}", it.key, brief.state(&it.state), places(it, brief))
            }));
            lines.extend(
                error.iter().filter_map(|(_, hint)| Some(format!("help: {}", hint.as_ref()?))),
            );
            lines
        }
    }
}

fn places(observed: &Observed, brief: Brief<'_>) -> String {
    brief.locations_of(&observed.state, &observed.locations)
}
