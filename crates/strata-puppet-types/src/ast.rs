//! The representation of Puppet data types.

use arcstr::ArcStr;
use strata_value::Value;

use super::Pattern;
use super::semver_range::VersionRange;

/// A Puppet data type.
#[derive(Clone, Debug, PartialEq)]
pub enum Type {
    /// Any value, including undef.
    Any,
    /// Null.
    Undef,
    /// The value `default`, which data files spell as the Ruby symbol `:default`.
    Default,
    /// Any value except undef, optionally restricted to a type.
    NotUndef(Option<Box<Type>>),
    /// Undef or the type; without a type, undef only.
    Optional(Option<Box<Type>>),
    /// Strings, numbers, booleans, times, versions and regular expressions.
    Scalar,
    /// Strings, numbers and booleans.
    ScalarData,
    /// Values that JSON can represent. Keys must be strings.
    Data,
    /// `Data` and the other values that Puppet can serialize.
    RichData,
    /// Integers and floats.
    Numeric,
    /// Integers in a range.
    Integer(Range<i64>),
    /// Floats in a range.
    Float(Range<f64>),
    /// Strings whose length in characters is in a range.
    String(Range<i64>),
    /// One specific string, as in `Optional['text']`.
    Literal(ArcStr),
    /// Any boolean, or one specific boolean.
    Boolean(Option<bool>),
    /// One of a set of strings.
    Enum {
        /// The allowed strings, sorted. An empty list matches nothing.
        values: Vec<ArcStr>,
        /// Whether matching is case-insensitive.
        ignore_case: bool,
    },
    /// Strings that match one of the patterns; without patterns, all strings.
    Pattern(Vec<Pattern>),
    /// Any regular expression, or only the one with this source.
    Regexp(Option<ArcStr>),
    /// Arrays and hashes whose size is in a range.
    Collection(Range<i64>),
    /// Arrays with an element type and a size range.
    Array(Box<Type>, Range<i64>),
    /// Hashes with a key type, a value type and a size range.
    Hash(Box<Type>, Box<Type>, Range<i64>),
    /// Arrays with a type for each position. The last type repeats if a size is given.
    Tuple(Vec<Type>, Option<Range<i64>>),
    /// Hashes with a type for each key.
    Struct(Vec<Field>),
    /// One of several types.
    Variant(Vec<Type>),
    /// Strings, arrays, hashes and non-negative integers.
    Iterable(Option<Box<Type>>),
    /// A Sensitive value, optionally restricted by the type of its content.
    Sensitive(Option<Box<Type>>),
    /// Bytes.
    Binary,
    /// Instants, in nanoseconds since 1970.
    Timestamp(Range<i128>),
    /// Durations, in nanoseconds.
    Timespan(Range<i128>),
    /// Versions in one of the ranges, or any version if there are no ranges.
    SemVer(Vec<VersionRange>),
    /// Version ranges.
    SemVerRange,
    /// URIs.
    Uri,
    /// Values that convert to a type, given these extra arguments to its `new`.
    Init(Option<Box<Type>>, Vec<Value>),
    /// A Puppet type that no data can have, as written.
    Foreign(ArcStr),
    /// An unknown type, as written: a resource, a module's type alias or a typo. It accepts
    /// nothing, unless [`Aliases`](super::Aliases) defines it.
    Unknown(ArcStr),
}

/// An inclusive range. A missing bound is unlimited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Range<T> {
    /// The lower bound.
    pub min: Option<T>,
    /// The upper bound.
    pub max: Option<T>,
}

/// One key of a [`Type::Struct`].
#[derive(Clone, Debug, PartialEq)]
pub struct Field {
    /// The key.
    pub name: ArcStr,
    /// Whether the key may be absent.
    pub optional: bool,
    /// The type of its value.
    pub ty: Type,
}

impl<T: PartialOrd + Copy> Range<T> {
    /// The unbounded range.
    pub const ALL: Self = Self { min: None, max: None };

    /// Whether the value is in the range.
    pub fn contains(&self, value: T) -> bool {
        self.min.is_none_or(|min| min <= value) && self.max.is_none_or(|max| value <= max)
    }

    /// Whether the range has no bounds.
    pub fn is_open(&self) -> bool {
        self.min.is_none() && self.max.is_none()
    }
}

impl Range<i64> {
    /// The range of exactly one size. As in any size, a minimum of zero is left out.
    pub(super) fn of_len(len: usize) -> Self {
        let max = i64::try_from(len).ok();
        Self { min: max.filter(|it| *it > 0), max }
    }

    /// Whether the number of elements or characters is in the range.
    pub(crate) fn contains_len(&self, len: usize) -> bool {
        self.contains(i64::try_from(len).unwrap_or(i64::MAX))
    }
}

impl Field {
    /// A key without `Optional` or `NotUndef`, which may be absent if its value may be undef.
    ///
    /// If `has_aliases`, the answer may have to wait for them. A `Variant` of one type records
    /// that, since the parser produces none otherwise.
    pub(super) fn implied(name: ArcStr, ty: Type, has_aliases: bool) -> Self {
        let optional = ty.accepts(&Value::NULL);
        let is_deferred = has_aliases && !optional && ty.has_unknown();
        Self { name, optional, ty: if is_deferred { Type::Variant(vec![ty]) } else { ty } }
    }

    pub(super) fn written(&self) -> &Type {
        self.deferred().unwrap_or(&self.ty)
    }

    /// The type that decides whether the key may be absent, if [`Self::implied`] left that open.
    pub(super) fn deferred(&self) -> Option<&Type> {
        match &self.ty {
            Type::Variant(types) if types.len() == 1 => types.first(),
            _ => None,
        }
    }
}

impl Type {
    /// This type and all types inside it, in written order.
    pub fn descendants(&self) -> impl Iterator<Item = &Self> {
        let mut pending = vec![self];
        std::iter::from_fn(move || {
            let next = pending.pop()?;
            match next {
                Self::Optional(Some(ty))
                | Self::NotUndef(Some(ty))
                | Self::Sensitive(Some(ty))
                | Self::Iterable(Some(ty))
                | Self::Init(Some(ty), _)
                | Self::Array(ty, _) => pending.push(ty),
                Self::Hash(key, value, _) => pending.extend([&**value, &**key]),
                Self::Tuple(types, _) | Self::Variant(types) => pending.extend(types.iter().rev()),
                Self::Struct(fields) => pending.extend(fields.iter().rev().map(|field| &field.ty)),
                _ => {}
            }
            Some(next)
        })
    }

    pub(super) fn has_unknown(&self) -> bool {
        self.descendants().any(|ty| matches!(ty, Self::Unknown(_)))
    }

    /// Drops ranges, sizes and literal values, as `Sensitive` does with its parameter.
    #[must_use]
    pub(super) fn generalize(self) -> Self {
        let inner = |ty: Option<Box<Self>>| ty.map(|ty| Box::new(ty.generalize()));
        match self {
            Self::Integer(_) => Self::Integer(Range::ALL),
            Self::Float(_) => Self::Float(Range::ALL),
            Self::String(_) | Self::Literal(_) => Self::String(Range::ALL),
            Self::Boolean(_) => Self::Boolean(None),
            Self::Collection(_) => Self::Collection(Range::ALL),
            Self::Array(ty, _) => Self::Array(Box::new(ty.generalize()), Range::ALL),
            Self::Hash(key, value, _) => {
                Self::Hash(Box::new(key.generalize()), Box::new(value.generalize()), Range::ALL)
            }
            Self::Tuple(types, size) => {
                Self::Tuple(types.into_iter().map(Self::generalize).collect(), size)
            }
            Self::Variant(types) => {
                Self::Variant(types.into_iter().map(Self::generalize).collect())
            }
            Self::Optional(ty) => Self::Optional(inner(ty)),
            Self::NotUndef(ty) => Self::NotUndef(inner(ty)),
            Self::Iterable(ty) => Self::Iterable(inner(ty)),
            Self::Timestamp(_) => Self::Timestamp(Range::ALL),
            Self::Timespan(_) => Self::Timespan(Range::ALL),
            other => other,
        }
    }
}
