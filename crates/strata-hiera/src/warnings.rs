//! The warnings of a node, until somebody takes them.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Code, Diagnostic, Diagnostics};
use strata_value::Origin;

use crate::node::Node;

/// Warnings of each code that a node keeps.
pub(crate) const MAX_WARNINGS: usize = 100;

/// The warnings so far.
#[derive(Default)]
pub(crate) struct Warnings {
    kept: BTreeMap<Code, Diagnostics>,
    /// Warnings about one thing that is missing at many places, by code and name.
    missing: BTreeMap<(Code, String), Missing>,
    /// Whether warnings were left out because there are so many.
    more: bool,
}

/// Something that is missing.
struct Missing {
    warning: Diagnostic,
    uses: BTreeSet<Use>,
}

/// Where something is used: the text, and the offset in it.
pub(crate) type Use = (Option<u32>, usize);

/// The use at an offset of a text.
pub(crate) fn used_at(text: Origin, offset: usize) -> Use {
    (text.address(), offset)
}

impl Warnings {
    /// Drops the warnings of a code.
    pub(crate) fn forget(&mut self, code: Code) {
        self.kept.remove(code);
    }

    fn take(&mut self) -> Diagnostics {
        let taken = std::mem::take(self);
        let mut all = Diagnostics::new();
        all.extend(taken.kept.into_values().flatten());
        all.extend(taken.missing.into_values().map(|Missing { warning, uses }| {
            match uses.len().saturating_sub(1) {
                0 => warning,
                1 => warning.note("it is used at 1 other place"),
                more => warning.note(format!("it is used at {more} other places")),
            }
        }));
        if taken.more {
            let message = format!("only the first {MAX_WARNINGS} warnings of each kind are shown");
            all.push(
                Diagnostic::warning("hiera-warnings", message)
                    .hint("fix these, then look the key up again"),
            );
        }
        all.sort();
        all
    }
}

impl Node<'_> {
    /// The warnings so far, each once, in order of their places; the node forgets them.
    pub fn take_warnings(&self) -> Diagnostics {
        self.warnings.borrow_mut().take()
    }

    /// Keeps a warning, unless it is known or there are many of its code already.
    pub(crate) fn warn(&self, code: Code, warning: impl FnOnce() -> Diagnostic) {
        let known = |w: &Warnings| w.kept.get(code).map_or(0, Diagnostics::len);
        if known(&self.warnings.borrow()) >= MAX_WARNINGS {
            self.warnings.borrow_mut().more = true;
            return;
        }
        let warning = warning();
        self.warnings.borrow_mut().kept.entry(code).or_default().push_once(warning);
    }

    /// Keeps one warning for a variable or directory that is missing, however often it is used.
    pub(crate) fn warn_of_missing(
        &self,
        code: Code,
        name: &str,
        at: Use,
        warning: impl FnOnce() -> Diagnostic,
    ) {
        let key = (code, name.strip_prefix("::").unwrap_or(name).to_owned());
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
