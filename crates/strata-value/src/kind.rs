//! The kinds of values.

use arcstr::ArcStr;

use crate::{BigNumber, Map, Marks, Seq, Unknown, Value};

/// A borrowed view of a value, for matching on its kind.
#[derive(Clone, Copy)]
pub enum Kind<'a> {
    /// Null.
    Null,
    /// A boolean.
    Bool(bool),
    /// A 64-bit integer.
    Int(i64),
    /// A 64-bit float. Some dialects distinguish it from an equal integer.
    Float(f64),
    /// A number that needs more than 64 bits.
    Big(&'a BigNumber),
    /// A string.
    String(&'a ArcStr),
    /// An ordered sequence.
    List(&'a Seq),
    /// A sequence whose elements may differ in type.
    Tuple(&'a Seq),
    /// Distinct values in the order of their constructor, [`Value::set`] or [`Value::set_of`].
    Set(&'a Seq),
    /// A map from keys to values.
    Map(&'a Map),
    /// Named attributes whose types may differ.
    Object(&'a Map),
    /// A value that is not known yet.
    Unknown(&'a Unknown),
    /// A value of a dialect-specific type.
    Capsule(&'a Capsule),
    /// A marked value; see [`Marked::reveal`].
    Marked(Marked<'a>),
}

/// A marked value. Reading its content requires naming its marks.
#[derive(Clone, Copy)]
pub struct Marked<'a>(pub(crate) &'a Value);

impl<'a> Marked<'a> {
    /// Returns the marks that guard the content.
    pub const fn marks(self) -> Marks {
        self.0.marks()
    }

    /// Returns the content if `marks` includes every mark of the value.
    #[inline]
    pub fn reveal(self, marks: Marks) -> Option<Kind<'a>> {
        marks.contains(self.0.marks()).then(|| self.0.content())
    }
}

/// A value of a dialect-specific type, such as a Ruby symbol, a Puppet timestamp or raw bytes.
///
/// Capsules are opaque: they are only passed along and compared by type and data.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Capsule {
    /// The dialect's name for the type, for example `symbol`, `timestamp` or `bytes`.
    pub type_name: &'static str,
    /// The payload.
    pub data: CapsuleData,
}

/// The payload of a [`Capsule`].
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum CapsuleData {
    /// The canonical string form of the value.
    Text(ArcStr),
    /// Binary data.
    Bytes(Box<[u8]>),
}
