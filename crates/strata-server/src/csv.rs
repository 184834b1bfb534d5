//! Tables as CSV (RFC 4180), for spreadsheets.

use http::StatusCode;
use strata_site::State;
use strata_site::model::spreadsheet::{Cell, CsvWriter};
use strata_value::Value;

use crate::Response;

/// Without it, Excel does not read UTF-8.
const BYTE_ORDER_MARK: &str = "\u{feff}";

pub(crate) struct Table {
    /// The name of the file.
    name: &'static str,
    bytes: Vec<u8>,
}

impl Table {
    pub(crate) fn new<'h>(name: &'static str, headings: impl IntoIterator<Item = &'h str>) -> Self {
        let mut table = Self::of_csv(name, &[]);
        table.push(headings.into_iter().map(Cell::from));
        table
    }

    /// Takes a table that is written already.
    pub(crate) fn of_csv(name: &'static str, csv: &[u8]) -> Self {
        Self { name, bytes: [BYTE_ORDER_MARK.as_bytes(), csv].concat() }
    }

    pub(crate) fn push(&mut self, row: impl IntoIterator<Item = Cell>) {
        let mut writer = CsvWriter::new(&mut self.bytes);
        writer.write_row(row).and_then(|()| writer.finish()).expect("memory takes any row");
    }

    pub(crate) fn into_response(self) -> Response {
        let text = String::from_utf8_lossy(&self.bytes).into_owned();
        let mut response = Response::new(StatusCode::OK, "text/csv; charset=utf-8", text);
        response.file_name = Some(self.name);
        response
    }
}

pub(crate) fn cell_of_fact(value: Option<Value>) -> Cell {
    Cell::from(&value.map_or(State::Missing, State::Value))
}
