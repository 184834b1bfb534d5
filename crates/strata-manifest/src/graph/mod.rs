//! Orders declarations for evaluation. The order is computed once and holds for every host.

mod cycle;
mod needs;
mod walk;

use needs::Graph;
use strata_diagnostics::{Diagnostic, SourceMap};
use walk::Walk;

use crate::declaration::Module;
use crate::failure::noting_limit;
use crate::limits::MAX_ERRORS;
use crate::module::Tree;

/// One step in evaluating a module. The numbers index the module's declarations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Task {
    Variable(usize),
    Local(usize),
    /// Instantiates a call.
    Instances(usize),
    /// Combines all instances and outputs of a call into one value.
    Whole(usize),
    /// Does nothing, but depends on every resource in a call.
    Everything(usize),
    Resource(usize),
    Output(usize),
    /// The indices of a variable and of one of its validations.
    Validation(usize, usize),
    /// Evaluates the `notify` of a resource.
    Notify(usize),
}

/// A path in the call tree, and a task of the module there.
pub(crate) type PathTask = (usize, Task);

/// Sorts tasks topologically, with validations as early as possible, or reports the cycles.
pub(crate) fn order(
    modules: &[Module],
    tree: &Tree,
    sources: &SourceMap,
) -> Result<Vec<PathTask>, Vec<Diagnostic>> {
    let graph = Graph::new(modules, tree);
    let mut walk = Walk::new(&graph);
    let is_validation = |task: &Task| matches!(task, Task::Validation(..));
    for first in [true, false] {
        for (at, &(_, task)) in graph.tasks.iter().enumerate() {
            let is_wanted = !matches!(task, Task::Whole(_) | Task::Everything(_));
            if is_wanted && is_validation(&task) == first {
                walk.visit(at);
            }
        }
    }
    if walk.cycles.is_empty() {
        return Ok(walk.order.into_iter().map(|at| graph.tasks[at]).collect());
    }
    let cycles = walk.cycles.iter().take(MAX_ERRORS);
    let errors = cycles.map(|cycle| graph.cycle_error(cycle, sources)).collect();
    Err(noting_limit(errors, MAX_ERRORS))
}
