//! Variable declarations.

use strata_diagnostics::Span;
use strata_value::{Key, Marks, Value};

use crate::types::{Extent, Form, Mismatch, NullMember, Type};

/// A module's input variable.
#[derive(Clone, Debug)]
pub struct Variable {
    /// The label of the `variable` block.
    pub name: Key,
    /// The location of the label.
    pub span: Span,
    /// The declared type.
    pub ty: Type,
    /// Whether its value may be null.
    pub nullable: bool,
    /// Whether its value is marked as a secret.
    pub sensitive: bool,
    /// The default, or `None` if the variable is required.
    pub default: Option<DefaultValue>,
}

impl Variable {
    /// Like [`Type::check`], but accepts null if the variable is nullable.
    pub fn check(&self, value: &Value, extent: Extent, form: Form<'_>) -> Vec<Mismatch> {
        let (bare, _) = value.unmark();
        if self.nullable && bare.is_null() {
            return Vec::new();
        }
        self.ty.check(value, extent, form)
    }

    /// Like [`Type::complete`], but accepts null if the variable is nullable, and marks the result
    /// if it is sensitive.
    pub fn complete(&self, value: &Value, form: Form<'_>) -> Result<Value, Vec<Mismatch>> {
        let mismatches = self.check(value, Extent::Whole, form);
        if mismatches.is_empty() { Ok(self.completed(value)) } else { Err(mismatches) }
    }

    /// Like [`Self::complete`], for the argument of a module. A null member takes its default.
    pub(crate) fn complete_argument(
        &self,
        value: &Value,
        form: Form<'_>,
    ) -> Result<Value, Vec<Mismatch>> {
        let mismatches = self.check(value, Extent::Whole, form);
        if !mismatches.is_empty() {
            return Err(mismatches);
        }
        Ok(self.marked(self.ty.completed(value, NullMember::TakesDefault)))
    }

    /// Completes a value that was already checked.
    pub(crate) fn completed(&self, value: &Value) -> Value {
        self.marked(self.ty.completed(value, NullMember::Stays))
    }

    /// Marks a value as a secret if the variable is sensitive.
    pub(crate) fn marked(&self, value: Value) -> Value {
        if self.sensitive { value.marked(Marks::SENSITIVE) } else { value }
    }
}

/// A variable's default, checked against its type.
#[derive(Clone, Debug)]
pub struct DefaultValue {
    /// The default as written. Explanations list its paths.
    pub written: Value,
    /// The default with all optional members filled in.
    pub complete: Value,
}

/// The variables of a module, sorted by name.
#[derive(Clone, Debug, Default)]
pub struct Variables(Vec<Variable>);

impl Variables {
    /// Sorts the variables, whose names must be distinct.
    pub fn new(mut variables: Vec<Variable>) -> Self {
        variables.sort_by(|a, b| a.name.cmp_text(b.name));
        Self(variables)
    }

    /// Looks up a variable by name.
    pub fn get(&self, name: Key) -> Option<&Variable> {
        self.position(name).map(|at| &self.0[at])
    }

    pub(crate) fn position(&self, name: Key) -> Option<usize> {
        self.0.binary_search_by(|variable| variable.name.cmp_text(name)).ok()
    }
}

impl std::ops::Deref for Variables {
    type Target = [Variable];
    fn deref(&self) -> &[Variable] {
        &self.0
    }
}

impl<'a> IntoIterator for &'a Variables {
    type Item = &'a Variable;
    type IntoIter = std::slice::Iter<'a, Variable>;
    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}
