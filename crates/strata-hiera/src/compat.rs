//! Former names, kept so that existing programs compile.

#![expect(deprecated, reason = "this is where the former names are kept")]

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::compat::Adapter;
pub use strata_files::compat::{FilesError, HieraFiles as Files};
use strata_value::{Key, Map};

use crate::{
    Answer, Dialect, Explanation, Host, Layout, LookupKey, Query, Scope, Tree, UnknownLevel,
};

impl Tree {
    /// [`Tree::from_layout`] for the former files trait.
    #[doc(hidden)]
    #[deprecated(note = "use `Tree::from_layout`")]
    pub fn new(layout: Layout, files: Arc<dyn Files>) -> Self {
        Self::from_layout(layout, Arc::new(Adapter(files)))
    }
}

/// The former interface of [`Host`]. Its errors are unsorted `Diagnostics` instead of a `Report`.
#[doc(hidden)]
#[deprecated(note = "use `Host`, and `Host::query` for `lookup`")]
pub struct Node<'t>(Host<'t>);

// `Host` is not `Unpin` because it can own its facts. A `Node` only borrows them.
impl Unpin for Node<'_> {}

impl<'t> Node<'t> {
    pub fn new(tree: &'t Tree, scope: &'t dyn Scope, dialect: Dialect) -> Self {
        Self(Host::new(tree, scope, dialect))
    }

    pub fn dialect(&self) -> Dialect {
        self.0.dialect()
    }

    pub fn lookup(&self, keys: &[&str], query: &Query<'_>) -> Result<Option<Answer>, Diagnostics> {
        self.0.find(keys, query)
    }

    pub fn lookup_key(
        &self,
        key: &LookupKey,
        query: &Query<'_>,
    ) -> Result<Option<Answer>, Diagnostics> {
        self.0.find_key(key, query)
    }

    pub fn explain(&self, key: &LookupKey, query: &Query<'_>) -> Explanation {
        self.0.explain(key, query)
    }

    pub fn take_warnings(&self) -> Diagnostics {
        self.0.warnings.borrow_mut().take()
    }

    pub fn keys(&self) -> Result<Vec<LookupKey>, Diagnostics> {
        self.0.all_keys()
    }

    pub fn keys_beside(&self, key: &LookupKey) -> Result<Vec<LookupKey>, Diagnostics> {
        self.0.keys_in_layers_of(key)
    }

    pub fn lookup_options(&self, key: &LookupKey) -> Result<Map, Diagnostics> {
        self.0.visible_options(key)
    }

    pub fn options_entry(&self, key: &LookupKey) -> Result<Option<Key>, Diagnostics> {
        self.0.matching_entry(key)
    }

    pub fn unknown_levels(&self) -> Result<Vec<UnknownLevel>, Diagnostics> {
        self.0.find_unknown_levels()
    }
}
