//! Warnings about likely typos in a path.

use std::fmt;

use super::modifier::Modifier;
use super::scan::{closing, string_end};

/// A part of a path that is valid but probably unintended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Warning {
    /// An unclosed bracket or quote.
    Unclosed {
        /// The byte offset in the path.
        at: usize,
        /// The bracket or quote.
        open: char,
    },
    /// An unknown modifier, which is treated as a key.
    UnknownModifier {
        /// The byte offset of the `@`.
        at: usize,
        /// The name, without the `@`.
        name: String,
    },
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unclosed { at, open } => write!(
                f,
                "`{open}` at byte {at} of the path is not closed; close it, or write `\\{open}` if it \
                 is part of a key"
            ),
            Self::UnknownModifier { at, name } => write!(
                f,
                "unknown modifier `@{name}` at byte {at} of the path is treated as a key; write `\\@{name}` if that is intended"
            ),
        }
    }
}

pub(super) fn warnings(path: &str) -> Vec<Warning> {
    let bytes = path.as_bytes();
    let mut warnings = Vec::new();
    let mut begins = true;
    let mut i = 0;
    while let Some(&c) = bytes.get(i) {
        let begun = std::mem::replace(&mut begins, matches!(c, b'.' | b'|'));
        // Brackets are only special at the start of a component, after `#` and in an argument.
        let opens = begun || matches!(bytes.get(i.wrapping_sub(1)), Some(b'#' | b':'));
        match c {
            b'\\' => i += 1,
            b'(' | b'[' | b'{' if opens => {
                let end = closing(bytes, i);
                if !bytes[..end].ends_with(b")") && !matches!(bytes[end - 1], b']' | b'}') {
                    warnings.push(Warning::Unclosed { at: i, open: char::from(c) });
                }
                i = end;
                continue;
            }
            b'"' if opens && string_end(bytes, i).is_none() => {
                warnings.push(Warning::Unclosed { at: i, open: '"' });
            }
            b'@' if begun => {
                let end = path[i..].find(['.', '|', ':']).map_or(path.len(), |n| i + n);
                let name = &path[i + 1..end];
                if !Modifier::exists(name) {
                    warnings.push(Warning::UnknownModifier { at: i, name: name.to_owned() });
                }
            }
            _ => {}
        }
        i += 1;
    }
    warnings
}
