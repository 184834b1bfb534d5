//! Checks the result of a backend, and brings it into a form that Hiera can merge.

use strata_value::{Entry, Map, Marks, Origin};

use crate::bridge::{Data, span_at};
use crate::eval::stop::{Outcome, Stop};
use crate::value::{View, view};
use crate::{BackendCall, BackendReply, SECRET, opaque};

pub(super) fn reply(call: &BackendCall, data: &Data, has_looked_up: bool) -> Outcome<BackendReply> {
    if let Some(cause) = obstacle_in(data, has_looked_up) {
        return Ok(BackendReply::Unfinished(opaque::derived("backend", &[&cause, data])));
    }
    let data = with_marks_on_leaves(data, call.is_secret, call.origin);
    if call.key.is_none() && data.as_map().is_none() {
        let message = format!("the `data_hash` function `{}` must return a hash", call.function);
        return Err(Stop::error(span_at(call.origin), message));
    }
    Ok(BackendReply::Found(data))
}

fn obstacle_in(data: &Data, has_looked_up: bool) -> Option<Data> {
    let reason = match view(data) {
        // A merge depends on the type.
        _ if opaque::is_any(data) => return Some(data.clone()),
        // Keys cannot keep a mark. Those from a file are judged by their content later.
        View::Hash(_) if has_looked_up && data.marks().contains(SECRET) => {
            "a backend makes a hash from a secret"
        }
        View::Hash(map) => return map.iter().find_map(|it| obstacle_in(&it.value, has_looked_up)),
        View::Array(list) => return list.iter().find_map(|it| obstacle_in(it, has_looked_up)),
        View::Other("symbol", _) => "a backend returns a symbol",
        _ => return None,
    };
    Some(opaque::value(reason, &[]))
}

/// A merge does not look into a marked collection.
fn with_marks_on_leaves(data: &Data, is_secret: bool, origin: Origin) -> Data {
    let is_secret = is_secret || data.marks().contains(SECRET);
    let inner = |it| with_marks_on_leaves(it, is_secret, origin);
    let new = match view(data) {
        View::Array(list) => Data::list(list.iter().map(inner).collect::<Vec<_>>()),
        View::Hash(map) => Data::map(Map::new(
            map.iter()
                .map(|it| Entry { key: it.key, key_origin: origin, value: inner(&it.value) })
                .collect::<Vec<_>>(),
        )),
        View::Undef => Data::NULL,
        _ => data.clone().marked(if is_secret { SECRET } else { Marks::NONE }),
    };
    new.at(origin)
}
