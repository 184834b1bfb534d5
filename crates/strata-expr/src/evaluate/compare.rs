//! Equality, ordering and regular expression matching.

use std::cmp::Ordering;
use std::fmt;

use regex::bytes::{Regex, RegexBuilder};
use strata_value::{Kind, Value};

use super::{Budget, Num};
use crate::UNKNOWN;
use crate::value::{as_duration, as_time};

/// Compares two unmarked values: numbers by value, times by instant and lists by element. Inside
/// maps, numbers must also have the same type.
pub(crate) fn equal(a: &Value, b: &Value, budget: &mut Budget) -> Result<bool, String> {
    if a.depth().min(b.depth()) > super::limits::MAX_VALUE_DEPTH {
        let limit = super::limits::MAX_VALUE_DEPTH;
        return Err(format!("cannot compare values nested more than {limit} levels deep"));
    }
    deep_equal(a, b, false, budget)
}

/// With `strict`, an integer never equals a float.
fn deep_equal(a: &Value, b: &Value, strict: bool, budget: &mut Budget) -> Result<bool, String> {
    budget.step()?;
    let (x, y) = (a.kind(), b.kind());
    if let (Some(x), Some(y)) = (Num::of(x), Num::of(y)) {
        return Ok(same_number(x, y) && !(strict && x.is_float() != y.is_float()));
    }
    match (x, y) {
        (Kind::Unknown(unknown), Kind::Null) | (Kind::Null, Kind::Unknown(unknown))
            if unknown.refinements.not_null =>
        {
            Ok(false)
        }
        (Kind::Unknown(_), _) | (_, Kind::Unknown(_)) => Err(format!("cannot compare {UNKNOWN}")),
        (Kind::String(x), Kind::String(y)) => {
            budget.read(x.len().min(y.len()))?;
            Ok(x == y)
        }
        (Kind::Capsule(x), Kind::Capsule(y)) => match (as_time(a), as_time(b)) {
            (Some(x), Some(y)) => Ok(x.cmp_instant(&y).is_eq()),
            _ => Ok(x == y),
        },
        (Kind::Map(x) | Kind::Object(x), Kind::Map(y) | Kind::Object(y)) => {
            if x.len() != y.len() {
                return Ok(false);
            }
            if x.ptr_eq(y) {
                return Ok(true);
            }
            for entry in x {
                let Some(other) = y.get(entry.key) else { return Ok(false) };
                if !deep_equal(&entry.value, other, true, budget)? {
                    return Ok(false);
                }
            }
            Ok(true)
        }
        _ => match (a.as_seq(), b.as_seq()) {
            (Some(x), Some(y)) => {
                if x.len() != y.len() {
                    return Ok(false);
                }
                for (x, y) in x.iter().zip(y.iter()) {
                    if !deep_equal(x, y, strict, budget)? {
                        return Ok(false);
                    }
                }
                Ok(true)
            }
            _ => Ok(a == b),
        },
    }
}

#[expect(clippy::float_cmp, reason = "the language compares floats exactly")]
fn same_number(a: Num, b: Num) -> bool {
    if a.is_float() || b.is_float() { a.float() == b.float() } else { a.int() == b.int() }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Relation {
    Ordered(Ordering),
    /// One of the values is NaN.
    Unordered,
}

/// Orders two unmarked numbers, strings, times or durations. Returns `None` for other types.
pub(crate) fn order(a: &Value, b: &Value) -> Option<Relation> {
    let (x, y) = (a.kind(), b.kind());
    let ordered = match (x, y) {
        (Kind::Int(a), Kind::Int(b)) => a.cmp(&b),
        (Kind::String(a), Kind::String(b)) => a.cmp(b),
        _ => match (Num::of(x), Num::of(y)) {
            (Some(a), Some(b)) if a.is_float() || b.is_float() => {
                let order = a.float().partial_cmp(&b.float());
                return Some(order.map_or(Relation::Unordered, Relation::Ordered));
            }
            (Some(a), Some(b)) => a.int().cmp(&b.int()),
            _ => match (as_duration(a), as_duration(b)) {
                (Some(a), Some(b)) => a.cmp(&b),
                _ => as_time(a)?.cmp_instant(&as_time(b)?),
            },
        },
    };
    Some(Relation::Ordered(ordered))
}

/// Returns `a < b` for unmarked values, or `None` if their types cannot be ordered.
pub(crate) fn less(a: &Value, b: &Value) -> Option<bool> {
    order(a, b).map(|order| order == Relation::Ordered(Ordering::Less))
}

/// The maximum size of a compiled pattern, in bytes. A larger one is an error.
const MAX_PATTERN_SIZE: usize = 10 << 20;

/// A compiled RE2 regular expression.
#[derive(Clone)]
pub(crate) struct Pattern(Regex);

impl Pattern {
    pub(crate) fn new(text: &str) -> Result<Self, String> {
        let translated = strata_go::regexp::translate(text)
            .map_err(|reason| format!("invalid regular expression: {reason}"))?;
        let regex = RegexBuilder::new(&translated.pattern).size_limit(MAX_PATTERN_SIZE).build();
        regex.map(Self).map_err(|error| match error {
            regex::Error::CompiledTooBig(_) => "the regular expression is too large".to_owned(),
            _ => "the regular expression is not supported".to_owned(),
        })
    }

    pub(crate) fn is_match(&self, text: &[u8]) -> bool {
        self.0.is_match(text)
    }
}

impl fmt::Debug for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
