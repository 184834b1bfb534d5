//! Evaluation in outline: the code computes its values, but declares nothing.
//!
//! A class that it would declare is only noted. So whatever depends on the catalog or on the variables
//! of a class is opaque, and one body can run by itself.

use strata_diagnostics::Span;
use strata_value::{Key, Value};

use super::Evaluator;
use super::conditions::{ALWAYS, ConditionId};
use super::resources::{MAIN, NAMES};
use super::scopes::{Scope, TOP};
use super::stop::{Exit, Outcome};
use crate::ast::{Definition, DefinitionKind, Expr, Form};
use crate::slice::is_class;
use crate::value::flattened;
use crate::{Environment, Host, opaque};

#[derive(Default)]
pub(crate) struct Outline {
    /// Each name, with the statement that declares it.
    pub classes: Vec<(Value, Span, ConditionId)>,
    /// The key and the call of each lookup. If they are wanted, no lookup runs, but all attributes do.
    pub keys: Option<Vec<(Value, Span)>>,
}

fn unseen() -> Value {
    opaque::value("it depends on the catalog", &[])
}

impl<'e> Evaluator<'e> {
    pub(crate) fn in_outline(
        environment: &'e Environment,
        host: &'e mut dyn Host,
        outline: Outline,
    ) -> Self {
        let mut evaluator = Self::new(environment, host, false);
        evaluator.outline = Some(outline);
        evaluator.resources.unseen = Some(unseen());
        evaluator
    }

    /// Stands in for a statement about resources.
    #[inline(never)]
    pub(super) fn outlined(&mut self, expr: &Expr) -> Outcome<Value> {
        let mut parts = Vec::new();
        let wants_keys = self.outline.as_ref().is_some_and(|it| it.keys.is_some());
        if wants_keys || matches!(expr.kind, Form::Arrows(..)) {
            expr.for_each_child(&mut |child| parts.push(child));
        }
        for part in parts {
            self.eval(part)?;
        }
        if let Form::Resource(declaration) = &expr.kind
            && is_class(&declaration.ty)
        {
            for (title, _) in &declaration.bodies {
                let names = self.eval(title)?;
                self.note_classes(&[names], title.span);
            }
        }
        Ok(unseen())
    }

    /// In an outline, takes note of some classes instead of declaring them. Returns whether it has.
    pub(super) fn note_classes(&mut self, names: &[Value], span: Span) -> bool {
        let Some(outline) = &mut self.outline else { return false };
        let condition = self.conditions.current;
        outline.classes.extend(flattened(names).into_iter().map(|name| (name, span, condition)));
        true
    }

    /// Lists the classes so far that no opaque value decides on.
    pub(crate) fn certain_classes(&self) -> impl Iterator<Item = (&Value, Span)> {
        let classes = self.outline.iter().flat_map(|outline| &outline.classes);
        let certain = classes.filter(|it| self.conditions.holds_given(it.2, ALWAYS));
        certain.map(|(name, span, _)| (name, *span))
    }

    pub(crate) fn run_statements<'s>(
        &mut self,
        statements: impl IntoIterator<Item = &'s Expr>,
    ) -> Outcome<()> {
        let run = |this: &mut Self| {
            for statement in statements {
                this.run_statement(statement)?;
            }
            Ok(Value::NULL)
        };
        self.until(Exit::Return, run).map(drop)
    }

    /// Starts the scope of a definition that nothing has declared, so that its parameters are opaque.
    pub(crate) fn enter_undeclared(&mut self, definition: &Definition) {
        let mut scope = Scope::new(MAIN, definition.name, definition.module);
        for name in [NAMES.name, NAMES.title] {
            let is_class = definition.kind == DefinitionKind::Class;
            let value = if is_class { definition.name.to_value() } else { undeclared(name) };
            scope.bind(name, value, true);
        }
        if let Some(module) = definition.module {
            scope.bind(Key::new("module_name"), module.to_value(), true);
        }
        for parameter in definition.code.parameters() {
            scope.bind(parameter.name, undeclared(parameter.name), true);
        }
        self.scopes.current = self.scopes.add(scope, TOP, false);
    }
}

/// Returns the value of a variable that depends on how a class or a type is declared.
pub(crate) fn undeclared(name: Key) -> Value {
    opaque::value("it depends on the declaration", &[&name.to_value()])
}
