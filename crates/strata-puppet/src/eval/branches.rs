//! Runs both branches of a test whose value is opaque, and joins what they did.
//!
//! ```puppet
//! if ready() { $port = 80; $user = 'www' } else { $port = 8080; $user = 'www' }
//! ```
//!
//! Each branch starts from the same variables. Afterwards `$user` is known, and `$port` is opaque, with
//! an identity made of the test and both values.
//!
//! If only one branch leaves, as with `if ready() { return(1) }`, the evaluation goes on after the test.
//! The exit waits in `Evaluator::exits` until [`Evaluator::until`] joins it with the final result.

use std::mem;

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::conditions::ConditionId;
use super::stop::{Exit, Outcome, Stop};
use crate::opaque;

/// Each opaque test costs more than a known one, because later questions walk its conditions.
const STEPS_OF_A_TEST: usize = 200;

/// What one branch did.
struct Branch {
    condition: ConditionId,
    result: Outcome<Value>,
    assigned: Vec<(Key, Value)>,
    /// Its output, in a template.
    rendered: Value,
}

impl Branch {
    const fn has_failed(&self) -> bool {
        matches!(self.result, Err(Stop::Error(_)))
    }

    fn value_of(&self, name: Key) -> Option<&Value> {
        let (_, value) = self.assigned.iter().find(|(own, _)| *own == name)?;
        Some(value)
    }
}

impl Evaluator<'_> {
    /// Runs both branches of a test. `cause` is the opaque value that decides between them.
    pub(crate) fn either(
        &mut self,
        cause: &Value,
        span: Span,
        first: &mut dyn FnMut(&mut Self) -> Outcome<Value>,
        second: &mut dyn FnMut(&mut Self) -> Outcome<Value>,
    ) -> Outcome<Value> {
        self.spend(STEPS_OF_A_TEST, span)?;
        let exits_before = self.exits.len();
        let variables_before = self.scopes.current().variables.len();
        let [first_condition, second_condition] = self.conditions.split(cause);
        let first = self.run_branch(first_condition, first)?;
        let second = self.run_branch(second_condition, second)?;

        let result = match (first.has_failed(), second.has_failed()) {
            // The host fails whichever branch it takes.
            (true, true) => return first.result,
            // A host that compiles has taken the other branch.
            (true, false) => self.take_branch(second, first),
            (false, true) => self.take_branch(first, second),
            // The host may take either.
            (false, false) => {
                self.join_variables(cause, &first, &second);
                self.join_output(cause, &first, &second);
                self.join_results(cause, first.result, second.result)
            }
        };

        // A class that may have returned may lack the variables that it sets from here on.
        let is_in_lambda = self.scopes.current().local.frame.is_some();
        let ends_body = |kind| kind == Exit::Return || kind == Exit::Next && !is_in_lambda;
        if self.exits.iter().skip(exits_before).any(|(kind, _)| ends_body(*kind)) {
            self.scopes.current_mut().note_possible_return(variables_before, cause);
        }
        // A branch may have left, so the test also decides whether the code after it runs.
        if self.exits.len() > exits_before {
            let [goes_on, _] = self.conditions.split(cause);
            self.conditions.current = goes_on;
        }
        result
    }

    /// Runs code that an opaque value may skip.
    pub(crate) fn perhaps(
        &mut self,
        cause: &Value,
        span: Span,
        run: &mut dyn FnMut(&mut Self) -> Outcome<Value>,
    ) -> Outcome<Value> {
        self.either(cause, span, run, &mut |_| Ok(Value::NULL))
    }

    /// Runs code under a condition from an earlier time. An error then only rules the condition out.
    pub(super) fn under(
        &mut self,
        id: ConditionId,
        run: impl FnOnce(&mut Self) -> Outcome<()>,
    ) -> Outcome<()> {
        // An error has ruled the condition out in the meantime.
        if !self.conditions.is_possible(id) {
            return Ok(());
        }
        let is_certain = self.conditions.holds(id);
        let outer = mem::replace(&mut self.conditions.current, id);
        let result = run(self);
        self.conditions.current = outer;
        match result {
            Err(Stop::Error(error)) if !is_certain => {
                self.rule_out(id, Stop::Error(error));
                Ok(())
            }
            other => other.or_else(|stop| self.tolerate(stop).map(drop)),
        }
    }

    /// Runs code up to its end or to one kind of exit, and returns the value of whichever it reaches.
    pub(crate) fn until(
        &mut self,
        kind: Exit,
        run: impl FnOnce(&mut Self) -> Outcome<Value>,
    ) -> Outcome<Value> {
        let outer = self.conditions.current;
        let before = self.exits.len();
        let result = match run(self) {
            Err(Stop::Exit(exit, payload)) if exit == kind => Ok(payload.0),
            other => other,
        };
        // No opaque branch has left, so this is the only way out.
        if self.exits.len() == before {
            return result;
        }

        // Exits of this kind end here. Others go on outwards, as a `return` in a loop does, and
        // keep the code after this uncertain.
        let if_not_left = self.conditions.current;
        let (own, others): (Vec<_>, Vec<_>) =
            self.exits.drain(before..).partition(|it| it.0 == kind);
        if others.is_empty() {
            self.conditions.current = outer;
        }
        self.exits.extend(others);
        if own.is_empty() {
            return result;
        }

        // The result is that of one of those exits, or that of the code after them.
        let last = match result {
            Ok(value) => value,
            // A host that has left earlier does not reach this error.
            Err(error @ Stop::Error(_)) => {
                self.stop_recording();
                self.log.possible_errors.push_once(error.into_diagnostic());
                Value::NULL
            }
            // Nor does it reach this exit of another kind, which thus becomes uncertain.
            Err(Stop::Exit(exit, payload)) => {
                self.exits.push((exit, payload.0));
                self.conditions.current = if_not_left;
                Value::NULL
            }
            Err(other) => return Err(other),
        };
        let mut inputs = vec![self.conditions.cause(if_not_left), &last];
        inputs.extend(own.iter().map(|(_, value)| value));
        Ok(opaque::derived("exit", &inputs))
    }

    /// Runs one branch, and then takes back its variables and its output.
    fn run_branch(
        &mut self,
        condition: ConditionId,
        run: &mut dyn FnMut(&mut Self) -> Outcome<Value>,
    ) -> Outcome<Branch> {
        let outer = mem::replace(&mut self.conditions.current, condition);
        let rendered_before = mem::take(&mut self.rendered.0);
        let mark = self.scopes.current().mark();
        let result = run(self);
        self.conditions.current = outer;
        let rendered = self.texts.finish(&mut mem::replace(&mut self.rendered.0, rendered_before));

        // These say that Strata cannot go on, and nothing about the host.
        if let Err(stop @ (Stop::Fatal(_) | Stop::Unsupported)) = result {
            return Err(stop);
        }
        let assigned = self.scopes.current_mut().undo(mark);
        Ok(Branch { condition, result, assigned, rendered })
    }

    /// Notes that no host that compiles is under a condition, because it leads to an error.
    fn rule_out(&mut self, id: ConditionId, error: Stop) {
        self.conditions.fail(id);
        self.stop_recording();
        self.log.possible_errors.push_once(error.into_diagnostic());
    }

    /// Takes over what one branch did, because the other fails.
    fn take_branch(&mut self, taken: Branch, failed: Branch) -> Outcome<Value> {
        if let Err(error) = failed.result {
            self.rule_out(failed.condition, error);
        }
        for (name, value) in taken.assigned {
            let is_certain = !opaque::is_any(&value);
            self.scopes.current_mut().bind(name, value, is_certain);
        }
        self.texts.push(&mut self.rendered.0, &taken.rendered);
        taken.result
    }

    /// Sets each variable that either branch has set.
    fn join_variables(&mut self, cause: &Value, first: &Branch, second: &Branch) {
        for (name, value) in &first.assigned {
            self.join_variable(cause, *name, Some(value), second.value_of(*name));
        }
        for (name, value) in &second.assigned {
            if first.value_of(*name).is_none() {
                self.join_variable(cause, *name, None, Some(value));
            }
        }
    }

    fn join_variable(
        &mut self,
        cause: &Value,
        name: Key,
        first: Option<&Value>,
        second: Option<&Value>,
    ) {
        let is_in_both = first.is_some() && second.is_some();
        // In a branch without the assignment, the name means a variable further out.
        let outer =
            if is_in_both { Value::NULL } else { self.visible(name).unwrap_or(Value::NULL) };
        let first = first.unwrap_or(&outer);
        let second = second.unwrap_or(&outer);
        // A wholly opaque value may come from an inner test that did not set the variable.
        let is_certain = is_in_both && !opaque::is_any(first) && !opaque::is_any(second);
        let value = self.log.bounds.either(cause, first, second);
        self.scopes.current_mut().bind(name, value, is_certain);
    }

    fn join_output(&mut self, cause: &Value, first: &Branch, second: &Branch) {
        let are_silent = first.rendered.as_str() == Some("") && second.rendered == first.rendered;
        if !are_silent {
            let either = opaque::either(cause, &first.rendered, &second.rendered);
            self.texts.push(&mut self.rendered.0, &either);
        }
    }

    fn join_results(
        &mut self,
        cause: &Value,
        first: Outcome<Value>,
        second: Outcome<Value>,
    ) -> Outcome<Value> {
        match (first, second) {
            // Both run to their ends.
            (Ok(first), Ok(second)) => Ok(self.log.bounds.either(cause, &first, &second)),
            // Both leave in the same way, so the exit is certain.
            (Err(Stop::Exit(kind, first)), Err(Stop::Exit(other, second))) if kind == other => {
                let (first, span) = *first;
                let (second, _) = *second;
                Err(Stop::Exit(kind, Box::new((opaque::either(cause, &first, &second), span))))
            }
            // One leaves. Its exit waits, and the evaluation follows the other.
            (Err(Stop::Exit(kind, payload)), other) | (other, Err(Stop::Exit(kind, payload))) => {
                self.exits.push((kind, payload.0));
                other
            }
            // `either` and `run_branch` have dealt with all other stops.
            (Err(stop), _) | (_, Err(stop)) => Err(stop),
        }
    }
}
