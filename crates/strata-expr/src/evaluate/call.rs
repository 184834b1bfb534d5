//! Function and method calls.

use strata_value::{Key, Kind, Value};

use super::{EvalResult, Evaluator, Stop, describe};
use crate::builtins::{self, Access, Builtin, Context, Outcome};
use crate::missing::{Missing, or_stand_in};
use crate::parser::{ExprId, ExprKind};
use crate::value::methods;

impl Evaluator<'_> {
    pub(super) fn builtin(
        &mut self,
        id: ExprId,
        function: &'static Builtin,
        arguments: &[ExprId],
    ) -> EvalResult<Value> {
        let mut values = Vec::with_capacity(arguments.len());
        for argument in arguments {
            let value = self.value(*argument)?;
            values.push(match function.access {
                Access::Shallow => self.unmarked(value),
                Access::Deep => self.bare(id, &value)?,
            });
        }
        let is_literal = |id: &ExprId| matches!(self.tree.node(*id).kind, ExprKind::Constant(_));
        let mut context = Context {
            budget: &mut self.budget,
            hidden: !arguments.iter().all(is_literal),
            now: self.environment.now(),
        };
        let result = if self.environment.tracks_missing() {
            call_tracking(function, &mut context, &values)
        } else {
            (function.call)(&mut context, &values)
        };
        match result {
            Ok(value) => self.check_depth(id, value),
            Err(reason) => Err(self.error(id, reason)),
        }
    }

    pub(super) fn call(
        &mut self,
        id: ExprId,
        name: Key,
        arguments: &[ExprId],
    ) -> EvalResult<Value> {
        let mut values = Vec::with_capacity(arguments.len());
        for argument in arguments {
            values.push(self.element(*argument)?);
        }
        let text = name.as_str().unwrap_or_default();
        match self.environment.call(text, &values) {
            Some(Ok(value)) => Ok(value),
            Some(Err(reason)) => Err(self.error(id, reason)),
            None => {
                let message = format!("unknown function `{text}`");
                Err(match Self::close_name(text, builtins::names()) {
                    Some(hint) => self.error_with_hint(id, message, hint),
                    None => self.error(id, message),
                })
            }
        }
    }

    pub(super) fn method(
        &mut self,
        id: ExprId,
        of: ExprId,
        name: Key,
        arguments: &[ExprId],
        optional: bool,
    ) -> EvalResult<Value> {
        let of = self.value(of)?;
        let of = self.unmarked(of);
        if optional && of.is_null() {
            return Err(Stop::Missing);
        }
        let mut values = Vec::with_capacity(arguments.len());
        for argument in arguments {
            let value = self.value(*argument)?;
            values.push(self.bare(id, &value)?);
        }
        let text = name.as_str().unwrap_or_default();
        let result = methods::call(&of, text, &values);
        match result.or_else(|| self.environment.method(&of, text, &values)) {
            Some(result) => result.map_err(|reason| self.error(id, reason)),
            None if matches!(of.kind(), Kind::Null) => Err(self.no_field(id, of.kind(), name)),
            None => {
                let message = format!("{} has no method `{text}`", describe(of.kind()));
                Err(match Self::close_name(text, methods::names(&of).iter().copied()) {
                    Some(hint) => self.error_with_hint(id, message, hint),
                    None => self.error(id, message),
                })
            }
        }
    }
}

/// Calls a function so that a result that is computed from a missing value is missing too.
fn call_tracking(function: &Builtin, context: &mut Context<'_>, arguments: &[Value]) -> Outcome {
    // These only move values around.
    if function.name == "uniq" || function.access == Access::Shallow && function.name != "len" {
        return (function.call)(context, arguments);
    }
    let stand_ins: Vec<Value> = arguments.iter().map(or_stand_in).collect();
    let result = (function.call)(context, &stand_ins)?;
    let find = match function.name {
        "len" => Missing::of,
        "string" => Missing::in_text_of,
        _ => Missing::within,
    };
    Ok(match arguments.iter().find_map(find) {
        Some(missing) => missing.pass_on(result),
        None => result,
    })
}
