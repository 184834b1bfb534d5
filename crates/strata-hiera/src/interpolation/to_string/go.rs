//! Go's `%v`, which go-hiera uses for interpolated values.

use std::cmp::Ordering;
use std::convert::Infallible;

use strata_go::fmt;
use strata_value::{BigNumber, CapsuleData, Key, KeyName, Kind, Value};

use super::{MAX_DEPTH, Marked};

/// Appends a value like Go's `%v`, except that a top-level null is empty.
///
/// Lists look like `[a b]` and maps like `map[k:v]`, sorted by key. Appends nothing if the value
/// contains a mark.
pub(crate) fn hiera(value: &Value, out: &mut String) -> Result<(), Marked> {
    if value.contains_marks() {
        return Err(Marked);
    }
    if !value.is_null() {
        let Ok(()) = show(value, out, MAX_DEPTH);
    }
    Ok(())
}

fn show(value: &Value, out: &mut String, depth: usize) -> Result<(), Infallible> {
    let Some(depth) = depth.checked_sub(1) else {
        out.push_str("...");
        return Ok(());
    };
    match value.kind() {
        Kind::Null => out.push_str(fmt::NIL),
        Kind::Bool(b) => out.push_str(if b { "true" } else { "false" }),
        Kind::Int(n) => out.push_str(&n.to_string()),
        Kind::Float(n) => fmt::write_float(n, out),
        Kind::Big(BigNumber::Integer(n)) => out.push_str(&n.to_string()),
        Kind::Big(BigNumber::Float(n)) => fmt::write_float(n.to_f64().value(), out),
        Kind::String(text) => out.push_str(text),
        Kind::List(list) | Kind::Tuple(list) | Kind::Set(list) => {
            fmt::write_list(list, out, |element, out| show(element, out, depth))?;
        }
        Kind::Map(map) | Kind::Object(map) => {
            let mut entries: Vec<_> = map.iter().collect();
            entries.sort_by(|a, b| by_key(a.key, b.key));
            fmt::write_map(
                entries.into_iter().map(|entry| (entry.key, &entry.value)),
                out,
                |key, out| match key.name() {
                    KeyName::Text(text) => {
                        out.push_str(text);
                        Ok(())
                    }
                    KeyName::Other(key) => show(key, out, depth),
                },
                |value, out| show(value, out, depth),
            )?;
        }
        Kind::Capsule(capsule) => match &capsule.data {
            CapsuleData::Text(text) => out.push_str(text),
            CapsuleData::Bytes(bytes) => out.push_str(&String::from_utf8_lossy(bytes)),
        },
        Kind::Unknown(_) => out.push_str("(unknown)"),
        // Unreachable: the caller rejects marked values.
        Kind::Marked(_) => out.push_str("(marked)"),
    }
    Ok(())
}

/// Sorts by kind, then by value. Go orders kinds by the addresses of their types, so this fixes an
/// order: null, strings, numbers, booleans.
fn by_key(a: Key, b: Key) -> Ordering {
    let (KeyName::Other(left), KeyName::Other(right)) = (a.name(), b.name()) else {
        return rank(a).cmp(&rank(b)).then_with(|| a.cmp_text(b));
    };
    rank(a).cmp(&rank(b)).then_with(|| match (left.kind(), right.kind()) {
        (Kind::Int(x), Kind::Int(y)) => x.cmp(&y),
        (Kind::Float(x), Kind::Float(y)) => x.total_cmp(&y),
        (Kind::Bool(x), Kind::Bool(y)) => x.cmp(&y),
        _ => a.cmp_text(b),
    })
}

fn rank(key: Key) -> u8 {
    match key.name() {
        KeyName::Text(_) => 1,
        KeyName::Other(value) => match value.kind() {
            Kind::Null => 0,
            Kind::Int(_) => 2,
            Kind::Float(_) => 3,
            Kind::Bool(_) => 4,
            _ => 5,
        },
    }
}

#[cfg(test)]
mod tests {
    use strata_value::{Key, Marks, Value};

    use super::hiera;

    fn shown(value: &Value) -> String {
        let mut out = String::new();
        hiera(value, &mut out).expect("not marked");
        out
    }

    #[test]
    fn collections_match_go() {
        // fmt.Printf("%v", []any{nil, "a b", 1, 2.0, true, []any{"x"}}) and so on.
        let list = Value::list(vec![
            Value::NULL,
            Value::string("a b"),
            Value::int(1),
            Value::float(2.0),
            Value::bool(true),
            Value::list(vec![Value::string("x")]),
        ]);
        assert_eq!(shown(&list), "[<nil> a b 1 2 true [x]]");
        let map = [("b", Value::NULL), ("a", Value::int(1)), ("Z", Value::list(vec![]))];
        let map: strata_value::Map = map.into_iter().map(|(k, v)| (Key::new(k), v)).collect();
        assert_eq!(shown(&Value::map(map)), "map[Z:[] a:1 b:<nil>]");
        assert_eq!(shown(&Value::NULL), "");
        assert_eq!(shown(&Value::string("as it is\n")), "as it is\n");
    }

    #[test]
    fn marked_values_are_never_written() {
        let secret = Value::string("hunter2").marked(Marks::SENSITIVE);
        let mut out = String::new();
        assert!(hiera(&Value::list(vec![Value::int(1), secret]), &mut out).is_err());
        assert_eq!(out, "");
    }
}
