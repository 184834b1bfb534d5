//! The handle of a value.

use strata_value::Key;

use super::Trace;
use crate::{Builtin, Class};

/// A value of one [`Ruby`](crate::Ruby), which alone can read it.
#[derive(Clone, Copy)]
pub struct Value {
    pub(super) repr: Repr,
    pub(crate) trace: Trace,
}

#[derive(Clone, Copy)]
pub(super) enum Repr {
    Nil,
    Bool(bool),
    Integer(i64),
    Float(f64),
    Symbol(Key),
    Builtin(&'static Builtin),
    Heap(Type, u32),
    /// Not even its type is known.
    Opaque(u32),
}

/// The kind of a value, which is not a secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "they are the names of Ruby's classes")]
pub enum Type {
    Nil,
    Bool,
    Integer,
    Float,
    Symbol,
    String,
    Array,
    Hash,
    /// A class or a module.
    Class,
    /// Any other, such as a range or a regular expression.
    Object,
}

/// The identity of an object or a class.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Id {
    Builtin(&'static Builtin),
    Heap(u32),
}

impl Value {
    /// `nil`
    pub const NIL: Self = Self::of(Repr::Nil);

    pub(super) const fn of(repr: Repr) -> Self {
        Self { repr, trace: Trace::NONE }
    }

    /// Makes a symbol.
    pub fn symbol(name: &str) -> Self {
        Key::new(name).into()
    }

    /// Marks it as a secret, and with it whatever code takes out of it.
    #[must_use]
    pub const fn secret(self) -> Self {
        Self { repr: self.repr, trace: self.trace.secret() }
    }

    /// Returns the object without the marks and the origins of this use of it.
    #[must_use]
    pub const fn bare(self) -> Self {
        Self::of(self.repr)
    }

    /// Identifies a string, a collection or an object within its run.
    pub const fn address(self) -> Option<u32> {
        match self.repr {
            Repr::Heap(_, address) | Repr::Opaque(address) => Some(address),
            _ => None,
        }
    }

    pub(crate) const fn id(self) -> Option<Id> {
        match self.repr {
            Repr::Heap(_, address) => Some(Id::Heap(address)),
            Repr::Builtin(builtin) => Some(Id::Builtin(builtin)),
            _ => None,
        }
    }

    /// Whether storing one in the place of the other changes nothing.
    pub(crate) fn is_identical(self, other: Self) -> bool {
        let is_same = match (self.repr, other.repr) {
            (Repr::Nil, Repr::Nil) => true,
            (Repr::Bool(one), Repr::Bool(other)) => one == other,
            (Repr::Integer(one), Repr::Integer(other)) => one == other,
            (Repr::Float(one), Repr::Float(other)) => one.to_bits() == other.to_bits(),
            (Repr::Symbol(one), Repr::Symbol(other)) => one == other,
            _ => self.address().is_some() && self.address() == other.address(),
        };
        is_same && self.trace == other.trace
    }

    /// Returns it as a class or a module, if it is known to be one.
    pub const fn as_class(self) -> Option<Class> {
        match self.repr {
            Repr::Heap(Type::Class, address) => Some(Class(Id::Heap(address))),
            Repr::Builtin(builtin) => Some(Class(Id::Builtin(builtin))),
            _ => None,
        }
    }

    /// Whether not even its type is known. A string may still have opaque pieces.
    pub const fn is_opaque(self) -> bool {
        matches!(self.repr, Repr::Opaque(_))
    }
}

impl From<bool> for Value {
    fn from(bool: bool) -> Self {
        Self::of(Repr::Bool(bool))
    }
}

impl From<i64> for Value {
    fn from(number: i64) -> Self {
        Self::of(Repr::Integer(number))
    }
}

impl From<usize> for Value {
    fn from(count: usize) -> Self {
        i64::try_from(count).unwrap_or(i64::MAX).into()
    }
}

impl From<f64> for Value {
    fn from(number: f64) -> Self {
        Self::of(Repr::Float(number))
    }
}

/// Makes a symbol.
impl From<Key> for Value {
    fn from(name: Key) -> Self {
        Self::of(Repr::Symbol(name))
    }
}

impl From<Class> for Value {
    fn from(class: Class) -> Self {
        Self::of(match class.0 {
            Id::Builtin(builtin) => Repr::Builtin(builtin),
            Id::Heap(address) => Repr::Heap(Type::Class, address),
        })
    }
}

impl From<&'static Builtin> for Value {
    fn from(builtin: &'static Builtin) -> Self {
        Self::of(Repr::Builtin(builtin))
    }
}

impl<T: Into<Self>> From<Option<T>> for Value {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::NIL, Into::into)
    }
}
