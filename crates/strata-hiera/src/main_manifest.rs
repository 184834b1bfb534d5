//! The variables that a site's main manifest sets.

use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::{Arc, Mutex, PoisonError};

use strata_value::{Key, Origin, Value};

use crate::MapScope;

/// Supplies the variables that the facts of a host lack. See [`Tree::with_main_manifest`](crate::Tree::with_main_manifest).
pub trait MainManifest: Send + Sync + RefUnwindSafe + UnwindSafe {
    /// Whether the code sets a variable for any host. This must be quick.
    fn may_set(&self, name: Key) -> bool;

    /// Runs as much of the code as a variable needs. With `is_top`, the node definition does not count.
    fn assignment(&self, host: &MapScope, name: Key, is_top: bool) -> Option<Assignment>;

    /// Like [`Self::assignment`], but it may add other variables that need exactly the same code.
    fn assignments(&self, host: &MapScope, name: Key, is_top: bool) -> Vec<(Key, Assignment)> {
        self.assignment(host, name, is_top).map(|it| (name, it)).into_iter().collect()
    }
}

/// What the main manifest does with one variable for one host.
#[derive(Clone)]
pub struct Assignment {
    /// The value, or the reason why it is unknown. An unknown variable counts as undefined.
    pub value: Result<Value, String>,
    /// Where the variable is set.
    pub origin: Origin,
    /// The root keys that its code has found.
    pub keys: Vec<Key>,
}

impl Assignment {
    /// Makes one that needs no data.
    pub const fn new(value: Result<Value, String>, origin: Origin) -> Self {
        Self { value, origin, keys: Vec::new() }
    }
}

/// The assignments of one host so far.
pub(crate) struct Assignments {
    manifest: Arc<dyn MainManifest>,
    known: Mutex<Vec<(Question, Option<Assignment>)>>,
}

/// A variable, and whether only the top scope counts.
type Question = (Key, bool);

impl Assignments {
    pub(crate) fn new(manifest: Arc<dyn MainManifest>) -> Self {
        Self { manifest, known: Mutex::default() }
    }

    pub(crate) fn get(&self, host: &MapScope, name: Key, is_top: bool) -> Option<Assignment> {
        if !self.manifest.may_set(name) {
            return None;
        }
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, assignment)) = known.iter().find(|(own, _)| *own == (name, is_top)) {
            return assignment.clone();
        }
        let found = self.manifest.assignments(&host.without_code(), name, is_top);
        let assignment = found.iter().find(|(own, _)| *own == name).map(|(_, it)| it.clone());
        if assignment.is_none() {
            known.push(((name, is_top), None));
        }
        known.extend(found.into_iter().map(|(name, it)| ((name, is_top), Some(it))));
        assignment
    }
}
