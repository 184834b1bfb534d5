//! Queries and converts resolved data for output (vectors: `ccm/env_output`).

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_expr::gjson::Path;
use strata_expr::value::plain;
use strata_value::{Kind, Value};

use super::fold::whole;
use super::{NOTHING, QUERY};

/// Returns the value at a GJSON path, or null if nothing matches.
///
/// All numbers become floats, because CCM queries through JSON.
pub fn query(data: &Value, path: &str) -> Result<Value, Diagnostics> {
    let found = Path::parse(path).and_then(|path| path.lookup(data));
    match found {
        Ok(found) => Ok(floats(&found.unwrap_or(Value::NULL))),
        Err(limit) => Err(Diagnostic::error(QUERY, format!("the query exceeds a limit: {limit}"))
            .hint("split it into simpler queries")
            .into()),
    }
}

/// Returns a warning if `path` matches nothing, which [`query`] cannot distinguish from null.
pub fn nothing_found(data: &Value, path: &str) -> Option<Diagnostic> {
    let parsed = Path::parse(path).ok()?;
    if parsed.lookup(data).ok()?.is_some() {
        return None;
    }
    let warning = Diagnostic::warning(NOTHING, format!("no value found at `{path}`"));
    let warning = parsed.warnings().iter().fold(warning, |w, note| w.note(note.to_string()));
    Some(match parsed.nearest(data) {
        Some(close) => warning.hint(format!("did you mean `{close}`?")),
        None => warning.hint("omit `--query` to see all data"),
    })
}

fn floats(data: &Value) -> Value {
    map_scalars(data, |value| match value.kind() {
        #[expect(clippy::cast_precision_loss, reason = "CCM loses the same digits")]
        Kind::Int(n) => Some(Value::float(n as f64)),
        Kind::Big(n) => Some(Value::float(n.to_f64())),
        _ => None,
    })
}

/// Converts expression-only types to their JSON form: durations to nanoseconds, and dates to RFC
/// 3339 strings.
pub fn plain_data(data: &Value) -> Value {
    map_scalars(data, plain)
}

/// Converts whole floats that fit `i64` to integers. CCM's JSON prints both without a decimal
/// point.
pub fn whole_numbers(data: &Value) -> Value {
    map_scalars(data, |value| match value.kind() {
        Kind::Float(n) => whole(n).map(Value::int),
        _ => None,
    })
}

/// Replaces each scalar that `convert` accepts, keeping origins. The readers limit the depth.
fn map_scalars(data: &Value, convert: fn(&Value) -> Option<Value>) -> Value {
    let recurse = |value: &Value| map_scalars(value, convert);
    let changed = match data.kind() {
        Kind::List(list) => Value::list(list.iter().map(recurse).collect::<Vec<_>>()),
        Kind::Map(map) => Value::map(map.map_values(|_, entry| recurse(&entry.value))),
        _ => convert(data).unwrap_or_else(|| data.clone()),
    };
    changed.at(data.origin())
}
