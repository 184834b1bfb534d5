//! Compiles a pattern into lists of path segments.

use std::ops::Range;

use super::braces;
use super::wild::Wild;
use crate::error::SourceError;
use crate::path::root;

#[derive(Debug)]
pub(super) struct Pattern {
    pub(super) text: String,
    /// The main pattern, followed by its brace alternatives.
    lists: Vec<Vec<Segment>>,
}

#[derive(Debug)]
pub(super) enum Segment {
    /// `**/`
    Recursive,
    /// A literal name, unescaped.
    Name(String),
    Wild(Wild),
    /// The expansions of the rest of the pattern, as indices into `Pattern::lists`.
    Alternatives(Range<usize>),
}

/// A position in a pattern.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Cursor {
    list: usize,
    at: usize,
}

impl Cursor {
    pub(super) const START: Cursor = Cursor::of_list(0);

    pub(super) const fn of_list(list: usize) -> Cursor {
        Cursor { list, at: 0 }
    }

    pub(super) fn next(self) -> Cursor {
        Cursor { at: self.at + 1, ..self }
    }
}

impl Pattern {
    pub(super) fn compile(text: &str) -> Result<Pattern, SourceError> {
        let mut lists = vec![Vec::new()];
        let (mut first, with_braces) = segments(&text[root(text).len()..]);
        if let Some(rest) = with_braces {
            for alternative in braces::expand(rest)? {
                lists.push(segments(&alternative).0);
            }
            first.push(Segment::Alternatives(1..lists.len()));
        }
        lists[0] = first;
        Ok(Pattern { text: text.to_owned(), lists })
    }

    pub(super) fn segment(&self, cursor: Cursor) -> Option<&Segment> {
        self.lists[cursor.list].get(cursor.at)
    }
}

/// Parses up to the first segment that contains a brace, and returns the unparsed rest.
fn segments(text: &str) -> (Vec<Segment>, Option<&str>) {
    let mut list = Vec::new();
    let mut rest = Some(text);
    while let Some(text) = rest {
        let (segment, after) = split(text);
        if braces::has_brace(segment) {
            return (list, Some(text));
        }
        rest = after;
        if segment == "**" && after.is_some() {
            if !matches!(list.last(), Some(Segment::Recursive)) {
                list.push(Segment::Recursive);
            }
        } else {
            list.push(name_or_wild(segment));
        }
    }
    (list, None)
}

/// Splits at the first unescaped slash.
fn split(text: &str) -> (&str, Option<&str>) {
    let mut bytes = text.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match byte {
            b'\\' => _ = bytes.next(),
            b'/' => return (&text[..at], Some(&text[at + 1..])),
            _ => {}
        }
    }
    (text, None)
}

fn name_or_wild(segment: &str) -> Segment {
    let mut name = String::with_capacity(segment.len());
    let mut chars = segment.chars();
    while let Some(next) = chars.next() {
        match next {
            '*' | '?' | '[' => return Segment::Wild(Wild::compile(segment)),
            '\\' => name.extend(chars.next()),
            other => name.push(other),
        }
    }
    Segment::Name(name)
}
