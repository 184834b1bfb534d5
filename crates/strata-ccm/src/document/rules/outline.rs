//! A document's keys and list elements in source order, used to find a comment's owner.

use strata_diagnostics::SourceFile;
use strata_value::{Key, Map, Seq, Value};

pub(super) type ItemId = usize;

/// A map entry or a list element.
#[derive(Debug)]
pub(super) struct Item {
    pub(super) at: usize,
    pub(super) parent: Option<ItemId>,
    /// `None` for a list element.
    pub(super) key: Option<Key>,
    /// Whether the item is inside `{}` or `[]`.
    pub(super) in_flow: bool,
    pub(super) is_list: bool,
}

/// Items sorted by byte offset.
pub(super) struct Outline<'f> {
    file: &'f SourceFile,
    items: Vec<Item>,
}

impl<'f> Outline<'f> {
    pub(super) fn of(root: &Value, file: &'f SourceFile) -> Self {
        let mut items = Self { file, items: Vec::new() };
        items.add_children(root, None, false);
        items
    }

    pub(super) fn get(&self, id: ItemId) -> &Item {
        &self.items[id]
    }

    /// Counts the items that start before `at`.
    pub(super) fn before(&self, at: usize) -> usize {
        self.items.partition_point(|item| item.at < at)
    }

    pub(super) fn len(&self) -> usize {
        self.items.len()
    }

    /// Returns the zero-based column of the key, or of an element's `-`.
    pub(super) fn column(&self, id: ItemId) -> usize {
        let item = &self.items[id];
        let line = self.line_start(item.at);
        let indent = &self.file.text()[line..item.at];
        match indent.rfind('-') {
            Some(dash) if item.key.is_none() => dash,
            _ => indent.len(),
        }
    }

    pub(super) fn line_start(&self, at: usize) -> usize {
        self.file.text()[..at].rfind('\n').map_or(0, |end| end + 1)
    }

    fn add_children(&mut self, value: &Value, parent: Option<ItemId>, in_flow: bool) {
        let Some(at) = self.offset(value.origin()) else { return };
        let in_flow = in_flow || matches!(self.file.text().as_bytes().get(at), Some(b'{' | b'['));
        if let Some(map) = value.as_map() {
            self.keys(map, parent, in_flow, at);
        } else if let Some(list) = value.as_seq() {
            self.elements(list, parent, in_flow, at);
        }
    }

    /// Skips entries from merge keys and aliases, which are written earlier in the file.
    fn keys(&mut self, map: &Map, parent: Option<ItemId>, in_flow: bool, start: usize) {
        for entry in map {
            let Some(at) = self.offset(entry.key_origin).filter(|at| *at >= start) else {
                continue;
            };
            let own = self.offset(entry.value.origin()).is_some_and(|value| value >= at);
            let is_list = own && entry.value.as_seq().is_some();
            let id = self.add(Item { at, parent, key: Some(entry.key), in_flow, is_list });
            if own {
                self.add_children(&entry.value, id, in_flow);
            }
        }
    }

    fn elements(&mut self, list: &Seq, parent: Option<ItemId>, in_flow: bool, start: usize) {
        for element in list {
            let Some(at) = self.offset(element.origin()).filter(|at| *at >= start) else {
                continue;
            };
            let is_list = element.as_seq().is_some();
            let id = self.add(Item { at, parent, key: None, in_flow, is_list });
            self.add_children(element, id, in_flow);
        }
    }

    fn add(&mut self, item: Item) -> Option<ItemId> {
        if self.items.last().is_some_and(|last| last.at > item.at) {
            return None;
        }
        self.items.push(item);
        Some(self.items.len() - 1)
    }

    fn offset(&self, origin: strata_value::Origin) -> Option<usize> {
        let address = origin.address()?;
        let at = address.checked_sub(self.file.base())? as usize;
        (at <= self.file.text().len()).then_some(at)
    }
}
