//! Collects the warnings of all hosts, so that each is shown once.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics};

#[derive(Default)]
pub(super) struct HostWarnings(Mutex<Tally>);

#[derive(Default)]
struct Tally {
    hosts: usize,
    /// The warnings, by the start of their location and by their message.
    found: BTreeMap<(Option<u32>, String), SharedWarning>,
}

struct SharedWarning {
    /// The first host by name, so that the output does not depend on threads.
    first_host: String,
    warning: Diagnostic,
    hosts: usize,
}

impl HostWarnings {
    /// Adds all warnings of one host. No two of them may have the same location and message.
    pub(super) fn add<'w>(&self, host: &str, warnings: impl Iterator<Item = &'w Diagnostic>) {
        let mut tally = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        tally.hosts += 1;
        for warning in warnings {
            let start = warning.primary.as_ref().map(|label| label.span.start);
            let of_host = |hosts| SharedWarning {
                first_host: host.to_owned(),
                warning: warning.clone(),
                hosts,
            };
            let key = (start, warning.message.clone());
            let shared = tally.found.entry(key).or_insert_with(|| of_host(0));
            shared.hosts += 1;
            if host < shared.first_host.as_str() {
                *shared = of_host(shared.hosts);
            }
        }
    }

    /// Lists the warnings in source order. A warning that only some hosts have names the first of them.
    pub(super) fn list(&self) -> Diagnostics {
        let tally = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut list = Diagnostics::new();
        for shared in tally.found.values() {
            let host = &shared.first_host;
            let mut warning = shared.warning.clone();
            let hosts = match shared.hosts - 1 {
                _ if shared.hosts == tally.hosts => String::new(),
                0 => format!(", for the host `{host}`"),
                more => format!(", for the host `{host}` and {more} more"),
            };
            warning.message += &hosts;
            list.push(warning);
        }
        list
    }
}
