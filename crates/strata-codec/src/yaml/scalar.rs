//! Scalar resolution.

use strata_diagnostics::Diagnostic;
use strata_value::{Capsule, CapsuleData, Key, Value};

use super::{Flavor, core, cty, goccy, helm, psych, pyyaml};
use crate::number::NumberLimit;
use crate::source::{ReadError, Source};

/// A resolved scalar.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Scalar<'t> {
    Null,
    Bool(bool),
    Int(i64),
    Float(f64),
    /// A number that does not fit in 64 bits.
    Big(Value),
    /// A Ruby symbol.
    Symbol(&'t str),
    /// A normalized date or time.
    Time(String),
    /// A date or time as it is written.
    Timestamp(&'t str),
    Text(&'t str),
}

/// The reason a plain scalar is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ScalarError {
    /// The flavor does not allow dates or times.
    Date,
    /// Ruby recognizes it as a number but fails to parse it.
    Number,
    NumberLimit(NumberLimit),
    NotFinite,
    /// `PyYAML` recognizes its type but fails to construct it.
    Python,
}

impl<'t> Scalar<'t> {
    #[inline]
    pub(super) fn plain(text: &'t str, flavor: Flavor) -> Result<Self, ScalarError> {
        match flavor {
            Flavor::Core => match core::scalar(text) {
                // A hash such as `12e34567`. Go, Python and Ruby read it as a string, and so write it without quotes.
                Err(ScalarError::NumberLimit(NumberLimit::Exponent))
                    if text.bytes().all(|byte| byte.is_ascii_hexdigit()) =>
                {
                    Ok(Self::Text(text))
                }
                scalar => scalar,
            },
            Flavor::Strict => match core::scalar(text)? {
                Self::Float(n) if !n.is_finite() => Err(ScalarError::NotFinite),
                scalar => Ok(scalar),
            },
            Flavor::Psych => psych::scalar(text),
            Flavor::PsychObjects => match psych::scalar(text) {
                Err(ScalarError::Date) => Ok(Self::Text(text)),
                scalar => scalar,
            },
            Flavor::Goccy => Ok(goccy::scalar(text)),
            Flavor::Cty => cty::scalar(text),
            Flavor::PyYaml => pyyaml::scalar(text),
            Flavor::Helm => helm::scalar(text),
        }
    }

    #[inline]
    pub(super) fn into_value(self) -> Value {
        match self {
            Self::Null => Value::NULL,
            Self::Bool(b) => Value::bool(b),
            Self::Int(n) => Value::int(n),
            Self::Float(n) => Value::float(n),
            Self::Big(n) => n,
            Self::Symbol(name) => {
                let data = CapsuleData::Text(name.into());
                Value::capsule(Capsule { type_name: psych::SYMBOL, data })
            }
            Self::Text(text) => Value::string(text),
            Self::Timestamp(text) => pyyaml::capsule(pyyaml::TIMESTAMP, text),
            Self::Time(text) => Value::string(text),
        }
    }

    /// Whether it can become a key without further checks. Some flavors reject some keys that are no strings.
    #[inline]
    pub(super) fn can_be_key(&self, flavor: Flavor) -> bool {
        match flavor {
            Flavor::Strict => matches!(self, Self::Text(_)),
            Flavor::Helm => !matches!(self, Self::Null),
            _ => true,
        }
    }

    /// A symbol becomes a string key, as in Puppet.
    #[inline]
    pub(super) fn into_key(self, flavor: Flavor) -> Key {
        match self {
            scalar if flavor == Flavor::Goccy => goccy::key(scalar),
            Self::Text(text) | Self::Symbol(text) => Key::new(text),
            other if flavor == Flavor::Helm => helm::key(&other.into_value()),
            other => Key::of(&other.into_value()),
        }
    }
}

impl ScalarError {
    #[cold]
    pub(super) fn into_error(
        self,
        text: &str,
        at: std::ops::Range<usize>,
        source: Source<'_>,
    ) -> ReadError {
        let quote = source.advise("put it in quotes", format_args!("\"{text}\""));
        match self {
            Self::Date => Diagnostic::error("yaml-date", "unquoted dates are not allowed")
                .at(source.span(at), "")
                .note("Puppet rejects a file with an unquoted date")
                .hint(quote),
            Self::Number => {
                Diagnostic::error("yaml-number", "this looks like a number, but is not one")
                    .at(source.span(at), "")
                    .note("Ruby fails to parse it, so Puppet rejects the whole file")
                    .hint(quote)
            }
            Self::Python => {
                Diagnostic::error("yaml-syntax", "Ansible cannot read this without quotes")
                    .at(source.span(at), "")
                    .note("YAML 1.1 reserves `=`, and the forms of dates and numbers")
                    .hint(quote)
            }
            Self::NotFinite => Diagnostic::error("yaml-not-finite", "the number is not finite")
                .at(source.span(at), "")
                .hint("put it in quotes if it is a string"),
            Self::NumberLimit(limit) => Diagnostic::error("limit-digits", limit.message())
                .at(source.span(at), "")
                .hint("put it in quotes if it is not a number"),
        }
        .into()
    }
}
