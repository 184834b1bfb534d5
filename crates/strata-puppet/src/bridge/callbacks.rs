//! Calls from Ruby back into Puppet, and blocks in both directions.

use std::rc::{Rc, Weak};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::Span;
use strata_ruby::errors::ARGUMENT_ERROR;
use strata_ruby::{Builtin, Call, Cause, MANY, Native, OBJECT, Result, Stop, Value, hosted};
use strata_value::Key;

use super::errors::{LOOKUP_ERROR, PARSE_ERROR, PREFORMATTED_ERROR, TYPE_ASSERTION_ERROR};
use super::{Data, Session};
use crate::ast::{self, Callable, Expr, Form, Parameter, Variable};
use crate::eval::Evaluator;
use crate::eval::conditions::ConditionId;
use crate::eval::scopes::ScopeId;
use crate::eval::stop::{Outcome, Stop as PuppetStop};
use crate::functions::{Callee, Effect};
use crate::opaque;
use crate::value::{integer, marks_in};

/// The function by which a made-up lambda calls a block of Ruby. No code can write its name.
pub(crate) const YIELD: &str = "(yield)";

/// The work of a call into Puppet, in steps of Ruby.
const STEPS_OF_A_CALLBACK: usize = 20;

pub(super) static LAMBDA: Builtin =
    Builtin::class("lambda of Puppet", &OBJECT).methods(&[&[hosted("call", 0..=MANY)]]);

/// A lambda of Puppet. It lives as long as the call that has it, because its variables do.
pub(super) struct Lambda {
    pub code: Arc<Callable>,
    pub scope: ScopeId,
}

struct LambdaHandle(Weak<Lambda>);

impl Native for LambdaHandle {}

/// A block of Ruby that a running function of Puppet has.
#[derive(Clone, Copy)]
pub(super) struct LentBlock {
    block: Value,
    condition: ConditionId,
}

impl<'e> Session<'_, 'e> {
    pub(super) fn call_puppet(
        &mut self,
        scope: ScopeId,
        name: Key,
        arguments: &[Value],
        block: Option<Value>,
    ) -> Result {
        let name = name.as_str().and_then(|it| it.strip_prefix("::")).map_or(name, Key::new);
        let callee = self.evaluator.function(name);
        let Some(callee) = self.unless_stopped(callee)? else {
            return Err(self
                .ruby
                .error_in_own_words(&ARGUMENT_ERROR, format!("unknown function `{name}`")));
        };
        let arguments = self.all_data_of(arguments)?;
        let span = self.span;
        let lent_before = self.evaluator.bridge.blocks.len();
        let lambda = block.map(|it| self.lend(it)).transpose()?;
        let result = self.call_back(scope, name, Some(&callee), &arguments, |it| {
            it.call_function(name, &arguments, lambda.as_ref(), span)
        });
        self.evaluator.bridge.blocks.truncate(lent_before);
        if let (Callee::Script(_), Ok(data)) = (&callee, &result) {
            self.record_result(name, &arguments, data);
        }
        match result? {
            // The block may not have run.
            data if block.is_some() && opaque::is(&data) => {
                Err(self.ruby.obstacle(Cause::Input(data)))
            }
            data => self.value_of(&data),
        }
    }

    /// Runs a function of Puppet or, without a callee, a lambda.
    pub(super) fn call_back(
        &mut self,
        scope: ScopeId,
        name: Key,
        callee: Option<&Callee>,
        arguments: &[Data],
        run: impl FnOnce(&mut Evaluator<'e>) -> Outcome<Data>,
    ) -> Result<Data> {
        let ruby = self.ruby;
        ruby.spend(STEPS_OF_A_CALLBACK)?;
        self.publish_changes()?;
        let span = self.span;
        let condition = self.evaluator.conditions.current;
        let tests_before = self.evaluator.conditions.count();
        let lookups_before = self.evaluator.log.lookups.len();
        let scopes_before = self.evaluator.scopes.all.len();
        let outcome =
            ruby.with_large_stack(|| self.evaluator.in_scope(scope, |it| it.nested(span, run)));
        // A class may have redefined what the rest of this Ruby uses.
        if self.evaluator.scopes.all.len() > scopes_before {
            self.evaluator.stop_recording();
        }
        let data = outcome.map_err(|stop| {
            let lookups = &self.evaluator.log.lookups[lookups_before..];
            let lacks_key = !lookups.is_empty() && lookups.iter().all(|it| !it.0.is_found);
            let exception = self.exception_of(name, callee, arguments, &stop, lacks_key);
            self.stopped(stop, exception)
        })?;

        // Ruby cannot follow both ways if the code may have left, or if it may have raised for a `rescue`.
        let conditions = &self.evaluator.conditions;
        let doubt = if conditions.current != condition {
            Some(conditions.cause(conditions.current))
        } else if !ruby.is_rescuing() {
            None
        } else if conditions.count() > tests_before {
            Some(conditions.cause(tests_before))
        } else {
            arguments.iter().chain([&data]).find(|it| opaque::is_in(it))
        };
        match doubt {
            Some(doubt) => Err(ruby.obstacle(Cause::Input(opaque::derived("call", &[doubt])))),
            None => Ok(data),
        }
    }

    /// Returns `None` if the class of the exception is not known.
    fn exception_of(
        &mut self,
        name: Key,
        callee: Option<&Callee>,
        arguments: &[Data],
        stop: &PuppetStop,
        lacks_key: bool,
    ) -> Option<Stop> {
        let PuppetStop::Error(error) = stop else { return None };
        let is_in_body = error.primary.as_ref().is_some_and(|it| it.span != self.span);
        let class = match (callee, name.as_str()?) {
            _ if error.code != "puppet-error" => return None,
            (Some(Callee::Script(_)), _) => {
                return self.evaluator.bridge.errors.last_raised.take().map(Stop::Raise);
            }
            (Some(Callee::Written(_)) | None, _) if is_in_body => &PREFORMATTED_ERROR,
            (Some(Callee::Written(_)) | None, _) => &ARGUMENT_ERROR,
            (_, "fail")
                if arguments.iter().all(|it| marks_in(it).is_empty() && it.as_str().is_some()) =>
            {
                let words: Vec<_> = arguments.iter().filter_map(Data::as_str).collect();
                return Some(self.ruby.error(&PARSE_ERROR, words.join(" ")));
            }
            (_, "fail" | "file" | "template" | "inline_template") => &PARSE_ERROR,
            (_, "assert_type") => &TYPE_ASSERTION_ERROR,
            (_, name) if name.starts_with("validate_") => &PARSE_ERROR,
            (_, name) if lacks_key && matches!(Effect::of(name), Some(Effect::LooksUp(_))) => {
                &LOOKUP_ERROR
            }
            _ => return None,
        };
        Some(self.exception_for(stop, class))
    }

    pub(super) fn block_for(&self, lambda: &Rc<Lambda>) -> Value {
        let parameters = lambda.code.parameters();
        let required = parameters.iter().filter(|it| it.default.is_none() && !it.is_rest).count();
        let arity = i64::from(required as u32);
        let handle = self.ruby.wrap(&LAMBDA, LambdaHandle(Rc::downgrade(lambda)));
        let arity = if required == parameters.len() { arity } else { -arity - 1 };
        self.ruby.native_proc(arity, move |vm, call| vm.send(handle, "call", call.arguments))
    }

    pub(super) fn call_lambda(&mut self, call: &Call<'_>) -> Result {
        let Some(lambda) = self.ruby.native::<LambdaHandle>(call.this)?.0.upgrade() else {
            return Err(self.ruby.unsupported("a lambda that outlives its call"));
        };
        let arguments = self.all_data_of(call.arguments)?;
        let span = self.span;
        let result = self.call_back(lambda.scope, call.name, None, &arguments, |it| {
            it.call_block(&lambda.code, &arguments, span)
        })?;
        self.value_of(&result)
    }

    /// Makes a lambda that passes its arguments to a block, as `|$a, $b| { yield(7, $a, $b) }` would.
    fn lend(&mut self, block: Value) -> Result<Arc<Callable>> {
        let arity = self.ruby.block_arity(block)?;
        let count = usize::try_from(arity)
            .map_err(|_| self.ruby.unsupported("a block with optional parameters for Puppet"))?;
        let blocks = &mut self.evaluator.bridge.blocks;
        let expr = |kind| Expr { span: self.span, kind };
        let mut parameters = Vec::new();
        let mut arguments = vec![expr(Form::Literal(integer(blocks.len())))];
        for at in 0..count {
            let variable = Variable::named(&format!("({at})"));
            parameters.push(Parameter {
                name: variable.name,
                ty: None,
                default: None,
                is_rest: false,
                default_fits: OnceLock::new(),
            });
            arguments.push(expr(Form::Variable(variable)));
        }
        blocks.push(LentBlock { block, condition: self.evaluator.conditions.current });
        let body =
            expr(Form::Call(Box::new(ast::Call { name: Key::new(YIELD), arguments, block: None })));
        Ok(Arc::new(Callable { parameters: Some(parameters), body, returns: None }))
    }
}

impl Evaluator<'_> {
    /// Runs the body of a lambda from [`Session::lend`].
    pub(crate) fn yield_to_ruby(
        &mut self,
        position: i64,
        arguments: &[Data],
        span: Span,
    ) -> Outcome<Data> {
        let lent = usize::try_from(position).ok().and_then(|it| self.bridge.blocks.get(it));
        let LentBlock { block, condition } = *lent.ok_or(PuppetStop::Unsupported)?;
        let ruby = self.ruby();
        let doubt = self.conditions.doubt(self.conditions.current, condition).cloned();
        let mut session = Session::new(self, &ruby, span);
        let result = ruby.apart(|| {
            if let Some(doubt) = doubt {
                return Err(ruby.obstacle(Cause::Input(doubt)));
            }
            let arguments = session.values_of(arguments)?;
            let result = ruby.with(&mut session).call_block(block, &arguments)?;
            session.data_of(result)
        });
        result.map_err(|stop| {
            // Nothing in Puppet handles a fatal stop, so it reaches the Ruby that has lent the block.
            self.bridge.errors.of_block = Some(stop);
            PuppetStop::limit(span, "a block of Ruby has ended early".to_owned())
        })
    }
}
