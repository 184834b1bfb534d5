//! Collects warnings about resources, once for all instances and hosts.

use std::collections::BTreeMap;

use strata_diagnostics::{Diagnostic, Diagnostics};

#[derive(Default)]
pub(super) struct Warnings {
    hosts: usize,
    /// By location and message.
    found: BTreeMap<(Option<u32>, String), Shared>,
}

struct Shared {
    /// The warning of the first host by name, so that the output is stable.
    warning: Diagnostic,
    host: String,
    hosts: usize,
    /// The number of the host that was counted last.
    last: usize,
}

impl Warnings {
    pub(super) fn add(&mut self, host: &str, warnings: Diagnostics) {
        self.hosts += 1;
        for warning in warnings {
            let key =
                (warning.primary.as_ref().map(|label| label.span.start), warning.message.clone());
            let new =
                || Shared { warning: warning.clone(), host: host.to_owned(), hosts: 0, last: 0 };
            let shared = self.found.entry(key).or_insert_with(new);
            shared.hosts += usize::from(shared.last != self.hosts);
            shared.last = self.hosts;
            if host < shared.host.as_str() {
                (shared.warning, shared.host) = (warning, host.to_owned());
            }
        }
    }

    /// Lists the warnings in source order. One that only some hosts have names the first of them.
    pub(super) fn list(&self) -> Diagnostics {
        let mut list = Diagnostics::new();
        for Shared { warning, host, hosts, .. } in self.found.values() {
            let mut warning = warning.clone();
            warning.message += &match hosts - 1 {
                _ if *hosts == self.hosts => String::new(),
                0 => format!(", for the host `{host}`"),
                more => format!(", for the host `{host}` and {more} more"),
            };
            list.push(warning);
        }
        list
    }
}
