//! The results of Jet expressions.

use strata_expr::missing::Missing;
use strata_value::{Key, Value};

use super::builtins::Function;

#[derive(Clone)]
pub(super) enum Term {
    /// `nil`, or a missing map key. Distinct from the null value.
    ///
    /// If the environment tracks missing values, a key gives a [`Missing`] value instead.
    Missing,
    Value(Value),
    /// A reference to environment data, which assignments modify in place. Only variables hold one.
    Root(Root),
    /// The initial value of `.`.
    Environment,
    Function(Function),
    /// A half-open range from `ints`.
    Integers(i64, i64),
    /// The message of a caught error.
    Error(Value),
    /// A false value that prints nothing, returned by `includeIfExists`.
    Hidden,
}

impl Term {
    /// A null function result becomes `nil`.
    pub(super) fn of_result(value: Value) -> Self {
        if value.is_null() { Self::Missing } else { Self::Value(value) }
    }

    /// Whether it is `nil` or a missing key, whether or not the environment tracks those.
    pub(super) fn is_missing(&self) -> bool {
        match self {
            Self::Missing => true,
            Self::Value(value) => Missing::of(value).is_some(),
            _ => false,
        }
    }

    /// Describes the term's kind for a message.
    pub(super) fn phrase(&self) -> String {
        match self {
            Self::Missing => "nil".to_owned(),
            Self::Value(_) if self.is_missing() => "nil".to_owned(),
            Self::Value(value) => value.kind_phrase(),
            Self::Root(_) => "data".to_owned(),
            Self::Environment => "the environment".to_owned(),
            Self::Function(_) => "a function".to_owned(),
            Self::Integers(..) => "an integer range".to_owned(),
            Self::Error(_) => "an error".to_owned(),
            Self::Hidden => "a boolean".to_owned(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Root {
    Data,
    Facts,
    Environ,
}

impl Root {
    pub(super) const ALL: [Self; 3] = [Self::Data, Self::Facts, Self::Environ];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Data => "Data",
            Self::Facts => "Facts",
            Self::Environ => "Environ",
        }
    }

    pub(super) fn named(name: Key) -> Option<Self> {
        let name = name.as_str()?;
        Self::ALL.into_iter().find(|root| root.name() == name)
    }
}
