//! Python's arithmetic and comparisons.

use std::cmp::Ordering;

use strata_value::{Kind, Value};

use super::render::Rendering;
use super::{Failure, Outcome, access, format, limits, python, special};

impl Rendering<'_> {
    pub(super) fn binary(&self, symbol: &str, left: &Value, right: &Value) -> Outcome {
        if symbol == "in" {
            return self.contains(right, left).map(Value::bool);
        }
        special::raise(left)?;
        // Depending on where the left side comes from, its own error may come first.
        if !python::is_scalar(left) || (symbol == "%" && left.as_str().is_some()) {
            special::raise(right).map_err(special::doubt)?;
        }
        special::raise(right)?;
        let is_comparison = matches!(symbol, "==" | "!=" | "<" | "<=" | ">" | ">=");
        let result = match (symbol, left.as_str()) {
            _ if is_comparison => {
                compare(symbol, &self.evaluator.operand(left)?, &self.evaluator.operand(right)?)
                    .map(Value::bool)
            }
            ("%", Some(pattern)) => format::percent(pattern, &self.evaluator.operand(right)?),
            _ => arithmetic(symbol, left, right),
        };
        result.ok_or_else(|| explain(symbol, left, right))
    }

    pub(super) fn contains(&self, container: &Value, element: &Value) -> Outcome<bool> {
        special::raise(container)?;
        if container.as_str().is_some()
            || container.contains_capsule()
            || python::truth(container) != Some(true)
        {
            special::raise(element).map_err(special::doubt)?;
        }
        if python::is_atom(container) {
            return Err(Failure::error(format!("`in` cannot search {}", container.kind_phrase())));
        }
        special::raise(element)?;
        let found = match (container.kind(), element.as_str()) {
            (Kind::String(text), Some(part)) => {
                self.evaluator.budget.spend_on(container)?;
                Some(text.contains(part))
            }
            (Kind::String(_), None) if python::is_data(element) => {
                return Err(mismatch("in", element, container));
            }
            (Kind::Map(map), _) if python::is_scalar(element) => {
                Some(python::get(map, element).is_some())
            }
            (Kind::List(_) | Kind::Tuple(_) | Kind::Set(_), _) => {
                let container = self.evaluator.operand(container)?;
                let element = self.evaluator.operand(element)?;
                container.as_seq().and_then(|elements| is_among(&element, elements))
            }
            _ if access::is_variables(container) => {
                let entry = self.entry(container, element)?;
                if let Some(value) = &entry {
                    special::raise(value).map_err(special::doubt)?;
                }
                Some(entry.is_some())
            }
            _ => None,
        };
        found.ok_or_else(|| special::refuse("in", container))
    }
}

pub(super) fn is_among(wanted: &Value, elements: &[Value]) -> Option<bool> {
    for element in elements {
        if python::equal(element, wanted)? {
            return Some(true);
        }
    }
    Some(false)
}

pub(super) fn negative(operand: &Value) -> Outcome {
    special::raise(operand)?;
    match (operand.kind(), python::integer(operand).and_then(i64::checked_neg)) {
        (Kind::Float(number), _) => Ok(Value::float(-number)),
        (_, Some(number)) => Ok(Value::int(number)),
        _ => Err(special::refuse("-", operand)),
    }
}

pub(super) fn compare(symbol: &str, left: &Value, right: &Value) -> Option<bool> {
    match symbol {
        "==" => python::equal(left, right),
        "!=" => Some(!python::equal(left, right)?),
        "<" => python::order(left, right).map(Ordering::is_lt),
        "<=" => python::order(left, right).map(Ordering::is_le),
        ">" => python::order(left, right).map(Ordering::is_gt),
        ">=" => python::order(left, right).map(Ordering::is_ge),
        _ => None,
    }
}

pub(super) fn arithmetic(symbol: &str, left: &Value, right: &Value) -> Option<Value> {
    match (symbol, left.kind(), right.kind()) {
        ("+", Kind::String(left), Kind::String(right)) => {
            Some(Value::string(format!("{left}{right}")))
        }
        ("+", Kind::List(left), Kind::List(right)) => {
            Some(Value::list([&left[..], &right[..]].concat()))
        }
        ("*", Kind::String(_) | Kind::List(_), _) => repeat(left, right),
        ("*", _, Kind::String(_) | Kind::List(_)) => repeat(right, left),
        _ => match (python::integer(left), python::integer(right)) {
            (Some(left), Some(right)) if symbol != "/" => {
                of_integers(symbol, left, right).map(Value::int)
            }
            _ => of_floats(symbol, python::float(left)?, python::float(right)?)
                .filter(|number| number.is_finite())
                .map(Value::float),
        },
    }
}

fn repeat(value: &Value, times: &Value) -> Option<Value> {
    let times = usize::try_from(python::integer(times)?.max(0)).ok()?;
    if let Some(text) = value.as_str() {
        limits::fits(times, text.len())?;
        return Some(Value::string(text.repeat(times)));
    }
    let elements = python::sequence(value)?;
    let length =
        elements.len().checked_mul(times).filter(|length| *length <= limits::MAX_ELEMENTS)?;
    Some(Value::list(elements.iter().cycle().take(length).cloned().collect::<Vec<_>>()))
}

fn of_integers(symbol: &str, left: i64, right: i64) -> Option<i64> {
    match symbol {
        "+" => left.checked_add(right),
        "-" => left.checked_sub(right),
        "*" => left.checked_mul(right),
        "**" => left.checked_pow(u32::try_from(right).ok()?),
        _ => {
            // Python rounds down, and Rust toward zero.
            let remainder = left.checked_rem(right)?;
            let correction = i64::from(remainder != 0 && (remainder < 0) != (right < 0));
            Some(if symbol == "%" {
                remainder + correction * right
            } else {
                left / right - correction
            })
        }
    }
}

fn of_floats(symbol: &str, left: f64, right: f64) -> Option<f64> {
    match symbol {
        "+" => Some(left + right),
        "-" => Some(left - right),
        "*" => Some(left * right),
        "/" => Some(left / right),
        "%" if left > 0.0 && right > 0.0 => Some(left % right),
        "//" if left > 0.0 && right > 0.0 && left / right < 1e15 => {
            Some(((left - left % right) / right).round())
        }
        _ => None,
    }
}

/// Tells an operation that Python refuses from one whose result Strata does not know.
fn explain(symbol: &str, left: &Value, right: &Value) -> Failure {
    if !python::is_data(left) || !python::is_data(right) {
        return special::refuse(symbol, if python::is_data(left) { right } else { left });
    }
    let is_number = |value: &Value| python::is_atom(value) && !value.is_null();
    let is_repetition = |value: &Value, times: &Value| {
        (value.as_str().is_some() || value.as_seq().is_some()) && python::integer(times).is_some()
    };
    let are_numbers = is_number(left) && is_number(right);
    let are_sequences = left.as_seq().is_some() && right.as_seq().is_some();
    let may_work = match symbol {
        "/" | "//" | "%" if are_numbers && python::truth(right) == Some(false) => {
            return Failure::error("division by zero");
        }
        "==" | "!=" => true,
        "%" => left.as_str().is_some(),
        "*" => is_repetition(left, right) || is_repetition(right, left),
        "-" | "/" | "//" | "**" => false,
        _ => are_sequences,
    };
    if are_numbers || may_work {
        Failure::unsupported(symbol)
    } else {
        mismatch(symbol, left, right)
    }
}

fn mismatch(symbol: &str, left: &Value, right: &Value) -> Failure {
    Failure::error(format!(
        "`{symbol}` does not work on {} and {}",
        left.kind_phrase(),
        right.kind_phrase()
    ))
}
