//! Cuts strings so that each byte keeps its own marks.
//!
//! ```ruby
//! "user = app\npassword = #{password}\n".lines   # only the password is a secret
//! ```
//!
//! The place of a cut is like the choice of a branch, and is not a secret. But whatever stands for
//! the bytes that a method has matched must get [their trace](Source::trace_of).

use std::ops::Range;

use super::Trace;
use super::heap::Content;
use super::strings::{BYTES_PER_STEP, Rope, Strand};
use crate::{Result, Ruby, Text, Type, Value};

/// A string whose bytes a method may search without reading its pieces.
pub(crate) struct Source(Rope);

impl Source {
    /// The bytes must not get into a result from here.
    pub(crate) const fn text(&self) -> &Text {
        &self.0.text
    }

    /// That of all pieces.
    pub(crate) const fn trace(&self) -> Trace {
        self.0.trace
    }

    /// Joins the traces of some bytes or, for an empty range, of the pieces that it touches.
    pub(crate) fn trace_of(&self, ruby: &Ruby, range: &Range<usize>) -> Trace {
        self.strands(ruby, range).iter().fold(Trace::NONE, |all, it| ruby.join(all, it.trace))
    }

    /// Makes a string of some bytes.
    pub(crate) fn slice(&self, ruby: &Ruby, range: Range<usize>) -> Value {
        ruby.allocate(Type::String, Content::String(self.cut(ruby, range)))
    }

    /// Appends some bytes to another string.
    pub(crate) fn copy_to(&self, ruby: &Ruby, string: Value, range: Range<usize>) -> Result<()> {
        if range.is_empty() {
            return Ok(());
        }
        ruby.append_rope(string, self.cut(ruby, range), Trace::NONE)
    }

    fn cut(&self, ruby: &Ruby, range: Range<usize>) -> Rope {
        ruby.charge(range.len() / BYTES_PER_STEP);
        let mut rope = Rope::new(self.text().part(range.clone()));
        for strand in self.strands(ruby, &range) {
            rope.trace = ruby.join(rope.trace, strand.trace);
            rope.strands
                .push(Strand { end: strand.end.min(range.end) - range.start, ..strand.clone() });
        }
        rope
    }

    fn strands(&self, ruby: &Ruby, range: &Range<usize>) -> &[Strand] {
        let all = &self.0.strands;
        let slack = usize::from(range.is_empty());
        let first = all.partition_point(|it| it.end + slack <= range.start);
        let last = all.partition_point(|it| it.end < range.end + slack);
        ruby.charge(last - first);
        &all[first..all.len().min(last + 1)]
    }
}

impl Ruby {
    /// Like [`Self::text`], but reads only the marks of the whole. If all bytes are secret, the whole is.
    pub(crate) fn source(&self, string: Value) -> Result<Source> {
        let (text, all) = self.reading(|| self.text(string));
        let size = text?.size();
        let rope = self.rope(string)?;
        self.spend(rope.strands.len() / 4)?;
        let mut secret_bytes = 0;
        let mut start = 0;
        for strand in &rope.strands {
            if strand.trace.is_secret() {
                secret_bytes += strand.end - start;
            }
            start = strand.end;
        }
        self.note(if secret_bytes == size {
            all
        } else {
            self.join(string.trace, self.written_trace(string))
        });
        Ok(Source(rope))
    }
}
