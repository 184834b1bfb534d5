//! Helm's rule for merging, as of version 4.2. `tools/laws/helm.py` compares the results with Helm.
//!
//! Helm first merges the files that it is given with `-f`, as plain settings do. It then fills in the chart's defaults.
//! So `null` deletes a key of the chart, but a map in a later file brings the defaults below that key back.

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_files::{Files, path};
use strata_settings::shared::overlay;
use strata_value::{Entry, Map, Value};

pub(crate) const CHART_FILE: &str = "Chart.yaml";
pub(crate) const BASE_FILE: &str = "values.yaml";

/// Whether a file is YAML with a name such as `values-live.yaml` or `live.values.yaml`.
pub(crate) fn is_values_file(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let mut words = name.split(['.', '-', '_']);
    matches!(words.next_back(), Some("yaml" | "yml")) && words.any(|word| word == "values")
}

/// Returns the directory of the chart whose defaults a file has.
pub(crate) fn chart_of<'p>(file: &'p str, files: &dyn Files) -> Option<&'p str> {
    let directory = path::parent(file);
    let is_base = file.rsplit('/').next() == Some(BASE_FILE);
    (is_base && files.exists(&path::join(directory, CHART_FILE))).then_some(directory)
}

/// Helm cuts a file at each line `---` before it parses the parts. So a directive loses its document.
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

/// Merges some layers, lowest first. With `has_chart`, the first one has the defaults of a chart.
pub(crate) fn merge(layers: &[&Map], has_chart: bool) -> Map {
    let (defaults, given) = layers.split_at(usize::from(has_chart));
    let given = given.iter().fold(Map::default(), |merged, layer| overlay(&merged, layer));
    match defaults.first() {
        Some(defaults) => with_defaults(&given, defaults, true),
        None => given,
    }
}

/// The readers limit the depth of values, and so the recursion.
fn with_defaults(given: &Map, defaults: &Map, is_root: bool) -> Map {
    let mut entries = Vec::new();
    for default in defaults {
        let own = given.entry(default.key);
        // A default of `null` is dropped. Below the root, that happens first, so a given `null` finds nothing to delete.
        let deletes = |own: &Entry| is_unset(&own.value) && (is_root || !is_unset(&default.value));
        match (own, default.value.as_map()) {
            (Some(own), _) if deletes(own) => {}
            (None, _) if is_unset(&default.value) => {}
            (None, None) => entries.push(default.clone()),
            (None, Some(lower)) => {
                let value = Value::map(with_defaults(&Map::default(), lower, false));
                entries.push(Entry { value: value.at(default.value.origin()), ..*default });
            }
            (Some(own), Some(lower)) if let Some(upper) = own.value.as_map() => {
                // An empty map sets nothing.
                let winner = if upper.is_empty() { default } else { own };
                let value = Value::map(with_defaults(upper, lower, false));
                entries.push(Entry { value: value.at(winner.value.origin()), ..*winner });
            }
            (Some(own), _) => entries.push(own.clone()),
        }
    }
    entries.extend(given.iter().filter(|own| defaults.get(own.key).is_none()).cloned());
    Map::new(entries)
}

/// A marked `null` stands for a secret.
fn is_unset(value: &Value) -> bool {
    value.is_null() && value.marks().is_empty()
}
