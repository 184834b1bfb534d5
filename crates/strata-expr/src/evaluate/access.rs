//! Field access, indexing and slicing.

use std::borrow::Cow;

use strata_diagnostics::did_you_mean;
use strata_value::{Key, Kind, Map, Value};

use super::{EvalResult, Evaluator, Num, Stop, describe};
use crate::missing::{Missing, StandIn};
use crate::parser::{ExprId, Keys};
use crate::value::{as_bytes, bytes, string_bytes, string_of_bytes};

/// Whether an unmarked value is a valid key. A map with only string keys rejects other types.
pub(crate) fn may_have(map: &Map, by: &Value) -> bool {
    matches!(by.kind(), Kind::String(_) | Kind::Null)
        || map.iter().any(|entry| !entry.key.is_text())
}

/// Looks up an unmarked key. Null is treated as the empty string.
pub(crate) fn entry<'m>(map: &'m Map, by: &Value) -> Option<&'m Value> {
    match by.kind() {
        Kind::String(text) => map.get(Key::known(text)?),
        Kind::Null if map.iter().all(|entry| entry.key.is_text()) => map.get(Key::known("")?),
        _ if map.iter().all(|entry| entry.key.is_text()) => None,
        _ => map.get(Key::of(by)),
    }
}

impl<'e> Evaluator<'e> {
    pub(super) fn field(
        &mut self,
        id: ExprId,
        of: ExprId,
        name: Key,
        optional: bool,
        keys: Keys,
    ) -> EvalResult<Cow<'e, Value>> {
        Ok(match self.operand(of)? {
            Cow::Borrowed(of) => self.field_of(id, of, name, optional, keys)?,
            Cow::Owned(of) => {
                Cow::Owned(self.field_of(id, &of, name, optional, keys)?.into_owned())
            }
        })
    }

    fn field_of<'v>(
        &mut self,
        id: ExprId,
        of: &'v Value,
        name: Key,
        optional: bool,
        keys: Keys,
    ) -> EvalResult<Cow<'v, Value>> {
        match self.open(of) {
            Kind::Map(map) | Kind::Object(map) => Ok(match map.get(name) {
                Some(value) => Cow::Borrowed(value),
                None if self.is_missing(map, Some(name)) => {
                    Cow::Owned(Missing::named(name, stand_in(keys)).value())
                }
                None => Cow::Owned(zero_value(keys)),
            }),
            Kind::Null if optional => Err(Stop::Missing),
            kind => Err(self.no_field(id, kind, name)),
        }
    }

    /// Whether a key that `map` lacks gives a missing value.
    fn is_missing(&self, map: &Map, key: Option<Key>) -> bool {
        self.environment.tracks_missing()
            && !key.is_some_and(|key| self.environment.omits_empty(map, key))
    }

    #[cold]
    pub(super) fn no_field(&self, id: ExprId, of: Kind<'_>, name: Key) -> Stop {
        let what = describe(of);
        let message = format!("{what} has no field `{name}`");
        let hint = match of {
            Kind::Null => format!("use `?.{name}` to get nil when the value is missing"),
            Kind::List(_) => "select an element first: `[0]`, `find(…)`".to_owned(),
            _ => return self.error(id, message),
        };
        self.error_with_hint(id, message, hint)
    }

    pub(super) fn index(
        &mut self,
        id: ExprId,
        of: ExprId,
        by: ExprId,
        optional: bool,
        keys: Keys,
    ) -> EvalResult<Value> {
        let of = self.operand(of)?;
        if optional && matches!(self.open(&of), Kind::Null) {
            return Err(Stop::Missing);
        }
        let of =
            if of.marks().is_empty() { of } else { Cow::Owned(self.unmarked(of.into_owned())) };
        let by = self.value(by)?;
        let by = self.bare(id, &by)?;
        let by_what = || describe(by.kind());
        if let Kind::Map(map) | Kind::Object(map) = self.open(&of) {
            if keys != Keys::Any && !may_have(map, &by) {
                return Err(
                    self.error(id, format!("the keys of this map are strings, not {}", by_what()))
                );
            }
            return Ok(match entry(map, &by) {
                Some(value) => value.clone(),
                None if self.is_missing(map, by.as_str().and_then(Key::known)) => {
                    Missing::unnamed(stand_in(keys)).value()
                }
                None => zero_value(keys),
            });
        }
        let length = match self.open(&of) {
            Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => Some(seq.len()),
            _ => bytes_of(&of).map(<[u8]>::len),
        };
        let Some(length) = length else {
            let message = format!("cannot index {}", describe(self.open(&of)));
            return Err(self.error(id, message));
        };
        let Some(at) = Num::of(by.kind()).map(Num::int) else {
            return Err(self.error(id, format!("an index must be an integer, not {}", by_what())));
        };
        let from_end = if at < 0 { at.saturating_add_unsigned(length as u64) } else { at };
        let place = usize::try_from(from_end).ok().filter(|at| *at < length);
        let Some(place) = place else {
            let at =
                if self.marks().is_empty() { format!("index {at}") } else { "the index".into() };
            let message = format!("{at} is out of range: the length is {length}");
            let hint = "use `get(list, index)` to get nil instead".to_owned();
            return Err(self.error_with_hint(id, message, hint));
        };
        Ok(match self.open(&of) {
            Kind::List(seq) | Kind::Tuple(seq) | Kind::Set(seq) => seq[place].clone(),
            _ => Value::int(bytes_of(&of).map_or(0, |bytes| i64::from(bytes[place]))),
        })
    }

    pub(super) fn slice(
        &mut self,
        id: ExprId,
        of: ExprId,
        from: Option<ExprId>,
        to: Option<ExprId>,
    ) -> EvalResult<Value> {
        let value = self.value(of)?;
        let value = self.unmarked(value);
        let length = match value.as_seq() {
            Some(seq) => seq.len(),
            None => match bytes_of(&value) {
                Some(bytes) => bytes.len(),
                None => {
                    return Err(self.error(id, format!("cannot slice {}", describe(value.kind()))));
                }
            },
        };
        let to = self.bound(id, to, length)?.unwrap_or(length);
        let from = self.bound(id, from, length)?.unwrap_or(0).min(to);
        if let Some(seq) = value.as_seq() {
            self.charge_elements(id, to - from)?;
            return Ok(Value::list(seq[from..to].to_vec()));
        }
        self.budget.text(to - from).map_err(|reason| self.error(id, reason))?;
        let part = bytes_of(&value).map_or_else(Vec::new, |bytes| bytes[from..to].to_vec());
        Ok(if as_bytes(&value).is_some() { bytes(part) } else { string_of_bytes(part) })
    }

    /// Evaluates a slice bound and clamps it. Negative bounds count from the end.
    fn bound(
        &mut self,
        id: ExprId,
        bound: Option<ExprId>,
        length: usize,
    ) -> EvalResult<Option<usize>> {
        let Some(bound) = bound else { return Ok(None) };
        let value = self.operand(bound)?;
        let kind = self.open(&value);
        let Some(n) = Num::of(kind).map(Num::int) else {
            let message = format!("slice bounds must be integers, not {}", describe(kind));
            return Err(self.error(id, message));
        };
        let n = if n < 0 { n.saturating_add_unsigned(length as u64).max(0) } else { n };
        Ok(Some(usize::try_from(n).map_or(length, |n| n.min(length))))
    }

    /// Suggests a correction for a misspelled name.
    pub(super) fn close_name<'n>(
        name: &str,
        names: impl IntoIterator<Item = &'n str>,
    ) -> Option<String> {
        did_you_mean(name, names).map(|close| format!("did you mean `{close}`?"))
    }
}

/// Returns the value that Expr has for an absent key.
fn zero_value(keys: Keys) -> Value {
    match keys {
        Keys::TextToText => Value::string(""),
        Keys::Text | Keys::Any => Value::NULL,
    }
}

const fn stand_in(keys: Keys) -> StandIn {
    match keys {
        Keys::TextToText => StandIn::Empty,
        Keys::Text | Keys::Any => StandIn::Nil,
    }
}

/// Accepts an unmarked string or byte string.
fn bytes_of(value: &Value) -> Option<&[u8]> {
    string_bytes(value).or_else(|| as_bytes(value))
}
