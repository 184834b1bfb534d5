//! Reads the literals in some code, without a host.

use strata_value::{Key, Map, Value};

use crate::tree::{Expr, Kind};
use crate::{Language, parser};

/// Lists the strings and the whole numbers in some code.
pub fn literals(code: &str) -> Value {
    let root = parser::parse_leniently(code, Language::Manifest).root;
    let value = |leaf: &Expr<'_>| match leaf.kind {
        Kind::Number => leaf.text.parse().ok().map(Value::int),
        _ => leaf.string().map(Value::string),
    };
    Value::list(root.descendants().filter_map(value).collect::<Vec<_>>())
}

/// Returns the value of some code that has only strings, numbers and booleans, also in arrays and hashes.
pub fn constant(code: &str) -> Option<Value> {
    fn value_of(expr: &Expr<'_>) -> Option<Value> {
        match expr.kind {
            Kind::Number => crate::lower::number(&expr.text),
            Kind::Boolean => Some(Value::bool(expr.text == "true")),
            Kind::String | Kind::Name => expr.string().map(Value::string),
            Kind::List => {
                expr.children.iter().map(value_of).collect::<Option<Vec<_>>>().map(Value::list)
            }
            Kind::Hash => {
                let entries =
                    expr.pairs().map(|(key, it)| Some((Key::new(key.string()?), value_of(it)?)));
                entries.collect::<Option<Map>>().map(Value::map)
            }
            _ => None,
        }
    }
    // Most defaults need no parsing.
    if code.contains(['$', '(']) || code == "undef" {
        return None;
    }
    let code = format!("[{code}]");
    let root = parser::parse_leniently(&code, Language::Manifest).root;
    value_of(root.children.first()?.children.first()?)
}
