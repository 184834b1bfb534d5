//! Serializes values as Go's `encoding/json` does.

use std::fmt::Write as _;

use base64ct::{Base64, Encoding as _};
use strata_go::json::{Compact, Indented, Layout, write_float, write_string};
use strata_value::{Kind, Map, Value};

use super::{as_bytes, as_duration, as_location, as_named_number, as_time, layout, string_bytes};
use crate::evaluate::{Budget, limits};

/// Serializes an unmarked value as JSON, on one line or indented by `indent` spaces.
///
/// Sorts keys and escapes `<`, `>`, `&`, U+2028 and U+2029. Returns a one-line error for non-finite
/// numbers, non-string keys, marked values and values that exceed the [`limits`].
pub fn json(value: &Value, indent: Option<usize>) -> Result<String, String> {
    json_within(value, indent, &mut Budget::new())
}

pub(crate) fn json_within(
    value: &Value,
    indent: Option<usize>,
    budget: &mut Budget,
) -> Result<String, String> {
    if value.depth() > limits::MAX_VALUE_DEPTH {
        return Err(format!(
            "the value is nested more than {} levels deep",
            limits::MAX_VALUE_DEPTH
        ));
    }
    let (mut writer, mut out) = (Writer { charged: 0, budget }, String::new());
    match indent {
        Some(spaces) => writer.value(value, Indented::by(spaces), &mut out)?,
        None => writer.value(value, Compact, &mut out)?,
    }
    Ok(out)
}

/// Converts a value of one of Expr's own types to its JSON equivalent. Returns `None` for other
/// values.
///
/// As in Go, durations, months and weekdays become numbers, and times become RFC 3339 strings.
/// Bytes become base64, and a time zone becomes an empty object.
pub fn plain(value: &Value) -> Option<Value> {
    Some(if let Some(time) = as_time(value) {
        Value::string(layout::format(layout::RFC3339_NANO, &time))
    } else if let Some(n) = as_duration(value).or(as_named_number(value).map(|(_, n)| n)) {
        Value::int(n)
    } else if as_location(value).is_some() {
        Value::map(Map::default())
    } else {
        let bytes = as_bytes(value)?;
        Value::string(Base64::encode_string(bytes))
    })
}

struct Writer<'b> {
    /// Bytes of output already charged to the budget.
    charged: usize,
    budget: &'b mut Budget,
}

impl Writer<'_> {
    fn value(
        &mut self,
        value: &Value,
        layout: impl Layout,
        out: &mut String,
    ) -> Result<(), String> {
        self.budget.step()?;
        self.budget.text(out.len() - self.charged)?;
        self.charged = out.len();
        match value.kind() {
            Kind::Null => out.push_str("null"),
            Kind::Bool(truth) => out.push_str(if truth { "true" } else { "false" }),
            Kind::Int(n) => _ = write!(out, "{n}"),
            Kind::Float(n) => write_float(n, out).map_err(|error| error.to_string())?,
            Kind::Big(_) => out.push_str(&value.number_text().unwrap_or_default()),
            Kind::String(text) => write_string(text, out),
            Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => {
                return layout.write_array(seq.iter(), out, |element, out| {
                    self.value(element, layout.nested(), out)
                });
            }
            Kind::Map(map) | Kind::Object(map) => {
                return layout.write_object(map.sorted(), out, |entry, out| {
                    layout.write_key(entry.key.as_str().ok_or("JSON keys must be strings")?, out);
                    self.value(&entry.value, layout.nested(), out)
                });
            }
            Kind::Capsule(_) => match string_bytes(value) {
                Some(bytes) => write_string(&String::from_utf8_lossy(bytes), out),
                None => self.value(
                    &plain(value).ok_or("JSON cannot represent this value")?,
                    layout,
                    out,
                )?,
            },
            Kind::Unknown(_) => return Err(format!("JSON cannot represent {}", crate::UNKNOWN)),
            Kind::Marked(_) => return Err("cannot write a marked value as JSON".to_owned()),
        }
        Ok(())
    }
}
