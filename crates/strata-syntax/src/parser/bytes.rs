//! Parsing input that may not be valid UTF-8.

use std::sync::Arc;

use super::{MAX_ERRORS, parse_body, parse_expression, parse_template};
use crate::error::{ErrorKind, SyntaxError};
use crate::tree::Tree;

/// Replaces each invalid byte. It is one byte long and has no meaning in HCL.
const SUBSTITUTE: char = '\u{1a}';

/// Like [`parse_body`], but takes bytes and reports invalid UTF-8 as errors.
///
/// Each invalid byte becomes U+001A in the tree's text, so offsets still match the file. Unlike Go
/// HCL, this also rejects invalid bytes in comments.
pub fn parse_body_bytes(bytes: &[u8]) -> Tree {
    parse_bytes(bytes, parse_body)
}

/// Like [`parse_expression`], but takes bytes. See [`parse_body_bytes`].
pub fn parse_expression_bytes(bytes: &[u8]) -> Tree {
    parse_bytes(bytes, parse_expression)
}

/// Like [`parse_template`], but takes bytes. See [`parse_body_bytes`].
pub fn parse_template_bytes(bytes: &[u8]) -> Tree {
    parse_bytes(bytes, parse_template)
}

fn parse_bytes(bytes: &[u8], parse: fn(Arc<str>) -> Tree) -> Tree {
    match std::str::from_utf8(bytes) {
        Ok(text) => parse(text.into()),
        Err(_) => parse_lossy(bytes, parse),
    }
}

fn parse_lossy(bytes: &[u8], parse: fn(Arc<str>) -> Tree) -> Tree {
    let mut text = String::with_capacity(bytes.len());
    let mut errors = Vec::new();
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        let start = text.len() as u32;
        text.extend(chunk.invalid().iter().map(|_| SUBSTITUTE));
        if !chunk.invalid().is_empty() && errors.len() < MAX_ERRORS {
            errors.push(SyntaxError::new(ErrorKind::InvalidEncoding, start, text.len() as u32));
        }
    }
    let mut tree = parse(text.into());
    errors.append(&mut tree.errors);
    errors.sort_by_key(|error| error.start);
    errors.dedup_by_key(|error| error.start);
    errors.truncate(MAX_ERRORS);
    tree.errors = errors;
    tree
}
