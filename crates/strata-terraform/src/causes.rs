//! Says why a value is unknown.

use std::collections::{HashSet, VecDeque};
use std::fmt;

use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_value::{Path, Step, Value};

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
        let is_unknown = |it: &&Reference| {
            scope.variable(it.root).is_some_and(|value| has_unknown_at(value, &it.steps))
        };
        let references =
            self.references_at(path).map(|(reference, _)| reference).filter(is_unknown);
        let mut causes: Vec<_> = references
            .map(|it| Cause { source: Source::Name, address: address(it), span: it.span })
            .collect();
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
        let mut causes: Vec<Cause> = Vec::new();
        let mut open = VecDeque::from([(expression, path.to_vec())]);
        let (mut seen, mut listed) = (HashSet::new(), HashSet::new());
        while let Some((expression, path)) = open.pop_front() {
            let mut add = |source, address: String, span| {
                causes.extend(listed.insert(address.clone()).then_some(Cause {
                    source,
                    address,
                    span,
                }));
            };
            for function in expression.provided_functions() {
                add(function.source, function.address, function.span);
            }
            for (reference, rest) in expression.references_at(&path) {
                match self.target(reference) {
                    Ok(Target::Unknown(source)) => add(source, address(reference), reference.span),
                    Ok(Target::Variables(names)) => {
                        let value = |name: &str| self.variables.get(name)?.as_ref().ok();
                        let names = names.iter().filter_map(|name| name.as_str());
                        for name in names.filter(|it| value(it).is_some_and(|it| !it.is_known())) {
                            add(Source::Variable, format!("var.{name}"), reference.span);
                        }
                    }
                    Ok(Target::Locals(names)) => {
                        let steps = [&reference.steps[..], rest].concat();
                        let (first, steps) =
                            steps.split_first().map_or((None, &[][..]), |it| (Some(it.0), it.1));
                        for name in names
                            .into_iter()
                            .filter(|it| first.is_none_or(|first| *first == Step::Key(*it)))
                        {
                            let is_unknown =
                                self.locals.get(&name).is_some_and(|it| has_unknown_at(it, steps));
                            if is_unknown && seen.insert((name, steps.to_vec())) {
                                let local =
                                    self.declared.locals.get(name.as_str().unwrap_or_default());
                                open.extend(local.map(|local| (local, steps.to_vec())));
                            }
                        }
                    }
                    _ => {}
                }
            }
        }
        causes
    }
}

fn address(reference: &Reference) -> String {
    let mut path = Path::ROOT;
    std::iter::once(Step::Key(reference.root))
        .chain(reference.steps.iter().copied())
        .for_each(|it| path.push(it));
    path.to_string()
}

fn has_unknown_at(mut value: &Value, path: &[Step]) -> bool {
    for step in path {
        let Some(inner) = value.step(*step) else { break };
        value = inner;
    }
    value.contains_unknown()
}
