//! Reads the documents of a YAML file as Spring Boot does, which is by YAML 1.1.
//!
//! The reader of plain settings takes one document. So each is read as a file of its own, and its locations are then
//! moved into the real file.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile, Span};
use strata_files::DecryptSops;
use strata_value::{Origin, Value};

use crate::conventions::{Section, tree};
use crate::spelling::{Difference, difference, written};
use crate::{Convention, file, helm};

/// One document as a file of its own.
struct DocumentCopy {
    source: Arc<SourceFile>,
    /// The address of the document in the real file.
    start: u32,
}

pub(super) fn parse(
    source: &SourceFile,
    sops: Option<&dyn DecryptSops>,
) -> Result<Vec<Section>, Diagnostics> {
    // YAML forbids `@` at the start of a value, but Maven replaces `@name@` before Spring reads the file.
    let tokens = maven_tokens(source.text());
    let mut text = source.text().to_string();
    for token in &tokens {
        text = text.replace(token, &disguised(token));
    }

    let mut sections = Vec::new();
    let starts = document_starts(&text);
    for (position, &start) in starts.iter().enumerate() {
        let end = starts.get(position + 1).copied().unwrap_or(text.len());
        let copy = DocumentCopy {
            source: SourceFile::new(source.name(), &text[start..end]),
            start: source.span(start..start).start,
        };
        let (values, warnings) =
            file::read(&copy.source, sops).map_err(|errors| copy.move_all(errors))?;
        let mut properties = tree::flatten(&values, Convention::Spring);
        for property in &mut properties {
            let mut value = by_yaml_1_1(&copy.source, &property.value);
            for token in &tokens {
                if value.marks().is_empty()
                    && let Some(text) = value.as_str()
                {
                    value = Value::string(text.replace(&disguised(token), token));
                }
            }
            property.value = value.at(copy.move_origin(property.value.origin()));
            for part in &mut property.path {
                part.origin = copy.move_origin(part.origin);
                for token in &tokens {
                    part.name = part.name.replace(&disguised(token), token);
                }
            }
        }
        if !properties.is_empty() {
            let warnings = copy.move_all(warnings);
            sections.push(Section { properties, warnings, ..Section::default() });
        }
    }
    Ok(sections)
}

/// Lists the offsets at which documents start. YAML allows a line `---` nowhere else, not even in a string.
fn document_starts(text: &str) -> Vec<usize> {
    let mut starts = vec![0];
    for (at, _) in text.match_indices("\n---") {
        if text[at + 4..].chars().next().is_none_or(char::is_whitespace) {
            starts.push(at + 1);
        }
    }
    starts
}

/// Lists the placeholders such as `@project.version@` that may start a value.
fn maven_tokens(text: &str) -> BTreeSet<&str> {
    let mut tokens = BTreeSet::new();
    for (at, _) in text.match_indices('@') {
        let after =
            text[at + 1..].trim_start_matches(|c: char| c.is_alphanumeric() || "._-".contains(c));
        let end = text.len() - after.len();
        if text[..at].ends_with([' ', '\t', '[', ',']) && after.starts_with('@') && end > at + 1 {
            tokens.insert(&text[at..=end]);
        }
    }
    tokens
}

/// Returns a text of the same length that may start a value.
fn disguised(token: &str) -> String {
    token.replace('@', "^")
}

/// Returns the value that Spring has for a scalar. It takes `null` for an empty string.
fn by_yaml_1_1(file: &SourceFile, value: &Value) -> Value {
    if value.is_null() && value.marks().is_empty() {
        return Value::string("");
    }
    let Some(text) = written(file, value) else { return value.clone() };
    match difference(text, false) {
        Some(Difference::Number) if text.contains(':') => base_60(text).unwrap_or(value.clone()),
        Some(Difference::Text) if !text.contains(['e', 'E']) => Value::string(text),
        // Helm's reader has the same booleans and numbers.
        Some(Difference::Boolean | Difference::Octal | Difference::Number) => {
            helm::read(value, Some(text))
        }
        Some(Difference::Text) | None => value.clone(),
    }
}

/// Reads `1:30` as 90. With a leading zero, it stays a string.
fn base_60(text: &str) -> Option<Value> {
    let digits = text.strip_prefix(['+', '-']).unwrap_or(text);
    if digits.starts_with('0') {
        return None;
    }
    let mut number: i64 = 0;
    for digit in digits.split(':') {
        number = number.checked_mul(60)?.checked_add(digit.parse().ok()?)?;
    }
    Some(Value::int(if text.starts_with('-') { -number } else { number }))
}

impl DocumentCopy {
    fn move_address(&self, address: u32) -> u32 {
        address.saturating_sub(self.source.base()) + self.start
    }

    fn move_origin(&self, origin: Origin) -> Origin {
        origin.address().map_or(origin, |address| Origin::at(self.move_address(address)))
    }

    fn move_all(&self, diagnostics: Diagnostics) -> Diagnostics {
        let mut moved = Diagnostics::new();
        for mut diagnostic in diagnostics {
            for label in diagnostic.primary.iter_mut().chain(&mut diagnostic.labels) {
                let Span { start, end } = label.span;
                if !label.span.is_none() {
                    label.span = Span::new(self.move_address(start), self.move_address(end));
                }
            }
            diagnostic.fix = None;
            moved.push(diagnostic);
        }
        moved
    }
}
