//! Values of expressions as data.

use strata_expr::value::plain;
use strata_value::{Kind, Value};

/// Data with what JSON has for the types that only expressions have: a duration is a number of
/// nanoseconds, a date a string of RFC 3339.
///
/// The depth is that of data, which is limited.
pub fn plain_data(data: &Value) -> Value {
    let changed = match data.kind() {
        Kind::List(list) => Value::list(list.iter().map(plain_data).collect::<Vec<_>>()),
        Kind::Map(map) => Value::map(map.map_values(|_, entry| plain_data(&entry.value))),
        _ => match plain(data) {
            Some(plain) => plain,
            None => return data.clone(),
        },
    };
    changed.at(data.origin())
}
