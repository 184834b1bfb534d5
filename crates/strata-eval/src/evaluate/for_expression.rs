//! `for` expressions (HCL spec, "`for` Expressions"; Go: `hclsyntax.ForExpr`).

use std::collections::HashMap;

use strata_value::{Entry, Key, Kind, Map, Marks, Seq, Type, Value, convert};

use super::Evaluation;
use super::collection::{entry, sorted};
use super::iterate::{Elements, Iterate, Unusable, len};
use crate::message;
use crate::program::{For, InstructionId};

impl Evaluation<'_> {
    pub(super) fn for_expression(&mut self, id: InstructionId, at: u32) -> Value {
        let each = *self.code.for_(at);
        let collection = self.value(each.collection);
        let (collection, marks) = collection.unmark();
        let span = self.code.span(each.collection);
        if collection.is_null() {
            let error = message::for_over_null(span);
            return self.fail_with_values(error, each.collection);
        }
        let elements = match Elements::of(&collection) {
            Ok(elements) => elements,
            Err(Unusable::Dynamic) => return Value::dynamic(),
            Err(Unusable::Scalar) => {
                let error = message::for_over_scalar(&collection, marks, span);
                return self.fail_with_values(error, each.collection);
            }
        };
        let outside = self.bind(&each, Value::dynamic(), Value::dynamic());
        let result = self.for_each(id, &each, &elements, marks);
        self.unbind(&each, outside);
        result
    }

    fn for_each(
        &mut self,
        id: InstructionId,
        each: &For,
        elements: &Elements,
        marks: Marks,
    ) -> Value {
        let Ok(condition_marks) = self.precheck_condition(each) else { return Value::dynamic() };
        match elements {
            Elements::Unknown => Value::dynamic().marked(marks | condition_marks),
            Elements::Known(elements) if each.key.is_some() => {
                self.for_object(id, each, elements, marks)
            }
            Elements::Known(elements) => self.for_tuple(id, each, elements, marks),
        }
    }

    /// Evaluates the condition with unknown loop variables. An error that does not depend on the
    /// element is then reported once, even for an empty collection.
    fn precheck_condition(&mut self, each: &For) -> Result<Marks, ()> {
        let Some(condition) = each.condition else { return Ok(Marks::NONE) };
        let before = self.errors.mark();
        let value = self.value(condition);
        let (value, marks) = value.unmark();
        let span = self.code.span(condition);
        if value.is_null() {
            let error = message::for_condition_null(span);
            self.fail_with_values(error, condition);
        } else if let Err(error) = convert(&value, &Type::Bool) {
            let error = message::for_condition_type(&value, marks, &error, span);
            self.fail_with_values(error, condition);
        }
        if self.errors.since(before) { Err(()) } else { Ok(marks) }
    }

    fn for_tuple(
        &mut self,
        id: InstructionId,
        each: &For,
        elements: &Value,
        marks: Marks,
    ) -> Value {
        let with_key = each.key_slot.is_some();
        let mut iterate = Iterate::over(elements, self.marks_of_items(marks));
        if each.condition.is_none() {
            if !self.spend_on_elements(len(elements) + 1, self.code.span(id)) {
                return Value::dynamic();
            }
            let values = Seq::of_exact((0..len(elements)).map(|_| {
                let (key, value) = iterate.next(with_key).unwrap_or((Value::NULL, Value::NULL));
                self.set(each, key, value);
                self.value(each.value)
            }));
            return self.check_collection(Value::tuple(values).marked(marks), id);
        }
        let mut values = Vec::new();
        let mut items = Progress { marks, known: true };
        while let Some((key, value)) = iterate.next(with_key) {
            self.set(each, key, value);
            if self.passes_condition(each, &mut items) {
                values.push(self.value(each.value));
                self.spend_on_elements(1, self.code.span(id));
            }
            if self.budget.steps == 0 {
                break;
            }
        }
        if !items.known {
            return Value::dynamic().marked(items.marks);
        }
        self.check_collection(Value::tuple(Seq::new(values)).marked(items.marks), id)
    }

    fn for_object(
        &mut self,
        id: InstructionId,
        each: &For,
        elements: &Value,
        marks: Marks,
    ) -> Value {
        let mut entries = ObjectBuilder::new(each.grouping);
        let mut items = Progress { marks, known: true };
        let mut iterate = Iterate::over(elements, self.marks_of_items(marks));
        while let Some((key, value)) = iterate.next(each.key_slot.is_some()) {
            if self.budget.steps == 0 {
                break;
            }
            self.set(each, key, value);
            if !self.passes_condition(each, &mut items) {
                continue;
            }
            let Some((key, key_marks)) = self.item_key(each, &mut items) else { continue };
            let value = self.value(each.value);
            // Each entry also takes a slot in the index of keys.
            self.spend_on_elements(2, self.code.span(id));
            if !entries.add(key, value) {
                let span = each.key.map_or(self.code.span(id), |key| self.code.span(key));
                // The keys of a secret collection are secret too.
                self.fail(message::for_duplicate_key(key, key_marks | items.marks, span));
            }
        }
        if !items.known {
            return Value::dynamic().marked(items.marks);
        }
        self.check_collection(Value::object(entries.finish()).marked(items.marks), id)
    }

    /// Returns `None` if the key is unknown or invalid.
    fn item_key(&mut self, each: &For, items: &mut Progress) -> Option<(Key, Marks)> {
        let node = each.key?;
        let key = self.value(node);
        let (key, key_marks) = key.unmark();
        if key.is_null() {
            if items.known {
                let error = message::for_key_null(self.code.span(node));
                self.fail_with_values(error, node);
            }
            items.known = false;
            return None;
        }
        items.marks |= key_marks;
        if let Kind::String(text) = key.kind() {
            self.spend_on_key(&key, self.code.span(node));
            return Some((Key::new(text), key_marks));
        }
        if !key.is_known() {
            items.known = false;
            return None;
        }
        match convert(&key, &Type::String) {
            Ok(text) => Some((Key::new(text.as_str().unwrap_or_default()), key_marks)),
            Err(error) => {
                if items.known {
                    let span = self.code.span(node);
                    let error = message::key_type(&key, key_marks, &error, span);
                    self.fail_with_values(error, node);
                }
                items.known = false;
                None
            }
        }
    }

    /// Evaluates the condition for the current element.
    fn passes_condition(&mut self, each: &For, items: &mut Progress) -> bool {
        let Some(condition) = each.condition else { return true };
        let value = self.value(condition);
        let (value, marks) = value.unmark();
        let span = self.code.span(condition);
        if value.is_null() {
            if items.known {
                let error = message::for_condition_null(span);
                self.fail_with_values(error, condition);
            }
            items.known = false;
            return false;
        }
        items.marks |= marks;
        if let Some(taken) = value.as_bool() {
            return taken;
        }
        // As in Go HCL, only the object form checks the type of an unknown condition.
        if value.is_known() || each.key.is_some() {
            match convert(&value, &Type::Bool) {
                Ok(value) if value.is_known() => return value.as_bool() == Some(true),
                Ok(_) => {}
                Err(error) => {
                    if items.known {
                        let error = message::for_condition_type(&value, marks, &error, span);
                        self.fail_with_values(error, condition);
                    }
                }
            }
        }
        items.known = false;
        false
    }

    /// Returns the marks that elements inherit from their collection.
    pub(super) fn marks_of_items(&self, marks: Marks) -> Marks {
        if marks.is_empty() || !self.scope.keeps_marks() { Marks::NONE } else { marks }
    }

    /// Sets the loop variables and returns their old values, which an outer iteration may still
    /// need.
    fn bind(&mut self, each: &For, key: Value, value: Value) -> (Value, Value) {
        let slot = |slot: Option<u32>| slot.map(|slot| slot as usize);
        let old_key = slot(each.key_slot)
            .map_or(Value::NULL, |slot| std::mem::replace(&mut self.locals[slot], key));
        let old_value = std::mem::replace(&mut self.locals[each.value_slot as usize], value);
        (old_key, old_value)
    }

    fn unbind(&mut self, each: &For, (key, value): (Value, Value)) {
        self.set(each, key, value);
    }

    fn set(&mut self, each: &For, key: Value, value: Value) {
        if let Some(slot) = each.key_slot {
            self.locals[slot as usize] = key;
        }
        self.locals[each.value_slot as usize] = value;
    }
}

/// The state accumulated over the elements so far.
struct Progress {
    /// The marks of the collection, the keys and the conditions.
    marks: Marks,
    /// Whether all keys and conditions are known.
    known: bool,
}

/// Builds the object that a `for` expression produces.
struct ObjectBuilder {
    entries: Vec<Entry>,
    indexes: HashMap<Key, usize>,
    groups: Option<Vec<Vec<Value>>>,
}

impl ObjectBuilder {
    fn new(grouping: bool) -> Self {
        let groups = grouping.then(Vec::new);
        Self { entries: Vec::new(), indexes: HashMap::new(), groups }
    }

    /// Returns false for a duplicate key, unless values are grouped.
    fn add(&mut self, key: Key, value: Value) -> bool {
        let index = *self.indexes.entry(key).or_insert(self.entries.len());
        let is_new = index == self.entries.len();
        if let Some(groups) = &mut self.groups {
            if is_new {
                self.entries.push(entry(key, Value::NULL));
                groups.push(Vec::new());
            }
            groups[index].push(value);
            return true;
        }
        if is_new {
            self.entries.push(entry(key, value));
        }
        is_new
    }

    fn finish(mut self) -> Map {
        for (entry, group) in self.entries.iter_mut().zip(self.groups.into_iter().flatten()) {
            entry.value = Value::tuple(group);
        }
        sorted(self.entries)
    }
}
