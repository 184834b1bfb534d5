//! Calls lambdas, and the functions and templates that are written in Puppet.

use std::mem;
use std::sync::Arc;

use smallvec::SmallVec;
use strata_diagnostics::Span;
use strata_puppet_types::Mismatch;
use strata_value::{Map, Value};

use super::Evaluator;
use super::scopes::{ScopeId, TOP};
use super::stop::{Exit, Outcome, Stop};
use crate::ast::{Call, Callable, Expr, Form, Parameter};
use crate::catalog::AssumedType;
use crate::environment::types::TypeInfo;
use crate::functions::Callee;
use crate::opaque;
use crate::value::{self, View, view};

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn call(&mut self, call: &Call, span: Span) -> Outcome<Value> {
        let result = self.plain_call(call, span)?;
        if returns_object(call) {
            return Ok(opaque::derived(call.name.as_str().unwrap_or_default(), &[&result]));
        }
        Ok(result)
    }

    /// Like [`Self::eval`], for code that only iterates. There, an array can stand for an iterator.
    pub(super) fn eval_as_iterable(&mut self, expr: &Expr) -> Outcome<Value> {
        match &expr.kind {
            Form::Call(call) if returns_object(call) => {
                self.nested(expr.span, |this| this.plain_call(call, expr.span))
            }
            _ => self.eval(expr),
        }
    }

    #[inline]
    fn argument(&mut self, call: &Call, argument: &Expr) -> Outcome<Value> {
        match argument.kind {
            Form::Type(_) if applies_type(call) => self.eval_as_matcher(argument),
            Form::Call(_) if iterates(call) => self.eval_as_iterable(argument),
            _ => self.eval(argument),
        }
    }

    #[inline]
    fn plain_call(&mut self, call: &Call, span: Span) -> Outcome<Value> {
        let block = call.block.as_ref();
        // Most calls have so few arguments that they need no heap.
        if !call.arguments.iter().any(|it| matches!(it.kind, Form::Splat(_))) {
            let mut arguments = SmallVec::<_, 4>::new();
            let changes = self.bridge.changes.count();
            for argument in &call.arguments {
                arguments.push(self.argument(call, argument)?);
            }
            for argument in &mut arguments {
                self.refresh(argument, changes);
            }
            let result = self.call_function(call.name, &arguments, block, span);
            if let (Err(Stop::Error(_) | Stop::Exit(..)), [receiver]) = (&result, &arguments[..])
                && self.may_read_attribute(call, receiver, span)
            {
                self.perhaps(receiver, span, &mut |this| {
                    this.call_function(call.name, &arguments, None, span)
                })?;
                return Ok(opaque::derived(call.name.as_str().unwrap_or_default(), &[receiver]));
            }
            return result;
        }
        match self.unfolded(&call.arguments)? {
            Ok(arguments) => self.call_function(call.name, &arguments, block, span),
            Err(arguments) => {
                let result = opaque::derived("call", &[&arguments, &call.name.to_value()]);
                self.add_gap(result.clone(), span);
                self.add_unseen_code(result.clone(), span);
                Ok(result)
            }
        }
    }

    /// In `$object.split`, Puppet prefers an attribute of the object to its own function.
    #[cold]
    fn may_read_attribute(&mut self, call: &Call, receiver: &Value, span: Span) -> bool {
        call.block.is_none()
            && call.is_method(span)
            && opaque::is_any(receiver)
            && matches!(self.function(call.name), Ok(Some(Callee::Builtin(_))))
    }

    /// Calls a lambda in the current scope.
    pub(crate) fn call_block(
        &mut self,
        block: &Callable,
        arguments: &[Value],
        span: Span,
    ) -> Outcome<Value> {
        self.in_frame(|this| {
            this.bind_in_order(block, arguments, span)?;
            let result = this.until(Exit::Next, |this| this.enter(&block.body))?;
            this.check_result(block, result)
        })
    }

    pub(crate) fn call_written(
        &mut self,
        function: &Callable,
        arguments: &[Value],
        span: Span,
    ) -> Outcome<Value> {
        self.in_bare_scope(TOP, |this| {
            this.in_frame(|this| {
                this.bind_in_order(function, arguments, span)?;
                // `return` leaves past Puppet's check of the result.
                this.until(Exit::Return, |this| {
                    let result = this.until(Exit::Next, |this| this.enter(&function.body))?;
                    this.check_result(function, result)
                })
            })
        })
    }

    /// Runs a template with named arguments, and returns its text.
    pub(crate) fn call_template(
        &mut self,
        template: &Callable,
        arguments: &Map,
        span: Span,
    ) -> Outcome<Value> {
        let outer = mem::take(&mut self.rendered);
        // The tests around the call explain no single line.
        let guard = mem::replace(&mut self.provenance.guard, strata_value::Origin::NONE);
        let result = self.in_frame(|this| {
            this.bind_by_name(template, arguments, span)?;
            this.until(Exit::Return, |this| this.eval(&template.body))
        });
        self.provenance.guard = guard;
        let (mut text, origins) = mem::replace(&mut self.rendered, outer);
        result?;
        Ok(self.provenance.computed(self.texts.finish(&mut text), template.body.span, origins))
    }

    /// Runs code in another scope, where it sees none of the variables of lambdas.
    pub(crate) fn in_bare_scope<T>(
        &mut self,
        scope: ScopeId,
        run: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let caller = mem::replace(&mut self.scopes.current, scope);
        let hidden = mem::take(&mut self.scopes.all[scope].local);
        let changes = self.bridge.changes.count();
        let result = run(self);
        self.scopes.all[scope].local = hidden;
        if self.bridge.changes.count() != changes {
            self.refresh_scope(scope);
        }
        self.scopes.current = caller;
        result
    }

    fn in_frame<T>(&mut self, run: impl FnOnce(&mut Self) -> T) -> T {
        let outer = self.scopes.current_mut().open_frame();
        let result = run(self);
        self.scopes.current_mut().close_frame(outer);
        result
    }

    fn bind_in_order(
        &mut self,
        callable: &Callable,
        arguments: &[Value],
        span: Span,
    ) -> Outcome<()> {
        let parameters = callable.parameters();
        if arguments.len() > parameters.len() && !parameters.last().is_some_and(|last| last.is_rest)
        {
            let message = format!(
                "expected at most {} arguments, found {}",
                parameters.len(),
                arguments.len()
            );
            return Err(Stop::error(span, message));
        }
        for (at, parameter) in parameters.iter().enumerate() {
            let value = match (arguments.get(at), &parameter.default) {
                (Some(_), _) if parameter.is_rest => Value::list(arguments[at..].to_vec()),
                (Some(argument), _) => argument.clone(),
                (None, Some(default)) if parameter.is_rest => {
                    value::array(value::flattened([&self.eval_default(default)?]))
                }
                (None, Some(default)) => self.eval_default(default)?,
                (None, None) if parameter.is_rest => Value::list(Vec::new()),
                (None, None) => return Err(missing(parameter, span)),
            };
            self.check_argument(parameter, &value, span)?;
            self.scopes.current_mut().bind(parameter.name, value, true);
        }
        Ok(())
    }

    fn bind_by_name(&mut self, template: &Callable, arguments: &Map, span: Span) -> Outcome<()> {
        for argument in arguments {
            let is_declared = template.parameters().iter().any(|it| it.name == argument.key);
            if template.parameters.is_some() && !is_declared {
                // Puppet drops an undef before it checks the names.
                if value::is_undef(&argument.value) || opaque::is_any(&argument.value) {
                    continue;
                }
                return Err(Stop::error(
                    span,
                    format!("the template has no parameter `{}`", argument.key),
                ));
            }
            self.scopes.current_mut().bind(argument.key, argument.value.clone(), true);
        }
        for parameter in template.parameters() {
            let given = arguments.get(parameter.name).cloned();
            let value =
                self.or_default(parameter, given)?.ok_or_else(|| missing(parameter, span))?;
            self.check_argument(parameter, &value, span)?;
            self.scopes.current_mut().bind(parameter.name, value, true);
        }
        Ok(())
    }

    /// Returns the value of a parameter that is passed by name, for which undef means the default.
    pub(super) fn or_default(
        &mut self,
        parameter: &Parameter,
        given: Option<Value>,
    ) -> Outcome<Option<Value>> {
        let Some(default) = &parameter.default else { return Ok(given) };
        let value = match given {
            Some(given) if opaque::is_any(&given) => {
                let default =
                    self.perhaps(&given, default.span, &mut |this| this.eval_default(default))?;
                opaque::derived("default", &[&given, &default])
            }
            Some(given) if !value::is_undef(&given) => given,
            _ if !self.provenance.is_kept() && matches!(default.kind, Form::Literal(_)) => {
                self.eval(default)?
            }
            _ => {
                let value = self.eval_default(default)?;
                self.provenance.of_default(value, parameter.name, default.span)
            }
        };
        Ok(Some(value))
    }

    /// The groups of a match in a default reach neither later defaults nor the body.
    fn eval_default(&mut self, default: &Expr) -> Outcome<Value> {
        let groups = self.scopes.current().local.groups.clone();
        let value = self.eval(default);
        self.scopes.current_mut().local.groups = groups;
        value
    }

    pub(super) fn check_argument(
        &mut self,
        parameter: &Parameter,
        value: &Value,
        span: Span,
    ) -> Outcome<()> {
        let Some(ty) = &parameter.ty else { return Ok(()) };
        let mismatch = match view(value) {
            // The agent checks the result.
            View::Deferred => None,
            // The type describes each of the arguments, unless it is an array.
            View::Array(list) if parameter.is_rest && self.mismatch(ty, value)?.is_some() => {
                let mut first = None;
                for element in list {
                    first = first.or(self.mismatch(ty, element)?);
                }
                first
            }
            _ => self.mismatch(ty, value)?,
        };
        let Some(mismatch) = mismatch else { return Ok(()) };
        let error = Stop::error(
            span,
            format!("wrong type for the parameter `{}`: {mismatch}", parameter.name),
        );
        Err(error.via(ty.span, "declared with this type"))
    }

    fn check_result(&mut self, callable: &Callable, result: Value) -> Outcome<Value> {
        let Some(ty) = &callable.returns else { return Ok(result) };
        match self.mismatch(ty, &result)? {
            Some(mismatch) => {
                Err(Stop::error(ty.span, format!("wrong type for the result: {mismatch}")))
            }
            None => Ok(result),
        }
    }

    fn mismatch(&mut self, ty: &Expr, value: &Value) -> Outcome<Option<String>> {
        self.spend_on(value, ty.span)?;
        let span = ty.span;
        let Some(ty) = self.type_of(ty)? else { return Ok(None) };
        let Some(mismatch) = self.require_type(&ty, value, span) else { return Ok(None) };
        // A typical host goes on after the error, and the value is still meant as a secret.
        if ty.ty.to_string().contains("Sensitive") {
            self.log.concealed.push(value.clone());
        }
        Ok(Some(mismatch.to_string()))
    }

    /// Returns the reason if a value is certain to have another type. If that is opaque, it notes the type.
    pub(crate) fn require_type(
        &mut self,
        ty: &Arc<TypeInfo>,
        value: &Value,
        span: Span,
    ) -> Option<Mismatch> {
        match ty.test(value) {
            Some(false) => return ty.mismatch(value),
            None if opaque::is_in(value) => {
                self.log.assumed_types.push(AssumedType {
                    value: value.clone(),
                    ty: Arc::clone(ty),
                    span,
                });
            }
            _ => {}
        }
        None
    }
}

pub(super) fn missing(parameter: &Parameter, span: Span) -> Stop {
    Stop::error(span, format!("the parameter `{}` needs a value", parameter.name))
}

/// Whether the result is an iterator or an entry of the log, for which Strata has no value.
fn returns_object(call: &Call) -> bool {
    call.block.is_none()
        && matches!(call.name.as_str(), Some("deprecation" | "reverse_each" | "step"))
}

fn iterates(call: &Call) -> bool {
    const NAMES: [&str; 13] = [
        "all",
        "any",
        "convert_to",
        "each",
        "filter",
        "index",
        "map",
        "new",
        "reduce",
        "reverse_each",
        "slice",
        "step",
        "unique",
    ];
    call.name.as_str().is_some_and(|name| NAMES.contains(&name))
}

fn applies_type(call: &Call) -> bool {
    const NAMES: [&str; 7] =
        ["assert_type", "convert_to", "defined", "is_a", "lookup", "new", "validate_legacy"];
    call.name.as_str().is_some_and(|name| NAMES.contains(&name))
}
