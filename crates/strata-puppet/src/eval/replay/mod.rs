//! Runs the body of a defined type once for all hosts that give it the same inputs.
//!
//! ```puppet
//! define web::site ($port) {
//!   file { "${web::directory}/${title}": content => template('web/site.erb') }
//!   include web::tls
//!   exec { "sign ${title}": user => $web::tls::user }
//! }
//! ```
//!
//! The second host that has `Web::Site[shop]` with the same attributes *records* the body. It lists the *inputs*,
//! such as the value of `$web::directory` and the absence of that file, and keeps the resources. A later host checks
//! the inputs in their order, so it reads no fact that a run would not. If all hold, it *replays* the body: it takes
//! the resources and runs no code. Nothing can read the variables of an instance later, so they are not kept.
//!
//! A class always runs. If `web::tls` is new, its `include` divides the recording into two *stretches*, each with its
//! own inputs.
//!
//! A body is not recorded if it has a secret, or an effect besides resources, arrows and its own defaults.
//! **Code that reads or changes other state of the evaluator must note an input, or call
//! [`Evaluator::stop_recording`].**
//!
//! In rare cases, it turns out too late that a replay may differ from a run. The host then *starts over* without any:
//!
//! * An input of a later stretch does not hold.
//! * Ruby can tell a recorded or [shared](crate::bridge::shared_answers) value from the host's equal one, for example
//!   because it changes one in place.

mod inputs;
mod player;
mod recorder;
mod store;

use std::cell::Cell;
use std::sync::Arc;

use arcstr::ArcStr;
use strata_diagnostics::{Diagnostics, Span};
use strata_value::{Key, Value};

use super::Evaluator;
use super::attribute_list::AttributeList;
use super::conditions::ALWAYS;
use super::relationships::Relationship;
use super::resources::{Resource, ResourceId};
use super::scopes::Defaults;
use super::stop::{Outcome, Stop};
use crate::Catalog;
use crate::ast::Definition;
use crate::functions::ruby::Script;
use inputs::{Input, Start};
use recorder::Recorder;
pub(crate) use store::Recordings;

/// The part of an evaluation that records and replays.
#[derive(Default)]
pub(crate) struct Replay {
    is_enabled: bool,
    recorder: Option<Box<Recorder>>,
    /// Each replay so far, with the attributes that this host had given to the instance.
    played: Vec<(Recording, AttributeList)>,
    /// Whether a replay is waiting for a class. Its instance has no variables.
    pub is_including: bool,
    must_start_over: Cell<bool>,
}

type Recording = Arc<[Stretch]>;

/// A body up to its end, or up to the next class that it runs.
struct Stretch {
    start: Start,
    inputs: Vec<Input>,
    effects: Effects,
    /// The arguments and the place of the `include` that follows.
    include: Option<(Vec<Value>, Span)>,
}

struct Effects {
    /// Those of the instance, now with the defaults of its parameters.
    attributes: AttributeList,
    defaults: Defaults,
    /// Each with its aliases.
    resources: Vec<(Resource, Vec<ArcStr>)>,
    relationships: Vec<Relationship>,
    /// The functions in Ruby that have run. Other Ruby can notice that they are loaded.
    scripts: Vec<Arc<Script>>,
    reads: Vec<Key>,
    ruby_inputs: Option<Value>,
    copied_elements: usize,
    steps: usize,
}

impl Replay {
    #[inline]
    pub(crate) const fn is_recording(&self) -> bool {
        self.recorder.is_some()
    }

    pub(crate) const fn has_played(&self) -> bool {
        !self.played.is_empty()
    }

    /// Discards the result of this evaluation, if it has a replay.
    pub(crate) fn start_over(&self) {
        self.must_start_over.set(self.has_played());
    }
}

impl Evaluator<'_> {
    /// Returns `None` if the host must start over.
    pub(crate) fn compile_with_replays(mut self) -> Option<Result<Catalog, Diagnostics>> {
        let recordings = &self.environment.recordings;
        self.replay.is_enabled = !self.host.is_sample() && recordings.admit_host();
        self.bridge.backends.shares_values = true;
        let outcome = self.run();
        if self.bridge.backends.has_shared_value && self.bridge.has_told_strings_apart() {
            return None;
        }
        // A replay cannot name the place at which a limit is reached.
        if self.bridge.has_seen_addresses() || matches!(outcome, Err(Stop::Fatal(_))) {
            self.replay.start_over();
        }
        if self.replay.must_start_over.get() {
            recordings.note_start_over();
            return None;
        }
        Some(self.into_result(outcome))
    }

    /// Replays, records or runs a body. The current scope is the new one of the instance.
    pub(super) fn run_instance(
        &mut self,
        id: ResourceId,
        definition: &Definition,
    ) -> Outcome<Value> {
        if !self.may_share(id) {
            return self.run_code_of_instance(id, definition);
        }
        let recordings = &self.environment.recordings;
        let key = recordings.key_of(&self.resources[id]);
        let Some(variants) = recordings.visit(key) else {
            return self.run_code_of_instance(id, definition);
        };
        for recording in &variants.recordings {
            if self.fits(recording) {
                return self.play(key, recording).map(|()| Value::NULL);
            }
        }
        if !recordings.has_room(&variants) {
            return self.run_code_of_instance(id, definition);
        }
        self.begin_stretch(Vec::new(), self.resources.all.len());
        let result = self.run_code_of_instance(id, definition);
        if result.is_err() {
            self.stop_recording();
        }
        recordings.add(key, self.end_recording());
        result
    }

    fn run_code_of_instance(&mut self, id: ResourceId, definition: &Definition) -> Outcome<Value> {
        let scope = self.scopes.current;
        self.scopes.begin_instance(scope);
        let result = self.run_code(id, definition);
        self.scopes.end_instance(scope);
        result
    }

    fn may_share(&self, id: ResourceId) -> bool {
        let instance = &self.resources[id];
        self.replay.is_enabled
            && self.conditions.current == ALWAYS
            && instance.condition == ALWAYS
            && instance.others.is_none()
            && instance.given_title.is_none()
            && !self.bridge.has_seen_addresses()
    }
}
