//! Finds the places that need a fact which the host has, but which nobody has gathered.
//!
//! A level without its fact is skipped, and `lookup` in a value gives an empty string. That is wrong
//! for a built-in fact, because a run on the host itself would have it.

use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic, Diagnostics};
use strata_expr::{FieldRead, FieldReads};
use strata_value::{Key, Map, Origin, Path, Value};

use super::fact_names::{self, dotted, first_missing};
use super::hierarchy::Level;
use super::{Document, Outcome};
use crate::environment::{Environment, Scope};
use crate::interpolate::Template;

/// `docs/messages/facts.md` explains it.
const NOT_GATHERED: Code = "facts-not-gathered";

impl Document {
    /// Returns the families of the `ungathered` facts that some level or value reads, and that `facts` lack.
    pub fn families_to_gather(&self, facts: &Map, ungathered: &[String]) -> Vec<Key> {
        let mut all: Vec<_> = self.hierarchy.order.iter().map(Level::fact_reads).collect();
        for section in self.sections() {
            all.extend(section.leaves().map(|(_, value)| fact_reads(value)));
        }
        let mut families = Vec::new();
        for read in all.iter().flat_map(|reads| reads.required.iter().chain(&reads.tested)) {
            // Documents often have a fact of their own with the name of a family, such as `host`.
            let is_member = read.path.len() > 1;
            if is_member && is_lacking(read, facts, ungathered) && !families.contains(&read.path[0])
            {
                families.push(read.path[0]);
            }
        }
        families
    }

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
        let facts = &environment.facts().as_map().cloned().unwrap_or_default();
        let is_needed = |read: &&FieldRead| is_lacking(read, facts, ungathered);
        let (_, trace) = self.explain(environment);
        for (at, level) in self.hierarchy.order.iter().enumerate() {
            if trace.levels.get(at).is_some_and(|report| report.outcome == Outcome::Behind) {
                break;
            }
            let reads = level.fact_reads();
            if let Some(read) = reads.required.iter().chain(&reads.tested).find(is_needed) {
                errors.push(not_gathered("a level", &read.path, level.origin));
            }
        }
        for (section, written) in trace.written_at(&Path::ROOT) {
            for (path, value) in written.leaves() {
                let reads = fact_reads(value);
                let is_required = |read: &&FieldRead| {
                    !reads.tested.iter().any(|tested| read.path.starts_with(&tested.path))
                };
                let Some(read) = reads.required.iter().filter(is_required).find(is_needed) else {
                    continue;
                };
                if trace.written_at(&path).first().is_some_and(|(winner, _)| *winner == section) {
                    errors.push(not_gathered("a value", &read.path, value.origin()));
                }
            }
        }
        errors
    }
}

/// Returns the facts that a value of the data reads.
fn fact_reads(value: &Value) -> FieldReads {
    match Template::of(value.as_str().unwrap_or_default(), Scope::Resolution) {
        Some(Ok(template)) => template.reads(fact_names::source()),
        _ => FieldReads::default(),
    }
}

/// Whether a read needs one of the `ungathered` facts, and `facts` do not have it either.
fn is_lacking(read: &FieldRead, facts: &Map, ungathered: &[String]) -> bool {
    // One path is the start of the other.
    let overlaps = |name: &String| {
        name.split('.').zip(&read.path).all(|(step, key)| key.as_str() == Some(step))
    };
    ungathered.iter().any(overlaps) && first_missing(facts, &read.path).is_some()
}

fn not_gathered(subject: &str, fact: &[Key], origin: Origin) -> Diagnostic {
    let message = format!("{subject} needs the fact `{}`, which was not gathered", dotted(fact));
    Diagnostic::error(NOT_GATHERED, message)
        .at(span(origin), "")
        .hint("save the host's `strata facts` in its file, or pass `-S` to use this machine's")
}
