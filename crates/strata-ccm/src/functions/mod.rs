//! The functions that CCM adds to Expr (vectors: `ccm/templates`).
//!
//! A result carries the marks of all arguments. An error is one line without a full stop, and never
//! shows a secret.

mod files;
mod lookup;
pub(crate) mod scaffold;
mod services;
#[cfg(test)]
mod tests;

use strata_value::Value;

use crate::environment::Environment;
use crate::message::Unmarked;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Function {
    Lookup,
    ReadFile,
    File,
    Template,
    Jet,
    KvGet,
    Registrations,
}

pub(crate) const ALL: [Function; 7] = [
    Function::Lookup,
    Function::ReadFile,
    Function::File,
    Function::Template,
    Function::Jet,
    Function::KvGet,
    Function::Registrations,
];

impl Function {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Lookup => "lookup",
            Self::ReadFile => "readFile",
            Self::File => "file",
            Self::Template => "template",
            Self::Jet => "jet",
            Self::KvGet => "kvGet",
            Self::Registrations => "registrations",
        }
    }

    pub(crate) fn of_name(name: &str) -> Option<Self> {
        ALL.into_iter().find(|function| function.name() == name)
    }
}

/// Calls a method on a function's result. Returns `None` if there is no such method.
pub(crate) fn method(of: &Value, name: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
    if name != services::PROMETHEUS || !arguments.is_empty() {
        return None;
    }
    let (of, marks) = of.unmark_deep();
    Some(services::prometheus(&of)?.map(|text| text.marked(marks)))
}

pub(crate) fn call(
    environment: &Environment<'_>,
    function: Function,
    arguments: &[Value],
) -> Result<Value, String> {
    let arguments = Arguments { function, list: arguments };
    match function {
        Function::Lookup => lookup::lookup(environment, &arguments),
        Function::ReadFile | Function::File => files::read_file(environment, &arguments),
        Function::Template => files::template(environment, &arguments),
        Function::Jet => files::jet(environment, &arguments),
        Function::KvGet => services::kv_get(environment, &arguments),
        Function::Registrations => services::registrations(environment, &arguments),
    }
}

struct Arguments<'a> {
    function: Function,
    list: &'a [Value],
}

impl<'a> Arguments<'a> {
    const fn len(&self) -> usize {
        self.list.len()
    }

    fn get(&self, at: usize) -> Option<&'a Value> {
        self.list.get(at)
    }

    /// Returns a string argument. `what` names it in errors, for example "the path".
    fn text(&self, at: usize, what: &str) -> Result<Unmarked, String> {
        let name = self.function.name();
        let Some(value) = self.list.get(at) else {
            return Err(format!("`{name}` needs {what}"));
        };
        let text = Unmarked::of(value);
        if text.value.as_str().is_none() {
            return Err(format!(
                "{what} of `{name}` must be a string, not {}",
                text.value.kind_phrase()
            ));
        }
        Ok(text)
    }

    /// Checks the argument count. `what` lists the parameters for the error.
    fn expect(&self, count: usize, what: &str) -> Result<(), String> {
        if self.list.len() == count {
            return Ok(());
        }
        let name = self.function.name();
        Err(format!("`{name}` takes {count} arguments ({what}), found {}", self.list.len()))
    }
}
