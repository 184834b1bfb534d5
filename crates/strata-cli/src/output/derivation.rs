//! Shows a value with all that it is computed from, for `eval --explain` and `catalog --explain`.

use std::fmt::Write as _;

use strata_site::Location;
use strata_site::State;
use strata_site::records::{self, list, number, record};
use strata_value::Value;

use super::brief::{Brief, aligned, painted};
use crate::report::one_line;

/// A longer chain goes on in the same column.
const MAX_INDENT: usize = 12;

/// One value in the tree. It belongs to the last one before it that has a lower depth.
pub(crate) struct Step {
    pub(crate) depth: usize,
    pub(crate) name: String,
    /// With its secrets marked.
    pub(crate) state: State,
    pub(crate) location: Option<Location>,
    /// For a variable, the places that set it, highest first.
    pub(crate) sources: Vec<Source>,
}

pub(crate) struct Source {
    /// `won`, `merged` or `shadowed`.
    pub(crate) outcome: &'static str,
    /// The kind of place, or the level.
    pub(crate) name: String,
    pub(crate) value: Option<Value>,
    pub(crate) location: Option<Location>,
}

pub(crate) fn text(steps: &[Step], is_verbose: bool, color: bool) -> String {
    let brief = Brief { names: &[], is_verbose };
    let mut out = String::new();
    for Step { depth, name, state, location, sources } in steps {
        let indent = "  ".repeat(MAX_INDENT.min(*depth));
        let location = painted(&place(location.as_ref()), "2", color);
        // A meta-argument has no value to show.
        let value = if *state == State::Missing {
            String::new()
        } else {
            format!(" = {}", brief.state(state))
        };
        let line = format!("{indent}{}{value}  {location}", one_line(name));
        let _ = writeln!(out, "{}", line.trim_end());
        let row = |source: &Source| {
            let value = source.value.as_ref().map_or("(invalid)".to_owned(), |it| brief.value(it));
            [
                source.outcome.to_owned(),
                value,
                place(source.location.as_ref()),
                one_line(&source.name),
            ]
        };
        for row in aligned(sources.iter().map(row).collect()) {
            let _ = writeln!(out, "{indent}  {}", row.join("  "));
        }
    }
    out
}

/// An option or an environment variable has a name such as `<TF_VAR_zone>`, and no lines.
fn place(location: Option<&Location>) -> String {
    match location {
        Some(it) if it.file.starts_with(['<', '-']) => one_line(it.file.trim_matches(['<', '>'])),
        Some(it) => one_line(&it.to_string()),
        None => String::new(),
    }
}

pub(crate) fn records(steps: &[Step]) -> Value {
    let location =
        |it: &Option<Location>| ("location", it.as_ref().map_or(Value::NULL, records::location));
    let source = |source: &Source| {
        let mut fields =
            vec![("outcome", Value::string(source.outcome)), ("name", Value::string(&source.name))];
        fields.extend(source.value.iter().flat_map(|it| records::state(&State::Value(it.clone()))));
        fields.push(location(&source.location));
        record(fields)
    };
    list(steps.iter().map(|step| {
        let mut fields = vec![("depth", number(step.depth)), ("name", Value::string(&step.name))];
        fields.extend(records::state(&step.state));
        fields.push(location(&step.location));
        fields.push(("sources", list(step.sources.iter().map(source))));
        record(fields)
    }))
}
