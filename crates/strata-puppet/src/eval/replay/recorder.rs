//! Records a body. Its inputs are noted as it runs, and its effects are the difference between two states.

use std::cell::{Cell, RefCell};
use std::mem;
use std::sync::Arc;

use strata_diagnostics::Span;
use strata_value::Value;

use super::inputs::{Input, Start};
use super::{Effects, Recording, Stretch};
use crate::environment::Reads;
use crate::eval::conditions::ALWAYS;
use crate::eval::resources::ResourceId;
use crate::eval::scopes::ScopeId;
use crate::eval::stop::Outcome;
use crate::eval::{Evaluator, Known, Log, Waiting};
use crate::functions::Callee;

/// Each new input is compared with the earlier ones.
const MAX_INPUTS: usize = 512;
const MAX_STRETCHES: usize = 32;
/// A larger value takes long to compare.
const MAX_ELEMENTS: u32 = 4096;

/// The running stretch, with the state of the evaluator at its start.
pub(super) struct Recorder {
    earlier: Vec<Stretch>,
    start: Start,
    inputs: RefCell<Vec<Input>>,
    is_spoiled: Cell<bool>,
    pub scope: ScopeId,
    pub first_resource_of_body: ResourceId,
    pub first_resource: ResourceId,
    first_relationship: usize,
    first_ruby_input: usize,
    other_effects: usize,
    copied_elements: usize,
    steps: u64,
    /// A stretch starts without these, so that it reads all files that it needs on any host.
    outer_reads: Reads,
    outer_known: Known,
}

impl Recorder {
    pub(super) fn note(&self, input: Input) {
        let mut inputs = self.inputs.borrow_mut();
        let mut all = self.earlier.iter().flat_map(|it| &it.inputs).chain(inputs.iter());
        let is_opaque = matches!(input, Input::OpaqueFact { .. });
        if inputs.len() == MAX_INPUTS || is_opaque && all.any(|it| input.shares_identity_with(it)) {
            self.spoil();
        } else if !inputs.iter().any(|earlier| input.repeats(earlier)) {
            inputs.push(input);
        }
    }

    pub(super) fn spoil(&self) {
        self.is_spoiled.set(true);
    }
}

impl Effects {
    pub(super) fn values(&self) -> Vec<&Value> {
        let mut values = Vec::from_iter(&self.ruby_inputs);
        values.extend(self.attributes.iter().map(|it| &it.value));
        values.extend(self.defaults.iter().map(|it| &it.1.value));
        for (resource, _) in &self.resources {
            values.push(&resource.title);
            values.extend(&resource.others);
            values.extend(resource.attributes.iter().map(|it| &it.value));
        }
        for relationship in &self.relationships {
            values.extend([&relationship.first, &relationship.second]);
        }
        values
    }
}

impl Evaluator<'_> {
    /// Gives up the recording, if there is one, because the body does something that a replay would not.
    #[inline]
    pub(crate) fn stop_recording(&mut self) {
        if let Some(mut recorder) = self.replay.recorder.take() {
            self.restore_known(&mut recorder);
        }
    }

    /// Like [`Self::stop_recording`], if the running code is in another scope than that of the instance.
    pub(crate) fn stop_recording_outside_body(&mut self) {
        if self.replay.recorder.as_ref().is_some_and(|it| it.scope != self.scopes.current) {
            self.stop_recording();
        }
    }

    pub(super) fn begin_stretch(
        &mut self,
        earlier: Vec<Stretch>,
        first_resource_of_body: ResourceId,
    ) {
        // With siblings, a second search for a function may find another one.
        if earlier.len() == MAX_STRETCHES || !self.bridge.functions.siblings.is_empty() {
            return;
        }
        let known = Known {
            facts: mem::take(&mut self.known.facts),
            patterns: mem::take(&mut self.known.patterns),
            ..Known::default()
        };
        self.replay.recorder = Some(Box::new(Recorder {
            earlier,
            start: self.start(),
            inputs: RefCell::default(),
            is_spoiled: Cell::new(false),
            scope: self.scopes.current,
            first_resource_of_body,
            first_resource: self.resources.all.len(),
            first_relationship: self.waiting.relationships.len(),
            first_ruby_input: self.log.ruby_inputs.len(),
            other_effects: self.count_other_effects(),
            copied_elements: self.bridge.changes.copied_elements,
            steps: self.steps,
            outer_reads: mem::take(&mut self.log.reads),
            outer_known: mem::replace(&mut self.known, known),
        }));
    }

    /// Runs an `include` that has a new class between two stretches.
    pub(crate) fn include_between_stretches(
        &mut self,
        names: &[Value],
        span: Span,
    ) -> Outcome<Vec<ResourceId>> {
        self.stop_recording_outside_body();
        if names.iter().any(Value::contains_marks) {
            self.stop_recording();
        }
        let first_resource =
            self.replay.recorder.as_ref().map_or(0, |it| it.first_resource_of_body);
        let stretches = self.end_stretch(Some((names.to_vec(), span)));
        let changes = self.bridge.changes.count();
        let classes = self.include(names, span)?;
        if let Some(stretches) = stretches
            && self.bridge.changes.count() == changes
        {
            self.begin_stretch(stretches, first_resource);
        }
        Ok(classes)
    }

    pub(super) fn end_recording(&mut self) -> Option<Recording> {
        let stretches = self.end_stretch(None)?;
        let is_plain =
            |value: &Value| !value.contains_marks() && value.content_len() <= MAX_ELEMENTS;
        for stretch in &stretches {
            for value in stretch.values_read() {
                if !is_plain(value) || self.as_changed(value).is_some() {
                    return None;
                }
            }
            if !stretch.effects.values().into_iter().all(is_plain) {
                return None;
            }
        }
        Some(stretches.into())
    }

    /// Returns all stretches so far, unless the body cannot be replayed.
    fn end_stretch(&mut self, include: Option<(Vec<Value>, Span)>) -> Option<Vec<Stretch>> {
        if !self.can_replay(self.replay.recorder.as_ref()?) {
            self.stop_recording();
        }
        let mut recorder = self.replay.recorder.take()?;
        let effects = self.effects_since(&recorder);
        self.restore_known(&mut recorder);
        let Recorder { earlier: mut stretches, start, inputs, .. } = *recorder;
        stretches.push(Stretch { start, inputs: inputs.into_inner(), effects, include });
        Some(stretches)
    }

    fn can_replay(&self, recorder: &Recorder) -> bool {
        let resources = &self.resources.all[recorder.first_resource..];
        let relationships = &self.waiting.relationships[recorder.first_relationship..];
        let is_exposed =
            |input: &Input| matches!(input, Input::Isolated(it) if !self.bridge.isolates(it));
        !recorder.is_spoiled.get()
            && self.conditions.current == ALWAYS
            && self.count_other_effects() == recorder.other_effects
            && resources.iter().all(|it| it.condition == ALWAYS && it.scope == recorder.scope)
            && relationships.iter().all(|it| it.condition == ALWAYS)
            && !recorder.inputs.borrow().iter().any(is_exposed)
            && !self.bridge.has_seen_addresses()
    }

    fn effects_since(&mut self, recorder: &Recorder) -> Effects {
        let mut resources = Vec::new();
        for resource in &mut self.resources.all[recorder.first_resource..] {
            resource.attributes.share();
            resources.push((resource.clone(), resource.aliases().into_vec()));
        }
        let mut scripts = Vec::new();
        for callee in self.known.functions.values() {
            if let Callee::Script(script) = callee {
                scripts.push(Arc::clone(script));
            }
        }
        let ruby_inputs = &self.log.ruby_inputs[recorder.first_ruby_input..];
        let scope = self.scopes.current();
        Effects {
            attributes: self.resources[scope.resource].attributes.share(),
            defaults: scope.defaults.clone(),
            resources,
            relationships: self.waiting.relationships[recorder.first_relationship..].to_vec(),
            scripts,
            reads: self.log.reads.iter().copied().collect(),
            ruby_inputs: (!ruby_inputs.is_empty()).then(|| Value::list(ruby_inputs.to_vec())),
            copied_elements: self.bridge.changes.copied_elements - recorder.copied_elements,
            steps: usize::try_from(self.steps - recorder.steps).unwrap_or(usize::MAX),
        }
    }

    /// Sums the lengths of the lists that a replay does not extend. The patterns name each field, so none is forgotten.
    fn count_other_effects(&self) -> usize {
        let Waiting { collections, overrides, siblings, relationships: _ } = &self.waiting;
        let Log {
            classes,
            lookups,
            notices,
            gaps,
            unseen_paths,
            concealed,
            assumed_types,
            checks,
            blind_spots,
            assignments,
            overruled,
            // These are recorded.
            reads: _,
            ruby_inputs: _,
            // These ignore repeats, so the code that sets them stops the recording.
            has_unseen_reader: _,
            missing_modules: _,
            possible_errors: _,
            // These are set before any instance runs, or after the last.
            node_block: _,
            excused_errors: _,
            // Only samples have these, and they record nothing.
            tolerated_errors: _,
            has_failed_statement: _,
            entered: _,
            // A recording has no opaque value.
            bounds: _,
        } = &self.log;
        let lengths = [
            collections.len(),
            overrides.len(),
            siblings.len(),
            classes.len(),
            lookups.len(),
            notices.len(),
            gaps.len(),
            unseen_paths.len(),
            concealed.len(),
            assumed_types.len(),
            checks.len(),
            blind_spots.len(),
            assignments.len(),
            overruled.len(),
            self.exits.len(),
            self.unseen_classes.len(),
            self.scopes.all.len(),
        ];
        lengths.iter().sum()
    }

    fn restore_known(&mut self, recorder: &mut Recorder) {
        let reads = mem::replace(&mut self.log.reads, mem::take(&mut recorder.outer_reads));
        self.log.reads.extend(reads);
        let known = mem::replace(&mut self.known, mem::take(&mut recorder.outer_known));
        self.known.facts = known.facts;
        self.known.patterns = known.patterns;
        self.known.functions.extend(known.functions);
    }
}
