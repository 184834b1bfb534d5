//! Functions that take unevaluated arguments (Go: `ext/tryfunc`, `ext/typeexpr`).

use strata_diagnostics::Diagnostic;
use strata_value::{Marks, Type, Value, convert};

use super::Evaluation;
use crate::function::Special;
use crate::program::{Call, InstructionId};
use crate::{Function, FunctionError, message};

pub(super) enum Argument {
    Written(InstructionId),
    /// Produced by `...`, so already evaluated.
    Expanded(Value),
}

impl Evaluation<'_> {
    pub(super) fn special(
        &mut self,
        special: Special,
        function: &Function,
        site: &Call,
        arguments: &[Argument],
    ) -> Value {
        match special {
            Special::Try => self.try_each(site, arguments),
            Special::Can => self.can(&arguments[0]),
            Special::Convert | Special::ConvertWithDefaults => {
                self.convert_to(special, function, site, &arguments[0])
            }
            Special::TemplateString => {
                self.template_string(function, site, &arguments[0], &arguments[1])
            }
        }
    }

    pub(super) fn argument_value(&mut self, argument: &Argument) -> Value {
        match argument {
            Argument::Written(node) => self.value(*node),
            Argument::Expanded(value) => value.clone(),
        }
    }

    /// Returns the first argument that succeeds. A partly unknown value could still fail later, so
    /// it makes the result unknown.
    fn try_each(&mut self, site: &Call, arguments: &[Argument]) -> Value {
        let before = self.errors.mark();
        // Usually some argument succeeds. If none does, a second round collects the messages.
        if !self.discards_errors {
            let value = self.discarding_errors(|inner| inner.try_each(site, arguments));
            if !self.errors.since(before) || self.errors.is_exhausted() {
                return value;
            }
            self.errors.forget(before);
        }
        let mut failures = Vec::new();
        for argument in arguments {
            let value = self.argument_value(argument);
            if self.errors.since(before) {
                if self.errors.is_exhausted() {
                    return Value::dynamic();
                }
                failures.extend_from_slice(self.errors.take(before).list());
                continue;
            }
            return if value.is_wholly_known() { value } else { Value::dynamic() };
        }
        let error = if failures.is_empty() {
            FunctionError::new("at least one argument is required")
        } else {
            FunctionError::new("every argument produced an error")
                .hint("add a fallback as the last argument, for example `try(…, null)`")
        };
        let mut error = message::call_failed(site, &error, None, site.start_span, true);
        for failure in failures {
            error = with_failure(error, failure);
        }
        self.fail(error)
    }

    fn can(&mut self, argument: &Argument) -> Value {
        let before = self.errors.mark();
        let value = self.discarding_errors(|inner| inner.argument_value(argument));
        if self.errors.since(before) {
            self.errors.forget(before);
            return Value::bool(false);
        }
        if value.is_wholly_known() { Value::bool(true) } else { Value::unknown_of(Type::Bool) }
    }

    fn discarding_errors(&mut self, evaluate: impl FnOnce(&mut Self) -> Value) -> Value {
        let outer = std::mem::replace(&mut self.discards_errors, true);
        let value = evaluate(self);
        self.discards_errors = outer;
        value
    }

    fn convert_to(
        &mut self,
        special: Special,
        function: &Function,
        site: &Call,
        argument: &Argument,
    ) -> Value {
        let before = self.errors.mark();
        let value = self.argument_value(argument);
        let Some(written) = self.code.type_argument(site) else { return Value::dynamic() };
        let has_defaults = matches!(special, Special::ConvertWithDefaults);
        let target = if has_defaults {
            written.with_defaults.as_ref().map(|it| (&it.ty, it.defaults.as_ref()))
        } else {
            written.plain.as_ref().map(|ty| (ty, None))
        };
        let (ty, defaults) = match target {
            Ok(target) => target,
            Err(errors) => {
                for error in errors {
                    self.errors.push(error.clone());
                }
                return Value::dynamic();
            }
        };
        if self.errors.since(before) {
            return Value::dynamic();
        }
        // Like any function, this moves nested marks to the result and converts only the type of an
        // unknown value. As in Go HCL, a known value must have even the optional
        // attributes.
        let (bare, marks) = value.unmark_deep();
        let bare = defaults.map_or_else(|| bare.clone(), |defaults| defaults.apply(&bare));
        let converted = convert(&bare, ty).and_then(|result| match result.ty() {
            of if !bare.is_known() => Ok(Value::unknown_of(of)),
            of if ty.has_optional() && !has_defaults => convert(&bare, &of),
            _ => Ok(result),
        });
        match converted {
            Ok(result) => result.marked(marks),
            Err(error) => {
                let reason = message::reason(&value, Marks::NONE, &error);
                let error = FunctionError::argument(0, reason);
                self.call_failed(function, site, &error, !value.contains_marks())
            }
        }
    }
}

fn with_failure(error: Diagnostic, failure: Diagnostic) -> Diagnostic {
    match failure.primary {
        Some(label) => error.label(label.span, failure.message),
        None => error.note(failure.message),
    }
}
