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
    let read = document(Source::new(file), limits);
    let text = file.text().trim_ascii();
    if text.contains('\r') && !text.contains('\n') {
        return explain_cr_line_endings(read, file);
    }
    read.map_err(|error| (*error).into())
}

/// HOCON treats CR as a space, so such a file is one long line. The parser fails at a token that
/// looks correct in an editor, or the first comment hides the rest.
fn explain_cr_line_endings(
    read: Result<Document, ReadError>,
    file: &SourceFile,
) -> Result<Document, Diagnostics> {
    let message = "the file has CR line endings, which HOCON does not recognize".to_owned();
    let hint = "convert the line endings to LF or CRLF";
    match read {
        Ok(mut document) => {
            let warning = Diagnostic::warning(SYNTAX, message).at(file.span(0..0), "");
            document.warnings.push(warning.note("it is read as one line").hint(hint));
            Ok(document)
        }
        Err(error) if error.code == SYNTAX => {
            let note = format!("reading the file as one line fails: {}", error.message);
            Err(Diagnostic { message, ..*error }.note(note).hint(hint).into())
        }
        Err(error) => Err((*error).into()),
    }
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
