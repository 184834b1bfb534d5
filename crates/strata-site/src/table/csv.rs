//! Writes [tables of values](ValueTable) as one CSV file, with a row for each path and a column for each group of hosts.

use std::io::{self, Write};

use hashbrown::HashMap;

use super::{TableRow, ValueTable};
use crate::model::spreadsheet::{Cell, CsvWriter};

/// The headings of all tables, in the order in which they first appear.
#[derive(Default)]
struct Headings {
    texts: Vec<String>,
    positions: HashMap<String, usize>,
}

/// Where a table has its cells in the file.
struct Placement<'t> {
    /// The start that the names of its hosts share, and that its headings leave out.
    title: &'t str,
    /// For each of its columns, the positions among the headings.
    columns: Vec<Vec<usize>>,
}

impl ValueTable {
    /// Writes some tables as one. Each comes with the names of all hosts of its fleet.
    ///
    /// With several tables, the hosts `shop:live` and `mail:live` share the column `live`. A first column, `table`,
    /// then says whether a row is for `shop` or for `mail`.
    pub fn write_csv(
        tables: &[(&Self, &[&str])],
        is_wanted: impl Fn(&TableRow) -> bool,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let mut headings = Headings::default();
        let mut placements = Vec::new();
        for (table, names) in tables {
            let title = if tables.len() > 1 { table.shared_start(names) } else { None };
            placements.push(headings.place(table, names, title));
        }
        let has_titles = placements.iter().any(|placement| !placement.title.is_empty());
        let first_cells = |title: &str, path: &str| {
            let mut cells = vec![Cell::from(path)];
            if has_titles {
                cells.insert(0, Cell::from(title));
            }
            cells
        };

        let mut writer = CsvWriter::new(out);
        let of_hosts = headings.texts.iter().map(|text| Cell::from(text.as_str()));
        writer.write_row(first_cells("table", "path").into_iter().chain(of_hosts))?;
        for ((table, _), placement) in tables.iter().zip(&placements) {
            for row in table.rows.iter().filter(|row| is_wanted(row)) {
                let mut cells = vec![Cell::default(); headings.texts.len()];
                let own_cells = table.cells_by_column(row);
                for (cell, positions) in own_cells.into_iter().zip(&placement.columns) {
                    for position in positions {
                        cells[*position] = Cell::of_result(&cell.state, cell.is_in_doubt);
                    }
                }
                writer
                    .write_row(first_cells(placement.title, &row.path).into_iter().chain(cells))?;
            }
        }
        writer.finish()
    }

    /// Returns what the names of all its hosts have before their last colon.
    pub fn shared_start<'n>(&self, names: &[&'n str]) -> Option<&'n str> {
        let mut starts =
            self.hosts.iter().map(|host| Some(names[*host as usize].rsplit_once(':')?.0));
        let first = starts.next()?;
        if starts.all(|start| start == first) { first } else { None }
    }
}

impl Headings {
    /// Adds the headings of a table. With a `title`, each host gets a column that other tables may share.
    /// Without one, each column of the table gets a new heading with the names of its hosts.
    fn place<'t>(
        &mut self,
        table: &ValueTable,
        names: &[&str],
        title: Option<&'t str>,
    ) -> Placement<'t> {
        let mut columns = Vec::new();
        for hosts in &table.columns {
            let own_names = hosts.iter().map(|host| names[*host as usize]);
            columns.push(match title {
                Some(title) => {
                    own_names.map(|name| self.shared(&name[title.len() + 1..])).collect()
                }
                None => vec![self.add(Vec::from_iter(own_names).join(", "))],
            });
        }
        Placement { title: title.unwrap_or_default(), columns }
    }

    fn shared(&mut self, text: &str) -> usize {
        if let Some(position) = self.positions.get(text) {
            return *position;
        }
        self.positions.insert(text.to_owned(), self.texts.len());
        self.add(text.to_owned())
    }

    fn add(&mut self, text: String) -> usize {
        self.texts.push(text);
        self.texts.len() - 1
    }
}
