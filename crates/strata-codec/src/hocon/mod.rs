//! HOCON, as Puppet reads it with Ruby's `hocon` 1.3.
//!
//! `lexer` and `parser` build a `tree` in which each field keeps every value assigned to it.
//! `resolve` then turns the tree into a value: later values win, maps merge, and substitutions are
//! looked up from the root. A self-reference sees the field's earlier values. Includes and
//! environment variables are ignored.

mod lexer;
mod number;
mod parser;
mod path;
mod resolve;
mod tree;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};

use crate::limits::Budget;
use crate::source::{ReadError, Source};
use crate::{Comments, Document, Limits};

const SYNTAX: &str = "hocon-syntax";
const SUBSTITUTION: &str = "hocon-substitution";

/// Reads a HOCON file into a map. An empty file gives an empty map.
///
/// Errors have the code `hocon-syntax`, `hocon-substitution` or `limit-…`. Duplicate keys are
/// allowed: later values override earlier ones.
pub fn read(file: &SourceFile, limits: &Limits) -> Result<Document, Diagnostics> {
    document(Source::new(file), limits).map_err(|error| explain_line_endings(*error, file).into())
}

/// HOCON treats CR as a space. A file with CR line endings is therefore one long line, and the parser
/// fails at a token that looks correct in an editor.
fn explain_line_endings(error: Diagnostic, file: &SourceFile) -> Diagnostic {
    let text = file.text().trim_ascii();
    if error.code != SYNTAX || !text.contains('\r') || text.contains('\n') {
        return error;
    }
    let note = format!("reading the file as one line fails: {}", error.message);
    let message = "the file has CR line endings, which HOCON does not recognize".to_owned();
    Diagnostic { message, ..error }.note(note).hint("convert the line endings to LF or CRLF")
}

fn document(source: Source<'_>, limits: &Limits) -> Result<Document, ReadError> {
    let mut budget = Budget::of(limits, source)?;
    let tokens = lexer::tokens(source)?;
    let parsed = parser::parse(&tokens.list, source, &mut budget)?;
    let value = resolve::resolve(&parsed.root, source, &mut budget, limits)?;
    Ok(Document {
        value,
        documents: 1,
        warnings: parsed.warnings,
        comments: Comments::new(&tokens.comments, source),
    })
}

#[cold]
fn error(
    code: &'static str,
    at: std::ops::Range<usize>,
    message: impl Into<String>,
    hint: impl Into<String>,
    source: Source<'_>,
) -> ReadError {
    Diagnostic::error(code, message).at(source.span(at), "").hint(hint).into()
}
