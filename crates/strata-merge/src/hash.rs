//! The `hash` strategy, and the check for plain data that it shares with `unique`.

use strata_value::{Kind, Step, Value};

use crate::MAX_DEPTH;
use crate::error::{MergeError, Role};
use crate::join::{Join, Pick};
use crate::log::{Decision, Journal, Log};

pub(crate) fn check(value: &Value, role: Role) -> Result<(), MergeError> {
    match not_plain_map(value) {
        Some(offending) => {
            Err(MergeError::kind(role, offending, "maps with string keys and plain data"))
        }
        None => Ok(()),
    }
}

/// Both must have passed [`check`].
pub(crate) fn join(high: &Value, low: &Value, journal: &mut Journal<'_, impl Log>) -> Pick {
    let (Some(h), Some(l)) = (high.as_map(), low.as_map()) else { return Pick::High };
    journal.record(|| Decision::Merged { high: high.origin(), low: low.origin() });
    let mut join = Join::new(h, l);
    for entry in h {
        let Some(at) = join.position() else {
            join.add(None);
            continue;
        };
        journal.enter(Step::Key(entry.key));
        journal.record(|| Decision::Shadowed {
            kept: entry.value.origin(),
            lost: l.entries()[at].value.origin(),
        });
        journal.leave();
        join.meet(at, Pick::High);
    }
    join.finish().into_pick(high)
}

/// Finds the first part that is not a string, number, boolean, null, list or string-keyed map.
/// Marked and unknown values are opaque and always pass.
pub(crate) fn not_plain(value: &Value) -> Option<&Value> {
    walk(value, 0)
}

/// Like [`not_plain`], but the value itself must be a map.
fn not_plain_map(value: &Value) -> Option<&Value> {
    if value.as_map().is_some() { not_plain(value) } else { Some(value) }
}

fn walk(value: &Value, depth: u32) -> Option<&Value> {
    match value.kind() {
        Kind::List(s) | Kind::Tuple(s) | Kind::Set(s) if depth < MAX_DEPTH => {
            s.iter().find_map(|element| walk(element, depth + 1))
        }
        Kind::Map(m) | Kind::Object(m) if depth < MAX_DEPTH => {
            m.iter().find_map(|entry| match entry.key.as_str() {
                Some(_) => walk(&entry.value, depth + 1),
                None => Some(value),
            })
        }
        Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) | Kind::Map(_) | Kind::Object(_) => {
            Some(value)
        }
        Kind::Capsule(_) => Some(value),
        _ => None,
    }
}
