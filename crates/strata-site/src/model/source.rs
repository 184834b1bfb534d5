//! Helpers for the text of a data file, and for locations in it.

use std::ops::Range;
use std::sync::Arc;

use strata_codec::yaml::Outline;
use strata_codec::{Document, Limits, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span};

/// Converts the start of a span in `file` to a byte offset.
pub fn offset(file: &SourceFile, span: Span) -> usize {
    span.start.saturating_sub(file.base()) as usize
}

/// Reads and decodes a file, without adding it to a source map. A missing file is empty.
pub fn read_text(files: &dyn strata_files::Files, path: &str) -> Result<Arc<str>, Diagnostics> {
    let contents = files.read(path, u64::MAX).map_err(io_error)?;
    let bytes = contents.map_or_default(strata_files::Contents::into_vec);
    Ok(strata_codec::decode(path, bytes)?)
}

pub fn io_error(failure: strata_files::FileError) -> Diagnostics {
    Diagnostic { hint: failure.hint, ..Diagnostic::error("hiera-io", failure.message) }.into()
}

/// Puts errors that have no location at the start of their file.
pub fn located(errors: Diagnostics, file: &SourceFile) -> impl Iterator<Item = Diagnostic> {
    errors
        .into_iter()
        .map(|error| if error.primary.is_some() { error } else { error.at(file.span(0..0), "") })
}

/// Reads the layout of a file of YAML or JSON.
pub fn outline(file: &SourceFile, is_json: bool) -> Outline {
    if !is_json {
        return Outline::new(file.text());
    }
    let Ok(document) = json::read(file, json::Mode::Ruby, &Limits::default()) else {
        return Outline::default();
    };
    let comments = comments_of(file, &document);
    // Without its comments and tabs, JSON is YAML.
    let mut text = file.text().replace('\t', " ");
    for comment in &comments {
        text.replace_range(comment.clone(), &" ".repeat(comment.len()));
    }
    let mut outline = Outline::new(&text);
    outline.comments = comments;
    outline
}

/// Lists the byte ranges of the comments in a parsed file.
pub fn comments_of(file: &SourceFile, document: &Document) -> Vec<Range<usize>> {
    let range = |span: Span| offset(file, span)..offset(file, Span::at(span.end));
    document.comments.all().iter().map(|comment| range(comment.span)).collect()
}
