//! The `%v` verb of Go's [`fmt`](https://pkg.go.dev/fmt#hdr-Printing) package.
//!
//! Booleans, integers and strings print as they do in Rust.

use crate::strconv::{self, FloatFormat};

/// `%v` of a nil interface.
pub const NIL: &str = "<nil>";

/// A buffer to print into. Go strings need not be UTF-8, so some callers collect bytes.
pub trait Output {
    /// Appends a string.
    fn put(&mut self, text: &str);
}

impl Output for String {
    #[inline]
    fn put(&mut self, text: &str) {
        self.push_str(text);
    }
}

impl Output for Vec<u8> {
    #[inline]
    fn put(&mut self, text: &str) {
        self.extend_from_slice(text.as_bytes());
    }
}

/// Formats a float: `0.5`, `100000`, `1e+06`, `+Inf`.
pub fn float(n: f64) -> String {
    strconv::format_float(n, FloatFormat::General)
}

/// Appends a float, formatted as by [`float`].
pub fn write_float(n: f64, out: &mut String) {
    strconv::write_float(n, FloatFormat::General, out);
}

/// Appends `[a b c]`, calling `write` for each element. Stops at the first error.
#[inline]
pub fn write_list<T, O: Output, E>(
    elements: impl IntoIterator<Item = T>,
    out: &mut O,
    mut write: impl FnMut(T, &mut O) -> Result<(), E>,
) -> Result<(), E> {
    out.put("[");
    for (index, element) in elements.into_iter().enumerate() {
        if index > 0 {
            out.put(" ");
        }
        write(element, out)?;
    }
    out.put("]");
    Ok(())
}

/// Appends `map[a:1 b:2]`. The caller sorts the entries by key, as Go does. Stops at the first error.
#[inline]
pub fn write_map<K, V, O: Output, E>(
    entries: impl IntoIterator<Item = (K, V)>,
    out: &mut O,
    mut write_key: impl FnMut(K, &mut O) -> Result<(), E>,
    mut write_value: impl FnMut(V, &mut O) -> Result<(), E>,
) -> Result<(), E> {
    out.put("map");
    write_list(entries, out, |(key, value), out| {
        write_key(key, out)?;
        out.put(":");
        write_value(value, out)
    })
}
