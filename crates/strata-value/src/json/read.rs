//! Reads JSON into values.

use std::fmt;

use unicode_normalization::is_nfc;

use super::grammar::{self, Builder, Extensions, SyntaxError};
use crate::{BigNumber, Entry, Key, Map, Origin, Value};

/// A configurable JSON reader.
///
/// Keys and values get `base + offset` as their origin. A duplicate key keeps its first position
/// and its last value, and is listed in [`Read::repeated`].
#[derive(Clone, Copy, Debug)]
pub struct Reader {
    base: Option<u32>,
    hcl: bool,
    exact: bool,
    max_depth: usize,
}

/// The result of [`Reader::read`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Read {
    /// The top-level value.
    pub value: Value,
    /// Duplicate keys, ordered by their later occurrence.
    pub repeated: Vec<RepeatedKey>,
}

/// A key that occurs twice in one object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RepeatedKey {
    /// The key.
    pub key: Key,
    /// The byte offset of the earlier key.
    pub earlier: usize,
    /// The byte offset of the later key, whose value wins.
    pub later: usize,
}

/// An error from reading JSON.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// The byte offset of the error.
    pub offset: usize,
    /// A description that never quotes the input.
    pub message: &'static str,
}

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (at byte {})", self.message, self.offset)
    }
}

impl std::error::Error for ParseError {}

/// Parses strict JSON (RFC 8259), without origins.
///
/// A number without a point or exponent is an exact integer of any size. Any other number is an
/// `f64`, or a big float if that overflows. Nesting is limited to [`Value::MAX_DEPTH`].
pub fn parse(text: &str) -> Result<Value, ParseError> {
    Reader::default().read(text).map(|read| read.value)
}

/// Whether the input matches the grammar of RFC 8259. Interns no keys.
///
/// Unlike [`parse`], this accepts any depth, any exponent and unpaired surrogates.
pub fn is_valid(text: &str) -> bool {
    let extensions = Extensions { lone_surrogates: true, ..Extensions::default() };
    grammar::parse(text, extensions, usize::MAX, &mut Discard).is_ok()
}

impl Default for Reader {
    /// Strict, without origins, [`Value::MAX_DEPTH`] levels.
    fn default() -> Self {
        Self { base: None, hcl: false, exact: false, max_depth: Value::MAX_DEPTH as usize }
    }
}

impl Reader {
    /// Records origins. `base` is the address of the first byte; 0 turns origins off.
    #[must_use]
    pub const fn with_base(mut self, base: u32) -> Self {
        self.base = if base == 0 { None } else { Some(base) };
        self
    }

    /// Produces HCL values (go-cty: `json.ImpliedType`, `json.Unmarshal`).
    ///
    /// Arrays become tuples, attributes are sorted, numbers are canonical and strings are
    /// normalized to NFC. An unpaired surrogate becomes U+FFFD. Keys must already be in NFC. The
    /// values of a duplicate key must have the same type, and the last one wins. A closing bracket
    /// after the value ends the input.
    #[must_use]
    pub const fn hcl(mut self) -> Self {
        self.hcl = true;
        self
    }

    /// Uses a big float where an `f64` would change the digits, so that the output of
    /// [`write()`](super::write()) round-trips exactly.
    #[must_use]
    pub const fn exact(mut self) -> Self {
        self.exact = true;
        self
    }

    /// Sets the nesting limit. The reader itself does not recurse.
    #[must_use]
    pub const fn with_max_depth(mut self, levels: usize) -> Self {
        self.max_depth = levels;
        self
    }

    /// Reads one value, stopping at the first error.
    pub fn read(self, text: &str) -> Result<Read, ParseError> {
        let extensions = Extensions {
            lone_surrogates: self.hcl,
            trailing_bracket: self.hcl,
            ..Extensions::default()
        };
        let mut builder = ValueBuilder { reader: self, keys: Vec::new(), repeated: Vec::new() };
        let value = grammar::parse(text, extensions, self.max_depth, &mut builder)?;
        builder.repeated.sort_unstable_by_key(|r| r.later);
        Ok(Read { value, repeated: builder.repeated })
    }
}

struct ValueBuilder {
    reader: Reader,
    /// The keys of all open objects with their offsets, innermost last.
    keys: Vec<(Key, usize)>,
    repeated: Vec<RepeatedKey>,
}

impl Builder for ValueBuilder {
    type Error = ParseError;

    fn error(&self, error: SyntaxError) -> ParseError {
        ParseError { offset: error.offset, message: error.kind.message() }
    }

    fn origin(&self, at: usize) -> Origin {
        let address = |base: u32| base.checked_add(u32::try_from(at).ok()?);
        self.reader.base.and_then(address).map_or(Origin::NONE, Origin::at)
    }

    fn number(&mut self, literal: &str, is_integer: bool, at: usize) -> Result<Value, ParseError> {
        let message = "the number is out of range: the exponent limit is 10000";
        let out_of_range = ParseError { offset: at, message };
        if self.reader.hcl {
            return Value::parse_number(literal).map_err(|_| out_of_range);
        }
        if is_integer && let Ok(small) = literal.parse() {
            return Ok(Value::int(small));
        }
        let fits = |n: &f64| n.is_finite() && (!self.reader.exact || format!("{n:?}") == literal);
        if !is_integer && let Some(float) = literal.parse().ok().filter(fits) {
            return Ok(Value::float(float));
        }
        BigNumber::from_decimal(literal).map(Value::big).ok_or(out_of_range)
    }

    fn string(&mut self, content: &str) -> Value {
        if self.reader.hcl { Value::text(content) } else { Value::string(content) }
    }

    fn array(&mut self, elements: Vec<Value>) -> Value {
        if self.reader.hcl { Value::tuple(elements) } else { Value::list(elements) }
    }

    fn object(&mut self, entries: Vec<Entry>) -> Result<Value, ParseError> {
        let keys = self.keys.drain(self.keys.len() - entries.len()..);
        let keys = keys.as_slice();
        if self.reader.hcl {
            return hcl_object(entries, keys);
        }
        let (map, duplicates) = Map::with_duplicates(entries);
        self.repeated.extend(duplicates.into_iter().map(|d| RepeatedKey {
            key: keys[d.later].0,
            earlier: keys[d.earlier].1,
            later: keys[d.later].1,
        }));
        Ok(Value::map(map))
    }

    fn key(&mut self, content: &str, at: usize) -> Key {
        let key = Key::new(content);
        self.keys.push((key, at));
        key
    }
}

fn hcl_object(entries: Vec<Entry>, keys: &[(Key, usize)]) -> Result<Value, ParseError> {
    let at = |entry: usize| keys[entry].1;
    let denormal = |entry: &Entry| entry.key.as_str().is_some_and(|name| !is_nfc(name));
    if let Some(entry) = entries.iter().position(denormal) {
        let message = "a key must be in Unicode normalization form C";
        return Err(ParseError { offset: at(entry), message });
    }
    let mut sorted: Vec<(usize, Entry)> = entries.into_iter().enumerate().collect();
    // The sort is stable, so the last duplicate still wins.
    sorted.sort_by(|(_, a), (_, b)| a.key.cmp_text(b.key));
    for pair in sorted.windows(2) {
        let [(_, earlier), (later_at, later)] = pair else { continue };
        if earlier.key == later.key && earlier.value.ty() != later.value.ty() {
            let message = "duplicate key with a value of a different type";
            return Err(ParseError { offset: at(*later_at), message });
        }
    }
    Ok(Value::object(Map::new(sorted.into_iter().map(|(_, entry)| entry).collect())))
}

struct Discard;

impl Builder for Discard {
    type Error = ();

    fn error(&self, _: SyntaxError) {}

    fn origin(&self, _: usize) -> Origin {
        Origin::NONE
    }

    fn number(&mut self, _: &str, _: bool, _: usize) -> Result<Value, ()> {
        Ok(Value::NULL)
    }

    fn string(&mut self, _: &str) -> Value {
        Value::NULL
    }

    fn key(&mut self, _: &str, _: usize) -> Key {
        Key::FIRST
    }

    fn array(&mut self, _: Vec<Value>) -> Value {
        Value::NULL
    }

    fn object(&mut self, _: Vec<Entry>) -> Result<Value, ()> {
        Ok(Value::NULL)
    }
}
