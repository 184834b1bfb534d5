//! Compares the values of two catalogs.

use strata_value::{Marks, Value};

use crate::opaque;
use crate::value::compare::{any, same};
use crate::value::text::Text;
use crate::value::{View, view};

/// Whether two values differ. It is `None` if opaque parts decide. The order of keys does not count.
pub fn differs(old: &Value, new: &Value) -> Option<bool> {
    if same(old, new) {
        return Some(false);
    }
    match (view(old), view(new)) {
        (View::Sensitive, View::Sensitive) => {
            differs(&old.reveal(Marks::SENSITIVE), &new.reveal(Marks::SENSITIVE))
        }
        (View::Opaque | View::String(_), View::Opaque) | (View::Opaque, View::String(_)) => {
            let may_be_equal = opaque::is_any(old)
                || opaque::is_any(new)
                || opaque::may_be_equal(&Text::of(old).text, &Text::of(new).text);
            if may_be_equal { None } else { Some(true) }
        }
        (View::Reference(old), View::Reference(new)) => Some(old != new),
        (View::Array(old), View::Array(new)) if old.len() == new.len() => {
            any(old.iter().zip(new).map(|(old, new)| differs(old, new)))
        }
        (View::Hash(old), View::Hash(new)) if old.len() == new.len() => any(old
            .iter()
            .map(|it| new.get(it.key).map_or(Some(true), |new| differs(&it.value, new)))),
        _ if opaque::is_in(old) || opaque::is_in(new) => None,
        _ => Some(true),
    }
}
