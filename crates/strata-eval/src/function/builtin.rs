//! Functions defined at compile time.

use strata_value::{Type, Value};

use super::{FunctionError, Parameter, ParameterType};

/// A function's signature, documentation and implementation.
///
/// Calls follow go-cty's `function.Call`. Arguments are converted to their parameters' types. Null,
/// unknown, marked and dynamically typed arguments never reach the body unless the parameter
/// [accepts](super::Accepts) them.
#[derive(Clone, Copy, Debug)]
pub struct Builtin {
    /// The name, with `::` after each namespace.
    pub name: &'static str,
    /// A one-sentence description.
    pub description: &'static str,
    /// The required parameters.
    pub parameters: &'static [Parameter<'static>],
    /// The parameter for additional arguments, if any are allowed.
    pub variadic: Option<Parameter<'static>>,
    /// Whether the result is never null, even when it is unknown.
    pub not_null: bool,
    /// The implementation.
    pub body: Body,
}

/// The implementation of a [`Builtin`].
#[derive(Clone, Copy, Debug)]
pub enum Body {
    /// The result always has the same type.
    Fixed(ParameterType<'static>, fn(&[Value]) -> Result<Value, FunctionError>),
    /// The result type depends on the arguments.
    Computed {
        /// Computes the result type when `body` cannot run, so the arguments may be unknown.
        result: fn(&[Value]) -> Result<Type, FunctionError>,
        /// Computes the result. Only this runs when all arguments are known, so it must agree with
        /// `result` on both types and errors.
        body: fn(&[Value]) -> Result<Value, FunctionError>,
    },
    /// The function takes unevaluated arguments.
    Special(Special),
}

/// A function that takes unevaluated arguments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Special {
    /// `try` returns the first argument that evaluates without an error.
    Try,
    /// `can` returns whether its argument evaluates without an error.
    Can,
    /// `convert` converts its first argument to the type in its second.
    Convert,
    /// Terraform's `convert` also fills in the optional attributes.
    ConvertWithDefaults,
    /// `templatestring` evaluates a string as a template.
    TemplateString,
}

impl Builtin {
    /// Defines a function that never returns null.
    pub const fn new(
        name: &'static str,
        description: &'static str,
        parameters: &'static [Parameter<'static>],
        body: Body,
    ) -> Self {
        Self { name, description, parameters, variadic: None, not_null: true, body }
    }

    /// Accepts any number of additional arguments.
    #[must_use]
    pub const fn variadic(self, parameter: Parameter<'static>) -> Self {
        Self { variadic: Some(parameter), ..self }
    }

    /// Allows the result to be null.
    #[must_use]
    pub const fn nullable(self) -> Self {
        Self { not_null: false, ..self }
    }
}
