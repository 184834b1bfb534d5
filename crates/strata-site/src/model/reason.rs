//! [`Reason`]: why a resource has a value.

use strata_value::Value;

use crate::Location;
use crate::records::{self, record};

/// One thing that a value was computed from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reason {
    /// The value of this key.
    Data(String, Option<Location>),
    /// The default of this parameter.
    Default(String, Option<Location>),
    /// A variable of the host, such as `facts.os.family`.
    Host(String),
    /// A line of code, of a template or of data.
    Line(Location),
}

/// Returns the JSON form of a reason, such as `{key, location}`.
pub fn reason_record(reason: &Reason) -> Value {
    let named = match reason {
        Reason::Data(key, _) => Some(("key", Value::string(key))),
        Reason::Default(name, _) => Some(("default", Value::string(name))),
        Reason::Host(name) => Some(("variable", Value::string(name))),
        Reason::Line(_) => None,
    };
    record(named.into_iter().chain([("location", optional(reason.location()))]))
}

/// Returns the JSON form of a location, or null.
pub fn optional(location: Option<&Location>) -> Value {
    location.map_or(Value::NULL, records::location)
}

impl Reason {
    pub fn location(&self) -> Option<&Location> {
        match self {
            Self::Data(_, location) | Self::Default(_, location) => location.as_ref(),
            Self::Host(_) => None,
            Self::Line(location) => Some(location),
        }
    }
}
