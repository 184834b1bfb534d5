//! Turns the maps of Spring and ASP.NET into flat properties, and merges properties into maps again.
//!
//! A property can have both a value and others below it, which a map cannot express. Then those below keep their
//! dots, and become its neighbors:
//!
//! ```text
//! level.org = INFO              level:
//! level.org.acme = DEBUG          org: INFO
//!                                 org.acme: DEBUG
//! ```

use hashbrown::HashMap;
use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use super::Convention;

/// A scalar or an empty collection, with its whole name.
#[derive(Clone)]
pub(super) struct Property {
    pub path: Vec<NamePart>,
    pub value: Value,
}

#[derive(Clone)]
pub(super) struct NamePart {
    pub name: String,
    /// Whether it is written as a position in a list.
    pub is_index: bool,
    pub origin: Origin,
}

impl Property {
    /// Returns the rest of the name, if it starts with `start`. Those names must be [uniform](Convention::uniform) for Spring.
    pub(super) fn below(&self, start: &[&str]) -> Option<&[NamePart]> {
        let (own, rest) = self.path.split_at_checked(start.len())?;
        let mut pairs = own.iter().zip(start);
        pairs.all(|(part, name)| Convention::Spring.uniform(&part.name) == *name).then_some(rest)
    }
}

/// Splits a key such as `a.b[0]` for Spring, or `a:b` for ASP.NET.
pub(super) fn split_key(key: &str, origin: Origin, convention: Convention) -> Vec<NamePart> {
    let part = |name: &str, is_index| NamePart { name: name.to_owned(), is_index, origin };
    if convention != Convention::Spring {
        return key.split(':').map(|name| part(name, is_number(name))).collect();
    }
    let mut parts = Vec::new();
    let mut rest = key;
    while !rest.is_empty() {
        if let Some((name, after)) = rest.strip_prefix('[').and_then(|text| text.split_once(']')) {
            parts.push(part(name, is_number(name)));
            rest = after;
        } else if let Some(after) = rest.strip_prefix('.') {
            rest = after;
        } else {
            let next = rest.match_indices(['.', '[']).find(|(at, _)| *at > 0);
            let (name, after) = rest.split_at(next.map_or(rest.len(), |(at, _)| at));
            parts.push(part(name, false));
            rest = after;
        }
    }
    if parts.is_empty() {
        parts.push(part(key, false));
    }
    parts
}

fn is_number(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_digit())
}

/// Lists the properties of a map, in the order of its file.
pub(super) fn flatten(values: &Map, convention: Convention) -> Vec<Property> {
    let mut properties = Vec::new();
    for entry in values {
        let path = split_key(&entry.key.to_string(), entry.key_origin, convention);
        flatten_into(&mut properties, path, &entry.value, convention);
    }
    properties
}

/// Adds the properties of a value below `path`. The readers limit the depth of values, and so the recursion.
fn flatten_into(
    properties: &mut Vec<Property>,
    path: Vec<NamePart>,
    value: &Value,
    convention: Convention,
) {
    if let Kind::Tuple(repeated) = value.kind() {
        // ASP.NET's JSON has written this key several times.
        for one in repeated {
            flatten_into(properties, path.clone(), one, convention);
        }
    } else if let Some(map) = value.as_map().filter(|map| !map.is_empty()) {
        for entry in map {
            let more = split_key(&entry.key.to_string(), entry.key_origin, convention);
            flatten_into(properties, [&path[..], &more].concat(), &entry.value, convention);
        }
    } else if let Some(list) = value.as_seq().filter(|list| !list.is_empty()) {
        for (index, element) in list.iter().enumerate() {
            let part =
                NamePart { name: index.to_string(), is_index: true, origin: element.origin() };
            flatten_into(properties, [&path[..], &[part]].concat(), element, convention);
        }
    } else {
        properties.push(Property { path, value: value.clone() });
    }
}

/// The first spelling of each name among all layers, so that the layers agree on their keys.
#[derive(Default)]
pub(super) struct FirstSpellings {
    /// The spelling of each name. The key is the name of the convention, followed by the uniform names that lead to that name.
    first: HashMap<Vec<String>, String>,
}

impl FirstSpellings {
    /// Gives the first `depth` names of each property their first spelling.
    pub(super) fn unify(
        &mut self,
        properties: &[Property],
        convention: Convention,
        depth: usize,
    ) -> Vec<Property> {
        let mut unified = properties.to_vec();
        for property in &mut unified {
            let mut path = vec![convention.name().to_owned()];
            for part in property.path.iter_mut().take(depth) {
                path.push(convention.uniform(&part.name));
                let first = self.first.entry(path.clone()).or_insert_with(|| part.name.clone());
                part.name.clone_from(first);
            }
        }
        unified
    }
}

/// Merges the properties of some layers, lowest first.
///
/// In ASP.NET each property wins by itself, so lists merge by index. Spring takes a list from one layer.
pub(super) fn merge(layers: &[Vec<Property>], convention: Convention) -> Map {
    let mut root = Node::default();
    for (layer, properties) in layers.iter().enumerate() {
        if convention == Convention::Spring {
            for property in properties {
                root.drop_list_replaced_by(property);
            }
        }
        for property in properties {
            root.insert(property, layer, convention);
        }
    }
    Map::new(root.entries("", convention))
}

/// One name in the tree of the merged properties.
#[derive(Default)]
struct Node {
    /// The spelling of the lowest layer.
    name: String,
    is_index: bool,
    /// Where the highest layer first has its key.
    origin: Origin,
    /// The position of that layer.
    layer: Option<usize>,
    value: Option<Value>,
    children: Vec<Node>,
    /// The position of each child, by its uniform name.
    positions: HashMap<String, usize>,
}

impl Node {
    fn insert(&mut self, property: &Property, layer: usize, convention: Convention) {
        let mut node = self;
        for part in &property.path {
            let uniform = convention.uniform(&part.name);
            let position = *node.positions.entry(uniform).or_insert(node.children.len());
            if position == node.children.len() {
                node.children.push(Self { name: part.name.clone(), ..Self::default() });
            }
            node = &mut node.children[position];
            node.is_index |= part.is_index;
            if node.layer != Some(layer) {
                node.layer = Some(layer);
                node.origin = part.origin;
            }
        }
        node.value = Some(property.value.clone());
    }

    /// Removes the list of a lower layer, if the property starts it again.
    ///
    /// Spring reads a list from elements such as `hosts[0]`, or from one string such as `hosts=a,b`. Either form replaces both.
    fn drop_list_replaced_by(&mut self, property: &Property) {
        let mut node = self;
        for part in &property.path {
            if part.is_index && part.name == "0" {
                node.value = None;
                return node.drop_elements();
            }
            let Some(&position) = node.positions.get(&Convention::Spring.uniform(&part.name))
            else {
                return;
            };
            node = &mut node.children[position];
        }
        node.drop_elements();
    }

    fn drop_elements(&mut self) {
        // Without the index 0 or 1, the children may be those of a map such as `pages[404]`.
        let mut starts = ["0", "1"].into_iter().filter_map(|index| self.positions.get(index));
        if starts.any(|position| self.children[*position].is_index) {
            self.children.clear();
            self.positions.clear();
        }
    }

    /// Returns its value, unless that is empty and only holds the place of the children.
    fn own_value(&self) -> Option<&Value> {
        let value = self.value.as_ref()?;
        let is_empty = value.marks().is_empty()
            && (value.is_null()
                || value.as_str() == Some("")
                || value.as_map().is_some()
                || value.as_seq().is_some());
        (self.children.is_empty() || !is_empty).then_some(value)
    }

    /// Converts the children to the entries of a map, whose keys start with `prefix`.
    fn entries(&self, prefix: &str, convention: Convention) -> Vec<Entry> {
        let separator = if convention == Convention::Spring { '.' } else { ':' };
        let mut entries = Vec::new();
        for child in &self.children {
            let name = format!("{prefix}{}", child.name);
            let value = child.to_value(convention);
            entries.push(Entry { key: Key::new(&name), key_origin: child.origin, value });
            if child.own_value().is_some() {
                entries.extend(child.entries(&format!("{name}{separator}"), convention));
            }
        }
        entries
    }

    fn to_value(&self, convention: Convention) -> Value {
        if let Some(value) = self.own_value() {
            return value.clone();
        }
        let collection = match self.elements() {
            Some(nodes) => {
                Value::list(nodes.iter().map(|node| node.to_value(convention)).collect::<Vec<_>>())
            }
            None => Value::map(self.entries("", convention)),
        };
        collection.at(self.origin)
    }

    /// Returns the children in order, if they are the elements of a list without gaps.
    fn elements(&self) -> Option<Vec<&Self>> {
        let mut elements = Vec::new();
        for index in 0..self.children.len() {
            let child = &self.children[*self.positions.get(&index.to_string())?];
            let needs_neighbors = child.own_value().is_some() && !child.children.is_empty();
            if !child.is_index || needs_neighbors {
                return None;
            }
            elements.push(child);
        }
        Some(elements)
    }
}
