//! Reads the documents of a YAML file as Spring Boot does, which is by YAML 1.1.

use std::collections::BTreeSet;

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_files::DecryptSops;
use strata_value::Value;

use crate::conventions::{Section, tree};
use crate::spelling::{Difference, difference, written};
use crate::{Convention, file};

/// The most values of one file. Each becomes a property with its whole path, also if it comes from an alias.
const MAX_VALUES: u32 = 100_000;

pub(super) fn parse(
    source: &SourceFile,
    sops: Option<&dyn DecryptSops>,
) -> Result<Vec<Section>, Diagnostics> {
    // YAML forbids `@` at the start of a value, but Maven replaces `@name@` before Spring reads the file.
    // So parse such a token as `^name^`, and turn it back afterwards.
    let tokens = maven_tokens(source.text());
    let mut text = source.text().to_string();
    for token in &tokens {
        text = text.replace(token, &disguised(token));
    }

    let mut sections = Vec::new();
    let mut value_count: u32 = 0;
    for document in file::documents(source, &text) {
        let (values, warnings) = file::read(&document, Some(Convention::Spring), sops)?;
        value_count = value_count.saturating_add(Value::map(values.clone()).content_len());
        if value_count > MAX_VALUES {
            let message = format!("the file expands to more than {MAX_VALUES} values");
            let error = Diagnostic::error("limit-nodes", message).at(source.span(0..0), "");
            return Err(error.hint("use fewer aliases, or split the file").into());
        }
        let mut properties = tree::flatten(&values, Convention::Spring);
        for property in &mut properties {
            let mut value = by_yaml_1_1(&document, &property.value);
            for token in &tokens {
                if value.marks().is_empty()
                    && let Some(text) = value.as_str()
                {
                    value = Value::string(text.replace(&disguised(token), token));
                }
                for part in &mut property.path {
                    part.name = part.name.replace(&disguised(token), token);
                }
            }
            property.value = value.at(property.value.origin());
        }
        if !properties.is_empty() {
            sections.push(Section { properties, warnings, ..Section::default() });
        }
    }
    Ok(sections)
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
    // Only a tag such as `!!str` makes a string of plain digits. It holds in YAML 1.1 too, so keep the string.
    if value.as_str().is_some() && text.bytes().all(|byte| byte.is_ascii_digit()) {
        return value.clone();
    }
    match difference(text, false) {
        Some(Difference::Number) if text.contains(':') => base_60(text).unwrap_or(value.clone()),
        Some(Difference::Text) if !text.contains(['e', 'E']) => Value::string(text),
        // Read the scalar again with Helm's reader, which has the same booleans and numbers as Spring's.
        Some(Difference::Boolean | Difference::Octal | Difference::Number) => {
            let scalar = SourceFile::without_place("", text.into());
            let read = yaml::read(&scalar, Flavor::Helm, &Limits::default());
            read.map_or_else(|_| value.clone(), |document| document.value)
        }
        Some(Difference::Text) | None => value.clone(),
    }
}

/// Reads `1:30` as 90. With a leading zero, it stays a string.
fn base_60(text: &str) -> Option<Value> {
    let digits = text.trim_prefix(['+', '-']);
    if digits.starts_with('0') {
        return None;
    }
    let mut number: i64 = 0;
    for digit in digits.split(':') {
        number = number.checked_mul(60)?.checked_add(digit.parse().ok()?)?;
    }
    Some(Value::int(if text.starts_with('-') { -number } else { number }))
}
