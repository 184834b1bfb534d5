//! Finds the anchors of YAML by name, also those that belong to keys.
//!
//! A key is not a node of an [`Outline`], but it can have an anchor, be an alias, or contain either:
//!
//! ```yaml
//! &zone north: 1
//! racks: {*zone : 12, [*zone, spare]: 2}
//! ```
//!
//! The parser links an alias to the anchor of a value. For the other forms, this module reads the names
//! from the text. An alias means the last anchor of its name that comes before it in its document.

use std::collections::HashMap;

use super::outline::{Form, Node, Outline};

/// The part of a node that has an anchor.
#[derive(Clone, Copy, Debug)]
pub(super) enum Anchor {
    Key(usize),
    Value(usize),
}

impl Anchor {
    const fn node(self) -> usize {
        match self {
            Self::Key(id) | Self::Value(id) => id,
        }
    }
}

impl Outline {
    /// Finds what an alias of this name would mean at an offset, in the document of the node `place`.
    pub(super) fn anchor_before(&self, name: &str, place: usize, offset: usize) -> Option<Anchor> {
        let anchors = self.anchors.get_or_init(|| self.find_anchors()).get(name)?;
        let count = anchors.partition_point(|it| self.nodes[it.node()].range.start < offset);
        let last = *anchors[..count].last()?;
        (self.document_of(last.node()) == self.document_of(place)).then_some(last)
    }

    /// Returns the name in a value that is an alias.
    pub(super) fn alias_name(&self, id: usize) -> Option<&str> {
        let node = &self.nodes[id];
        if !self.is_yaml() || node.form != Form::Opaque {
            return None;
        }
        self.text()[node.value.clone()].strip_prefix('*')
    }

    pub(super) fn has_alias_as_key(&self, id: usize) -> bool {
        let key = &self.text()[self.nodes[id].key.clone()];
        self.is_yaml() && key.starts_with('*') && !key.contains(char::is_whitespace)
    }

    /// Lists what each alias in a node's key stands for. `None` is an alias without an anchor.
    pub(super) fn aliases_in_key(&self, id: usize) -> Vec<Option<Anchor>> {
        let node = &self.nodes[id];
        if let Some(value) = node.key_alias_of {
            return vec![Some(Anchor::Value(value))];
        }
        let names = names_after('*', self.key_syntax(node));
        names.map(|name| self.anchor_before(name, id, node.range.start)).collect()
    }

    /// Lists the nodes whose key is or contains an alias without an anchor.
    pub(super) fn unresolved_keys(&self) -> impl Iterator<Item = usize> {
        (0..self.nodes.len()).filter(|id| self.aliases_in_key(*id).iter().any(Option::is_none))
    }

    /// Returns the name that a reader sees for a key that is an alias of a scalar.
    pub(super) fn aliased_key(&self, id: usize) -> Option<&str> {
        if !self.has_alias_as_key(id) {
            return None;
        }
        match self.aliases_in_key(id).pop()?? {
            Anchor::Key(entry) => self.nodes[entry].names.first().map(String::as_str),
            Anchor::Value(value) => {
                let node = &self.nodes[value];
                let Form::Scalar(scalar) = &node.form else { return None };
                Some(scalar.as_str().unwrap_or(&self.text()[node.value.clone()]))
            }
        }
    }

    /// Returns a key as it is written, with its anchor and its tag.
    pub(super) fn written_key(&self, id: usize) -> &str {
        let node = &self.nodes[id];
        let before = self.text().get(node.range.start..node.key.start).unwrap_or_default();
        let properties = before.trim_start_matches(['?', ' ']);
        let length = if properties.starts_with(['&', '!']) { properties.len() } else { 0 };
        &self.text()[node.key.start - length..node.key.end]
    }

    /// Returns the part of a key in which `&` and `*` are syntax, which leaves out the text of a scalar.
    fn key_syntax(&self, node: &Node) -> &str {
        if !self.is_yaml() {
            return "";
        }
        let key = &self.text()[node.key.clone()];
        // Only after `?` can a key be a collection without brackets.
        let is_explicit = self.text()[node.range.start..].starts_with('?');
        let may_have_names = is_explicit || key.starts_with(['*', '[', '{']);
        let end = if may_have_names { node.key.end } else { node.key.start };
        self.text().get(node.range.start..end).unwrap_or_default()
    }

    fn find_anchors(&self) -> HashMap<String, Vec<Anchor>> {
        let mut anchors: HashMap<String, Vec<Anchor>> = HashMap::new();
        for (id, node) in self.nodes.iter().enumerate() {
            for name in names_after('&', self.key_syntax(node)) {
                anchors.entry(name.to_owned()).or_default().push(Anchor::Key(id));
            }
            // An omitted value has its position before its properties.
            let end =
                if node.value.is_empty() { self.properties_end(node) } else { node.value.start };
            for name in names_after('&', self.text().get(node.head_end..end).unwrap_or_default()) {
                anchors.entry(name.to_owned()).or_default().push(Anchor::Value(id));
            }
        }
        anchors
    }
}

/// Lists the words that start with a sign, without that sign. It skips comments.
fn names_after(sign: char, text: &str) -> impl Iterator<Item = &str> {
    const SEPARATORS: [char; 7] = [' ', '\t', ',', '[', ']', '{', '}'];
    text.lines()
        .flat_map(|line| line.split(SEPARATORS).take_while(|word| !word.starts_with('#')))
        .filter_map(move |word| word.strip_prefix(sign))
}
