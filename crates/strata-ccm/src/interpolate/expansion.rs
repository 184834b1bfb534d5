//! Renders the templates inside lists and maps.

use strata_diagnostics::{Diagnostic, Span};
use strata_expr::{Environment, ExprError, Stage};
use strata_value::{Kind, Map, Origin, Path, Seq, Step, Value};

use super::Template;
use crate::environment::Scope;

/// A value whose strings, at any depth, are compiled as templates. Keys are not templates.
///
/// All results share the subtrees that contain no expressions.
#[derive(Clone, Debug)]
pub struct Expansion {
    value: Value,
    shape: Shape,
}

/// Where templates are in a value.
#[derive(Clone, Debug)]
enum Shape {
    Plain,
    Template(Template),
    /// The positions of the list elements or map values that contain templates.
    Within(Vec<(usize, Self)>),
}

/// An error in one of a value's templates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpansionError {
    /// The path to the string.
    pub path: Path,
    /// The string's location.
    pub origin: Origin,
    /// The error, with a byte range into the string.
    pub error: Box<ExprError>,
}

impl ExpansionError {
    fn at(value: &Value, error: ExprError) -> Self {
        Self { path: Path::ROOT, origin: value.origin(), error: Box::new(error) }
    }

    /// Prepends `step` to the path.
    fn within(mut self, step: Step) -> Self {
        self.path = std::iter::once(step).chain(self.path.steps().iter().copied()).collect();
        self
    }

    /// Converts the error to a diagnostic. The caller derives `span` from `origin` and the error's
    /// range, since only it knows how the string is quoted.
    pub fn diagnostic(&self, span: Span) -> Diagnostic {
        self.error.diagnostic(span).path(self.path.to_string())
    }
}

impl Expansion {
    /// Compiles every string in `value` except secrets.
    ///
    /// Stops at the first error. Fails if the value is deeper than [`Value::MAX_DEPTH`].
    pub fn compile(value: Value, scope: Scope) -> Result<Self, ExpansionError> {
        if value.depth() > Value::MAX_DEPTH {
            let message = format!("the value is nested more than {} levels deep", Value::MAX_DEPTH);
            let error = ExprError { stage: Stage::Syntax, message, range: 0..0, hint: None };
            return Err(ExpansionError::at(&value, error));
        }
        let shape = Shape::of(&value, scope)?;
        Ok(Self { value, shape })
    }

    /// Returns the unrendered value.
    pub const fn written(&self) -> &Value {
        &self.value
    }

    /// Renders each template with [`Template::value`]. Each result takes the origin of its
    /// template.
    pub fn expand(&self, environment: &dyn Environment) -> Result<Value, ExpansionError> {
        self.shape.expand(&self.value, environment)
    }
}

impl Shape {
    fn of(value: &Value, scope: Scope) -> Result<Self, ExpansionError> {
        let within = match value.kind() {
            Kind::String(text) => {
                return match Template::of(text, scope) {
                    None => Ok(Self::Plain),
                    Some(Ok(template)) => Ok(Self::Template(template)),
                    Some(Err(error)) => Err(ExpansionError::at(value, error)),
                };
            }
            Kind::List(list) => Self::among(elements(list), scope)?,
            Kind::Map(map) => Self::among(values(map), scope)?,
            _ => return Ok(Self::Plain),
        };
        Ok(if within.is_empty() { Self::Plain } else { Self::Within(within) })
    }

    fn among<'v>(
        parts: impl Iterator<Item = (Step, &'v Value)>,
        scope: Scope,
    ) -> Result<Vec<(usize, Self)>, ExpansionError> {
        let mut within = Vec::new();
        for (at, (step, value)) in parts.enumerate() {
            match Self::of(value, scope).map_err(|error| error.within(step))? {
                Self::Plain => {}
                shape => within.push((at, shape)),
            }
        }
        Ok(within)
    }

    fn expand(
        &self,
        value: &Value,
        environment: &dyn Environment,
    ) -> Result<Value, ExpansionError> {
        let within = match self {
            Self::Plain => return Ok(value.clone()),
            Self::Template(template) => {
                return match template.value(environment) {
                    Ok(rendered) => Ok(rendered.at(value.origin())),
                    Err(error) => Err(ExpansionError::at(value, error)),
                };
            }
            Self::Within(within) => within,
        };
        let expanded = match value.kind() {
            Kind::List(list) => {
                let part = |at: usize| (Step::Index(at), &list[at]);
                Value::list(list.with_changes(changes(within, part, environment)?))
            }
            Kind::Map(map) => {
                let entry = |at: usize| &map.entries()[at];
                let part = |at: usize| (Step::Key(entry(at).key), &entry(at).value);
                let mut changes = changes(within, part, environment)?.into_iter().peekable();
                Value::map(map.map_values(|at, entry| match changes.next_if(|(of, _)| *of == at) {
                    Some((_, new)) => new,
                    None => entry.value.clone(),
                }))
            }
            _ => return Ok(value.clone()),
        };
        Ok(expanded.at(value.origin()))
    }
}

fn elements(list: &Seq) -> impl Iterator<Item = (Step, &Value)> {
    list.iter().enumerate().map(|(at, element)| (Step::Index(at), element))
}

fn values(map: &Map) -> impl Iterator<Item = (Step, &Value)> {
    map.iter().map(|entry| (Step::Key(entry.key), &entry.value))
}

fn changes<'v>(
    within: &[(usize, Shape)],
    part: impl Fn(usize) -> (Step, &'v Value),
    environment: &dyn Environment,
) -> Result<Vec<(usize, Value)>, ExpansionError> {
    let change = |(at, shape): &(usize, Shape)| {
        let (step, value) = part(*at);
        let new = shape.expand(value, environment).map_err(|error| error.within(step))?;
        Ok((*at, new))
    };
    within.iter().map(change).collect()
}
