//! The rules for a [typical](crate::Host::is_typical) host, whose facts are made up.
//!
//! An error may come from a wrong guess, and the rest of the catalog is still a useful example. So the evaluation
//! notes the error, and goes on with the next statement of the class. It also notes which bodies it enters.

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::conditions::ALWAYS;
use super::stop::{Outcome, Stop};
use crate::ast::{Callable, Expr, Form};
use crate::opaque;

impl Evaluator<'_> {
    /// Evaluates a branch, or the body of a lambda or a function.
    #[inline]
    pub(super) fn enter(&mut self, body: &Expr) -> Outcome<Value> {
        self.note_entry(body);
        self.eval(body)
    }

    #[inline]
    pub(super) fn note_entry(&mut self, body: &Expr) {
        if self.is_typical {
            self.log.entered.insert(body.span);
        }
    }

    /// Evaluates the body of a class or a defined type.
    pub(super) fn enter_definition(&mut self, code: &Callable) -> Outcome<Value> {
        if !self.is_typical {
            return self.eval(&code.body);
        }
        self.note_entry(&code.body);
        for statement in code.statements() {
            self.run_statement(statement)?;
        }
        Ok(Value::NULL)
    }

    /// If the statement fails and that is tolerated, the variables that it would have set are opaque.
    pub(super) fn run_statement(&mut self, statement: &Expr) -> Outcome<()> {
        let Err(stop) = self.eval(statement) else { return Ok(()) };
        let cause = self.tolerate(stop)?;
        for name in assigned_in(statement) {
            let scope = self.scopes.current_mut();
            if scope.assigned(name).is_none() {
                scope.bind(name, opaque::derived("assignment", &[&cause, &name.to_value()]), false);
            }
        }
        Ok(())
    }

    /// Notes the error of a typical host, and returns an opaque value to go on with. All else stops as usual.
    ///
    /// An error in an opaque branch is passed on too, because it rules that branch out.
    #[cold]
    pub(crate) fn tolerate(&mut self, stop: Stop) -> Outcome<Value> {
        let may_go_on =
            self.is_typical && self.conditions.holds_given(self.conditions.current, ALWAYS);
        match stop {
            Stop::Error(error) if may_go_on => {
                let cause = opaque::value(&format!("the sample fails: {}", error.message), &[]);
                self.resources.unseen.get_or_insert_with(|| cause.clone());
                self.log.tolerated_errors.push_once(*error);
                self.log.has_failed_statement = true;
                Ok(cause)
            }
            other => Err(other),
        }
    }

    /// Whether a sample needs a module that the repository neither has nor lists. The server may have it.
    pub(crate) fn is_unlisted(&mut self, module: &str) -> bool {
        (self.is_sample || self.is_typical)
            && !module.is_empty()
            && module.bytes().all(crate::lexer::is_word)
            && !self.environment.is_missing(module, &mut self.log.reads)
            && self.environment.module(module, &mut self.log.reads).is_none()
    }

    /// The name of such a module may also be misspelled, so a typical host gets an error beside the opaque resource.
    #[cold]
    pub(super) fn note_unlisted(&mut self, kind: &str, name: &str, span: Span) {
        let name = name.trim_start_matches("::").to_lowercase();
        if self.is_typical && self.is_unlisted(crate::loading::module_of(&name)) {
            let error = Stop::error(span, format!("cannot find the {kind} `{name}`"));
            self.log.tolerated_errors.push_once(error.into_diagnostic());
        }
    }

    /// Whether the running class or defined type sets a variable in some branch. It is hardly a custom fact then.
    #[cold]
    pub(super) fn sets_somewhere(&self, name: Key) -> bool {
        let definition = self.resources[self.scopes.current().resource].definition();
        definition.is_some_and(|it| assigned_in(&it.code.body).contains(&name))
    }
}

fn assigned_in(code: &Expr) -> Vec<Key> {
    let mut names = Vec::new();
    let mut pending = vec![code];
    while let Some(expr) = pending.pop() {
        if let Form::Assign(sides) = &expr.kind
            && let Form::Variable(variable) = &sides[0].kind
        {
            names.push(variable.name);
        }
        expr.for_each_child(&mut |child| pending.push(child));
    }
    names
}
