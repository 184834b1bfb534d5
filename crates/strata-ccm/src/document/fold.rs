//! Normalizes numbers the way CCM does when it reads a document.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::{Entry, Kind, Map, Seq, Value};

use super::DOCUMENT;

/// 2^63, the smallest positive float that overflows `i64`.
const LIMIT: f64 = 9_223_372_036_854_775_808.0;

/// Floats represent every integer up to this one.
const EXACT: u64 = 1 << 53;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Numbers {
    /// Integers are exact, as in YAML.
    Exact,
    /// Every number passes through `f64`, as in JSON. Overflow is an error.
    Floats,
}

/// Converts whole floats that fit `i64` to integers, sharing unchanged subtrees.
///
/// Fails on a key that is not a string.
pub(super) fn fold(value: &Value, numbers: Numbers) -> Result<Value, Diagnostics> {
    Ok(numbers.folded(value)?.unwrap_or_else(|| value.clone()))
}

impl Numbers {
    /// Returns `None` if nothing changes. The readers limit the recursion depth.
    fn folded(self, value: &Value) -> Result<Option<Value>, Diagnostics> {
        let changed = match value.kind() {
            Kind::Float(n) if self == Self::Floats && !n.is_finite() => {
                return Err(out_of_range(value).into());
            }
            Kind::Float(n) => whole(n).map(Value::int),
            #[expect(clippy::cast_precision_loss, reason = "digits are lost on purpose")]
            Kind::Int(n) if self == Self::Floats && n.unsigned_abs() > EXACT => {
                Some(folded_float(n as f64))
            }
            Kind::Big(big) if self == Self::Floats => match big.to_f64() {
                n if n.is_finite() => Some(folded_float(n)),
                _ => return Err(out_of_range(value).into()),
            },
            Kind::List(list) => self.folded_list(list)?.map(Value::list),
            Kind::Map(map) => self.folded_map(map)?.map(Value::map),
            _ => None,
        };
        Ok(changed.map(|changed| changed.at(value.origin())))
    }

    fn folded_list(self, list: &Seq) -> Result<Option<Seq>, Diagnostics> {
        let mut changes = Vec::new();
        for (at, element) in list.iter().enumerate() {
            if let Some(changed) = self.folded(element)? {
                changes.push((at, changed));
            }
        }
        Ok((!changes.is_empty()).then(|| list.with_changes(changes)))
    }

    fn folded_map(self, map: &Map) -> Result<Option<Map>, Diagnostics> {
        let mut changes = Vec::new();
        for (at, entry) in map.iter().enumerate() {
            if !entry.key.is_text() {
                return Err(non_string_key(entry).into());
            }
            if let Some(changed) = self.folded(&entry.value)? {
                changes.push((at, changed));
            }
        }
        Ok((!changes.is_empty()).then(|| map.with_changes(changes, Vec::new())))
    }
}

fn folded_float(n: f64) -> Value {
    whole(n).map_or(Value::float(n), Value::int)
}

/// A map used as a key is almost always an unquoted `{{ … }}`.
#[cold]
fn non_string_key(entry: &Entry) -> Diagnostic {
    let error = match entry.key.to_value().as_map() {
        Some(_) => Diagnostic::error(DOCUMENT, "an expression must be quoted")
            .note("without quotes, YAML reads `{{ … }}` as nested maps")
            .hint("write `\"{{ … }}\"`"),
        None => Diagnostic::error(DOCUMENT, "a key must be a string, found a list")
            .hint("put the key in quotes"),
    };
    error.at(span(entry.key_origin), "")
}

#[cold]
fn out_of_range(value: &Value) -> Diagnostic {
    Diagnostic::error(DOCUMENT, "number is too large for a 64-bit float")
        .at(span(value.origin()), "")
        .hint("put it in quotes to keep it as a string")
}

#[expect(clippy::cast_possible_truncation, reason = "the range is checked")]
pub(crate) fn whole(n: f64) -> Option<i64> {
    (n.fract() == 0.0 && (-LIMIT..LIMIT).contains(&n)).then_some(n as i64)
}
