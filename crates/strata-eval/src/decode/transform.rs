//! Transforming and validating decoded values.

use std::fmt;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Key, Map, Refine, Type, Value};

use crate::body::{Expression, Reference};
use crate::{Functions, Program, Scope};

/// An expression from outside the decoded body.
#[derive(Clone, Debug)]
pub struct ExpressionSpec {
    program: Program,
    span: Span,
    variables: Vec<Reference>,
}

impl ExpressionSpec {
    /// Compiles an expression to evaluate in the decoding scope. Returns `None` if a syntax error
    /// left no expression.
    pub fn new(expression: &Expression<'_>) -> Option<Self> {
        let (span, variables) = (expression.span(), expression.variables());
        Some(Self { program: expression.program()?, span, variables })
    }

    pub(super) fn program(&self) -> &Program {
        &self.program
    }

    pub(super) fn span(&self) -> Span {
        self.span
    }

    pub(super) fn variables(&self) -> &[Reference] {
        &self.variables
    }
}

/// A transformation of a decoded value.
#[derive(Clone)]
pub struct Transform(Arc<dyn Transformation>);

trait Transformation: Send + Sync {
    /// Returns the result type for an input type, or the dynamic type if it cannot be determined.
    fn implied_type(&self, wrapped: &Type) -> Type;
    fn apply(&self, value: &Value) -> Result<Value, Problem>;
}

enum Problem {
    Found(Vec<Diagnostic>),
    /// A one-line message that still needs a location.
    Message(String),
}

impl Transform {
    /// Evaluates an expression with the decoded value bound to a variable, in addition to the given
    /// variables and functions.
    pub fn expression(
        program: Program,
        variable: impl Into<Key>,
        variables: Map,
        functions: Arc<Functions>,
    ) -> Self {
        Self(Arc::new(ByExpression { program, variable: variable.into(), variables, functions }))
    }

    /// Calls `apply` on the value. `implied_type` maps the input type to the result type. An error
    /// message must be one line and contain no secrets.
    pub fn function(
        implied_type: impl Fn(&Type) -> Type + Send + Sync + 'static,
        apply: impl Fn(&Value) -> Result<Value, String> + Send + Sync + 'static,
    ) -> Self {
        Self(Arc::new(ByFunction { implied_type, apply }))
    }

    /// Refines an unknown value. A known value must satisfy the refinement and is unchanged.
    pub fn refinement(refine: impl Fn(Refine) -> Refine + Send + Sync + 'static) -> Self {
        Self::function(Type::clone, move |value| {
            let refined = refine(value.refine()).finish();
            refined.map_err(|error| format!("the value violates a constraint: {error}"))
        })
    }

    pub(super) fn implied_type(&self, wrapped: &Type) -> Type {
        self.0.implied_type(wrapped)
    }

    pub(super) fn apply(
        &self,
        value: &Value,
        place: impl FnOnce() -> Span,
    ) -> Result<Value, Vec<Diagnostic>> {
        self.0.apply(value).map_err(|problem| match problem {
            Problem::Found(errors) => errors,
            Problem::Message(message) => {
                let error = Diagnostic::error("hcl-value-refused", message);
                vec![error.at(place(), "for this value")]
            }
        })
    }
}

struct ByExpression {
    program: Program,
    variable: Key,
    variables: Map,
    functions: Arc<Functions>,
}

impl ByExpression {
    fn evaluate(&self, value: Value) -> Result<Value, Vec<Diagnostic>> {
        let own = [(self.variable, value)].into_iter().collect();
        let outer = Scope::new().with_variables(self.variables.clone());
        let outer = outer.with_functions(&self.functions);
        self.program.evaluate(&outer.child().with_variables(own))
    }
}

impl Transformation for ByExpression {
    fn implied_type(&self, wrapped: &Type) -> Type {
        let unknown = Value::unknown_of(wrapped.without_optional());
        self.evaluate(unknown).map_or(Type::Dynamic, |value| value.ty())
    }

    fn apply(&self, value: &Value) -> Result<Value, Problem> {
        self.evaluate(value.clone()).map_err(Problem::Found)
    }
}

struct ByFunction<T, A> {
    implied_type: T,
    apply: A,
}

impl<T, A> Transformation for ByFunction<T, A>
where
    T: Fn(&Type) -> Type + Send + Sync,
    A: Fn(&Value) -> Result<Value, String> + Send + Sync,
{
    fn implied_type(&self, wrapped: &Type) -> Type {
        (self.implied_type)(wrapped)
    }

    fn apply(&self, value: &Value) -> Result<Value, Problem> {
        (self.apply)(value).map_err(Problem::Message)
    }
}

impl fmt::Debug for Transform {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Transform")
    }
}

/// A check of a decoded value.
#[derive(Clone)]
pub struct Validation(Arc<Check>);

type Check = dyn Fn(&Value) -> Vec<Diagnostic> + Send + Sync;

impl Validation {
    /// Validates with `check`. Diagnostics without a location get the location of the decoded item.
    pub fn new(check: impl Fn(&Value) -> Vec<Diagnostic> + Send + Sync + 'static) -> Self {
        Self(Arc::new(check))
    }

    pub(super) fn check(&self, value: &Value, place: impl FnOnce() -> Span) -> Vec<Diagnostic> {
        let found = (self.0)(value);
        if found.is_empty() {
            return found;
        }
        let span = place();
        let located = |d: Diagnostic| if d.primary.is_some() { d } else { d.at(span, "here") };
        found.into_iter().map(located).collect()
    }
}

impl fmt::Debug for Validation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Validation")
    }
}
