//! Reads the input of a conversion.

use std::path::Path;
use std::sync::Arc;

use strata_codec::{Limits, decode, json, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, Span};
use strata_edit::convert::Conversion;
use strata_eval::{Program, Scope};
use strata_syntax::Parsed;
use strata_syntax::ast::Expression;
use strata_value::Value;

use crate::input::{self, Notation};

pub(super) struct Document {
    pub(super) value: Value,
    pub(super) warnings: Diagnostics,
}

pub(super) fn value(
    path: &Path,
    bytes: Vec<u8>,
    (from, to): (Notation, Notation),
    conversion: &Conversion,
    sources: &SourceMap,
) -> Result<Document, Diagnostics> {
    let name = input::name(path);
    let file = sources.add(name.as_str(), decode(&name, bytes)?);
    file.hide_values_of_data();
    let limits = Limits::default();
    let mut document = match from {
        Notation::Hcl => {
            let tree = Parsed::body(Arc::clone(&file));
            let constant =
                |it: Expression<'_>| Program::of_native(it, &file).evaluate(&Scope::new()).ok();
            let converted = conversion.read_hcl(&tree, &constant).map_err(|errors| {
                if tree.errors().is_empty() { errors } else { input::syntax_errors(&tree, &file) }
            })?;
            let comments = tree.leaves().filter(|leaf| leaf.kind().is_comment());
            let mut warnings = no_comments(comments.map(|comment| file.span(comment.range())));
            warnings.extend(converted.notes);
            return Ok(Document { value: converted.value, warnings });
        }
        Notation::Json if to == Notation::Hcl => {
            let value = conversion.read_json(&Parsed::json(file))?;
            return Ok(Document { value, warnings: Diagnostics::new() });
        }
        Notation::Json => json::read(&file, json::Mode::Strict, &limits)?,
        Notation::Yaml => yaml::read(&file, yaml::Profile::Core, &limits)?,
    };
    if document.documents > 1 {
        let message = format!("`{name}` contains {} documents", document.documents);
        return Err(Diagnostic::error("convert-documents", message)
            .at(file.span(0..0), "")
            .hint("put each document in its own file")
            .into());
    }
    let comments = document.comments.all().iter().map(|comment| comment.span);
    document.warnings.extend(no_comments(comments));
    Ok(Document { value: document.value, warnings: document.warnings })
}

/// Returns a single note for all dropped comments.
fn no_comments(mut comments: impl Iterator<Item = Span>) -> Diagnostics {
    let mut notes = Diagnostics::new();
    if let Some(first) = comments.next() {
        let message = match comments.count() {
            0 => "a comment is dropped".to_owned(),
            more => format!("{} comments are dropped", more + 1),
        };
        notes.push(
            Diagnostic::info("convert-comments", message)
                .at(first, "the first one")
                .note("only values are converted")
                .hint("keep the original file, or add `--quiet` to hide this note"),
        );
    }
    notes
}
