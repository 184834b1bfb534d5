//! GJSON queries over facts.

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, did_you_mean};
use strata_expr::gjson::Path;
use strata_expr::value::json;
use strata_value::Value;

/// Sorts the keys at every level.
pub(super) fn sorted(facts: &Value) -> Result<Value, Diagnostics> {
    read(&text(facts)?)
}

/// Queries the JSON text instead of the value, which preserves the numbers in lists and maps.
pub(super) fn found(facts: &Value, path: &str) -> Result<Option<Value>, Diagnostics> {
    let text = text(facts)?;
    let found = Path::parse(path).and_then(|path| path.find(&text));
    let found = found
        .map_err(|limit| Diagnostics::from(Diagnostic::error("facts-query", limit.to_string())))?;
    found.map(|found| read(&found.raw)).transpose()
}

/// Reports a query without a match. It is only a warning if null is printed instead.
pub(super) fn nothing(path: &str, facts: &Value, is_optional: bool) -> Diagnostic {
    let severity = if is_optional { Severity::Warning } else { Severity::Error };
    let mut error = Diagnostic::error("facts-not-found", format!("cannot find the fact `{path}`"));
    error.severity = severity;
    let warnings = Path::parse(path).map_or_default(|path| path.warnings());
    let error = warnings.iter().fold(error, |error, warning| error.note(warning.to_string()));
    let first = path.split(['.', '|']).next().unwrap_or_default();
    let names = facts.as_map().into_iter().flatten().filter_map(|entry| entry.key.as_str());
    match did_you_mean(first, names) {
        Some(close) if close != first => error.hint(format!("did you mean `{close}`?")),
        _ => error.hint("`strata facts` shows all facts"),
    }
}

/// Writes JSON as CCM does: whole floats have no decimal point.
fn text(facts: &Value) -> Result<String, Diagnostics> {
    json(facts, None).map_err(|why| no_form(&why))
}

fn read(text: &str) -> Result<Value, Diagnostics> {
    strata_value::json::parse(text).map_err(|why| no_form(why.message))
}

/// YAML facts can hold infinities, which JSON cannot.
fn no_form(why: &str) -> Diagnostics {
    Diagnostic::error("output-format", format!("cannot write the facts as JSON: {why}"))
        .hint("quote or remove that fact")
        .into()
}
