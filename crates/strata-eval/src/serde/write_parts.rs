//! Serializing the contents of collections.

use serde::ser::{self, Error as _, Serialize};
use strata_value::Key;

use super::serialized::{Object, Order, Serialized};
use super::write_value::ValueWriter;
use super::{Error, read_scalar};

/// Caps the preallocation, because the length is an untrusted hint.
fn capacity(len: Option<usize>) -> usize {
    len.unwrap_or(0).min(1024)
}

/// Wraps a variant's data in an object with one attribute.
pub(super) fn of_variant(variant: Option<Key>, content: Serialized) -> Serialized {
    match variant {
        Some(variant) => {
            Serialized::Object(Object { attributes: vec![(variant, content)], is_map: false })
        }
        None => content,
    }
}

pub(super) struct Elements {
    writer: ValueWriter,
    done: Vec<Serialized>,
    variant: Option<Key>,
}

impl Elements {
    pub(super) fn new(writer: ValueWriter, len: Option<usize>, variant: Option<Key>) -> Self {
        Self { writer, done: Vec::with_capacity(capacity(len)), variant }
    }

    fn element<T: Serialize + ?Sized>(&mut self, data: &T) -> Result<(), Error> {
        let at = self.done.len();
        self.done.push(data.serialize(self.writer).map_err(|error| error.within(at))?);
        Ok(())
    }

    fn finish(self) -> Serialized {
        of_variant(self.variant, Serialized::Tuple(self.done))
    }
}

pub(super) struct Attributes {
    writer: ValueWriter,
    done: Vec<(Key, Serialized)>,
    /// The key whose value comes next.
    key: Option<Key>,
    variant: Option<Key>,
}

impl Attributes {
    pub(super) fn new(writer: ValueWriter, len: Option<usize>, variant: Option<Key>) -> Self {
        Self { writer, done: Vec::with_capacity(capacity(len)), key: None, variant }
    }

    fn attribute<T: Serialize + ?Sized>(&mut self, key: Key, data: &T) -> Result<(), Error> {
        let content = data.serialize(self.writer).map_err(|error| error.within(key))?;
        self.done.push((key, content));
        Ok(())
    }

    fn finish(self, is_map: bool) -> Serialized {
        let object = Object { attributes: self.done, is_map };
        of_variant(self.variant, Serialized::Object(object))
    }
}

fn key_of(node: Serialized) -> Result<Key, Error> {
    let value = node.into_value(Order::Source);
    let text = read_scalar::text_of_scalar(&value);
    // Strings are already normalized.
    text.map(|text| Key::new(&text)).ok_or_else(|| {
        Error::custom(format!(
            "a key must be a string, number or bool, found {}",
            value.kind_phrase()
        ))
    })
}

/// Implements serde's sequence traits, which differ only in their names.
macro_rules! elements {
    ($($trait:ident $method:ident)*) => {
        $(impl ser::$trait for Elements {
            type Ok = Serialized;
            type Error = Error;
            fn $method<T: Serialize + ?Sized>(&mut self, data: &T) -> Result<(), Error> {
                self.element(data)
            }
            fn end(self) -> Result<Serialized, Error> {
                Ok(self.finish())
            }
        })*
    };
}

elements!(SerializeSeq serialize_element SerializeTuple serialize_element
    SerializeTupleStruct serialize_field SerializeTupleVariant serialize_field);

/// Implements serde's struct traits.
macro_rules! attributes {
    ($($trait:ident)*) => {
        $(impl ser::$trait for Attributes {
            type Ok = Serialized;
            type Error = Error;
            fn serialize_field<T: Serialize + ?Sized>(
                &mut self,
                name: &'static str,
                data: &T,
            ) -> Result<(), Error> {
                self.attribute(Key::new(name), data)
            }
            fn end(self) -> Result<Serialized, Error> {
                Ok(self.finish(false))
            }
        })*
    };
}

attributes!(SerializeStruct SerializeStructVariant);

impl ser::SerializeMap for Attributes {
    type Ok = Serialized;
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        self.key = Some(key_of(key.serialize(self.writer)?)?);
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, data: &T) -> Result<(), Error> {
        match self.key.take() {
            Some(key) => self.attribute(key, data),
            None => Err(Error::new("a value was written before its key")),
        }
    }

    fn end(self) -> Result<Serialized, Error> {
        Ok(self.finish(true))
    }
}
