//! Function tables.

use std::collections::HashMap;
use std::sync::Arc;

use strata_value::Key;

use super::{Body, Builtin, Custom, Parameter};
use crate::type_expression::type_string;

/// A function that expressions can call.
#[derive(Clone, Debug)]
pub enum Function {
    /// Defined at compile time, in this crate or another.
    Builtin(&'static Builtin),
    /// Defined at run time.
    Custom(Arc<Custom>),
}

impl Function {
    /// Returns the number of required parameters.
    pub fn arity(&self) -> usize {
        match self {
            Self::Builtin(builtin) => builtin.parameters.len(),
            Self::Custom(custom) => custom.parameters.len(),
        }
    }

    /// Returns the parameter for a zero-based argument index, or `None` if there is no such
    /// parameter.
    pub fn parameter(&self, at: usize) -> Option<Parameter<'_>> {
        match self {
            Self::Builtin(builtin) => builtin.parameters.get(at).copied().or(builtin.variadic),
            Self::Custom(custom) => {
                let parameter = custom.parameters.get(at).or(custom.variadic.as_ref())?;
                Some(parameter.as_parameter())
            }
        }
    }

    /// Returns the parameter for additional arguments, if any are allowed.
    pub fn variadic(&self) -> Option<Parameter<'_>> {
        match self {
            Self::Builtin(builtin) => builtin.variadic,
            Self::Custom(custom) => {
                custom.variadic.as_ref().map(super::OwnedParameter::as_parameter)
            }
        }
    }

    /// Lists the fixed parameters, and then the variadic one.
    pub fn parameters(&self) -> impl Iterator<Item = Parameter<'_>> {
        (0..self.arity()).filter_map(|at| self.parameter(at)).chain(self.variadic())
    }

    /// For example `separator: string, lists: list(string)...`.
    pub fn parameter_list(&self) -> String {
        let text = |it: Parameter<'_>| format!("{}: {}", it.name, type_string(&it.ty.to_type()));
        let texts: Vec<_> = self.parameters().map(text).collect();
        texts.join(", ") + if self.variadic().is_some() { "..." } else { "" }
    }

    /// For example `upper(str: string) -> string`. The result is left out if its type depends on the arguments.
    pub fn signature(&self, name: &str) -> String {
        let call = format!("{name}({})", self.parameter_list());
        match self {
            Self::Builtin(Builtin { body: Body::Fixed(ty, _), .. }) => {
                format!("{call} -> {}", type_string(&ty.to_type()))
            }
            _ => call,
        }
    }

    /// Returns a one-sentence description.
    pub fn description(&self) -> &str {
        match self {
            Self::Builtin(builtin) => builtin.description,
            Self::Custom(custom) => &custom.description,
        }
    }
}

/// A table of functions, keyed by name.
#[derive(Clone, Debug, Default)]
pub struct Functions {
    by_name: HashMap<Key, Function>,
    pub(crate) fallback: Option<Function>,
}

impl Functions {
    /// Creates an empty table.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a function, replacing any with the same name.
    pub fn insert(&mut self, name: &str, function: Function) {
        self.by_name.insert(Key::new(name), function);
    }

    /// Sets the function for all other names, except those that look like a misspelling of a known one.
    pub fn set_fallback(&mut self, function: Function) {
        self.fallback = Some(function);
    }

    /// Looks up a function by name.
    pub fn get(&self, name: Key) -> Option<&Function> {
        self.by_name.get(&name)
    }

    /// Returns all names in sorted order.
    pub fn names(&self) -> Vec<&'static str> {
        let mut names: Vec<&str> = self.by_name.keys().filter_map(|name| name.as_str()).collect();
        names.sort_unstable();
        names
    }
}

impl FromIterator<&'static Builtin> for Functions {
    fn from_iter<I: IntoIterator<Item = &'static Builtin>>(rows: I) -> Self {
        let mut functions = Self::new();
        for row in rows {
            functions.insert(row.name, Function::Builtin(row));
        }
        functions
    }
}
