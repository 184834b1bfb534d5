//! Functions defined at run time.

use std::fmt;

use strata_value::{Type, Value};

use super::{Accepts, FunctionError, Parameter, ParameterType};

/// A closure over the arguments of a call.
pub type Computation<T> = Box<dyn Fn(&[Value]) -> Result<T, FunctionError> + Send + Sync>;

/// A function defined by a `function` block or by the embedding program.
pub struct Custom {
    /// A one-sentence description.
    pub description: String,
    /// The required parameters.
    pub parameters: Vec<OwnedParameter>,
    /// The parameter for additional arguments, if any are allowed.
    pub variadic: Option<OwnedParameter>,
    /// Computes the result type. The arguments may be unknown.
    pub result: Computation<Type>,
    /// Computes the result.
    pub body: Computation<Value>,
}

/// The owned form of a [`Parameter`].
#[derive(Clone, Debug)]
pub struct OwnedParameter {
    /// The name shown in messages and help.
    pub name: String,
    /// A one-sentence description.
    pub description: String,
    /// The type to convert arguments to.
    pub ty: Type,
    /// The special values that the function handles itself.
    pub accepts: Accepts,
}

impl OwnedParameter {
    /// Borrows this as a [`Parameter`].
    pub fn as_parameter(&self) -> Parameter<'_> {
        let (name, description, accepts) = (&self.name, &self.description, self.accepts);
        Parameter { name, description, ty: ParameterType::Exact(&self.ty), accepts }
    }
}

impl fmt::Debug for Custom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut shown = f.debug_struct("Custom");
        shown.field("parameters", &self.parameters).field("variadic", &self.variadic);
        shown.finish_non_exhaustive()
    }
}
