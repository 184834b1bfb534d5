//! `lookup(path)`, `lookup(path, default)`.

use strata_expr::Environment as _;
use strata_expr::gjson::Path;
use strata_expr::missing::{Missing, StandIn};
use strata_value::{Key, Kind, Map, Value};

use super::Arguments;
use crate::environment::Environment;
use crate::message::Unmarked;

/// Looks up a GJSON path in `facts`, `data` and `environ`.
///
/// A missing path returns the default, if there is one and it is not null. Otherwise the
/// environment chooses between `""` and an error. An explicit null in the data is not missing.
pub(super) fn lookup(
    environment: &Environment<'_>,
    arguments: &Arguments<'_>,
) -> Result<Value, String> {
    if !(1..=2).contains(&arguments.len()) {
        let found = arguments.len();
        return Err(format!(
            "`lookup` takes a path and an optional default, found {found} arguments"
        ));
    }
    let path = arguments.text(0, "the path")?;
    if path.as_str().split(['.', '|']).next() == Some("environ") {
        environment.world.note_environ();
    }
    let is_default = |value: &&Value| !value.unmark().0.is_null() || Missing::of(value).is_some();
    let default = arguments.get(1).filter(is_default);
    let found = find(&environment.root, &path)?;
    let value = match (found, default) {
        (Some(found), Some(default)) if Missing::of(&found).is_some() => default.clone(),
        (Some(found), _) => found,
        (None, Some(default)) => default.clone(),
        (None, None) if environment.missing_is_empty => empty(environment, &path),
        (None, None) => return Err(missing(&environment.root, &path)),
    };
    Ok(value.marked(path.marks))
}

fn empty(environment: &Environment<'_>, path: &Unmarked) -> Value {
    if !environment.tracks_missing() {
        Value::string("")
    } else if path.marks.is_empty() {
        Missing::named(Key::new(path.as_str()), StandIn::Empty).value()
    } else {
        Missing::unnamed(StandIn::Empty).value()
    }
}

fn find(root: &Map, path: &Unmarked) -> Result<Option<Value>, String> {
    if let Some(found) = plain(root, path.as_str()) {
        return Ok(found);
    }
    let failed = |limit| format!("cannot look up {}: {limit}", path.shown());
    let parsed = Path::parse(path.as_str()).map_err(failed)?;
    parsed.lookup(&Value::map(root.clone())).map_err(failed)
}

/// The fast path for plain keys through maps, ending at a scalar that needs no conversion. This
/// covers almost all lookups and is many times faster than parsing the path.
#[expect(clippy::option_option, reason = "`None` declines; `Some(None)` means not found")]
fn plain(root: &Map, path: &str) -> Option<Option<Value>> {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    let is_key = |part: &str| !part.is_empty() && part.bytes().all(is_plain);
    let mut map = root;
    let mut rest = path;
    loop {
        let (part, after) = rest.split_once('.').unwrap_or((rest, ""));
        let is_last = part.len() == rest.len();
        if !is_key(part) {
            return None;
        }
        let Some(found) = Key::known(part).and_then(|key| map.get(key)) else {
            // A later modifier can produce a value even from a missing key.
            return after.split('.').all(|part| is_last || is_key(part)).then_some(None);
        };
        if !is_last {
            (map, rest) = (found.as_map()?, after);
            continue;
        }
        return match found.kind() {
            Kind::Null | Kind::Bool(_) | Kind::Int(_) | Kind::String(_) => {
                Some(Some(found.clone()))
            }
            _ => None,
        };
    }
}

#[cold]
fn missing(root: &Map, path: &Unmarked) -> String {
    let message = format!("`lookup` found nothing at {}", path.shown());
    let first = path.as_str().split(['.', '|']).next().unwrap_or_default();
    let leads_nowhere = first.bytes().all(|byte| byte.is_ascii_alphanumeric())
        && Key::known(first).is_none_or(|key| root.get(key).is_none());
    if leads_nowhere {
        format!("{message}: a path must start with `facts`, `data` or `environ`")
    } else {
        format!("{message} and has no default")
    }
}
