//! HCL's JSON syntax, parsed with source locations.
//!
//! The parser accepts strict JSON (RFC 8259), without comments or trailing commas. The
//! [`schema`](crate::schema) module interprets objects as bodies.
//!
//! ```
//! use strata_syntax::json;
//!
//! let document = json::parse(r#"{"service": {"web": {"port": 80}}}"#);
//! assert!(document.errors().is_empty());
//! let service = document.root().properties().next().unwrap();
//! assert_eq!(service.name(), "service");
//! assert_eq!(service.name_range(), 1..10);
//! ```

mod document;
mod error;
mod parser;
mod positions;
mod scanner;
mod string;

use std::sync::Arc;

pub use document::{Document, Property, Value, ValueKind};
pub use error::{ErrorKind, JsonError};
pub use positions::Positions;
pub use string::Offsets;

use document::{JsonNode, NodeKind};

/// Parses JSON in linear time. Never fails; check [`Document::errors`].
///
/// Nesting is limited to [`MAX_DEPTH`](crate::MAX_DEPTH) levels and input to
/// [`MAX_TEXT`](crate::MAX_TEXT) bytes. The document keeps the first
/// [`MAX_ERRORS`](crate::MAX_ERRORS) errors, plus any for unclosed brackets.
pub fn parse(text: impl Into<Arc<str>>) -> Document {
    let text = text.into();
    let (nodes, errors) = if text.len() > crate::MAX_TEXT {
        let invalid = JsonNode { kind: NodeKind::Invalid, size: 1, start: 0, end: 0 };
        let kind = ErrorKind::TooLarge;
        (vec![invalid], vec![JsonError { kind, range: 0..0, cause: 0..0, follows: false }])
    } else {
        parser::parse(&text)
    };
    Document { text, nodes: Arc::new(nodes), errors: errors.into() }
}

/// Replaces each invalid byte. It is one byte long, legal in strings and meaningless elsewhere.
const SUBSTITUTE: char = '\u{7f}';

/// Like [`parse`], but takes bytes and reports invalid UTF-8 as errors.
///
/// Each invalid byte becomes U+007F in the document's text, so offsets still match the file. Go HCL
/// instead reads such bytes in strings as U+FFFD.
pub fn parse_bytes(bytes: &[u8]) -> Document {
    match std::str::from_utf8(bytes) {
        Ok(text) => parse(text),
        Err(_) => parse_lossy(bytes),
    }
}

fn parse_lossy(bytes: &[u8]) -> Document {
    let mut text = String::with_capacity(bytes.len());
    let mut errors = Vec::new();
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        let start = text.len();
        text.extend(chunk.invalid().iter().map(|_| SUBSTITUTE));
        let range = start..text.len();
        if !range.is_empty() && errors.len() < crate::MAX_ERRORS {
            let (kind, cause) = (ErrorKind::Encoding, range.clone());
            errors.push(JsonError { kind, range, cause, follows: false });
        }
    }
    let mut document = parse(text);
    let found = document.errors.iter().filter(|error| {
        // The encoding error already covers the substitute character.
        !errors.iter().any(|encoding| encoding.cause.start == error.cause.start)
    });
    let found: Vec<JsonError> = found.cloned().collect();
    errors.extend(found);
    errors.sort_by_key(|error| (error.range.start, error.range.end));
    document.errors = errors.into();
    document
}
