//! Writes tables as CSV (RFC 4180).

use std::io::{self, Write};
use std::iter::repeat_n;

use super::{TableRow, ValueTable};
use crate::model::spreadsheet::{Cell, CsvWriter};

impl ValueTable {
    /// Writes some tables as one, in which each has its own columns. Each comes with the names of all hosts of its fleet.
    pub fn write_csv(
        tables: &[(&Self, &[&str])],
        is_wanted: impl Fn(&TableRow) -> bool,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let mut writer = CsvWriter::new(out);
        let mut headings = vec![Cell::from("path")];
        for (table, names) in tables {
            for column in &table.columns {
                headings.push(Cell::joined(column.iter().map(|host| names[*host as usize])));
            }
        }
        writer.write_row(headings)?;

        let mut columns_before = 0;
        let mut columns_after: usize = tables.iter().map(|(table, _)| table.columns.len()).sum();
        for (table, _) in tables {
            columns_after -= table.columns.len();
            for row in table.rows.iter().filter(|row| is_wanted(row)) {
                let mut cells = vec![Cell::from(row.path.as_str())];
                cells.extend(repeat_n(Cell::default(), columns_before));
                for cell in table.cells_by_column(row) {
                    cells.push(Cell::of_result(&cell.state, cell.is_in_doubt));
                }
                cells.extend(repeat_n(Cell::default(), columns_after));
                writer.write_row(cells)?;
            }
            columns_before += table.columns.len();
        }
        writer.finish()
    }
}
