//! Helm's rules for values. `tools/laws/helm.py` compares the results with Helm.
//!
//! Helm first merges the files that it is given with `-f`, as plain settings do. It then fills in the chart's defaults.
//! So `null` deletes a key of the chart, but a map in a later file brings the defaults below that key back.

pub(crate) mod chart;
pub(crate) mod values;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_files::{Files, path};

use crate::probe::file_name;

pub(crate) const CHART_FILE: &str = "Chart.yaml";
pub(crate) const BASE_FILE: &str = "values.yaml";
pub(crate) const SCHEMA_FILE: &str = "values.schema.json";

/// Whether a file is YAML with a name such as `values-live.yaml` or `live.values.yaml`.
pub(crate) fn is_values_file(path: &str) -> bool {
    let mut words = file_name(path).split(['.', '-', '_']);
    matches!(words.next_back(), Some("yaml" | "yml")) && words.any(|word| word == "values")
}

/// Returns the directory of a chart, if the file is its `values.yaml`.
pub(crate) fn chart_of<'p>(file: &'p str, files: &dyn Files) -> Option<&'p str> {
    let directory = path::parent(file);
    let is_base = file_name(file) == BASE_FILE;
    (is_base && files.exists(&path::join(directory, CHART_FILE))).then_some(directory)
}

/// Fails if a document starts with a directive such as `%YAML 1.1`, or has a value on its line `---`.
///
/// Helm cuts a file at each line `---` before it parses the parts, so it can read neither.
pub(crate) fn check_separator(document: &SourceFile) -> Result<(), Diagnostics> {
    let line = document.text().lines().next().unwrap_or_default();
    let after_marker = line.strip_prefix("--- ").unwrap_or_default().trim();
    if !line.starts_with('%') && (after_marker.is_empty() || after_marker.starts_with('#')) {
        return Ok(());
    }
    let error =
        Diagnostic::error("yaml-documents", "Helm takes only a plain `---` between documents");
    Err(error
        .at(document.span(0..0), "")
        .hint("remove the directive, or move the text to the next line")
        .into())
}

/// Returns the directory of the chart that an environment installs, given the lowest file of that environment.
///
/// That file is the chart's `values.yaml`. If the chart has none, it is any file beside `Chart.yaml`.
pub(crate) fn chart_under<'p>(file: &'p str, files: &dyn Files) -> Option<&'p str> {
    let directory = path::parent(file);
    let has = |name| files.exists(&path::join(directory, name));
    chart_of(file, files).or_else(|| (has(CHART_FILE) && !has(BASE_FILE)).then_some(directory))
}

pub(crate) fn is_archive(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, extension)| extension == "tgz")
}

/// Whether a file is in the archive of a subchart. `helm dependency build` makes those, so git need not have them.
pub(crate) fn is_in_archive(path: &str) -> bool {
    path.split('/').any(is_archive)
}
