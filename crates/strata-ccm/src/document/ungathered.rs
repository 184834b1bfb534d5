//! Finds the levels that need a fact which the host has, but which nobody has gathered.
//!
//! A level without its fact is skipped. That is wrong for a built-in fact, because a run on the host
//! itself would have it, and might select another section.

use strata_diagnostics::{Code, Diagnostic, Diagnostics, one_line};
use strata_value::{Key, Value};

use super::{Document, OrderEntry, Outcome};
use crate::environment::Environment;
use crate::message::span;

/// `docs/messages/facts.md` explains it.
const NOT_GATHERED: Code = "facts-not-gathered";

impl Document {
    /// Returns an error for each level that needs one of the `ungathered` facts, such as `host.info`.
    ///
    /// A level does not count if the environment has its fact, or if an earlier level has decided.
    pub fn ungathered_levels(
        &self,
        environment: &Environment<'_>,
        ungathered: &[String],
    ) -> Diagnostics {
        let mut errors = Diagnostics::new();
        if ungathered.is_empty() {
            return errors;
        }
        let (_, trace) = self.explain(environment);
        for (at, level) in self.order().iter().enumerate() {
            if trace.levels.get(at).is_some_and(|report| report.outcome == Outcome::Behind) {
                break;
            }
            let is_lacking = |fact: &String| {
                ungathered.iter().any(|name| overlap(name, fact))
                    && is_missing(environment.facts(), fact)
            };
            if let Some(fact) = whole_paths(level).into_iter().find(is_lacking) {
                errors.push(not_gathered(level, &fact));
            }
        }
        errors
    }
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

fn not_gathered(level: &OrderEntry, fact: &str) -> Diagnostic {
    let message = format!("a level needs the fact `{}`, which was not gathered", one_line(fact));
    Diagnostic::error(NOT_GATHERED, message)
        .at(span(level.origin), "")
        .hint("save the host's `strata facts` in its file, or pass `-S` to use this machine's")
}
