//! Types as running code sees them.
//!
//! Code has more kinds of values than data. Types, references and opaque values are capsules with the
//! names below, and a `Deferred` is a map with the mark [`DEFERRED`].

use strata_value::{Capsule, CapsuleData, Kind, Marks, Value};

use super::branches::Branch;
use super::check::{Checker, Grade};
use super::parse::{parse, parse_declared};
use super::patterns::Patterns;
use super::view::{View, view};
use super::{Aliases, ConvertError, Field, MAX_DEPTH, Mismatch, Pattern, Type, convert, explain};

/// The capsule of a data type, with its text.
pub const TYPE: &str = "type";
/// The capsule of a type from `type('a')`. Its text says `String` where it takes only that one string.
pub const INFERRED_TYPE: &str = "inferred type";
/// The capsule of a reference such as `File[/etc/motd]`.
pub const REFERENCE: &str = "reference";
/// The capsule of a reference that was passed as an attribute. Puppet prints that without quotes.
pub const PASSED_REFERENCE: &str = "resource";
/// The capsule of a value of which not even the type is known.
pub const OPAQUE: &str = "opaque";
/// Marks the map `{name, arguments}` of a call that the agent makes.
pub const DEFERRED: Marks = Marks::custom(28).expect("28 is a custom mark");
/// Marks a value that code can read, but that no output may show.
pub const SECRET: Marks = Marks::custom(29).expect("29 is a custom mark");

/// Reads the types and regular expressions of one environment. Each expression is compiled at most once.
#[derive(Debug, Default)]
pub struct Reader {
    patterns: Patterns,
}

impl Reader {
    /// Parses a type. Aliases, and parts that cannot be evaluated, become [`Type::Unknown`].
    pub fn parse(&self, text: &str) -> Type {
        parse_declared(text, &self.patterns)
    }

    /// Returns a regular expression, which is compiled on first use.
    pub fn pattern(&self, source: &str) -> Pattern {
        self.patterns.get(source)
    }
}

impl Type {
    /// Replaces each [`Type::Unknown`] for which `resolve` has a type.
    #[must_use]
    pub fn resolved(self, resolve: &mut dyn FnMut(&str) -> Option<Self>) -> Self {
        let mut inner = |ty: Box<Self>| Box::new(ty.resolved(resolve));
        match self {
            Self::Unknown(name) => resolve(&name).unwrap_or(Self::Unknown(name)),
            Self::Optional(ty) => Self::Optional(ty.map(inner)),
            Self::NotUndef(ty) => Self::NotUndef(ty.map(inner)),
            Self::Iterable(ty) => Self::Iterable(ty.map(inner)),
            Self::Init(ty, arguments) => Self::Init(ty.map(inner), arguments),
            // Puppet drops the ranges that are written here, but not those of an alias.
            Self::Sensitive(ty) => Self::Sensitive(ty.map(|ty| inner(ty.generalize().into()))),
            Self::Array(ty, size) => Self::Array(inner(ty), size),
            Self::Hash(key, value, size) => Self::Hash(inner(key), inner(value), size),
            Self::Tuple(types, size) => Self::Tuple(all_resolved(types, resolve), size),
            Self::Variant(types) => Self::Variant(all_resolved(types, resolve)),
            Self::Struct(fields) => {
                Self::Struct(fields.into_iter().map(|it| it.resolved(resolve)).collect())
            }
            other => other,
        }
    }

    /// Whether [`Self::accepts`] can decide for every value that is fully known.
    pub fn is_decidable(&self) -> bool {
        !self.descendants().any(|ty| match ty {
            Self::Unknown(_) | Self::Foreign(_) | Self::Init(Some(_), _) => true,
            Self::Pattern(patterns) => patterns.iter().any(Pattern::is_unsupported),
            _ => false,
        })
    }

    /// Whether a value is an instance, or `None` if that depends on something unknown.
    pub fn test(&self, value: &Value, aliases: &Aliases) -> Option<bool> {
        let fit = Checker::new(Some(aliases)).fit(Branch::new(self), value, 0);
        if fit.grade >= Grade::Incomplete {
            return Some(false);
        }
        if fit.needs_content || fit.is_unresolved { None } else { Some(true) }
    }

    /// Returns the first mismatch that is certain to fail a parameter of this type.
    pub fn mismatch(&self, value: &Value, aliases: &Aliases) -> Option<Mismatch> {
        let problems = explain::verdict(Checker::new(Some(aliases)), self, value).problems;
        problems.into_iter().find(|problem| problem.is_enforced).map(|problem| problem.mismatch)
    }

    /// Whether its text is that of Puppet. Types that Strata does not read keep the text of the source.
    pub fn prints_exactly(&self) -> bool {
        self.descendants().all(|ty| match ty {
            Self::Foreign(text) | Self::Unknown(text) if text.contains(['[', '{']) => {
                ty.described().is_some_and(|it| it.prints_exactly())
            }
            // Puppet joins these ranges, and drops those in a `Sensitive`.
            Self::SemVer(ranges) => ranges.len() < 2,
            Self::Sensitive(Some(inner)) => !inner.to_string().contains('['),
            Self::NotUndef(Some(inner)) => **inner != Self::Any,
            // It writes equal bounds of a time only once.
            Self::Timespan(range) | Self::Timestamp(range) => {
                range.is_open() || range.min != range.max
            }
            _ => true,
        })
    }

    /// Whether [`Self::instance`] implements this form of `new`.
    pub fn can_convert(&self, value: &Value, arguments: &[Value]) -> bool {
        let is_code = |it: &Value| matches!(view(it), View::Other(_));
        match (self, view(value)) {
            (Self::String(_), _) => super::string::is_supported(value, arguments),
            (Self::Uri, View::Hash(_)) => false,
            (Self::Init(Some(ty), _), View::Array(_)) if matches!(**ty, Self::String(_)) => false,
            (Self::Init(Some(ty), _) | Self::Optional(Some(ty)), _) => {
                !matches!(**ty, Self::Foreign(_) | Self::Unknown(_))
                    && ty.can_convert(value, arguments)
            }
            _ => !value.leaves().any(|(_, it)| is_code(it)),
        }
    }

    /// Puppet's `new`. The values must have no mark but that of `Sensitive`.
    pub fn instance(&self, value: &Value, arguments: &[Value]) -> Result<Value, ConvertError> {
        convert::new(self, value, arguments, MAX_DEPTH)
    }
}

/// Returns the nanoseconds of a `Timespan`, or those of a `Timestamp` since 1970.
pub fn nanoseconds(time: &Value) -> Option<i128> {
    match view(time) {
        View::Timespan(text) => super::timespan::from_text(text),
        View::Timestamp(text) => super::timestamp::from_text(text),
        _ => None,
    }
}

/// Returns the text of a data type that is a value.
pub(super) fn type_text(value: &Value) -> Option<&str> {
    match value.kind() {
        Kind::Capsule(Capsule {
            type_name: TYPE | INFERRED_TYPE,
            data: CapsuleData::Text(text),
        }) => Some(text),
        _ => None,
    }
}

impl Field {
    fn resolved(self, resolve: &mut dyn FnMut(&str) -> Option<Type>) -> Self {
        match self.deferred() {
            Some(ty) => Self::implied(self.name.clone(), ty.clone().resolved(resolve), true),
            None => Self { ty: self.ty.resolved(resolve), ..self },
        }
    }
}

fn all_resolved(types: Vec<Type>, resolve: &mut dyn FnMut(&str) -> Option<Type>) -> Vec<Type> {
    types.into_iter().map(|ty| ty.resolved(resolve)).collect()
}

/// Whether a type that describes no data takes a value with this capsule, or `None` if that is unknown.
pub(super) fn foreign_accepts(ty: &str, capsule: &str, value: &Value) -> Option<bool> {
    let plain = value.unmark().0;
    let text = match plain.kind() {
        Kind::Capsule(Capsule { data: CapsuleData::Text(text), .. }) => text.as_str(),
        _ => "",
    };
    let is_reference = capsule == REFERENCE || capsule == PASSED_REFERENCE;
    let is_type = capsule == TYPE || capsule == INFERRED_TYPE || is_reference;
    let inner = ty.strip_circumfix("Type[", ']');
    let own = if is_reference { text.split('[').next() } else { Some(text) };
    match ty {
        _ if is_type && inner == own => Some(true),
        "Type[Resource]" if is_reference && own != Some("Class") => Some(true),
        "Type" => Some(is_type),
        "Deferred" => Some(capsule == "deferred"),
        "Type[CatalogEntry]" if is_reference => Some(true),
        _ if ty.starts_with("Type[") && !is_type => Some(false),
        _ if capsule == TYPE => parse(inner?).ok()?.includes(&parse(text).ok()?),
        _ if capsule == INFERRED_TYPE => parse(inner?).ok()?.includes_inferred(&parse(text).ok()?),
        _ => None,
    }
}
