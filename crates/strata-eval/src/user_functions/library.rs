//! Linking a body's functions so that they can call each other.

use std::sync::{Arc, Weak};

use strata_diagnostics::Diagnostic;
use strata_syntax::schema::Schema;
use strata_value::{Map, Value};

use super::calls::Call;
use super::definition::Definition;
use crate::body::{Body, sort};
use crate::{Custom, Function, FunctionError, Functions, Scope};

/// The names that user-defined functions can use besides their parameters and each other. Empty by
/// default.
#[derive(Clone, Debug, Default)]
pub struct Surroundings {
    /// Global variables, if any.
    pub variables: Option<Map>,
    /// Other functions. A user-defined function with the same name shadows them.
    pub functions: Functions,
}

/// Defines one function per block of the given type, named by its label. Returns the functions, the
/// remaining body and any errors.
///
/// Invalid definitions are skipped. Functions can call each other and themselves, within
/// [`MAX_CALL_LEVELS`](super::MAX_CALL_LEVELS) and [`MAX_CALLS`](super::MAX_CALLS). Go HCL
/// leaves that choice to the embedding program.
pub fn user_functions<'t>(
    body: &Body<'t>,
    block_type: &str,
    surroundings: Surroundings,
) -> (Functions, Body<'t>, Vec<Diagnostic>) {
    let schema = Schema::new().block(block_type, ["name"]);
    let (content, rest, mut errors) = body.partial_content(&schema);
    let mut definitions = Vec::new();
    for block in &content.blocks {
        match Definition::read(block) {
            Ok(definition) => definitions.push(definition),
            Err(found) => errors.extend(found),
        }
    }
    sort(&mut errors);
    (Library::new(definitions, surroundings).functions(), rest, errors)
}

struct Library {
    definitions: Vec<Definition>,
    surroundings: Surroundings,
    /// The table for calls between the functions. It holds weak references to avoid a cycle.
    within: Functions,
}

impl Library {
    fn new(definitions: Vec<Definition>, surroundings: Surroundings) -> Arc<Self> {
        Arc::new_cyclic(|library: &Weak<Self>| {
            let within = table(&definitions, |at| {
                let library = Weak::clone(library);
                move |arguments: &[Value]| {
                    let library = library.upgrade();
                    library
                        .expect("the outermost caller keeps the library alive")
                        .call(at, arguments)
                }
            });
            Self { definitions, surroundings, within }
        })
    }

    /// Returns the public table, whose functions keep the library alive.
    fn functions(self: &Arc<Self>) -> Functions {
        table(&self.definitions, |at| {
            let library = Arc::clone(self);
            move |arguments: &[Value]| library.call(at, arguments)
        })
    }

    fn call(&self, at: usize, arguments: &[Value]) -> Result<Value, FunctionError> {
        let definition = &self.definitions[at];
        let _call = Call::begin(definition)?;
        let mut outer = Scope::new().with_functions(&self.surroundings.functions);
        if let Some(variables) = &self.surroundings.variables {
            outer = outer.with_variables(variables.clone());
        }
        let scope = outer.child().with_functions(&self.within);
        let scope = scope.with_variables(definition.variables(arguments));
        definition.result.evaluate(&scope).map_err(|errors| failure(&definition.name, errors))
    }
}

fn table<C>(definitions: &[Definition], caller: impl Fn(usize) -> C) -> Functions
where
    C: Fn(&[Value]) -> Result<Value, FunctionError> + Send + Sync + 'static,
{
    let mut functions = Functions::new();
    for (at, definition) in definitions.iter().enumerate() {
        let (result, body) = (caller(at), caller(at));
        let custom = Custom {
            description: String::new(),
            parameters: definition.owned_parameters(),
            variadic: definition.variadic_parameter(),
            result: Box::new(move |arguments| result(arguments).map(|value| value.ty())),
            body: Box::new(body),
        };
        functions.insert(&definition.name, Function::Custom(Arc::new(custom)));
    }
    functions
}

fn failure(name: &str, errors: Vec<Diagnostic>) -> FunctionError {
    let message = format!("the result of `{name}` cannot be evaluated");
    FunctionError::new(message)
        .hint("the details are hidden because an argument is marked; try an unmarked value to see them")
        .because(errors)
}
