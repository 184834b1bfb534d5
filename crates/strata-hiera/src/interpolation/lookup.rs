//! `%{lookup('key')}` and its synonym `%{hiera('key')}`: insert another key's value as a string.
//!
//! The inner lookup starts at the top of the hierarchy and uses that key's own `lookup_options`. A
//! missing key gives an empty string and a warning. To keep the type, see [`super::alias`].

use strata_diagnostics::Diagnostic;
use strata_lookup::LookupKey;
use strata_value::Value;

use super::{Occurrence, Resolved};
use crate::error::Outcome;
use crate::host::Host;
use crate::index::Unknown;
use crate::lookup::invocation::Invocation;

impl Host<'_> {
    pub(super) fn resolve_lookup(
        &self,
        key: &str,
        at: Occurrence<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Resolved> {
        let found = match self.inner_lookup(key, at, run) {
            Err(errors) if self.index.is_some() && Unknown::caused(&errors) => {
                run.is_partial = true;
                Some(at.unresolved())
            }
            found => found?,
        };
        self.rescan(key, found.unwrap_or(Value::NULL), at, run)
    }

    pub(super) fn inner_lookup(
        &self,
        key: &str,
        at: Occurrence<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let parsed = self.token_key(key, at, run)?;
        let found = self.lookup_in_token(&parsed, at.origin, run)?;
        if found.is_none() {
            self.warn("hiera-not-found", || run.with_chain(self.nothing_found(key, at)));
        }
        let substitute = || match self.index {
            Some(index) => index.placeholder(key),
            None => self.scope().unseen_value(key),
        };
        Ok(found.or_else(|| Some(substitute()?.at(at.origin))))
    }

    pub(super) fn token_key(
        &self,
        key: &str,
        at: Occurrence<'_>,
        run: &Invocation<'_>,
    ) -> Outcome<LookupKey> {
        match LookupKey::parse(key, self.dialect) {
            Ok(parsed) => Ok(parsed),
            // Row 15: a quote in a key without dots is an ordinary character.
            Err(_) if !self.dialect.is_puppet() && !key.contains('.') => {
                Ok(LookupKey::root_only(key))
            }
            Err(diagnostic) => Err(run.with_chain(diagnostic.at(self.token_span(at), "")).into()),
        }
    }

    fn nothing_found(&self, key: &str, at: Occurrence<'_>) -> Diagnostic {
        let message = format!("the key `{key}` was not found, so the token is empty");
        Diagnostic::warning("hiera-not-found", message)
            .at(self.token_span(at), "")
            .hint("check the key, or give it a default in the lowest level")
    }
}
