//! Parses documents and data files.

use strata_codec::{Comments, Limits, json, span, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::Value;

use super::fold::{Numbers, fold};
use super::{DOCUMENT, slips};

pub(super) struct Parsed {
    /// A map with string keys and normalized numbers.
    pub(super) root: Value,
    /// Empty for JSON.
    pub(super) comments: Comments,
    /// Warnings and [`slips`].
    pub(super) findings: Diagnostics,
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
    Ok(Parsed { root, comments: document.comments, findings: document.warnings })
}

pub(super) fn read_value(file: &SourceFile) -> Result<strata_codec::Document, Diagnostics> {
    let limits = Limits::default();
    if is_json(file.text()) {
        return json::read(file, json::Mode::Strict, &limits);
    }
    let mut document = yaml::read(file, yaml::Profile::Goccy, &limits)?.without_duplicates()?;
    document.warnings.extend(slips::later_documents(&document, DOCUMENT, file));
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
pub fn read_data_with_warnings(
    file: &SourceFile,
    warnings: &mut Diagnostics,
) -> Result<Value, Diagnostics> {
    let parsed = read(file)?;
    warnings.extend(slips::as_warnings(&parsed.findings));
    Ok(parsed.root)
}

/// Like [`read_data_with_warnings`], but fails if a part of the file would be ignored.
pub fn read_checked_data(
    file: &SourceFile,
    warnings: &mut Diagnostics,
) -> Result<Value, Diagnostics> {
    let parsed = read(file)?;
    slips::refuse(&parsed.findings, warnings)?;
    Ok(parsed.root)
}
