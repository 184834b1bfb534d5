//! Says why a value is unknown.

use std::fmt;

use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_value::{Path, Step};

use crate::expression::Reference;
use crate::links::part_of;
use crate::origins::Origins;
use crate::state::Place;
use crate::{Expression, Module};

/// Something that only a plan, or a value from the user, would make known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// What kind of thing it is.
    pub source: Source,
    /// The reference to it, such as `aws_instance.web.id`.
    pub address: String,
    /// The location of that reference.
    pub span: Span,
}

/// The kind of a [`Cause`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// A managed or ephemeral resource.
    Resource,
    /// A data source.
    Data,
    /// The output of a module that is not local, or whose instances are unknown.
    Module,
    /// A variable without a value.
    Variable,
    /// A function of a provider.
    Function,
    /// A name that the caller defined as unknown, such as `each` or `self`.
    Name,
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = match self.source {
            Source::Resource => "resource",
            Source::Data => "data source",
            Source::Module => "module output",
            Source::Variable => "unset variable",
            Source::Function => "function",
            Source::Name => return f.write_str(&self.address),
        };
        write!(f, "{kind} {}", self.address)
    }
}

impl Expression {
    /// Lists the unknown variables of `scope` that the value at `path` in its result refers to, and
    /// the functions of providers that it may call.
    pub fn causes(&self, path: &[Step], scope: &Scope<'_>) -> Vec<Cause> {
        let mut causes = Vec::new();
        for (reference, _) in self.references_at(path) {
            let value = scope.variable(reference.root);
            if value.is_some_and(|value| part_of(value, &reference.steps).0.contains_unknown()) {
                causes.push(Cause::of_reference(Source::Name, reference));
            }
        }
        causes.extend(self.provided_functions());
        causes.dedup_by(|a, b| a.address == b.address);
        causes
    }

    pub(crate) fn provided_functions(&self) -> impl Iterator<Item = Cause> {
        let names = self.namespaced.iter().filter(|name| crate::functions::is_provided(name));
        names.map(|name| Cause { source: Source::Function, address: name.clone(), span: self.span })
    }
}

impl Module {
    /// Lists what the unknown value at `path` in the result of `expression` may depend on, nearest
    /// first. The expression must have been evaluated.
    pub fn causes(&self, expression: &Expression, path: &[Step]) -> Vec<Cause> {
        let start = (Place::default(), expression, path.to_vec());
        Origins::of(self.view(), &Scope::new(), [start]).causes
    }
}

impl Cause {
    pub(crate) const fn of_unset(address: String, span: Span) -> Self {
        Self { source: Source::Variable, address, span }
    }

    pub(crate) fn of_reference(source: Source, reference: &Reference) -> Self {
        let mut path = Path::ROOT;
        path.push(Step::Key(reference.root));
        for step in &reference.steps {
            path.push(*step);
        }
        Self { source, address: path.to_string(), span: reference.span }
    }
}
