//! Search results.

use strata_value::{BigNumber, Entry, Key, Kind, Map, Value};

use super::limits::{Budget, Limit};
use super::node::{Container, JsonNode, Shape, content, key_text, revealed};
use super::render::render;
use super::scalar;
use super::scan::Raw;

/// A match in JSON text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Found {
    /// The JSON type.
    pub kind: Type,
    /// The JSON text. Parts taken from the document keep their formatting.
    pub raw: String,
    /// The content of a string, a number in plain decimal, or otherwise the JSON text.
    pub string: String,
}

/// The type of a match, using GJSON's names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Type {
    /// Null.
    Null,
    /// The value `false`.
    False,
    /// The value `true`.
    True,
    /// A number.
    Number,
    /// A string.
    String,
    /// An array or object.
    Json,
}

impl Found {
    pub(super) fn of(node: &JsonNode<'_>, budget: &Budget) -> Result<Option<Self>, Limit> {
        let mut raw = String::new();
        render(node, &mut raw, budget)?;
        let (kind, string) = match node.shape(budget) {
            Shape::Missing => return Ok(None),
            Shape::Null => (Type::Null, String::new()),
            Shape::Bool(false) => (Type::False, "false".to_owned()),
            Shape::Bool(true) => (Type::True, "true".to_owned()),
            Shape::Number(_) => (Type::Number, scalar::number_text(&raw)),
            Shape::String(text) => (Type::String, text.into_owned()),
            Shape::Array | Shape::Object => (Type::Json, raw.clone()),
        };
        Ok(Some(Self { kind, raw, string }))
    }

    /// Converts the match to a value by the rules of [`Path::lookup`](super::Path::lookup). Large
    /// integers wrap to 64 bits, as in the reference.
    pub fn value(&self) -> Result<Value, Limit> {
        let node = JsonNode::Text(Raw::Borrowed(&self.raw));
        Ok(answer(&node, &Budget::default())?.unwrap_or(Value::NULL))
    }
}

/// Converts a node to the result of `lookup()`.
pub(super) fn answer(node: &JsonNode<'_>, budget: &Budget) -> Result<Option<Value>, Limit> {
    let value = match node {
        JsonNode::Missing => return Ok(None),
        JsonNode::Value(value) => top_value(value, budget)?,
        JsonNode::Count(n) => Value::int(i64::try_from(*n).unwrap_or(i64::MAX)),
        JsonNode::Text(raw) => match node.shape(budget) {
            Shape::Number(n) if raw.as_str().contains('.') => Value::float(n),
            Shape::Number(_) => Value::int(scalar::wrapping_int(raw.as_str())),
            _ => inner(node, budget)?,
        },
        node => inner(node, budget)?,
    };
    Ok(Some(value.marked(budget.marks())))
}

/// A top-level float without a fraction becomes an integer, because its JSON has no decimal point.
fn top_value(value: &Value, budget: &Budget) -> Result<Value, Limit> {
    const END: f64 = 9_223_372_036_854_775_808.0;
    match revealed(value, budget) {
        Kind::Float(n) if n.fract() == 0.0 && (-END..END).contains(&n) => {
            let whole = Value::int(n as i64);
            Ok(whole.at(value.origin()))
        }
        Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) | Kind::Map(_) | Kind::Object(_) => {
            with_floats(value, budget)
        }
        _ => Ok(value.clone()),
    }
}

/// Converts all nested numbers to floats, sharing the parts that do not change.
fn with_floats(value: &Value, budget: &Budget) -> Result<Value, Limit> {
    Ok(floated(value, budget)?.unwrap_or_else(|| value.clone()))
}

/// Like [`with_floats`], but returns `None` if nothing changes.
fn floated(value: &Value, budget: &Budget) -> Result<Option<Value>, Limit> {
    budget.spend_members(1)?;
    let new = match content(value) {
        #[expect(
            clippy::cast_precision_loss,
            reason = "the reference treats JSON numbers as floats"
        )]
        Kind::Int(n) => Value::float(n as f64),
        Kind::Big(n) => Value::float(BigNumber::to_f64(n)),
        Kind::List(s) | Kind::Tuple(s) | Kind::Set(s) => {
            let mut changes = Vec::new();
            for (at, element) in s.iter().enumerate() {
                let new = budget.deeper(|| floated(element, budget))?;
                changes.extend(new.map(|new| (at, new)));
            }
            if changes.is_empty() {
                return Ok(None);
            }
            Value::list(s.with_changes(changes))
        }
        Kind::Map(m) | Kind::Object(m) => {
            let mut values = Vec::with_capacity(m.len());
            for entry in m {
                values.push(budget.deeper(|| floated(&entry.value, budget))?);
            }
            if values.iter().all(Option::is_none) {
                return Ok(None);
            }
            let mut values = values.into_iter();
            let next =
                |_, entry: &Entry| values.next().flatten().unwrap_or_else(|| entry.value.clone());
            Value::map(m.map_values(next))
        }
        _ => return Ok(None),
    };
    Ok(Some(new.marked(value.marks()).at(value.origin())))
}

/// Converts any node except a top-level number. Numbers become floats.
fn inner(node: &JsonNode<'_>, budget: &Budget) -> Result<Value, Limit> {
    budget.spend_members(1)?;
    budget.deeper(|| match node {
        JsonNode::Value(value) => with_floats(value, budget),
        JsonNode::Key(key) => Ok(Value::string(&*key_text(*key))),
        node => match node.container(budget) {
            Some(Container::Array) => {
                let elements = node.elements(budget)?;
                let elements = elements.iter().map(|element| inner(element, budget));
                Ok(Value::list(elements.collect::<Result<Vec<Value>, Limit>>()?))
            }
            Some(Container::Object) => Ok(Value::map(map(node, budget)?)),
            None => Ok(match node.shape(budget) {
                Shape::Bool(b) => Value::bool(b),
                Shape::Number(n) => Value::float(n),
                Shape::String(text) => Value::string(&*text),
                _ => Value::NULL,
            }),
        },
    })
}

/// Converts an object to a map. The first duplicate key wins.
fn map(node: &JsonNode<'_>, budget: &Budget) -> Result<Map, Limit> {
    let mut seen = std::collections::HashSet::new();
    let mut entries = Vec::new();
    for (key, value) in node.members(budget)? {
        let key = Key::new(&key.key_text());
        if seen.insert(key) {
            entries.push((key, inner(&value, budget)?));
        }
    }
    Ok(entries.into_iter().collect())
}
