//! Sprig's functions for maps. Keys and values come in the order of the keys, where Go's is random.

use strata_expr::missing::StandIn;
use strata_value::{Key, Map, Marks, Value};

use super::{Call, Function, MANY, function, is_true};
use crate::go_template::Result;

pub(super) static TABLE: &[Function] = &[
    function("dict", 0..=MANY, dict),
    function("deepCopy", 1..=1, |call| deep_copy(call, &call.arguments[0])),
    function("get", 2..=2, get_or_empty),
    function("hasKey", 2..=2, |call| Ok(Value::bool(get(call, 0, 1)?.is_some()))),
    function("dig", 3..=MANY, dig),
    function("pluck", 1..=MANY, pluck),
    function("keys", 0..=MANY, keys),
    function("values", 1..=1, values),
    function("pick", 1..=MANY, |call| Ok(call.state.dictionary(select(call, true)?))),
    function("omit", 1..=MANY, |call| Ok(call.state.dictionary(select(call, false)?))),
    function("set", 3..=3, set),
    function("unset", 2..=2, |call| update(call, select(call, false)?)),
    function("merge", 1..=MANY, |call| merge_all(call, false)),
    function("mergeOverwrite", 1..=MANY, |call| merge_all(call, true)),
];

type Entries = Vec<(Key, Value)>;

fn entries(call: &Call<'_>, map: &Map) -> Result<Entries> {
    call.state.spend(map.len())?;
    Ok(map.iter().map(|entry| (entry.key, entry.value.clone())).collect())
}

fn insert(call: &Call<'_>, entries: &mut Entries, key: Key, value: Value) -> Result<()> {
    call.state.spend(entries.len() / 16)?;
    match entries.iter_mut().find(|(own, _)| *own == key) {
        Some((_, old)) => *old = value,
        None => entries.push((key, value)),
    }
    Ok(())
}

fn dict(call: &Call<'_>) -> Result<Value> {
    let mut entries = Entries::new();
    for pair in call.arguments.chunks(2) {
        let value = pair.get(1).cloned().unwrap_or_else(|| Value::text(""));
        insert(call, &mut entries, Key::new(&call.display(&pair[0])?), value)?;
    }
    Ok(call.state.dictionary(Map::from_iter(entries)))
}

/// Turns every map into a dictionary that `set` can change. Each value keeps its own marks.
fn deep_copy(call: &Call<'_>, value: &Value) -> Result<Value> {
    call.state.enter()?;
    let (mut copy, marks) = call.state.open(value);
    if let Some(map) = copy.as_map() {
        let mut entries = entries(call, map)?;
        for (_, value) in &mut entries {
            *value = deep_copy(call, value)?;
        }
        copy = call.state.dictionary(Map::from_iter(entries));
    } else if let Some(list) = copy.as_seq() {
        let mut elements = list.to_vec();
        for element in &mut elements {
            *element = deep_copy(call, element)?;
        }
        copy = Value::list(elements);
    }
    call.state.leave();
    Ok(copy.marked(marks))
}

/// Looks up one argument in another.
fn get(call: &Call<'_>, map_at: usize, key_at: usize) -> Result<Option<Value>> {
    let map = call.map(map_at)?;
    Ok(Key::known(&call.text(key_at)?).and_then(|key| map.get(key)).cloned())
}

fn get_or_empty(call: &Call<'_>) -> Result<Value> {
    match get(call, 0, 1)? {
        Some(value) => Ok(value),
        None => Ok(call.absent(&call.map(0)?, Key::known(&call.text(1)?), StandIn::Empty)),
    }
}

/// `dig KEY… DEFAULT MAP`.
fn dig(call: &Call<'_>) -> Result<Value> {
    let default_at = call.arguments.len() - 2;
    let mut found = call.arguments[default_at + 1].clone();
    for at in 0..default_at {
        let outer = call.open(&found);
        let Some(map) = outer.as_map() else {
            return Err(call.error(&format!("cannot look into {}", outer.kind_phrase())));
        };
        match Key::known(&call.text(at)?).and_then(|key| map.get(key)) {
            Some(value) => found = value.clone(),
            None => return Ok(call.arguments[default_at].clone()),
        }
    }
    Ok(found)
}

fn pluck(call: &Call<'_>) -> Result<Value> {
    let mut found = Vec::new();
    for at in 1..call.arguments.len() {
        found.extend(get(call, at, 0)?);
    }
    Ok(Value::list(found))
}

fn keys(call: &Call<'_>) -> Result<Value> {
    let mut keys = Vec::new();
    for at in 0..call.arguments.len() {
        let map = call.map(at)?;
        call.state.spend(map.len())?;
        keys.extend(map.sorted().iter().map(|entry| entry.key.to_value()));
    }
    Ok(Value::list(keys))
}

fn values(call: &Call<'_>) -> Result<Value> {
    let map = call.map(0)?;
    call.state.spend(map.len())?;
    Ok(Value::list(map.sorted().iter().map(|entry| entry.value.clone()).collect::<Vec<_>>()))
}

/// Returns the entries whose keys are among the other arguments, or those whose keys are not.
fn select(call: &Call<'_>, keeps_named: bool) -> Result<Map> {
    let mut named = Vec::new();
    for at in 1..call.arguments.len() {
        named.extend(Key::known(&call.text(at)?));
    }
    let mut entries = entries(call, &call.map(0)?)?;
    entries.retain(|(key, _)| named.contains(key) == keeps_named);
    Ok(Map::from_iter(entries))
}

fn set(call: &Call<'_>) -> Result<Value> {
    let mut entries = entries(call, &call.map(0)?)?;
    insert(call, &mut entries, Key::new(&call.text(1)?), call.arguments[2].clone())?;
    update(call, Map::from_iter(entries))
}

/// Stores the new content of the first argument, and returns that argument.
fn update(call: &Call<'_>, map: Map) -> Result<Value> {
    let handle = &call.arguments[0];
    if !call.state.replace(handle, Value::map(map).marked(call.marks())) {
        return Err(call.error("only changes a map from `dict` or `deepCopy` (pass it a copy)"));
    }
    Ok(handle.clone())
}

fn merge_all(call: &Call<'_>, overwrites: bool) -> Result<Value> {
    let mut merged = call.map(0)?;
    for at in 1..call.arguments.len() {
        let source = call.map(at)?;
        merged = merge(call, &merged, &source, call.marks(), overwrites)?;
    }
    update(call, merged)
}

/// Follows mergo: maps merge at every depth, and an empty value in `target` counts as missing.
///
/// `outer` has the marks of both maps and of those around them.
fn merge(
    call: &Call<'_>,
    target: &Map,
    source: &Map,
    outer: Marks,
    overwrites: bool,
) -> Result<Map> {
    call.state.enter()?;
    // A secret map decides which of the nested dictionaries change.
    call.state.mark_output(outer);
    let mut merged = entries(call, target)?;
    for (key, new) in entries(call, source)? {
        let old = target.get(key).cloned().unwrap_or(Value::NULL);
        let (old_content, old_marks) = call.state.open(&old);
        let (new_content, new_marks) = call.state.open(&new);
        // Whichever value wins reveals something about both.
        let marks = outer | old_marks | new_marks;
        let value = match (old_content.as_map(), new_content.as_map()) {
            (Some(old_map), Some(new_map)) => {
                let both = Value::map(merge(call, old_map, new_map, marks, overwrites)?);
                if call.state.replace(&old, both.clone().marked(marks)) { old } else { both }
            }
            _ if overwrites => new,
            // mergo skips a null, even for a new key.
            _ if new_content.is_null() => {
                call.state.mark_output(marks);
                continue;
            }
            _ if is_true(&old_content) => old,
            _ => new,
        };
        insert(call, &mut merged, key, value.marked(marks))?;
    }
    call.state.leave();
    Ok(Map::from_iter(merged))
}
