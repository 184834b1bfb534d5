//! Converting YAML and JSON data to HCL values.

use std::fmt;

use strata_value::{CapsuleData, Entry, Key, KeyName, Kind, Map, Origin, Path, Value};

/// Converts data from a YAML or JSON reader to an HCL value.
///
/// Lists become tuples, and maps become objects sorted by key. Strings and keys are normalized to
/// NFC, and numbers to their canonical form. Number and bool keys become strings. Origins are
/// preserved. Fails if HCL cannot represent the data, or if it nests deeper than
/// [`Value::MAX_DEPTH`].
pub fn of_data(data: &Value) -> Result<Value, DataError> {
    if data.depth() > Value::MAX_DEPTH {
        return Err(DataError::new(DataProblem::TooDeep, data.origin()));
    }
    value(data)
}

/// An error for data that HCL cannot represent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DataError {
    /// The path to the offending value.
    pub path: Path,
    /// Where the value was defined.
    pub origin: Origin,
    /// The cause of the error.
    pub problem: DataProblem,
}

/// The cause of a [`DataError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataProblem {
    /// A float is NaN.
    NotANumber,
    /// A number is out of range.
    OutOfRange,
    /// A value is binary data.
    Bytes,
    /// A key is null or a collection.
    Key,
    /// Two keys convert to the same string.
    SameKey(Key),
    /// The data is nested too deeply.
    TooDeep,
}

impl fmt::Display for DataProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotANumber => f.write_str("HCL cannot represent NaN"),
            Self::OutOfRange => f.write_str("the number is out of range"),
            Self::Bytes => f.write_str("HCL cannot represent binary data"),
            Self::Key => f.write_str("a key must be a string, number or bool"),
            Self::SameKey(key) => write!(f, "duplicate key `{key}`"),
            Self::TooDeep => {
                write!(f, "collections are nested more than {} levels deep", Value::MAX_DEPTH)
            }
        }
    }
}

impl fmt::Display for DataError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.problem)?;
        if self.path.is_empty() { Ok(()) } else { write!(f, " (at `{}`)", self.path) }
    }
}

impl std::error::Error for DataError {}

impl DataError {
    fn new(problem: DataProblem, origin: Origin) -> Self {
        Self { path: Path::ROOT, origin, problem }
    }

    /// Prepends a step to the error's path.
    fn within(self, step: impl Into<strata_value::Step>) -> Self {
        let steps = [step.into()].into_iter().chain(self.path.steps().iter().copied());
        Self { path: steps.collect(), ..self }
    }
}

fn value(data: &Value) -> Result<Value, DataError> {
    let fail = |problem| DataError::new(problem, data.origin());
    let value = match data.kind() {
        Kind::Float(n) if n.is_nan() => return Err(fail(DataProblem::NotANumber)),
        Kind::Float(_) | Kind::Big(_) => {
            data.canonical_number().map_err(|_| fail(DataProblem::OutOfRange))?
        }
        Kind::String(text) => Value::text(text),
        Kind::List(list) | Kind::Tuple(list) | Kind::Set(list) => {
            let element = |(at, data)| value(data).map_err(|error| error.within(at));
            Value::tuple(list.iter().enumerate().map(element).collect::<Result<Vec<_>, _>>()?)
        }
        Kind::Map(map) | Kind::Object(map) => object(map)?,
        Kind::Capsule(capsule) => match &capsule.data {
            CapsuleData::Text(text) => Value::text(text),
            CapsuleData::Bytes(_) => return Err(fail(DataProblem::Bytes)),
        },
        Kind::Null | Kind::Bool(_) | Kind::Int(_) | Kind::Unknown(_) | Kind::Marked(_) => {
            return Ok(data.clone());
        }
    };
    Ok(value.at(data.origin()))
}

fn object(map: &Map) -> Result<Value, DataError> {
    let mut entries = Vec::with_capacity(map.len());
    for entry in map {
        let key = key(entry)?;
        let value = value(&entry.value).map_err(|error| error.within(key))?;
        entries.push(Entry { key, key_origin: entry.key_origin, value });
    }
    entries.sort_by(|a, b| a.key.cmp_text(b.key));
    if let Some(pair) = entries.windows(2).find(|pair| pair[0].key == pair[1].key) {
        let (key, origin) = (pair[1].key, pair[1].key_origin);
        return Err(DataError::new(DataProblem::SameKey(key), origin));
    }
    Ok(Value::object(Map::new(entries)))
}

fn key(entry: &Entry) -> Result<Key, DataError> {
    let fail = || DataError::new(DataProblem::Key, entry.key_origin);
    let text = match entry.key.name() {
        KeyName::Text(text) if text.is_ascii() => return Ok(entry.key),
        KeyName::Text(text) => Value::text(text),
        KeyName::Other(other) => {
            let truth = other.as_bool().map(|truth| truth.to_string());
            let number = || value(other).ok()?.number_text();
            return truth.or_else(number).map(|text| Key::new(&text)).ok_or_else(fail);
        }
    };
    text.as_str().map(Key::new).ok_or_else(fail)
}

#[cfg(test)]
mod tests {
    use strata_value::{Capsule, json};

    use super::*;

    fn data(text: &str) -> Value {
        json::parse(text).expect("JSON")
    }

    #[test]
    fn lists_are_tuples_and_maps_are_objects_in_order() {
        let value = of_data(&data(r#"{"b": [1, 2.0], "a": {}}"#)).expect("valid data");
        let Kind::Object(map) = value.kind() else { panic!("an object") };
        let names: Vec<String> = map.iter().map(|e| e.key.to_string()).collect();
        assert_eq!(names, ["a", "b"]);
        let tuple = Value::tuple(vec![Value::int(1), Value::int(2)]);
        assert_eq!(map.get(Key::new("b")), Some(&tuple));
        assert_eq!(map.get(Key::new("a")), Some(&Value::object(Map::default())));
    }

    #[test]
    fn strings_and_keys_are_normalized() {
        let value = of_data(&data("{\"e\u{301}\": \"u\u{308}\"}")).expect("valid data");
        let map = value.as_map().expect("an object");
        assert_eq!(map.get(Key::new("é")).and_then(Value::as_str), Some("ü"));
    }

    #[test]
    fn keys_become_strings() {
        let keys = [Value::int(1), Value::float(1.5), Value::bool(true)];
        let map: Map = keys.iter().map(|key| (Key::of(key), Value::NULL)).collect();
        let value = of_data(&Value::map(map)).expect("valid data");
        let names: Vec<_> =
            value.as_map().expect("an object").iter().map(|e| e.key.to_string()).collect();
        assert_eq!(names, ["1", "1.5", "true"]);
    }

    #[track_caller]
    fn check_error(data: Value, expected: &str) {
        let data =
            Value::map([(Key::new("a"), Value::list(vec![data]))].into_iter().collect::<Map>());
        assert_eq!(of_data(&data).expect_err("invalid data").to_string(), expected);
    }

    #[test]
    fn unrepresentable_data_reports_its_path() {
        check_error(Value::float(f64::NAN), "HCL cannot represent NaN (at `a.0`)");
        let bytes = CapsuleData::Bytes([0xff].into());
        let bytes = Value::capsule(Capsule { type_name: "bytes", data: bytes });
        check_error(bytes, "HCL cannot represent binary data (at `a.0`)");
        check_error(data("{\"e\u{301}\": 1, \"é\": 2}"), "duplicate key `é` (at `a.0`)");
        let null_key: Map = [(Key::of(&Value::NULL), Value::NULL)].into_iter().collect();
        let message = "a key must be a string, number or bool (at `a.0`)";
        check_error(Value::map(null_key), message);
        let deep = (0..=Value::MAX_DEPTH).fold(Value::NULL, |v, _| Value::list(vec![v]));
        let error = of_data(&deep).expect_err("too deep");
        assert_eq!(error.problem, DataProblem::TooDeep);
    }
}
