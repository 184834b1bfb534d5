//! Writes tables as Markdown. With too many columns, a table has a row for each value of each path.

use std::io::{self, Write};

use strata_site::State;
use strata_site::table::{TableCell, ValueTable};

use super::SiteTables;
use super::cells::{Headings, MAX_COLUMNS, MISSING, legend, listed, marks, result_text};
use crate::global::Global;
use crate::output::brief::Brief;
use crate::output::host_names::HostNames;
use crate::output::markdown::{code_in_cell, escape_markup, text_in_cell};

/// The room for a list of hosts, unless `--verbose` is given.
const NAMES_WIDTH: usize = 200;

pub(super) fn write(all: &[SiteTables<'_>], global: Global, out: &mut dyn Write) -> io::Result<()> {
    let mut is_first = true;
    for site in all {
        let mut names = HostNames::new(Brief { names: &site.names, is_verbose: global.verbose });
        for table in &site.tables {
            if !std::mem::take(&mut is_first) {
                writeln!(out)?;
            }
            let headings = Headings::new(site, table);
            writeln!(out, "**{}**", escape_markup(&headings.headline))?;
            if table.rows.is_empty() {
                continue;
            }
            if table.columns.len() <= MAX_COLUMNS {
                in_columns(table, &headings, &mut names, out)?;
            } else {
                as_list(table, site.fleet.noun(), &mut names, global, out)?;
            }
        }
    }
    let legend = legend(all);
    if !legend.is_empty() {
        writeln!(out, "\n{}", escape_markup(&legend.join(" · ")))?;
    }
    Ok(())
}

fn in_columns(
    table: &ValueTable,
    headings: &Headings,
    names: &mut HostNames<'_>,
    out: &mut dyn Write,
) -> io::Result<()> {
    let columns: Vec<_> = headings.columns.iter().map(|name| text_in_cell(name)).collect();
    writeln!(out, "\n| path | {} |", columns.join(" | "))?;
    writeln!(out, "| --- |{}", " --- |".repeat(columns.len()))?;
    for row in &table.rows {
        let cells: Vec<_> = table.cells_by_column(row).into_iter().map(cell_markup).collect();
        writeln!(out, "| {} | {} |", code_in_cell(&row.path), cells.join(" | "))?;
    }
    for &column in &headings.counted {
        let hosts = names.list(&table.columns[column], NAMES_WIDTH);
        writeln!(out, "\n**{}**: {}", columns[column], escape_markup(&hosts))?;
    }
    Ok(())
}

fn as_list(
    table: &ValueTable,
    noun: &str,
    names: &mut HostNames<'_>,
    global: Global,
    out: &mut dyn Write,
) -> io::Result<()> {
    writeln!(out, "\n| path | value | {noun}s |\n| --- | --- | --- |")?;
    for row in &table.rows {
        let mut path = code_in_cell(&row.path);
        for (cell, words) in listed(row, noun, global.verbose) {
            let hosts = words.unwrap_or_else(|| names.list(&cell.hosts, NAMES_WIDTH));
            writeln!(out, "| {path} | {} | {} |", cell_markup(cell), text_in_cell(&hosts))?;
            path.clear();
        }
    }
    Ok(())
}

fn cell_markup(cell: &TableCell) -> String {
    let result = match cell.state {
        State::Missing => format!("**{MISSING}**"),
        _ => code_in_cell(&result_text(cell)),
    };
    result + &escape_markup(&marks(cell))
}
