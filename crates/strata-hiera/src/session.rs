//! Lookups for a host whose variables change between them, as they do while Puppet code runs.

use std::mem;

use strata_diagnostics::Diagnostics;
use strata_value::Value;

use crate::hierarchy::Providers;
use crate::lookup::invocation::Invocation;
use crate::lookup::query::KeyArg;
use crate::lookup_options::OptionsCache;
use crate::{Host, Query, Reference, Scope, Tree};

/// What one host keeps from a lookup to the next.
///
/// As in Puppet, the levels are resolved again once a variable in them has another value, while
/// `lookup_options` stay as the first lookup found them. `facts` and `trusted` must not change.
#[derive(Default)]
pub struct Session {
    providers: Providers,
    options: OptionsCache,
}

/// The result of [`Session::lookup`].
#[derive(Debug)]
#[non_exhaustive]
pub struct Searched {
    /// `None` if no level has the key.
    pub value: Option<Value>,
    /// The keys that tokens looked up, each after those in its own value.
    pub references: Vec<Reference>,
}

impl Session {
    /// Looks up a key. `merge` is that of a [`Query`].
    pub fn lookup(
        &mut self,
        tree: &Tree,
        scope: &dyn Scope,
        key: &str,
        merge: Option<&Value>,
    ) -> Result<Searched, Diagnostics> {
        let variables = self.providers.variables.get_mut();
        let is_same = |(name, value): &(String, _)| crate::scope::read(scope, name, &[]) == *value;
        if !variables.as_ref().is_some_and(|variables| variables.iter().all(is_same)) {
            self.providers = Providers::default();
            *self.providers.variables.get_mut() = Some(Vec::new());
        }
        let mut host = Host::new(tree, scope, tree.dialect());
        self.swap_with(&mut host);
        let mut run = Invocation::default();
        run.references = Some(Vec::new());
        let answer =
            host.run_query(&[KeyArg::Text(key)], &Query { merge, ..Query::default() }, &mut run);
        self.swap_with(&mut host);
        let value = answer?.map(|answer| answer.value);
        Ok(Searched { value, references: run.references.unwrap_or_default() })
    }

    fn swap_with(&mut self, host: &mut Host<'_>) {
        mem::swap(&mut self.providers, &mut host.providers);
        mem::swap(&mut self.options, host.options.get_mut());
    }
}
