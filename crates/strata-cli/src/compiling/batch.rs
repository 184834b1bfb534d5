//! Processes hosts in parallel.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_kind_project::compile::{ProjectCompiler, ProjectHost};
use strata_manifest::{Cause, Failure};
use strata_site::parallel;
use strata_value::Value;

use super::failures::Failures;
use crate::interrupt;
use crate::report::{Report, Status};

pub(crate) struct HostBatch<'a> {
    pub(crate) project: &'a ProjectCompiler<'a>,
    pub(crate) hosts: &'a [ProjectHost],
    pub(crate) sources: &'a SourceMap,
}

pub(crate) struct BatchOutcome<'h> {
    done: usize,
    all: usize,
    failures: Failures<'h>,
    project: &'h ProjectCompiler<'h>,
}

impl<'a> HostBatch<'a> {
    /// Runs `work` for each host on all cores. A host that fails does not stop the others. Ctrl-C
    /// lets the hosts in progress finish.
    pub(crate) fn run(
        &self,
        report: &Report,
        work: impl Fn(&ProjectHost, &Value) -> Result<(), Failure> + Sync,
    ) -> BatchOutcome<'a> {
        let finished = AtomicUsize::new(0);
        let done = AtomicUsize::new(0);
        // Failures are grouped as they come, because each holds its diagnostics.
        let failures = Mutex::new(Failures::default());
        let of_host = |host: &'a ProjectHost| {
            if interrupt::flag().load(Ordering::Relaxed) {
                return;
            }
            match self.work_for(host, &work) {
                Ok(()) => {
                    done.fetch_add(1, Ordering::Relaxed);
                }
                Err(failure) => {
                    let mut all = failures.lock().unwrap_or_else(PoisonError::into_inner);
                    all.add(&host.name, failure, self.sources);
                }
            }
            finished.fetch_add(1, Ordering::Relaxed);
        };
        let status = || format!("{}/{} hosts", finished.load(Ordering::Relaxed), self.hosts.len());
        report.during(status, || parallel::map(self.hosts, of_host));
        BatchOutcome {
            done: done.into_inner(),
            all: self.hosts.len(),
            project: self.project,
            failures: failures.into_inner().unwrap_or_else(PoisonError::into_inner),
        }
    }

    /// To save memory, facts are first read without locations. If the host fails, it runs again
    /// with them, so that its errors are as precise as for a single host.
    fn work_for(
        &self,
        host: &ProjectHost,
        work: &impl Fn(&ProjectHost, &Value) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let first = self.project.facts(host, self.sources).and_then(|facts| work(host, &facts));
        match first {
            Err(failure) if failure.cause == Cause::Configuration => {
                host.facts(self.sources).and_then(|facts| work(host, &facts))
            }
            other => other,
        }
    }
}

impl BatchOutcome<'_> {
    pub(crate) const fn is_complete(&self) -> bool {
        self.done == self.all
    }

    /// Shows the warnings, the errors and a summary, such as `compiled 9 of 10 hosts`.
    pub(crate) fn report(
        mut self,
        verb: &str,
        notes: Vec<String>,
        report: &Report,
        sources: &SourceMap,
    ) -> Status {
        report.show(&self.project.warnings(), sources);
        self.failures.show(report, sources);
        let Self { done, all, failures, .. } = &self;
        let failed = failures.hosts();
        let mut summary =
            Diagnostic::info("manifest-hosts-done", format!("{verb} {done} of {all} hosts"));
        summary.notes = notes;
        if failed > 0 {
            summary = summary.note(format!("{failed} failed"));
        }
        if let Some(rest) = failures.rest() {
            summary = summary.note(rest);
        }
        let missing = all - done - failed;
        if missing > 0 {
            summary = summary.note(format!("{missing} skipped, because the run was interrupted"));
        }
        report.show(&summary.into(), sources);
        if missing > 0 { Status::Operational } else { failures.status() }
    }
}
