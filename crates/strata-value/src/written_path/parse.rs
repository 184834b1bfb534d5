//! Reads a path. Each function takes a step from the start of a text, and also returns the rest.

use std::str::{Chars, FromStr};

use super::{PathError, WrittenPath, WrittenStep};

const UNCLOSED_QUOTE: PathError = PathError("a quote is not closed");
const INVALID_BRACKETS: PathError =
    PathError("brackets hold an index, a member's name, `KEY=VALUE`, `*`, `+` or a key in quotes");

impl FromStr for WrittenPath {
    type Err = PathError;

    fn from_str(text: &str) -> Result<Self, PathError> {
        let mut path = Self { text: text.to_owned(), steps: Vec::new(), ends: Vec::new() };
        // People who know `jq` start with a dot.
        let mut rest = text.trim_prefix('.');
        loop {
            let (step, after) = step(rest)?;
            path.steps.push(step);
            path.ends.push(text.len() - after.len());
            rest = match after.chars().next() {
                None => return Ok(path),
                Some('[') => after,
                Some('.') => &after[1..],
                Some(_) => return Err(PathError("expected `.` or `[` after a step")),
            };
        }
    }
}

fn step(text: &str) -> Result<(WrittenStep, &str), PathError> {
    if let Some(inside) = text.strip_prefix('[') {
        return bracketed(inside);
    }
    if starts_with_quote(text) {
        let (key, rest) = quoted(text)?;
        return Ok((WrittenStep::Quoted(key), rest));
    }
    let (word, rest) = text.split_at(text.find(['.', '[', '"']).unwrap_or(text.len()));
    if word.is_empty() {
        return Err(PathError("a name is missing; write for example `db.host`"));
    }
    Ok((WrittenStep::Word(word.to_owned()), rest))
}

/// A single quote that nothing closes is an apostrophe.
fn starts_with_quote(text: &str) -> bool {
    text.starts_with('"') || text.strip_prefix('\'').is_some_and(|rest| rest.contains('\''))
}

/// Only double quotes have escapes.
fn quoted(text: &str) -> Result<(String, &str), PathError> {
    if let Some(inside) = text.strip_prefix('\'') {
        let (key, rest) = inside.split_once('\'').ok_or(UNCLOSED_QUOTE)?;
        return Ok((key.to_owned(), rest));
    }
    let mut characters = text[1..].chars();
    let mut key = String::new();
    loop {
        match characters.next().ok_or(UNCLOSED_QUOTE)? {
            '"' => return Ok((key, characters.as_str())),
            '\\' => key.push(escaped(&mut characters).ok_or(UNCLOSED_QUOTE)?),
            other => key.push(other),
        }
    }
}

/// Reads what follows a backslash: an escape of a control character, or else any character as it is.
fn escaped(characters: &mut Chars<'_>) -> Option<char> {
    if let Some(rest) = characters.as_str().strip_prefix("u{")
        && let Some((digits, rest)) = rest.split_once('}')
        && let Some(character) = u32::from_str_radix(digits, 16).ok().and_then(char::from_u32)
    {
        *characters = rest.chars();
        return Some(character);
    }
    Some(match characters.next()? {
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        '0' => '\0',
        other => other,
    })
}

/// `text` starts after the opening bracket.
fn bracketed(text: &str) -> Result<(WrittenStep, &str), PathError> {
    if let Some((keys, rest)) = keys_before_sign(text) {
        if rest.starts_with('=') {
            return Err(PathError("write `[name=web]` or `[name=\"web\"]`"));
        }
        let (value, rest) = until_bracket(rest)?;
        return Ok((WrittenStep::Having(keys, value), rest));
    }
    let (inside, rest) = until_bracket(text)?;
    let step = match inside.as_str() {
        _ if starts_with_quote(text) => WrittenStep::Bracketed(inside),
        "" | "*" => WrittenStep::Each,
        "+" => WrittenStep::Append,
        name if is_bare_member(name) => WrittenStep::Member(inside),
        digits => WrittenStep::Index(digits.parse().map_err(|_| INVALID_BRACKETS)?),
    };
    Ok((step, rest))
}

/// Whether `[NAME]` reads as the member with this name, and not as an index, a pattern or a condition.
pub(super) fn is_bare_member(name: &str) -> bool {
    !matches!(name, "" | "+")
        && !is_integer(name)
        && !name.starts_with(['"', '\''])
        && !name.contains([']', '=', '*'])
        && !name.contains(char::is_control)
}

pub(super) fn is_integer(text: &str) -> bool {
    let digits = text.trim_prefix(['+', '-']);
    !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// Reads a text, with or without quotes, and the bracket that closes it.
fn until_bracket(text: &str) -> Result<(String, &str), PathError> {
    if starts_with_quote(text) {
        let (inside, rest) = quoted(text)?;
        return Ok((inside, rest.strip_prefix(']').ok_or(INVALID_BRACKETS)?));
    }
    let (inside, rest) = text.split_once(']').ok_or(INVALID_BRACKETS)?;
    Ok((inside.to_owned(), rest))
}

/// Reads `meta.name=`.
fn keys_before_sign(mut text: &str) -> Option<(Vec<String>, &str)> {
    let mut keys = Vec::new();
    loop {
        let (key, rest) = if starts_with_quote(text) {
            quoted(text).ok()?
        } else {
            // A space or `!` before the sign would silently become a part of the key.
            let end = text.find(['.', '=', ']', '"', '*', '!', ' ']).filter(|end| *end > 0)?;
            (text[..end].to_owned(), &text[end..])
        };
        keys.push(key);
        if let Some(value) = rest.strip_prefix('=') {
            return Some((keys, value));
        }
        text = rest.strip_prefix('.')?;
    }
}
