//! Finds the places that need a fact which the host has, but which nobody has gathered.
//!
//! A level without its fact is skipped, and `lookup` in a value gives an empty string. That is wrong
//! for a built-in fact, because a run on the host itself would have it.

use strata_diagnostics::{Code, Diagnostic, Diagnostics, one_line};
use strata_expr::Reference;
use strata_value::{Key, Origin, Path, Value};

use super::{Document, OrderEntry, Outcome};
use crate::environment::{Environment, Scope};
use crate::interpolate::Template;
use crate::message::span;

/// `docs/messages/facts.md` explains it.
const NOT_GATHERED: Code = "facts-not-gathered";

impl Document {
    /// Returns an error for each level and each value that needs one of the `ungathered` facts, such as `host.info`.
    ///
    /// A fact that the environment has does not count. Nor does a level after the one that decides, or an overridden value.
    pub fn ungathered_levels(
        &self,
        environment: &Environment<'_>,
        ungathered: &[String],
    ) -> Diagnostics {
        let mut errors = Diagnostics::new();
        if ungathered.is_empty() {
            return errors;
        }
        let is_lacking = |fact: &String| {
            ungathered.iter().any(|name| overlap(name, fact))
                && is_missing(environment.facts(), fact)
        };
        let (_, trace) = self.explain(environment);
        for (at, level) in self.order().iter().enumerate() {
            if trace.levels.get(at).is_some_and(|report| report.outcome == Outcome::Behind) {
                break;
            }
            if let Some(fact) = whole_paths(level).into_iter().find(is_lacking) {
                errors.push(not_gathered("a level", &fact, level.origin));
            }
        }
        for (section, written) in trace.written_at(&Path::ROOT) {
            for (path, value) in written.leaves() {
                let facts = required_lookups(value.as_str().unwrap_or_default());
                let Some(fact) = facts.into_iter().find(is_lacking) else { continue };
                if trace.written_at(&path).first().is_some_and(|(winner, _)| *winner == section) {
                    errors.push(not_gathered("a value", &fact, value.origin()));
                }
            }
        }
        errors
    }
}

/// Lists the facts that a string passes to `lookup` without a default.
fn required_lookups(text: &str) -> Vec<String> {
    let Some(Ok(template)) = Template::of(text, Scope::Resolution) else { return Vec::new() };
    let mut facts = Vec::new();
    for reference in template.references() {
        if let Reference::Call { argument: Some(path), range, .. } = reference
            && text.get(range.end..).is_some_and(|rest| rest.trim_start().starts_with(')'))
        {
            facts.extend(path.to_string().strip_prefix("facts.").map(str::to_owned));
        }
    }
    facts
}

/// Lists the facts of a level. [`OrderEntry::facts`] has only `host` for `Facts.host.info.os`.
fn whole_paths(level: &OrderEntry) -> Vec<String> {
    let mut paths = level.facts.clone();
    for rest in level.text.split("Facts.").skip(1) {
        let is_of_path = |c: &char| c.is_alphanumeric() || matches!(c, '_' | '.');
        paths.insert(0, rest.replace("?.", ".").chars().take_while(is_of_path).collect());
    }
    paths
}

fn steps(path: &str) -> impl Iterator<Item = &str> {
    path.split(['.', '|'])
}

/// Whether one path is the start of the other.
fn overlap(one: &str, other: &str) -> bool {
    steps(one).zip(steps(other)).all(|(one, other)| one == other)
}

/// Follows the path through maps only. A query of a list that is there may well find nothing.
fn is_missing(facts: &Value, path: &str) -> bool {
    let mut value = facts;
    for step in steps(path) {
        let is_name = step.chars().all(|c| c.is_alphanumeric() || c == '_');
        let Some(map) = value.as_map().filter(|_| is_name) else { return false };
        match map.get(Key::new(step)) {
            Some(member) => value = member,
            None => return true,
        }
    }
    false
}

fn not_gathered(subject: &str, fact: &str, origin: Origin) -> Diagnostic {
    let message = format!("{subject} needs the fact `{}`, which was not gathered", one_line(fact));
    Diagnostic::error(NOT_GATHERED, message)
        .at(span(origin), "")
        .hint("save the host's `strata facts` in its file, or pass `-S` to use this machine's")
}
