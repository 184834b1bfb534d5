//! Serializing to values.

use serde::{Serialize, Serializer};
use strata_value::{BigNumber, Capsule, CapsuleData, Key, Marks, Value};

use super::Error;
use super::serialized::{Order, Serialized};
use super::wrapper::{BLOCK, SENSITIVE, VERBATIM, take_over};
use super::write_parts::{Attributes, Elements, of_variant};

/// Serializes a Rust value as an HCL value.
///
/// Structs and maps become objects, sequences become tuples, and `None` and `()` become null. A
/// unit variant becomes its name, and any other variant an object with one attribute. Bytes get the
/// type `bytes`. Numbers are exact, and strings are normalized to NFC. The output of
/// [`to_string`](super::to_string()) evaluates to the same values.
///
/// Fails on NaN, on a key that is not a string, number or bool, and on nesting beyond
/// [`Value::MAX_DEPTH`].
///
/// ```
/// use serde::Serialize;
/// use strata_value::json;
///
/// #[derive(Serialize)]
/// struct Service { name: &'static str, ports: Vec<u16> }
///
/// let value = strata_eval::to_value(&Service { name: "web", ports: vec![80, 443] })?;
/// let text = json::write(&value, &json::Options::default())?;
/// assert_eq!(text, r#"{"name":"web","ports":[80,443]}"#);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn to_value<T: Serialize + ?Sized>(data: &T) -> Result<Value, Error> {
    Ok(serialized(data)?.into_value(Order::Names))
}

pub(super) fn serialized<T: Serialize + ?Sized>(data: &T) -> Result<Serialized, Error> {
    data.serialize(ValueWriter { depth: 0 })
}

#[derive(Clone, Copy)]
pub(super) struct ValueWriter {
    depth: u32,
}

impl ValueWriter {
    fn deeper(self) -> Result<Self, Error> {
        if self.depth >= Value::MAX_DEPTH {
            return Err(Error::new(format!("nested deeper than {} levels", Value::MAX_DEPTH)));
        }
        Ok(Self { depth: self.depth + 1 })
    }

    fn elements(
        self,
        len: Option<usize>,
        variant: Option<&'static str>,
    ) -> Result<Elements, Error> {
        Ok(Elements::new(self.deeper()?, len, variant.map(Key::new)))
    }

    fn attributes(
        self,
        len: Option<usize>,
        variant: Option<&'static str>,
    ) -> Result<Attributes, Error> {
        Ok(Attributes::new(self.deeper()?, len, variant.map(Key::new)))
    }
}

#[expect(clippy::unnecessary_wraps, reason = "matches the return type of the serializer's methods")]
fn value(value: Value) -> Result<Serialized, Error> {
    Ok(Serialized::Value(value))
}

fn integer<N: TryInto<i64> + Copy + ToString>(n: N) -> Result<Serialized, Error> {
    value(match n.try_into() {
        Ok(small) => Value::int(small),
        Err(_) => BigNumber::from_decimal(&n.to_string()).map_or(Value::NULL, Value::big),
    })
}

impl Serializer for ValueWriter {
    type Ok = Serialized;
    type Error = Error;
    type SerializeSeq = Elements;
    type SerializeTuple = Elements;
    type SerializeTupleStruct = Elements;
    type SerializeTupleVariant = Elements;
    type SerializeMap = Attributes;
    type SerializeStruct = Attributes;
    type SerializeStructVariant = Attributes;

    fn serialize_bool(self, b: bool) -> Result<Serialized, Error> {
        value(Value::bool(b))
    }
    fn serialize_i8(self, n: i8) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_i16(self, n: i16) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_i32(self, n: i32) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_i64(self, n: i64) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_i128(self, n: i128) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_u8(self, n: u8) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_u16(self, n: u16) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_u32(self, n: u32) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_u64(self, n: u64) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_u128(self, n: u128) -> Result<Serialized, Error> {
        integer(n)
    }
    fn serialize_f32(self, n: f32) -> Result<Serialized, Error> {
        self.serialize_f64(n.into())
    }
    fn serialize_f64(self, n: f64) -> Result<Serialized, Error> {
        if n.is_nan() {
            return Err(Error::new("HCL cannot represent NaN"));
        }
        value(number_of_f64(n))
    }
    fn serialize_char(self, c: char) -> Result<Serialized, Error> {
        self.serialize_str(c.encode_utf8(&mut [0; 4]))
    }
    fn serialize_str(self, text: &str) -> Result<Serialized, Error> {
        value(Value::text(text))
    }
    fn serialize_bytes(self, bytes: &[u8]) -> Result<Serialized, Error> {
        let data = CapsuleData::Bytes(bytes.into());
        value(Value::capsule(Capsule { type_name: "bytes", data }))
    }
    fn serialize_none(self) -> Result<Serialized, Error> {
        value(Value::NULL)
    }
    fn serialize_some<T: Serialize + ?Sized>(self, data: &T) -> Result<Serialized, Error> {
        data.serialize(self)
    }
    fn serialize_unit(self) -> Result<Serialized, Error> {
        value(Value::NULL)
    }
    fn serialize_unit_struct(self, _name: &'static str) -> Result<Serialized, Error> {
        value(Value::NULL)
    }
    fn serialize_unit_variant(
        self,
        _name: &'static str,
        _index: u32,
        variant: &'static str,
    ) -> Result<Serialized, Error> {
        value(Value::string(variant))
    }
    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        data: &T,
    ) -> Result<Serialized, Error> {
        match name {
            VERBATIM => {
                let none = || Error::new("the `Verbatim` value was already consumed");
                value(take_over().ok_or_else(none)?)
            }
            SENSITIVE => {
                value(data.serialize(self)?.into_value(Order::Names).marked(Marks::SENSITIVE))
            }
            BLOCK => Ok(Serialized::Block(Box::new(data.serialize(self)?))),
            _ => data.serialize(self),
        }
    }
    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _name: &'static str,
        _index: u32,
        variant: &'static str,
        data: &T,
    ) -> Result<Serialized, Error> {
        let variant = Key::new(variant);
        let content = data.serialize(self.deeper()?).map_err(|error| error.within(variant))?;
        Ok(of_variant(Some(variant), content))
    }
    fn serialize_seq(self, len: Option<usize>) -> Result<Elements, Error> {
        self.elements(len, None)
    }
    fn serialize_tuple(self, len: usize) -> Result<Elements, Error> {
        self.elements(Some(len), None)
    }
    fn serialize_tuple_struct(self, _name: &'static str, len: usize) -> Result<Elements, Error> {
        self.elements(Some(len), None)
    }
    fn serialize_tuple_variant(
        self,
        _name: &'static str,
        _index: u32,
        variant: &'static str,
        len: usize,
    ) -> Result<Elements, Error> {
        self.deeper()?.elements(Some(len), Some(variant))
    }
    fn serialize_map(self, len: Option<usize>) -> Result<Attributes, Error> {
        self.attributes(len, None)
    }
    fn serialize_struct(self, _name: &'static str, len: usize) -> Result<Attributes, Error> {
        self.attributes(Some(len), None)
    }
    fn serialize_struct_variant(
        self,
        _name: &'static str,
        _index: u32,
        variant: &'static str,
        len: usize,
    ) -> Result<Attributes, Error> {
        self.deeper()?.attributes(Some(len), Some(variant))
    }
}

/// Converts a float to HCL's canonical number form.
fn number_of_f64(n: f64) -> Value {
    let is_negative_zero = n == 0.0 && n.is_sign_negative();
    let integer = BigNumber::from_f64(n).and_then(|n| n.to_i64()).filter(|_| !is_negative_zero);
    integer.map_or(Value::float(n), Value::int)
}
