//! Lays out YAML as libyaml does, for functions that must match Terraform or Ruby byte for byte.

mod lines;

use lines::{Lines, can_be_literal, is_break};

/// Longer keys use the explicit `?` form.
const LONGEST_KEY: usize = 128;

/// How a scalar is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ScalarStyle {
    /// Without quotes. The text must be one line that is valid in this style.
    Plain,
    /// In single quotes. The text must be one printable line.
    SingleQuoted,
    /// In double quotes, with escapes.
    DoubleQuoted,
    /// As a `|` block, or in double quotes if a block cannot hold the text.
    Literal,
}

/// Writes one document in block style. The caller walks its value, and chooses the style of each scalar.
///
/// ```
/// use strata_codec::yaml::{Emitter, ScalarStyle};
///
/// let mut emitter = Emitter::default();
/// emitter.begin_map();
/// emitter.key("ports", ScalarStyle::Plain);
/// emitter.begin_list();
/// emitter.scalar("80", ScalarStyle::SingleQuoted);
/// emitter.end();
/// emitter.end();
/// assert_eq!(emitter.finish(), "ports:\n- '80'\n");
/// ```
#[derive(Debug)]
pub struct Emitter {
    lines: Lines,
    /// The collections that have not ended, outermost first.
    open: Vec<Collection>,
}

#[derive(Debug)]
struct Collection {
    is_list: bool,
    is_empty: bool,
    indent: usize,
}

impl Default for Emitter {
    fn default() -> Self {
        Self { lines: Lines::new(), open: Vec::new() }
    }
}

impl Emitter {
    /// Begins a list. Each value up to [`Self::end`] is an element.
    pub fn begin_list(&mut self) {
        self.begin(true);
    }

    /// Begins a map. Keys and values follow in turn, up to [`Self::end`].
    pub fn begin_map(&mut self) {
        self.begin(false);
    }

    /// Ends the innermost list or map.
    pub fn end(&mut self) {
        if let Some(Collection { is_list, is_empty: true, indent }) = self.open.pop() {
            self.lines.plain(if is_list { "[]" } else { "{}" }, indent, false);
        }
    }

    /// Writes the key for the next value.
    pub fn key(&mut self, text: &str, style: ScalarStyle) {
        let indent = self.indent();
        self.lines.start_line(indent);
        if text.len() <= LONGEST_KEY && !text.contains(is_break) {
            self.write(text, style, true);
            self.lines.sign(':', false);
        } else {
            self.lines.entry('?');
            self.write(text, style, false);
            self.lines.start_line(indent);
            self.lines.entry(':');
        }
    }

    /// Writes a value that is not a collection.
    pub fn scalar(&mut self, text: &str, style: ScalarStyle) {
        self.start_value();
        self.write(text, style, false);
        self.lines.open_ended = self.open.is_empty() && style == ScalarStyle::Plain;
    }

    /// Returns the size of the text so far.
    pub fn written_bytes(&self) -> usize {
        self.lines.len()
    }

    /// Returns the document, without a leading `---`.
    pub fn finish(self) -> String {
        self.lines.finish()
    }

    fn begin(&mut self, is_list: bool) {
        self.start_value();
        let indent = match self.open.last() {
            None => 0,
            // A list is not indented under its key.
            Some(outer) if is_list && !outer.is_list && !self.lines.indention => outer.indent,
            Some(outer) => outer.indent + 2,
        };
        self.open.push(Collection { is_list, is_empty: true, indent });
    }

    fn start_value(&mut self) {
        let Some(outer) = self.open.last_mut() else { return };
        outer.is_empty = false;
        if outer.is_list {
            self.lines.start_line(outer.indent);
            self.lines.entry('-');
        }
    }

    fn indent(&self) -> usize {
        self.open.last().map_or(0, |collection| collection.indent)
    }

    fn write(&mut self, text: &str, style: ScalarStyle, is_key: bool) {
        let indent = self.indent() + 2;
        match style {
            ScalarStyle::Plain => self.lines.plain(text, indent, is_key),
            ScalarStyle::SingleQuoted => self.lines.single_quoted(text, indent, is_key),
            ScalarStyle::Literal if !is_key && can_be_literal(text) => {
                self.lines.literal(text, indent);
            }
            ScalarStyle::Literal | ScalarStyle::DoubleQuoted => {
                self.lines.double_quoted(text, indent, is_key);
            }
        }
    }
}
