//! Reports failures for one host or a fleet.

use std::collections::{BTreeSet, HashMap};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_manifest::{Cause, Failure};

use crate::report::{Report, Status};

pub(crate) fn show(failure: Failure, report: &Report, sources: &SourceMap) -> Status {
    let status = match failure.cause {
        Cause::Configuration => Status::Invalid,
        Cause::Operation => Status::Operational,
    };
    report.show(&failure.into(), sources);
    status
}

/// The errors of a fleet. An error that several hosts share is stored and shown once.
#[derive(Debug, Default)]
pub(crate) struct Failures<'h> {
    hosts: usize,
    errors: Vec<Shared<'h>>,
    /// Positions in `errors` by message and location.
    by_text: HashMap<String, usize>,
}

#[derive(Debug)]
struct Shared<'h> {
    error: Diagnostic,
    cause: Cause,
    /// Its lowest position among the errors of a host.
    at: usize,
    /// `error` belongs to the first host.
    hosts: Vec<&'h str>,
}

/// How many hosts an error names, and how many errors are shown in full.
const NAMED: usize = 3;
const SHOWN: usize = 20;

impl<'h> Failures<'h> {
    pub(crate) fn add(&mut self, host: &'h str, failure: Failure, sources: &SourceMap) {
        self.hosts += 1;
        let cause = failure.cause;
        let errors = Diagnostics::from(failure);
        let texts: Vec<String> = errors.concise(sources).collect();
        for (at, (error, text)) in errors.into_iter().zip(texts).enumerate() {
            let known = *self.by_text.entry(text).or_insert(self.errors.len());
            let Some(shared) = self.errors.get_mut(known) else {
                self.errors.push(Shared { error, cause, at, hosts: vec![host] });
                continue;
            };
            shared.at = shared.at.min(at);
            shared.hosts.push(host);
            // Notes may differ between hosts. Keeping those of the first name makes the output stable.
            if host < shared.hosts[0] {
                let last = shared.hosts.len() - 1;
                shared.hosts.swap(0, last);
                shared.error = error;
            }
        }
    }

    pub(crate) const fn hosts(&self) -> usize {
        self.hosts
    }

    /// Shows each error with its hosts, starting with the errors of the first host.
    pub(crate) fn show(&mut self, report: &Report, sources: &SourceMap) {
        for shared in &mut self.errors {
            shared.hosts.sort_unstable();
        }
        self.errors.sort_by(|a, b| (&a.hosts, a.at).cmp(&(&b.hosts, b.at)));
        for shared in self.errors.iter().take(SHOWN) {
            let mut error = shared.error.clone();
            // Put the hosts in the message, because the concise format omits notes.
            error.message.push_str(&shared.host_list());
            report.show(&error.into(), sources);
        }
    }

    pub(crate) fn rest(&self) -> Option<String> {
        let rest = self.errors.get(SHOWN..).filter(|rest| !rest.is_empty())?;
        let hosts: BTreeSet<&str> = rest.iter().flat_map(|shared| &shared.hosts).copied().collect();
        Some(format!("{} more errors on {} hosts are not shown", rest.len(), hosts.len()))
    }

    /// Invalid input takes precedence over operational errors.
    pub(crate) fn status(&self) -> Status {
        let is_wrong = self.errors.iter().any(|shared| shared.cause == Cause::Configuration);
        match (self.hosts, is_wrong) {
            (0, _) => Status::Success,
            (_, true) => Status::Invalid,
            (_, false) => Status::Operational,
        }
    }
}

impl Shared<'_> {
    fn host_list(&self) -> String {
        let named: Vec<String> =
            self.hosts.iter().take(NAMED).map(|name| format!("`{name}`")).collect();
        let (word, named) =
            (if self.hosts.len() == 1 { "host" } else { "hosts" }, named.join(", "));
        match self.hosts.len().saturating_sub(NAMED) {
            0 => format!(", for the {word} {named}"),
            more => format!(", for the {word} {named} and {more} more"),
        }
    }
}
