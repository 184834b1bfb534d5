//! Reads Ruby and ERB without running them. Every reader walks the tree of [`strata_ruby::syntax`].
//!
//! The readers and the interpreter share the one tree in a `ParsedFile`. A reader may search the text for a word
//! first, to skip files that it need not parse.

pub(crate) mod calls;
pub(crate) mod nodes;
pub(crate) mod types;

use std::sync::Arc;

use strata_diagnostics::without_bom;
use strata_ruby::Program;
use strata_ruby::syntax::{Form, ParseError};
use strata_value::Origin;

use crate::Language;

/// A tree that all threads share, or the reason why there is none. The span of an error counts a byte order mark.
pub(crate) type Parsed = Result<Arc<Program>, ParseError>;

/// Parses a text whose first byte is at `start`. The program has no byte order mark.
pub(crate) fn parse(path: &str, text: &str, language: Language, start: Origin) -> Parsed {
    let form = if language == Language::Erb { Form::Erb { trims: true } } else { Form::Ruby };
    let code = without_bom(text);
    let skipped = if code.len() < text.len() { 3 } else { 0 };
    let start = start.address().map_or(start, |it| Origin::at(it.saturating_add(skipped)));
    let mut parsed = Program::parse(path.into(), code.into(), form, start);
    if let Err(ParseError::Syntax { span, .. } | ParseError::TooDeep(span)) = &mut parsed {
        span.start += skipped;
        span.end += skipped;
    }
    parsed.map(Arc::new)
}

/// Returns the offset in `text` from which the spans of its program count.
pub(crate) fn start_of(program: &Program, text: &str) -> usize {
    text.len() - program.text.len()
}

/// Parses a text that is in no file.
pub(crate) fn parse_text(text: &str, language: Language) -> Parsed {
    parse("", text, language, Origin::NONE)
}

/// Whether a file that is not UTF-8 has such bytes outside its comments and the text of a template.
pub(crate) fn has_stray_bytes(program: &Program) -> bool {
    program.code.body.descendants().any(|node| {
        let text = nodes::literal(node).unwrap_or_else(|| nodes::name_of(node));
        text.contains(char::REPLACEMENT_CHARACTER)
    })
}
