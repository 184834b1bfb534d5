//! Takes the facts of a host out of their *wrapper*: a map that a tool puts around them, such as `{certname, facts}`.

use strata_value::{Key, Map, Value, json};

use super::{Host, projection};

/// Each form in this module has one of these keys, or one with a dot.
const TELLING_KEYS: [&str; 17] = [
    "__payload__",
    "_error",
    "ansible_facts",
    "catalog_timestamp",
    "error",
    "facts",
    "facts_timestamp",
    "failed",
    "items",
    "parameters",
    "plays",
    "resources",
    "results",
    "target",
    "unreachable",
    "value",
    "values",
];

/// Whether a map that has this key may be something other than plain facts.
///
/// A map without such a key is certain to be one host's facts, so a reader need not build it to find out.
pub fn may_be_wrapper_key(name: &str) -> bool {
    name.contains('.') || TELLING_KEYS.contains(&name)
}

/// Reads a row from `PuppetDB`'s `inventory` or `factsets` endpoint, or a file of its export.
pub(super) fn from_puppetdb(row: &Map) -> Option<Host> {
    let name = text(row, "certname")?;
    let is_projected = row.iter().filter_map(|entry| entry.key.as_str()).any(projection::is_column);
    let row = if is_projected { &projection::nested(row)? } else { row };
    let facts = map(row, "facts").or_else(|| map(row, "values"))?;
    // A factset has `{href, data: [{name, value}]}` in place of the facts.
    let facts = match facts.get(Key::new("data")).and_then(Value::as_seq) {
        Some(rows) if has(facts, "href") => {
            let entry = |row: &Value| Some(super::forms::fact(row.as_map()?)?.1);
            Map::new(rows.iter().map(entry).collect::<Option<_>>()?)
        }
        _ => facts.clone(),
    };
    let trusted = map(row, "trusted").cloned();
    Some(Host { name: Some(name), facts, trusted, environment: environment(row) })
}

/// Reads the output of `puppet facts find`, or a Puppet server's cached facts.
pub(super) fn from_puppet(wrapper: &Map) -> Option<Host> {
    let name = text(wrapper, "name")?;
    let facts = map(wrapper, "values")?.clone();
    Some(Host { name: Some(name), facts, ..Host::default() })
}

/// Reads Bolt's result of the task `facts` for one target.
pub(super) fn from_bolt(result: &Map) -> Option<Host> {
    let is_facts_task = text(result, "object").is_none_or(|task| task.starts_with("facts"));
    if text(result, "status")? != "success" || !is_facts_task {
        return None;
    }
    let facts = map(result, "value")?.clone();
    Some(Host { name: bolt_target(result), facts, ..Host::default() })
        .filter(|it| it.name.is_some())
}

/// Returns the host of a result. Without an inventory, a target is a URI such as `ssh://root@web1:22`.
pub(super) fn bolt_target(result: &Map) -> Option<String> {
    let target = text(result, "target")?;
    let address = target.rsplit("://").next()?.rsplit('@').next()?;
    let host = match address.split_once(':') {
        Some((host, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => host,
        _ => address,
    };
    Some(host.to_owned())
}

/// Returns the results in the output of `bolt task run`.
pub(super) fn bolt_results(output: &Map) -> Option<&Value> {
    output.get(Key::new("items")).filter(|_| has(output, "target_count"))
}

/// Reads the result of Ansible's module `setup`, or a file of its fact cache since version 2.19.
pub(super) fn from_ansible(wrapper: &Map) -> Option<Host> {
    let facts = match wrapper.get(Key::new("__payload__")) {
        Some(payload) => untagged(&json::parse(payload.as_str()?).ok()?).as_map()?.clone(),
        None if is_true(wrapper, "failed") || !is_from_setup(wrapper) => return None,
        None => map(wrapper, "ansible_facts")?.clone(),
    };
    Some(Host { facts, ..Host::default() })
}

/// Other modules return a few facts too, beside results of their own.
fn is_from_setup(result: &Map) -> bool {
    let own = ["ansible_facts", "changed", "deprecations", "failed", "invocation", "warnings"];
    let mut names = result.iter().filter_map(|entry| entry.key.as_str());
    names.all(|name| own.contains(&name) || name.starts_with('_'))
}

/// The cache writes a value that has tags as `{value, tags, __ansible_type}`.
fn untagged(value: &Value) -> Value {
    if let Some(list) = value.as_seq() {
        return Value::list(list.iter().map(untagged).collect::<Vec<_>>());
    }
    let Some(map) = value.as_map() else { return value.clone() };
    match map.get(Key::new("value")) {
        Some(inner) if has(map, "__ansible_type") => untagged(inner),
        _ => Value::map(map.map_values(|_, entry| untagged(&entry.value))),
    }
}

/// Says what a map is that has none of the forms above, if it is not plain facts either.
///
/// Taken as facts, such a map would give its host the common values without an error.
pub(super) fn other_than_facts(wrapper: &Map) -> Option<&'static str> {
    let has_any = |names: &[&str]| names.iter().any(|name| has(wrapper, name));
    let names = || wrapper.iter().map(|entry| entry.key.as_str().unwrap_or_default());

    let has_failed = is_true(wrapper, "failed") || is_true(wrapper, "unreachable");
    let is_only_error = wrapper.len() == 1 && has(wrapper, "error");
    if has(wrapper, "_error") || has_failed && has(wrapper, "msg") || is_only_error {
        return Some("the report of a failure");
    }
    if has(wrapper, "ansible_facts") || has(wrapper, "plays") && has_any(&["stats", "custom_stats"])
    {
        return Some("output of Ansible that is not from `setup --tree`");
    }
    if has(wrapper, "target") && has(wrapper, "status") && has(wrapper, "value") {
        return Some("a result of Bolt that has none");
    }
    let of_puppetdb =
        ["facts", "values", "value", "resources", "facts_timestamp", "catalog_timestamp"];
    if has(wrapper, "certname") && (has_any(&of_puppetdb) || names().any(projection::is_column)) {
        return Some("another kind of PuppetDB record");
    }
    if has(wrapper, "name") && has(wrapper, "environment") && has(wrapper, "parameters") {
        return Some("a classified node");
    }
    if has(wrapper, "results") && has(wrapper, "subtotal") {
        return Some("a page of Foreman's API");
    }
    let beside_facts =
        ["facts", "values", "trusted", "name", "environment", "timestamp", "expiration"];
    let has_facts_inside = map(wrapper, "facts").or(map(wrapper, "values")).is_some();
    if has(wrapper, "__payload__")
        || has_facts_inside && names().all(|it| beside_facts.contains(&it))
    {
        return Some("a wrapper that Strata does not know");
    }
    let has_only_maps = wrapper.iter().all(|entry| entry.value.as_map().is_some());
    if wrapper.len() > 1 && has_only_maps && names().all(|name| name.contains('.')) {
        return Some("a map of hosts");
    }
    None
}

/// `PuppetDB` can hold an environment with an empty name, which no tree has.
pub(super) fn environment(row: &Map) -> Option<String> {
    text(row, "environment").filter(|name| !name.is_empty())
}

pub(super) fn text(map: &Map, name: &str) -> Option<String> {
    map.get(Key::new(name))?.as_str().map(str::to_owned)
}

fn map<'m>(map: &'m Map, name: &str) -> Option<&'m Map> {
    map.get(Key::new(name))?.as_map()
}

fn has(map: &Map, name: &str) -> bool {
    map.get(Key::new(name)).is_some()
}

fn is_true(map: &Map, name: &str) -> bool {
    map.get(Key::new(name)).and_then(Value::as_bool) == Some(true)
}
