//! The collections that running methods are in the middle of.

use crate::{Result, Ruby, Value};

/// What a method does with a collection.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Visit {
    Iterate,
    Inspect,
    Join,
    Flatten,
    Hash,
    /// With the address of the other collection.
    Compare(Option<u32>),
}

impl Ruby {
    /// Goes one level deeper. `run` learns whether the same visit is running already, as for an array that contains itself.
    pub(crate) fn visit<T>(
        &self,
        visit: Visit,
        collection: Value,
        run: impl FnOnce(bool) -> Result<T>,
    ) -> Result<T> {
        let entry = (visit, collection.address());
        let is_first = self.visits.borrow_mut().insert(entry);
        let result = self.nested(|| run(!is_first));
        if is_first {
            self.visits.borrow_mut().remove(&entry);
        }
        result
    }

    pub(crate) fn is_visited(&self, visit: Visit, collection: Value) -> bool {
        self.visits.borrow().contains(&(visit, collection.address()))
    }
}
