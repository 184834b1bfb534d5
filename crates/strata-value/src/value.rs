//! [`Value`], its constructors and its accessors.

use std::sync::Arc;

use arcstr::ArcStr;
use unicode_normalization::{IsNormalized, UnicodeNormalization, is_nfc_quick};

use crate::number::Small;
use crate::summary::Summary;
use crate::{
    BigNumber, COUNT_PRECISION, Capsule, Kind, Map, Marked, Marks, NUMBER_PRECISION, Origin, Seq,
    Type, Unknown,
};

/// Data, marks and origin in 24 bytes. Cloning takes constant time.
///
/// Equality compares kind, data and marks, and ignores the origin and the order of map entries. `1`
/// differs from `1.0`, and a list differs from a tuple. NaN equals itself, and `0.0` equals `-0.0`.
#[derive(Clone)]
pub struct Value {
    repr: Repr,
    marks: Marks,
    origin: Origin,
}

// The tag is as wide as the payload. This avoids a store-forwarding stall when a value is moved
// right after it was written.
#[repr(u64)]
enum Repr {
    Null(Option<Arc<Type>>),
    Bool(bool),
    Int(i64),
    /// An integer with [`COUNT_PRECISION`].
    Count(i64),
    Float(f64),
    /// An integer or float with an uncommon precision.
    Precise(Arc<Precise>),
    Big(Arc<BigNumber>),
    String(ArcStr),
    List(Seq),
    Tuple(Seq),
    Set(Seq),
    Map(Map),
    Object(Map),
    Unknown(Arc<Unknown>),
    Capsule(Arc<Capsule>),
}

struct Precise {
    small: Small,
    precision: u32,
}

impl Clone for Repr {
    // Assembling the clone in memory and then moving it costs three times as much.
    #[expect(clippy::inline_always, reason = "measurably speeds up copying map entries")]
    #[inline(always)]
    fn clone(&self) -> Self {
        match self {
            Self::Null(ty) => Self::Null(ty.clone()),
            Self::Bool(b) => Self::Bool(*b),
            Self::Int(n) => Self::Int(*n),
            Self::Count(n) => Self::Count(*n),
            Self::Float(n) => Self::Float(*n),
            Self::Precise(n) => Self::Precise(n.clone()),
            Self::Big(n) => Self::Big(n.clone()),
            Self::String(s) => Self::String(s.clone()),
            Self::List(s) => Self::List(s.clone()),
            Self::Tuple(s) => Self::Tuple(s.clone()),
            Self::Set(s) => Self::Set(s.clone()),
            Self::Map(m) => Self::Map(m.clone()),
            Self::Object(m) => Self::Object(m.clone()),
            Self::Unknown(u) => Self::Unknown(u.clone()),
            Self::Capsule(c) => Self::Capsule(c.clone()),
        }
    }
}

impl Value {
    /// The untyped null.
    pub const NULL: Self = Self::plain(Repr::Null(None));

    const fn plain(repr: Repr) -> Self {
        Self { repr, marks: Marks::NONE, origin: Origin::NONE }
    }

    /// Creates a typed null.
    pub fn null_of(ty: Type) -> Self {
        Self::plain(Repr::Null(Some(Arc::new(ty))))
    }

    /// Creates a boolean.
    pub const fn bool(value: bool) -> Self {
        Self::plain(Repr::Bool(value))
    }

    /// Creates an integer.
    pub const fn int(value: i64) -> Self {
        Self::plain(Repr::Int(value))
    }

    /// Creates a float with full precision. For an HCL number, use [`Value::from_f64`].
    pub const fn float(value: f64) -> Self {
        Self::plain(Repr::Float(value))
    }

    pub(crate) fn small(small: Small, precision: u32) -> Self {
        match small {
            Small::Int(n) if precision == NUMBER_PRECISION => Self::plain(Repr::Int(n)),
            Small::Int(n) if precision == COUNT_PRECISION => Self::plain(Repr::Count(n)),
            Small::Float(n) if precision == NUMBER_PRECISION => Self::plain(Repr::Float(n)),
            small => Self::plain(Repr::Precise(Arc::new(Precise { small, precision }))),
        }
    }

    /// Creates an integer with [`COUNT_PRECISION`], as HCL functions return for counts.
    pub const fn count(n: i64) -> Self {
        Self::plain(Repr::Count(n))
    }

    /// Matches the common case of two unmarked integers with full precision.
    pub(crate) fn both_ints(&self, other: &Self) -> Option<(i64, i64)> {
        match (&self.repr, &other.repr) {
            (Repr::Int(a), Repr::Int(b)) if (self.marks | other.marks).is_empty() => Some((*a, *b)),
            _ => None,
        }
    }

    /// Returns the mantissa bits that go-cty would keep for this number, ignoring marks. Returns
    /// `None` for other values.
    ///
    /// Parsed numbers have [`NUMBER_PRECISION`] and counts have [`COUNT_PRECISION`]. Arithmetic
    /// rounds to the higher precision of its operands. Equality ignores precision.
    pub fn precision(&self) -> Option<u32> {
        match &self.repr {
            Repr::Int(_) | Repr::Float(_) => Some(NUMBER_PRECISION),
            Repr::Count(_) => Some(COUNT_PRECISION),
            Repr::Precise(n) => Some(n.precision),
            Repr::Big(n) => Some(n.precision()),
            _ => None,
        }
    }

    /// Creates a big number. An integer that fits is stored as an `i64`.
    pub fn big(number: BigNumber) -> Self {
        let number = number.normal();
        match &number {
            BigNumber::Integer(n) => match i64::try_from(n) {
                Ok(small) => Self::int(small),
                Err(_) => Self::plain(Repr::Big(Arc::new(number))),
            },
            BigNumber::Float(_) => Self::plain(Repr::Big(Arc::new(number))),
        }
    }

    /// Creates a string without normalizing it.
    #[inline]
    pub fn string(text: impl Into<ArcStr>) -> Self {
        Self::plain(Repr::String(text.into()))
    }

    /// Creates a string normalized to NFC, as HCL requires.
    pub fn text(text: &str) -> Self {
        if text.is_ascii() || is_nfc_quick(text.chars()) == IsNormalized::Yes {
            Self::string(text)
        } else {
            Self::string(text.nfc().collect::<String>())
        }
    }

    /// Creates a list.
    pub fn list(elements: impl Into<Seq>) -> Self {
        Self::plain(Repr::List(elements.into()))
    }

    /// Creates a tuple.
    pub fn tuple(elements: impl Into<Seq>) -> Self {
        Self::plain(Repr::Tuple(elements.into()))
    }

    /// Creates a data set, sorted by [`Value::total_cmp`] and deduplicated by `==`. For an HCL set,
    /// use [`Value::set_of`].
    pub fn set(mut elements: Vec<Self>, element: Option<Type>) -> Self {
        elements.sort_by(Self::total_cmp);
        elements.dedup();
        Self::plain(Repr::Set(Seq::typed(elements, element)))
    }

    /// Creates a set from elements that are already distinct and ordered.
    pub(crate) fn of_distinct(elements: Seq) -> Self {
        Self::plain(Repr::Set(elements))
    }

    /// Creates a map.
    pub fn map(entries: impl Into<Map>) -> Self {
        Self::plain(Repr::Map(entries.into()))
    }

    /// Creates an object.
    pub fn object(attributes: impl Into<Map>) -> Self {
        Self::plain(Repr::Object(attributes.into()))
    }

    /// Creates a value that is not known yet.
    pub fn unknown(unknown: Unknown) -> Self {
        Self::plain(Repr::Unknown(Arc::new(unknown)))
    }

    pub(crate) fn shared_unknown(unknown: Arc<Unknown>) -> Self {
        Self::plain(Repr::Unknown(unknown))
    }

    /// Creates a value of a dialect-specific type.
    #[inline]
    pub fn capsule(capsule: Capsule) -> Self {
        Self::plain(Repr::Capsule(Arc::new(capsule)))
    }

    /// Adds marks.
    #[must_use]
    #[inline]
    pub fn marked(mut self, marks: Marks) -> Self {
        self.marks |= marks;
        self
    }

    /// Replaces the origin.
    #[must_use]
    pub const fn at(mut self, origin: Origin) -> Self {
        self.origin = origin;
        self
    }

    /// Returns the value's own marks, excluding those of nested values.
    pub const fn marks(&self) -> Marks {
        self.marks
    }

    /// Returns where the value was written.
    pub const fn origin(&self) -> Origin {
        self.origin
    }

    /// Returns a view to match on. A marked value gives [`Kind::Marked`].
    #[inline]
    pub fn kind(&self) -> Kind<'_> {
        if self.marks.is_empty() { self.content() } else { Kind::Marked(Marked(self)) }
    }

    /// Like [`Value::kind`], ignoring marks. Only for operations that never expose the content.
    #[inline]
    pub(crate) fn content(&self) -> Kind<'_> {
        match &self.repr {
            Repr::Null(_) => Kind::Null,
            Repr::Bool(b) => Kind::Bool(*b),
            Repr::Int(n) | Repr::Count(n) => Kind::Int(*n),
            Repr::Float(n) => Kind::Float(*n),
            Repr::Precise(n) => match n.small {
                Small::Int(n) => Kind::Int(n),
                Small::Float(n) => Kind::Float(n),
            },
            Repr::Big(n) => Kind::Big(n),
            Repr::String(s) => Kind::String(s),
            Repr::List(s) => Kind::List(s),
            Repr::Tuple(s) => Kind::Tuple(s),
            Repr::Set(s) => Kind::Set(s),
            Repr::Map(m) => Kind::Map(m),
            Repr::Object(m) => Kind::Object(m),
            Repr::Unknown(u) => Kind::Unknown(u),
            Repr::Capsule(c) => Kind::Capsule(c),
        }
    }

    /// Removes the given marks and keeps any others.
    #[must_use]
    #[inline]
    pub fn reveal(&self, marks: Marks) -> Self {
        Self { marks: self.marks.without(marks), ..self.clone() }
    }

    /// Returns the declared type of a null, if any.
    pub fn null_type(&self) -> Option<&Type> {
        match &self.repr {
            Repr::Null(Some(ty)) => Some(ty),
            _ => None,
        }
    }

    /// Whether this is an unmarked null.
    #[inline]
    pub fn is_null(&self) -> bool {
        matches!(self.kind(), Kind::Null)
    }

    /// Returns the content of an unmarked boolean.
    #[inline]
    pub fn as_bool(&self) -> Option<bool> {
        if let Kind::Bool(b) = self.kind() { Some(b) } else { None }
    }

    /// Returns the content of an unmarked 64-bit integer.
    #[inline]
    pub fn as_int(&self) -> Option<i64> {
        if let Kind::Int(n) = self.kind() { Some(n) } else { None }
    }

    /// Returns the content of an unmarked string.
    #[inline]
    pub fn as_str(&self) -> Option<&str> {
        if let Kind::String(s) = self.kind() { Some(s) } else { None }
    }

    /// Returns the elements of an unmarked list, tuple or set.
    #[inline]
    pub fn as_seq(&self) -> Option<&Seq> {
        match self.kind() {
            Kind::List(s) | Kind::Tuple(s) | Kind::Set(s) => Some(s),
            _ => None,
        }
    }

    /// Returns the entries of an unmarked map or object.
    #[inline]
    pub fn as_map(&self) -> Option<&Map> {
        match self.kind() {
            Kind::Map(m) | Kind::Object(m) => Some(m),
            _ => None,
        }
    }

    /// Returns the value for a key of an unmarked map or object.
    pub fn member(&self, name: &str) -> Option<&Self> {
        self.as_map()?.get(crate::Key::new(name))
    }

    /// Whether the value or anything in it is marked, including keys. Takes constant time.
    #[inline]
    pub fn contains_marks(&self) -> bool {
        self.summary().has(Summary::MARKS)
    }

    /// Whether the value or anything in it is unknown. Takes constant time.
    pub fn contains_unknown(&self) -> bool {
        self.summary().has(Summary::UNKNOWN)
    }

    /// Whether the value or anything in it is a capsule. Takes constant time.
    #[inline]
    pub fn contains_capsule(&self) -> bool {
        self.summary().has(Summary::CAPSULE)
    }

    /// Returns the nesting depth, including keys: 0 for a scalar, 1 for `[]`, 2 for `[[]]`. Takes
    /// constant time.
    ///
    /// This crate drops, compares, hashes, walks and writes values of any depth without overflowing
    /// the stack. Check the depth before you recurse over a value. Readers limit it to
    /// [`Value::MAX_DEPTH`], even across aliases.
    #[inline]
    pub fn depth(&self) -> u32 {
        self.summary().depth()
    }

    /// Returns the number of nested values at all depths, which is the cost of a full traversal.
    ///
    /// A scalar has 0, and a shared value counts once per occurrence. Takes constant time and
    /// saturates at `u32::MAX`.
    #[inline]
    pub fn content_len(&self) -> u32 {
        self.summary().values()
    }

    /// Counts the values that share the memory of an unmarked list or map, this one included.
    pub fn owners(&self) -> Option<usize> {
        self.as_seq().map(Seq::owners).or_else(|| self.as_map().map(Map::owners))
    }

    /// The maximum depth that readers accept. Encoding a deeper value, or turning it into a string,
    /// is an error too.
    pub const MAX_DEPTH: u32 = 200;

    /// Whether the value's summary is empty.
    pub(crate) const fn is_plain(&self) -> bool {
        let is_plain = matches!(
            self.repr,
            Repr::Null(_)
                | Repr::Bool(_)
                | Repr::Int(_)
                | Repr::Count(_)
                | Repr::Float(_)
                | Repr::Precise(_)
                | Repr::Big(_)
                | Repr::String(_)
        );
        is_plain && self.marks.is_empty()
    }

    #[inline]
    pub(crate) fn summary(&self) -> Summary {
        let own = if self.marks.is_empty() { Summary::NONE } else { Summary::MARKS };
        own | match &self.repr {
            Repr::List(s) | Repr::Tuple(s) | Repr::Set(s) => s.summary(),
            Repr::Map(m) | Repr::Object(m) => m.summary(),
            Repr::Unknown(_) => Summary::UNKNOWN,
            Repr::Capsule(_) => Summary::CAPSULE,
            _ => Summary::NONE,
        }
    }

    /// Moves deeply nested elements out, unless the collection is shared.
    pub(crate) fn take_deep(&mut self, into: &mut Vec<Self>) {
        match &mut self.repr {
            Repr::List(s) | Repr::Tuple(s) | Repr::Set(s) => s.take_deep(into),
            Repr::Map(m) | Repr::Object(m) => m.take_deep(into),
            _ => {}
        }
    }

    /// Returns the name of the kind for messages, for example `string`, `integer` or `list`.
    pub fn kind_name(&self) -> &'static str {
        match self.content() {
            Kind::Null => "null",
            Kind::Bool(_) => "boolean",
            Kind::Int(_) | Kind::Big(BigNumber::Integer(_)) => "integer",
            Kind::Float(_) | Kind::Big(BigNumber::Float(_)) => "float",
            Kind::String(_) => "string",
            Kind::List(_) => "list",
            Kind::Tuple(_) => "tuple",
            Kind::Set(_) => "set",
            Kind::Map(_) => "map",
            Kind::Object(_) => "object",
            Kind::Unknown(_) => "unknown",
            Kind::Capsule(c) => c.type_name,
            Kind::Marked(_) => "marked",
        }
    }

    /// Returns the kind with its article, for example `an integer`, `a list` or `null`.
    pub fn kind_phrase(&self) -> String {
        match self.kind_name() {
            kind @ ("null" | "unknown" | "marked") => kind.to_owned(),
            kind if kind.starts_with(['a', 'e', 'i', 'o', 'u']) => format!("an {kind}"),
            kind => format!("a {kind}"),
        }
    }
}

impl From<Vec<Value>> for Seq {
    fn from(elements: Vec<Value>) -> Self {
        Self::new(elements)
    }
}

impl From<Vec<crate::Entry>> for Map {
    fn from(entries: Vec<crate::Entry>) -> Self {
        Self::new(entries)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_24_bytes_and_an_entry_32() {
        assert_eq!(size_of::<Value>(), 24);
        assert_eq!(size_of::<Option<Value>>(), 24);
        assert_eq!(size_of::<crate::Entry>(), 32);
        assert_eq!(size_of::<Seq>(), 8);
        assert_eq!(size_of::<Map>(), 8);
    }

    #[test]
    fn values_and_keys_may_be_shared_by_threads() {
        fn shared<T: Send + Sync>() {}
        shared::<Value>();
        shared::<crate::Key>();
        shared::<crate::Path>();
    }

    #[test]
    fn there_is_one_big_zero_and_small_integers_are_small() {
        let zero = |text: &str| Value::big(BigNumber::from_decimal(text).expect("a number"));
        assert_eq!(zero("-0.0"), zero("0.0"));
        assert_eq!(zero("12").as_int(), Some(12));
        let negative = dashu_float::FBig::from_repr_const(dashu_float::Repr::neg_zero());
        assert_eq!(Value::big(BigNumber::Float(negative)), zero("0.0"));
    }

    #[test]
    fn a_marked_value_shows_only_its_marks() {
        let secret = Value::string("hunter2").marked(Marks::SENSITIVE);
        let list = Value::list(vec![secret.clone(), Value::int(1)]);
        assert!(!format!("{list:?}").contains("hunter2"));
        assert!(list.contains_marks());
        assert_eq!(secret.as_str(), None);
        assert_eq!(secret.reveal(Marks::SENSITIVE).as_str(), Some("hunter2"));
    }
}
