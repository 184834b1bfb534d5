//! Decides which facts in a host's file a new report replaces.
//!
//! A report adds the facts that the file lacks. It replaces only those that came from the host: the
//! families that Strata gathers, Facter's names in a file from Facter, and the names in `reported_facts`.
//! Any other fact counts as written by hand. Gauges, such as the uptime, keep their first value.
//!
//! ```text
//! file                  report                result
//! role: db              role: web             role: db             kept, with a warning
//! host.info.uptime: 5   host.info.uptime: 9   host.info.uptime: 5
//!                       rack: 7               rack: 7
//!                                             reported_facts: [rack]
//! ```
//!
//! The facts of `--fact` are not saved. A list whose members have keys written by hand stays as it
//! is. An SSH key that the host has lost leaves the file.

use strata_facts::{SshKeys, with_facter_names};
use strata_value::{Key, Map, Value};

const FAMILIES: [&str; 6] = ["cpu", "host", "memory", "network", "partition", "ssh"];

/// Lists the other facts that a report has added, which come from the host's own facts files.
const REPORTED: &str = "reported_facts";

type FactPath = Vec<&'static str>;

#[derive(Default)]
pub(super) struct FactUpdate {
    pub facts: Map,
    /// The steps from the old facts to the new ones. `None` removes a fact.
    pub edits: Vec<(FactPath, Option<Value>)>,
    /// The facts that were written by hand, and that the host reports otherwise.
    pub kept: Vec<String>,
    /// The top-level names that came from the host.
    replaceable: Vec<Key>,
}

impl FactUpdate {
    pub(super) fn new(old: &Map, fresh: &Map) -> Self {
        let list = Key::new(REPORTED);
        let listed = old.get(list).and_then(Value::as_seq);
        let mut reported: Vec<Key> = listed.into_iter().flatten().map(Key::of).collect();
        let mut replaceable = FAMILIES.map(Key::new).to_vec();
        let is_from_facter = old.get(Key::new("facterversion")).is_some();
        let mut report = Vec::new();
        for entry in with_facter_names(fresh).iter().filter(|entry| entry.key != list) {
            let key = entry.key;
            let is_new = old.get(key).is_none();
            if fresh.get(key).is_none() {
                // Every reader derives Facter's names, so only stale ones need saving.
                if is_new || !is_from_facter {
                    continue;
                }
                replaceable.push(key);
            } else if is_new && !replaceable.contains(&key) && !reported.contains(&key) {
                reported.push(key);
            }
            report.push((key, entry.value.clone()));
        }
        if !reported.is_empty() {
            let names: Vec<_> = reported.iter().map(|key| key.to_value()).collect();
            report.push((list, Value::list(names)));
        }
        replaceable.extend(reported);
        replaceable.push(list);
        let mut update = Self { replaceable, ..Self::default() };
        update.facts = update.map(&[], old, &Map::from_iter(report));
        update
    }

    fn map(&mut self, path: &[&'static str], old: &Map, new: &Map) -> Map {
        let mut entries = Vec::new();
        for entry in old {
            let path = below(path, entry.key);
            match new.get(entry.key) {
                Some(value) => entries.push((entry.key, self.value(path, &entry.value, value))),
                // `publish` would go on encrypting to a key that the host has lost.
                None if matches!(path[..], ["ssh", kind] if SshKeys::KINDS.contains(&kind)) => {
                    self.edits.push((path, None));
                }
                None => entries.push((entry.key, entry.value.clone())),
            }
        }
        for entry in new.iter().filter(|entry| old.get(entry.key).is_none()) {
            // Additions come first, so that a removal never leaves a map empty.
            self.edits.insert(0, (below(path, entry.key), Some(entry.value.clone())));
            entries.push((entry.key, entry.value.clone()));
        }
        Map::from_iter(entries)
    }

    fn value(&mut self, path: FactPath, old: &Value, new: &Value) -> Value {
        if let (Some(old), Some(new)) = (old.as_map(), new.as_map()) {
            return Value::map(self.map(&path, old, new));
        }
        if is_same(&path, old, new) {
            return old.clone();
        }
        // A gathered family is a map, so `network: dmz` is the user's.
        let hides_family = matches!(path[..], [name] if FAMILIES.contains(&name));
        if hides_family
            || has_other_members(old, new)
            || !self.replaceable.contains(&Key::new(path[0]))
        {
            self.kept.push(path.join("."));
            return old.clone();
        }
        self.edits.push((path, Some(new.clone())));
        new.clone()
    }
}

/// Whether a list has a map whose keys no reported one has, as an interface that is described by hand.
fn has_other_members(old: &Value, new: &Value) -> bool {
    let maps = |list: &Value| -> Vec<Map> {
        list.as_seq().into_iter().flatten().filter_map(|it| it.as_map().cloned()).collect()
    };
    let reported = maps(new);
    let is_reported = |key| reported.iter().any(|map| map.get(key).is_some());
    !reported.is_empty() && maps(old).iter().flatten().any(|entry| !is_reported(entry.key))
}

/// Compares two values, except for their gauges. The elements of a list have the list's path.
pub(super) fn is_same(path: &[&'static str], old: &Value, new: &Value) -> bool {
    if let (Some(old), Some(new)) = (old.as_map(), new.as_map()) {
        let has =
            |key, value| old.get(key).is_some_and(|old| is_same(&below(path, key), old, value));
        return old.len() == new.len() && new.iter().all(|entry| has(entry.key, &entry.value));
    }
    if let (Some(old), Some(new)) = (old.as_seq(), new.as_seq()) {
        let mut pairs = old.iter().zip(new);
        return old.len() == new.len() && pairs.all(|(old, new)| is_same(path, old, new));
    }
    old == new || is_gauge(path)
}

/// Whether a fact changes while the host stays the same.
fn is_gauge(path: &[&str]) -> bool {
    match path {
        ["host", "info", "uptime" | "bootTime" | "procs"] | ["cpu", "info", "mhz"] => true,
        ["memory", _, .., name] => {
            let sizes = ["total", "total_bytes", "swapTotal", "hugePagesTotal", "hugePageSize"];
            !sizes.contains(name) && !["devices", "name"].contains(name)
        }
        ["partition", "usage", name] => !["path", "fstype", "total"].contains(name),
        _ => false,
    }
}

fn below(path: &[&'static str], key: Key) -> FactPath {
    [path, &[key.as_str().unwrap_or_default()]].concat()
}
