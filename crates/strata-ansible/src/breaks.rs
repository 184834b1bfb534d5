//! Finds the names of files, roles and handlers that a change leaves without a target.
//!
//! Many repositories refer to things that only the machine of a run has. So a name counts only if it is newly broken.

use hashbrown::HashSet;
use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_files::path::file_name;
use strata_value::Value;

use crate::discover::{files_below, text_of};
use crate::jinja::is_template;
use crate::plays::{Action, Missing, Play, Step};
use crate::project::Project;
use crate::shape;

/// A name that leads to nothing.
pub struct BrokenReference {
    /// The file that has it.
    pub file: String,
    /// Where Ansible looks for a file. A run may have one there that git ignores.
    pub places: Vec<String>,
    /// The message.
    pub error: Diagnostic,
}

impl Project {
    /// Lists the references that some run needs, and that were not broken in the `old` state.
    pub fn references_broken_since(&self, old: &Self) -> Vec<BrokenReference> {
        let missing = self.missing(Some(old));
        if missing.is_empty() {
            return Vec::new();
        }
        let before = old.missing(None);
        // A task may move to another file, and still lack the same thing.
        let mut known: HashSet<_> =
            before.iter().map(|(_, it)| (it.noun, it.name.clone())).collect();
        let mut broken = Vec::new();
        for (play, missing) in &missing {
            let key = (missing.noun, missing.name.clone());
            let old_store = &old.layers.store;
            let was_there = missing.places.iter().any(|place| old_store.files.exists(place));
            let name = missing.name.as_str().unwrap_or_default();
            let is_repeated = broken.iter().any(|it: &BrokenReference| {
                it.error
                    .primary
                    .as_ref()
                    .is_some_and(|label| label.span == span(missing.name.origin()))
            });
            if is_repeated
                || known.contains(&key)
                    && (!was_there || missing.noun == "role" && self.is_installed(name))
                || !self.is_needed(*play, missing)
            {
                continue;
            }
            if missing.noun == "role" {
                let is_foreign = |(_, it): &(usize, Missing)| {
                    it.noun == "role" && !old.is_installed(it.name.as_str().unwrap_or_default())
                };
                if self.is_installed(name) || !was_there && before.iter().any(is_foreign) {
                    known.insert(key);
                    continue;
                }
            }
            let message = format!("the {} `{name}` does not exist", missing.noun);
            let error =
                Diagnostic::error("ansible-missing", message).at(span(missing.name.origin()), "");
            let is_file = missing.noun != "role" && !was_there;
            broken.push(BrokenReference {
                file: missing.file.clone(),
                places: if is_file { missing.places.clone() } else { Vec::new() },
                error: error.hint(format!("add the {}, or correct the name", missing.noun)),
            });
        }
        broken
    }

    /// Lists all broken references, each with its play.
    fn missing(&self, old: Option<&Self>) -> Vec<(usize, Missing)> {
        let mut all = Vec::new();
        for (position, play) in self.plays.all.iter().enumerate() {
            let mut own = play.effects.missing.clone();
            for step in play.effects.steps.iter().filter(|step| !step.keywords.ignores_errors) {
                own.extend(self.missing_source(play, step));
                own.extend(self.missing_handlers(play, step, old));
            }
            all.extend(own.into_iter().map(|missing| (position, missing)));
        }
        all
    }

    fn missing_source(&self, play: &Play, step: &Step) -> Option<Missing> {
        let (name, folder) = step.source()?;
        let text = name.as_str().filter(|text| !is_template(text))?;
        let text = match step.action {
            Action::Template | Action::Copy => text,
            Action::Script => shape::arguments(text).next()?,
            _ => return None,
        };
        let places = step.search(folder, play).places(text, &self.layers.store);
        let exists =
            places.is_empty() || places.iter().any(|place| self.layers.store.exists(place));
        let noun = if folder == "templates" { "template" } else { "file" };
        (!exists).then(|| missing_in(step, noun, &Value::string(text).at(name.origin()), places))
    }

    fn missing_handlers(&self, play: &Play, step: &Step, old: Option<&Self>) -> Vec<Missing> {
        let effects = &play.effects;
        let mut missing = Vec::new();
        for name in &step.keywords.notify {
            let Some(text) = name.as_str().filter(|text| !is_template(text)) else { continue };
            if !effects
                .handlers
                .iter()
                .any(|handler| shape::fits(&shape::of_written(handler), text.trim()))
                && (effects.absent_roles.is_empty()
                    || old.is_some_and(|old| old.had_handler(play, text)))
                && !effects.has_unknown_role
                && !self.config.allows_missing_handlers
            {
                missing.push(missing_in(step, "handler", name, Vec::new()));
            }
        }
        missing
    }

    /// Whether this state defines a handler itself for a play of a later one, beside the same absent roles.
    fn had_handler(&self, later: &Play, name: &str) -> bool {
        let mut plays = self
            .plays
            .all
            .iter()
            .filter(|play| play.playbook == later.playbook && play.pattern == later.pattern);
        plays.any(|play| {
            play.effects.handlers.iter().any(|handler| handler == name)
                && play.effects.absent_roles == later.effects.absent_roles
        })
    }

    /// Whether any host may come to a reference.
    fn is_needed(&self, play: usize, missing: &Missing) -> bool {
        let Some(conditions) = &missing.conditions else { return true };
        self.stacks_of_play(play).iter().any(|stack| !stack.rules_out(conditions, missing.scope))
    }

    /// Whether a role looks like one of Galaxy, or a file lists it for installation.
    fn is_installed(&self, role: &str) -> bool {
        let store = &self.layers.store;
        let lists = self.sources_of_tasks.lists_of_roles.get_or_init(|| {
            let enters = |child: &str| !file_name(child).starts_with('.');
            let mut files = files_below(store, &self.directory, &enters);
            files.retain(|file| {
                ["requirements", "galaxy", "gitmodules", "roles.", "Ansiblefile"]
                    .iter()
                    .any(|word| file_name(file).contains(word))
            });
            files.iter().filter_map(|file| text_of(store, file)).collect()
        });
        file_name(role).contains('.') || lists.iter().any(|text| text.contains(file_name(role)))
    }
}

fn missing_in(step: &Step, noun: &'static str, name: &Value, places: Vec<String>) -> Missing {
    let (name, file, conditions) = (name.clone(), step.file.clone(), Some(step.conditions.clone()));
    Missing { noun, name, file, places, scope: step.scope, conditions }
}
