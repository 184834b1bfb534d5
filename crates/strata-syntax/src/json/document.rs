//! A JSON document as a flat array of nodes.

use std::borrow::Cow;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use super::{JsonError, Offsets, string};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NodeKind {
    Object,
    Array,
    /// A property name. The next node is its value.
    Name,
    String,
    Number,
    True,
    False,
    Null,
    Invalid,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct JsonNode {
    pub(super) kind: NodeKind,
    /// The number of nodes in the subtree, including this one.
    pub(super) size: u32,
    pub(super) start: u32,
    pub(super) end: u32,
}

/// A parsed JSON document, with the location of every name and value.
///
/// Parsing never fails: [`Document::errors`] lists the errors, and a malformed value becomes
/// [`ValueKind::Invalid`]. Duplicate properties are kept, in source order. Cloning is cheap.
#[expect(clippy::rc_buffer, reason = "a slice would have to be copied out of the vector")]
#[derive(Clone)]
pub struct Document {
    pub(super) text: Arc<str>,
    pub(super) nodes: Arc<Vec<JsonNode>>,
    pub(super) errors: Arc<[JsonError]>,
}

impl Document {
    /// Returns the source text.
    pub fn text(&self) -> &Arc<str> {
        &self.text
    }

    /// Returns the top-level value.
    pub fn root(&self) -> Value<'_> {
        Value { document: self, index: 0 }
    }

    /// Returns the syntax errors, sorted by [`JsonError::range`].
    pub fn errors(&self) -> &[JsonError] {
        &self.errors
    }
}

impl fmt::Debug for Document {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Document")
            .field("text", &self.text)
            .field("errors", &self.errors)
            .finish_non_exhaustive()
    }
}

/// The type of a JSON value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueKind {
    /// `{…}`
    Object,
    /// `[…]`
    Array,
    /// `"…"`
    String,
    /// A number, of any size.
    Number,
    /// `true` or `false`
    Bool,
    /// `null`
    Null,
    /// A value that failed to parse.
    Invalid,
}

/// A two-word reference to a value in a [`Document`].
#[derive(Clone, Copy)]
pub struct Value<'d> {
    document: &'d Document,
    index: u32,
}

impl<'d> Value<'d> {
    fn node(self) -> &'d JsonNode {
        &self.document.nodes[self.index as usize]
    }

    fn text(self) -> &'d str {
        self.document.text.get(self.range()).unwrap_or_default()
    }

    /// Returns the document that contains this value.
    pub fn document(self) -> &'d Document {
        self.document
    }

    /// Returns the value's type.
    pub fn kind(self) -> ValueKind {
        match self.node().kind {
            NodeKind::Object => ValueKind::Object,
            NodeKind::Array => ValueKind::Array,
            NodeKind::Name | NodeKind::String => ValueKind::String,
            NodeKind::Number => ValueKind::Number,
            NodeKind::True | NodeKind::False => ValueKind::Bool,
            NodeKind::Null => ValueKind::Null,
            NodeKind::Invalid => ValueKind::Invalid,
        }
    }

    /// Returns the byte range, including quotes and brackets.
    pub fn range(self) -> Range<usize> {
        self.node().start as usize..self.node().end as usize
    }

    /// Returns the byte range of the opening bracket, or of the whole value if it has none.
    pub fn start_range(self) -> Range<usize> {
        let Range { start, end } = self.range();
        let bracketed = matches!(self.kind(), ValueKind::Object | ValueKind::Array);
        start..if bracketed { start + 1 } else { end }
    }

    /// Returns the byte range of the closing bracket, or of the whole value if it has none.
    pub fn end_range(self) -> Range<usize> {
        let Range { start, end } = self.range();
        let bracketed = matches!(self.kind(), ValueKind::Object | ValueKind::Array);
        // An unclosed collection covers only its opening bracket.
        if bracketed { end.saturating_sub(1).max(start)..end } else { start..end }
    }

    /// Iterates over an array's elements. Other values have none.
    pub fn elements(self) -> impl Iterator<Item = Value<'d>> + use<'d> {
        self.children().filter(move |_| self.node().kind == NodeKind::Array)
    }

    /// Iterates over an object's properties, including duplicates. Other values have none.
    pub fn properties(self) -> impl Iterator<Item = Property<'d>> + use<'d> {
        let names = self.children().filter(|child| child.node().kind == NodeKind::Name);
        names.map(|name| Property { name })
    }

    fn children(self) -> impl Iterator<Item = Value<'d>> + use<'d> {
        let document = self.document;
        let end = self.index + self.node().size;
        let inside = move |next: u32| (next < end).then_some(Value { document, index: next });
        std::iter::successors(inside(self.index + 1), move |child| {
            inside(child.index + child.node().size)
        })
    }

    /// Returns a string's decoded contents. An unpaired surrogate becomes U+FFFD.
    pub fn as_str(self) -> Option<Cow<'d, str>> {
        (self.kind() == ValueKind::String).then(|| string::decode(self.text()))
    }

    /// Returns the map from offsets in the decoded string to offsets in the file.
    pub fn offsets(self) -> Option<Offsets> {
        let is_string = self.kind() == ValueKind::String;
        is_string.then(|| Offsets::new(self.text(), self.range().start))
    }

    /// Returns a number's source text.
    pub fn as_number(self) -> Option<&'d str> {
        (self.kind() == ValueKind::Number).then(|| self.text())
    }

    /// Returns the value if it is a boolean.
    pub fn as_bool(self) -> Option<bool> {
        match self.node().kind {
            NodeKind::True => Some(true),
            NodeKind::False => Some(false),
            _ => None,
        }
    }
}

impl PartialEq for Value<'_> {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self.document, other.document) && self.index == other.index
    }
}

impl Eq for Value<'_> {}

impl fmt::Debug for Value<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}@{:?} {:?}", self.kind(), self.range(), self.text())
    }
}

/// A reference to an object property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Property<'d> {
    name: Value<'d>,
}

impl<'d> Property<'d> {
    /// Returns the decoded name.
    pub fn name(self) -> Cow<'d, str> {
        string::decode(self.name.text())
    }

    /// Returns the map from offsets in the decoded name to offsets in the file.
    pub fn name_offsets(self) -> Offsets {
        Offsets::new(self.name.text(), self.name.range().start)
    }

    /// Returns the byte range of the name, including its quotes.
    pub fn name_range(self) -> Range<usize> {
        self.name.range()
    }

    /// Returns the property's value.
    pub fn value(self) -> Value<'d> {
        Value { document: self.name.document, index: self.name.index + 1 }
    }

    /// Returns the byte range from the name to the end of the value.
    pub fn range(self) -> Range<usize> {
        self.name.range().start..self.value().range().end
    }
}

#[cfg(test)]
mod tests {
    use super::JsonNode;

    #[test]
    fn a_node_takes_16_bytes() {
        assert_eq!(size_of::<JsonNode>(), 16);
    }
}
