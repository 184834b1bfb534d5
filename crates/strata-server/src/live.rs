//! The state of a site that changes while requests are answered.
//!
//! A request clones the current [`SiteState`], and so needs no lock while it works. A change to the
//! files makes two new states: one with the new snapshot at once, and one with its findings later.

use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use crate::findings::{self, Finding};
use crate::lock;
use crate::problem::Problem;
use crate::snapshot::Snapshot;

#[derive(Clone)]
pub(crate) struct SiteState {
    pub site: Arc<Snapshot>,
    /// Until [`Self::is_linted`], those of the previous snapshot, so that open pages do not flicker.
    pub findings: Option<Arc<[Finding]>>,
    pub is_linted: bool,
    /// Why the files could not be read. The snapshot is then out of date, or empty.
    pub error: Option<Problem>,
    is_linting: bool,
}

/// Counts the changes of all sites, because each page has the tabs of the others.
pub(crate) struct Version {
    /// It starts at the time, so that pages notice a restart.
    number: Mutex<i64>,
    changed: Condvar,
}

pub(crate) struct Live {
    state: Mutex<SiteState>,
    version: Arc<Version>,
}

impl Version {
    pub(crate) fn new() -> Self {
        let number = Mutex::new(jiff::Timestamp::now().as_millisecond());
        Self { number, changed: Condvar::new() }
    }

    pub(crate) fn current(&self) -> i64 {
        *lock(&self.number)
    }

    /// Waits up to `timeout` for another number than the `known` one.
    pub(crate) fn wait_for_other(&self, known: Option<i64>, timeout: Duration) {
        let is_same = |number: &mut i64| Some(*number) == known;
        let waited = self.changed.wait_timeout_while(lock(&self.number), timeout, is_same);
        drop(waited.unwrap_or_else(PoisonError::into_inner));
    }

    /// Wakes the pages that wait for a change.
    pub(crate) fn advance(&self) {
        *lock(&self.number) += 1;
        self.changed.notify_all();
    }
}

impl Live {
    /// Starts to lint the snapshot in the background, unless there is an `error`.
    pub(crate) fn new(
        snapshot: Snapshot,
        error: Option<Problem>,
        version: &Arc<Version>,
    ) -> Arc<Self> {
        let state = SiteState {
            site: Arc::new(snapshot),
            findings: None,
            is_linted: error.is_some(),
            error,
            is_linting: false,
        };
        let live = Arc::new(Self { state: Mutex::new(state), version: Arc::clone(version) });
        live.start_lint();
        live
    }

    pub(crate) fn current(&self) -> SiteState {
        lock(&self.state).clone()
    }

    /// After an error, it keeps the last snapshot, and marks it as out of date.
    pub(crate) fn show(self: &Arc<Self>, snapshot: Result<Snapshot, Problem>) {
        let mut site = match snapshot {
            Ok(snapshot) => Arc::new(snapshot),
            Err(problem) => return self.publish(|state| state.error = Some(problem)),
        };
        self.publish(|state| {
            // Dropping a large site takes time, so the old one leaves the lock first.
            std::mem::swap(&mut site, &mut state.site);
            state.is_linted = false;
            state.error = None;
        });
        self.start_lint();
    }

    /// One thread lints at a time. If one is running, it takes up the new snapshot when it is done.
    fn start_lint(self: &Arc<Self>) {
        let mut state = lock(&self.state);
        if state.is_linted || state.is_linting {
            return;
        }
        let live = Arc::clone(self);
        // Without a thread, the findings stay pending until the next change.
        state.is_linting = crate::spawn(move || live.lint_until_current()).is_ok();
    }

    fn lint_until_current(&self) {
        let mut is_current = false;
        while !is_current {
            // Lint keeps only the checkout, so that a change frees the rest of the snapshot at once.
            let snapshot = self.current().site;
            let checkout = snapshot.checkout.clone();
            let site = Arc::downgrade(&snapshot);
            drop(snapshot);
            let findings = findings::despite_panic(|| findings::lint(&checkout));
            self.publish(|state| {
                is_current = site.ptr_eq(&Arc::downgrade(&state.site));
                state.findings = Some(findings.into());
                state.is_linted = is_current;
                state.is_linting = !is_current;
            });
        }
    }

    fn publish(&self, change: impl FnOnce(&mut SiteState)) {
        change(&mut lock(&self.state));
        self.version.advance();
    }
}
