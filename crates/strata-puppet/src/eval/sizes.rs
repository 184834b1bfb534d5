//! Makes room for a catalog before it is evaluated.
//!
//! A list that grows is copied each time it doubles. The hosts of a site have catalogs of similar sizes, so each
//! evaluation starts with the room that the largest so far has needed.

use std::sync::{MutexGuard, PoisonError};

use super::Evaluator;

/// More room than this is rarely needed again.
const MAX_ITEMS: usize = 1 << 16;

/// The numbers of items in the long lists of an evaluation.
#[derive(Clone, Copy, Default)]
pub(crate) struct Sizes {
    resources: usize,
    scopes: usize,
    classes: usize,
    lookups: usize,
    reads: usize,
    conditions: usize,
    steps: usize,
}

impl Evaluator<'_> {
    pub(super) fn reserve(&mut self) {
        const FEW: usize = 32;
        let sizes = *self.sizes();
        self.resources.reserve(sizes.resources);
        self.scopes.all.reserve(sizes.scopes);
        self.scopes.of_classes.reserve(sizes.classes);
        self.conditions.reserve(sizes.conditions);
        self.provenance.reserve(sizes.steps);
        self.log.lookups.reserve(sizes.lookups);
        self.log.reads.reserve(sizes.reads);
        self.known.definitions.reserve(sizes.classes);
        self.known.checked_types.reserve(2 * FEW);
        self.known.facts.reserve(FEW);
        self.known.functions.reserve(FEW);
        self.known.resource_types.reserve(FEW);
    }

    pub(super) fn note_sizes(&self) {
        let sizes = &mut *self.sizes();
        for (largest, own) in [
            (&mut sizes.resources, self.resources.all.len()),
            (&mut sizes.scopes, self.scopes.all.len()),
            (&mut sizes.classes, self.scopes.of_classes.len()),
            (&mut sizes.conditions, self.conditions.count()),
            (&mut sizes.steps, self.provenance.count()),
            (&mut sizes.lookups, self.log.lookups.len()),
            (&mut sizes.reads, self.log.reads.len()),
        ] {
            *largest = own.min(MAX_ITEMS).max(*largest);
        }
    }

    fn sizes(&self) -> MutexGuard<'_, Sizes> {
        self.environment.sizes.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
