//! `%{facts.os.name}`, `%{::role}` and `%{scope('role')}`: insert a variable.
//!
//! An undefined variable gives an empty string and a warning. Puppet 8 makes it an error in data,
//! but not in paths, and not if only a subkey is missing.

use arcstr::ArcStr;
use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_lookup::dig::{DigError, dig};
use strata_lookup::dotted_key::{Part, has_special, split};
use strata_lookup::{Dialect, Segment};
use strata_value::{Key, Kind as ValueKind, Map, Origin, Value};

use super::{Occurrence, Resolved};
use crate::Assignment;
use crate::error::{Kind, Outcome, code};
use crate::hierarchy::locations::GAP;
use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::scope::Scope;
use crate::types::UNKNOWN;
use crate::warnings::used_at;

/// Stands for an opaque value in a path. The value's own text may be too long for a file name.
const NO_FILE: &str = "%unknown%";

impl Host<'_> {
    pub(super) fn resolve_variable(
        &self,
        reference: &str,
        at: Occurrence<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Resolved> {
        match self.follow(reference, at, run)? {
            Some(value) if self.dialect.rescans() && has_token(&value) => {
                // Report errors at the token, so that messages never quote facts.
                let value = with_origin(&value, at.origin);
                self.rescan(&format!("scope:{reference}"), value, at, run)
            }
            Some(value) => Ok(Resolved::Part(value)),
            None => Ok(Resolved::Nothing),
        }
    }

    /// Reads a variable. In a path, an undefined one is only recorded, for the caller to report.
    fn follow(
        &self,
        reference: &str,
        at: Occurrence<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        if !run.in_location || run.local.is_some() {
            return self.read_variable(reference, at, run);
        }
        if let Some((_, known)) = run.path_variables.iter().find(|(name, _)| name == reference) {
            if known.is_none() {
                run.undefined.push(reference.to_owned());
            }
            return Ok(known.clone());
        }
        let value = self.read_variable(reference, at, run)?;
        // The token of an unknown variable stays as it is written, which may differ between paths.
        if run.wants_gaps || !self.has_unresolved_token.get() {
            run.path_variables.push((reference.to_owned(), value.clone()));
        }
        Ok(value)
    }

    fn read_variable(
        &self,
        reference: &str,
        at: Occurrence<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        if !self.knows(reference, run) {
            if self.scope().cannot_read(reference) {
                let unknown = self.scope().why_unreadable(reference);
                let message = format!("cannot read `{reference}`: {}", unknown.reason());
                let error = self.token_error(Kind::Io, message, at, run);
                return Err(error.hint(unknown.help()).into());
            }
            self.has_unresolved_token.set(true);
            return Ok(Some(if run.wants_gaps { Value::string(GAP) } else { at.unresolved() }));
        }
        if run.in_location {
            self.providers.depend_on(reference, self.scope());
        }
        let variables = Variables {
            scope: self.scope(),
            local: run.local.as_ref(),
            overrides: run.overrides,
            defaults: run.defaults,
        };
        let found = variables.follow(reference, self.dialect);
        let found = found.map_err(|failure| self.reference_error(failure, at, run))?;
        match found {
            Found::Value(value) => {
                if self.is_in_session && run.in_location && value.all_marks().contains(UNKNOWN) {
                    self.providers.note_unknown(reference, &value);
                    return Ok(Some(Value::string(NO_FILE).marked(UNKNOWN)));
                }
                Ok(Some(value))
            }
            _ if run.in_location => {
                run.undefined.push(reference.to_owned());
                Ok(None)
            }
            Found::NoVariable if self.dialect.is_strict() => {
                let message = format!("the variable `{reference}` is undefined");
                Err(self
                    .token_error(Kind::UndefinedVariable, message, at, run)
                    .hint(self.variable_hint(reference))
                    .further_hint(self.tree.dialect_reason())
                    .into())
            }
            Found::NoVariable | Found::NoSubKey => {
                self.warn_missing(
                    code(Kind::UndefinedVariable),
                    reference,
                    used_at(at.origin, at.offset),
                    || run.with_chain(self.undefined(reference, at)),
                );
                Ok(None)
            }
        }
    }

    fn reference_error(
        &self,
        failure: ReferenceError,
        at: Occurrence<'_>,
        run: &Invocation<'_>,
    ) -> Diagnostic {
        let error = match failure {
            ReferenceError::Malformed(why) => self.not_a_variable(why, at, run),
            ReferenceError::Dig { segment, error } => {
                let message = format!(
                    "cannot apply the segment `{segment}` of `{}` to {}",
                    at.token, error.found
                );
                self.token_error(Kind::Dig, message, at, run).hint(error.help)
            }
        };
        error.further_hint(self.tree.dialect_reason())
    }

    fn knows(&self, reference: &str, run: &Invocation<'_>) -> bool {
        match &run.local {
            Some((name, element)) if reference.split('.').next() == Some(name) => {
                element.as_str() != Some(GAP)
            }
            _ => self.scope().knows(reference),
        }
    }

    /// Reads the first element of `mapped_paths`, a bare variable name without `%{}`.
    pub(crate) fn follow_source(
        &self,
        reference: &str,
        origin: Origin,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let at = Occurrence { origin, subject: reference, token: reference, offset: 0 };
        self.follow(reference, at, run)
    }

    fn undefined(&self, reference: &str, at: Occurrence<'_>) -> Diagnostic {
        let message = format!("the variable `{reference}` is undefined and expands to nothing");
        Diagnostic::warning(code(Kind::UndefinedVariable), message)
            .at(self.token_span(at), "")
            .hint(self.variable_hint(reference))
    }

    /// Suggests a similar name, or a way to define the variable.
    pub(crate) fn variable_hint(&self, reference: &str) -> String {
        if let Some(Assignment { value: Err(reason), .. }) = self.scope().assignment(reference) {
            return format!("the main manifest may set it, but {reason}; pass it with `--scope`");
        }
        let close = reference.rsplit_once('.').and_then(|(above, last)| {
            did_you_mean(last, self.scope().names_in(above)).map(str::to_owned)
        });
        close.map_or_else(|| hint(reference).to_owned(), |close| format!("did you mean `{close}`?"))
    }
}

enum Found {
    /// A value, possibly null.
    Value(Value),
    /// The variable itself does not exist.
    NoVariable,
    /// The variable exists, but the subkey does not.
    NoSubKey,
}

/// An invalid reference. Only the Puppet dialects report these.
enum ReferenceError {
    Malformed(&'static str),
    Dig { segment: String, error: DigError },
}

/// The scope, plus the other sources of variables.
struct Variables<'a> {
    scope: &'a dyn Scope,
    /// The current element of `mapped_paths`.
    local: Option<&'a (ArcStr, Value)>,
    /// The query's overrides, which shadow variables too.
    overrides: Option<&'a Map>,
    /// The query's default values, used for undefined variables.
    defaults: Option<&'a Map>,
}

impl Variables<'_> {
    /// Follows a reference such as `facts.os.name`, `::role` or `facts.'a.b'`.
    fn follow(&self, reference: &str, dialect: Dialect) -> Result<Found, ReferenceError> {
        if !dialect.is_puppet() && self.is_plain() {
            // go-hiera's guide: "a bare expression is passed straight to Scope.Lookup".
            return Ok(self.scope.lookup(reference).map_or(Found::NoVariable, Found::Value));
        }
        let parts = match split_reference(reference) {
            Ok(parts) => parts,
            Err(why) if dialect.is_puppet() => return Err(ReferenceError::Malformed(why)),
            Err(_) => return Ok(Found::NoVariable),
        };
        let Some((root, rest)) = parts.split_first() else { return Ok(Found::NoVariable) };
        let root = match root {
            // Puppet reads this as an index with nothing to apply it to.
            Part::Number(..) if dialect.is_puppet() => {
                return Err(ReferenceError::Malformed("a dotted path cannot begin with a number"));
            }
            Part::Text(text) | Part::Number(_, text) => *text,
        };
        let segments: Vec<Segment> = rest.iter().map(|part| part.segment()).collect();
        let value = match self.variable(root, &segments) {
            Some(value) => value,
            None if dialect.is_puppet() && is_built_in(root) => {
                return Ok(Found::Value(Value::NULL));
            }
            None => return Ok(Found::NoVariable),
        };
        if rest.is_empty() {
            return Ok(Found::Value(value));
        }
        match dig(&value, &segments, dialect) {
            Ok(Some(value)) => Ok(Found::Value(value)),
            Err(error) if dialect.is_puppet() => {
                Err(ReferenceError::Dig { segment: segments[error.at].to_string(), error })
            }
            Ok(None) | Err(_) => Ok(Found::NoSubKey),
        }
    }

    fn is_plain(&self) -> bool {
        self.local.is_none() && self.overrides.is_none() && self.defaults.is_none()
    }

    fn variable(&self, name: &str, path: &[Segment]) -> Option<Value> {
        if let Some((local, value)) = self.local
            && local == name
        {
            return Some(value.clone());
        }
        let given = |map: Option<&Map>| map.and_then(|m| m.get(Key::new(name)).cloned());
        given(self.overrides)
            .or_else(|| crate::scope::read(self.scope, name, path))
            .or_else(|| given(self.defaults))
    }
}

/// Suggests how to define a variable.
fn hint(reference: &str) -> &'static str {
    if reference.contains('(') {
        return "to call a function, quote its argument: `name('argument')`";
    }
    let reference = reference.trim_prefix("::");
    match reference.split('.').next().unwrap_or_default() {
        "trusted" if reference == "trusted.certname" => "set the host name with `--node`",
        "trusted" => "set `trusted` in the `--scope` file",
        "environment" => "set the environment with `--environment`",
        _ => "pass the fact with `--facts`, or the variable with `--scope`",
    }
}

/// Variables that Puppet always defines. They are empty outside classes and regex matches.
fn is_built_in(name: &str) -> bool {
    let name = name.trim_prefix("::");
    matches!(name, "module_name" | "caller_module_name")
        || !name.is_empty() && name.bytes().all(|b| b.is_ascii_digit())
}

pub(super) fn split_reference(reference: &str) -> Result<Vec<Part<'_>>, &'static str> {
    if has_special(reference) { split(reference) } else { Ok(vec![Part::Text(reference)]) }
}

fn has_token(value: &Value) -> bool {
    match value.kind() {
        ValueKind::String(text) => text.contains("%{"),
        ValueKind::List(_) | ValueKind::Map(_) => true,
        _ => false,
    }
}

/// Sets the origin of a value and all its leaves.
fn with_origin(value: &Value, origin: Origin) -> Value {
    value.map_leaves(|leaf| Some(leaf.clone().at(origin))).at(origin)
}
