//! Indexing, attribute access and length.

use super::truth::Truth;
use crate::{Key, Kind, OperationError, Type, Value};

impl Value {
    /// Indexes a list or tuple with a non-negative whole number, or a map with a string.
    ///
    /// The result also has the marks of the collection and the key. It is unknown if either of them
    /// is.
    pub fn index(&self, key: &Self) -> Result<Self, OperationError> {
        Ok(index(self, key)?.marked(self.marks() | key.marks()))
    }

    /// Whether a list, tuple or map contains the key, which may have any type.
    pub fn has_index(&self, key: &Self) -> Result<Self, OperationError> {
        Ok(has_index(self, key)?.value(self.marks() | key.marks()))
    }

    /// Returns the length of a list, set, map, tuple or object, with [`COUNT_PRECISION`].
    ///
    /// The length of an unknown tuple or object follows from its type. Other unknown collections,
    /// and sets with unknown elements, give an unknown number with bounds.
    ///
    /// [`COUNT_PRECISION`]: crate::COUNT_PRECISION
    pub fn length(&self) -> Result<Self, OperationError> {
        let known = match self.content() {
            Kind::Tuple(s) | Kind::List(s) => Some(s.len()),
            Kind::Map(m) | Kind::Object(m) => Some(m.len()),
            Kind::Set(s) => (s.len() < 2 || !self.contains_unknown()).then_some(s.len()),
            Kind::Unknown(u) => match &u.ty {
                Type::Tuple(elements) => Some(elements.len()),
                Type::Object(ty) => Some(ty.len()),
                Type::Dynamic | Type::List(_) | Type::Set(_) | Type::Map(_) => None,
                _ => return Err(OperationError::NotACollection),
            },
            Kind::Null => return Err(OperationError::Null),
            _ => return Err(OperationError::NotACollection),
        };
        let length = match known {
            Some(len) => Self::count(i64::try_from(len).unwrap_or(i64::MAX)),
            None => unknown_length(self),
        };
        Ok(length.marked(self.marks()))
    }
}

fn unknown_length(collection: &Value) -> Value {
    let (least, greatest) = collection.length_range();
    let count = |n: u64| Value::count(i64::try_from(n).unwrap_or(i64::MAX));
    let mut length = Value::unknown_of(Type::Number).refine().not_null();
    length = length.number_min(count(least), true);
    if let Some(greatest) = greatest {
        length = length.number_max(count(greatest), true);
    }
    length.finish().unwrap_or_else(|_| Value::unknown_not_null(Type::Number))
}

fn index(collection: &Value, key: &Value) -> Result<Value, OperationError> {
    let found = match collection.content() {
        Kind::List(seq) => match position(key)? {
            Some(at) => seq.get(at).cloned(),
            None => Some(Value::unknown_of(element_type(collection))),
        },
        Kind::Tuple(seq) => match position(key)? {
            Some(at) => seq.get(at).cloned(),
            None => Some(Value::dynamic()),
        },
        Kind::Map(map) => match text(key)? {
            Some(text) => Key::known(text).and_then(|key| map.get(key)).cloned(),
            None => Some(Value::unknown_of(element_type(collection))),
        },
        Kind::Unknown(u) => match &u.ty {
            Type::Dynamic => Some(Value::dynamic()),
            Type::List(element) => {
                position(key).map(|_| Some(Value::unknown_of((**element).clone())))?
            }
            Type::Map(element) => {
                text(key).map(|_| Some(Value::unknown_of((**element).clone())))?
            }
            Type::Tuple(elements) => match position(key)? {
                Some(at) => elements.get(at).map(|ty| Value::unknown_of(ty.clone())),
                None => Some(Value::dynamic()),
            },
            _ => return Err(OperationError::NotACollection),
        },
        Kind::Null => return Err(OperationError::Null),
        _ => return Err(OperationError::NotACollection),
    };
    found.ok_or(OperationError::NoSuchElement)
}

fn has_index(collection: &Value, key: &Value) -> Result<Truth, OperationError> {
    // A key of the wrong type is not an error here; it is just not found.
    let at = || position(key).unwrap_or(Some(usize::MAX));
    let unknown_key = matches!(key.content(), Kind::Unknown(u) if u.ty == Type::Dynamic);
    Ok(match collection.content() {
        Kind::List(seq) | Kind::Tuple(seq) => match at() {
            Some(at) => Truth::of(at < seq.len()),
            None => Truth::Unknown,
        },
        Kind::Map(map) => match text(key) {
            Ok(Some(text)) => {
                Truth::of(Key::known(text).is_some_and(|k| map.position(k).is_some()))
            }
            Ok(None) => Truth::Unknown,
            Err(_) => Truth::False,
        },
        Kind::Unknown(u) => match &u.ty {
            Type::Tuple(elements) => match at() {
                Some(at) => Truth::of(at < elements.len()),
                None => Truth::Unknown,
            },
            Type::List(_) if !unknown_key && key.ty() != Type::Number => Truth::False,
            Type::Map(_) if !unknown_key && key.ty() != Type::String => Truth::False,
            Type::Dynamic | Type::List(_) | Type::Map(_) => Truth::Unknown,
            _ => return Err(OperationError::NotACollection),
        },
        Kind::Null => return Err(OperationError::Null),
        _ => return Err(OperationError::NotACollection),
    })
}

fn element_type(collection: &Value) -> Type {
    collection.ty().element().map_or(Type::Dynamic, |element| (**element).clone())
}

/// Converts a key to an index, ignoring marks. Returns `None` if it is unknown, and `usize::MAX`
/// for a number that is not a valid index.
fn position(key: &Value) -> Result<Option<usize>, OperationError> {
    match key.content() {
        Kind::Unknown(u) if matches!(u.ty, Type::Number | Type::Dynamic) => Ok(None),
        Kind::Int(n) => Ok(Some(usize::try_from(n).unwrap_or(usize::MAX))),
        // This also matches negative zero.
        Kind::Float(n) => Ok(Some(if n == 0.0 { 0 } else { usize::MAX })),
        Kind::Big(_) => Ok(Some(usize::MAX)),
        Kind::Null => Err(OperationError::Null),
        _ => Err(OperationError::KeyType),
    }
}

/// Returns a string key, ignoring marks, or `None` if it is unknown.
fn text(key: &Value) -> Result<Option<&str>, OperationError> {
    match key.content() {
        Kind::Unknown(u) if matches!(u.ty, Type::String | Type::Dynamic) => Ok(None),
        Kind::String(text) => Ok(Some(text)),
        Kind::Null => Err(OperationError::Null),
        _ => Err(OperationError::KeyType),
    }
}
