//! Short forms of hosts, values and locations, for reports that should fit a screen.

pub(crate) use strata_diagnostics::{count, first_of};
use strata_files::OldAndNew;
use strata_site::diff::layout::shortened_pair;
use strata_site::model::text::cut;
use strata_site::records::{SENSITIVE, json};
use strata_site::{HostId, Location, State};
use strata_value::Value;

use crate::report::one_line;

// The styles for `painted`.
pub(crate) const BOLD: &str = "1";
pub(crate) const FAINT: &str = "2";
pub(crate) const RED: &str = "31";
pub(crate) const GREEN: &str = "32";
pub(crate) const YELLOW: &str = "33";
pub(crate) const CYAN: &str = "36";
pub(crate) const BOLD_RED: &str = "1;31";

const MAX_NAMES: usize = 5;
const MAX_LOCATIONS: usize = 3;

/// The columns that a report is laid out for.
pub(crate) fn width() -> usize {
    crate::terminal::columns().unwrap_or(100)
}

/// The most characters of a value, unless `--verbose` is given. On a terminal, it fits an indented line.
fn value_width() -> usize {
    crate::terminal::columns().map_or(100, |columns| columns - 16)
}

/// Formats the parts of a report.
#[derive(Clone, Copy)]
pub(crate) struct Brief<'a> {
    /// The names of all hosts.
    pub(crate) names: &'a [&'a str],
    /// Whether to show values and locations in full.
    pub(crate) is_verbose: bool,
}

impl Brief<'_> {
    pub(crate) fn hosts(self, hosts: &[HostId]) -> String {
        let name = |host: &HostId| one_line(self.names[*host as usize]);
        match hosts {
            [first, .., last] if hosts.len() > self.at_most_names(MAX_NAMES) => {
                format!("{} … {}", name(first), name(last))
            }
            _ => hosts.iter().map(name).collect::<Vec<_>>().join(", "),
        }
    }

    /// Returns how many items to show.
    pub(crate) const fn at_most(self, items: usize) -> usize {
        if self.is_verbose { usize::MAX } else { items }
    }

    /// Returns how many names to show. A program that reads a pipe would miss the others.
    pub(crate) fn at_most_names(self, names: usize) -> usize {
        if crate::terminal::columns().is_none() { usize::MAX } else { self.at_most(names) }
    }

    pub(crate) fn value(self, value: &Value) -> String {
        self.cut(&text(value))
    }

    pub(crate) fn state(self, state: &State) -> String {
        match state {
            State::Value(value) => self.value(value),
            State::Missing => "(not found)".to_owned(),
            State::Unknown => "(unknown)".to_owned(),
            State::Failed(error) => one_line(&format!("error[{}]: {}", error.code, error.message)),
        }
    }

    /// Shortens two values so that the place where they differ stays visible.
    pub(crate) fn pair(self, values: [&Value; 2]) -> [String; 2] {
        let [old, new] = values.map(text);
        shortened_pair(OldAndNew { old: &old, new: &new }, self.at_most(value_width())).into_array()
    }

    pub(crate) fn locations<'l>(self, all: impl IntoIterator<Item = &'l Location>) -> String {
        let mut all = all.into_iter();
        let shown = all.by_ref().take(self.at_most_names(MAX_LOCATIONS));
        let shown = shown.map(|it| one_line(&it.to_string())).collect::<Vec<_>>().join(", ");
        match all.count() {
            0 => shown,
            more => format!("{shown} and {more} more"),
        }
    }

    /// Lists where a value is written, or else where its error is.
    pub(crate) fn locations_of<'l>(
        self,
        state: &'l State,
        all: impl IntoIterator<Item = &'l Location>,
    ) -> String {
        self.locations(all.into_iter().chain(state.error().and_then(|it| it.location.as_ref())))
    }

    pub(crate) fn cut(self, text: &str) -> String {
        if self.is_verbose { text.to_owned() } else { cut(text, value_width()) }
    }
}

/// Writes a whole value on one line.
pub(crate) fn text(value: &Value) -> String {
    if value.marks().is_empty() { one_line(&json(value)) } else { SENSITIVE.to_owned() }
}

/// Pads each cell but the last to the width of its column. A long cell does not widen the others.
pub(crate) fn aligned<const N: usize>(mut rows: Vec<[String; N]>) -> Vec<[String; N]> {
    const MAX_WIDTH: usize = 56;
    for column in 0..N - 1 {
        let widths = rows.iter().map(|row| row[column].chars().count());
        let width = widths.filter(|width| *width <= MAX_WIDTH).max().unwrap_or(0);
        for row in &mut rows {
            row[column] = format!("{:width$}", row[column]);
        }
    }
    rows
}

/// Applies an SGR style (ECMA-48, 8.3.117) if `color` is set.
pub(crate) fn painted(text: &str, style: &str, color: bool) -> String {
    if color && !text.is_empty() && !style.is_empty() {
        format!("\x1b[{style}m{text}\x1b[0m")
    } else {
        text.to_owned()
    }
}
