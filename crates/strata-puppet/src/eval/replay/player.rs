//! Replays a recording.

use strata_value::Value;

use super::{Effects, Recording, Stretch};
use crate::eval::Evaluator;
use crate::eval::resources::Resource;
use crate::eval::stop::{Outcome, Stop};
use crate::limits::MAX_RESOURCES;

impl Evaluator<'_> {
    /// Whether the first stretch fits the current instance, and the others are likely to.
    pub(super) fn fits(&mut self, recording: &Recording) -> bool {
        let mut later_inputs = recording[1..].iter().flat_map(|it| &it.inputs);
        self.fits_stretch(&recording[0]) && later_inputs.all(|it| self.is_likely_to_hold(it))
    }

    fn fits_stretch(&mut self, stretch: &Stretch) -> bool {
        self.resources.all.len() + stretch.effects.resources.len() <= MAX_RESOURCES
            && self.is_at(&stretch.start)
            && stretch.inputs.iter().all(|input| self.holds(input))
    }

    pub(super) fn play(&mut self, key: u64, recording: &Recording) -> Outcome<()> {
        let instance = &mut self.resources[self.scopes.current().resource];
        self.replay.played.push((recording.clone(), std::mem::take(&mut instance.attributes)));
        let outcome = self.play_stretches(recording);
        // An error would lack the places in the body that lead to it.
        if outcome.is_err() {
            self.environment.recordings.keep_only_undivided(key);
            self.replay.start_over();
        }
        outcome
    }

    fn play_stretches(&mut self, recording: &Recording) -> Outcome<()> {
        for (at, stretch) in recording.iter().enumerate() {
            self.apply(&stretch.effects)?;
            let Some((names, span)) = &stretch.include else { break };
            let changes = self.bridge.changes.count();
            self.replay.is_including = true;
            self.include(names, *span)?;
            self.replay.is_including = false;
            // A change in place may have reached a variable of the body.
            if self.bridge.changes.count() != changes || !self.fits_stretch(&recording[at + 1]) {
                return Err(Stop::Unsupported);
            }
        }
        Ok(())
    }

    fn apply(&mut self, effects: &Effects) -> Outcome<()> {
        let scope = self.scopes.current;
        let instance = &mut self.resources[self.scopes.current().resource];
        let span = instance.span;
        instance.attributes = effects.attributes.clone();
        self.scopes.current_mut().defaults.clone_from(&effects.defaults);
        self.scopes.types_with_defaults.extend(effects.defaults.iter().map(|it| it.0));
        for (resource, aliases) in &effects.resources {
            let id = self.resources.push(Resource { scope, ..resource.clone() });
            self.resources.add_aliases(id, aliases.iter().cloned());
        }
        self.waiting.relationships.extend_from_slice(&effects.relationships);
        for script in &effects.scripts {
            self.load_function(script, span)?;
        }
        self.log.reads.extend(&effects.reads);
        self.log.ruby_inputs.extend(effects.ruby_inputs.clone());
        self.bridge.changes.copied_elements += effects.copied_elements;
        self.spend(effects.steps, span)
    }

    /// Whether a replay may have made two collections of what is one in a run.
    ///
    /// An attribute has its own copy of a collection, unless it comes from a default or its statement has several titles.
    pub(crate) fn may_have_double(&self, collection: &Value) -> bool {
        let has = |value: &Value| self.contains(value, collection);
        for (recording, given) in &self.replay.played {
            if given.iter().any(|it| has(&it.value))
                || recording.iter().any(|it| it.start.values().any(has))
            {
                return true;
            }
        }
        self.scopes.all.iter().flat_map(|it| &it.defaults).any(|it| has(&it.1.value))
    }
}
