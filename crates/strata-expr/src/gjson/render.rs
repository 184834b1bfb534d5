//! Serializes nodes as Go's `encoding/json` does.

use std::fmt::Write as _;

use strata_go::json::{Compact, Layout as _, write_string};
use strata_value::{Kind, Value, json};

use super::limits::{Budget, Limit};
use super::node::{JsonNode, key_text, revealed};

/// Writes raw text unchanged and everything else as compact JSON.
pub(super) fn render(node: &JsonNode<'_>, out: &mut String, budget: &Budget) -> Result<(), Limit> {
    budget.spend_members(1)?;
    let before = out.len();
    budget.deeper(|| {
        match node {
            JsonNode::Missing => {}
            JsonNode::Text(raw) => out.push_str(raw.as_str()),
            JsonNode::Value(value) => return write_value(value, out, budget),
            JsonNode::Key(key) => write_string(&key_text(*key), out),
            JsonNode::String(text) => write_string(text, out),
            JsonNode::Count(n) => push(out, n),
            JsonNode::Null => out.push_str("null"),
            JsonNode::List(list) => {
                return Compact
                    .write_array(list.iter(), out, |element, out| render(element, out, budget));
            }
            JsonNode::Object(members) => {
                return Compact.write_object(members.iter(), out, |(key, value), out| {
                    render(key, out, budget)?;
                    out.push(':');
                    render(value, out, budget)
                });
            }
        }
        budget.spend(out.len() - before)
    })
}

fn write_value(value: &Value, out: &mut String, budget: &Budget) -> Result<(), Limit> {
    budget.spend_members(1)?;
    match revealed(value, budget) {
        Kind::Null | Kind::Unknown(_) | Kind::Marked(_) => out.push_str("null"),
        Kind::Bool(b) => push(out, b),
        Kind::Int(n) => push(out, n),
        Kind::Float(n) => write_float(n, out),
        Kind::Big(_) => {
            out.push_str(&value.reveal(value.marks()).number_text().unwrap_or_default());
        }
        Kind::String(text) => {
            budget.spend(text.len())?;
            write_string(text, out);
        }
        Kind::Capsule(_) => write_string(&capsule_text(value), out),
        Kind::List(s) | Kind::Tuple(s) | Kind::Set(s) => {
            return Compact.write_array(s.iter(), out, |element, out| {
                budget.deeper(|| write_value(element, out, budget))
            });
        }
        Kind::Map(m) | Kind::Object(m) => {
            return Compact.write_object(m.sorted(), out, |entry, out| {
                Compact.write_key(&key_text(entry.key), out);
                budget.deeper(|| write_value(&entry.value, out, budget))
            });
        }
    }
    Ok(())
}

/// Writes infinities and NaN as `null`.
pub(super) fn write_float(number: f64, out: &mut String) {
    if strata_go::json::write_float(number, out).is_err() {
        out.push_str("null");
    }
}

/// Returns the string form of a dialect-specific value, such as a timestamp.
pub(super) fn capsule_text(value: &Value) -> String {
    let options = json::Options { reveal: value.marks(), ..json::Options::default() };
    let text = json::write(value, &options).unwrap_or_default();
    super::scalar::unquoted(&text).into_owned()
}

fn push(out: &mut String, what: impl std::fmt::Display) {
    let _ = write!(out, "{what}");
}
