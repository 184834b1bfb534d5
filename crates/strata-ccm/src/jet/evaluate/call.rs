//! Calls pure and environment-supplied functions.

use strata_expr::missing::{Missing, or_stand_in};
use strata_value::{Marks, Value};

use super::Renderer;
use super::arguments::{Call, Given};
use crate::jet::ast::Arguments;
use crate::jet::builtins::{Function, Parameter, Pure, Supplied};
use crate::jet::error::{Error, ErrorKind, Location, Result};
use crate::jet::number::Number;
use crate::jet::term::Term;

impl<'t> Renderer<'t> {
    pub(super) fn call(
        &mut self,
        callee: &Term,
        arguments: &'t Arguments,
        piped: Option<&Term>,
        location: Location,
    ) -> Result<Term> {
        let Term::Function(function) = callee else {
            let message = format!("cannot call {}", callee.phrase());
            return Err(Error::new(ErrorKind::Call, location, message)
                .hint("only functions take arguments"));
        };
        let call = Call { arguments, piped, location };
        match function {
            Function::Pure(pure) => self.call_pure(pure, &call),
            Function::Special(special) => self.call_special(*special, &call),
            Function::Supplied(supplied) => self.call_supplied(supplied, &call),
            Function::Method(name, value) => {
                call.count(name.as_str().unwrap_or_default(), 0, 0)?;
                Ok(Term::Value(value.clone()))
            }
            Function::Writer(writer) => {
                let message =
                    format!("`{}` writes to the output and returns no value", writer.name());
                Err(Error::new(ErrorKind::Call, location, message)
                    .hint("use it as the last stage of a pipe"))
            }
        }
    }

    fn call_pure(&mut self, pure: &Pure, call: &Call<'_, 't>) -> Result<Term> {
        call.count(pure.name, pure.parameters.len(), pure.parameters.len())?;
        let mut marks = Marks::NONE;
        let mut given = Vec::new();
        let mut values = Vec::with_capacity(pure.parameters.len());
        for (at, parameter) in pure.parameters.iter().enumerate() {
            let term = self.argument(call, at)?;
            let Term::Value(value) = term else {
                return Err(call.invalid(pure.name, at, *parameter, &term.phrase()));
            };
            given.push(value.clone());
            let (value, own) = or_stand_in(&value).unmark_deep();
            marks |= own;
            values.push(match (parameter, Number::of(&value)) {
                (Parameter::Any, _) => value,
                (Parameter::Text, _) if value.as_str().is_some() => value,
                (Parameter::Integer, Some(number)) => Value::int(number.to_int()),
                _ => return Err(call.invalid(pure.name, at, *parameter, &value.kind_phrase())),
            });
        }
        self.budget.here = call.location;
        let result = (pure.run)(&values, &mut self.budget)?;
        let result = match given.iter().find_map(Missing::within) {
            Some(missing) => missing.pass_on(result),
            None => result,
        };
        Ok(self.result(result.marked(marks)))
    }

    /// `nil` prints nothing, so a null must stay a value where printing it is an error.
    pub(super) fn result(&self, value: Value) -> Term {
        if self.environment.tracks_missing() { Term::Value(value) } else { Term::of_result(value) }
    }

    /// Passes the arguments with their marks.
    fn call_supplied(&mut self, supplied: &Supplied, call: &Call<'_, 't>) -> Result<Term> {
        call.count(supplied.name, supplied.texts, supplied.texts + usize::from(supplied.default))?;
        let mut values = Vec::new();
        for at in 0..call.len() {
            values.push(match self.argument(call, at)? {
                Term::Value(value) => {
                    if at < supplied.texts && value.unmark().0.as_str().is_none() {
                        let phrase = value.kind_phrase();
                        return Err(call.invalid(supplied.name, at, Parameter::Text, &phrase));
                    }
                    value
                }
                Term::Missing if at >= supplied.texts => Value::NULL,
                // A partial without a context gets the environment.
                Term::Environment if at == 1 && supplied.name == "render" => break,
                other => {
                    return Err(call.invalid(supplied.name, at, Parameter::Text, &other.phrase()));
                }
            });
        }
        match self.environment.call(supplied.name, &values) {
            Some(Ok(value)) => Ok(self.result(value)),
            Some(Err(message)) => Err(Error::new(ErrorKind::Function, call.location, message)),
            None => {
                let message = format!("`{}` is not available here", supplied.name);
                Err(Error::new(ErrorKind::UnknownName, call.location, message))
            }
        }
    }

    pub(super) fn argument(&mut self, call: &Call<'_, 't>, at: usize) -> Result<Term> {
        match call.given(at) {
            Given::Piped(term) => Ok(term.clone()),
            Given::Expression(expression) => self.expression(expression),
        }
    }

    pub(super) fn value_argument(
        &mut self,
        call: &Call<'_, 't>,
        at: usize,
        name: &str,
    ) -> Result<Value> {
        match self.argument(call, at)? {
            Term::Value(value) => Ok(value),
            other => Err(call.invalid(name, at, Parameter::Any, &other.phrase())),
        }
    }
}
