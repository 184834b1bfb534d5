//! Sorting for `sort` and `sortBy`.

use std::cmp::Ordering;

use strata_value::{Kind, Value};

use super::compare::{self, Relation};
use super::{Budget, Num, describe};
use crate::value::{as_duration, as_time};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Order {
    Ascending,
    Descending,
}

impl Order {
    pub(crate) fn named(name: Kind<'_>) -> Result<Self, String> {
        match name {
            Kind::String(name) if name == "asc" => Ok(Self::Ascending),
            Kind::String(name) if name == "desc" => Ok(Self::Descending),
            _ => Err("the order must be \"asc\" or \"desc\"".to_owned()),
        }
    }
}

/// A group of types that can be ordered against each other.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Class {
    Int,
    Float,
    Text,
    Time,
    Duration,
}

fn class(value: &Value) -> Option<Class> {
    match value.kind() {
        Kind::String(_) => Some(Class::Text),
        kind => match Num::of(kind) {
            Some(n) => Some(if n.is_float() { Class::Float } else { Class::Int }),
            None if as_duration(value).is_some() => Some(Class::Duration),
            None => as_time(value).map(|_| Class::Time),
        },
    }
}

/// Stably sorts pairs by their unmarked keys. Fails if two keys cannot be ordered.
///
/// If any key is a float, integers are compared as floats. NaN sorts last.
pub(crate) fn sort<T>(
    pairs: &mut [(Value, T)],
    order: Order,
    budget: &mut Budget,
) -> Result<(), String> {
    budget.steps(pairs.len() * (pairs.len().max(2).ilog2() as usize))?;
    let Some((first, _)) = pairs.first().filter(|_| pairs.len() > 1) else { return Ok(()) };
    let mut of_all = class(first);
    for (key, _) in pairs.iter() {
        of_all = match (of_all, class(key)) {
            (Some(Class::Int), Some(Class::Float)) | (Some(Class::Float), Some(Class::Int)) => {
                Some(Class::Float)
            }
            (Some(a), Some(b)) if a == b => Some(a),
            _ => {
                let (a, b) = (describe(first.kind()), describe(key.kind()));
                return Err(format!("cannot sort: {a} and {b} are not comparable"));
            }
        };
    }
    let ascending = |a: &Value, b: &Value| match of_all {
        Some(Class::Float) => by_float(a, b),
        _ => match compare::order(a, b) {
            Some(Relation::Ordered(order)) => order,
            _ => Ordering::Equal,
        },
    };
    pairs.sort_by(|(a, _), (b, _)| match order {
        Order::Ascending => ascending(a, b),
        Order::Descending => ascending(b, a),
    });
    Ok(())
}

fn by_float(a: &Value, b: &Value) -> Ordering {
    let float = |value: &Value| Num::of(value.kind()).map_or(f64::NAN, Num::float);
    let (a, b) = (float(a), float(b));
    a.partial_cmp(&b).unwrap_or_else(|| a.is_nan().cmp(&b.is_nan()))
}
