//! Searches as version 3 of the module `hiera_vault` does.
//!
//! For `mounts: {kv: ['web,db', common]}`, the places are `kv/web`, `kv/db` and `kv/common`. It does not know
//! the version of the store, so it tries three paths for each: `kv/web/data/KEY`, `kv/data/web/KEY` and
//! `kv/web/KEY`. The first place with a secret wins, and within a place the last path.

use strata_hiera::{Call, FunctionError, LookupKeyFunction};
use strata_puppet_types::Pattern;
use strata_value::{Key, Map, Value};

use super::{Found, IGNORE, Vault, client, hidden, of_version_2, text};

/// The paths that one level names. More are an error. Each comma multiplies them.
const MAX_PLACES: usize = 1000;

impl LookupKeyFunction for Vault {
    fn lookup_key(&self, key: &str, call: &mut Call<'_>) -> Found<Value> {
        let options = call.options;
        if !call.is_for(key) || text(options, "token") == Some(IGNORE) {
            return Ok(None);
        }
        let name = stripped(key, options)?;
        for (mount, place) in places(options)? {
            let Some(secret) = self.secret(options, &mount, &place, &name)? else { continue };
            match field(&secret, options) {
                // The lookup then ends with undef.
                None if flag(options, "continue_if_not_found", false) => return Ok(None),
                None => return Ok(Some(Value::NULL)),
                Some(value) if value.is_null() => {}
                Some(value) => return Ok(Some(hidden(&value))),
            }
        }
        if flag(options, "strict_mode", false) && self.server.is_some() {
            return Err(wrong(format!(
                "Vault has no secret for `{key}`, and `strict_mode` is set"
            )));
        }
        Ok(None)
    }
}

impl Vault {
    fn secret(&self, options: &Map, mount: &str, place: &str, name: &str) -> Found<Map> {
        let mut of_new_store = Vec::new();
        if flag(options, "v2_guess_mount", true) {
            of_new_store.extend(
                [[mount, place, "data", name], [mount, "data", place, name]].map(|it| joined(&it)),
            );
        } else {
            of_new_store.push(joined(&[mount, place, name]));
            if name.starts_with(place) {
                of_new_store.push(joined(&[mount, name]));
            }
        }
        let mut secret = None;
        for path in of_new_store {
            if let Some(data) = self.read(&path)? {
                secret = of_version_2(&data);
            }
        }
        if flag(options, "v1_lookup", true) {
            secret = self.read(&joined(&[mount, place, name]))?.or(secret);
        }
        Ok(secret)
    }
}

/// Returns `None` if the secret lacks the `default_field`.
fn field(secret: &Map, options: &Map) -> Option<Value> {
    let whole = Value::map(secret.clone());
    let Some(name) = text(options, "default_field") else { return Some(whole) };
    let value = secret.get(Key::new(name));
    let is_alone = value.is_some() && secret.len() == 1;
    if text(options, "default_field_behavior") == Some("only") && !is_alone {
        return Some(whole);
    }
    let json = value?.as_str().filter(|_| text(options, "default_field_parse") == Some("json"));
    json.and_then(client::parse).or_else(|| value.cloned())
}

/// Removes each match of each pattern in `strip_from_keys`.
fn stripped(key: &str, options: &Map) -> Result<String, FunctionError> {
    let mut name = key.to_owned();
    let patterns = options.get(Key::new("strip_from_keys")).and_then(Value::as_seq);
    for source in patterns.into_iter().flatten().filter_map(Value::as_str) {
        let pattern = Pattern::new(source).map_err(|it| wrong(it.to_string()))?;
        let mut kept = String::new();
        let mut at = 0;
        while let Ok(Some(groups)) = pattern.search(&name, at)
            && let Some(found) = groups[0].clone()
        {
            // After an empty match, the search goes on one character later.
            let next = name[found.end..].chars().next().filter(|_| found.is_empty());
            kept.push_str(&name[at..found.start]);
            kept.extend(next);
            at = found.end + next.map_or(0, char::len_utf8);
            if at == name.len() {
                break;
            }
        }
        name = kept + &name[at..];
    }
    Ok(name)
}

/// Lists each mount with each of its places.
fn places(options: &Map) -> Result<Vec<(String, String)>, FunctionError> {
    let invalid = || wrong("`mounts` must be a map of lists of paths".to_owned());
    let mut all = Vec::new();
    for mount in options.get(Key::new("mounts")).and_then(Value::as_map).ok_or_else(invalid)? {
        for path in mount.value.as_seq().ok_or_else(invalid)? {
            let path = path.as_str().ok_or_else(invalid)?.trim_end_matches('/');
            if path.is_empty() {
                continue;
            }
            let mut places = vec![String::new()];
            // An empty segment has no choices, so a missing fact leaves the whole path out.
            for segment in path.split('/') {
                let choices = segment.split_terminator(',');
                let longer =
                    choices.flat_map(|it| places.iter().map(move |start| joined(&[start, it])));
                places = longer.take(MAX_PLACES + 1).collect();
            }
            all.extend(places.into_iter().map(|place| (mount.key.to_string(), place)));
            if all.len() > MAX_PLACES {
                return Err(wrong(format!("`mounts` names more than {MAX_PLACES} paths")));
            }
        }
    }
    Ok(all)
}

fn joined(parts: &[&str]) -> String {
    let parts = parts.iter().map(|it| it.trim_matches('/')).filter(|it| !it.is_empty());
    parts.collect::<Vec<_>>().join("/")
}

fn flag(options: &Map, name: &str, default: bool) -> bool {
    options.get(Key::new(name)).map_or(default, |it| !it.is_null() && it.as_bool() != Some(false))
}

const fn wrong(message: String) -> FunctionError {
    FunctionError::Message(message)
}
