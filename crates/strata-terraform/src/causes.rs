//! Says why a value is unknown.

use std::collections::{HashSet, VecDeque};
use std::fmt;

use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_value::{Key, Path, Step, Value};

use crate::expression::Reference;
use crate::module::Target;
use crate::{Expression, Module};

/// Something that only a plan, or a value from the user, would make known.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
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
#[non_exhaustive]
pub enum Source {
    /// A managed or ephemeral resource.
    Resource,
    /// A data source.
    Data,
    /// The output of another module.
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
            if value.is_some_and(|value| has_unknown_at(value, &reference.steps)) {
                causes.push(Cause::of_reference(Source::Name, reference));
            }
        }
        causes.extend(self.provided_functions());
        causes.dedup_by(|a, b| a.address == b.address);
        causes
    }

    fn provided_functions(&self) -> impl Iterator<Item = Cause> {
        let names = self.namespaced.iter().filter(|name| crate::functions::is_provided(name));
        names.map(|name| Cause { source: Source::Function, address: name.clone(), span: self.span })
    }
}

impl Module {
    /// Lists what the unknown value at `path` in the result of `expression` may depend on, nearest
    /// first. The expression must have been evaluated.
    pub fn causes(&self, expression: &Expression, path: &[Step]) -> Vec<Cause> {
        let mut search = Search {
            module: self,
            queue: VecDeque::from([(expression, path.to_vec())]),
            visited: HashSet::new(),
            causes: Vec::new(),
            addresses: HashSet::new(),
        };
        while let Some((expression, path)) = search.queue.pop_front() {
            search.visit(expression, &path);
        }
        search.causes
    }
}

/// A breadth-first search from an expression through the locals that it refers to.
///
/// The search carries a path, so that it follows only the part of a local that is asked for:
///
/// ```hcl
/// locals {
///   web = { id = aws_instance.web.id, zone = var.zone }
/// }
/// ```
///
/// For `local.web` at the path `id`, it visits the expression of `web` at the path `id`. That finds
/// `aws_instance.web.id`, but not `var.zone`, even if the variable is unset.
struct Search<'m> {
    module: &'m Module,
    /// The expressions to visit, each with the path of the unknown value in its result.
    queue: VecDeque<(&'m Expression, Vec<Step>)>,
    /// The locals that were queued, with their paths. Many references can lead to the same one.
    visited: HashSet<(Key, Vec<Step>)>,
    causes: Vec<Cause>,
    /// The addresses in `causes`. Only the nearest reference to each is listed.
    addresses: HashSet<String>,
}

impl Search<'_> {
    fn visit(&mut self, expression: &Expression, path: &[Step]) {
        for function in expression.provided_functions() {
            self.add(function);
        }
        for (reference, rest) in expression.references_at(path) {
            match self.module.target(reference) {
                Ok(Target::Unknown(source)) => self.add(Cause::of_reference(source, reference)),
                Ok(Target::Variables(names)) => self.add_unset_variables(&names, reference.span),
                Ok(Target::Locals(names)) => {
                    self.queue_locals(&names, &[&reference.steps[..], rest].concat());
                }
                Ok(Target::Other) | Err(_) => {}
            }
        }
    }

    fn add_unset_variables(&mut self, names: &[Key], span: Span) {
        for name in names.iter().filter_map(|name| name.as_str()) {
            if let Some(Ok(value)) = self.module.variables.get(name)
                && !value.is_known()
            {
                self.add(Cause { source: Source::Variable, address: format!("var.{name}"), span });
            }
        }
    }

    /// `steps` start at the object `local`. The first names one local, and without any, all count.
    fn queue_locals(&mut self, names: &[Key], steps: &[Step]) {
        let module = self.module;
        let inside = steps.get(1..).unwrap_or_default();
        for &name in names {
            let is_meant = steps.first().is_none_or(|first| *first == Step::Key(name));
            let is_unknown = module.locals.get(&name).is_some_and(|it| has_unknown_at(it, inside));
            if is_meant
                && is_unknown
                && self.visited.insert((name, inside.to_vec()))
                && let Some(local) = module.declared.locals.get(name.as_str().unwrap_or_default())
            {
                self.queue.push_back((local, inside.to_vec()));
            }
        }
    }

    fn add(&mut self, cause: Cause) {
        if self.addresses.insert(cause.address.clone()) {
            self.causes.push(cause);
        }
    }
}

impl Cause {
    fn of_reference(source: Source, reference: &Reference) -> Self {
        let mut path = Path::ROOT;
        path.push(Step::Key(reference.root));
        for step in &reference.steps {
            path.push(*step);
        }
        Self { source, address: path.to_string(), span: reference.span }
    }
}

/// Follows `path` as far as it goes, because an unknown object has no attributes to step into.
fn has_unknown_at(mut value: &Value, path: &[Step]) -> bool {
    for step in path {
        let Some(inner) = value.step(*step) else { break };
        value = inner;
    }
    value.contains_unknown()
}
