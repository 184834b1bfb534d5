//! Expanding `$1` and `${name}` in replacements.

use regex::Captures;
use strata_value::Key;

use super::pattern::Pattern;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Piece<'t> {
    Text(&'t str),
    Group(usize),
}

/// References to unknown groups expand to nothing.
pub(super) fn pieces<'t>(replacement: &'t str, pattern: &Pattern) -> Vec<Piece<'t>> {
    let mut pieces = Vec::new();
    let mut rest = replacement;
    while let Some((text, after)) = rest.split_once('$') {
        pieces.push(Piece::Text(text));
        rest = after;
        if let Some(after) = rest.strip_prefix('$') {
            pieces.push(Piece::Text("$"));
            rest = after;
        } else if let Some((name, after)) = group_name(rest) {
            pieces.extend(group(name, pattern).map(Piece::Group));
            rest = after;
        } else {
            pieces.push(Piece::Text("$"));
        }
    }
    pieces.push(Piece::Text(rest));
    pieces
}

/// Parses the longest `name` or `{name}`, and returns the remaining input too.
fn group_name(text: &str) -> Option<(&str, &str)> {
    let (braces, text) = match text.strip_prefix('{') {
        Some(text) => (true, text),
        None => (false, text),
    };
    let end = text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len());
    let (name, after) = text.split_at(end);
    let after = if braces { after.strip_prefix('}')? } else { after };
    (!name.is_empty()).then_some((name, after))
}

fn group(name: &str, pattern: &Pattern) -> Option<usize> {
    let digits = name.bytes().all(|byte| byte.is_ascii_digit());
    if digits && (name == "0" || !name.starts_with('0')) {
        return name.parse().ok();
    }
    let position =
        pattern.names.iter().position(|known| known.and_then(Key::as_str) == Some(name))?;
    Some(position + 1)
}

pub(super) fn expand(pieces: &[Piece<'_>], found: &Captures<'_>, out: &mut String) {
    for piece in pieces {
        match *piece {
            Piece::Text(text) => out.push_str(text),
            Piece::Group(group) => {
                out.push_str(found.get(group).map_or("", |part| part.as_str()));
            }
        }
    }
}
