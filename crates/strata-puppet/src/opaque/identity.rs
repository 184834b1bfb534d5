//! The digest of all that an opaque value was computed from.
//!
//! It is the keyed hash of the standard library. The key is random, so the author of a commit cannot search for a
//! change that keeps an identity. Identities are thus comparable only within one process. No output has them.

use std::hash::{BuildHasher as _, DefaultHasher, Hasher as _, RandomState};
use std::sync::LazyLock;

use strata_value::{CapsuleData, Kind, Marks, Value};

use crate::value::content;
use crate::value::text::ruby;

static KEY: LazyLock<RandomState> = LazyLock::new(RandomState::new);

pub(super) fn of(reason: &str, operation: &str, inputs: &[&Value]) -> u64 {
    let mut digest = Digest { hasher: KEY.build_hasher(), buffer: [0; _], length: 0 };
    digest.bytes(0, reason.as_bytes());
    digest.bytes(0, operation.as_bytes());
    for input in inputs {
        digest.value(input);
    }
    digest.flush();
    digest.hasher.finish()
}

/// Collects short pieces, because each call of the hasher has a fixed cost.
struct Digest {
    hasher: DefaultHasher,
    buffer: [u8; 256],
    length: usize,
}

impl Digest {
    /// Each part starts with its kind and its length, so that different values give different bytes.
    fn value(&mut self, value: &Value) {
        let flags = 16 * u8::from(super::is(value))
            + 32 * u8::from(value.marks().contains(Marks::SENSITIVE));
        match content(value) {
            Kind::Bool(bool) => self.number(flags + 1, bool.into()),
            Kind::Int(number) => self.number(flags + 2, number.cast_unsigned()),
            Kind::Float(number) => self.number(flags + 3, number.to_bits()),
            Kind::String(text) => self.text(flags + 4, text, value),
            Kind::List(list) => {
                self.number(flags + 5, list.len() as u64);
                list.iter().for_each(|element| self.value(element));
            }
            Kind::Map(map) => {
                self.number(flags + 6, map.len() as u64);
                for entry in map {
                    self.value(&entry.key.to_value());
                    self.value(&entry.value);
                }
            }
            Kind::Capsule(capsule) => {
                self.bytes(flags + 7, capsule.type_name.as_bytes());
                match &capsule.data {
                    CapsuleData::Text(text) => self.text(0, text, value),
                    CapsuleData::Bytes(bytes) => self.bytes(0, bytes),
                }
            }
            Kind::Big(_) => self.bytes(flags + 8, ruby(value).as_bytes()),
            _ => self.number(flags, 0),
        }
    }

    fn text(&mut self, kind: u8, text: &str, value: &Value) {
        if super::is(value) {
            self.bytes(kind, super::without_reasons(text).as_bytes());
        } else {
            self.bytes(kind, text.as_bytes());
        }
    }

    fn bytes(&mut self, kind: u8, bytes: &[u8]) {
        self.number(kind, bytes.len() as u64);
        self.write(bytes);
    }

    /// Most numbers are short lengths, and take one byte. The highest bit of the kind marks the others.
    #[inline]
    fn number(&mut self, kind: u8, number: u64) {
        if let Ok(byte) = u8::try_from(number) {
            return self.write(&[kind, byte]);
        }
        self.write(&[kind | 128]);
        self.write(&number.to_le_bytes());
    }

    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        if let Some(room) = self.buffer.get_mut(self.length..self.length + bytes.len()) {
            room.copy_from_slice(bytes);
            self.length += bytes.len();
        } else {
            self.flush();
            self.hasher.write(bytes);
        }
    }

    fn flush(&mut self) {
        self.hasher.write(&self.buffer[..self.length]);
        self.length = 0;
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use super::*;

    #[test]
    fn each_byte_and_each_boundary_counts() {
        let mut seen = HashSet::new();
        for at in 0..600 {
            for letter in ["a", "b"] {
                let parts =
                    ["a".repeat(at), letter.to_owned(), "a".repeat(600 - at)].map(Value::string);
                let identity = of("", "", &parts.each_ref());
                assert_eq!(identity, of("", "", &parts.each_ref()));
                assert!(seen.insert(identity), "{letter} at {at}");
            }
        }
    }
}
