//! The words of a table, which its text and its Markdown share.

use strata_site::model::spreadsheet::{UNKNOWN, is_unknown, with_unknown_parts};
use strata_site::table::{TableCell, TableRow, ValueTable};
use strata_site::{HostId, State, host_label};

use super::SiteTables;
use crate::output::brief::{self, count};
use crate::report::one_line;

pub(super) const MISSING: &str = "–";
const INHERITED: &str = "*";
const IN_DOUBT: &str = "?";

/// The most columns of a table if no terminal limits its width. With more, each path lists its values.
pub(super) const MAX_COLUMNS: usize = 12;

/// The widest heading that names several hosts.
const MAX_HEADING: usize = 24;

/// In a list of values, the most hosts to name for the most common one.
const MAX_MAJORITY: usize = 100;

/// The names for one table.
pub(super) struct Headings {
    /// Says how many values differ, and where.
    pub headline: String,
    /// The name of each column.
    pub columns: Vec<String>,
    /// The positions of the columns whose names only count their hosts.
    pub counted: Vec<usize>,
}

impl Headings {
    pub(super) fn new(site: &SiteTables<'_>, table: &ValueTable) -> Self {
        let name = |host: &HostId| host_label(site.names[*host as usize]);
        let start = table.shared_start(&site.names);
        let domain_of = site.fleet.about().domain_of;
        let domain = shared(table.hosts.iter().map(|host| domain_of(name(host))));
        let short_name = |host: &HostId| match (start, domain) {
            (Some(start), _) => one_line(&name(host)[start.len() + 1..]),
            (None, Some(domain)) => one_line(&name(host)[..name(host).len() - domain.len() - 1]),
            _ => one_line(name(host)),
        };

        let mut columns = Vec::new();
        let mut counted = Vec::new();
        for (position, hosts) in table.columns.iter().enumerate() {
            let first_names: Vec<_> = hosts.iter().take(MAX_HEADING).map(short_name).collect();
            let joined = first_names.join(", ");
            if hosts.len() == 1 || joined.len() <= MAX_HEADING {
                columns.push(joined);
            } else {
                columns.push(format!("{} +{}", first_names[0], hosts.len() - 1));
                counted.push(position);
            }
        }
        let summary = table.summary(site.fleet.noun());
        let mut parts: Vec<&str> = site.site.label.as_deref().into_iter().chain(start).collect();
        parts.push(&summary);
        Self { headline: one_line(&parts.join(": ")), columns, counted }
    }
}

/// Returns the part that all names have, if they agree on it.
fn shared<'n>(mut parts: impl Iterator<Item = Option<&'n str>>) -> Option<&'n str> {
    let first = parts.next()?;
    if parts.all(|part| part == first) { first } else { None }
}

/// Writes the whole result of a cell, without its marks.
pub(super) fn result_text(cell: &TableCell) -> String {
    match &cell.state {
        State::Value(value) if is_unknown(value) => UNKNOWN.to_owned(),
        State::Value(value) => brief::text(&with_unknown_parts(value)),
        State::Missing => MISSING.to_owned(),
        State::Unknown => UNKNOWN.to_owned(),
        State::Failed(_) => "(fails)".to_owned(),
    }
}

/// Returns the signs that follow the result of a cell.
pub(super) fn marks(cell: &TableCell) -> String {
    let mut marks = String::new();
    if cell.is_inherited {
        marks += INHERITED;
    }
    if !cell.depends_on.is_empty() {
        marks += IN_DOUBT;
    }
    marks
}

/// Explains the signs that some tables use.
pub(super) fn legend(all: &[SiteTables<'_>]) -> Vec<String> {
    let rows = || all.iter().flat_map(|site| &site.tables).flat_map(|table| &table.rows);
    let cells = || rows().flat_map(|row| &row.cells);
    let mut legend = Vec::new();
    if cells().any(|cell| cell.is_inherited) {
        legend.push(format!("{INHERITED} inherited"));
    }
    if cells().any(|cell| cell.state == State::Missing) {
        legend.push(format!("{MISSING} not set"));
    }
    if cells().any(|cell| !cell.depends_on.is_empty()) {
        legend.push(format!("{IN_DOUBT} may differ by unknown input, such as facts"));
    }
    legend
}

/// Orders the cells of a row for a list. Each has the words for its hosts, unless it must name them.
///
/// If very many hosts share the most common result, it comes last, for all others. That is as exact as their names.
pub(super) fn listed<'r>(
    row: &'r TableRow,
    noun: &str,
    is_verbose: bool,
) -> Vec<(&'r TableCell, Option<String>)> {
    let mut cells: Vec<_> = row.cells.iter().map(|cell| (cell, None)).collect();
    let majority = row.cells[0].hosts.len();
    if majority > MAX_MAJORITY && !is_verbose {
        let which = if cells.len() == 1 { "all" } else { "the other" };
        cells[0].1 = Some(format!("{which} {}", count(majority, noun)));
        cells.rotate_left(1);
    }
    cells
}
