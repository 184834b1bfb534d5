//! Writes tables for a terminal or a pipe.
//!
//! On a terminal, long values are cut around the place where they differ. A path is never cut, because people
//! paste it; a long one gets a line of its own. If the columns still do not fit, each path lists its values instead:
//!
//! ```text
//! db.host
//!   "localhost"*   dev, test
//!   "db.internal"  live
//! ```

use std::collections::HashMap;
use std::io::{self, Write};

use strata_site::table::{TableCell, TableRow, ValueTable};
use strata_site::{HostId, State};
use unicode_width::UnicodeWidthStr as _;

use super::SiteTables;
use super::cells::{Headings, MAX_COLUMNS, legend, listed, marks, result_text};
use crate::global::Global;
use crate::output::brief::{BOLD, BOLD_RED, Brief, FAINT, painted};
use crate::output::host_names::HostNames;
use crate::report::one_line;
use crate::terminal;

const GAP: usize = 3;

/// A longer value does not widen its column.
const MAX_VALUE: usize = 60;

/// A value is not cut to less than this to make room for the paths.
const MIN_VALUE_BESIDE_PATH: usize = 20;

/// A value is never cut to less than this.
const MIN_VALUE: usize = 14;

/// The characters to keep before the first one in which values differ.
const CONTEXT: usize = 5;

/// In a list, a longer value has its hosts on the next line.
const MAX_LISTED_VALUE: usize = 40;

const BOLD_YELLOW: &str = "1;33";

/// The widths of a table's columns, without the gaps.
struct Widths {
    path: usize,
    columns: Vec<usize>,
}

struct TableWriter<'w> {
    out: &'w mut dyn Write,
    /// The columns of the terminal. Without them, nothing is cut.
    room: Option<usize>,
    color: bool,
    is_verbose: bool,
    noun: &'static str,
    names: HostNames<'w>,
    /// The names of each set of hosts, by its address and the room for them. Many rows share a set.
    written_names: HashMap<(*const HostId, usize), String>,
}

pub(super) fn write(all: &[SiteTables<'_>], global: Global, out: &mut dyn Write) -> io::Result<()> {
    let color = global.colors(&io::stdout());
    let mut is_first = true;
    for site in all {
        let mut writer = TableWriter {
            out: &mut *out,
            room: terminal::columns().filter(|_| !global.verbose),
            color,
            is_verbose: global.verbose,
            noun: site.fleet.noun(),
            names: HostNames::for_text(Brief { names: &site.names, is_verbose: global.verbose }),
            written_names: HashMap::new(),
        };
        for table in &site.tables {
            if !std::mem::take(&mut is_first) {
                writeln!(writer.out)?;
            }
            writer.table(table, &Headings::new(site, table))?;
        }
    }
    let legend = legend(all);
    if !legend.is_empty() {
        writeln!(out, "\n{}", painted(&legend.join("   "), FAINT, color))?;
    }
    Ok(())
}

impl TableWriter<'_> {
    fn table(&mut self, table: &ValueTable, headings: &Headings) -> io::Result<()> {
        writeln!(self.out, "{}", painted(&headings.headline, BOLD, self.color))?;
        if table.rows.is_empty() {
            let names = self.names.list(&table.hosts, self.room_after(2));
            return writeln!(self.out, "  {names}");
        }
        writeln!(self.out)?;
        let color = self.color;
        let Some(widths) = self.widths(table, headings) else {
            return table.rows.iter().try_for_each(|row| self.row_as_list(row));
        };

        let names = headings.columns.iter().map(|name| (painted(name, BOLD, color), name.width()));
        self.line("", names, &widths)?;
        for row in &table.rows {
            self.row_in_columns(table, row, &widths)?;
        }
        if !headings.counted.is_empty() {
            writeln!(self.out)?;
        }
        for &column in &headings.counted {
            let heading = &headings.columns[column];
            let names =
                self.names.list(&table.columns[column], self.room_after(heading.width() + 2));
            writeln!(self.out, "{}  {names}", painted(heading, BOLD, self.color))?;
        }
        Ok(())
    }

    fn room_after(&self, used: usize) -> usize {
        self.room.map_or(usize::MAX, |room| room.saturating_sub(used))
    }

    /// Returns `None` if the columns do not fit.
    fn widths(&self, table: &ValueTable, headings: &Headings) -> Option<Widths> {
        let most_columns = self.room.map_or(MAX_COLUMNS, |room| room / (GAP + 1));
        if table.columns.len() > most_columns {
            return None;
        }
        let mut needed = vec![0; table.columns.len()];
        for row in &table.rows {
            for (needed, cell) in needed.iter_mut().zip(table.cells_by_column(row)) {
                let width = result_text(cell).width() + marks(cell).width();
                if width <= MAX_VALUE || self.room.is_some() {
                    *needed = width.max(*needed);
                }
            }
        }
        let mut paths: Vec<_> = table.rows.iter().map(|row| one_line(&row.path).width()).collect();
        paths.sort_unstable();

        // Most paths should stand beside their values, or at least half. Otherwise the values get all the room.
        let attempts = [
            (paths[paths.len() * 3 / 4], MIN_VALUE_BESIDE_PATH),
            (paths[paths.len() / 2], MIN_VALUE_BESIDE_PATH),
            (0, MIN_VALUE),
        ];
        for (least_for_path, least_limit) in attempts {
            for limit in (least_limit..=MAX_VALUE).rev() {
                let fitted =
                    |(needed, name): (&usize, &String)| limit.min(*needed).max(name.width());
                let columns: Vec<_> = needed.iter().zip(&headings.columns).map(fitted).collect();
                let used = columns.iter().sum::<usize>() + GAP * columns.len();
                let Some(left) = self.room_after(0).checked_sub(used) else { continue };
                if left >= least_for_path {
                    let path = paths.iter().copied().rfind(|width| *width <= left).unwrap_or(0);
                    return Some(Widths { path, columns });
                }
            }
        }
        None
    }

    fn row_in_columns(
        &mut self,
        table: &ValueTable,
        row: &TableRow,
        widths: &Widths,
    ) -> io::Result<()> {
        let cells = table.cells_by_column(row);
        let Some(texts) = self.fitted(&cells, widths.columns.iter().copied()) else {
            return self.row_as_list(row);
        };
        let mut path = one_line(&row.path);
        if path.width() > widths.path {
            writeln!(self.out, "{}", std::mem::take(&mut path))?;
        }
        let color = self.color;
        let drawn = cells
            .iter()
            .zip(&texts)
            .map(|(cell, text)| (painted(text, style(cell), color), text.width()));
        self.line(&path, drawn, widths)
    }

    /// Writes one line of a table. Each cell comes with its width.
    fn line(
        &mut self,
        path: &str,
        cells: impl Iterator<Item = (String, usize)>,
        widths: &Widths,
    ) -> io::Result<()> {
        let mut line = path.to_owned();
        let mut padding = widths.path.saturating_sub(path.width());
        for ((text, width), column) in cells.zip(&widths.columns) {
            line += &" ".repeat(padding + GAP);
            line += &text;
            padding = column.saturating_sub(width);
        }
        writeln!(self.out, "{line}")
    }

    /// Writes some cells with their marks, each within a width. Returns `None` if a cut would hide a difference.
    fn fitted(
        &self,
        cells: &[&TableCell],
        widths: impl Iterator<Item = usize>,
    ) -> Option<Vec<String>> {
        if self.room.is_none() {
            return Some(cells.iter().map(|cell| result_text(cell) + &marks(cell)).collect());
        }
        let wholes: Vec<_> = cells.iter().map(|cell| result_text(cell)).collect();
        // Equal values must look equal, so all are cut to one width: the narrowest that any of them exceeds.
        let mut width = usize::MAX;
        for ((cell, whole), column) in cells.iter().zip(&wholes).zip(widths) {
            let room = column.saturating_sub(marks(cell).width());
            if whole.width() > room {
                width = width.min(room);
            }
        }
        let long: Vec<_> = wholes.iter().filter(|whole| whole.width() > width).collect();
        let first_difference = common_start(&long);

        let mut whole_of_cut = HashMap::new();
        let mut texts = Vec::new();
        for (cell, whole) in cells.iter().zip(&wholes) {
            let cut = excerpt(whole, first_difference, width);
            if *whole_of_cut.entry(cut.clone()).or_insert(whole) != whole {
                return None;
            }
            texts.push(cut + &marks(cell));
        }
        Some(texts)
    }

    fn row_as_list(&mut self, row: &TableRow) -> io::Result<()> {
        writeln!(self.out, "{}", painted(&one_line(&row.path), BOLD, self.color))?;
        let listed = listed(row, self.noun, self.is_verbose);
        let cells: Vec<_> = listed.iter().map(|(cell, _)| *cell).collect();
        let whole = || cells.iter().map(|cell| result_text(cell) + &marks(cell)).collect();
        let texts =
            self.fitted(&cells, std::iter::repeat(self.room_after(2))).unwrap_or_else(whole);
        let short_widths =
            texts.iter().map(|text| text.width()).filter(|width| *width <= MAX_LISTED_VALUE);
        let column = short_widths.max().unwrap_or(0);

        for ((cell, words), text) in listed.iter().zip(&texts) {
            write!(self.out, "  {}", painted(text, style(cell), self.color))?;
            if text.width() > column && self.room.is_some() {
                write!(self.out, "\n  {:column$}", "")?;
            }
            write!(self.out, "{:padding$}  ", "", padding = column.saturating_sub(text.width()))?;
            if let Some(words) = words {
                writeln!(self.out, "{words}")?;
                continue;
            }
            let room = self.room_after(column + 4);
            let known = self.written_names.entry((cell.hosts.as_ptr(), room));
            writeln!(self.out, "{}", known.or_insert_with(|| self.names.list(&cell.hosts, room)))?;
        }
        Ok(())
    }
}

const fn style(cell: &TableCell) -> &'static str {
    match cell.state {
        State::Missing | State::Unknown => BOLD_YELLOW,
        State::Failed(_) => BOLD_RED,
        State::Value(_) if cell.is_inherited => FAINT,
        State::Value(_) => "",
    }
}

/// Counts the characters that some texts start with alike. It is 0 if they are all equal.
fn common_start(texts: &[&String]) -> usize {
    let mut counts = Vec::new();
    for text in texts.iter().filter(|text| **text != texts[0]) {
        counts.push(
            text.chars().zip(texts[0].chars()).take_while(|(own, first)| own == first).count(),
        );
    }
    counts.into_iter().min().unwrap_or(0)
}

/// Cuts a text to a width, and keeps the characters from the position `wanted` on as far as they fit.
fn excerpt(text: &str, wanted: usize, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    let characters: Vec<char> = text.chars().collect();
    let latest_start = characters.len().saturating_sub(width.saturating_sub(1));
    let start =
        if wanted <= width / 2 { 0 } else { wanted.saturating_sub(CONTEXT).min(latest_start) };
    let mut cut = if start > 0 { "…".to_owned() } else { String::new() };
    cut.extend(characters[start..].iter().take(width + 1));
    if cut.width() > width {
        while cut.width() >= width && cut.pop().is_some() {}
        cut.push('…');
    }
    cut
}
