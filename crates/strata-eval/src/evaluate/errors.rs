//! Collecting errors during an evaluation.
//!
//! Errors stay in the order they occur, because the conformance vectors record the first error that
//! Go HCL reports. Callers sort them by location. An untaken branch, or an operand that
//! does not decide the result, has its errors discarded.

use strata_diagnostics::{Diagnostic, count};

use crate::limits::MAX_ERRORS;

/// Errors beyond [`MAX_ERRORS`] are counted but not stored.
#[derive(Debug, Default)]
pub(super) struct Errors {
    list: Vec<Diagnostic>,
    count: usize,
    /// An error that cannot be discarded, such as an exceeded limit.
    limit: Option<Diagnostic>,
}

/// A checkpoint in the list of errors.
#[derive(Clone, Copy, Debug)]
pub(super) struct Mark(usize);

impl Errors {
    pub(super) fn push(&mut self, error: Diagnostic) {
        if self.list.len() < MAX_ERRORS {
            self.list.push(error);
        }
        self.count += 1;
    }

    pub(super) fn mark(&self) -> Mark {
        Mark(self.count)
    }

    /// Returns whether an error occurred after `mark`.
    pub(super) fn since(&self, mark: Mark) -> bool {
        self.count > mark.0 || self.limit.is_some()
    }

    pub(super) fn forget(&mut self, mark: Mark) {
        self.list.truncate(mark.0);
        self.count = mark.0;
    }

    /// Removes the errors after `mark`. [`Self::put`] restores them.
    pub(super) fn take(&mut self, mark: Mark) -> Taken {
        let taken = self.list.split_off(mark.0.min(self.list.len()));
        let count = self.count - mark.0;
        self.count = mark.0;
        Taken { list: taken, count }
    }

    pub(super) fn put(&mut self, taken: Taken) {
        let kept = taken.list.len();
        for error in taken.list {
            self.push(error);
        }
        self.count += taken.count - kept;
    }

    pub(super) fn is_exhausted(&self) -> bool {
        self.limit.is_some()
    }

    pub(super) fn limit(&self) -> Option<&Diagnostic> {
        self.limit.as_ref()
    }

    pub(super) fn exhaust(&mut self, limit: Diagnostic) {
        self.limit = Some(limit);
    }

    /// Returns the stored errors. The last one says how many more there are.
    ///
    /// A fatal error replaces all others, which may only be its consequences.
    pub(super) fn into_list(mut self) -> Vec<Diagnostic> {
        if let Some(limit) = self.limit {
            return vec![limit];
        }
        let dropped = self.count.saturating_sub(self.list.len());
        if dropped > 0
            && let Some(last) = self.list.pop()
        {
            let hint = format!("Strata has left out {}", count(dropped, "more error"));
            self.list.push(last.further_hint(Some(&hint)));
        }
        self.list
    }
}

#[derive(Debug)]
pub(super) struct Taken {
    list: Vec<Diagnostic>,
    count: usize,
}

impl Taken {
    pub(super) fn is_empty(&self) -> bool {
        self.count == 0
    }

    pub(super) fn list(&self) -> &[Diagnostic] {
        &self.list
    }
}
