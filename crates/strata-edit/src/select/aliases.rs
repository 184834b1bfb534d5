//! Follows the aliases and merge keys of YAML.

use std::collections::{BTreeMap, HashMap, HashSet};

use super::outline::{Form, Outline};

impl Outline {
    /// Returns the node that an alias stands for, and any other node itself.
    pub(super) fn resolved(&self, id: usize) -> usize {
        self.nodes[id].alias_of.unwrap_or(id)
    }

    /// Whether some alias is inside the node that it stands for.
    pub(super) fn has_loop(&self) -> bool {
        self.nodes.iter().any(|node| {
            let is_around = |anchor: usize, at| self.nodes[anchor].range.contains(at);
            node.alias_of.is_some_and(|anchor| is_around(anchor, &node.value.start))
                || node.key_alias_of.is_some_and(|anchor| is_around(anchor, &node.key.start))
        })
    }

    /// Counts the keys that an alias gives to a map that has them already.
    pub(super) fn repeated_aliased_keys(&self) -> usize {
        let mut count = 0;
        for ((map, name), entries) in self.aliased_keys() {
            count += entries.len() + self.children_named(*map, name).len() - 1;
        }
        count
    }

    /// Whether a map merges another, or another merges it.
    pub(super) fn is_in_merge(&self, map: usize) -> bool {
        !self.children_named(map, "<<").is_empty() || self.mergers().contains_key(&map)
    }

    /// Whether a map gets a key through `<<`.
    pub(super) fn is_merged_into(&self, map: usize, name: &str) -> bool {
        self.merged_maps(map).into_iter().any(|id| self.has_key(id, name))
    }

    /// Finds the entry that a map gets through `<<`.
    pub(super) fn inherited(&self, map: usize, name: &str) -> Option<usize> {
        let mut maps = self.merged_maps(map).into_iter();
        maps.find_map(|id| self.children_named(id, name).last().copied())
    }

    /// Finds the entry, at or around a node, that a later `<<` replaces in Ruby's reader.
    pub(super) fn overridden_around(&self, mut id: usize) -> Option<usize> {
        while id != 0 {
            let node = &self.nodes[id];
            let merges = self.children_named(node.parent, "<<");
            let mut later =
                self.maps_of(&merges[merges.partition_point(|merge| *merge <= id)..]).into_iter();
            if let [name] = &node.names[..]
                && name != "<<"
                && later.any(|map| self.has_key(map, name))
            {
                return Some(id);
            }
            id = node.parent;
        }
        None
    }

    /// Whether a new key in a map could replace one that another map has, because that merges this one.
    ///
    /// A key of its own wins in every reader only if it comes after its `<<`.
    pub(super) fn would_hide_elsewhere(&self, map: usize, name: &str) -> bool {
        self.mergers().get(&map).into_iter().flatten().any(|merger| {
            match self.children_named(*merger, name).last() {
                Some(own) => self.children_named(*merger, "<<").last() > Some(own),
                None => self.has_key(*merger, name) || self.is_merged_into(*merger, name),
            }
        })
    }

    /// Whether replacing a node would take away other values of the maps that merge it. A list of merges
    /// is ignored as a whole unless each of its elements is a map.
    pub(super) fn would_break_merge(&self, id: usize, new: &Self) -> bool {
        let root = &new.nodes[0];
        let mut names = root.children.iter().filter_map(|child| new.nodes[*child].names.first());
        self.mergers().contains_key(&id)
            && (matches!(root.form, Form::Scalar(_) | Form::List(_))
                || names.any(|name| {
                    self.children_named(id, name).is_empty() && self.would_hide_elsewhere(id, name)
                }))
    }

    /// Whether a map has a key of its own, which may be written as an alias.
    fn has_key(&self, map: usize, name: &str) -> bool {
        !self.children_named(map, name).is_empty()
            || self.aliased_keys().contains_key(&(map, name.to_owned()))
    }

    fn aliased_keys(&self) -> &BTreeMap<(usize, String), Vec<usize>> {
        self.aliased_keys.get_or_init(|| {
            let mut keys: BTreeMap<_, Vec<_>> = BTreeMap::new();
            for (id, node) in self.nodes.iter().enumerate() {
                if let Some(name) = self.aliased_key(id) {
                    keys.entry((node.parent, name.to_owned())).or_default().push(id);
                }
            }
            keys
        })
    }

    fn mergers(&self) -> &HashMap<usize, Vec<usize>> {
        self.mergers.get_or_init(|| self.find_mergers())
    }

    /// Lists the maps that merge each map.
    fn find_mergers(&self) -> HashMap<usize, Vec<usize>> {
        let mut mergers: HashMap<_, Vec<_>> = HashMap::new();
        for id in 0..self.nodes.len() {
            for merged in self.merged_maps(id) {
                mergers.entry(merged).or_default().push(id);
            }
        }
        mergers
    }

    /// Lists the maps that a map merges, directly or through their own merges.
    fn merged_maps(&self, map: usize) -> Vec<usize> {
        self.maps_of(self.children_named(map, "<<"))
    }

    fn maps_of(&self, merges: &[usize]) -> Vec<usize> {
        let mut maps = Vec::new();
        if !self.is_yaml() {
            return maps;
        }
        let mut seen = HashSet::new();
        let mut pending = merges.to_vec();
        while let Some(id) = pending.pop().map(|id| self.resolved(id)) {
            match self.nodes[id].form {
                _ if self.tree.is_some() || !seen.insert(id) => {}
                Form::List(_) => pending.extend(&self.nodes[id].children),
                _ => {
                    maps.push(id);
                    pending.extend(self.children_named(id, "<<"));
                }
            }
        }
        maps
    }
}
