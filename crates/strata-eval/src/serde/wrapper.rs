//! Wrappers that control serialization.

use std::cell::Cell;
use std::fmt;

use serde::de::{Deserialize, Deserializer, Visitor};
use serde::ser::{Error as _, Serialize, Serializer};
use strata_value::Value;

/// Newtype names that identify the wrappers to our serializer and deserializers.
pub(super) const VERBATIM: &str = "$strata::Verbatim";
pub(super) const SENSITIVE: &str = "$strata::Sensitive";
pub(super) const BLOCK: &str = "$strata::Block";

/// A raw value, including its type, marks and unknown parts.
///
/// It works only with this module's functions, such as [`from_value`](super::from_value) and
/// [`to_value`](super::to_value).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verbatim(pub Value);

/// Accepts a value marked as sensitive, and hides it from `Debug`.
///
/// Other marks are still rejected. Serializing restores the mark: [`to_value`] returns a sensitive
/// value, and [`to_string`] fails.
///
/// [`to_value`]: super::to_value
/// [`to_string`]: super::to_string()
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Sensitive<T>(pub T);

/// Makes [`to_string`](super::to_string()) write a field as blocks.
///
/// A struct or map becomes one block, and a sequence becomes one block per element. A map of
/// structs or maps becomes one block per entry, labeled with its key. Deserializes like `T`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Block<T>(pub T);

thread_local! {
    /// Carries a value to or from a [`Verbatim`], because serde's data model cannot.
    static HANDED_OVER: Cell<Option<Value>> = const { Cell::new(None) };
}

/// Stores a value for the next [`take_over`].
pub(super) fn hand_over(value: Value) {
    HANDED_OVER.set(Some(value));
}

pub(super) fn take_over() -> Option<Value> {
    HANDED_OVER.take()
}

impl<'de> Deserialize<'de> for Verbatim {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct VerbatimVisitor;
        impl Visitor<'_> for VerbatimVisitor {
            type Value = Verbatim;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a value")
            }
            fn visit_unit<E: serde::de::Error>(self) -> Result<Verbatim, E> {
                let none = || E::custom("`Verbatim` requires Strata's deserializer");
                take_over().map(Verbatim).ok_or_else(none)
            }
        }
        deserializer.deserialize_newtype_struct(VERBATIM, VerbatimVisitor)
    }
}

impl Serialize for Verbatim {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        struct Refusing;
        impl Serialize for Refusing {
            fn serialize<S: Serializer>(&self, _: S) -> Result<S::Ok, S::Error> {
                Err(S::Error::custom("`Verbatim` requires Strata's serializer"))
            }
        }
        hand_over(self.0.clone());
        let written = serializer.serialize_newtype_struct(VERBATIM, &Refusing);
        take_over();
        written
    }
}

fn unwrap<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
    name: &'static str,
    deserializer: D,
) -> Result<T, D::Error> {
    struct Content<T>(std::marker::PhantomData<T>);
    impl<'de, T: Deserialize<'de>> Visitor<'de> for Content<T> {
        type Value = T;
        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a wrapped value")
        }
        fn visit_newtype_struct<D: Deserializer<'de>>(self, inner: D) -> Result<T, D::Error> {
            T::deserialize(inner)
        }
    }
    deserializer.deserialize_newtype_struct(name, Content(std::marker::PhantomData))
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Sensitive<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        unwrap(SENSITIVE, deserializer).map(Self)
    }
}

impl<T: Serialize> Serialize for Sensitive<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_newtype_struct(SENSITIVE, &self.0)
    }
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Block<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        unwrap(BLOCK, deserializer).map(Self)
    }
}

impl<T: Serialize> Serialize for Block<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_newtype_struct(BLOCK, &self.0)
    }
}

impl<T> fmt::Debug for Sensitive<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("(sensitive)")
    }
}
