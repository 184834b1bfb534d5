//! Key paths such as `a.b."c.d"`.

use strata_value::Key;

use super::lexer::{Kind, Token};
use super::{SYNTAX, error};
use crate::source::{ReadError, Source};

/// A path segment and its offset.
#[derive(Clone, Copy, Debug)]
pub(super) struct Part {
    pub(super) key: Key,
    pub(super) at: usize,
}

/// Splits the tokens at unquoted dots. An empty segment must be quoted.
pub(super) fn of(
    tokens: &[Token<'_>],
    at: std::ops::Range<usize>,
    source: Source<'_>,
) -> Result<Vec<Part>, ReadError> {
    let mut parts = Vec::new();
    let mut part = String::new();
    let (mut part_at, mut may_be_empty) = (at.start, false);
    let end_part = |part: &mut String, part_at: usize, may_be_empty: bool| {
        let key =
            (may_be_empty || !part.is_empty()).then(|| Part { key: Key::new(part), at: part_at });
        part.clear();
        key
    };
    let empty = || {
        let hint = "write an empty segment as `\"\"`, or put the whole key in quotes";
        error(SYNTAX, at.clone(), "the key has a leading, trailing or doubled dot", hint, source)
    };
    for token in tokens {
        let text = match &token.kind {
            Kind::Quoted(text) => {
                if part.is_empty() {
                    part_at = token.start;
                }
                part.push_str(text);
                may_be_empty |= part.is_empty();
                continue;
            }
            Kind::Literal(_, text) | Kind::Unquoted(text) | Kind::Space(text) => text,
            _ => continue,
        };
        let mut pieces = text.split('.');
        let mut from = token.start;
        if let Some(first) = pieces.next() {
            if part.is_empty() && !may_be_empty {
                part_at = from;
            }
            part.push_str(first);
            from += first.len() + 1;
        }
        for piece in pieces {
            parts.push(end_part(&mut part, part_at, may_be_empty).ok_or_else(empty)?);
            (part_at, may_be_empty) = (from, false);
            part.push_str(piece);
            from += piece.len() + 1;
        }
    }
    parts.push(end_part(&mut part, part_at, may_be_empty).ok_or_else(empty)?);
    Ok(parts)
}
