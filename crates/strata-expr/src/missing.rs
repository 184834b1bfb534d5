//! Follows a missing value from the key that lacks it to the place that would print it.
//!
//! In Expr, Jet and Go templates, a misspelled key is nil or `""`, and ends up in a file. If an
//! [`Environment`](crate::Environment) tracks missing values, such a key gives a [`Missing`] instead.
//! That is a null, so tests and defaults treat it as they always do, and lists, maps and variables
//! carry it. A function that converts it returns a missing value again. Only printing fails.
//!
//! With `LEVEL` unset:
//!
//! | expression | result |
//! | --- | --- |
//! | `lower(Environ.LEVEL)` | missing |
//! | `lower(Environ.LEVEL) == ""` | `true`, because the comparison sees the [`StandIn`] |
//! | `lower(Environ.LEVEL) ?? "info"` | `"info"` |

use strata_value::{Key, Kind, Type, Value};

/// A value that does not exist. As a [`Value`], it is a null whose type holds these fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Missing {
    /// Empty if the key was computed, because it may then be a secret.
    name: Key,
    stand_in: StandIn,
}

/// The value that the reference has in place of a missing one. Comparisons and functions see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StandIn {
    /// Nil, as for a key of the data.
    Nil,
    /// `""`, as for an environment variable.
    Empty,
    /// 0, as for the length of that string.
    Zero,
}

impl Missing {
    /// Creates the value of a key that the template spells out.
    pub const fn named(name: Key, stand_in: StandIn) -> Self {
        Self { name, stand_in }
    }

    /// Creates a value whose key no message may show.
    pub fn unnamed(stand_in: StandIn) -> Self {
        Self::named(Key::new(""), stand_in)
    }

    /// Recognizes a missing value. A null that somebody has written is none.
    pub fn of(value: &Value) -> Option<Self> {
        let Type::Object(fields) = value.null_type()? else { return None };
        let (name, field) = fields.iter().next()?;
        let stand_in = match field.ty {
            Type::String => StandIn::Empty,
            Type::Number => StandIn::Zero,
            _ => StandIn::Nil,
        };
        Some(Self { name, stand_in })
    }

    /// Finds a missing value at any depth.
    pub fn within(value: &Value) -> Option<Self> {
        find_leaf(value, Self::of)
    }

    /// Finds what would be printed as `<nil>`: a missing value or a null, at any depth.
    pub fn in_text_of(value: &Value) -> Option<Self> {
        find_leaf(value, |leaf| {
            Self::of(leaf).or_else(|| leaf.is_null().then(|| Self::unnamed(StandIn::Nil)))
        })
    }

    /// Returns the value that comparisons and functions see.
    pub const fn stand_in(self) -> StandIn {
        self.stand_in
    }

    /// Returns the null that carries it.
    pub fn value(self) -> Value {
        let ty = match self.stand_in {
            StandIn::Nil => Type::Dynamic,
            StandIn::Empty => Type::String,
            StandIn::Zero => Type::Number,
        };
        Value::null_of(Type::object([(self.name, ty)]))
    }

    /// Returns what replaces a `result` that was computed from this value. The answer of a test stays.
    pub fn pass_on(self, result: Value) -> Value {
        let stand_in = match result.unmark().0.kind() {
            Kind::Bool(_) => return result,
            Kind::String(_) => StandIn::Empty,
            Kind::Int(_) | Kind::Float(_) => StandIn::Zero,
            _ => StandIn::Nil,
        };
        Self { stand_in, ..self }.value().marked(result.all_marks())
    }

    /// Returns the error for printing it.
    pub fn message(self) -> String {
        match self.name.as_str() {
            None | Some("") => "cannot print a value that is missing or null".to_owned(),
            Some(name) => format!("cannot print a missing value: `{name}` is not set"),
        }
    }
}

/// Replaces a missing value with its [`StandIn`], and keeps any other.
pub fn or_stand_in(value: &Value) -> Value {
    match Missing::of(value).map(Missing::stand_in) {
        Some(StandIn::Empty) => Value::text("").marked(value.marks()),
        Some(StandIn::Zero) => Value::int(0).marked(value.marks()),
        Some(StandIn::Nil) | None => value.clone(),
    }
}

/// Prepares `value` for a comparison with `other`. A missing value equals both nil and its [`StandIn`].
pub fn comparable(value: &Value, other: &Value) -> Value {
    let is_test_for_nil = other.unmark().0.is_null() && Missing::of(other).is_none();
    if is_test_for_nil { value.clone() } else { or_stand_in(value) }
}

fn find_leaf(value: &Value, recognize: fn(&Value) -> Option<Missing>) -> Option<Missing> {
    let (bare, _) = value.unmark_deep();
    bare.leaves().find_map(|(_, leaf)| recognize(leaf))
}
