//! String and JSON functions. The caller has already checked the argument types.

use strata_expr::value;
use strata_go::{unicode, url};
use strata_value::{Kind, Value};

use super::Parameter::{Any, Integer, Text};
use super::{Pure, escape};
use crate::jet::error::{Error, ErrorKind, Result};
use crate::jet::limits::Budget;

pub(super) static PURE: [Pure; 12] = [
    Pure { name: "lower", parameters: &[Text], run: |v, b| mapped(v, b, lower) },
    Pure { name: "upper", parameters: &[Text], run: |v, b| mapped(v, b, upper) },
    Pure {
        name: "trimSpace",
        parameters: &[Text],
        run: |v, b| mapped(v, b, |t| t.trim().to_owned()),
    },
    Pure { name: "html", parameters: &[Text], run: |v, b| mapped(v, b, escape::html) },
    Pure { name: "url", parameters: &[Text], run: |v, b| mapped(v, b, url::query_escape) },
    Pure {
        name: "hasPrefix",
        parameters: &[Text, Text],
        run: |v, _| Ok(Value::bool(text(v, 0).starts_with(text(v, 1)))),
    },
    Pure {
        name: "hasSuffix",
        parameters: &[Text, Text],
        run: |v, _| Ok(Value::bool(text(v, 0).ends_with(text(v, 1)))),
    },
    Pure { name: "repeat", parameters: &[Text, Integer], run: repeat },
    Pure { name: "replace", parameters: &[Text, Text, Text, Integer], run: replace },
    Pure { name: "split", parameters: &[Text, Text], run: split },
    Pure { name: "json", parameters: &[Any], run: |v, b| json(v, b, "") },
    Pure { name: "writeJson", parameters: &[Any], run: |v, b| json(v, b, "\n") },
];

fn text(values: &[Value], at: usize) -> &str {
    values.get(at).and_then(Value::as_str).unwrap_or_default()
}

fn integer(values: &[Value], at: usize) -> i64 {
    match values.get(at).map(Value::kind) {
        Some(Kind::Int(n)) => n,
        _ => 0,
    }
}

fn mapped(values: &[Value], budget: &mut Budget, map: fn(&str) -> String) -> Result<Value> {
    // The result is at most six times as long, so this bounds the allocation.
    budget.make_text(text(values, 0).len())?;
    let mapped = map(text(values, 0));
    budget.make_text(mapped.len())?;
    Ok(Value::string(mapped))
}

fn upper(text: &str) -> String {
    text.chars().map(unicode::to_upper).collect()
}

fn lower(text: &str) -> String {
    text.chars().map(unicode::to_lower).collect()
}

fn repeat(values: &[Value], budget: &mut Budget) -> Result<Value> {
    let (text, count) = (text(values, 0), integer(values, 1));
    let Ok(count) = usize::try_from(count) else {
        let message = "the count for `repeat` must not be negative";
        return Err(Error::new(ErrorKind::Call, budget.here, message));
    };
    budget.make_text(text.len().saturating_mul(count))?;
    Ok(Value::string(text.repeat(count)))
}

/// A negative count replaces all occurrences.
fn replace(values: &[Value], budget: &mut Budget) -> Result<Value> {
    let (text, old, new) = (text(values, 0), text(values, 1), text(values, 2));
    let limit = usize::try_from(integer(values, 3)).unwrap_or(usize::MAX);
    budget.make_text(text.len())?;
    let count = text.matches(old).take(limit).count();
    let removed = count.saturating_mul(old.len());
    let longest =
        text.len().saturating_sub(removed).saturating_add(count.saturating_mul(new.len()));
    budget.make_text(longest)?;
    Ok(Value::string(text.replacen(old, new, count)))
}

/// An empty separator splits into characters.
fn split(values: &[Value], budget: &mut Budget) -> Result<Value> {
    let (text, separator) = (text(values, 0), text(values, 1));
    budget.make_text(text.len())?;
    let parts: Vec<&str> = if separator.is_empty() {
        text.char_indices().map(|(at, c)| &text[at..at + c.len_utf8()]).collect()
    } else {
        text.split(separator).collect()
    };
    budget.spend(parts.len())?;
    Ok(Value::list(parts.into_iter().map(Value::string).collect::<Vec<_>>()))
}

/// Encodes compact JSON as Go does, followed by `end`.
fn json(values: &[Value], budget: &mut Budget, end: &str) -> Result<Value> {
    let json = values.first().map_or_else(|| Ok(String::new()), |value| value::json(value, None));
    let json = json.map_err(|message| Error::new(ErrorKind::Call, budget.here, message))?;
    budget.make_text(json.len())?;
    Ok(Value::string(json + end))
}
