//! Reports dependency cycles.

use strata_diagnostics::{Diagnostic, SourceMap, Span};

use super::Task;
use super::needs::Graph;

impl Graph<'_> {
    fn address(&self, at: usize) -> String {
        let (path, task) = self.tasks[at];
        let module = &self.modules[self.tree.paths[path].module];
        let prefix = self.prefix(path);
        match task {
            Task::Variable(at) | Task::Validation(at, _) => {
                format!("{prefix}var.{}", module.variables[at].declared.name)
            }
            Task::Local(at) => format!("{prefix}local.{}", module.locals[at].name),
            Task::Instances(at) | Task::Whole(at) | Task::Everything(at) => {
                format!("{prefix}module.{}", module.calls[at].name)
            }
            Task::Resource(at) | Task::Notify(at) => {
                format!("{prefix}{}", module.resources[at].address())
            }
            Task::Output(at) if path == 0 => format!("output.{}", module.outputs[at].name),
            Task::Output(at) => format!("{prefix}{}", module.outputs[at].name),
        }
    }

    /// The calls that lead to a path: `module.a.module.b.`
    fn prefix(&self, path: usize) -> String {
        let mut steps = Vec::new();
        let mut around = path;
        while let Some((parent, call)) = self.tree.paths[around].parent {
            steps.push(self.modules[self.tree.paths[parent].module].calls[call].name);
            around = parent;
        }
        steps.iter().rev().fold(String::new(), |prefix, name| format!("{prefix}module.{name}."))
    }

    pub(super) fn cycle_error(&self, cycle: &[(usize, Span)], sources: &SourceMap) -> Diagnostic {
        let names: Vec<String> = cycle.iter().map(|(at, _)| self.address(*at)).collect();
        let message = match &*names {
            [only] => format!("`{only}` depends on itself"),
            _ => format!("`{}` form a dependency cycle", names.join("`, `")),
        };
        let mut error = Diagnostic::error("config-cycle", message);
        for (step, (_, span)) in cycle.iter().enumerate() {
            let next = &names[(step + 1) % names.len()];
            let label = format!("`{}` depends on `{next}`", names[step]);
            let location = sources.describe(*span).unwrap_or_default();
            error = error.note(format!("{location}: {label}"));
            error = if step == 0 { error.at(*span, label) } else { error.label(*span, label) };
        }
        error.hint("remove one of these references to break the cycle")
    }
}
