//! Warns about resources at compile time, once for all instances and hosts.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics, Severity};
use strata_manifest::{Catalog, Configuration};

use super::CatalogCheck;

/// Warnings about the properties and values that a run would refuse, and about unknown types,
/// and about resources that manage the same thing or contradict each other.
#[derive(Default)]
pub struct Warnings(Mutex<Tally>);

#[derive(Default)]
struct Tally {
    hosts: usize,
    has_refusals: bool,
    /// By location and brief message.
    found: BTreeMap<(Option<u32>, String), Shared>,
}

#[derive(Default)]
struct Shared {
    /// The first host by name and its warning, so that the output is stable.
    first: Option<(String, Diagnostic)>,
    hosts: usize,
    /// The number of the host that was counted last.
    last: usize,
}

impl Warnings {
    /// Checks the catalog that `configuration` gave for `host`.
    pub fn check(&self, host: &str, catalog: &Catalog, configuration: &Configuration) {
        let check = CatalogCheck::new(catalog, configuration);
        let mut tally = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        tally.hosts += 1;
        tally.has_refusals |= !check.invalid.is_empty() || !check.conflicts.is_empty();
        for (at, brief) in &check.invalid {
            let full = LazyCell::new(|| check.errors_of(*at));
            for (nth, brief) in brief.iter().enumerate() {
                tally.count(host, brief, || full.iter().nth(nth).cloned());
            }
        }
        for found in check.overlaps.iter().chain(&check.conflicts) {
            tally.count(host, found, || Some(found.clone()));
        }
    }

    /// Whether a run would refuse one of the catalogs.
    pub fn has_refusals(&self) -> bool {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).has_refusals
    }

    /// Returns the warnings about one catalog, as errors.
    pub fn as_errors(catalog: &Catalog, configuration: &Configuration) -> Diagnostics {
        let own = Self::default();
        own.check("", catalog, configuration);
        let mut errors = Diagnostics::new();
        errors.extend(
            own.list().into_iter().map(|it| Diagnostic { severity: Severity::Error, ..it }),
        );
        errors
    }

    /// Lists the warnings in source order. One that only some hosts have names the first of them.
    ///
    /// They quote no source line: it may hold a secret, and warnings end up in every build log.
    pub fn list(&self) -> Diagnostics {
        let tally = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut list = Diagnostics::new();
        list.extend(tally.found.values().filter_map(|shared| {
            let (host, mut warning) = shared.first.clone()?;
            warning.severity = Severity::Warning;
            let suffix = match shared.hosts - 1 {
                _ if shared.hosts == tally.hosts => String::new(),
                0 => format!(", for the host `{host}`"),
                more => format!(", for the host `{host}` and {more} more"),
            };
            warning.message += &suffix;
            Some(warning.hide_source())
        }));
        list
    }
}

impl Tally {
    fn count(&mut self, host: &str, brief: &Diagnostic, full: impl FnOnce() -> Option<Diagnostic>) {
        let key = (brief.primary.as_ref().map(|label| label.span.start), brief.message.clone());
        let shared = self.found.entry(key).or_default();
        shared.hosts += usize::from(shared.last != self.hosts);
        shared.last = self.hosts;
        if shared.first.as_ref().is_none_or(|(first, _)| host < first.as_str()) {
            shared.first = full().map(|warning| (host.to_owned(), warning));
        }
    }
}
