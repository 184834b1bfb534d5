//! Lays out YAML as libyaml does, for functions that must match Terraform or Ruby byte for byte.

mod lines;
mod styles;

use std::ops::Range;

use lines::Lines;
pub use styles::ScalarStyle;
use styles::is_break;

/// Longer keys use the explicit `?` form.
const LONGEST_KEY: usize = 128;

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
    /// libyaml 0.2.5 ends a document with `...` if its last block keeps empty lines. Go's port does so after a lone plain scalar.
    is_psych: bool,
    /// The anchor or the tag of the next node.
    property: Option<String>,
    last_scalar: Range<usize>,
}

#[derive(Debug)]
struct Collection {
    is_list: bool,
    is_empty: bool,
    indent: usize,
}

impl Default for Emitter {
    fn default() -> Self {
        Self {
            lines: Lines::new(),
            open: Vec::new(),
            is_psych: false,
            property: None,
            last_scalar: 0..0,
        }
    }
}

impl Emitter {
    /// Starts a document with `---`, as Ruby's Psych does. Like libyaml, it ignores an unusable indentation or width.
    pub fn psych(indentation: usize, width: usize) -> Self {
        let mut lines = Lines::new();
        if (2..=9).contains(&indentation) {
            lines.step = indentation;
        }
        if width > 2 * lines.step {
            lines.width = width;
        }
        lines.plain("---", 0, false);
        Self { lines, is_psych: true, ..Self::default() }
    }

    /// Gives the next key or value an anchor or a tag, such as `&1` or `!binary`.
    pub fn property(&mut self, property: impl Into<String>) {
        self.property = Some(property.into());
    }

    /// Locates the last key or scalar in the document, with its tag and the space before it.
    pub fn last_scalar(&self) -> Range<usize> {
        self.last_scalar.clone()
    }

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
        self.lines.open_ended |=
            !self.is_psych && self.open.is_empty() && style == ScalarStyle::Plain;
    }

    /// Returns the size of the text so far.
    pub fn written_bytes(&self) -> usize {
        self.lines.len()
    }

    /// Returns the document. By default it has no leading `---`.
    pub fn finish(self) -> String {
        self.lines.finish()
    }

    fn begin(&mut self, is_list: bool) {
        self.start_value();
        self.write_property();
        let indent = match self.open.last() {
            None => 0,
            // A list is not indented under its key.
            Some(outer) if is_list && !outer.is_list && !self.lines.indention => outer.indent,
            Some(outer) => outer.indent + self.lines.step,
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

    fn write_property(&mut self) {
        if let Some(property) = self.property.take() {
            self.lines.plain(&property, 0, true);
        }
    }

    fn write(&mut self, text: &str, style: ScalarStyle, is_key: bool) {
        let start = self.lines.len();
        self.write_property();
        let indent = self.indent() + self.lines.step;
        match style {
            ScalarStyle::Plain => self.lines.plain(text, indent, is_key),
            ScalarStyle::SingleQuoted => self.lines.single_quoted(text, indent, is_key),
            ScalarStyle::Literal | ScalarStyle::Folded
                if !is_key && style.fitted(text) == style =>
            {
                let keeps_lines = self.lines.block(text, indent, style == ScalarStyle::Folded);
                self.lines.open_ended = self.is_psych && keeps_lines;
            }
            _ => self.lines.double_quoted(text, indent, is_key),
        }
        self.last_scalar = start..self.lines.len();
    }
}
