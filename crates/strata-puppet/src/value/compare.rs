//! Equality and order ("Comparison operators" in the Puppet language specification).

use std::cmp::Ordering;

use strata_puppet_types::code::nanoseconds;
pub(crate) use strata_puppet_types::logic::{all, any};
use strata_puppet_types::{Type, Version};
use strata_value::Value;

use super::{SECRET, UNDEF, View, is_inferred, marks_in, view, without_secrecy};
use crate::opaque;

/// Puppet's `==`, which ignores the case of ASCII letters. It is `None` if an opaque value decides.
pub(crate) fn equals(left: &Value, right: &Value) -> Option<bool> {
    Some(match (view(left), view(right)) {
        (View::Opaque, _) | (_, View::Opaque) => return opaque_equals(left, right),
        (View::String(left), View::String(right)) => left.eq_ignore_ascii_case(right),
        (View::Int(_) | View::Float(_), View::Int(_) | View::Float(_)) => {
            order(left, right) == Some(Ordering::Equal)
        }
        (View::Array(left), View::Array(right)) if left.len() == right.len() => {
            return all(left.iter().zip(right).map(|(left, right)| equals(left, right)));
        }
        (View::Hash(left), View::Hash(right)) if left.len() == right.len() => {
            return all(left
                .iter()
                .map(|it| equals(&it.value, right.get(it.key).unwrap_or(&UNDEF))));
        }
        (View::Array(_) | View::Hash(_), _) => false,
        (View::Undef, View::Undef) => true,
        (View::Other("timespan" | "timestamp", _), View::Int(_) | View::Float(_))
        | (View::Int(_) | View::Float(_), View::Other("timespan" | "timestamp", _)) => {
            order(left, right)?.is_eq()
        }
        (View::Type(one), View::Type(other))
            if one == other && is_inferred(left) && is_inferred(right) =>
        {
            return None;
        }
        (View::Reference(left), View::Reference(right)) => left == right,
        (View::Sensitive, View::Sensitive) if opaque::is_in(left) || opaque::is_in(right) => {
            return None;
        }
        _ => same(left, right),
    })
}

fn opaque_equals(left: &Value, right: &Value) -> Option<bool> {
    if same(left, right) {
        return Some(true);
    }
    // An opaque string or reference is at least none of these.
    let is_other = |value| {
        matches!(
            view(value),
            View::Undef | View::Bool(_) | View::Int(_) | View::Array(_) | View::Hash(_)
        )
    };
    let differs = |opaque, other| !opaque::is_any(opaque) && is_other(other);
    (differs(left, right) || differs(right, left)).then_some(false)
}

/// Ruby's `eql?`, which hashes and most functions use. `'a'` is not `'A'`, and `1` is not `1.0`.
pub(crate) fn same(left: &Value, right: &Value) -> bool {
    if (marks_in(left) | marks_in(right)).contains(SECRET) {
        without_secrecy(left) == without_secrecy(right)
    } else {
        left == right
    }
}

/// Ruby's `==`. Unlike [`same`], `1` is `1.0`.
pub(crate) fn ruby_equals(left: &Value, right: &Value) -> bool {
    match (view(left), view(right)) {
        (View::Int(_), View::Float(_)) | (View::Float(_), View::Int(_)) => {
            order(left, right) == Some(Ordering::Equal)
        }
        _ => same(left, right),
    }
}

/// Puppet's `<` and `>`. It is `None` for values that have no order.
#[expect(clippy::cast_precision_loss, reason = "a float has no more precision to compare with")]
pub(crate) fn order(left: &Value, right: &Value) -> Option<Ordering> {
    match (view(left), view(right)) {
        (View::Int(left), View::Int(right)) => Some(left.cmp(&right)),
        (View::Int(left), View::Float(right)) => (left as f64).partial_cmp(&right),
        (View::Float(left), View::Int(right)) => left.partial_cmp(&(right as f64)),
        (View::Float(left), View::Float(right)) => left.partial_cmp(&right),
        (View::String(left), View::String(right)) => {
            let lower = |byte: u8| byte.to_ascii_lowercase();
            Some(left.bytes().map(lower).cmp(right.bytes().map(lower)))
        }
        (View::Other("semver", left), View::Other("semver", right)) => {
            Some(Version::parse(left).ok()?.precedence(&Version::parse(right).ok()?))
        }
        (View::Other(kind, _), View::Other(other, _)) if kind == other => {
            Some(nanoseconds(left)?.cmp(&nanoseconds(right)?))
        }
        // Against an integer, a time loses its fraction of a second.
        (View::Other(..), View::Int(seconds)) => {
            Some(nanoseconds(left)?.div_euclid(1_000_000_000).cmp(&seconds.into()))
        }
        (View::Other("timespan" | "timestamp", _), View::Float(_)) => {
            order(&Type::Numeric.instance(&without_secrecy(left), &[]).ok()?, right)
        }
        (View::Int(_) | View::Float(_), View::Other(..)) => {
            order(right, left).map(Ordering::reverse)
        }
        _ => None,
    }
}

/// Ruby's `<=>`, which keeps the case of strings and also orders arrays.
pub(crate) fn ruby_order(left: &Value, right: &Value) -> Option<Ordering> {
    match (view(left), view(right)) {
        (View::String(left), View::String(right)) => Some(left.cmp(right)),
        (View::Array(left), View::Array(right)) => {
            let orders = left.iter().zip(right).map(|(left, right)| ruby_order(left, right));
            let mut orders = orders.filter(|order| *order != Some(Ordering::Equal));
            orders.next().unwrap_or(Some(left.len().cmp(&right.len())))
        }
        _ => order(left, right).or_else(|| same(left, right).then_some(Ordering::Equal)),
    }
}
