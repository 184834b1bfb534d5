//! JSON as written by Go's [`json.Marshal`](https://pkg.go.dev/encoding/json#Marshal) and
//! `json.MarshalIndent`.

use std::fmt::{self, Write as _};

use crate::strconv::{self, FloatFormat};

/// Appends a quoted string.
///
/// Go also escapes `<`, `>`, `&`, U+2028 and U+2029, so that the output is safe inside HTML.
pub fn write_string(text: &str, out: &mut String) {
    out.push('"');
    let mut written = 0;
    for (at, c) in text.char_indices() {
        if !matches!(c, '\0'..' ' | '"' | '\\' | '<' | '>' | '&' | '\u{2028}' | '\u{2029}') {
            continue;
        }
        out.push_str(&text[written..at]);
        written = at + c.len_utf8();
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str(r"\\"),
            '\n' => out.push_str(r"\n"),
            '\r' => out.push_str(r"\r"),
            '\t' => out.push_str(r"\t"),
            '\x08' => out.push_str(r"\b"),
            '\x0c' => out.push_str(r"\f"),
            _ => _ = write!(out, "\\u{:04x}", u32::from(c)),
        }
    }
    out.push_str(&text[written..]);
    out.push('"');
}

/// Appends a float in its shortest form, with an exponent below 1e-6 and from 1e21 up.
///
/// Fails, without writing anything, for infinities and NaN.
pub fn write_float(n: f64, out: &mut String) -> Result<(), NotFinite> {
    if !n.is_finite() {
        return Err(NotFinite);
    }
    if n == 0.0 || (1e-6..1e21).contains(&n.abs()) {
        strconv::write_float(n, FloatFormat::Fixed, out);
    } else {
        strconv::write_scientific(n, 1, out);
    }
    Ok(())
}

/// The error for an infinity or NaN, which JSON cannot represent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotFinite;

impl fmt::Display for NotFinite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("JSON cannot represent an infinity or NaN")
    }
}

impl std::error::Error for NotFinite {}

/// Writes the punctuation and whitespace of arrays and objects at one nesting level.
pub trait Layout: Copy {
    /// The separator between a key and its value.
    const COLON: &str;

    /// Returns the layout for the elements of a collection at this level.
    #[must_use]
    fn nested(self) -> Self;

    /// Starts a new line at this level, if the layout uses lines.
    fn new_line(self, out: &mut String);

    /// Appends an array, calling `write` for each element. Stops at the first error.
    #[inline]
    fn write_array<T, E>(
        self,
        elements: impl IntoIterator<Item = T>,
        out: &mut String,
        write: impl FnMut(T, &mut String) -> Result<(), E>,
    ) -> Result<(), E> {
        write_collection(self, ['[', ']'], elements, out, write)
    }

    /// Appends an object. For each entry, `write` calls [`Self::write_key`] and then writes the value.
    ///
    /// The caller sorts the entries by key, as Go does. Stops at the first error.
    #[inline]
    fn write_object<T, E>(
        self,
        entries: impl IntoIterator<Item = T>,
        out: &mut String,
        write: impl FnMut(T, &mut String) -> Result<(), E>,
    ) -> Result<(), E> {
        write_collection(self, ['{', '}'], entries, out, write)
    }

    /// Appends a quoted key and its colon.
    fn write_key(self, key: &str, out: &mut String) {
        write_string(key, out);
        out.push_str(Self::COLON);
    }
}

/// The layout of `json.Marshal`: no whitespace.
#[derive(Clone, Copy, Debug)]
pub struct Compact;

impl Layout for Compact {
    const COLON: &str = ":";

    fn nested(self) -> Self {
        self
    }

    fn new_line(self, _: &mut String) {}
}

/// The layout of `json.MarshalIndent`: one element per line.
#[derive(Clone, Copy, Debug)]
pub struct Indented {
    step: usize,
    column: usize,
}

impl Indented {
    /// Returns the top-level layout that indents each level by `spaces`.
    pub const fn by(spaces: usize) -> Self {
        Self { step: spaces, column: 0 }
    }
}

impl Layout for Indented {
    const COLON: &str = ": ";

    fn nested(self) -> Self {
        Self { column: self.column + self.step, ..self }
    }

    fn new_line(self, out: &mut String) {
        out.push('\n');
        out.extend(std::iter::repeat_n(' ', self.column));
    }
}

#[inline]
fn write_collection<T, E>(
    layout: impl Layout,
    [open, close]: [char; 2],
    items: impl IntoIterator<Item = T>,
    out: &mut String,
    mut write: impl FnMut(T, &mut String) -> Result<(), E>,
) -> Result<(), E> {
    out.push(open);
    let mut is_empty = true;
    for item in items {
        if !is_empty {
            out.push(',');
        }
        is_empty = false;
        layout.nested().new_line(out);
        write(item, out)?;
    }
    if !is_empty {
        layout.new_line(out);
    }
    out.push(close);
    Ok(())
}
