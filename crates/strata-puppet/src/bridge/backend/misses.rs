//! Shares the calls in which a backend finds nothing. They are most calls, because a key is in few of its levels.
//!
//! Such a call has the same result for each host with the same key and options, if it is *plain*: it has only read
//! files, and asked its cache for that key. A call that finds a value runs for each host, because the value may have
//! tokens, and goes into the host's cache.

use std::sync::{Arc, PoisonError, RwLock};

use hashbrown::HashMap;
use strata_ruby::syntax::{Kind, Node};
use strata_value::{Key, Map, Origin};

use super::Backends;
use crate::BackendCall;
use crate::environment::Reads;
use crate::eval::Evaluator;
use crate::functions::ruby::Script;

/// The hosted methods that a plain call may use.
const PLAIN_METHODS: [&str; 4] = ["_", "call", "cache_has_key", "cached_file_data"];

/// An option may have the name of each host, so that the table would grow with the fleet.
const MAX_MISSES: usize = 1_000_000;

/// A level with its path and its options.
type Source = (Origin, Option<String>, Map);

/// The plain calls of one environment that have found nothing.
#[derive(Default)]
pub(crate) struct Misses(RwLock<Table>);

#[derive(Default)]
struct Table {
    /// For each key, the paths that its call has read.
    by_source: HashMap<Source, HashMap<Key, Arc<[Key]>>>,
    count: usize,
}

impl Misses {
    /// Returns the paths that a call would read, if it is known to find nothing.
    pub(super) fn reads_of(&self, call: &BackendCall) -> Option<Arc<[Key]>> {
        let table = self.0.read().unwrap_or_else(PoisonError::into_inner);
        table.by_source.get(&source_of(call))?.get(&Key::of(call.key.as_ref()?)).cloned()
    }

    pub(super) fn add(&self, call: &BackendCall, reads: &Reads) {
        let Some(key) = &call.key else { return };
        let mut table = self.0.write().unwrap_or_else(PoisonError::into_inner);
        if table.count == MAX_MISSES {
            *table = Table::default();
        }
        table.count += 1;
        let reads = reads.iter().copied().collect();
        table.by_source.entry(source_of(call)).or_default().insert(Key::of(key), reads);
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
}

impl Evaluator<'_> {
    /// Whether nothing that this host has done so far can matter to a plain call.
    pub(super) fn may_share_miss(&self, script: &Script, call: &BackendCall) -> bool {
        let Backends { caches, has_changed_input, .. } = &self.bridge.backends;
        let has_state = script.has_state || script.may_use_other_state || *has_changed_input;
        !has_state
            && !self.host.notes_hazards()
            && caches.get(&call.context).is_none_or(|it| it.is_sure_to_lack(call.key.as_ref()))
    }
}

fn source_of(call: &BackendCall) -> Source {
    (call.origin, call.path.clone(), call.options.clone())
}

/// Whether code may use the state of other code: a global variable, or a helper of the site.
pub(crate) fn may_use_other_state(code: &Node) -> bool {
    code.descendants().any(|node| match &node.kind {
        Kind::Global(_) => true,
        Kind::Call(call) if call.receiver.is_none() => match call.name.as_str() {
            Some("require") => !call.arguments.values.iter().all(names_parser),
            name => matches!(name, Some("require_relative" | "load")),
        },
        _ => false,
    })
}

fn names_parser(node: &Node) -> bool {
    matches!(&node.kind, Kind::String { text, .. } if matches!(&**text, "json" | "psych" | "yaml"))
}
