//! Shows a value with all that it is computed from, for the `--explain` of `eval`, `resolve` and `catalog`.

use std::fmt::Write as _;

use strata_hiera::{PlaceRow, Standing};
use strata_site::Location;
use strata_site::State;
use strata_site::model::reason::optional;
use strata_site::records::{self, list, number, record};
use strata_value::Value;

use super::brief::{Brief, painted};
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

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outcome {
    Won,
    Merged,
    Shadowed,
}

impl Outcome {
    const fn name(self) -> &'static str {
        match self {
            Self::Won => "won",
            Self::Merged => "merged",
            Self::Shadowed => "shadowed",
        }
    }
}

pub(crate) struct Source {
    pub(crate) outcome: Outcome,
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
        // The table below has the location of the winner.
        let is_listed = sources.iter().any(|it| it.location == *location);
        let location = if is_listed { String::new() } else { place(location.as_ref()) };
        // A meta-argument has no value to show.
        let value = if *state == State::Missing {
            String::new()
        } else {
            format!(" = {}", brief.state(state))
        };
        let name = painted(&one_line(name), "1", color);
        let line = format!("{indent}{name}{value}  {}", painted(&location, "2", color));
        let _ = writeln!(out, "{}", line.trim_end());
        let rows: Vec<_> = sources.iter().map(|source| source.row(brief)).collect();
        for line in PlaceRow::lines(&rows, color) {
            let _ = writeln!(out, "{indent}  {line}");
        }
    }
    out
}

impl Source {
    fn row(&self, brief: Brief<'_>) -> PlaceRow {
        let standing =
            if self.outcome == Outcome::Shadowed { Standing::Lost } else { Standing::Counts };
        let place = place(self.location.as_ref());
        // A file or an option may be its own kind of place.
        let name = if place.starts_with(&self.name) { String::new() } else { one_line(&self.name) };
        let mut row = PlaceRow::new(standing, self.outcome.name().to_owned(), place, name);
        match &self.value {
            Some(_) if self.outcome == Outcome::Won => {}
            Some(value) => row.value = brief.value(value),
            None => "(invalid)".clone_into(&mut row.value),
        }
        row
    }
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
    let source = |source: &Source| {
        let mut fields = vec![
            ("outcome", Value::string(source.outcome.name())),
            ("name", Value::string(&source.name)),
        ];
        fields.extend(source.value.iter().flat_map(|it| records::state(&State::Value(it.clone()))));
        fields.push(("location", optional(source.location.as_ref())));
        record(fields)
    };
    list(steps.iter().map(|step| {
        let mut fields = vec![("depth", number(step.depth)), ("name", Value::string(&step.name))];
        fields.extend(records::state(&step.state));
        fields.push(("location", optional(step.location.as_ref())));
        fields.push(("sources", list(step.sources.iter().map(source))));
        record(fields)
    }))
}
