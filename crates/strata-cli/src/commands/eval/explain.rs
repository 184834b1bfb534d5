//! `--explain`: the variables and locals behind a value, and the places that set them.

use strata_diagnostics::{Diagnostics, SourceMap, Span};
use strata_site::secrets::content;
use strata_site::{Location, State};
use strata_terraform::{Assignment, Dependency, Expression};
use strata_value::Value;

use crate::evaluation::{Context, replace_unknown};
use crate::output::derivation::{Outcome, Source, Step};
use crate::output::exact_numbers;

/// Returns the expression as the first step, unless it is a single name.
pub(super) fn steps(
    text: &str,
    expression: &Expression,
    reveal: bool,
    context: &mut Context,
) -> Result<Vec<Step>, Diagnostics> {
    let value = context.inspect(expression)?;
    let dependencies = context.explain(expression)?;
    let shown = Shown { reveal, sources: &context.sources };
    let mut steps: Vec<_> = dependencies.iter().map(|it| shown.step(it)).collect();
    let name = text.trim();
    let mut outermost = dependencies.iter().filter(|it| it.depth == 0);
    if outermost.next().is_none_or(|it| it.name != name) || outermost.next().is_some() {
        for step in &mut steps {
            step.depth += 1;
        }
        let state = shown.state(&value);
        steps.insert(
            0,
            Step { depth: 0, name: name.to_owned(), state, location: None, sources: Vec::new() },
        );
    }
    Ok(steps)
}

struct Shown<'s> {
    reveal: bool,
    sources: &'s SourceMap,
}

impl Shown<'_> {
    fn step(&self, dependency: &Dependency) -> Step {
        let source = |(at, assignment): (usize, &Assignment)| Source {
            outcome: if at == 0 { Outcome::Won } else { Outcome::Shadowed },
            name: assignment.kind.to_owned(),
            value: assignment.value.as_ref().map(|it| self.value(it)),
            location: self.location(assignment.span),
        };
        Step {
            depth: dependency.depth,
            name: dependency.name.clone(),
            state: self.state(&dependency.value),
            location: self.location(dependency.span),
            sources: dependency.assignments.iter().enumerate().map(source).collect(),
        }
    }

    fn state(&self, value: &Value) -> State {
        if value.is_known() { State::Value(self.value(value)) } else { State::Unknown }
    }

    /// An explanation shows values that nobody asked for, so it also hides what only looks like a secret.
    fn value(&self, value: &Value) -> Value {
        let known = replace_unknown(value, &mut |_, _| Value::string("(unknown)"));
        exact_numbers(&if self.reveal { known.unmark_deep().0 } else { content::mark(&known) })
    }

    fn location(&self, span: Span) -> Option<Location> {
        Location::at(span.start, self.sources).filter(|_| !span.is_none())
    }
}
