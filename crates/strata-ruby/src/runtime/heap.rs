//! The arena, with the one way to read an object and the one way to change it.

use std::cell::Cell;
use std::rc::Rc;

use dashu_int::IBig;
use dashu_int::ops::BitTest as _;
use strata_value::Key;

use super::objects::Object;
use super::strings::Rope;
use super::value::Repr;
use super::{Id, Trace};
use crate::errors::FROZEN_ERROR;
use crate::limits::MAX_INTEGER_BITS;
use crate::{Cause, Class, Data, Items, Result, Ruby, Stop, Table, Text, Type, Value};

/// The steps that a new object costs.
const ALLOCATION: usize = 2;

#[derive(Default)]
pub(super) struct Heap {
    pub(super) slots: Vec<Slot>,
    changed: Vec<Value>,
    attempted_changes: Cell<usize>,
    has_watched_default: bool,
}

pub(super) struct Slot {
    pub(super) content: Content,
    /// What the methods that changed it had read.
    trace: Trace,
    is_frozen: bool,
    is_watched: bool,
}

pub(super) enum Content {
    Big(Rc<IBig>),
    String(Rope),
    Array(Items),
    Hash(Rc<Table>),
    Object(Object),
    /// Its parts are among the definitions.
    Class,
    Opaque(Data),
}

/// The content of a value. It takes constant time to get, and later changes do not show in it.
///
/// Changing an object while a view of it is alive copies the object.
#[expect(missing_docs, reason = "they are the names of Ruby's classes")]
pub enum View {
    Nil,
    Bool(bool),
    Integer(i64),
    /// An integer that does not fit 64 bits.
    Big(Rc<IBig>),
    Float(f64),
    Symbol(Key),
    String(Text),
    Array(Items),
    Hash(Rc<Table>),
    Class(Class),
    /// See [`Ruby::native`].
    Object(Class),
}

impl Ruby {
    /// Reads a value, but not its elements.
    #[inline]
    pub fn view(&self, value: Value) -> Result<View> {
        self.note(value.trace);
        Ok(match value.repr {
            Repr::Nil => View::Nil,
            Repr::Bool(bool) => View::Bool(bool),
            Repr::Integer(number) => View::Integer(number),
            Repr::Float(number) => View::Float(number),
            Repr::Symbol(name) => View::Symbol(name),
            Repr::Builtin(builtin) => View::Class(builtin.into()),
            Repr::Heap(_, address) | Repr::Opaque(address) => return self.view_slot(address),
        })
    }

    fn view_slot(&self, address: u32) -> Result<View> {
        let slot = &self.heap.borrow().slots[address as usize];
        self.note(slot.trace);
        Ok(match &slot.content {
            Content::Big(number) => View::Big(Rc::clone(number)),
            Content::String(rope) => View::String(rope.read(self)?),
            Content::Array(items) => View::Array(items.clone()),
            Content::Hash(table) => View::Hash(Rc::clone(table)),
            Content::Object(object) => View::Object(object.class),
            Content::Class => View::Class(Class(Id::Heap(address))),
            Content::Opaque(data) => return Err(self.obstacle(Cause::Input(data.clone()))),
        })
    }

    /// Returns the kind of a value without reading it. It fails for an opaque value.
    #[inline]
    pub fn type_of(&self, value: Value) -> Result<Type> {
        Ok(match value.repr {
            Repr::Nil => Type::Nil,
            Repr::Bool(_) => Type::Bool,
            Repr::Integer(_) => Type::Integer,
            Repr::Float(_) => Type::Float,
            Repr::Symbol(_) => Type::Symbol,
            Repr::Builtin(_) => Type::Class,
            Repr::Heap(kind, _) => kind,
            Repr::Opaque(_) => return Err(self.unknown(value)),
        })
    }

    #[cold]
    fn unknown(&self, value: Value) -> Stop {
        self.obstacle(Cause::Input(self.opaque_data(value).unwrap_or(Data::NULL)))
    }

    /// Whether a condition takes a value as true. That does not count as a read.
    #[inline]
    pub fn is_true(&self, value: Value) -> Result<bool> {
        match value.repr {
            Repr::Nil | Repr::Bool(false) => Ok(false),
            Repr::Opaque(_) => Err(self.unknown(value)),
            _ => Ok(true),
        }
    }

    /// Whether a value is nil. That does not count as a read.
    #[inline]
    pub fn is_nil(&self, value: Value) -> Result<bool> {
        Ok(self.type_of(value)? == Type::Nil)
    }

    /// Wraps an opaque value of the host. To make a string with opaque pieces, [append](Self::append) one.
    pub fn opaque(&self, data: Data) -> Value {
        Value::of(Repr::Opaque(self.add_slot(Content::Opaque(data))))
    }

    /// Returns the host's value for one that [is opaque](Value::is_opaque).
    pub fn opaque_data(&self, value: Value) -> Option<Data> {
        match &self.heap.borrow().slots[value.address()? as usize].content {
            Content::Opaque(data) => Some(data.clone()),
            _ => None,
        }
    }

    /// Makes an integer of any size.
    pub fn big(&self, number: IBig) -> Result {
        if let Ok(small) = i64::try_from(&number) {
            return Ok(small.into());
        }
        if number.bit_len() > MAX_INTEGER_BITS {
            return Err(self.limit("MAX_INTEGER_BITS"));
        }
        self.spend(number.bit_len() / 64)?;
        Ok(self.freeze(self.allocate(Type::Integer, Content::Big(Rc::new(number)))))
    }

    /// Freezes a value, but not its elements.
    pub fn freeze(&self, value: Value) -> Value {
        if let Some(address) = value.address() {
            self.heap.borrow_mut().slots[address as usize].is_frozen = true;
        }
        value
    }

    pub(crate) fn is_frozen(&self, value: Value) -> bool {
        match value.address() {
            Some(address) => self.heap.borrow().slots[address as usize].is_frozen,
            None => value.as_class().is_none(),
        }
    }

    /// Asks to hear of the next change of an object, through [`Self::take_changed`].
    pub fn watch(&self, value: Value) {
        if let Some(address) = value.address() {
            let heap = &mut *self.heap.borrow_mut();
            let slot = &mut heap.slots[address as usize];
            slot.is_watched = true;
            if let Content::Hash(table) = &slot.content {
                heap.has_watched_default |= table.default.or(table.default_proc).is_some();
            }
        }
    }

    /// Like [`Self::watch`], but also for the elements of arrays and the values of hashes, at any depth.
    pub fn watch_deeply(&self, value: Value) {
        let mut pending = vec![value];
        while let Some(value) = pending.pop() {
            let Some(address) = value.address() else { continue };
            let heap = self.heap.borrow();
            let slot = &heap.slots[address as usize];
            match &slot.content {
                _ if slot.is_watched => continue,
                Content::Array(items) => pending.extend(items.iter()),
                Content::Hash(table) => pending.extend(table.pairs().map(|(_, value)| value)),
                _ => {}
            }
            drop(heap);
            self.watch(value);
        }
    }

    /// Whether the host has a hash with a default, which its own values cannot show.
    pub(crate) fn has_watched_default(&self) -> bool {
        self.heap.borrow().has_watched_default
    }

    /// Counts the calls that may have changed a watched object, also those that had nothing to change.
    pub fn attempted_changes(&self) -> usize {
        self.heap.borrow().attempted_changes.get()
    }

    /// Lists the watched objects that code may have changed in place. They are no longer watched.
    pub fn take_changed(&self) -> Vec<Value> {
        std::mem::take(&mut self.heap.borrow_mut().changed)
    }

    /// Raises if a value is frozen. Ruby checks that even if a method has nothing to change.
    pub(crate) fn check_unfrozen(&self, value: Value) -> Result<()> {
        self.type_of(value)?;
        if !self.is_frozen(value) {
            let heap = self.heap.borrow();
            if value.address().is_some_and(|it| heap.slots[it as usize].is_watched) {
                heap.attempted_changes.update(|count| count + 1);
            }
            return Ok(());
        }
        let class = self.class_of(value)?;
        let message = format!("can't modify frozen {}", self.class_name(class));
        Err(self.error_in_own_words(&FROZEN_ERROR, message))
    }

    /// Changes an object, which gets a trace. `change` cannot use the run, and returns `None` for the wrong kind of object.
    pub(super) fn write<T>(
        &self,
        value: Value,
        trace: Trace,
        change: impl FnOnce(&mut Content) -> Option<T>,
    ) -> Result<T> {
        self.check_unfrozen(value)?;
        let wrong_kind = || self.unsupported("this change of an object");
        let address = value.address().ok_or_else(wrong_kind)?;
        self.unpin(address)?;
        let heap = &mut *self.heap.borrow_mut();
        let slot = &mut heap.slots[address as usize];
        slot.trace = self.join(slot.trace, trace);
        if std::mem::take(&mut slot.is_watched) {
            heap.changed.push(value);
        }
        change(&mut slot.content).ok_or_else(wrong_kind)
    }

    pub(super) fn written_trace(&self, value: Value) -> Trace {
        value.address().map_or(Trace::NONE, |it| self.heap.borrow().slots[it as usize].trace)
    }

    pub(crate) fn allocate_class(&self) -> Class {
        Class(Id::Heap(self.add_slot(Content::Class)))
    }

    pub(super) fn allocate(&self, kind: Type, content: Content) -> Value {
        Value::of(Repr::Heap(kind, self.add_slot(content)))
    }

    fn add_slot(&self, content: Content) -> u32 {
        self.charge(ALLOCATION);
        let slots = &mut self.heap.borrow_mut().slots;
        slots.push(Slot { content, trace: Trace::NONE, is_frozen: false, is_watched: false });
        slots.len() as u32 - 1
    }
}
