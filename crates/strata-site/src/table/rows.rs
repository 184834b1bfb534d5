//! Walks the values of one key side by side, and makes a row for each path at which they differ.
//!
//! The walk enters a value if all hosts that have it have a map there, or all have a list of maps. Members
//! of such lists are paired by their names, or else by their positions.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ptr;
use std::rc::Rc;
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::SourceMap;
use strata_lookup::LookupKey;
use strata_value::written_path::{MemberNames, name_of};
use strata_value::{Key, Marks, Origin, Value};

use super::{TableBuilder, TableCell, TableRow};
use crate::model::hosts::{gather, numbered};
use crate::model::marks::{hidden_if, redacted};
use crate::model::paths::{PartName, is_list_of_maps, parts_of};
use crate::model::records::redacted_as;
use crate::model::{Doubt, HostId, Location, State};

/// Hosts that get the same result for a root key, from the same files.
pub(super) struct HostGroup {
    pub hosts: Vec<HostId>,
    pub state: State,
    pub depends_on: BTreeSet<String>,
}

/// The part of a table that one key makes.
#[derive(Default)]
pub(super) struct KeyRows {
    pub value_count: usize,
    pub rows: Vec<TableRow>,
}

/// For each group, its value at one path.
type Values<'v> = Vec<Option<&'v Value>>;

/// Where one value is written.
#[derive(Default)]
struct Provenance {
    locations: Vec<Location>,
    is_inherited: bool,
}

struct KeyWalk<'w> {
    builder: &'w TableBuilder<'w>,
    hosts: &'w [HostId],
    own_files: &'w HashSet<&'w str>,
    groups: &'w [HostGroup],
    /// The hosts of each cell, by the cell of each group. The paths of a key often divide the hosts alike.
    hosts_of_cells: HashMap<Vec<u32>, Vec<Arc<[HostId]>>>,
    /// For the scalars that were located, by their sources and their origin.
    provenances: HashMap<(*const SourceMap, Origin), Rc<Provenance>>,
    found: KeyRows,
}

pub(super) fn of_key(
    builder: &TableBuilder<'_>,
    table: usize,
    path: &str,
    groups: &[HostGroup],
) -> KeyRows {
    let mut walk = KeyWalk {
        builder,
        hosts: &builder.tables[table],
        own_files: &builder.own_files[table],
        groups,
        hosts_of_cells: HashMap::new(),
        provenances: HashMap::new(),
        found: KeyRows::default(),
    };
    let values: Values<'_> = groups.iter().map(|group| group.state.value()).collect();
    walk.compare(path, &values);
    // A value that Strata cannot evaluate looks alike for all hosts, so it gets a row anyway. Samples have too many doubts for that.
    let has_doubt = groups.iter().any(|group| !group.depends_on.is_empty());
    if walk.found.rows.is_empty() && has_doubt && !builder.fleet.has_samples() {
        walk.found = KeyRows::default();
        walk.add_row(path, &values);
    }
    walk.found
}

impl KeyWalk<'_> {
    /// The readers' limit on nesting bounds the recursion.
    fn compare(&mut self, path: &str, values: &[Option<&Value>]) {
        if let Some(first) = values[0]
            && values.iter().all(|value| *value == Some(first))
            && !self.builder.fleet.has_placeholder_in(first)
            && self
                .groups
                .iter()
                .all(|group| self.own_doubts(group, path).is_none_or(|doubts| doubts.is_empty()))
        {
            self.found.value_count += count_leaves(first);
            return;
        }
        // A value that differs by play or role is a map by their names. No path leads into that map, so it gets one row.
        if self.groups.iter().any(|group| group.depends_on.contains(Doubt::OF_SCOPE)) {
            return self.add_row(path, values);
        }
        let parts = aligned_parts(values);
        if parts.is_empty() || differs_beside_parts(values) {
            self.add_row(path, values);
        }
        for (name, inner) in parts {
            match name {
                PartName::Member(key, _) => self.compare_members(&name.after(path), &inner, key),
                _ => self.compare(&name.after(path), &inner),
            }
        }
    }

    /// Compares named members of lists. It drops the row of their `name_key`, if the other rows show which hosts have the member.
    fn compare_members(&mut self, path: &str, members: &[Option<&Value>], name_key: Key) {
        let first_row = self.found.rows.len();
        self.compare(path, members);
        let has_more = |member: &&Value| member.as_map().is_some_and(|map| map.len() > 1);
        if members.iter().flatten().all(has_more) {
            let name_path = PartName::Key(name_key).after(path);
            let mut rows = self.found.rows.split_off(first_row);
            rows.retain(|row| row.path != name_path);
            self.found.rows.extend(rows);
        }
    }

    fn add_row(&mut self, path: &str, values: &[Option<&Value>]) {
        let mut states = Vec::new();
        let mut provenances = Vec::new();
        for (group, value) in self.groups.iter().zip(values) {
            let state = match (value, &group.state) {
                (Some(value), _) => State::Value((*value).clone()),
                (None, State::Value(_)) => State::Missing,
                (None, undecided) => undecided.clone(),
            };
            provenances.push(self.provenance(group.hosts[0], &state));
            states.push(state);
        }
        let doubts_of = |group: &HostGroup| {
            self.own_doubts(group, path).unwrap_or_else(|| group.depends_on.clone())
        };
        let doubts: Vec<_> = self.groups.iter().map(doubts_of).collect();
        let looks = |group: usize| {
            let is_certain = doubts[group].is_empty();
            (&states[group], provenances[group].is_inherited, is_certain)
        };
        let cell_of_group = numbered((0..states.len()).map(looks));
        let hosts_of_cells = self.hosts_of_cells(&cell_of_group);

        // A value beside a secret is often a real password too, so one secret hides the plain values of its row.
        let has_secret = states.iter().any(State::has_secret);
        let mut cells: Vec<TableCell> = Vec::new();
        for (group, cell) in cell_of_group.iter().map(|cell| *cell as usize).enumerate() {
            let state = &states[group];
            if cell == cells.len() {
                cells.push(TableCell {
                    hosts: Arc::clone(&hosts_of_cells[cell]),
                    state: state.map(|value| self.to_show(value, has_secret)),
                    is_inherited: provenances[group].is_inherited,
                    has_unknown_part: state
                        .value()
                        .is_some_and(|value| self.builder.fleet.has_placeholder_in(value)),
                    // Samples have doubts about nearly all values, so flagging their cells would say nothing.
                    is_in_doubt: !doubts[group].is_empty() && !self.builder.fleet.has_samples(),
                    locations: BTreeSet::new(),
                    depends_on: BTreeSet::new(),
                });
            }
            for location in &provenances[group].locations {
                if !cells[cell].locations.contains(location) {
                    cells[cell].locations.insert(location.clone());
                }
            }
            cells[cell].depends_on.extend(doubts[group].iter().cloned());
        }
        cells.sort_by_key(|cell| (Reverse(cell.hosts.len()), cell.hosts[0]));

        let differs = states.iter().any(|state| *state != states[0]);
        self.found.value_count += 1;
        self.found.rows.push(TableRow { path: path.to_owned(), differs, cells });
    }

    /// Returns the doubts about one path. `None` means that the doubts about the group's whole key apply.
    fn own_doubts(&self, group: &HostGroup, path: &str) -> Option<BTreeSet<String>> {
        let fleet = self.builder.fleet;
        if group.depends_on.is_empty() || fleet.has_samples() {
            return None;
        }
        let key = LookupKey::parse_typed(path, fleet.dialect(), |_| false).ok()?;
        Some(fleet.depends_on(group.hosts[0], &key, None))
    }

    fn to_show(&self, value: &Value, is_beside_secret: bool) -> Value {
        if self.builder.options.reveals {
            return redacted_as(value, Marks::SENSITIVE, "(encrypted)");
        }
        // A list with a secret member still shows its other members.
        redacted(&hidden_if(is_beside_secret && !value.contains_marks(), value))
    }

    fn provenance(&mut self, host: HostId, state: &State) -> Rc<Provenance> {
        let own_files = self.own_files;
        let sources = self.builder.fleet.sources(host);
        let locate = || {
            let locations = state.locations(sources);
            let is_own = |location: &Location| own_files.contains(location.file.as_str());
            let is_inherited = !locations.is_empty() && !locations.iter().any(is_own);
            Rc::new(Provenance { locations, is_inherited })
        };
        match state.value() {
            // The members of a merged collection have origins of their own, so it cannot be cached by its origin.
            Some(value) if value.depth() > 0 => locate(),
            value => {
                let origin = value.map_or(Origin::NONE, Value::origin);
                Rc::clone(
                    self.provenances.entry((ptr::from_ref(sources), origin)).or_insert_with(locate),
                )
            }
        }
    }

    /// Returns the hosts of each cell, given the cell of each group.
    fn hosts_of_cells(&mut self, cell_of_group: &[u32]) -> Vec<Arc<[HostId]>> {
        if let Some(known) = self.hosts_of_cells.get(cell_of_group) {
            return known.clone();
        }
        let mut cell_of_host = vec![0; self.builder.table_of.len()];
        for (group, cell) in self.groups.iter().zip(cell_of_group) {
            for host in &group.hosts {
                cell_of_host[*host as usize] = *cell;
            }
        }
        let cells: Vec<_> = self.hosts.iter().map(|host| cell_of_host[*host as usize]).collect();
        let mut sets = gather(self.hosts, &cells);
        sets.sort_unstable_by_key(|hosts| cell_of_host[hosts[0] as usize]);
        let sets: Vec<_> = sets.iter().map(|hosts| self.builder.shared(hosts)).collect();
        self.hosts_of_cells.insert(cell_of_group.to_vec(), sets.clone());
        sets
    }
}

fn count_leaves(value: &Value) -> usize {
    parts_of(value).into_iter().map(|(_, part)| count_leaves(part)).sum::<usize>().max(1)
}

/// Lists the parts that any of the values has, each with what all of them have there.
///
/// There are none if the values differ in their kind.
fn aligned_parts<'v>(values: &[Option<&'v Value>]) -> Vec<(PartName<'v>, Values<'v>)> {
    let present = || values.iter().flatten();
    let are_maps = present().all(|value| value.as_map().is_some());
    let are_lists = present().all(|value| value.as_seq().is_some_and(|list| is_list_of_maps(list)));
    if !are_maps && !are_lists {
        return Vec::new();
    }
    let is_by_position = are_lists && !can_pair_by_name(values);

    let mut parts: Vec<(PartName<'v>, Values<'v>)> = Vec::new();
    let mut positions = HashMap::new();
    for (group, value) in values.iter().enumerate() {
        let own_parts = value.map_or_default(parts_of);
        for (position, (name, part)) in own_parts.into_iter().enumerate() {
            let name = if is_by_position { PartName::Position(position) } else { name };
            // Maps that have their parts in one order need no search.
            let is_in_order = parts.get(position).is_some_and(|(known, _)| *known == name);
            let at =
                if is_in_order { position } else { *positions.entry(name).or_insert(parts.len()) };
            if at == parts.len() {
                parts.push((name, vec![None; values.len()]));
            }
            parts[at].1[group] = Some(part);
        }
    }
    parts
}

/// Whether each member of some lists has a name, and that name selects no other member in any of them.
fn can_pair_by_name(lists: &[Option<&Value>]) -> bool {
    let lists = || lists.iter().flatten().filter_map(|value| value.as_seq());
    let mut key_of_name = HashMap::new();
    for list in lists() {
        let names = MemberNames::of(list);
        for (position, member) in list.iter().enumerate() {
            let Some(entry) = name_of(member) else { return false };
            let name = entry.value.as_str().unwrap_or_default();
            if names.positions(name) != [position]
                || *key_of_name.entry(name).or_insert(entry.key) != entry.key
            {
                return false;
            }
        }
    }
    // A path can also select a member by another of its strings. No name may select another member that way in any list.
    lists().all(|list| {
        let names = MemberNames::of(list);
        let is_label = |name: &str| {
            let selected = names.positions(name).first();
            selected.is_some_and(|position| name_text(&list[*position]) != Some(name))
        };
        let mut strings = list
            .iter()
            .filter_map(Value::as_map)
            .flatten()
            .filter_map(|entry| entry.value.as_str());
        !strings.any(|text| key_of_name.contains_key(text) && is_label(text))
    })
}

fn name_text(member: &Value) -> Option<&str> {
    name_of(member)?.value.as_str()
}

/// Whether the values differ in a way that the rows of their parts would not show.
///
/// An empty map has no parts, like a missing one. Two lists may have the same named members in another order.
fn differs_beside_parts(values: &[Option<&Value>]) -> bool {
    let is_empty = |value: &&Value| match value.as_map() {
        Some(map) => map.is_empty(),
        None => value.as_seq().is_some_and(|list| list.is_empty()),
    };
    if values.contains(&None) && values.iter().flatten().any(is_empty) {
        return true;
    }
    let mut order_by_names = HashMap::new();
    for list in values.iter().flatten().filter_map(|value| value.as_seq()) {
        let order: Vec<_> = list.iter().filter_map(name_text).collect();
        let names: BTreeSet<_> = order.iter().copied().collect();
        if *order_by_names.entry(names).or_insert_with(|| order.clone()) != order {
            return can_pair_by_name(values);
        }
    }
    false
}
