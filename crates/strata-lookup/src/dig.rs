//! Digging into a value with the segments of a dotted key.

use strata_diagnostics::{Code, Diagnostic};
use strata_value::written_path::follow;
use strata_value::{Key, Kind, Value};

use crate::dotted_key::MALFORMED;
use crate::{Dialect, LookupKey, Segment};

/// The code of an error for a segment that does not apply to the value.
pub const INAPPLICABLE: Code = "hiera-dig";

/// A segment that does not apply to its value.
#[derive(Debug)]
pub struct DigError {
    /// The index of the segment.
    pub at: usize,
    /// The kind of value, such as `a string`.
    pub found: String,
    pub help: &'static str,
}

impl LookupKey {
    /// Follows the segments after the root into the root's value. Returns `None` if a step is missing.
    pub fn dig(&self, value: &Value, dialect: Dialect) -> Result<Option<Value>, Box<Diagnostic>> {
        let Some(part) = self.dig_segments(value, dialect)? else { return Ok(None) };
        match follow(self.further_steps(), &part) {
            Ok(found) => Ok(found.map(|(_, value)| value)),
            Err(why) => {
                let message = format!("`{}` is ambiguous: {why}", self.as_str());
                let hint = "select the member by its index, or by another entry as in `[port=80]`";
                Err(Diagnostic::error(MALFORMED, message).hint(hint).into())
            }
        }
    }

    fn dig_segments(
        &self,
        value: &Value,
        dialect: Dialect,
    ) -> Result<Option<Value>, Box<Diagnostic>> {
        dig(value, self.segments(), dialect).map_err(|DigError { at, found, help }| {
            let segment = &self.segments()[at];
            let message =
                format!("cannot apply the segment `{segment}` of `{}` to {found}", self.as_str());
            let span = strata_codec::span(value.origin());
            Diagnostic::error(INAPPLICABLE, message).at(span, "").hint(help).into()
        })
    }
}

/// Follows the segments into a value. Returns `None` if a step is missing or applies to null.
///
/// A segment on any other scalar is an error, as is a name on a list (`keys-dig`).
pub fn dig(
    value: &Value,
    segments: &[Segment],
    dialect: Dialect,
) -> Result<Option<Value>, DigError> {
    let mut value = value;
    for (at, segment) in segments.iter().enumerate() {
        let child = match (value.kind(), segment) {
            (Kind::Null, _) => return Ok(None),
            (Kind::List(list) | Kind::Tuple(list), Segment::Number(n)) => {
                usize::try_from(*n).ok().and_then(|n| list.get(n))
            }
            (Kind::Map(map) | Kind::Object(map), _) => match segment {
                // Row 19: Puppet only matches an integer key; Hiera falls back to a string key.
                Segment::Number(n) if !dialect.is_puppet() => {
                    map.get(segment.key()).or_else(|| map.get(Key::new(&n.to_string())))
                }
                _ => map.get(segment.key()),
            },
            _ => return Err(DigError::new(at, value)),
        };
        match child {
            Some(next) => value = next,
            None => return Ok(None),
        }
    }
    Ok(Some(value.clone()))
}

impl DigError {
    fn new(at: usize, value: &Value) -> Self {
        let help = match value.kind() {
            Kind::List(_) | Kind::Tuple(_) => "index a list with an unquoted number, starting at 0",
            _ => "remove the segment; only maps and lists have elements",
        };
        Self { at, found: value.kind_phrase(), help }
    }
}
