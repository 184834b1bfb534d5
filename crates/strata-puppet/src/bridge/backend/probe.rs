//! Finds all keys that a backend may have for one host, in a single call.
//!
//! A backend that matches the host's name against patterns has other options for each host, so hosts cannot
//! [share](super::shared) its answers. But it does the same for nearly all keys:
//!
//! ```ruby
//! sections.each do |pattern, values|
//!   return values[key] if pattern.match?(options['node']) && values.key?(key)
//! end
//! context.not_found
//! ```
//!
//! A *probe* is a call with an opaque key that no hash has. If it is plain and finds nothing, then so does the call
//! for each key that the searched hashes lack. Any other use of the key is an obstacle, and the probe proves nothing.

use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::Span;
use strata_ruby::{Call, Result, Value};
use strata_value::Map;

use super::Backends;
use super::shared::{Answer, Finding};
use crate::bridge::{Data, Session, unsupported};
use crate::eval::Evaluator;
use crate::functions::ruby::Script;
use crate::{BackendCall, opaque};

/// The types of a parameter that take every key, without their blanks.
const TYPES_OF_ALL_KEYS: [&str; 3] = ["String", "String[1]", "Variant[String,Numeric]"];

/// The result of a probe that has found nothing.
pub(super) struct Probe {
    options: Map,
    /// The keys of the hashes that it has searched.
    possible_keys: HashSet<Box<[u8]>>,
    miss: Arc<Answer>,
}

impl Backends {
    /// Returns the answer to a call, if a probe has shown that it finds nothing.
    pub(super) fn miss_by_probe(&self, call: &BackendCall) -> Option<Arc<Answer>> {
        let probe = self.probes.get(&call.context)?.as_ref()?;
        let key = call.key.as_ref()?.as_str()?;
        let is_missing = !key.is_empty()
            && !probe.possible_keys.contains(key.as_bytes())
            && probe.options == call.options;
        is_missing.then(|| Arc::clone(&probe.miss))
    }

    pub(in crate::bridge) const fn is_probing(&self) -> bool {
        self.key_of_probe.is_some()
    }

    /// Whether a value is the key of the running probe.
    pub(in crate::bridge) fn is_key_of_probe(&self, value: Value) -> bool {
        self.key_of_probe.is_some_and(|key| key.address() == value.address())
    }
}

pub(in crate::bridge) fn takes_every_key(ty: &str) -> bool {
    TYPES_OF_ALL_KEYS.contains(&&*ty.replace(' ', ""))
}

impl Evaluator<'_> {
    /// Probes the location of a call, unless this host has tried that.
    pub(super) fn probe(&mut self, script: &Script, call: &BackendCall, span: Span) {
        let has_name = call.key.as_ref().is_some_and(|key| key.as_str().is_some());
        if !has_name || self.bridge.backends.probes.contains_key(&call.context) {
            return;
        }
        let changes_before = self.ruby().attempted_changes();
        let earlier_reads = std::mem::take(&mut self.log.reads);
        self.bridge.backends.begin_call(call, &[], true);
        let mut possible_keys = None;
        // An error of the probe is not one of the host.
        let _ = self.attempt(span, None, |session| {
            possible_keys = session.run_probe(script, call);
            Ok(Data::NULL)
        });
        self.bridge.backends.running.pop();
        let reads = std::mem::replace(&mut self.log.reads, earlier_reads);

        let mut probe = None;
        if let Some(possible_keys) = possible_keys
            && self.ruby().attempted_changes() == changes_before
        {
            let miss = Answer {
                reads: reads.into_iter().collect(),
                finding: Finding::Nothing,
                is_cached: false,
            };
            probe =
                Some(Probe { options: call.options.clone(), possible_keys, miss: Arc::new(miss) });
        }
        self.bridge.backends.probes.insert(call.context, probe);
    }
}

impl Session<'_, '_> {
    /// Returns the possible keys, or `None` unless the function has called `not_found`.
    fn run_probe(&mut self, script: &Script, call: &BackendCall) -> Option<HashSet<Box<[u8]>>> {
        let ruby = self.ruby;
        let key = ruby.string("");
        ruby.append(key, ruby.opaque(opaque::string("it is any key", &[]))).ok()?;
        ruby.watch(key);
        self.evaluator.bridge.backends.key_of_probe = Some(key);
        let (result, keys) =
            ruby.with_absent_key(key, || self.send_to_backend(script, call, &[key]));
        self.evaluator.bridge.backends.key_of_probe = None;
        if !matches!(result, Ok(None)) {
            return None;
        }
        Some(keys.iter().map(|text| text.bytes().into()).collect())
    }

    /// Answers a hosted method in a probe, which must leave no trace. Returns `None` if the method may run.
    pub(in crate::bridge) fn answer_in_probe(&self, call: &Call<'_>) -> Option<Result> {
        let backends = &self.evaluator.bridge.backends;
        match call.word() {
            _ if !backends.is_probing() => None,
            "_" | "cached_file_data" | "call" => None,
            "cache_has_key" if backends.is_key_of_probe(call.get(0)) => Some(Ok(false.into())),
            _ => Some(Err(unsupported(self.ruby, call))),
        }
    }
}
