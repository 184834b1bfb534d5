//! The rules of each type, one level deep: its kinds of value, their content and their parts.

use std::collections::HashSet;
use std::sync::LazyLock;

use dashu_int::IBig;
use strata_value::{Entry, Key, Map, Origin, Value};

use super::code::{INFERRED_TYPE, REFERENCE, TYPE};
use super::semver::Version;
use super::view::View;
use super::{Field, PathStep, Range, Type, build, timespan, timestamp};

static DATA_KEY: Type = Type::String(Range::ALL);
static RICH_DATA_KEY: LazyLock<Type> = LazyLock::new(|| build::plain("RichDataKey"));

/// Something to check in a collection.
#[derive(Clone, Copy)]
pub(super) enum Part<'t, 'v> {
    /// An element or an entry's value, with the origin of its key if it has one.
    Value(&'t Type, &'v Value, PathStep, Origin),
    Key(&'t Type, &'v Entry),
    /// A size that is outside its range.
    Size(Range<i64>, usize),
    /// A `Struct` key that the hash lacks.
    Missing(&'t Field, &'v Map),
    /// A key that the `Struct` lacks.
    Stray(&'v Entry),
}

/// Whether the type takes values of this kind, whatever they contain.
pub(super) fn is_kind(ty: &Type, value: &View<'_>) -> bool {
    let is_string = matches!(value, View::Text(_) | View::Bytes(_));
    let is_integer = matches!(value, View::Int(_) | View::BigInt(_));
    let is_collection = matches!(value, View::Array(_) | View::Hash(_));
    let is_scalar = is_string || is_integer || matches!(value, View::Float(_) | View::Bool(_));
    match (ty, value) {
        (Type::RichData, View::Other(TYPE | INFERRED_TYPE | REFERENCE | "deferred")) => true,
        (Type::NotUndef(_), View::Undef)
        | (Type::RichData | Type::Init(None, _), View::Symbol(_) | View::Other(_)) => false,
        (Type::Any | Type::NotUndef(_) | Type::RichData | Type::Init(..), _)
        | (Type::Undef | Type::Optional(_) | Type::Data, View::Undef)
        | (Type::Default, View::Default)
        | (Type::Boolean(_), View::Bool(_))
        | (Type::Float(_) | Type::Numeric, View::Float(_))
        | (Type::Array(..) | Type::Tuple(..), View::Array(_))
        | (Type::Hash(..) | Type::Struct(_), View::Hash(_))
        | (Type::Sensitive(_), View::Sensitive(_))
        | (Type::Binary, View::Binary(_))
        | (Type::Uri, View::Uri(_))
        | (Type::Scalar | Type::Regexp(_), View::Regexp(_))
        | (Type::Scalar | Type::SemVer(_), View::SemVer(_))
        | (Type::Scalar | Type::SemVerRange, View::SemVerRange(_))
        | (Type::Scalar | Type::Timestamp(_), View::Timestamp(_))
        | (Type::Scalar | Type::Timespan(_), View::Timespan(_)) => true,
        (Type::Integer(_) | Type::Numeric, _) => is_integer,
        (Type::String(_) | Type::Literal(_) | Type::Enum { .. } | Type::Pattern(_), _) => is_string,
        (Type::Scalar | Type::ScalarData, _) => is_scalar,
        (Type::Data, _) => is_scalar || is_collection,
        (Type::Collection(_), _) => is_collection,
        (Type::Iterable(_), _) => is_collection || is_string || is_integer,
        _ => false,
    }
}

/// Whether the type allows a scalar of the right kind, or `None` if a pattern cannot be run.
pub(super) fn allows(ty: &Type, value: &View<'_>) -> Option<bool> {
    Some(match (ty, value) {
        (Type::Integer(range), View::Int(n)) => range.contains(*n),
        (Type::Integer(range), View::BigInt(n)) if **n > IBig::ZERO => range.max.is_none(),
        (Type::Integer(range), _) => range.min.is_none(),
        // NaN is outside every range, even the unbounded one.
        (Type::Float(range), View::Float(n)) => !n.is_nan() && range.contains(*n),
        (Type::String(size), View::Text(text)) => {
            size.is_open() || size.contains_len(text.chars().count())
        }
        (Type::String(size), View::Bytes(bytes)) => size.contains_len(bytes.len()),
        (Type::Boolean(Some(wanted)), View::Bool(b)) => wanted == b,
        (Type::Literal(wanted), View::Text(text))
        | (Type::Regexp(Some(wanted)), View::Regexp(text)) => wanted == text,
        (Type::Enum { values, ignore_case }, View::Text(text)) => {
            values.iter().any(|v| v == text || *ignore_case && v.eq_ignore_ascii_case(text))
        }
        (Type::Pattern(patterns), _) if patterns.is_empty() => true,
        (Type::Pattern(patterns), View::Text(text)) => {
            crate::logic::any(patterns.iter().map(|pattern| pattern.try_match(text)))?
        }
        (Type::Literal(_) | Type::Enum { .. } | Type::Pattern(_), _) => false,
        (Type::Timestamp(range), View::Timestamp(text)) => {
            timestamp::from_text(text).is_some_and(|t| range.contains(t))
        }
        (Type::Timespan(range), View::Timespan(text)) => {
            timespan::from_text(text).is_some_and(|t| range.contains(t))
        }
        (Type::SemVer(ranges), View::SemVer(text)) if !ranges.is_empty() => {
            Version::parse(text).is_ok_and(|v| ranges.iter().any(|r| r.includes(&v)))
        }
        (Type::Iterable(element), value) => is_iterable(element.as_deref(), value),
        _ => true,
    })
}

fn is_iterable(element: Option<&Type>, scalar: &View<'_>) -> bool {
    match (element.filter(|ty| **ty != Type::Any), scalar) {
        (None, View::Int(n)) => *n >= 0,
        (None, View::BigInt(n)) => **n > IBig::ZERO,
        (None, _) => true,
        // The element type of an integer or string does not depend on its value. Puppet ignores
        // the sign here.
        (Some(ty), View::Int(_) | View::BigInt(_)) => {
            [i64::MIN, i64::MAX].iter().all(|n| ty.accepts(&Value::int(*n)))
        }
        (Some(ty), _) => ty.accepts(&Value::string("?")),
    }
}

/// Visits the parts of a collection of the right kind.
pub(super) fn parts<'t>(ty: &'t Type, value: &View<'_>, visit: &mut dyn FnMut(Part<'t, '_>)) {
    let len = match value {
        View::Array(elements) => elements.len(),
        View::Hash(map) => map.len(),
        _ => return,
    };
    if !size(ty).contains_len(len) {
        visit(Part::Size(size(ty), len));
    }
    match value {
        // Puppet drops the element type of an array that must be empty.
        View::Array(_) if matches!(ty, Type::Array(_, Range { max: Some(0), .. })) => {}
        View::Array(elements) => {
            for (at, value) in elements.iter().enumerate() {
                let Some(ty) = element_type(ty, at) else { break };
                visit(Part::Value(ty, value, PathStep::Index(at), value.origin()));
            }
        }
        View::Hash(map) => entries(ty, map, visit),
        _ => {}
    }
}

fn size(ty: &Type) -> Range<i64> {
    match ty {
        Type::Collection(size)
        | Type::Array(_, size)
        | Type::Hash(_, _, size)
        | Type::Tuple(_, Some(size)) => *size,
        Type::Tuple(types, None) => {
            let len = i64::try_from(types.len()).ok().filter(|len| *len > 0);
            Range { min: len, max: len }
        }
        _ => Range::ALL,
    }
}

fn element_type(ty: &Type, at: usize) -> Option<&Type> {
    match ty {
        Type::Array(ty, _) | Type::Iterable(Some(ty)) => Some(ty),
        Type::Tuple(types, None) => types.get(at),
        Type::Tuple(types, Some(_)) => types.get(at).or(types.last()),
        Type::Data | Type::RichData | Type::Init(None, _) => Some(ty),
        _ => None,
    }
}

fn entries<'t>(ty: &'t Type, map: &Map, visit: &mut dyn FnMut(Part<'t, '_>)) {
    let (key, value) = match ty {
        Type::Hash(key, value, _) => (&**key, &**value),
        Type::Data => (&DATA_KEY, ty),
        Type::RichData | Type::Init(None, _) => (&*RICH_DATA_KEY, ty),
        Type::Struct(declared) => return fields(declared, map, visit),
        Type::Iterable(Some(ty)) => {
            for entry in map {
                let pair = vec![entry.key.to_value().at(entry.key_origin), entry.value.clone()];
                visit(held_by(entry, ty, &Value::list(pair).at(entry.key_origin)));
            }
            return;
        }
        _ => return,
    };
    for entry in map {
        visit(Part::Key(key, entry));
        visit(held_by(entry, value, &entry.value));
    }
}

fn fields<'t>(fields: &'t [Field], map: &Map, visit: &mut dyn FnMut(Part<'t, '_>)) {
    let mut present = 0;
    for field in fields {
        if let Some(entry) = entry_of(field, map) {
            present += 1;
            visit(held_by(entry, field.written(), &entry.value));
        } else if !field.optional {
            visit(Part::Missing(field, map));
        }
    }
    if present < map.len() {
        strays(fields, map).for_each(|entry| visit(Part::Stray(entry)));
    }
}

fn held_by<'t, 'v>(entry: &Entry, ty: &'t Type, value: &'v Value) -> Part<'t, 'v> {
    Part::Value(ty, value, PathStep::Entry(entry.key), entry.key_origin)
}

pub(super) fn entry_of<'v>(field: &Field, map: &'v Map) -> Option<&'v Entry> {
    map.entry(Key::known(&field.name)?)
}

/// The entries that a `Struct` does not declare.
pub(super) fn strays<'v>(fields: &[Field], map: &'v Map) -> impl Iterator<Item = &'v Entry> {
    let names: HashSet<&str> = fields.iter().map(|field| field.name.as_str()).collect();
    map.iter().filter(move |entry| entry.key.as_str().is_none_or(|key| !names.contains(key)))
}
