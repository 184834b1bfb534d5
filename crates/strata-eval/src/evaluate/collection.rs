//! Tuples and objects (HCL spec, "Collection Values").

use strata_value::{Entry, Key, Kind, Map, Marks, Origin, Seq, Type, Value, convert};

use super::Evaluation;
use crate::message;
use crate::program::{InstructionId, List, Pairs};

impl Evaluation<'_> {
    pub(super) fn tuple(&mut self, id: InstructionId, elements: List) -> Value {
        let code = self.code;
        let elements = code.list(elements);
        if !self.spend_on_elements(elements.len() + 1, code.span(id)) {
            return Value::dynamic();
        }
        let values = Seq::of_exact(elements.iter().map(|element| self.value(*element)));
        self.check_collection(Value::tuple(values), id)
    }

    /// The last duplicate key wins. An unknown key makes the object's type unknown.
    pub(super) fn object(&mut self, id: InstructionId, pairs: Pairs) -> Value {
        let code = self.code;
        if !self.spend_on_elements(code.pairs(pairs).len() + 2, code.span(id)) {
            return Value::dynamic();
        }
        let mut entries = Vec::with_capacity(code.pairs(pairs).len());
        let (mut marks, mut known) = (Marks::NONE, true);
        for (key, value) in code.pairs(pairs) {
            let before = self.errors.mark();
            let name = self.value(key);
            let failed = self.errors.since(before);
            let content = self.value(value);
            if failed {
                known = false;
                continue;
            }
            let (name, name_marks) = name.unmark();
            if name.is_null() {
                self.fail(message::null_key(code.span(value), code.span(key)));
                known = false;
                continue;
            }
            marks |= name_marks;
            match self.key_of(&name, name_marks, key) {
                Some(key) => entries.push(entry(key, content)),
                None => known = false,
            }
        }
        if !known {
            return Value::dynamic();
        }
        self.check_collection(Value::object(sorted(entries)).marked(marks), id)
    }

    /// In JSON, property names are templates and duplicates are errors.
    pub(super) fn json_object(&mut self, id: InstructionId, pairs: Pairs) -> Value {
        let code = self.code;
        let mut entries: Vec<Entry> = Vec::with_capacity(code.pairs(pairs).len());
        let mut seen = std::collections::HashMap::new();
        let (mut marks, mut known) = (Marks::NONE, true);
        for (key, value) in code.pairs(pairs) {
            let name = self.value(key);
            let content = self.value(value);
            let (name, name_marks) = name.unmark();
            if name.is_null() {
                self.fail(message::null_key(code.span(key), code.span(key)));
                continue;
            }
            marks |= name_marks;
            let Some(name) = self.key_of(&name, name_marks, key) else {
                known = false;
                continue;
            };
            if let Some(first) = seen.insert(name, key) {
                let places = (code.span(first), code.span(key));
                self.fail(message::duplicate_property(name, name_marks, places));
                continue;
            }
            entries.push(entry(name, content));
        }
        if !known {
            return Value::dynamic();
        }
        self.check_collection(Value::object(sorted(entries)).marked(marks), id)
    }

    /// Returns `None` if the key is unknown or cannot be converted to a string.
    fn key_of(&mut self, name: &Value, marks: Marks, at: InstructionId) -> Option<Key> {
        if let Kind::String(text) = name.kind() {
            self.spend_on_key(name, self.code.span(at));
            return Some(Key::new(text));
        }
        match convert(name, &Type::String) {
            Ok(text) => text.as_str().map(Key::new),
            Err(error) => {
                self.fail(message::key_type(name, marks, &error, self.code.span(at)));
                None
            }
        }
    }
}

pub(super) fn entry(key: Key, value: Value) -> Entry {
    Entry { key, key_origin: Origin::NONE, value }
}

/// Sorts entries by key and removes duplicates.
pub(super) fn sorted(mut entries: Vec<Entry>) -> Map {
    if !entries.is_sorted_by(|a, b| a.key.cmp_text(b.key).is_lt()) {
        // The sort must be stable for the last duplicate to win.
        entries.sort_by(|a, b| a.key.cmp_text(b.key));
    }
    Map::new(entries)
}
