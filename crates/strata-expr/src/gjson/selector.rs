//! Multipaths: `[path,path]` and `{"key":path,path}`.

use std::ops::Range;

use strata_value::json;

use super::scalar::quoted;

/// One entry of a multipath, as ranges of the source.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Selected {
    name: Range<usize>,
    pub(super) path: Range<usize>,
}

/// Splits the multipath at the start of `path`. Returns its entries and its end, or `None` if it is
/// unclosed.
pub(super) fn selection(path: &str) -> Option<(Vec<Selected>, usize)> {
    let bytes = path.as_bytes();
    let mut selected = Vec::new();
    let mut start = 1;
    let mut colon = None;
    // A colon after a modifier starts the modifier's argument.
    let mut modifier = false;
    let mut depth = 1_usize;
    let mut i = 1;
    loop {
        let c = *bytes.get(i)?;
        match c {
            b'\\' => i += 1,
            b'@' if matches!(bytes[i - 1], b'.' | b'|') => modifier = true,
            b':' if !modifier && colon.is_none() && depth == 1 => colon = Some(i),
            b'"' => {
                i += 1;
                while *bytes.get(i)? != b'"' {
                    i += if bytes[i] == b'\\' { 2 } else { 1 };
                }
            }
            b'[' | b'(' | b'{' => depth += 1,
            b']' | b')' | b'}' => depth -= 1,
            _ => {}
        }
        if depth == 0 || c == b',' && depth == 1 {
            selected.push(Selected {
                name: start..colon.unwrap_or(start),
                path: colon.map_or(start, |at| at + 1)..i,
            });
            (start, colon, modifier) = (i + 1, None, false);
        }
        i += 1;
        if depth == 0 {
            return Some((selected, i));
        }
    }
}

impl Selected {
    /// Returns the quoted output key: the explicit name, or else the path's last component.
    pub(super) fn key(&self, path: &str) -> String {
        let name = &path[self.name.clone()];
        if name.starts_with('"') && json::is_valid(name) {
            return name.to_owned();
        }
        if !name.is_empty() {
            return quoted(name);
        }
        let last = last_part(&path[self.path.clone()]);
        let simple = !last.contains(|c| c < ' ' || "[]{}()#|!".contains(c));
        if simple { quoted(last) } else { quoted("_") }
    }
}

/// Returns the component after the last `.` or `|`.
fn last_part(path: &str) -> &str {
    let bytes = path.as_bytes();
    let separates = |at: usize| at == 0 || bytes[at - 1] != b'\\';
    let at = (0..bytes.len()).rev().find(|&at| matches!(bytes[at], b'.' | b'|') && separates(at));
    at.map_or(path, |at| &path[at + 1..])
}
