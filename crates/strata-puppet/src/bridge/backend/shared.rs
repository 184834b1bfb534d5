//! Shares the answers of a backend among the hosts that agree on what it has read.
//!
//! A call is *plain* if it has only read files, used its cache for its own key, and interpolated values without
//! tokens. It then has the same answer for each host with the same key and options.
//!
//! A plain call may also interpolate one value with tokens, and return the result. A later host interpolates that
//! value itself. If it gets a result that the function has passed on before, it needs no run either.
//!
//! A shared value is not quite the host's own: two keys no longer share the string behind an alias of YAML. So a host
//! [starts over](crate::eval::replay) if its Ruby could notice that, and an explanation shares only the misses.

use std::sync::{Arc, PoisonError, RwLock};

use hashbrown::HashMap;
use strata_diagnostics::Span;
use strata_ruby::syntax::{Kind, Node};
use strata_value::{Entry, Key, Map, Origin};

use super::{Backends, Frame, Interpolation, results};
use crate::bridge::Data;
use crate::bridge::values::Address;
use crate::environment::Reads;
use crate::eval::Evaluator;
use crate::{BackendCall, BackendReply};

/// The hosted methods that a plain call may use. Some of them check their arguments too.
const PLAIN_METHODS: [&str; 6] =
    ["_", "cache", "cache_has_key", "cached_file_data", "call", "interpolate"];

/// An option may have the name of each host, so that the table would grow with the fleet.
const MAX_ANSWERS: usize = 1_000_000;

/// The most results that are kept for one value with tokens. One with the host's name has a new result for each host.
const MAX_RESULTS: usize = 16;

/// A level with its path and its options.
type Source = (Origin, Option<String>, Map);

/// The answers of the plain calls in one environment.
#[derive(Default)]
pub(crate) struct SharedAnswers(RwLock<Table>);

#[derive(Default)]
struct Table {
    by_source: HashMap<Source, HashMap<Key, Arc<Answer>>>,
    count: usize,
}

/// All that a plain call does.
#[derive(Clone)]
pub(super) struct Answer {
    /// The paths that it reads.
    pub reads: Vec<Key>,
    pub finding: Finding,
    /// Whether it puts the result into its cache.
    pub is_cached: bool,
}

#[derive(Clone)]
pub(super) enum Finding {
    Nothing,
    Value(Data),
    /// It interpolates the value `written`, and returns the result if that is one of `results`.
    Tokens {
        written: Data,
        results: Vec<Data>,
    },
}

impl SharedAnswers {
    fn get(&self, call: &BackendCall) -> Option<Arc<Answer>> {
        let table = self.0.read().unwrap_or_else(PoisonError::into_inner);
        table.by_source.get(&source_of(call))?.get(&Key::of(call.key.as_ref()?)).cloned()
    }

    fn add(&self, call: &BackendCall, mut answer: Answer) {
        let Some(key) = &call.key else { return };
        let mut table = self.0.write().unwrap_or_else(PoisonError::into_inner);
        if table.count == MAX_ANSWERS {
            *table = Table::default();
        }
        table.count += 1;
        let answers = table.by_source.entry(source_of(call)).or_default();
        if let Finding::Tokens { results, .. } = &mut answer.finding
            && let Some(earlier) = answers.get(&Key::of(key))
            && let Finding::Tokens { results: known, .. } = &earlier.finding
        {
            if known.len() == MAX_RESULTS || known.contains(&results[0]) {
                return;
            }
            results.extend_from_slice(known);
        }
        answers.insert(Key::of(key), Arc::new(answer));
    }
}

impl Backends {
    /// Takes note that the running call has used a hosted method.
    pub(in crate::bridge) fn note_method(&mut self, name: &str) {
        if !self.running.is_empty() && !PLAIN_METHODS.contains(&name) {
            self.stop_sharing();
        }
    }

    /// Takes note that the running call is not plain.
    pub(in crate::bridge) fn stop_sharing(&mut self) {
        if let Some(frame) = self.running.last_mut() {
            frame.is_plain = false;
        }
    }

    /// Whether nothing that this host has done so far can matter to a plain call.
    pub(super) fn may_share(&self, call: &BackendCall) -> bool {
        let key = call.key.as_ref();
        self.stateless.contains(&call.function)
            && !self.has_changed_input
            && self.caches.get(&call.context).is_none_or(|cache| cache.is_sure_to_lack(key))
    }

    /// Returns the answer to a call and the reply for Hiera, if the function need not run.
    pub(super) fn known_answer(
        &self,
        call: &BackendCall,
        shared: &SharedAnswers,
    ) -> Option<(Arc<Answer>, BackendReply)> {
        if !self.may_share(call) {
            return None;
        }
        let answer = self.miss_by_probe(call).or_else(|| shared.get(call))?;
        let reply = match &answer.finding {
            Finding::Nothing => BackendReply::Missing,
            Finding::Value(data) if self.shares_values => results::reply(call, data, false).ok()?,
            _ => return None,
        };
        Some((answer, reply))
    }
}

impl Evaluator<'_> {
    /// Offers the answer of a plain call to the other hosts. `found` is `None` after `not_found`.
    pub(super) fn share_answer(&self, frame: &Frame, found: Option<&Data>, reads: Reads) {
        if frame.cached.is_some() && frame.cached.as_ref() != found {
            return;
        }
        let finding = match (&frame.interpolated, found) {
            (None, None) => Finding::Nothing,
            // Only this host knows the strings that its Ruby has changed, and the pieces of a secret.
            _ if self.bridge.has_told_strings_apart() => return,
            (None, Some(data)) if !data.contains_marks() => Finding::Value(data.clone()),
            (Some(Interpolation { written, result }), Some(data))
                if data == result && Address::of(data) == Address::of(result) =>
            {
                Finding::Tokens { written: written.clone(), results: vec![result.clone()] }
            }
            _ => return,
        };
        let reads = reads.into_iter().collect();
        let answer = Answer { reads, finding, is_cached: frame.cached.is_some() };
        self.environment.backend_answers.add(&frame.call, answer);
    }

    /// Returns the result of a call that only interpolates a value, if another host has had the same result.
    pub(super) fn shared_interpolation(
        &mut self,
        call: &BackendCall,
        extra: &[Entry],
        span: Span,
    ) -> Option<Data> {
        if !self.bridge.backends.shares_values || !self.bridge.backends.may_share(call) {
            return None;
        }
        let answer = self.environment.backend_answers.get(call)?;
        let Finding::Tokens { written, results } = &answer.finding else { return None };

        let lookups_before = self.log.lookups.len();
        self.bridge.backends.begin_call(call, extra, false);
        let result = self.resolve_tokens(written, extra, span);
        self.bridge.backends.running.pop();
        match result {
            Ok(result) if results.contains(&result) => {
                self.take_answer(call, &answer, Some(&result));
                Some(result)
            }
            // The run asks again, and so meets the same error if there is one.
            _ => {
                self.log.lookups.truncate(lookups_before);
                None
            }
        }
    }

    /// Does what a call with this answer would have done, if it had returned `found`.
    pub(super) fn take_answer(
        &mut self,
        call: &BackendCall,
        answer: &Answer,
        found: Option<&Data>,
    ) {
        self.log.reads.extend(&answer.reads);
        let (Some(key), Some(data)) = (&call.key, found) else { return };
        let backends = &mut self.bridge.backends;
        backends.has_shared_value = true;
        if answer.is_cached {
            let cache = backends.caches.entry(call.context).or_default();
            cache.defer_write(key, data, self.conditions.current);
        }
    }
}

impl Finding {
    pub(super) const fn value(&self) -> Option<&Data> {
        if let Self::Value(data) = self { Some(data) } else { None }
    }
}

fn source_of(call: &BackendCall) -> Source {
    (call.origin, call.path.clone(), call.options.clone())
}

/// Whether code may use the state of other code: a global variable, a helper of the site, or the whole cache.
pub(crate) fn may_use_other_state(code: &Node) -> bool {
    code.descendants().any(|node| match &node.kind {
        Kind::Global(_) => true,
        Kind::Call(call) if call.receiver.is_none() => match call.name.as_str() {
            Some("require") => !call.arguments.values.iter().all(names_parser),
            name => matches!(name, Some("require_relative" | "load")),
        },
        Kind::Call(call) => call.name.as_str() == Some("cached_entries"),
        _ => false,
    })
}

fn names_parser(node: &Node) -> bool {
    matches!(&node.kind, Kind::String { text, .. } if matches!(&**text, "json" | "psych" | "yaml"))
}
