//! The fast path: reads the common subset of YAML directly from the bytes.
//!
//! It handles block collections, block scalars, comments, and single-line keys, scalars and flow
//! collections. It gives up on anchors, aliases, tags, directives, tabs, other multi-line scalars,
//! complex keys and all errors. The event parser then starts over. Both must give identical
//! results, which `plain_is_general` tests.

mod block;
mod flow;
mod literal;
mod scalar;

use strata_value::{Entry, Value};

use super::{Flavor, characters, documents};
use crate::duplicates::MapBuilder;
use crate::source::Source;
use crate::{Comments, Document, Limits};

/// Returns `None` if the file is outside the subset.
pub(super) fn read(source: Source<'_>, flavor: Flavor, limits: &Limits) -> Option<Document> {
    let text = source.text();
    let has_old_break = !text.is_ascii() && text.contains(super::libyaml::OLD_LINE_BREAKS);
    if text.len() > limits.bytes || has_old_break || characters::check(source).is_err() {
        return None;
    }
    let mut reader = Reader {
        source,
        text,
        bytes: text.as_bytes(),
        at: 0,
        flavor,
        depth: limits.depth as usize,
        nodes: 0,
        maps: MapBuilder::new(super::DUPLICATE_KEY, source),
        comments: Vec::new(),
        entries: Vec::new(),
        elements: Vec::new(),
    };
    let value = reader.document()?;
    let count = documents::count(text, reader.at);
    if reader.nodes > limits.nodes as usize || flavor.allows_one_document() && count > 1 {
        return None;
    }
    Some(Document {
        value,
        documents: count,
        warnings: reader.maps.warnings,
        comments: Comments::new(&reader.comments, source),
    })
}

/// Every method returns `None` to give up.
struct Reader<'f> {
    source: Source<'f>,
    text: &'f str,
    bytes: &'f [u8],
    at: usize,
    flavor: Flavor,
    /// The remaining nesting depth.
    depth: usize,
    nodes: usize,
    maps: MapBuilder,
    comments: Vec<(u32, u32)>,
    /// One buffer for the entries of all open maps, innermost last.
    entries: Vec<Entry>,
    /// The same for the elements of all open lists.
    elements: Vec<Value>,
}

/// A line with content.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Line {
    indent: usize,
    /// Whether this is the end of the document: `---`, `...` or the end of the file.
    is_end: bool,
}

impl Reader<'_> {
    /// Returns a line break past the end of the file.
    #[inline]
    fn byte(&self, at: usize) -> u8 {
        self.bytes.get(at).copied().unwrap_or(b'\n')
    }

    #[inline]
    fn skip_spaces(&mut self) {
        while self.byte(self.at) == b' ' {
            self.at += 1;
        }
    }

    /// Advances from the start of a line to the next content.
    #[inline]
    fn next_line(&mut self) -> Option<Line> {
        loop {
            let start = self.at;
            self.skip_spaces();
            let indent = self.at - start;
            match self.byte(self.at) {
                b'\n' if self.at >= self.bytes.len() => {
                    return Some(Line { indent: 0, is_end: true });
                }
                b'\n' => self.at += 1,
                b'#' => self.comment(),
                b'\t' | b'\r' => return None,
                b'-' | b'.' if indent == 0 && self.is_marker() => {
                    // Nothing may follow `...` on its line.
                    let rest = self.rest_of_line();
                    let is_valid = rest[0] == b'-' || rest[3..].iter().all(|b| *b == b' ');
                    return is_valid.then_some(Line { indent: 0, is_end: true });
                }
                _ => return Some(Line { indent, is_end: false }),
            }
        }
    }

    fn is_marker(&self) -> bool {
        let rest = &self.bytes[self.at..];
        (rest.starts_with(b"---") || rest.starts_with(b"..."))
            && matches!(self.byte(self.at + 3), b' ' | b'\t' | b'\n' | b'\r')
    }

    /// Reads a comment and its line break.
    fn comment(&mut self) {
        let rest = &self.bytes[self.at..];
        let end = self.at + memchr::memchr(b'\n', rest).unwrap_or(rest.len());
        self.comments.push((self.at as u32, end as u32));
        self.at = (end + 1).min(self.bytes.len());
    }

    /// Reads the rest of a line after a value: spaces, an optional comment and the line break.
    #[inline]
    fn line_end(&mut self) -> Option<()> {
        let start = self.at;
        self.skip_spaces();
        match self.byte(self.at) {
            b'\n' => self.at = (self.at + 1).min(self.bytes.len()),
            b'#' if self.at > start => {
                if memchr::memchr(b'\r', self.rest_of_line()).is_some() {
                    return None;
                }
                self.comment();
            }
            _ => return None,
        }
        Some(())
    }

    fn rest_of_line(&self) -> &[u8] {
        let rest = &self.bytes[self.at..];
        &rest[..memchr::memchr(b'\n', rest).unwrap_or(rest.len())]
    }

    fn document(&mut self) -> Option<Value> {
        if memchr::memchr(b'\r', self.bytes).is_some() {
            return None;
        }
        let mut line = self.next_line()?;
        if line.is_end && self.bytes[self.at..].starts_with(b"---") {
            self.at += 3;
            self.line_end()?;
            line = self.next_line()?;
        }
        if line.is_end {
            return None;
        }
        let value = self.block(line.indent)?;
        let line = self.next_line()?;
        line.is_end.then_some(value)
    }

    #[inline]
    fn count(&mut self) {
        self.nodes += 1;
    }
}
