//! Characters that libyaml rejects, and characters that only look like spaces.

use strata_diagnostics::Diagnostic;
use strata_value::{Kind, Origin, Value};

use crate::Document;
use crate::source::{ReadError, Source};

const CODE: &str = "yaml-character";

/// Fails at the first character that libyaml never accepts: a noncharacter, an inner byte order
/// mark, or a control character other than a tab or line break.
pub(super) fn check(source: Source<'_>) -> Result<(), ReadError> {
    let text = source.text();
    // One branch-free pass clears almost every file.
    if text.bytes().fold(true, |fine, b| fine & is_plain(b)) {
        return Ok(());
    }
    let mut from = 0;
    while let Some(found) = text.as_bytes()[from..].iter().position(|b| !is_plain(*b)) {
        let at = from + found;
        let Some(c) = text[at..].chars().next() else { break };
        if !is_allowed(c) {
            return Err(rejected(c, at, source));
        }
        from = at + c.len_utf8();
    }
    Ok(())
}

#[expect(clippy::needless_bitwise_bool, reason = "a branch-free loop can be vectorized")]
const fn is_plain(b: u8) -> bool {
    (b >= 0x20 && b < 0x7F) | (b == b'\n') | (b == b'\r') | (b == b'\t')
}

fn is_allowed(c: char) -> bool {
    matches!(c,
        '\t' | '\n' | '\r' | ' '..='~' | '\u{85}' | '\u{A0}'..='\u{FEFE}' | '\u{FF00}'..='\u{FFFD}'
        | '\u{10000}'..)
}

#[cold]
fn rejected(c: char, at: usize, source: Source<'_>) -> ReadError {
    let code = c as u32;
    let error = Diagnostic::error(CODE, format!("the character U+{code:04X} is not allowed"))
        .at(source.span(at..at + c.len_utf8()), "");
    if c == '\u{FEFF}' {
        error
            .note("a byte order mark is only allowed at the start of a file")
            .hint("remove it; it often comes from concatenating files")
            .into()
    } else {
        error
            .note("YAML does not allow control characters, even in quotes")
            .hint(format!("write it as an escape in double quotes: \"\\x{code:02X}\""))
            .into()
    }
}

/// Whether a character looks blank but is not whitespace in YAML.
pub(super) const fn is_invisible(c: char) -> bool {
    matches!(c, '\u{a0}' | '\u{ad}' | '\u{1680}' | '\u{2000}'..='\u{200f}' | '\u{202f}' | '\u{205f}'..='\u{2064}'
        | '\u{3000}' | '\u{feff}')
}

/// Characters that word processors substitute for a list entry's dash.
const BULLETS: [char; 3] = ['–', '—', '•'];

pub(super) fn has_look_alikes(text: &str) -> bool {
    !text.is_ascii() && text.contains(|c| is_invisible(c) || BULLETS.contains(&c))
}

/// Warns if an unquoted key or value contains a look-alike of a space or a dash.
pub(super) fn warn_of_look_alikes(document: &mut Document, source: Source<'_>) {
    if !has_look_alikes(source.text()) {
        return;
    }
    let mut found = Vec::new();
    collect(&document.value, source, &mut found);
    let Some(&(at, c, what)) = found.first() else { return };
    let (name, advice) = if is_invisible(c) {
        (
            format!("the invisible character U+{:04X}", u32::from(c)),
            "delete it, or replace it with a regular space",
        )
    } else {
        (format!("`{c}` (U+{:04X})", u32::from(c)), "write `-` to start a list entry")
    };
    let warning = Diagnostic::warning(CODE, format!("{name} is part of the {what}"))
        .at(source.span(at..at + c.len_utf8()), "")
        .note("this often comes from pasting text from a document or web page");
    let hint = match found.len() {
        1 => advice.to_owned(),
        count => format!("{advice}, in all {count} places"),
    };
    document.warnings.push(warning.hint(hint));
}

fn collect(value: &Value, source: Source<'_>, found: &mut Vec<(usize, char, &'static str)>) {
    match value.kind() {
        Kind::String(text) => {
            found.extend(look_alike(text, value.origin(), source).map(|(at, c)| (at, c, "value")));
        }
        Kind::List(elements) => elements.iter().for_each(|element| collect(element, source, found)),
        Kind::Map(map) => {
            for entry in map {
                let key = entry.key.as_str().unwrap_or_default();
                found.extend(
                    look_alike(key, entry.key_origin, source).map(|(at, c)| (at, c, "key")),
                );
                collect(&entry.value, source, found);
            }
        }
        _ => {}
    }
}

/// Finds a character in an unquoted scalar that was meant as syntax.
fn look_alike(text: &str, origin: Origin, source: Source<'_>) -> Option<(usize, char)> {
    let at = (origin.address()? - source.file().base()) as usize;
    let (before, written) = source.text().split_at_checked(at)?;
    let starts_line = before.trim_end_matches(' ').chars().next_back().is_none_or(|c| c == '\n');
    let (offset, c) = edge(text).or_else(|| starts_line.then(|| separator(text))?)?;
    // The source of a quoted or block scalar does not start with its content.
    written.starts_with(&text[..offset + c.len_utf8()]).then_some((at + offset, c))
}

/// Finds a leading or trailing invisible character.
fn edge(text: &str) -> Option<(usize, char)> {
    let mut chars = text.char_indices();
    [chars.next(), chars.next_back()].into_iter().flatten().find(|(_, c)| is_invisible(*c))
}

/// Finds the character that keeps a line from parsing as `- entry` or `key: value`.
fn separator(line: &str) -> Option<(usize, char)> {
    let (at, space) = line.char_indices().find(|(_, c)| *c == ' ' || is_invisible(*c))?;
    let word = &line[..at];
    match word.parse() {
        Ok(bullet) if BULLETS.contains(&bullet) => Some((0, bullet)),
        _ => (space != ' ' && (word == "-" || word.ends_with(':'))).then_some((at, space)),
    }
}
