//! Splits a path at its separators.

use std::borrow::Cow;
use std::ops::Range;

use super::modifier::Modifier;
use super::scan::{closing, string_end};

/// The separator after the first component, with the offset of the rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tail {
    End,
    /// `.`
    Dot(usize),
    /// `|`, or `.` before a modifier or multipath.
    Pipe(usize),
}

/// Whether a `.` before `rest` acts as a pipe, because a multipath or known modifier follows.
fn pipes(rest: &str) -> bool {
    match rest.as_bytes() {
        [b'[' | b'{', ..] => true,
        [b'@', ..] => {
            let end = rest.find(['.', '|', ':']).unwrap_or(rest.len());
            Modifier::exists(&rest[1..end])
        }
        _ => false,
    }
}

/// Splits off the first component for an object. Returns the unescaped key, whether it is a
/// pattern, and the tail.
pub(super) fn member(path: &str) -> (Cow<'_, str>, bool, Tail) {
    let mut pattern = false;
    let mut escaped: Option<String> = None;
    let mut chars = path.char_indices();
    let mut end = path.len();
    let mut tail = Tail::End;
    while let Some((at, c)) = chars.next() {
        match c {
            '|' => {
                (end, tail) = (at, Tail::Pipe(at + 1));
                break;
            }
            '.' => {
                end = at;
                tail = if pipes(&path[at + 1..]) { Tail::Pipe(at + 1) } else { Tail::Dot(at + 1) };
                break;
            }
            '\\' => {
                let key = escaped.get_or_insert_with(|| path[..at].to_owned());
                key.extend(chars.next().map(|(_, c)| c));
                continue;
            }
            '*' | '?' => pattern = true,
            _ => {}
        }
        if let Some(key) = &mut escaped {
            key.push(c);
        }
    }
    (escaped.map_or(Cow::Borrowed(&path[..end]), Cow::Owned), pattern, tail)
}

/// Splits off the first component for an array. `from` is the end of its leading query, if any.
pub(super) fn element(path: &str, from: usize) -> (&str, Tail) {
    let rest = &path[from..];
    let Some(end) = rest.find(['.', '|']) else { return (path, Tail::End) };
    let end = from + end;
    let next = end + 1;
    let part = &path[..end];
    let piped = path.as_bytes()[end] == b'|' || !path[..end].contains('#') && pipes(&path[next..]);
    (part, if piped { Tail::Pipe(next) } else { Tail::Dot(next) })
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct QueryText<'p> {
    /// The range of the left operand's path.
    pub(super) subject: Range<usize>,
    /// The operator and right operand, or empty.
    pub(super) test: &'p str,
    /// Whether the operand contains escapes.
    pub(super) escapes: bool,
    /// The offset after the closing bracket.
    pub(super) end: usize,
}

/// Splits the query at the start of `path`. Returns `None` if it is unclosed.
pub(super) fn query(path: &str) -> Option<QueryText<'_>> {
    let bytes = path.as_bytes();
    let mut depth = 1_usize;
    let mut test = None;
    let mut escapes = false;
    let mut i = 2;
    loop {
        match bytes.get(i)? {
            b'!' | b'=' | b'<' | b'>' | b'%' if depth == 1 && test.is_none() => test = Some(i),
            b'\\' => i += 1,
            b'[' | b'(' => depth += 1,
            b']' | b')' => {
                depth -= 1;
                if depth == 0 {
                    break;
                }
            }
            b'"' => {
                i += 1;
                while *bytes.get(i)? != b'"' {
                    if bytes[i] == b'\\' {
                        escapes = true;
                        i += 1;
                    }
                    i += 1;
                }
            }
            _ => {}
        }
        i += 1;
    }
    let subject = trimmed(path, 2..test.unwrap_or(i));
    let test = test.map_or("", |from| &path[trimmed(path, from..i)]);
    Some(QueryText { subject, test, escapes, end: i + 1 })
}

/// Trims spaces and control characters.
fn trimmed(text: &str, range: Range<usize>) -> Range<usize> {
    let blank = |c: char| c <= ' ';
    let part = &text[range.clone()];
    let start = range.start + (part.len() - part.trim_start_matches(blank).len());
    let end = start + text[start..range.end].trim_end_matches(blank).len();
    start..end
}

/// Finds the `|` that ends the path after `#.` or a query, skipping nested queries.
///
/// A path that starts with `{` is only split directly after the closing brace. As in the reference,
/// it is never split if a quoted key or a bracket comes first inside.
pub(super) fn pipe(path: &str) -> Option<usize> {
    let bytes = path.as_bytes();
    if !bytes.contains(&b'|') {
        return None;
    }
    if bytes[0] == b'{' {
        let quoted = bytes.get(1) == Some(&b'"');
        let end = if quoted { string_end(bytes, 1)? } else { closing(bytes, 1) };
        return (bytes.get(end) == Some(&b'|')).then_some(end);
    }
    let mut i = 0;
    loop {
        match bytes.get(i)? {
            b'|' => return Some(i),
            b'\\' => i += 2,
            // Unless it opens a query, the byte after `.#` is skipped, even if it is a pipe.
            b'.' if bytes.get(i + 1) == Some(&b'#') => match bytes.get(i + 2)? {
                b'[' => i = query_end(bytes, i + 3, b'[', b']')?,
                b'(' => i = query_end(bytes, i + 3, b'(', b')')?,
                _ => i += 3,
            },
            _ => i += 1,
        }
    }
}

/// Finds the end of the query opened before `from`, counting only brackets of the same kind.
fn query_end(bytes: &[u8], from: usize, open: u8, close: u8) -> Option<usize> {
    let mut depth = 1_usize;
    let mut i = from;
    loop {
        match *bytes.get(i)? {
            b'\\' => i += 1,
            c if c == open => depth += 1,
            c if c == close => {
                depth -= 1;
                if depth == 0 {
                    return Some(i + 1);
                }
            }
            b'"' => {
                i += 1;
                while *bytes.get(i)? != b'"' {
                    i += if bytes[i] == b'\\' { 2 } else { 1 };
                }
            }
            _ => {}
        }
        i += 1;
    }
}

/// Finds a leading literal such as `!"text"`, `!42` or `!true`. Returns the range of its JSON and
/// its end.
pub(super) fn literal(path: &str) -> Option<(Range<usize>, usize)> {
    let first = *path.as_bytes().get(1)?;
    if matches!(first, b'{' | b'[' | b'"' | b'+' | b'-' | b'0'..=b'9') {
        // The reference looks for a closing bracket even after a scalar. Without one, the literal
        // extends to the end of the path.
        let end = closing(path.as_bytes(), 1);
        return Some((1..end, end));
    }
    let end = path.find(['|', '.']).unwrap_or(path.len());
    let known = ["true", "false", "null", "nan", "inf"];
    known.iter().any(|word| path[1..end].eq_ignore_ascii_case(word)).then_some((1..end, end))
}
