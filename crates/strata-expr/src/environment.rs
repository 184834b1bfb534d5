//! The interface between an expression and the program that evaluates it.

use strata_value::{Key, Map, Value};

/// Provides the variables and functions for an evaluation.
///
/// An expression can access nothing else. Even `now()` only works if [`Self::now`] supplies the
/// time.
pub trait Environment {
    /// Returns a variable's value. The expression sees `None` as `nil`.
    fn variable(&self, name: Key) -> Option<&Value>;

    /// Returns all variables, for `$env`.
    fn variables(&self) -> Map {
        Map::default()
    }

    /// Calls a function declared in [`Names`](crate::Names). Returns `None` if it does not exist.
    ///
    /// Arguments keep their marks, and the implementation must mark the result. An error is one
    /// line without a full stop and must not contain marked values.
    fn call(&self, function: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        let _ = (function, arguments);
        None
    }

    /// Calls a method that is not built in. Returns `None` if the value has no such method.
    ///
    /// An error is one line without a full stop and must not contain marked values.
    fn method(&self, of: &Value, name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        let _ = (of, name, arguments);
        None
    }

    /// Returns the current time in nanoseconds since the Unix epoch, if available.
    fn now(&self) -> Option<i128> {
        None
    }

    /// Whether an absent key gives a [missing value](crate::missing), which cannot be printed.
    fn tracks_missing(&self) -> bool {
        false
    }

    /// Whether `map` lacks a key only because its value is `""`. Such a key is not missing.
    fn omits_empty(&self, map: &Map, key: Key) -> bool {
        let _ = (map, key);
        false
    }
}

/// An environment with variables but no functions.
impl Environment for Map {
    fn variables(&self) -> Map {
        self.clone()
    }

    fn variable(&self, name: Key) -> Option<&Value> {
        self.get(name)
    }
}

/// The empty environment.
impl Environment for () {
    fn variable(&self, _name: Key) -> Option<&Value> {
        None
    }
}
