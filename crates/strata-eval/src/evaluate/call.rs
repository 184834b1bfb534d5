//! Function calls (HCL spec, "Functions and Function Calls"; Go: `hclsyntax.FunctionCallExpr`).

use strata_diagnostics::Span;
use strata_value::{Kind, Type, Value, convert};

use super::Evaluation;
use super::budget::Effort;
use super::special::Argument;
use crate::function::{Body, call};
use crate::message::{self, FUNCTION_DISABLED};
use crate::program::{Call, InstructionId};
use crate::{Function, FunctionError, ParameterType};

impl<'e> Evaluation<'e> {
    pub(super) fn call(&mut self, id: InstructionId, at: u32) -> Value {
        let site = *self.code.call(at);
        let known = self.scope.function(site.name);
        let Some(function) = known.or_else(|| self.scope.fallback_for(site.name)) else {
            return self.fail(message::unknown_function(self.scope, &site, self.code.span(id)));
        };
        if let Function::Builtin(builtin) = function
            && let Body::Special(special) = builtin.body
        {
            let Ok(arguments) = self.written(&site) else { return Value::dynamic() };
            if !self.check_arity(function, &site, arguments.len()) {
                return Value::dynamic();
            }
            return self.special(special, function, &site, &arguments);
        }
        let base = self.arguments.len();
        let result = self.call_eagerly(function, &site, base);
        self.arguments.truncate(base);
        result
    }

    /// Evaluates the arguments onto the stack, starting at `base`, and calls the function.
    fn call_eagerly(&mut self, function: &'e Function, site: &Call, base: usize) -> Value {
        let code = self.code;
        let before = self.errors.mark();
        let nodes = code.list(site.arguments);
        let mut expanded = None;
        if site.expanding {
            match self.expand(site) {
                Ok(elements) => expanded = Some(elements),
                Err(()) => return Value::dynamic(),
            }
        }
        let written = nodes.len() - usize::from(expanded.is_some());
        let count = written + expanded.as_ref().map_or(0, Vec::len);
        if !self.check_arity(function, site, count) {
            return Value::dynamic();
        }
        for (at, node) in nodes[..written].iter().enumerate() {
            let value = self.value(*node);
            let value = self.argument(function, site, at, value, code.start_span(*node));
            self.arguments.push(value);
        }
        for (at, value) in expanded.into_iter().flatten().enumerate() {
            let span = nodes.last().map_or(site.name_span, |node| code.span(*node));
            let value = self.argument(function, site, written + at, value, span);
            self.arguments.push(value);
        }
        if self.errors.since(before) {
            return Value::dynamic();
        }
        let effort = Effort::of(function);
        if !self.spend_on_arguments(effort, base, site.name_span) {
            return Value::dynamic();
        }
        if self.trace.is_some() {
            self.traced_arguments.extend_from_slice(&self.arguments[base..]);
        }
        let arguments = &mut self.arguments[base..];
        let show_values = !arguments.iter().any(Value::contains_marks);
        let result = self.budget.lend(|| call(function, arguments));
        if self.budget.steps == 0 {
            return self.exhausted(site.name_span, message::too_many_steps);
        }
        match result {
            Ok(result) => {
                if let Some(trail) = &self.trail {
                    let name = site.name.as_str().unwrap_or_default();
                    crate::secrets::add_call(
                        trail,
                        name,
                        function,
                        &self.arguments[base..],
                        &result,
                    );
                }
                let effort = effort.for_result(function, &result);
                let is_paid = self.spend_on_result(effort, &result, site.name_span);
                if is_paid { result } else { Value::dynamic() }
            }
            Err(error) => self.call_failed(function, site, &error, show_values),
        }
    }

    /// Converts an argument to its parameter's type.
    fn argument(
        &mut self,
        function: &Function,
        site: &Call,
        at: usize,
        value: Value,
        span: Span,
    ) -> Value {
        let Some(parameter) = function.parameter(at) else { return value };
        match (parameter.ty, value.kind()) {
            (ParameterType::Any, _)
            | (ParameterType::String, Kind::String(_))
            | (ParameterType::Number, Kind::Int(_))
            | (ParameterType::Bool, Kind::Bool(_)) => return value,
            _ => {}
        }
        match convert(&value, &parameter.ty.to_type()) {
            Ok(value) => {
                // Parsing a number with a large exponent is slow.
                self.spend_on_number(&value, span);
                value
            }
            Err(error) => {
                let error = message::argument_type(site, &parameter, &value, &error, span);
                let node = self.code.list(site.arguments).get(at).copied();
                match node {
                    Some(node) => self.fail_with_values(error, node),
                    None => self.fail(error),
                }
            }
        }
    }

    #[cold]
    pub(super) fn call_failed(
        &mut self,
        function: &Function,
        site: &Call,
        error: &FunctionError,
        show_values: bool,
    ) -> Value {
        let nodes = self.code.list(site.arguments);
        let parameter = error.argument.and_then(|at| function.parameter(at));
        let span = match error.argument {
            None => site.start_span,
            Some(_) if parameter.is_none() => site.start_span,
            Some(at) => match nodes.get(at) {
                Some(node) if !site.expanding || at + 1 < nodes.len() => {
                    self.code.start_span(*node)
                }
                // The argument came from `...`.
                _ => nodes.last().map_or(site.start_span, |node| self.code.span(*node)),
            },
        };
        // `try` and `can` must not catch these, or results would depend on features and options.
        let is_final = |code| matches!(code, FUNCTION_DISABLED | FunctionError::REFUSED);
        let disabled = match error.code {
            Some(code) if is_final(code) => {
                Some(message::call_failed(site, error, None, span, show_values))
            }
            _ => error.cause.iter().find(|cause| is_final(cause.code)).map(|cause| {
                let hidden =
                    || FunctionError::new("a call within it is not carried out").code(cause.code);
                if show_values {
                    cause.clone()
                } else {
                    message::call_failed(site, &hidden(), None, span, false)
                }
            }),
        };
        if let Some(disabled) = disabled {
            self.errors.exhaust(disabled);
            return Value::dynamic();
        }
        if show_values && !error.cause.is_empty() {
            for cause in &error.cause {
                self.errors.push(message::within_call(cause.clone(), site));
            }
            return Value::dynamic();
        }
        let name = parameter.map(|parameter| parameter.name);
        self.fail(message::call_failed(site, error, name, span, show_values))
    }

    fn check_arity(&mut self, function: &Function, site: &Call, given: usize) -> bool {
        if given < function.arity() {
            self.fail(message::too_few_arguments(function, site, given));
            return false;
        }
        if function.parameter(given.saturating_sub(1)).is_none() && given > 0 {
            let nodes = self.code.list(site.arguments);
            let first_extra = nodes.get(function.arity()).or(nodes.last());
            let span = first_extra.map_or(site.close_span, |node| self.code.start_span(*node));
            self.fail(message::too_many_arguments(function, site, given, span));
            return false;
        }
        true
    }

    /// Expands the last argument. Each element inherits its marks.
    fn expand(&mut self, site: &Call) -> Result<Vec<Value>, ()> {
        let before = self.errors.mark();
        let Some(node) = self.code.list(site.arguments).last().copied() else { return Err(()) };
        let value = self.value(node);
        if self.errors.since(before) {
            return Err(());
        }
        let (value, marks) = value.unmark();
        let span = self.code.span(node);
        let is_sequence =
            matches!(value.ty(), Type::List(_) | Type::Set(_) | Type::Tuple(_) | Type::Dynamic);
        if !is_sequence {
            let error = message::expansion_type(site, &value, span);
            self.fail_with_values(error, node);
            return Err(());
        }
        if value.is_null() {
            let error = message::expansion_null(site, span);
            self.fail_with_values(error, node);
            return Err(());
        }
        let Some(elements) = value.as_seq() else { return Err(()) };
        Ok(elements.iter().map(|element| element.clone().marked(marks)).collect())
    }

    /// Collects the arguments of a function that evaluates them itself.
    fn written(&mut self, site: &Call) -> Result<Vec<Argument>, ()> {
        let nodes = self.code.list(site.arguments);
        let expanded = if site.expanding { self.expand(site)? } else { Vec::new() };
        let written = nodes.len() - usize::from(site.expanding);
        let nodes = nodes[..written].iter().map(|node| Argument::Written(*node));
        Ok(nodes.chain(expanded.into_iter().map(Argument::Expanded)).collect())
    }
}
