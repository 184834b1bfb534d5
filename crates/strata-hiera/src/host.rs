//! [`Host`] and its lookup methods. The search order is in [`crate::lookup`].

use std::cell::{Cell, RefCell};

use strata_diagnostics::Report;
use strata_lookup::{Answer, Dialect, Facts, LookupKey, Query};
use strata_value::{Key, Map, Value};

use crate::error::Outcome;
use crate::hierarchy::Providers;
use crate::index::Index;
use crate::lookup::invocation::Invocation;
use crate::lookup_options::OptionsCache;
use crate::warnings::Warnings;
use crate::{MapScope, Scope, Tree, UnknownLevel};

/// One host's view of a [`Tree`]: what Puppet calls a node. Create it with [`Tree::host`].
///
/// A host caches its resolved hierarchy, so reuse it for all its lookups. It stays on one thread;
/// the tree can be shared.
pub struct Host<'t> {
    pub(crate) tree: &'t Tree,
    scope: HostScope<'t>,
    pub(crate) dialect: Dialect,
    /// Stands in for the hierarchy and its files.
    pub(crate) index: Option<&'t dyn Index>,
    /// Whether a [`Session`](crate::Session) runs the lookups.
    pub(crate) is_in_session: bool,
    /// Whether a token has had an unknown variable.
    pub(crate) has_unresolved_token: Cell<bool>,
    pub(crate) providers: Providers,
    pub(crate) options: RefCell<OptionsCache>,
    pub(crate) warnings: RefCell<Warnings>,
}

enum HostScope<'t> {
    Borrowed(&'t dyn Scope),
    Owned(MapScope),
}

impl<'t> Host<'t> {
    /// Looks up a key, such as `ntp::servers` or `users.alice.uid`, applying its `lookup_options`.
    ///
    /// Returns `None` if no level has the key. A key that is set to null is found. Secrets stay
    /// marked; see [`reveal_decrypted`](crate::reveal_decrypted). Problems that do not stop the
    /// lookup go to [`Self::take_warnings`].
    pub fn lookup(&self, key: &str) -> Result<Option<Value>, Report> {
        Ok(self.query(&[key], &Query::default())?.map(|answer| answer.value))
    }

    /// Looks up the first of `keys` that exists, with options such as a merge strategy or a default.
    ///
    /// A malformed key is an error only if the search reaches it.
    pub fn query(&self, keys: &[&str], query: &Query<'_>) -> Result<Option<Answer>, Report> {
        self.report(self.find(keys, query))
    }

    /// Like [`Self::query`], for one parsed key.
    pub fn query_key(&self, key: &LookupKey, query: &Query<'_>) -> Result<Option<Answer>, Report> {
        self.report(self.find_key(key, query))
    }

    /// Removes and returns the warnings so far, deduplicated and sorted by location.
    pub fn take_warnings(&self) -> Report {
        Report::new(self.warnings.borrow_mut().take(), self.tree.sources())
    }

    /// Lists the keys of all layers in alphabetical order.
    ///
    /// A module only contributes keys in its own namespace. Omits `lookup_options`, non-string keys
    /// and [unknown levels](Self::unknown_levels). Custom `lookup_key` and `data_dig` backends
    /// cannot be listed and cause a warning.
    pub fn keys(&self) -> Result<Vec<LookupKey>, Report> {
        self.report(self.tree.modules().and_then(|modules| self.keys_of_layers(modules)))
    }

    /// Like [`Self::keys`], but only for the layers that `key` is searched in. Useful for suggestions.
    pub fn sibling_keys(&self, key: &LookupKey) -> Result<Vec<LookupKey>, Report> {
        self.report(self.keys_of_layers(key.module().map(str::to_owned)))
    }

    /// Returns the merged `lookup_options` of the global layer, the environment and the key's module.
    pub fn lookup_options(&self, key: &LookupKey) -> Result<Map, Report> {
        let options = self.report(self.merged_options(key.module(), &mut Invocation::default()))?;
        Ok(options.unwrap_or_default())
    }

    /// Returns the name or pattern of the `lookup_options` entry that applies to a key.
    pub fn options_entry(&self, key: &LookupKey) -> Result<Option<Key>, Report> {
        let options = self.report(self.options_of(key, &mut Invocation::default()))?;
        Ok(options.map(|options| options.pattern))
    }

    /// Lists the levels whose data is unknown for this host, in search order.
    pub fn unknown_levels(&self) -> Result<Vec<UnknownLevel>, Report> {
        self.report(self.find_unknown_levels())
    }

    /// The dialect that this host's lookups follow.
    pub fn dialect(&self) -> Dialect {
        self.dialect
    }

    /// Creates a host with a custom scope and dialect. Unlike [`Tree::host`], adds no variables.
    pub fn new(tree: &'t Tree, scope: &'t dyn Scope, dialect: Dialect) -> Self {
        Self::with_scope(tree, HostScope::Borrowed(scope), dialect)
    }

    pub(crate) fn from_facts(tree: &'t Tree, facts: Facts) -> Self {
        let scope = tree.scope(&facts);
        let host = Self::with_scope(tree, HostScope::Owned(scope), tree.dialect);
        for warning in facts.warnings {
            host.warn(warning.code, || warning);
        }
        host
    }

    fn with_scope(tree: &'t Tree, scope: HostScope<'t>, dialect: Dialect) -> Self {
        Self {
            tree,
            scope,
            dialect,
            index: None,
            is_in_session: false,
            has_unresolved_token: Cell::new(false),
            providers: Providers::default(),
            options: RefCell::default(),
            warnings: RefCell::default(),
        }
    }

    pub(crate) fn scope(&self) -> &dyn Scope {
        match &self.scope {
            HostScope::Borrowed(scope) => *scope,
            HostScope::Owned(scope) => scope,
        }
    }

    /// Whether the mark `UNKNOWN` has its meaning. Otherwise an application may use that bit for its own.
    pub(crate) fn has_unknowns(&self) -> bool {
        self.index.is_some() || self.is_in_session
    }

    fn report<T>(&self, outcome: Outcome<T>) -> Result<T, Report> {
        outcome.map_err(|errors| Report::new(errors, self.tree.sources()))
    }
}
