//! Gives merged values to serde.
//!
//! A value from a file has a type, and must fit. The value of a variable and the key of a map are
//! only text, so the reader parses them as the type that serde asks for.

use std::sync::Arc;

use serde::de::value::MapAccessDeserializer;
use serde::de::{self, DeserializeSeed, Error as _, IntoDeserializer as _, Visitor};
use strata_diagnostics::SourceFile;
use strata_value::{BigNumber, Entry, Kind, Step, Value};

use crate::mismatch::Mismatch;
use crate::variables::{self, parse_bool, parse_collection, parse_number};

/// Deserializes one value.
#[derive(Clone, Copy)]
pub(crate) struct Reader<'r> {
    value: &'r Value,
    is_key: bool,
    variables: &'r [Arc<SourceFile>],
}

impl<'r> Reader<'r> {
    pub(crate) const fn new(value: &'r Value, variables: &'r [Arc<SourceFile>]) -> Self {
        Self { value, is_key: false, variables }
    }

    /// Returns the string, if it may stand for a value of another type.
    fn untyped_text(self) -> Option<&'r str> {
        let text = self.value.as_str()?;
        if !self.is_key {
            variables::at(self.value.origin().address()?, self.variables)?;
        }
        Some(text)
    }

    /// Visits the parsed text if there is one, and otherwise the value as it is.
    fn visit_parsed<'de, V: Visitor<'de>>(
        self,
        parse: fn(&str) -> Option<Value>,
        visitor: V,
    ) -> Result<V::Value, Mismatch> {
        let parsed = self.untyped_text().and_then(parse);
        Reader::new(parsed.as_ref().unwrap_or(self.value), self.variables).visit(visitor)
    }

    fn visit<'de, V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Mismatch> {
        match self.value.kind() {
            Kind::Null => visitor.visit_unit(),
            Kind::Bool(value) => visitor.visit_bool(value),
            Kind::Int(number) => visitor.visit_i64(number),
            Kind::Float(number) => visitor.visit_f64(number),
            Kind::Big(number) => visit_big(number, visitor),
            Kind::String(text) => visitor.visit_str(text),
            Kind::List(list) => {
                let mut elements = Elements { list, done: 0, variables: self.variables };
                let result = visitor.visit_seq(&mut elements)?;
                // A tuple or an array stops early, and would silently drop the rest.
                if elements.done < list.len() {
                    return Err(Mismatch::invalid_length(list.len(), &"fewer elements"));
                }
                Ok(result)
            }
            Kind::Map(map) => visitor.visit_map(self.entries(map.entries())),
            // The readers give no other kind, so this is the mark of `sops`.
            _ => Err(Mismatch::encrypted()),
        }
    }

    fn entries(self, entries: &'r [Entry]) -> Entries<'r> {
        Entries { rest: entries.iter(), current: None, variables: self.variables }
    }
}

fn visit_big<'de, V: Visitor<'de>>(number: &BigNumber, visitor: V) -> Result<V::Value, Mismatch> {
    if let BigNumber::Integer(integer) = number {
        if let Ok(integer) = u64::try_from(integer) {
            return visitor.visit_u64(integer);
        }
        if let Ok(integer) = i128::try_from(integer) {
            return visitor.visit_i128(integer);
        }
        if let Ok(integer) = u128::try_from(integer) {
            return visitor.visit_u128(integer);
        }
    }
    visitor.visit_f64(number.to_f64())
}

/// Defines methods of `Deserializer` that parse untyped text with one function.
macro_rules! parsed_with {
    ($parse:ident: $($method:ident)*) => {$(
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Mismatch> {
            self.visit_parsed($parse, visitor)
        }
    )*};
}

impl<'de> de::Deserializer<'de> for Reader<'_> {
    type Error = Mismatch;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Mismatch> {
        self.visit(visitor)
    }

    serde::forward_to_deserialize_any! { char str string bytes byte_buf unit unit_struct identifier }

    parsed_with!(parse_bool: deserialize_bool);
    parsed_with!(parse_number: deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64);
    parsed_with!(parse_number: deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64);
    parsed_with!(parse_number: deserialize_i128 deserialize_u128 deserialize_f32 deserialize_f64);
    parsed_with!(parse_collection: deserialize_seq deserialize_map);

    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, Mismatch> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, Mismatch> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Mismatch> {
        // Serde would fill the fields from a list by position.
        if self.value.as_seq().is_some() {
            return Err(Mismatch::invalid_type(de::Unexpected::Seq, &visitor));
        }
        self.deserialize_map(visitor)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Mismatch> {
        if matches!(self.value.kind(), Kind::Null) || self.untyped_text() == Some("") {
            visitor.visit_none()
        } else {
            visitor.visit_some(self)
        }
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Mismatch> {
        visitor.visit_newtype_struct(self)
    }

    /// A variant is its name, or a map from its name to its content.
    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Mismatch> {
        match self.value.kind() {
            Kind::String(name) => visitor.visit_enum(name.as_str().into_deserializer()),
            Kind::Map(map) if map.len() == 1 => {
                visitor.visit_enum(MapAccessDeserializer::new(self.entries(map.entries())))
            }
            Kind::Marked(_) => Err(Mismatch::encrypted()),
            _ => Err(Mismatch::unknown_variant("", variants)),
        }
    }

    /// A value that the program does not read may stay encrypted.
    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Mismatch> {
        visitor.visit_unit()
    }
}

struct Elements<'r> {
    list: &'r [Value],
    /// The number of elements that serde has taken.
    done: usize,
    variables: &'r [Arc<SourceFile>],
}

impl<'de> de::SeqAccess<'de> for Elements<'_> {
    type Error = Mismatch;

    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Mismatch> {
        let index = self.done;
        let Some(element) = self.list.get(index) else { return Ok(None) };
        self.done += 1;
        let result = seed.deserialize(Reader::new(element, self.variables));
        result.map(Some).map_err(|error| error.inside(index.into(), element.origin()))
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.list.len() - self.done)
    }
}

struct Entries<'r> {
    rest: std::slice::Iter<'r, Entry>,
    /// The entry whose key serde has taken.
    current: Option<&'r Entry>,
    variables: &'r [Arc<SourceFile>],
}

impl<'de> de::MapAccess<'de> for Entries<'_> {
    type Error = Mismatch;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, Mismatch> {
        self.current = self.rest.next();
        let Some(entry) = self.current else { return Ok(None) };
        // YAML has `443` where JSON and TOML have `"443"`, and both must fit the same type.
        let key = entry.key;
        let text = if key.is_text() { key.to_value() } else { Value::string(key.to_string()) };
        let result = seed.deserialize(Reader { value: &text, is_key: true, variables: &[] });
        result.map(Some).map_err(|error| error.inside(Step::Key(key), entry.key_origin))
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Mismatch> {
        let Some(entry) = self.current.take() else {
            return Err(Mismatch::custom("the type asks for a value before its key"));
        };
        let result = seed.deserialize(Reader::new(&entry.value, self.variables));
        result.map_err(|error| error.inside(Step::Key(entry.key), entry.value.origin()))
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.rest.len())
    }
}
