//! One call of a built-in function, with checked access to its arguments.

use std::sync::Arc;

use strata_diagnostics::Span;
use strata_value::{Map, Seq, Value};

use crate::ast::Callable;
use crate::eval::Evaluator;
use crate::eval::stop::{Outcome, Stop};
use crate::value::{UNDEF, View, is_undef, type_phrase, view};

pub(super) struct Call<'c, 'e> {
    pub evaluator: &'c mut Evaluator<'e>,
    pub name: &'static str,
    pub arguments: &'c [Value],
    pub block: Option<&'c Arc<Callable>>,
    pub span: Span,
}

impl<'c> Call<'c, '_> {
    /// Returns undef for an argument that is left out.
    pub(super) fn get(&self, at: usize) -> &'c Value {
        self.arguments.get(at).unwrap_or(&UNDEF)
    }

    pub(super) fn view(&self, at: usize) -> View<'c> {
        view(self.get(at))
    }

    pub(super) fn has(&self, at: usize) -> bool {
        !is_undef(self.get(at))
    }

    pub(super) fn string(&self, at: usize) -> Outcome<&'c str> {
        if let View::String(text) = self.view(at) {
            Ok(text)
        } else {
            Err(self.wrong(at, "a String"))
        }
    }

    pub(super) fn string_or(&self, at: usize, default: &'c str) -> Outcome<&'c str> {
        if self.has(at) { self.string(at) } else { Ok(default) }
    }

    pub(super) fn int(&self, at: usize) -> Outcome<i64> {
        if let View::Int(number) = self.view(at) {
            Ok(number)
        } else {
            Err(self.wrong(at, "an Integer"))
        }
    }

    pub(super) fn array(&self, at: usize) -> Outcome<&'c Seq> {
        if let View::Array(list) = self.view(at) {
            Ok(list)
        } else {
            Err(self.wrong(at, "an Array"))
        }
    }

    pub(super) fn hash(&self, at: usize) -> Outcome<&'c Map> {
        if let View::Hash(map) = self.view(at) { Ok(map) } else { Err(self.wrong(at, "a Hash")) }
    }

    /// Whether an optional flag is true.
    pub(super) fn flag(&self, at: usize) -> bool {
        matches!(self.view(at), View::Bool(true))
    }

    /// A value that Strata knows little about may be right after all, so it makes the result opaque.
    pub(super) fn wrong(&self, at: usize, expected: &str) -> Stop {
        if matches!(
            self.view(at),
            View::Opaque | View::Other(..) | View::Deferred | View::Sensitive
        ) {
            return Stop::Unsupported;
        }
        self.error(&format!(
            "expects {expected} as argument {}, not {}",
            at + 1,
            type_phrase(self.get(at))
        ))
    }

    /// The message goes after the name of the function.
    pub(super) fn error(&self, message: &str) -> Stop {
        Stop::error(self.span, format!("`{}` {message}", self.name))
    }

    pub(super) fn required_block(&self) -> Outcome<&'c Callable> {
        self.block.map(Arc::as_ref).ok_or_else(|| self.error("needs a lambda"))
    }

    /// Calls the lambda.
    pub(super) fn yield_to(&mut self, arguments: &[Value]) -> Outcome<Value> {
        self.evaluator.call_block(self.required_block()?, arguments, self.span)
    }

    pub(super) fn spend(&mut self, steps: usize) -> Outcome<()> {
        self.evaluator.spend(steps, self.span)
    }
}
