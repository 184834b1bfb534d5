//! Finds the secrets of Kubernetes in YAML that may not parse as one document, such as a template.

use strata_diagnostics::without_bom;

use std::collections::BTreeSet;

const DATA_KEYS: [&str; 2] = ["data", "stringData"];

/// A line of YAML, as far as its own text tells.
struct Line<'t> {
    text: &'t str,
    /// The width of its indentation, with the dashes of lists.
    column: usize,
    /// The key of its entry. A comment, an interpolation and a directive have none.
    key: Option<&'t str>,
    /// Whether it is `kind: Secret`.
    declares_secret: bool,
}

impl<'t> Line<'t> {
    fn new(text: &'t str) -> Self {
        let text = without_bom(text);
        let entry = text.trim_start_matches([' ', '\t', '-']);
        let (name, value) = entry.split_once(':').unwrap_or((entry, ""));
        let name = unquoted(name);
        let key = name.starts_with(char::is_alphabetic).then_some(name);
        let first_word = value.split_whitespace().next().map(unquoted);
        let declares_secret = key == Some("kind") && first_word == Some("Secret");
        Self { text, column: text.len() - entry.len(), key, declares_secret }
    }

    /// Whether it ends a map whose keys are in that column. An outer key, the next element and the next document do.
    fn ends_map_in(&self, column: usize) -> bool {
        let indentation = self.text.len() - self.text.trim_start().len();
        let starts_document = self.text.trim() == "---" && indentation <= column;
        starts_document || (self.key.is_some() && indentation < column)
    }
}

/// Whether a text has any [lines of a secret's data](lines_of_kubernetes_secrets).
pub(super) fn has_kubernetes_data(yaml: &str) -> bool {
    yaml.contains("Secret") && !lines_of_kubernetes_secrets(yaml).is_empty()
}

/// Lists the lines under `data` and `stringData`, where those are beside a `kind: Secret`. If a manifest is in
/// braces, it lists the pieces of lines that are their values.
///
/// ```yaml
/// kind: Secret
/// stringData:               # listed
/// %{ for k, v in pins ~}    # listed, because only a key ends the data
///   ${k}: ${v}              # listed
/// %{ endfor ~}              # listed
/// metadata:
///   name: ${name}
/// ```
pub fn lines_of_kubernetes_secrets(yaml: &str) -> Vec<&str> {
    let lines: Vec<_> = yaml.lines().map(Line::new).collect();
    let mut found = data_in_braces(yaml);
    let mut columns = BTreeSet::new();
    for line in &lines {
        if line.declares_secret {
            columns.insert(line.column);
        }
    }
    for column in columns {
        for map in lines.chunk_by(|_, next| !next.ends_map_in(column)) {
            if map.iter().any(|line| line.declares_secret && line.column == column) {
                found.extend(data_in_lines(map, column));
            }
        }
    }
    found
}

/// Lists the lines under `data` and `stringData` of a map whose keys are in that column.
fn data_in_lines<'t>(map: &[Line<'t>], column: usize) -> Vec<&'t str> {
    let mut found = Vec::new();
    let mut is_in_data = false;
    for line in map {
        if let Some(key) = line.key
            && line.column <= column
        {
            is_in_data = line.column == column && DATA_KEYS.contains(&key);
        }
        if is_in_data {
            found.push(line.text);
        }
    }
    found
}

/// Lists the values of `data` and `stringData` in text such as `{kind: Secret, data: {db: ${pin}}}`.
///
/// A password may have braces too, so they cannot tell which manifest an entry belongs to. One `kind: Secret` therefore
/// counts for all the data in braces that the text has.
fn data_in_braces(yaml: &str) -> Vec<&str> {
    let mut found = Vec::new();
    if !entries_in_braces(yaml).any(is_kind_secret) {
        return found;
    }
    let mut rest = yaml;
    while let Some(start) = entries_in_braces(rest).find_map(data_of) {
        let (value, after) = start.split_at(end_of_braces(start));
        found.push(value);
        rest = after;
    }
    found
}

fn is_kind_secret(entry: &str) -> bool {
    let after_word = value_of(entry, "kind").unwrap_or_default().strip_prefix("Secret");
    after_word.is_some_and(|rest| !rest.starts_with(char::is_alphanumeric))
}

fn data_of(entry: &str) -> Option<&str> {
    DATA_KEYS.iter().find_map(|key| value_of(entry, key))
}

/// Returns the rest of the text from each place where an entry can start.
fn entries_in_braces(yaml: &str) -> impl Iterator<Item = &str> {
    yaml.match_indices(['{', ',']).map(|(at, _)| &yaml[at + 1..])
}

/// Returns the rest of the text from an entry's value, if the entry has that key.
fn value_of<'t>(entry: &'t str, key: &str) -> Option<&'t str> {
    // In a string of HCL, quotes are escaped.
    let is_padding = |c: char| c.is_whitespace() || matches!(c, '"' | '\'' | '\\');
    let after_key = entry.trim_start_matches(is_padding).strip_prefix(key)?;
    let value = after_key.trim_start_matches(is_padding).strip_prefix(':')?;
    Some(value.trim_start_matches(is_padding))
}

/// Locates the brace that closes the first one that opens, or else the end of the text. Braces in quotes do not count.
fn end_of_braces(text: &str) -> usize {
    let mut depth = 0;
    let mut open_quote = None;
    for (at, c) in text.char_indices() {
        match (open_quote, c) {
            (Some(quote), _) if c == quote => open_quote = None,
            (None, '"' | '\'') => open_quote = Some(c),
            (None, '{') => depth += 1,
            (None, '}') if depth > 1 => depth -= 1,
            (None, '}') => return at,
            _ => {}
        }
    }
    text.len()
}

/// In JSON and in YAML with braces, a comma follows a value.
fn unquoted(word: &str) -> &str {
    word.trim_matches(['"', '\'', ','])
}
