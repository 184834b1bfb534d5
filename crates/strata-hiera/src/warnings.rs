//! Collects and deduplicates a host's warnings.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Code, Diagnostic, Diagnostics};
use strata_value::Origin;

use crate::host::Host;

/// The maximum number of warnings kept per code. A last warning says that there are more.
pub(crate) const MAX_WARNINGS: usize = 100;

#[derive(Default)]
pub(crate) struct Warnings {
    kept: BTreeMap<Code, Diagnostics>,
    /// One warning per missing variable or directory, by code and name.
    missing: BTreeMap<(Code, String), Missing>,
    /// Whether any warnings were dropped at the limit.
    more: bool,
}

struct Missing {
    warning: Diagnostic,
    uses: BTreeSet<Use>,
}

/// The address of a string and an offset in it.
pub(crate) type Use = (Option<u32>, usize);

pub(crate) fn used_at(text: Origin, offset: usize) -> Use {
    (text.address(), offset)
}

impl Warnings {
    pub(crate) fn forget(&mut self, code: Code) {
        self.kept.remove(code);
    }

    pub(crate) fn forget_missing(&mut self, code: Code, name: &str) {
        self.missing.remove(&(code, name.to_owned()));
    }

    pub(crate) fn take(&mut self) -> Diagnostics {
        let taken = std::mem::take(self);
        let mut all: Diagnostics = taken.kept.into_values().flatten().collect();
        all.extend(taken.missing.into_values().map(|Missing { warning, uses }| {
            match uses.len().saturating_sub(1) {
                0 => warning,
                1 => warning.note("also used at 1 other location"),
                more => warning.note(format!("also used at {more} other locations")),
            }
        }));
        if taken.more {
            let message = format!("only the first {MAX_WARNINGS} warnings of each kind are shown");
            all.push(
                Diagnostic::warning("hiera-warnings", message)
                    .hint("fix these warnings and try again"),
            );
        }
        all.sort();
        all
    }
}

impl Host<'_> {
    /// Lists the missing variables or directories of the warnings with this code so far.
    pub fn missing(&self, code: Code) -> Vec<String> {
        let warnings = self.warnings.borrow();
        warnings
            .missing
            .keys()
            .filter(|(own, _)| *own == code)
            .map(|(_, name)| name.clone())
            .collect()
    }

    /// Records a warning, unless it is a duplicate or its code has reached the limit.
    pub(crate) fn warn(&self, code: Code, warning: impl FnOnce() -> Diagnostic) {
        let known = |w: &Warnings| w.kept.get(code).map_or(0, Diagnostics::len);
        if known(&self.warnings.borrow()) >= MAX_WARNINGS {
            self.warnings.borrow_mut().more = true;
            return;
        }
        let warning = warning();
        self.warnings.borrow_mut().kept.entry(code).or_default().push_once(warning);
    }

    /// Records a single warning for a missing variable or directory, and counts its uses.
    pub(crate) fn warn_missing(
        &self,
        code: Code,
        name: &str,
        at: Use,
        warning: impl FnOnce() -> Diagnostic,
    ) {
        let key = (code, name.trim_prefix("::").to_owned());
        let mut warnings = self.warnings.borrow_mut();
        if let Some(known) = warnings.missing.get_mut(&key) {
            known.uses.insert(at);
            return;
        }
        if warnings.missing.len() >= MAX_WARNINGS {
            warnings.more = true;
            return;
        }
        drop(warnings);
        let new = Missing { warning: warning(), uses: BTreeSet::from([at]) };
        self.warnings.borrow_mut().missing.insert(key, new);
    }
}
