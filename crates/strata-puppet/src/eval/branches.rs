//! Runs both branches of a test whose value is opaque, and joins what they did.
//!
//! ```puppet
//! if ready() { $port = 80; $user = 'www' } else { $port = 8080; $user = 'www' }
//! ```
//!
//! Each branch starts from the same variables. Afterwards `$user` is known, and `$port` is opaque, with
//! an identity made of the test and both values.

use std::mem;

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::conditions::ConditionId;
use super::stop::{Exit, Outcome, Stop};
use crate::opaque;

/// Each opaque test costs more than a known one, because later questions walk its conditions.
const STEPS_OF_A_TEST: usize = 200;

struct Branch {
    result: Outcome<Value>,
    assigned: Vec<(Key, Value)>,
    rendered: Value,
}

impl Evaluator<'_> {
    pub(crate) fn either(
        &mut self,
        cause: &Value,
        span: Span,
        first: &mut dyn FnMut(&mut Self) -> Outcome<Value>,
        second: &mut dyn FnMut(&mut Self) -> Outcome<Value>,
    ) -> Outcome<Value> {
        self.spend(STEPS_OF_A_TEST, span)?;
        let exits = self.exits.len();
        let variables = self.scopes.current().variables.len();
        let [first_id, second_id] = self.conditions.split(cause);
        let first = self.branch(first_id, first)?;
        let second = self.branch(second_id, second)?;
        let result = match (&first.result, &second.result) {
            (Err(Stop::Error(_)), Err(Stop::Error(_))) => return first.result,
            (Err(Stop::Error(_)), _) => self.only(second, first, first_id),
            (_, Err(Stop::Error(_))) => self.only(first, second, second_id),
            _ => self.joined(cause, first, second),
        };
        if self.exits.iter().skip(exits).any(|(kind, _)| *kind == Exit::Return) {
            self.scopes.current_mut().note_possible_return(variables, cause);
        }
        if self.exits.len() > exits {
            [self.conditions.current, _] = self.conditions.split(cause);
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
            other => other,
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
        if self.exits.len() == before {
            return result;
        }
        // The code may have left earlier, in an opaque branch.
        let rest = self.conditions.current;
        let (own, others): (Vec<_>, Vec<_>) =
            self.exits.drain(before..).partition(|it| it.0 == kind);
        if others.is_empty() {
            self.conditions.current = outer;
        }
        self.exits.extend(others);
        if own.is_empty() {
            return result;
        }
        let last = match result {
            Ok(value) => value,
            Err(error @ Stop::Error(_)) => {
                self.log.possible_errors.push_once(error.into_diagnostic());
                Value::NULL
            }
            Err(Stop::Exit(exit, payload)) => {
                self.exits.push((exit, payload.0));
                self.conditions.current = rest;
                Value::NULL
            }
            Err(other) => return Err(other),
        };
        let mut inputs = vec![self.conditions.cause(rest), &last];
        inputs.extend(own.iter().map(|(_, value)| value));
        Ok(opaque::derived("exit", &inputs))
    }

    fn branch(
        &mut self,
        id: ConditionId,
        run: &mut dyn FnMut(&mut Self) -> Outcome<Value>,
    ) -> Outcome<Branch> {
        let outer = mem::replace(&mut self.conditions.current, id);
        let rendered_before = mem::take(&mut self.rendered.0);
        let mark = self.scopes.current().mark();
        let result = run(self);
        self.conditions.current = outer;
        let rendered = mem::replace(&mut self.rendered.0, rendered_before).into_value();
        match result {
            Err(stop @ (Stop::Fatal(_) | Stop::Unsupported)) => Err(stop),
            result => {
                Ok(Branch { result, assigned: self.scopes.current_mut().undo(mark), rendered })
            }
        }
    }

    fn rule_out(&mut self, id: ConditionId, error: Stop) {
        self.conditions.fail(id);
        self.log.possible_errors.push_once(error.into_diagnostic());
    }

    /// Takes over what one branch did, because the other fails.
    fn only(&mut self, taken: Branch, failed: Branch, failed_id: ConditionId) -> Outcome<Value> {
        if let Err(error) = failed.result {
            self.rule_out(failed_id, error);
        }
        for (name, value) in taken.assigned {
            let is_certain = !opaque::is_any(&value);
            self.scopes.current_mut().bind(name, value, is_certain);
        }
        self.rendered.0.push(&taken.rendered);
        taken.result
    }

    fn joined(&mut self, cause: &Value, first: Branch, second: Branch) -> Outcome<Value> {
        let value_in = |branch: &Branch, name| {
            branch.assigned.iter().find(|(own, _)| *own == name).map(|(_, value)| value.clone())
        };
        let only_second = second.assigned.iter().filter(|it| value_in(&first, it.0).is_none());
        for &(name, _) in first.assigned.iter().chain(only_second) {
            let values = [value_in(&first, name), value_in(&second, name)];
            let is_in_both = values.iter().all(Option::is_some);
            // Without the assignment, the name means a variable further out.
            let [a, b] = values.map(|it| it.or_else(|| self.visible(name)).unwrap_or(Value::NULL));
            let value = opaque::either(cause, &a, &b);
            let is_certain = is_in_both && !opaque::is_any(&a) && !opaque::is_any(&b);
            self.scopes.current_mut().bind(name, value, is_certain);
        }
        if first.rendered.as_str() != Some("") || second.rendered != first.rendered {
            self.rendered.0.push(&opaque::either(cause, &first.rendered, &second.rendered));
        }
        match (first.result, second.result) {
            (Ok(a), Ok(b)) => Ok(opaque::either(cause, &a, &b)),
            (Err(Stop::Exit(kind, a)), Err(Stop::Exit(other, b))) if kind == other => {
                Err(Stop::Exit(kind, Box::new((opaque::either(cause, &a.0, &b.0), a.1))))
            }
            (Err(Stop::Exit(kind, payload)), other) | (other, Err(Stop::Exit(kind, payload))) => {
                self.exits.push((kind, payload.0));
                other
            }
            (Err(stop), _) | (_, Err(stop)) => Err(stop),
        }
    }
}
