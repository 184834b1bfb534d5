//! The functions of Terraform and OpenTofu that `strata_eval` leaves out.

mod assume;
mod decoders;
mod files;
mod fileset;
mod impure;
mod pure;
mod template;

use std::sync::{Arc, LazyLock, Mutex, Weak};

use strata_diagnostics::SourceMap;
use strata_eval::{Accepts, Custom, Function, FunctionError, Functions, OwnedParameter, Scope};
use strata_value::{Key, Map, Type, Value};

use crate::{Expression, Host};

/// The functions that are the same for all modules.
static PURE: LazyLock<Functions> = LazyLock::new(|| {
    let mut functions = strata_eval::functions::terraform().clone();
    for builtin in pure::TABLE.iter().chain(assume::TABLE) {
        functions.insert(builtin.name, Function::Builtin(builtin));
    }
    decoders::define(&mut functions);
    functions
});

/// Returns every function of Terraform and OpenTofu, for the module in `directory`.
///
/// Templates are added to `sources`, so that errors can point into them.
pub fn functions(host: Arc<dyn Host>, directory: &str, sources: Arc<SourceMap>) -> Arc<Functions> {
    Arc::new_cyclic(|all| {
        let (directory, all) = (directory.to_owned(), Weak::clone(all));
        let context = Arc::new(Context {
            host,
            directory,
            sources,
            all,
            templates: Mutex::default(),
            compiled: Mutex::default(),
        });
        let mut table = Table { functions: PURE.clone(), context };
        files::define(&mut table);
        fileset::define(&mut table);
        template::define(&mut table);
        impure::define(&mut table);
        if table.context.host.is_repeatable() {
            for name in ["timestamp", "plantimestamp", "uuid", "bcrypt"] {
                table.functions.insert(name, Function::Builtin(&pure::PROVIDED));
            }
            // A later release may have any function, which must not fail a comparison.
            table.functions.set_fallback(Function::Builtin(&pure::PROVIDED));
        }
        table.functions
    })
}

struct Context {
    host: Arc<dyn Host>,
    directory: String,
    sources: Arc<SourceMap>,
    /// The finished table, for templates.
    all: Weak<Functions>,
    templates: Mutex<template::Nesting>,
    compiled: Mutex<template::Compiled>,
}

struct Table {
    functions: Functions,
    context: Arc<Context>,
}

/// A parameter's name, type and description. A name that ends in `...` is optional.
type Described = (&'static str, Type, &'static str);

impl Table {
    fn define(
        &mut self,
        (name, description): (&str, &str),
        (parameters, result): (&[Described], Type),
        body: impl Fn(&Context, &[Value]) -> Result<Value, FunctionError> + Send + Sync + 'static,
    ) {
        let (optional, required): (Vec<_>, Vec<_>) =
            parameters.iter().partition(|it| it.0.ends_with("..."));
        let context = Arc::clone(&self.context);
        let unknown = Value::unknown_of(result.clone());
        let function = Custom {
            description: description.to_owned(),
            parameters: required.into_iter().map(parameter).collect(),
            variadic: optional.into_iter().next().map(parameter),
            result: Box::new(move |_| Ok(result.clone())),
            body: Box::new(move |arguments| match body(&context, arguments) {
                Err(error) if error == files::unavailable() => Ok(unknown.clone()),
                other => other,
            }),
        };
        self.functions.insert(name, Function::Custom(Arc::new(function)));
    }
}

fn parameter((name, ty, description): &Described) -> OwnedParameter {
    let (name, description) = (name.trim_end_matches('.').to_owned(), (*description).to_owned());
    OwnedParameter { name, description, ty: ty.clone(), accepts: Accepts::default() }
}

/// A string argument, whose type was checked before the call.
fn text(arguments: &[Value], at: usize) -> &str {
    arguments.get(at).and_then(Value::as_str).unwrap_or_default()
}

/// Writes a value as `jsonencode` does. The result is unknown if that fails.
pub(crate) fn json_text(value: &Value) -> Value {
    static CALL: LazyLock<Expression> =
        LazyLock::new(|| Expression::parse("jsonencode(value)").expect("valid code"));
    let scope = Scope::new().with_functions(strata_eval::functions::terraform());
    let scope = scope.with_variables(Map::from_iter([(Key::new("value"), value.clone())]));
    CALL.evaluate(&scope).unwrap_or_else(|_| Value::dynamic())
}

/// Reads a file through the function `file` of a scope, which knows where functions may look.
pub(crate) fn text_of_file(scope: &Scope<'_>, path: &str) -> Option<Value> {
    static CALL: LazyLock<Expression> =
        LazyLock::new(|| Expression::parse("file(path)").expect("valid code"));
    CALL.evaluate(&scope.isolated(Map::from_iter([(Key::new("path"), Value::text(path))]))).ok()
}

/// Whether a function belongs to a provider that would have to run.
pub(crate) fn is_provided(name: &str) -> bool {
    name.starts_with("provider::") && !name.starts_with("provider::terraform::")
}

/// Defines `core::NAME` as the function `NAME`, and the functions of providers as unknown.
pub(crate) fn namespaced(names: &[String], scope: &Scope<'_>) -> Functions {
    let mut functions = Functions::new();
    for name in names {
        if let Some(function) =
            name.strip_prefix("core::").and_then(|it| scope.function(Key::new(it)))
        {
            functions.insert(name, function.clone());
        } else if is_provided(name) {
            functions.insert(name, Function::Builtin(&pure::PROVIDED));
        }
    }
    functions
}
