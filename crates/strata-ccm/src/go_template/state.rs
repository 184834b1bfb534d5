//! The limits, marks and dictionaries that a template shares with its partials.
//!
//! Sprig's `set` changes a dictionary for everyone who holds it, but a [`Value`] never changes. So
//! `dict` stores its map here, and returns a capsule with the index. [`State::open`] exchanges that
//! handle for the current map.

use std::cell::{Cell, RefCell};

use strata_value::{Capsule, CapsuleData, Kind, Map, Marks, Value};

use super::Result;
use crate::jet::Limits;

const HANDLE: &str = "dictionary";
const BYTES_PER_STEP: usize = 64;

#[derive(Default)]
pub(crate) struct State {
    limits: Limits,
    steps: Cell<u64>,
    depth: Cell<u32>,
    /// The marks of every value that was printed or branched on.
    marks: Cell<Marks>,
    dictionaries: RefCell<Vec<Value>>,
}

impl State {
    pub(super) fn marks(&self) -> Marks {
        self.marks.get()
    }

    /// Records that the output depends on a value with these marks.
    pub(crate) fn mark_output(&self, marks: Marks) {
        self.marks.set(self.marks() | marks);
    }

    pub(super) fn spend(&self, steps: usize) -> Result<()> {
        self.steps.set(self.steps.get().saturating_add(steps as u64));
        if self.steps.get() > self.limits.steps {
            return Err(format!("the template takes more than {} steps", self.limits.steps));
        }
        Ok(())
    }

    pub(super) fn check_length(&self, bytes: usize) -> Result<()> {
        let limit = self.limits.output;
        if bytes > limit {
            return Err(format!("the template produces a string longer than {limit} bytes"));
        }
        Ok(())
    }

    /// Charges for reading or making a string, which must fit the output limit.
    pub(super) fn spend_bytes(&self, bytes: usize) -> Result<()> {
        self.check_length(bytes)?;
        self.spend(bytes / BYTES_PER_STEP)
    }

    /// Starts a level of recursion. No template can catch an error, so only success must `leave`.
    pub(super) fn enter(&self) -> Result<()> {
        self.depth.set(self.depth.get() + 1);
        if self.depth.get() > self.limits.depth {
            return Err(format!("rendering is nested more than {} levels deep", self.limits.depth));
        }
        self.spend(1)
    }

    pub(super) fn leave(&self) {
        self.depth.set(self.depth.get() - 1);
    }

    /// Returns the handle of a new dictionary.
    pub(super) fn dictionary(&self, map: Map) -> Value {
        let mut dictionaries = self.dictionaries.borrow_mut();
        let data = CapsuleData::Bytes(dictionaries.len().to_le_bytes().into());
        dictionaries.push(Value::map(map));
        Value::capsule(Capsule { type_name: HANDLE, data })
    }

    /// Replaces the content of a dictionary. Returns `false` if the value is not a handle.
    pub(super) fn replace(&self, handle: &Value, content: Value) -> bool {
        let Some(index) = index_of(&handle.unmark().0) else { return false };
        // A secret may have chosen the dictionary, which the unchanged ones would reveal.
        self.mark_output(handle.marks());
        self.dictionaries.borrow_mut()[index] = content;
        true
    }

    /// Splits off a value's own marks, and exchanges a handle for its map.
    pub(super) fn open(&self, value: &Value) -> (Value, Marks) {
        let (value, marks) = value.unmark();
        match index_of(&value) {
            Some(index) => self.dictionaries.borrow()[index].clone().marked(marks).unmark(),
            None => (value, marks),
        }
    }

    /// Opens a value at every depth, and charges for its size. A dictionary that contains itself
    /// exceeds the depth limit.
    pub(super) fn open_deep(&self, value: &Value) -> Result<(Value, Marks)> {
        let (value, mut marks) = self.open(value);
        if let Some(text) = value.as_str() {
            self.spend_bytes(text.len())?;
        }
        self.enter()?;
        let mut open = |element: &Value| -> Result<Value> {
            let (element, own) = self.open_deep(element)?;
            marks |= own;
            Ok(element)
        };
        let opened = if let Some(list) = value.as_seq() {
            let mut elements = Vec::with_capacity(list.len());
            for element in list {
                elements.push(open(element)?);
            }
            Value::list(elements)
        } else if let Some(map) = value.as_map() {
            let mut entries = map.entries().to_vec();
            for entry in &mut entries {
                entry.value = open(&entry.value)?;
            }
            Value::map(Map::new(entries))
        } else {
            value
        };
        self.leave();
        Ok((opened, marks))
    }
}

fn index_of(handle: &Value) -> Option<usize> {
    match handle.kind() {
        Kind::Capsule(Capsule { type_name: HANDLE, data: CapsuleData::Bytes(index) }) => {
            Some(usize::from_le_bytes((**index).try_into().ok()?))
        }
        _ => None,
    }
}
