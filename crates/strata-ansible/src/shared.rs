//! [`SharedChanges`]: the differences that one host's templates and tasks can see of the other hosts.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::{HashMap, HashSet};
use strata_value::{Key, Value};

use crate::jinja::{Mentions, PeerUse};
use crate::names::words;
use crate::project::{Fleet, Project};

/// The variables that list the hosts of the running play.
pub(crate) const HOSTS_OF_PLAY: [&str; 4] =
    ["ansible_play_hosts", "ansible_play_hosts_all", "ansible_play_batch", "play_hosts"];

/// What differs for any host of an inventory, and so for a template that reads `hostvars` or `groups`.
#[derive(Default)]
pub struct SharedChanges {
    /// The variables that differ, and the facts that tasks may now set differently.
    pub(crate) keys: BTreeSet<String>,
    /// The groups whose hosts differ.
    pub(crate) groups: BTreeSet<String>,
    /// The positions of the new plays whose hosts differ.
    pub(crate) plays: BTreeSet<usize>,
}

impl SharedChanges {
    /// Whether nothing differs.
    pub fn is_empty(&self) -> bool {
        self.groups.is_empty() && self.keys.is_empty() && self.plays.is_empty()
    }

    /// Names something that differs, and that a template may read.
    pub(crate) fn input_of(&self, mentions: &Mentions) -> Option<String> {
        if let Some(group) = mentions.groups.intersection(&self.groups).next() {
            return Some(format!("groups.{group}"));
        }
        let reads_any_group = mentions.variables.contains("groups")
            || mentions.words.iter().any(|word| word.ends_with("inventory_hostnames"));
        if reads_any_group && !self.groups.is_empty() {
            return Some("groups".to_owned());
        }

        let named = || self.keys.iter().find(|key| may_be_named(key, mentions));
        let key = match mentions.of_peers {
            PeerUse::Nothing => None,
            PeerUse::Named => named(),
            PeerUse::All => named().or(self.keys.first()),
        };
        if key.is_some() || self.plays.is_empty() {
            return key.cloned();
        }
        HOSTS_OF_PLAY.into_iter().find(|name| mentions.variables.contains(*name)).map(str::to_owned)
    }
}

/// Whether a template may take a variable from `hostvars` or `vars`. A word such as `port_` may start a computed name.
pub(crate) fn may_be_named(key: &str, mentions: &Mentions) -> bool {
    mentions.words.iter().any(|word| word == key || word.ends_with('_') && key.starts_with(word))
}

impl Project {
    /// Compares an inventory with that of the `new` state. `keys` are the variables that differ for any of its hosts.
    pub fn shared_changes(
        &self,
        new: &Self,
        inventory: &str,
        keys: BTreeSet<String>,
    ) -> SharedChanges {
        let mut shared = SharedChanges { keys, ..SharedChanges::default() };
        let old_groups = self.members_of_groups(inventory);
        let new_groups = new.members_of_groups(inventory);
        for group in old_groups.keys().chain(new_groups.keys()) {
            if old_groups.get(group) != new_groups.get(group) {
                shared.groups.insert((*group).to_owned());
                shared.keys.insert("group_names".to_owned());
            }
        }

        let old_plays: HashSet<_> = self.members_of_plays(inventory).into_iter().collect();
        for (position, play) in new.members_of_plays(inventory).iter().enumerate() {
            if !old_plays.contains(play) {
                shared.plays.insert(position);
            }
        }
        self.add_changed_facts(new, &mut shared.keys);
        shared
    }

    /// Adds the facts whose tasks differ in the `new` state, or name one of the `keys`.
    fn add_changed_facts(&self, new: &Self, keys: &mut BTreeSet<String>) {
        let old_facts = self.facts();
        let new_facts = new.facts();
        for (name, _) in old_facts.symmetric_difference(&new_facts) {
            keys.insert(name.to_string());
        }
        // One fact may be made of another: a new `port` changes `address`, and so `url`.
        // Each word leaves the index when it is followed, so a cycle ends.
        let mut facts_by_word: HashMap<&str, Vec<Key>> = HashMap::new();
        for (name, task) in new_facts {
            for (_, leaf) in task.leaves() {
                for word in words(leaf.as_str().unwrap_or_default()) {
                    facts_by_word.entry(word).or_default().push(*name);
                }
            }
        }
        let mut pending: Vec<_> = keys.iter().cloned().collect();
        while let Some(key) = pending.pop() {
            for name in facts_by_word.remove(key.as_str()).unwrap_or_default() {
                keys.insert(name.to_string());
                pending.push(name.to_string());
            }
        }
    }

    fn facts(&self) -> HashSet<&(Key, Value)> {
        self.plays.all.iter().flat_map(|play| &play.effects.facts).collect()
    }

    /// For each group, the names of its hosts.
    fn members_of_groups(&self, inventory: &str) -> BTreeMap<&str, Vec<&str>> {
        let mut members = BTreeMap::new();
        let Some(fleet) = self.fleet_named(inventory) else { return members };
        for group in fleet.inventory.groups.iter().filter(|group| !group.hosts.is_empty()) {
            let names = group.hosts.iter().map(|id| fleet.entry_of(*id).0);
            members.insert(group.name.as_str(), names.collect());
        }
        members
    }

    /// For each play, its file, its pattern, and the names of its hosts.
    fn members_of_plays(&self, inventory: &str) -> Vec<(&str, &Value, Vec<&str>)> {
        let mut members = Vec::new();
        let Some(fleet) = self.fleet_named(inventory) else { return members };
        for (play, placement) in self.plays.all.iter().zip(&fleet.placements) {
            let names = placement.hosts.iter().flatten().map(|id| fleet.entry_of(*id).0);
            members.push((play.file.as_str(), &play.pattern, names.collect()));
        }
        members
    }

    /// A project's only inventory may have had any name.
    fn fleet_named(&self, inventory: &str) -> Option<&Fleet> {
        self.fleets.iter().find(|fleet| fleet.name == inventory || self.fleets.len() == 1)
    }
}
