//! Words which hosts get which value, for hovers and hints.

use std::ops::Range;
use std::path::Path;

use crate::disclosure::{ShownRows, ShownValues};
use strata_diagnostics::{count, one_line};
use strata_files::path::PathExt as _;
use strata_site::model::text::cut;
use strata_site::records::{SENSITIVE, json};
use strata_site::{AnyFleet, Fate, Location, Row, State};
use strata_workspace::Workspace;

use crate::Hint;
use crate::kind::FileKind;
use crate::request::{Request, line_after};

const MAX_NAMES: usize = 2;
const VALUE_COLUMNS: usize = 48;

/// Returns the lines of a hover that say what the hosts get. `missing` words the result of those that have no value.
pub(crate) fn lines(request: &Request<'_>, values: &ShownValues, missing: &str) -> Vec<String> {
    let reason = match (values, request.workspace) {
        (ShownValues::Rows(shown), Some(workspace)) => return table(workspace, shown, missing),
        (ShownValues::InvalidCode, _) => "(unknown while the configuration has an error)",
        (ShownValues::TooManyHosts, _) => {
            "(too many hosts differ; `strata catalog --explain` shows one)"
        }
        _ => return Vec::new(),
    };
    vec![reason.to_owned()]
}

/// Gives each row a line with its value, its hosts and its locations.
fn table(workspace: &Workspace, shown: &ShownRows, missing: &str) -> Vec<String> {
    let fleet = &*shown.fleet;
    let value = |row: &Row| match &row.state {
        State::Value(value) if !value.marks().is_empty() => SENSITIVE.to_owned(),
        State::Value(value) => cut(&json(value), VALUE_COLUMNS),
        State::Missing => missing.to_owned(),
        State::Unknown => "(unknown)".to_owned(),
        State::Failed(error) => format!("(fails with {})", error.code),
    };
    let mut cells = Vec::new();
    for row in &shown.rows {
        cells.push([value(row), hosts(fleet, row), origins(workspace, row)]);
    }
    for row in shown.written() {
        cells.push([value(row), "as written".to_owned(), origins(workspace, row)]);
    }
    let [first, second] =
        [0, 1].map(|at| cells.iter().map(|it| it[at].chars().count()).max().unwrap_or(0));
    let mut lines = Vec::new();
    for [value, hosts, origins] in cells {
        lines.push(format!("{value:first$}  {hosts:second$}  {origins}").trim_end().to_owned());
    }
    let more = shown.left_out().len();
    if more > 0 {
        let hosts = count(shown.left_out().sum(), fleet.noun());
        lines.insert(shown.rows.len(), format!("and {more} more values for {hosts}"));
    }
    if shown.more_written() > 0 {
        lines.push(format!("and {} more written values", shown.more_written()));
    }
    lines
}

fn hosts(fleet: &dyn AnyFleet, row: &Row) -> String {
    let all = count(row.hosts.len(), fleet.noun());
    if row.hosts.len() == fleet.hosts().len() && row.hosts.len() > MAX_NAMES {
        return format!("all {all}");
    }
    let name = |host: &u32| one_line(strata_site::host_name(&fleet.hosts()[*host as usize]));
    let names: Vec<_> = row.hosts.iter().take(MAX_NAMES).map(name).collect();
    if row.hosts.len() > MAX_NAMES { format!("{all}: {}, …", names[0]) } else { names.join(", ") }
}

fn origins(workspace: &Workspace, row: &Row) -> String {
    let of_error = row.state.error().and_then(|error| error.location.as_ref());
    let all: Vec<&Location> = row.locations.iter().chain(of_error).collect();
    let mut parts = Vec::new();
    if let Some(Location { file, line, .. }) = all.first() {
        let file =
            Path::new(file).strip_prefix(&workspace.settings.directory).unwrap_or(file.as_ref());
        parts.push(one_line(&format!("{}:{line}", strata_files::path::clean(&file.slashed()))));
    }
    if all.len() > 1 {
        parts.push(format!("and {} more", all.len() - 1));
    }
    if let Some(variable) = row.depends_on.first() {
        parts.push(format!("(may depend on {})", one_line(variable)));
    }
    parts.join(" ")
}

pub(crate) fn hints(request: &Request<'_>, range: Range<usize>) -> Vec<Hint> {
    if !matches!(request.kind, FileKind::Data | FileKind::TerraformVariables) || !is_data(request) {
        return Vec::new();
    }
    let Some(fleet) = request.fleet() else { return Vec::new() };
    let Some(file) = request.disclosure().file_in(&*fleet) else { return Vec::new() };
    let mut starts = vec![0];
    starts.extend(request.text.match_indices('\n').map(|(at, _)| at + 1));
    let mut hints = Vec::new();
    for (key, line) in file.keys() {
        let Some(start) = line.checked_sub(1).and_then(|at| starts.get(at)) else { continue };
        let offset = start + line_after(request.text, *start).len();
        if *start <= range.end && offset >= range.start {
            hints.extend(
                wording(&file.fate(key, line), fleet.noun()).map(|text| Hint { offset, text }),
            );
        }
    }
    hints
}

/// Says nothing if no host reads the value. `lint` explains that.
fn wording(fate: &Fate, noun: &str) -> Option<String> {
    let Fate { won, merged, unknown, failed, .. } = *fate;
    let readers = won + merged + unknown + failed + fate.shadowed.values().sum::<usize>();
    if readers == 0 {
        return None;
    }
    let all = count(readers, noun);
    let mut parts = Vec::new();
    for (number, verb) in
        [(won, "wins"), (merged, "merged"), (unknown, "unknown"), (failed, "fails")]
    {
        if number == readers {
            return Some(format!("{verb} for {all}"));
        } else if number > 0 {
            parts.push(format!("{verb} for {number}"));
        }
    }
    if parts.is_empty() {
        parts.push("wins for 0".to_owned());
    }
    Some(format!("{} of {all}", parts.join(", ")))
}

/// Whether a level of the site can name the file.
pub(crate) fn is_data(request: &Request<'_>) -> bool {
    if let Some(workspace) = request.tree() {
        return workspace.index().is_ok_and(|it| it.code_index().is_data(&request.identity()));
    }
    request.fleet().is_some_and(|fleet| request.disclosure().file_in(&*fleet).is_some())
}
