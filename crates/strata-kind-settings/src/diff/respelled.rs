//! Finds the plain settings that are equal for Strata, but that Helm reads differently.
//!
//! From `enabled: "no"` to `enabled: no`, YAML 1.2 sees the same string. So this makes two copies of
//! the new value, in which each such scalar is what Helm reads on one side: `{enabled: "no"}` and
//! `{enabled: false}`. Comparing the copies gives the edits, and repeats none of the ordinary ones.

use strata_codec::yaml::Spelling as _;
use strata_files::OldAndNew;
use strata_lookup::LookupKey;
use strata_settings::shared::AsWritten;
use strata_site::AnyFleet as _;
use strata_site::diff::members::Matching;
use strata_site::diff::tally::Tally;
use strata_site::diff::{DiffPaths, Edit};
use strata_site::layers::diff::{LayerComparison, WantedKeys};
use strata_site::layers::{Choice, LayeredFleet};
use strata_site::model::marks::hidden_if;
use strata_site::model::{HostId, State};
use strata_value::{Entry, Key, Map, Seq, Value};

use crate::conventions::convention_of;
use crate::helm;

/// Returns the edits that only Helm sees. Each group has the hosts that read the same layers.
pub(crate) fn edits_of_spelling(
    comparison: &LayerComparison<'_>,
    groups: &[Vec<HostId>],
    is_wanted: WantedKeys<'_>,
    paths: DiffPaths<'_>,
) -> Tally {
    let mut tally = Tally::default();
    let sources = comparison.fleets.map(|fleet| &*fleet.sources);
    let mut finder = Finder { written: sources.map(AsWritten::new) };
    for hosts in groups {
        let sides = comparison.hosts(hosts[0]);
        let Some(values) = comparison.values(hosts[0]) else { continue };
        if convention_of(comparison.fleets.new, sides.new).is_some()
            || texts(comparison.fleets.old, sides.old) == texts(comparison.fleets.new, sides.new)
        {
            continue;
        }
        for new in values.new {
            let Some(old) = values.old.entry(new.key) else { continue };
            if is_wanted.is_some_and(|is_wanted| !is_wanted(&new.key.to_string())) {
                continue;
            }
            if let Some(for_helm) = finder.in_entry(OldAndNew { old, new }) {
                let edits = edits_for_helm(comparison, OldAndNew { old, new }, for_helm, paths);
                tally.add(hosts, edits, Some(sources));
            }
        }
    }
    tally
}

/// Compares Helm's readings of one root key.
fn edits_for_helm(
    comparison: &LayerComparison<'_>,
    own: OldAndNew<&Entry>,
    for_helm: OldAndNew<Entry>,
    paths: DiffPaths<'_>,
) -> Vec<Edit> {
    let key = LookupKey::root_only(&own.new.key.to_string());
    let is_secret = comparison.fleets.old.is_secret(&key) || comparison.fleets.new.is_secret(&key);
    if is_secret && own.old.value != own.new.value {
        // A secret has one edit, however much of it changes.
        return Vec::new();
    }
    let names = for_helm.as_ref().map(|entry| entry.key.to_string());
    let states = for_helm.map(|entry| {
        State::Value(hidden_if(
            is_secret,
            &comparison.with_encrypted_keys_marked(&key, &entry.value),
        ))
    });
    if names.old == names.new {
        return Edit::between_at(&names.new, paths, &states.old, &states.new);
    }
    let mut edits = Edit::between(&names.old, &states.old, &State::Missing);
    edits.extend(Edit::between(&names.new, &State::Missing, &states.new));
    edits
}

/// Lists the name and the text of each layer of a host.
fn texts(fleet: &LayeredFleet, host: HostId) -> Vec<(&str, &str)> {
    let mut texts = Vec::new();
    for layer in fleet.table.choices[host as usize].iter().filter_map(Choice::layer) {
        if let Some(file) = &fleet.table.layers[layer].source {
            texts.push((file.name(), &**file.text()));
        }
    }
    texts
}

/// Walks an old and a new value. Each method returns the two copies, or `None` if nothing is respelled.
struct Finder<'s> {
    written: OldAndNew<AsWritten<'s>>,
}

impl Finder<'_> {
    fn in_entry(&mut self, entries: OldAndNew<&Entry>) -> Option<OldAndNew<Entry>> {
        let OldAndNew { old, new } = entries;
        let old_key = key_for_helm(old, &mut self.written.old);
        let new_key = key_for_helm(new, &mut self.written.new);
        if old_key == new_key {
            // An unchanged `on:` keeps its name in the path, although Helm calls it `true`.
            let values = self.in_value(entries.map(|entry| &entry.value))?;
            return Some(OldAndNew {
                old: Entry { value: values.old, ..*old },
                new: Entry { value: values.new, ..*new },
            });
        }
        // The edits show both values whole, and one may be the plain text of the other's secret.
        let is_secret = old.value.contains_marks() || new.value.contains_marks();
        Some(OldAndNew {
            old: Entry { key: old_key, value: hidden_if(is_secret, &old.value), ..*old },
            new: Entry { key: new_key, value: hidden_if(is_secret, &new.value), ..*new },
        })
    }

    fn in_value(&mut self, values: OldAndNew<&Value>) -> Option<OldAndNew<Value>> {
        let OldAndNew { old, new } = values;
        let copies = if let (Some(old), Some(new)) = (old.as_map(), new.as_map()) {
            self.in_map(old, new)?
        } else if let (Some(old), Some(new)) = (old.as_seq(), new.as_seq()) {
            self.in_list(old, new)?
        } else {
            self.in_scalar(old, new)?
        };
        Some(OldAndNew { old: copies.old.at(old.origin()), new: copies.new.at(new.origin()) })
    }

    fn in_map(&mut self, old: &Map, new: &Map) -> Option<OldAndNew<Value>> {
        let mut copies = None;
        for (position, entry) in new.iter().enumerate() {
            let Some(old_entry) = old.entry(entry.key) else { continue };
            if let Some(found) = self.in_entry(OldAndNew { old: old_entry, new: entry }) {
                replace(&mut copies, new.entries(), position, found);
            }
        }
        Some(copies?.map(Value::map))
    }

    fn in_list(&mut self, old: &Seq, new: &Seq) -> Option<OldAndNew<Value>> {
        let mut copies = None;
        for positions in Matching::of(OldAndNew { old, new }).pairs() {
            let members = OldAndNew { old: &old[positions.old], new: &new[positions.new] };
            if let Some(found) = self.in_value(members) {
                replace(&mut copies, new, positions.new, found);
            }
        }
        Some(copies?.map(Value::list))
    }

    fn in_scalar(&mut self, old: &Value, new: &Value) -> Option<OldAndNew<Value>> {
        if old != new || !helm::may_differ(new) {
            return None;
        }
        let old = helm::read(old, self.written.old.of_scalar(old));
        let new = helm::read(new, self.written.new.of_scalar(new));
        (old != new).then_some(OldAndNew { old, new })
    }
}

/// Replaces one member in both copies of a collection, and makes the copies first if needed.
fn replace<T: Clone>(
    copies: &mut Option<OldAndNew<Vec<T>>>,
    members: &[T],
    position: usize,
    found: OldAndNew<T>,
) {
    let copies =
        copies.get_or_insert_with(|| OldAndNew { old: members.to_vec(), new: members.to_vec() });
    copies.old[position] = found.old;
    copies.new[position] = found.new;
}

/// Helm turns each key into a string, so `443` and `"443"` are the same, but `on` is `"true"`.
fn key_for_helm(entry: &Entry, written: &mut AsWritten<'_>) -> Key {
    let key = entry.key.to_value();
    if !helm::may_differ(&key) {
        return entry.key;
    }
    Key::new(&Key::of(&helm::read(&key, written.of_key(entry))).to_string())
}
