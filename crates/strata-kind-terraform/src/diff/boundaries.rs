//! Finds the [boundary](Boundary) of a stack, which is what it takes from others and gives to them, on first use.
//!
//! Most changes need the boundaries of only the stacks that they reach.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_files::{DiffSide, OldAndNew};
use strata_terraform::boundary::Boundary;
use strata_terraform::stacks::{Checkout, StackDefinition};

use super::plan::LoadRecipe;

/// The boundary of a stack, and how much of the stack's code it covers.
pub(super) struct StackBoundary {
    boundary: Boundary,
    /// Whether Strata has read the root module. A unit may name one that was not fetched.
    pub has_module: bool,
    /// Whether the stack is a unit with code that Strata has not read.
    pub has_unread_code: bool,
}

impl Deref for StackBoundary {
    type Target = Boundary;

    fn deref(&self) -> &Boundary {
        &self.boundary
    }
}

/// The stacks of each directory, each with its boundary unless it does not load.
type KnownBoundaries = BTreeMap<String, Vec<(StackDefinition, Option<Arc<StackBoundary>>)>>;

/// The boundaries of the stacks in two revisions.
pub(super) struct Boundaries<'b> {
    checkouts: &'b OldAndNew<Checkout>,
    /// The absolute path of the repository.
    top: &'b str,
    known: OldAndNew<Mutex<KnownBoundaries>>,
}

impl<'b> Boundaries<'b> {
    pub(super) fn new(checkouts: &'b OldAndNew<Checkout>, top: &'b str) -> Self {
        Self { checkouts, top, known: OldAndNew::default() }
    }

    /// Whether a revision has the directory of a stack.
    pub(super) fn exists(&self, side: DiffSide, stack: &StackDefinition) -> bool {
        self.checkouts[side].has(stack)
    }

    /// Returns the boundary of a stack, or `None` if the stack does not load.
    pub(super) fn get(
        &self,
        side: DiffSide,
        stack: &StackDefinition,
    ) -> Option<Arc<StackBoundary>> {
        for (other, boundary) in self.lock(side).get(&stack.directory).into_iter().flatten() {
            if other == stack {
                return boundary.clone();
            }
        }
        let boundary = self.find(side, stack).map(Arc::new);
        let entry = (stack.clone(), boundary.clone());
        self.lock(side).entry(stack.directory.clone()).or_default().push(entry);
        boundary
    }

    fn find(&self, side: DiffSide, stack: &StackDefinition) -> Option<StackBoundary> {
        let recipe = LoadRecipe::of_stack(stack, &self.checkouts[side]).ok()?;
        let open = recipe.stack.as_ref()?;
        let has_module = open.inputs.opaque.is_empty();
        let has_unread_code = open.has_unread_code();
        let boundary = recipe.load().ok()?.boundary(self.top);
        Some(StackBoundary { boundary, has_module, has_unread_code })
    }

    fn lock(&self, side: DiffSide) -> MutexGuard<'_, KnownBoundaries> {
        self.known[side].lock().unwrap_or_else(PoisonError::into_inner)
    }
}
