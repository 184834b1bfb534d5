//! Parses documents and data files.

use strata_codec::{Comments, Limits, json, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::Value;

use super::DOCUMENT;
use super::fold::{Numbers, fold};
use crate::message::span;

pub(super) struct Parsed {
    /// A map with string keys and normalized numbers.
    pub(super) root: Value,
    /// Empty for JSON.
    pub(super) comments: Comments,
    pub(super) warnings: Diagnostics,
}

/// CCM detects JSON by the first character, not by the file name.
pub(super) fn is_json(text: &str) -> bool {
    text.trim_start().starts_with(['{', '['])
}

/// Parses JSON, or YAML in the goccy flavor.
pub(super) fn read(file: &SourceFile) -> Result<Parsed, Diagnostics> {
    let document = read_value(file)?;
    if document.value.as_map().is_none() {
        return Err(not_a_map(&document, file).into());
    }
    let numbers = if is_json(file.text()) { Numbers::Floats } else { Numbers::Exact };
    let root = fold(&document.value, numbers)?;
    Ok(Parsed { root, comments: document.comments, warnings: document.warnings })
}

pub(super) fn read_value(file: &SourceFile) -> Result<strata_codec::Document, Diagnostics> {
    let limits = Limits::default();
    if is_json(file.text()) {
        return json::read(file, json::Mode::Strict, &limits);
    }
    let mut document = yaml::read(file, yaml::Profile::Goccy, &limits)?.without_duplicates()?;
    document.warn_of_later_documents(DOCUMENT, file);
    Ok(document)
}

fn not_a_map(document: &strata_codec::Document, file: &SourceFile) -> Diagnostic {
    let found = match document.documents {
        0 => "nothing".to_owned(),
        _ => document.value.kind_phrase(),
    };
    let location = match span(document.value.origin()) {
        location if location.is_none() => file.span(0..0),
        location => location,
    };
    Diagnostic::error(DOCUMENT, format!("a document must be a map, found {found}"))
        .at(location, "")
        .hint(document.mapping_hint(file).as_deref().unwrap_or("put the values under `data:`"))
}

/// Reads a JSON or YAML map, such as a `--data-file`. Whole floats become integers.
pub fn read_data(file: &SourceFile) -> Result<Value, Diagnostics> {
    Ok(read(file)?.root)
}

/// Like [`read_data`], but also collects warnings.
pub fn read_data_with_warnings(
    file: &SourceFile,
    warnings: &mut Diagnostics,
) -> Result<Value, Diagnostics> {
    let text = read(file)?;
    warnings.extend(text.warnings);
    Ok(text.root)
}
