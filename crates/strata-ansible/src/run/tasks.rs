//! The arguments that a task has on one host, for the tasks that write no file.

use strata_codec::span;
use strata_diagnostics::Span;
use strata_value::{Entry, Key, Map, Marks, Value};

use super::lines::lines_of;
use super::walk::{Turn, Walk};
use crate::jinja::record_pieces;
use crate::plays::{is_keyword, member};

/// These keywords say nothing about a host that the arguments do not show.
const WITHOUT_EFFECT: [&str; 6] = ["args", "module_defaults", "name", "no_log", "tags", "vars"];

/// A task that a host runs, or may.
#[derive(Clone)]
pub struct EvaluatedTask {
    /// As it is written, or else that of its module.
    pub name: String,
    /// Its module, arguments and keywords. An unknown part is as in a [line](super::Line::shown).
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
    /// Why a change of it may be none, as behind a name with an unknown part.
    pub guess: Option<String>,
    /// It is equal in two revisions if the known parts are.
    pub digest: u64,
    /// It is equal in two revisions if the unknown parts are.
    pub symbol: u64,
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
        let symbol = turns.iter().fold(0_u64, |all, turn| all.wrapping_add(turn.symbol));
        let digest = turns.iter().fold(0_u64, |all, turn| all.wrapping_add(turn.digest));
        Some(Self { attributes, digest, symbol, ..turns.swap_remove(0) })
    }
}

impl Walk<'_> {
    pub(super) fn evaluate_task(&self, turn: &Turn) -> EvaluatedTask {
        let step = self.step();
        let module = &step.module;
        let mut written: Vec<_> = step.arguments.as_map().into_iter().flatten().cloned().collect();
        for entry in step.task.as_map().into_iter().flatten() {
            let name = entry.key.as_str().unwrap_or_default();
            // A known condition or loop shows in the turns. An unknown one is all that tells when the task runs.
            let decides_turns =
                ["loop", "loop_control", "when"].contains(&name) || name.starts_with("with_");
            if is_keyword(name)
                && !WITHOUT_EFFECT.contains(&name)
                && (!decides_turns || turn.doubt.is_some())
            {
                written.push(entry.clone());
            }
        }
        let mut attributes = vec![(Key::new("module"), Value::string(module))];
        let mut inputs = Vec::new();
        for Entry { key, value, .. } in &written {
            let name = key.as_str().unwrap_or_default();
            let shown =
                self.known(value, turn).unwrap_or_else(|| self.partly_known(name, value, turn));
            if let Some(trail) = self.tasks.project.trail() {
                trail.record(name, &shown);
            }
            attributes.push((
                *key,
                if step.keywords.is_hidden { shown.marked(Marks::SENSITIVE) } else { shown },
            ));
            let mut names = self.names_read_by(value);
            self.add_indirect_inputs(&mut names, turn);
            inputs.push((*key, names));
        }
        EvaluatedTask {
            name: member(&step.task, "name").and_then(Value::as_str).unwrap_or(module).to_owned(),
            attributes: Map::from_iter(attributes),
            inputs,
            conditions: turn.inputs.clone(),
            file: self.tasks.project.layers.store.files.display(&step.file),
            span: span(step.task.origin()),
            doubt: turn.doubt.clone(),
            guess: turn.doubt.clone().filter(|_| turn.is_guess),
            digest: turn.digest,
            symbol: turn.symbol,
        }
    }

    fn partly_known(&self, name: &str, written: &Value, turn: &Turn) -> Value {
        written.map_leaves(|leaf| {
            if let Some(known) = crate::tagged::as_data(leaf).or_else(|| self.known(leaf, turn)) {
                return Some(known);
            }
            let pieces = self.page_of_string(leaf, turn).pieces;
            record_pieces(self.tasks.project.trail(), name, &pieces);
            let lines = lines_of(&pieces, false);
            let text = Value::string(lines.iter().map(|line| &*line.shown).collect::<String>());
            let has_secret = lines.iter().any(|line| line.secret.is_some());
            Some(if has_secret { text.marked(Marks::SENSITIVE) } else { text })
        })
    }
}
