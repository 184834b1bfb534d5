//! `%{literal('%')}`: inserts its argument, which is how data escapes `%{`.
//!
//! `%{literal('%')}{HOST}` gives `%{HOST}`. If another key inserts that result with `lookup`, the
//! Puppet dialects expand it after all (`docs/dialects.md`, row 8). `alias` preserves it.

use strata_value::Value;

use super::{Occurrence, Resolved};
use crate::error::Outcome;
use crate::host::Host;
use crate::lookup::invocation::Invocation;

impl Host<'_> {
    pub(super) fn resolve_literal(
        &self,
        argument: &str,
        at: Occurrence<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Resolved> {
        self.rescan(argument, Value::string(argument).at(at.origin), at, run)
    }
}
