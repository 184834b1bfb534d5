//! Combines the facts in a host's file with a *report*, which is the facts that `deploy` has just gathered on the host.
//!
//! A report adds the facts that the file lacks. It replaces only those that came from the host: the
//! built-in ones, Facter's names in a file from Facter, and the paths in `reported_facts`. If the host
//! has lost such a path or an SSH key, the file loses it too. Any other fact counts as written by hand, and stays.
//!
//! ```text
//! file                        report                result
//! role: db                    role: web             role: db             contradicted
//! host.info.uptime: 5         host.info.uptime: 9   host.info.uptime: 5  a gauge
//! canary: true                rack: 7               rack: 7
//! reported_facts: [canary]                          reported_facts: [rack]
//! ```
//!
//! A *gauge* is a fact that changes while the host stays the same.
//! A site may use a built-in name in its own way, as in `network: dmz`. That contradicts nothing.

use strata_facts::{SshKeys, built_in_facts, with_facter_names};
use strata_value::{Key, Map, Value};

/// Lists the other facts that a report has added, which come from the host's own facts files.
const REPORTED: &str = "reported_facts";

/// Facter's names for the host itself. `deploy` compares those when it checks the machine.
const NAMES: [&str; 3] = ["hostname", "domain", "fqdn"];

pub(super) type FactPath = Vec<&'static str>;

/// What to do with the facts that change while the host stays the same, such as the uptime.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Gauges {
    /// The file of an unchanged host then stays as it is.
    #[default]
    Keep,
    Refresh,
}

#[derive(Default)]
pub(super) struct FactUpdate {
    pub facts: Map,
    /// The steps from the old facts to the new ones. `None` removes a fact.
    pub edits: Vec<(FactPath, Option<Value>)>,
    /// The facts that were written by hand, and that the host reports otherwise.
    pub contradicted: Vec<FactPath>,
    gauges: Gauges,
    /// The dotted paths of the facts that Strata gathers or derives.
    built_in: Vec<String>,
    /// The list of [`REPORTED`] in the file.
    reported_before: Vec<String>,
    /// That list after this update.
    reported_now: Vec<String>,
}

impl FactUpdate {
    pub(super) fn new(old: &Map, fresh: &Map, gauges: Gauges) -> Self {
        let list = Key::new(REPORTED);
        let mut update = Self { gauges, built_in: built_in_facts(), ..Self::default() };
        update.built_in.push("memory.system".to_owned());
        for name in old.get(list).and_then(Value::as_seq).into_iter().flatten() {
            update.reported_before.extend(name.as_str().map(str::to_owned));
        }
        let is_from_facter = old.get(Key::new("facterversion")).is_some();
        let mut report = Vec::new();
        for entry in with_facter_names(fresh).iter().filter(|entry| entry.key != list) {
            // This is one of Facter's names, derived from the report. Every reader derives those too, so never add
            // one. Update it in a file from Facter, and only compare it in any other file.
            if fresh.get(entry.key).is_none() {
                let Some(written) = old.get(entry.key) else { continue };
                if !is_from_facter {
                    update.compare_derived(below(&[], entry.key), written, &entry.value);
                    continue;
                }
                update.built_in.push(entry.key.to_string());
            }
            report.push((entry.key, entry.value.clone()));
        }
        update.facts = update.merge_maps(&[], old, &Map::from_iter(report));
        update.store_reported();
        update
    }

    fn merge_maps(&mut self, path: &[&'static str], old: &Map, new: &Map) -> Map {
        let mut entries = Vec::new();
        for entry in old {
            let path = below(path, entry.key);
            let value = match new.get(entry.key) {
                Some(value) => Some(self.merge_values(path, &entry.value, value)),
                None => self.unreported(path, &entry.value),
            };
            entries.extend(value.map(|value| (entry.key, value)));
        }
        for entry in new.iter().filter(|entry| old.get(entry.key).is_none()) {
            let path = below(path, entry.key);
            self.list_as_reported(&path, &entry.value);
            // Additions come first, so that a removal never leaves a map empty.
            self.edits.insert(0, (path, Some(entry.value.clone())));
            entries.push((entry.key, entry.value.clone()));
        }
        Map::from_iter(entries)
    }

    /// Returns the new value of a fact that both the file and the report have.
    fn merge_values(&mut self, path: FactPath, old: &Value, new: &Value) -> Value {
        if let (Some(old), Some(new)) = (old.as_map(), new.as_map()) {
            return Value::map(self.merge_maps(&path, old, new));
        }
        let is_built_in = is_among(&path, &self.built_in);
        // The site uses a built-in name in its own way.
        if is_built_in && has_other_members(old, new) || self.is_family(&path) {
            return old.clone();
        }
        let is_written_by_hand = !is_built_in && !self.was_reported(&path, old);
        if is_written_by_hand {
            if !is_same(&path, old, new) && !is_same_scalar(old, new) {
                self.contradicted.push(path);
            }
            return old.clone();
        }
        self.list_as_reported(&path, new);
        if self.gauges == Gauges::Keep && is_same(&path, old, new) {
            return old.clone();
        }
        self.edits.push((path, Some(new.clone())));
        new.clone()
    }

    /// Returns what is left of a fact that the report lacks.
    fn unreported(&mut self, path: FactPath, old: &Value) -> Option<Value> {
        if self.was_reported(&path, old) {
            self.edits.push((path, None));
            return None;
        }
        match old.as_map() {
            Some(members) => Some(Value::map(self.merge_maps(&path, members, &Map::default()))),
            None => Some(old.clone()),
        }
    }

    /// Whether all of a fact came from the host's facts files or from its SSH keys.
    fn was_reported(&self, path: &[&'static str], old: &Value) -> bool {
        let is_key = matches!(path, ["ssh", kind] if SshKeys::KINDS.contains(kind));
        if is_key || is_among(path, &self.reported_before) {
            return true;
        }
        let Some(members) = old.as_map().filter(|members| !members.is_empty()) else {
            return false;
        };
        members.iter().all(|member| self.was_reported(&below(path, member.key), &member.value))
    }

    /// Whether the path is that of a whole built-in family, such as `network`.
    fn is_family(&self, path: &[&str]) -> bool {
        let is_member = |fact: &String| fact.split_once('.').is_some_and(|(of, _)| path == [of]);
        self.built_in.iter().any(is_member)
    }

    /// Adds a fact to [`REPORTED`], unless it is built in. A map is listed member by member, so that the user can add others.
    fn list_as_reported(&mut self, path: &[&'static str], new: &Value) {
        if is_among(path, &self.built_in) {
            return;
        }
        match new.as_map().filter(|members| !members.is_empty()) {
            Some(members) => {
                for member in members {
                    self.list_as_reported(&below(path, member.key), &member.value);
                }
            }
            None => self.reported_now.push(path.join(".")),
        }
    }

    /// Writes the list [`REPORTED`] into the facts, if it has changed.
    fn store_reported(&mut self) {
        self.reported_before.sort();
        self.reported_now.sort();
        if self.reported_before == self.reported_now {
            return;
        }
        let key = Key::new(REPORTED);
        let names: Vec<_> = self.reported_now.iter().map(|name| Value::string(&**name)).collect();
        let list = (!names.is_empty()).then(|| Value::list(names));
        self.edits.insert(0, (vec![REPORTED], list.clone()));
        let others = self.facts.iter().filter(|entry| entry.key != key);
        let mut entries: Vec<_> = others.map(|entry| (entry.key, entry.value.clone())).collect();
        entries.extend(list.map(|list| (key, list)));
        self.facts = Map::from_iter(entries);
    }

    /// Compares a written fact such as `os.family` with the one that follows from the report.
    ///
    /// The site may spell it in its own way, such as `debian` for `Debian`.
    fn compare_derived(&mut self, path: FactPath, written: &Value, derived: &Value) {
        if let (Some(written), Some(derived)) = (written.as_map(), derived.as_map()) {
            for member in written {
                if let Some(derived) = derived.get(member.key) {
                    self.compare_derived(below(&path, member.key), &member.value, derived);
                }
            }
        } else if let (Some(written), Some(derived)) = (scalar_text(written), scalar_text(derived))
            && !written.eq_ignore_ascii_case(&derived)
            && !path.last().is_some_and(|name| NAMES.contains(name))
        {
            self.contradicted.push(path);
        }
    }
}

/// Whether the list of dotted paths has this one, or one above it.
fn is_among(path: &[&str], list: &[String]) -> bool {
    (1..=path.len()).any(|length| list.contains(&path[..length].join(".")))
}

/// Whether two scalars differ at most in their quotes, as `7` and `"7"` do.
fn is_same_scalar(one: &Value, other: &Value) -> bool {
    scalar_text(one).is_some_and(|text| scalar_text(other) == Some(text))
}

fn scalar_text(value: &Value) -> Option<String> {
    if let Some(text) = value.as_str() {
        return Some(text.to_owned());
    }
    let truth = value.as_bool().map(|truth| truth.to_string());
    truth.or_else(|| value.number_text())
}

/// Whether the maps in the old list have a key that those in the report lack, as interfaces described by hand do.
fn has_other_members(old: &Value, new: &Value) -> bool {
    let reported: Vec<_> = maps_in(new).collect();
    let is_reported = |key| reported.iter().any(|map| map.get(key).is_some());
    !reported.is_empty() && maps_in(old).flatten().any(|entry| !is_reported(entry.key))
}

fn maps_in(list: &Value) -> impl Iterator<Item = &Map> {
    list.as_seq().into_iter().flatten().filter_map(Value::as_map)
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
