//! The ways in which YAML 1.1 reads a scalar differently from how it looks, and what `yaml-surprise` says of each.

use strata_value::{CapsuleData, Kind, Value};

/// [`Self::reason`] describes each.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reading {
    Switch,
    Octal,
    Base60,
    Commas,
    Underscores,
    LostDigits,
    /// `:default`, the one symbol that Puppet accepts.
    Default,
    Symbol,
    /// A key inside a value that is neither a string nor a number.
    InnerKey,
    /// A top-level key that is not a string.
    RootKey,
}

impl Reading {
    /// Finds what keeps a key or value from being Puppet's `RichData`, however it is written.
    pub(super) fn rejected(value: &Value, is_key: bool) -> Option<Self> {
        match value.kind() {
            Kind::String(_) | Kind::Int(_) | Kind::Float(_) | Kind::Big(_) => None,
            _ if is_key => Some(Self::InnerKey),
            _ => symbol(value).filter(|name| *name != "default").map(|_| Self::Symbol),
        }
    }

    /// Compares a value with the plain scalar that it was read from.
    pub(super) fn of(value: &Value, written: &str) -> Option<Self> {
        let digits = written.trim_start_matches(['+', '-']);
        match value.kind() {
            Kind::Bool(_) => (!written.starts_with(['t', 'T', 'f', 'F'])).then_some(Self::Switch),
            Kind::Capsule(_) => Some(Self::Default),
            _ if digits.starts_with("0x") || digits.starts_with("0b") => None,
            _ if digits.contains(':') => Some(Self::Base60),
            _ if digits.contains(',') => Some(Self::Commas),
            // `00` to `07`, as in a crontab, are the numbers they seem to be.
            Kind::Int(_) | Kind::Big(_) if digits.starts_with('0') => {
                (digits.len() > 2).then_some(Self::Octal)
            }
            _ if digits.contains('_') => Some(Self::Underscores),
            Kind::Float(number) => loses_digits(number, digits).then_some(Self::LostDigits),
            _ => None,
        }
    }

    /// Whether a lookup of the root key fails.
    pub(super) fn is_fatal(self) -> bool {
        matches!(self, Self::Symbol | Self::InnerKey)
    }

    /// Whether people usually mean what YAML reads.
    pub(super) fn is_idiom(self) -> bool {
        matches!(self, Self::Switch | Self::Underscores | Self::Default)
    }

    pub(super) fn reason(self) -> &'static str {
        match self {
            Self::Switch => "in YAML 1.1, `yes`, `no`, `on` and `off` are booleans",
            Self::Octal => "in YAML 1.1, a number with a leading zero is octal",
            Self::Base60 => "in YAML 1.1, digits with colons are a number in base 60",
            Self::Commas => "Puppet drops the commas between digits",
            Self::Underscores => "Puppet drops the underscores between digits",
            Self::LostDigits => "a number does not keep its digits as written",
            Self::Default | Self::Symbol => "a leading colon makes a Ruby symbol",
            Self::InnerKey => "the keys inside a value must be strings or numbers",
            Self::RootKey => "lookups only find keys that are strings",
        }
    }

    pub(super) fn advice(self) -> &'static str {
        match self {
            Self::Switch => "put it in quotes if it is a string, or write `true` or `false`",
            Self::Default | Self::Symbol => "put it in quotes to make it a string",
            Self::InnerKey | Self::RootKey => "put the key in quotes",
            _ => "put it in quotes if it is a string, or write the number as Puppet reads it",
        }
    }
}

/// Says what Puppet sees. For a secret, that is only the type.
pub(super) fn describe(value: &Value, is_secret: bool) -> String {
    match value.kind() {
        _ if symbol(value).is_some() => "a Ruby symbol".to_owned(),
        _ if is_secret => value.kind_phrase(),
        Kind::Bool(switch) => format!("the boolean {switch}"),
        Kind::Int(number) => format!("the number {number}"),
        Kind::Float(number) => format!("the number {number:?}"),
        _ => value.kind_phrase(),
    }
}

fn symbol(value: &Value) -> Option<&str> {
    let Kind::Capsule(capsule) = value.kind() else { return None };
    let CapsuleData::Text(name) = &capsule.data else { return None };
    (capsule.type_name == "symbol").then_some(name)
}

/// Matches `1.10` and `08.5`, but not `1.0`, `.5` or `1.50e+3`.
fn loses_digits(number: f64, written: &str) -> bool {
    let kept = number.abs().to_string();
    let kept = kept.len() + if kept.contains('.') { 0 } else { ".0".len() };
    !written.contains(char::is_alphabetic) && written.len() > kept
}
