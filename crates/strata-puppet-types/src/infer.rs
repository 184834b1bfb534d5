//! Finds the type of a value, for the function `type`.

use strata_value::Value;

use super::code::{INFERRED_TYPE, TYPE, nanoseconds, type_text};
use super::convert::capsule;
use super::view::{View, view};
use super::{Field, Range, Type};

/// How much the type of a value says. The examples are for `[1, 2]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Inference {
    /// `Tuple[Integer[1, 1], Integer[2, 2]]`
    Detailed,
    /// `Array[Integer[1, 2], 2, 2]`
    Reduced,
    /// `Array[Integer]`
    Generalized,
}

/// Finding the distinct types among elements takes quadratic time.
const MAX_ELEMENTS: usize = 1000;

impl Inference {
    /// Returns the type as a value, or `None` if Strata cannot tell it.
    ///
    /// A type may quote the value, so the value must have no mark but that of `Sensitive`.
    pub fn type_of(self, value: &Value) -> Option<Value> {
        let ty = match self {
            Self::Detailed => detailed(value)?,
            Self::Reduced => reduced(value)?,
            Self::Generalized => generalized(reduced(value)?)?,
        };
        if !ty.prints_exactly() {
            return None;
        }
        let has_literal = ty.descendants().any(|it| matches!(it, Type::Literal(_)));
        Some(capsule(if has_literal { INFERRED_TYPE } else { TYPE }, as_printed(ty).to_string()))
    }
}

fn detailed(value: &Value) -> Option<Type> {
    Some(match view(value) {
        View::Array(list) if !list.is_empty() => {
            Type::Tuple(list.iter().map(detailed).collect::<Option<_>>()?, None)
        }
        View::Hash(map) if map.iter().any(|it| it.key.as_str().is_none_or(str::is_empty)) => {
            let key = alternatives(map.iter().map(|it| it.key.to_value()))?;
            let value = alternatives(map.iter().map(|it| it.value.clone()))?;
            Type::Hash(key.into(), value.into(), Range::of_len(map.len()))
        }
        View::Hash(map) if !map.is_empty() => {
            let mut fields = Vec::new();
            for entry in map {
                let name = entry.key.as_str()?.into();
                fields.push(Field { name, optional: false, ty: detailed(&entry.value)? });
            }
            Type::Struct(fields)
        }
        View::SemVer(_) => return None,
        _ => reduced(value)?,
    })
}

fn alternatives(values: impl ExactSizeIterator<Item = Value>) -> Option<Type> {
    if values.len() > MAX_ELEMENTS {
        return None;
    }
    values.map(|it| detailed(&it)).collect::<Option<_>>().map(super::build::variant)
}

fn reduced(value: &Value) -> Option<Type> {
    Some(match view(value) {
        View::Undef => Type::Undef,
        View::Default => Type::Default,
        View::Bool(flag) => Type::Boolean(Some(flag)),
        View::Int(number) => Type::Integer(only(number)),
        View::Float(number) if number.is_finite() => Type::Float(only(number)),
        View::Text(text) => Type::Literal(text.into()),
        View::Regexp(source) => Type::Regexp(Some(source.into())),
        View::Binary(_) => Type::Binary,
        View::SemVer(_) => Type::SemVer(Vec::new()),
        View::SemVerRange(_) => Type::SemVerRange,
        View::Timespan(_) => Type::Timespan(only(nanoseconds(value)?)),
        View::Timestamp(_) => Type::Timestamp(only(nanoseconds(value)?)),
        // The type of any other content would give a part of it away.
        View::Sensitive(content) if matches!(view(&content), View::Text(_) | View::Int(_)) => {
            Type::Sensitive(Some(reduced(&content)?.generalize().into()))
        }
        View::Array(list) => {
            Type::Array(common_to(list.iter().cloned())?.into(), Range::of_len(list.len()))
        }
        View::Hash(map) => {
            let key = common_to(map.iter().map(|it| it.key.to_value()))?;
            let value = common_to(map.iter().map(|it| it.value.clone()))?;
            Type::Hash(key.into(), value.into(), Range::of_len(map.len()))
        }
        View::Other(TYPE) => Type::describing(type_text(value)?),
        _ => return None,
    })
}

const fn only<T: Copy>(value: T) -> Range<T> {
    Range { min: Some(value), max: Some(value) }
}

fn common_to(mut values: impl ExactSizeIterator<Item = Value>) -> Option<Type> {
    if values.len() > MAX_ELEMENTS {
        return None;
    }
    let Some(first) = values.next() else { return Some(Type::Any) };
    values.try_fold(reduced(&first)?, |ty, value| common(ty, reduced(&value)?))
}

/// Puppet leaves undef out, so `[1, undef]` is an array of integers.
fn common(one: Type, other: Type) -> Option<Type> {
    use Type::{Array, Enum, Float, Foreign, Hash, Integer, Literal, Regexp, Undef};
    const EMPTY: Range<i64> = Range { min: None, max: Some(0) };
    if other == Undef || one.includes(&other)? {
        return Some(one);
    }
    if one == Undef || other.includes(&one)? {
        return Some(other);
    }
    Some(match (one, other) {
        // Puppet has a type of its own for the elements of an empty collection, which wins over undef.
        (Array(_, EMPTY) | Hash(_, _, EMPTY), ty) | (ty, Array(_, EMPTY) | Hash(_, _, EMPTY))
            if ty.descendants().any(|it| *it == Undef) =>
        {
            return None;
        }
        (Array(_, EMPTY), Array(ty, _)) | (Array(ty, _), Array(_, EMPTY)) => Array(ty, Range::ALL),
        (Array(one, _), Array(other, _)) => Array(common(*one, *other)?.into(), Range::ALL),
        (Hash(_, _, EMPTY), Hash(key, ty, _)) | (Hash(key, ty, _), Hash(_, _, EMPTY)) => {
            Hash(key, ty, Range::ALL)
        }
        (Hash(key, one, _), Hash(other_key, other, _)) => {
            Hash(common(*key, *other_key)?.into(), common(*one, *other)?.into(), Range::ALL)
        }
        (Integer(one), Integer(other)) => Integer(hull(one, other)),
        (Float(one), Float(other)) => Float(hull(one, other)),
        (Literal(one), Literal(other)) => enumeration(vec![one, other])?,
        (Literal(text), Enum { values, .. }) | (Enum { values, .. }, Literal(text)) => {
            enumeration([values, vec![text]].concat())?
        }
        (Enum { values, .. }, Enum { values: more, .. }) => enumeration([values, more].concat())?,
        (Regexp(_), Regexp(_)) => Regexp(None),
        (Foreign(_), Foreign(_)) => return None,
        (one, other) => {
            for wide in [Type::Numeric, Type::ScalarData, Type::Scalar, Type::Data, Type::RichData]
            {
                if wide.includes(&one)? && wide.includes(&other)? {
                    return Some(wide);
                }
            }
            Type::Any
        }
    })
}

/// Returns the smallest range that covers two. Both have a maximum.
fn hull<T: PartialOrd + Copy>(one: Range<T>, other: Range<T>) -> Range<T> {
    Range {
        min: if one.min < other.min { one.min } else { other.min },
        max: if one.max > other.max { one.max } else { other.max },
    }
}

fn enumeration(mut values: Vec<arcstr::ArcStr>) -> Option<Type> {
    values.sort();
    values.dedup();
    (values.len() <= MAX_ELEMENTS).then_some(Type::Enum { values, ignore_case: false })
}

fn generalized(ty: Type) -> Option<Type> {
    Some(match ty {
        Type::Array(_, Range { max: Some(0), .. }) => {
            Type::Array(Type::Unknown("Unit".into()).into(), Range::ALL)
        }
        Type::Hash(_, _, Range { max: Some(0), .. }) => ty,
        Type::Array(ty, _) => Type::Array(generalized(*ty)?.into(), Range::ALL),
        Type::Hash(key, ty, _) => {
            Type::Hash(generalized(*key)?.into(), generalized(*ty)?.into(), Range::ALL)
        }
        Type::Enum { values, .. } => {
            let lengths = values.iter().map(|it| Range::of_len(it.chars().count()));
            Type::String(lengths.reduce(hull)?)
        }
        Type::Foreign(ref text) if text.matches('[').count() > 1 || text == "Type[Enum]" => {
            return None;
        }
        _ => ty.generalize(),
    })
}

/// Puppet prints the type of one string as `String`.
fn as_printed(ty: Type) -> Type {
    let all = |types: Vec<Type>| types.into_iter().map(as_printed).collect();
    match ty {
        Type::Literal(_) => Type::String(Range::ALL),
        Type::Array(ty, size) => Type::Array(as_printed(*ty).into(), size),
        Type::Hash(key, ty, size) => {
            Type::Hash(as_printed(*key).into(), as_printed(*ty).into(), size)
        }
        Type::Tuple(types, size) => Type::Tuple(all(types), size),
        Type::Variant(types) => Type::Variant(all(types)),
        Type::Struct(fields) => Type::Struct(
            fields.into_iter().map(|it| Field { ty: as_printed(it.ty), ..it }).collect(),
        ),
        other => other,
    }
}
