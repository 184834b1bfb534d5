//! The arguments that a task has on one host, for the tasks that write no file.

use strata_diagnostics::Span;
use strata_value::{Entry, Key, Map, Marks, Value};

use super::{Turn, Walk, is_keyword};
use crate::plays::{arguments_of, member};
use crate::store::span;

/// These keywords say nothing about a host that the arguments do not show.
const WITHOUT_EFFECT: [&str; 4] = ["name", "no_log", "tags", "vars"];

/// A task that a host runs, or may.
pub struct EvaluatedTask {
    /// As it is written, or else that of its module.
    pub name: String,
    /// Its module, arguments and keywords. An unknown one is as it is written.
    pub attributes: Map,
    /// For each attribute, the variables that it reads.
    pub inputs: Vec<(Key, Vec<String>)>,
    /// The variables that decide whether it runs, and how often.
    pub conditions: Vec<String>,
    /// The path of its file, as locations have it.
    pub file: String,
    /// The task.
    pub span: Span,
    /// Why the host may not run it.
    pub doubt: Option<String>,
}

impl EvaluatedTask {
    /// Joins the turns of a loop. An attribute on which they differ becomes the list of its values.
    pub(super) fn of_turns(mut turns: Vec<Self>) -> Option<Self> {
        let attributes = turns.first()?.attributes.map_values(|_, first| {
            let all: Vec<_> =
                turns.iter().filter_map(|turn| turn.attributes.get(first.key).cloned()).collect();
            if all.iter().all(|value| *value == first.value) {
                first.value.clone()
            } else {
                Value::list(all)
            }
        });
        Some(Self { attributes, ..turns.swap_remove(0) })
    }
}

impl Walk<'_> {
    pub(super) fn evaluate_task(&self, turn: &Turn) -> EvaluatedTask {
        let step = self.step;
        let mut module = "";
        let mut written = Vec::new();
        for entry in step.task.as_map().into_iter().flatten() {
            let name = entry.key.as_str().unwrap_or_default();
            if is_keyword(name) {
                // A known condition or loop shows in the turns. An unknown one is all that tells when the task runs.
                let decides_turns =
                    ["loop", "loop_control", "when"].contains(&name) || name.starts_with("with_");
                if !WITHOUT_EFFECT.contains(&name) && (!decides_turns || turn.doubt.is_some()) {
                    written.push(entry.clone());
                }
            } else if module.is_empty() && name != "args" {
                module = name.trim_start_matches("ansible.builtin.");
                let arguments = arguments_of(&entry.value, member(&step.task, "args"));
                written.splice(..0, arguments.as_map().into_iter().flatten().cloned());
            }
        }
        let mut attributes = vec![(Key::new("module"), Value::string(module))];
        let mut inputs = Vec::new();
        for Entry { key, value, .. } in &written {
            let shown = self.known(value, turn).unwrap_or_else(|| value.clone());
            attributes.push((
                *key,
                if step.keywords.is_hidden { shown.marked(Marks::SENSITIVE) } else { shown },
            ));
            let mut names: Vec<_> =
                self.project.inputs_of(value).into_iter().map(|(name, _)| name).collect();
            self.add_indirect_inputs(&mut names, turn);
            inputs.push((*key, names));
        }
        EvaluatedTask {
            name: member(&step.task, "name").and_then(Value::as_str).unwrap_or(module).to_owned(),
            attributes: Map::from_iter(attributes),
            inputs,
            conditions: turn.inputs.clone(),
            file: self.project.layers.store.files.display(&step.file),
            span: span(step.task.origin()),
            doubt: turn.doubt.clone(),
        }
    }
}
