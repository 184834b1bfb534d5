//! The environment variables that templates see.

use std::ffi::OsString;
use std::io;
use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::{Key, Map, Value};

use crate::input::{self, ReadError};

const FILE: &str = ".env";

const LINE_ENDS: [char; 2] = ['\n', '\r'];

/// Skips variables that are not valid UTF-8.
pub(in crate::commands) fn of_process() -> Map {
    let text = |(name, value): (OsString, OsString)| {
        Some((Key::new(name.to_str()?), Value::string(value.to_str()?)))
    };
    std::env::vars_os().filter_map(text).collect()
}

/// Overrides the process's variables with `.env` in the working directory, if it exists.
pub(super) fn with_file(warnings: &mut Diagnostics) -> Result<Map, Diagnostics> {
    let bytes = match input::file(Path::new(FILE)) {
        Ok(bytes) => bytes,
        Err(ReadError::Failed(why)) if why.kind() == io::ErrorKind::NotFound => {
            return Ok(of_process());
        }
        Err(error) => {
            let hint = "check its permissions, or remove `--read-env`";
            return Err(error.diagnostic(FILE, "io", hint).into());
        }
    };
    let text = strata_codec::decode(FILE, bytes)?;
    warnings.extend(text.split(LINE_ENDS).filter_map(kept_comment));
    let of_file: Map =
        variables(&text).map(|(name, value)| (Key::new(name), Value::string(value))).collect();
    // As in CCM, an empty value in the file replaces nothing.
    let (empty, filled): (Vec<_>, Vec<_>) =
        of_file.iter().cloned().partition(|entry| entry.value.as_str() == Some(""));
    let all = [empty, of_process().entries().to_vec(), filled].concat();
    Ok(Map::new(all))
}

/// Parses `NAME=value` lines, with optional `export` and quotes, and skips all others.
///
/// CCM differs: it reads comments that contain `=` as variables, and keeps `export` and closing
/// quotes.
fn variables(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.split(LINE_ENDS).filter_map(|line| {
        let line = line.trim();
        let (name, value) = line.split_once('=').filter(|_| !line.starts_with('#'))?;
        let name = name.strip_prefix("export ").unwrap_or(name).trim();
        (!name.is_empty()).then(|| (name, unquoted(value.trim())))
    })
}

/// Unlike a shell, CCM keeps a trailing comment as part of the value.
fn kept_comment(line: &str) -> Option<Diagnostic> {
    let (name, _) = variables(line).next()?;
    let value = line.split_once('=')?.1.trim_end();
    let is_quoted = unquoted(value.trim()) != value.trim();
    (!is_quoted && (value.contains(" #") || value.contains("\t#"))).then(|| {
        Diagnostic::warning(
            "usage",
            format!("the comment after `{name}` in `{FILE}` is part of its value"),
        )
        .hint("move the comment to its own line, or quote the value")
    })
}

fn unquoted(value: &str) -> &str {
    let within = |quote| value.strip_prefix(quote).and_then(|rest| rest.strip_suffix(quote));
    within('"').or_else(|| within('\'')).unwrap_or(value)
}

#[cfg(test)]
mod tests {
    use super::variables;

    #[test]
    fn a_file_has_a_variable_a_line() {
        let text = "A=\"quoted\"\n# B=comment\nexport C = 'x=y'\n\nword\nD=\n=e\r\nE=\"\n";
        let found: Vec<_> = variables(text).collect();
        assert_eq!(found, [("A", "quoted"), ("C", "x=y"), ("D", ""), ("E", "\"")]);
    }
}
