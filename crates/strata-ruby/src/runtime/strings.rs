//! Strings, which remember the pieces that they were joined from.
//!
//! Appending does not count as a read. So `"#{user}:#{password}"` has one secret piece, and an opaque value is a piece
//! without bytes. Any method that looks at the bytes reads all pieces.

use std::ops::Range;

use strata_value::Origin;

use super::Trace;
use super::heap::Content;
use crate::errors::COMPATIBILITY_ERROR;
use crate::limits::MAX_STRING_BYTES;
use crate::{Cause, Data, Result, Ruby, Str, Text, Type, Value, View};

pub(super) const BYTES_PER_STEP: usize = 32;

#[derive(Clone)]
pub(super) struct Rope {
    pub(super) text: Text,
    /// The bytes after the last strand have no trace, so most strings have none.
    pub(super) strands: Vec<Strand>,
    /// That of all strands.
    pub(super) trace: Trace,
    has_opaque: bool,
}

/// It starts where the one before it ends.
#[derive(Clone)]
pub(super) struct Strand {
    pub(super) end: usize,
    pub(super) trace: Trace,
    pub(super) opaque: Option<Data>,
}

/// A part of a string.
pub struct Piece {
    /// Its bytes. An opaque piece has none.
    pub range: Range<usize>,
    /// The host's value, if it is opaque.
    pub opaque: Option<Data>,
    /// Whether it was computed from a secret.
    pub is_secret: bool,
    /// Its place in a template, its inputs, and those of the conditions and loops around it.
    pub origins: Vec<Origin>,
}

impl Rope {
    pub(super) const fn new(text: Text) -> Self {
        Self { text, strands: Vec::new(), trace: Trace::NONE, has_opaque: false }
    }

    pub(super) fn read(&self, ruby: &Ruby) -> Result<Text> {
        if self.has_opaque
            && let Some(data) = self.strands.iter().find_map(|it| it.opaque.clone())
        {
            return Err(ruby.obstacle(Cause::Input(data)));
        }
        ruby.note(self.trace);
        Ok(self.text.clone())
    }

    /// Makes the strands reach up to `end`.
    fn cover(&mut self, end: usize) {
        if self.strands.last().map_or(0, |it| it.end) < end {
            self.strands.push(Strand { end, trace: Trace::NONE, opaque: None });
        }
    }

    fn push(&mut self, mut more: Self, trace: Trace, ruby: &Ruby) -> Option<usize> {
        let start = self.text.bytes().len();
        let touched = self.text.push(&more.text)?;
        if trace != Trace::NONE || !more.strands.is_empty() {
            self.cover(start);
            more.cover(more.text.bytes().len());
            self.has_opaque |= more.has_opaque;
            self.trace = ruby.join(self.trace, ruby.join(more.trace, trace));
            ruby.charge(more.strands.len().saturating_sub(1));
            for strand in more.strands {
                let trace = ruby.join(strand.trace, trace);
                self.strands.push(Strand { end: start + strand.end, trace, ..strand });
            }
        }
        ruby.charge(touched / BYTES_PER_STEP);
        Some(self.text.bytes().len())
    }
}

impl Ruby {
    /// Makes a string. If it may be much longer than its inputs, call `check_bytes` before building it.
    pub fn string(&self, text: impl Into<Text>) -> Value {
        let text = text.into();
        self.charge(text.bytes().len() / BYTES_PER_STEP);
        self.allocate(Type::String, Content::String(Rope::new(text)))
    }

    /// Fails if a string of this length would pass the limit.
    pub(crate) fn check_bytes(&self, length: usize) -> Result<()> {
        if length > MAX_STRING_BYTES { Err(self.limit("MAX_STRING_BYTES")) } else { Ok(()) }
    }

    /// Reads a string, and pays for one pass over it. Any other value raises a `TypeError`.
    pub fn text(&self, value: Value) -> Result<Text> {
        let View::String(text) = self.view(value)? else {
            return Err(self.no_conversion(value, "String", "to_str"));
        };
        self.spend(text.bytes().len() / BYTES_PER_STEP)?;
        Ok(text)
    }

    /// Like [`Self::text`], for a method that supports only valid UTF-8.
    pub fn str(&self, value: Value) -> Result<Str> {
        self.valid_str(&self.text(value)?).cloned()
    }

    /// Like [`Self::str`], for bytes that the method has already.
    pub(crate) fn valid<'t>(&self, text: &'t Text) -> Result<&'t str> {
        Ok(self.valid_str(text)?)
    }

    fn valid_str<'t>(&self, text: &'t Text) -> Result<&'t Str> {
        text.valid().ok_or_else(|| self.unsupported("this use of a string that is not UTF-8"))
    }

    /// Gives a string the pieces of another, without reading them.
    pub(crate) fn replace_string(&self, string: Value, other: Value) -> Result<()> {
        let copy = self.rope(self.copy_string(other)?)?;
        self.set_rope(string, copy)
    }

    /// `String#empty?`. An opaque piece matters only if there are no known bytes.
    pub(crate) fn is_empty_string(&self, string: Value) -> Result<bool> {
        match self.view(string) {
            Ok(view) => Ok(matches!(view, View::String(text) if text.size() == 0)),
            Err(stop) => {
                let rope = self.rope(string)?;
                self.spend(rope.strands.len() / 4)?;
                if rope.text.size() == 0 { Err(stop) } else { Ok(false) }
            }
        }
    }

    /// Takes the same bytes in another encoding, and keeps the pieces.
    pub(crate) fn relabel(&self, string: Value, text: Text) -> Result<()> {
        self.set_rope(string, Rope { text, ..self.rope(string)? })
    }

    /// Makes an empty string in the encoding of another, without reading that.
    pub(crate) fn empty_like(&self, string: Value) -> Result {
        let rope = self.rope(string)?;
        self.spend(rope.strands.len() / 4)?;
        Ok(self.string(rope.text.part(0..0)))
    }

    /// Replaces the content of a string.
    pub(crate) fn set_text(&self, string: Value, text: impl Into<Text>) -> Result<()> {
        let text = text.into();
        self.check_bytes(text.bytes().len())?;
        self.spend(text.bytes().len() / BYTES_PER_STEP)?;
        self.set_rope(string, Rope::new(text))
    }

    fn set_rope(&self, string: Value, new: Rope) -> Result<()> {
        self.write(string, self.read_so_far(), |content| {
            let Content::String(rope) = content else { return None };
            *rope = new;
            Some(())
        })
    }

    /// Appends a string or an opaque value, without reading it.
    pub fn append(&self, string: Value, more: Value) -> Result<()> {
        self.append_as_it_is(string, self.derived(more))
    }

    /// Like [`Self::append`], where no method is running.
    pub(crate) fn append_as_it_is(&self, string: Value, more: Value) -> Result<()> {
        let trace = self.join(more.trace, self.written_trace(more));
        self.append_rope(string, self.rope(more)?, trace)
    }

    /// Appends bytes that have this trace, and no other.
    pub(crate) fn append_text(
        &self,
        string: Value,
        text: impl Into<Text>,
        trace: Trace,
    ) -> Result<()> {
        self.append_rope(string, Rope::new(text.into()), trace)
    }

    pub(super) fn append_rope(&self, string: Value, more: Rope, trace: Trace) -> Result<()> {
        self.check_elements(more.strands.len())?;
        let length = self.write(string, Trace::NONE, |content| {
            let Content::String(rope) = content else { return None };
            Some(rope.push(more, trace, self))
        })?;
        let Some(length) = length else {
            return Err(
                self.error_in_own_words(&COMPATIBILITY_ERROR, "incompatible character encodings")
            );
        };
        self.check_bytes(length)
    }

    /// Copies a string with its pieces, without reading it. The copy is marked as a whole nowhere, so it can take more.
    pub(crate) fn copy_string(&self, string: Value) -> Result {
        let rope = self.rope(string)?;
        let copy = self.string(rope.text.part(0..0));
        self.append_rope(copy, rope, self.join(string.trace, self.written_trace(string)))?;
        Ok(copy)
    }

    /// Returns the known bytes of a string, and pieces that cover them. That does not count as a read: the caller passes on the marks.
    pub fn pieces(&self, string: Value) -> Result<(Text, Vec<Piece>)> {
        let mut rope = self.rope(string)?;
        rope.cover(rope.text.bytes().len());
        let whole = self.join(string.trace, self.written_trace(string));
        let mut pieces = Vec::with_capacity(rope.strands.len());
        let mut start = 0;
        for Strand { end, trace, opaque } in rope.strands {
            let trace = self.join(trace, whole);
            let origins = self.origins_of(trace);
            pieces.push(Piece { range: start..end, opaque, is_secret: trace.is_secret(), origins });
            start = end;
        }
        Ok((rope.text, pieces))
    }

    /// Counts the bytes of a string, apart from its opaque pieces. That does not count as a read.
    pub(crate) fn known_length(&self, string: Value) -> usize {
        let heap = self.heap.borrow();
        match string.address().map(|it| &heap.slots[it as usize].content) {
            Some(Content::String(rope)) => rope.text.bytes().len(),
            _ => 0,
        }
    }

    pub(super) fn rope(&self, value: Value) -> Result<Rope> {
        if let Some(address) = value.address() {
            match &self.heap.borrow().slots[address as usize].content {
                Content::String(rope) => return Ok(rope.clone()),
                Content::Opaque(data) => {
                    let strands =
                        vec![Strand { end: 0, trace: Trace::NONE, opaque: Some(data.clone()) }];
                    return Ok(Rope { strands, has_opaque: true, ..Rope::new("".into()) });
                }
                _ => {}
            }
        }
        Err(self.no_conversion(value, "String", "to_str"))
    }
}
