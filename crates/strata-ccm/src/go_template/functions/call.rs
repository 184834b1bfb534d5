//! A function's view of its arguments.
//!
//! A function can only look into a value by opening it here, which records the marks for the result.
//! Values that it merely passes on, as `list` and `first` do, keep their own marks.

use std::cell::Cell;

use strata_expr::Environment;
use strata_expr::missing::{Missing, StandIn};
use strata_expr::value::string_bytes;
use strata_value::{Key, Kind, Map, Marks, Value};

use super::is_true;
use crate::go_template::{Result, State, printf};

pub(super) struct Call<'c> {
    pub(super) name: &'static str,
    /// Their number is within the function's bounds.
    pub(super) arguments: &'c [Value],
    pub(super) environment: &'c dyn Environment,
    pub(super) state: &'c State,
    marks: Cell<Marks>,
}

impl<'c> Call<'c> {
    pub(super) fn new(
        name: &'static str,
        arguments: &'c [Value],
        environment: &'c dyn Environment,
        state: &'c State,
    ) -> Self {
        Self { name, arguments, environment, state, marks: Cell::default() }
    }

    pub(super) fn marks(&self) -> Marks {
        self.marks.get()
    }

    fn record(&self, (value, marks): (Value, Marks)) -> Value {
        self.marks.set(self.marks() | marks);
        value
    }

    pub(super) fn open(&self, value: &Value) -> Value {
        self.record(self.state.open(value))
    }

    pub(super) fn open_deep(&self, value: &Value) -> Result<Value> {
        Ok(self.record(self.state.open_deep(value)?))
    }

    pub(super) fn is_true(&self, value: &Value) -> bool {
        is_true(&self.open(value))
    }

    /// Formats a value as `%v` does.
    pub(super) fn display(&self, value: &Value) -> Result<String> {
        self.utf8(printf::plain(&self.open_deep(value)?)?)
    }

    /// Formats all values but nil.
    pub(super) fn display_each(&self, values: &[Value]) -> Result<Vec<String>> {
        let mut texts = Vec::new();
        for value in values {
            if !self.open(value).is_null() {
                texts.push(self.display(value)?);
            }
        }
        Ok(texts)
    }

    fn utf8(&self, bytes: Vec<u8>) -> Result<String> {
        String::from_utf8(bytes).map_err(|_| self.error("needs a string that is valid UTF-8"))
    }

    pub(super) fn error(&self, predicate: &str) -> String {
        format!("`{}` {predicate}", self.name)
    }

    pub(super) fn get(&self, at: usize) -> Value {
        self.open(&self.arguments[at])
    }

    pub(super) fn mismatch(&self, at: usize, expected: &str) -> String {
        let found = self.get(at).kind_phrase();
        format!("argument {} of `{}` must be {expected}, not {found}", at + 1, self.name)
    }

    pub(super) fn bytes(&self, at: usize) -> Result<Vec<u8>> {
        let value = self.get(at);
        let bytes = string_bytes(&value).ok_or_else(|| self.mismatch(at, "a string"))?;
        self.state.spend_bytes(bytes.len())?;
        Ok(bytes.to_vec())
    }

    pub(super) fn text(&self, at: usize) -> Result<String> {
        self.utf8(self.bytes(at)?)
    }

    pub(super) fn integer(&self, at: usize) -> Result<i64> {
        match self.get(at).kind() {
            Kind::Int(n) => Ok(n),
            _ => Err(self.mismatch(at, "an integer")),
        }
    }

    pub(super) fn count(&self, at: usize) -> Result<usize> {
        self.integer(at)?.try_into().map_err(|_| self.error("needs a count that is not negative"))
    }

    pub(super) fn list(&self, at: usize) -> Result<Vec<Value>> {
        let value = self.get(at);
        let list = value.as_seq().ok_or_else(|| self.mismatch(at, "a list"))?;
        self.state.spend(list.len())?;
        Ok(list.to_vec())
    }

    /// A missing value is an empty map.
    pub(super) fn map(&self, at: usize) -> Result<Map> {
        match self.get(at) {
            value if value.is_null() => Ok(Map::default()),
            value => value.as_map().cloned().ok_or_else(|| self.mismatch(at, "a map")),
        }
    }

    /// Returns the result for a key that `map` lacks. `stand_in` is Go's.
    pub(super) fn absent(&self, map: &Map, key: Option<Key>, stand_in: StandIn) -> Value {
        if key.is_some_and(|key| self.environment.omits_empty(map, key)) {
            Value::text("")
        } else if self.environment.tracks_missing() {
            Missing::unnamed(stand_in).value()
        } else if stand_in == StandIn::Empty {
            Value::text("")
        } else {
            Value::NULL
        }
    }

    pub(super) fn strings(&self, texts: &mut dyn Iterator<Item = &str>) -> Result<Value> {
        let mut list = Vec::new();
        for text in texts {
            self.state.spend(1)?;
            list.push(Value::text(text));
        }
        Ok(Value::list(list))
    }
}
