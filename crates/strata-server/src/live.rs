//! The state of a site that changes while requests are answered.
//!
//! A request clones the current [`Edition`], and so needs no lock while it works. A change to the
//! files makes two new editions: one with the new snapshot at once, and one with its findings later.

use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use strata_diagnostics::{Report, SourceMap};

use crate::findings::{self, Finding};
use crate::lock;
use crate::problem::Problem;
use crate::snapshot::Snapshot;

/// Everything that one response is made from.
#[derive(Clone)]
pub(crate) struct Edition {
    pub site: Arc<Snapshot>,
    /// Until [`Self::is_linted`], those of the previous snapshot, so that open pages do not flicker.
    pub findings: Option<Arc<[Finding]>>,
    pub is_linted: bool,
    /// Why the files could not be read again. The snapshot is then out of date.
    pub error: Option<Problem>,
    /// Changes whenever a page may have. It starts at the time, so that pages notice a restart.
    pub version: i64,
    is_linting: bool,
    /// If there are several sites, each with the start of a link to it.
    pub all: Vec<(String, Self)>,
    /// The position of this site among them.
    pub position: usize,
}

pub(crate) struct Live {
    edition: Mutex<Edition>,
    changed: Condvar,
}

impl Live {
    /// Starts to lint the snapshot in the background.
    pub(crate) fn new(snapshot: Snapshot) -> Arc<Self> {
        let edition = Edition {
            site: Arc::new(snapshot),
            findings: None,
            is_linted: false,
            error: None,
            version: jiff::Timestamp::now().as_millisecond(),
            is_linting: false,
            all: Vec::new(),
            position: 0,
        };
        let live = Arc::new(Self { edition: Mutex::new(edition), changed: Condvar::new() });
        live.start_lint();
        live
    }

    pub(crate) fn current(&self) -> Edition {
        lock(&self.edition).clone()
    }

    /// Waits up to `timeout` for an edition with another version, and returns the current one.
    pub(crate) fn after(&self, version: Option<i64>, timeout: Duration) -> Edition {
        let is_same = |edition: &mut Edition| Some(edition.version) == version;
        let waited = self.changed.wait_timeout_while(lock(&self.edition), timeout, is_same);
        let (edition, _) = waited.unwrap_or_else(PoisonError::into_inner);
        edition.clone()
    }

    /// After an error, it keeps the last snapshot, and marks it as out of date.
    pub(crate) fn show(self: &Arc<Self>, snapshot: Result<Snapshot, Report>) {
        let mut site = match snapshot {
            Ok(snapshot) => Arc::new(snapshot),
            Err(errors) => return self.publish(|edition| edition.error = Some(errors.into())),
        };
        self.publish(|edition| {
            // Dropping a large site takes time, so the old one leaves the lock first.
            std::mem::swap(&mut site, &mut edition.site);
            edition.is_linted = false;
            edition.error = None;
        });
        self.start_lint();
    }

    /// One thread lints at a time. If one is running, it takes up the new snapshot when it is done.
    fn start_lint(self: &Arc<Self>) {
        let mut edition = lock(&self.edition);
        if edition.is_linted || edition.is_linting {
            return;
        }
        let live = Arc::clone(self);
        // Without a thread, the findings stay pending until the next change.
        edition.is_linting = crate::spawn(move || live.lint_until_current()).is_ok();
    }

    fn lint_until_current(&self) {
        let mut is_current = false;
        while !is_current {
            let site = self.current().site;
            let findings = match Problem::catch(|| Ok(findings::lint(&site))) {
                Ok(findings) => findings,
                // A failure must not look like a site without findings.
                Err(problem) => vec![Finding::new(&problem.error, &SourceMap::default())],
            };
            self.publish(|edition| {
                is_current = Arc::ptr_eq(&site, &edition.site);
                edition.findings = Some(findings.into());
                edition.is_linted = is_current;
                edition.is_linting = !is_current;
            });
        }
    }

    /// Makes the next edition, and wakes the pages that wait for one.
    fn publish(&self, change: impl FnOnce(&mut Edition)) {
        let mut edition = lock(&self.edition);
        change(&mut edition);
        edition.version += 1;
        self.changed.notify_all();
    }
}
