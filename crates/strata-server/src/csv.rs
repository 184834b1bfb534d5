//! Tables as CSV (RFC 4180), for spreadsheets.

use http::StatusCode;
use strata_site::{State, records};
use strata_value::Value;

use crate::Response;

/// Without it, Excel does not read UTF-8.
const BYTE_ORDER_MARK: char = '\u{feff}';

pub(crate) struct Table {
    /// The name of the file.
    name: &'static str,
    text: String,
}

pub(crate) enum Cell {
    Text(String),
    Count(usize),
}

impl Table {
    pub(crate) fn new<'h>(name: &'static str, headings: impl IntoIterator<Item = &'h str>) -> Self {
        let mut table = Self { name, text: BYTE_ORDER_MARK.into() };
        table.push(headings.into_iter().map(Cell::from));
        table
    }

    /// Takes a table that is written already.
    pub(crate) fn of_text(name: &'static str, text: &str) -> Self {
        Self { name, text: format!("{BYTE_ORDER_MARK}{text}") }
    }

    pub(crate) fn push(&mut self, row: impl IntoIterator<Item = Cell>) {
        let cell = |cell| match cell {
            Cell::Text(text) => {
                format!("\"{}\"", records::as_spreadsheet_text(&text).replace('"', "\"\""))
            }
            Cell::Count(count) => count.to_string(),
        };
        self.text += &row.into_iter().map(cell).collect::<Vec<_>>().join(",");
        self.text += "\r\n";
    }

    pub(crate) fn into_response(self) -> Response {
        let mut response = Response::new(StatusCode::OK, "text/csv; charset=utf-8", self.text);
        response.file_name = Some(self.name);
        response
    }
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

/// A value is JSON, so that the string `"80"` differs from the number.
impl From<&State> for Cell {
    fn from(state: &State) -> Self {
        Self::Text(match state {
            State::Value(value) => records::json(value),
            State::Missing => String::new(),
            State::Unknown => "unknown".to_owned(),
            State::Failed(error) => format!("fails: {}", error.message),
        })
    }
}

impl Cell {
    pub(crate) fn joined(all: impl IntoIterator<Item: ToString>) -> Self {
        Self::Text(all.into_iter().map(|it| it.to_string()).collect::<Vec<_>>().join(", "))
    }

    pub(crate) fn fact(value: Option<&Value>) -> Self {
        let text =
            |value: &Value| value.as_str().map_or_else(|| records::json(value), str::to_owned);
        Self::Text(value.map(text).unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use strata_site::records::as_spreadsheet_text as as_text;

    #[test]
    fn no_cell_is_a_formula_or_a_number() {
        for text in ["=1+1", "+1", "-1", "@SUM(A1)", "\t=1", " =1", "0755", "1-2", "(1)", "＝1"] {
            assert!(as_text(text).starts_with('\''), "{text}");
        }
        assert_eq!(as_text("a;=1;\" @b;c"), "a;'=1;\" '@b;c");
        for text in ["web1", "\"=1\"", "[1,-2]", "/etc/a-b", ""] {
            assert_eq!(as_text(text), text);
        }
    }
}
