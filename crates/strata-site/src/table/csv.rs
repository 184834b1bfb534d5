//! Writes tables as CSV (RFC 4180).

use std::io::{self, Write};

use super::{TableRow, ValueTable};
use crate::model::State;
use crate::model::records::{SENSITIVE, as_spreadsheet_text, json};

impl ValueTable {
    /// Writes some tables as one, in which each has its own columns. Each comes with the names of all hosts of its fleet.
    pub fn write_csv(
        tables: &[(&Self, &[&str])],
        is_wanted: impl Fn(&TableRow) -> bool,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        write!(out, "path")?;
        for (table, names) in tables {
            for column in &table.columns {
                let hosts: Vec<_> = column.iter().map(|host| names[*host as usize]).collect();
                write!(out, ",{}", text_field(&hosts.join(", ")))?;
            }
        }
        writeln!(out)?;

        let mut columns_before = 0;
        let mut columns_after: usize = tables.iter().map(|(table, _)| table.columns.len()).sum();
        for (table, _) in tables {
            columns_after -= table.columns.len();
            for row in table.rows.iter().filter(|row| is_wanted(row)) {
                write!(out, "{}{}", text_field(&row.path), ",".repeat(columns_before))?;
                for cell in table.cells_by_column(row) {
                    write!(out, ",{}", state_field(&cell.state))?;
                }
                writeln!(out, "{}", ",".repeat(columns_after))?;
            }
            columns_before += table.columns.len();
        }
        Ok(())
    }
}

/// A value is JSON, but a string needs no quotes if it cannot be taken for anything else.
fn state_field(state: &State) -> String {
    let value = match state {
        State::Value(value) if value.marks().is_empty() => value,
        State::Value(_) => return SENSITIVE.to_owned(),
        State::Missing => return String::new(),
        State::Unknown => return "(unknown)".to_owned(),
        State::Failed(_) => return "(fails)".to_owned(),
    };
    match value.as_str() {
        Some(text) if is_plain_text(text) => text_field(text),
        _ if value.as_number().is_some() => json(value),
        _ => text_field(&json(value)),
    }
}

fn is_plain_text(text: &str) -> bool {
    text.starts_with(|first: char| first.is_alphabetic() || first == '/')
        && strata_diagnostics::one_line(text) == text
        && !["true", "false", "null"].iter().any(|word| text.eq_ignore_ascii_case(word))
}

fn text_field(text: &str) -> String {
    let text = as_spreadsheet_text(&strata_diagnostics::one_line(text));
    if text.contains([',', '"']) { format!("\"{}\"", text.replace('"', "\"\"")) } else { text }
}
