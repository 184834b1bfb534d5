//! `--explain`: which levels apply, and where each value comes from.

use std::fmt::Write as _;

use strata_ccm::document::{LevelReport, Outcome, Trace, plain_data, whole_numbers};
use strata_diagnostics::SourceMap;
use strata_hiera::{PlaceRow, Standing};
use strata_merge::Decision;
use strata_site::records::{list, record};
use strata_site::secrets::content;
use strata_site::{Location, State};
use strata_value::{Origin, Path, Step, Value};

use crate::global::Global;
use crate::output::derivation::{self, Source};

/// Lists the entries of `hierarchy.order`, and then each value with the sections that it replaces.
pub(super) fn text(
    trace: &Trace,
    data: Option<&Value>,
    sources: &SourceMap,
    global: Global,
) -> String {
    let color = global.colors(&std::io::stdout());
    let mut out = String::from("hierarchy.order\n");
    let rows: Vec<_> = trace.levels.iter().map(|level| row(level, sources)).collect();
    for line in PlaceRow::lines(&rows, color) {
        let _ = writeln!(out, "  {line}");
    }
    if rows.is_empty() {
        out.push_str("  none\n");
    }
    let leaves = data.map_or_default(leaves);
    let steps: Vec<_> = leaves.iter().map(|leaf| step(leaf, trace, sources)).collect();
    out + &derivation::text(&steps, global.verbose, color)
}

fn row(level: &LevelReport, sources: &SourceMap) -> PlaceRow {
    let (standing, outcome) = match level.outcome {
        Outcome::Applied(_) => (Standing::Counts, "applied"),
        Outcome::Base => (Standing::Counts, "the base data"),
        Outcome::Empty => (Standing::Absent, "skipped: empty"),
        Outcome::NoSection => (Standing::Absent, "skipped: no section"),
        Outcome::Behind => (Standing::Absent, "skipped: an earlier level wins"),
    };
    let name = match level.name.as_deref() {
        Some(name) if name != level.entry => format!("{} = {name}", level.entry),
        _ => level.entry.clone(),
    };
    let place = location(section(level.outcome).unwrap_or(level.origin), sources);
    PlaceRow::new(standing, outcome.to_owned(), place.unwrap_or_default(), name)
}

fn step(leaf: &Leaf<'_>, trace: &Trace, sources: &SourceMap) -> derivation::Step {
    let locate = |origin: Origin| Location::at(origin.address()?, sources);
    let is_merge = |(path, decision): &(Path, Decision)| {
        *path == leaf.source && matches!(decision, Decision::Merged { .. })
    };
    let is_merged = leaf.value.as_seq().is_some() && trace.decisions.iter().any(is_merge);
    let is_given = trace.section_of(&leaf.source, leaf.origin).is_none() && !is_merged;
    let mut written = Vec::new();
    for (section, value) in trace.written_at(if is_given { &leaf.path } else { &leaf.source }) {
        let outcome = if is_merged && value.as_seq().is_some() {
            derivation::Outcome::Merged
        } else if value.origin() == leaf.origin {
            derivation::Outcome::Won
        } else {
            derivation::Outcome::Shadowed
        };
        let location = locate(value.origin());
        let value = Some(content::mark(&whole_numbers(&plain_data(value))));
        written.push(Source { outcome, name: section.to_owned(), value, location });
    }
    if is_given {
        let outcome = derivation::Outcome::Won;
        let value = Some(leaf.value.clone());
        let name = "given as data".to_owned();
        written.insert(0, Source { outcome, name, value, location: locate(leaf.origin) });
    }
    derivation::Step {
        depth: 0,
        name: leaf.path.to_string(),
        state: State::Value(leaf.value.clone()),
        location: None,
        sources: written,
    }
}

pub(super) fn data(trace: &Trace, data: Option<&Value>, sources: &SourceMap) -> Value {
    let levels = trace.levels.iter().map(|level| {
        let text = |text: Option<String>| text.map_or(Value::NULL, Value::string);
        record([
            ("entry", Value::text(&level.entry)),
            ("from", text(location(level.origin, sources))),
            ("name", text(level.name.clone())),
            ("outcome", Value::text(outcome_name(level.outcome))),
            ("section", text(section(level.outcome).and_then(|at| location(at, sources)))),
        ])
    });
    let values = data.map_or_default(leaves).into_iter().map(|leaf| {
        let section = trace.section_of(&leaf.source, leaf.origin);
        record([
            ("path", Value::string(leaf.path.to_string())),
            ("value", leaf.value.clone()),
            ("section", section.map_or(Value::NULL, Value::text)),
            ("from", location(leaf.origin, sources).map_or(Value::NULL, Value::string)),
        ])
    });
    record([("levels", list(levels)), ("values", list(values))])
}

const fn outcome_name(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Applied(_) => "applied",
        Outcome::Empty => "empty",
        Outcome::Base => "base",
        Outcome::NoSection => "no-section",
        Outcome::Behind => "behind",
    }
}

const fn section(outcome: Outcome) -> Option<Origin> {
    match outcome {
        Outcome::Applied(section) => Some(section),
        _ => None,
    }
}

/// Any value but a non-empty map.
struct Leaf<'d> {
    path: Path,
    value: &'d Value,
    /// The path that `origin` belongs to: the value's own, or that of the expression that produced
    /// its map.
    source: Path,
    origin: Origin,
}

fn leaves(data: &Value) -> Vec<Leaf<'_>> {
    let mut found = Vec::new();
    let root = Leaf { path: Path::ROOT, value: data, source: Path::ROOT, origin: Origin::NONE };
    let mut pending = vec![root];
    while let Some(leaf) = pending.pop() {
        let Some(map) = leaf.value.as_map().filter(|map| !map.is_empty()) else {
            found.push(leaf);
            continue;
        };
        pending.extend(map.iter().rev().map(|entry| {
            let path = leaf.path.join(Step::Key(entry.key));
            let (source, origin) = match entry.value.origin() {
                Origin::NONE => (leaf.source.clone(), leaf.origin),
                origin => (path.clone(), origin),
            };
            Leaf { path, value: &entry.value, source, origin }
        }));
    }
    found
}

fn location(origin: Origin, sources: &SourceMap) -> Option<String> {
    Some(Location::at(origin.address()?, sources)?.to_string())
}
