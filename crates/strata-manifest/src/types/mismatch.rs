//! Type mismatches and their diagnostics.

use strata_diagnostics::{Code, Diagnostic, Span};
use strata_value::{Key, Origin, Path, Seq, Step, Value, json};

use super::{Type, TypeKind};

/// A part of a value that does not match its type. It never contains the value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// The path to the part. It stops at the first marked value.
    pub path: Path,
    /// The origin of the part.
    pub origin: Origin,
    /// The location of the expected type.
    pub declared: Span,
    /// The kind of mismatch.
    pub problem: Problem,
    /// Whether the part is inside a marked value. If so, names and source lines must not be shown.
    pub secret: bool,
}

/// The ways in which a value can fail to match a type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Problem {
    /// The expected and actual kinds, as phrases such as `a string`.
    Kind(String, String),
    /// Null instead of the expected kind.
    Null(String),
    /// A fractional number, or a number in a data file with a decimal point or exponent.
    NotWhole,
    /// A required member is missing.
    Missing(Key),
    /// An undeclared member, and a similar declared name if there is one.
    Unknown(Key, Option<Key>),
    /// The expected and actual lengths of a tuple.
    Length(usize, usize),
    /// Not the handle of a resource of this type.
    NoHandle(String),
}

impl Mismatch {
    /// Builds an error about the value called `name`. `at` is the fallback location for a value
    /// without an origin.
    ///
    /// If `hidden` is set or the mismatch is secret, the path stops at `name` and no source is
    /// shown.
    pub fn diagnostic(&self, code: Code, name: &str, at: Span, hidden: bool) -> Diagnostic {
        let location = self.origin.address().map_or(at, Span::at);
        if hidden || self.secret {
            let message = format!("a sensitive value in `{name}` does not match its type");
            return Diagnostic::error(code, format!("{message}: {}", self.problem.secret()))
                .at(location, "")
                .path(json_path(name, &Path::ROOT))
                .hint("check the value against the declared type")
                .hide_source();
        }
        let diagnostic =
            Diagnostic::error(code, self.problem.message()).path(json_path(name, &self.path));
        let diagnostic = if location == self.declared {
            diagnostic.at(location, "declared here")
        } else {
            diagnostic.at(location, "").label(self.declared, "declared here")
        };
        Diagnostic { hint: self.problem.hint(), ..diagnostic }
    }
}

impl Problem {
    fn message(&self) -> String {
        match self {
            Self::Missing(name) => format!("the member `{name}` is missing"),
            Self::Unknown(name, _) => format!("there is no member `{name}`"),
            _ => self.bare(),
        }
    }

    /// Describes the problem without revealing anything about the value.
    fn secret(&self) -> String {
        match self {
            Self::Kind(expected, _) | Self::Null(expected) => format!("expected {expected}"),
            Self::Length(expected, _) => format!("expected a tuple of {expected} elements"),
            _ => self.bare(),
        }
    }

    /// Describes the problem without member names.
    fn bare(&self) -> String {
        match self {
            Self::Kind(expected, found) => format!("expected {expected}, found {found}"),
            Self::Null(expected) => format!("expected {expected}, found null"),
            Self::NotWhole => {
                "expected an integer, found a number with a decimal point or exponent".into()
            }
            Self::Missing(_) => "a member is missing".into(),
            Self::Unknown(..) => "a member is not declared".into(),
            Self::Length(expected, found) => {
                format!("expected a tuple of {expected} elements, found {found}")
            }
            Self::NoHandle(ty) => format!("expected the handle of a resource `{ty}`"),
        }
    }

    fn hint(&self) -> Option<String> {
        Some(match self {
            Self::Kind(..) => {
                "write a value of the declared type; values are not converted automatically".into()
            }
            Self::Null(_) => "set a value, or omit it to use the default".into(),
            Self::NotWhole => "write an integer, or change the type to `string`".into(),
            Self::Missing(name) => format!("add `{name}`, or declare it as `optional(…)`"),
            Self::Unknown(_, Some(close)) => format!("did you mean `{close}`?"),
            Self::Unknown(_, None) => "remove it, or add it to the type".into(),
            Self::Length(..) => return None,
            Self::NoHandle(ty) => format!("use a reference such as `resource.{ty}.NAME`"),
        })
    }
}

impl Type {
    /// Suggests a fix for the part of `value` at `path`, which has the wrong kind. Never quotes the
    /// value.
    ///
    /// The usual errors are `mode: 0644` for a string, `port: "80"` for a number, and `tls: yes`
    /// for a bool.
    pub(crate) fn conversion_hint(&self, value: &Value, path: &[Step]) -> Option<&'static str> {
        if let [step, rest @ ..] = path {
            let (ty, value) = self.part(value, step)?;
            return ty.conversion_hint(value, rest);
        }
        let is_string = value.as_str().is_some();
        Some(match &self.kind {
            TypeKind::String if value.as_number().is_some() || value.as_bool().is_some() => {
                "put it in quotes"
            }
            TypeKind::Number if is_string => "write a number, without quotes",
            TypeKind::Bool if is_string => {
                "write `true` or `false` without quotes; `yes`, `no`, `on` and `off` are strings"
            }
            TypeKind::Bool => "write `true` or `false` without quotes",
            TypeKind::List(_) | TypeKind::Set(_) | TypeKind::Tuple(_) => {
                "write a list: `[a, b]`, or one `- a` per line"
            }
            TypeKind::Map(_) | TypeKind::Object(_) => {
                "write a map: `{name: value}`, or one `name: value` per line"
            }
            _ => return None,
        })
    }

    fn part<'v>(&self, value: &'v Value, step: &Step) -> Option<(&Self, &'v Value)> {
        let part = match step {
            Step::Key(key) => value.as_map()?.get(*key)?,
            Step::Index(at) => value.as_seq()?.get(*at)?,
        };
        let ty = match (&self.kind, step) {
            (TypeKind::List(ty) | TypeKind::Set(ty) | TypeKind::Map(ty), _) => ty,
            (TypeKind::Tuple(types), Step::Index(at)) => types.get(*at)?,
            (TypeKind::Object(members), Step::Key(key)) => {
                &members.iter().find(|member| member.name == *key)?.ty
            }
            _ => return None,
        };
        Some((ty, part))
    }
}

/// The path into a variable as a JSON array: `["web","headers","X-Node"]`.
pub(crate) fn json_path(variable: &str, path: &Path) -> String {
    let steps = path.steps().iter().map(|step| match step {
        Step::Key(key) => key.to_value(),
        Step::Index(at) => Value::count(i64::try_from(*at).unwrap_or(i64::MAX)),
    });
    let all: Seq = [Value::string(variable)].into_iter().chain(steps).collect();
    json::write(&Value::list(all), &json::Options::default())
        .expect("keys and indices have no marks")
}
