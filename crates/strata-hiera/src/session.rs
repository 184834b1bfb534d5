//! Lookups for a host whose variables change between them, as they do while Puppet code runs.

mod shortcut;

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::mem;

use strata_diagnostics::Diagnostics;
use strata_lookup::{Layer, Query, Reference};
use strata_value::{Key, Value};

use crate::hierarchy::Providers;
use crate::lookup::invocation::Invocation;
use crate::lookup::query::KeyArg;
use crate::lookup_options::OptionsCache;
use crate::{Host, Scope, Tree};
use shortcut::Shortcut;

#[cfg(doc)]
use crate::types::UNKNOWN;

/// What one host keeps from a lookup to the next.
///
/// As in Puppet, the levels are resolved again once a variable in them has another value, while
/// `lookup_options` stay as the first lookup found them. `facts` and `trusted` must not change.
///
/// A string inherits the marks [`UNKNOWN`] and [`SECRET`](strata_puppet_types::code::SECRET) from the variables
/// in its tokens. Decrypted strings count as unknown. A conversion that needs the content of an unknown
/// string fails with an error that [`Unknown::caused`](crate::index::Unknown::caused) recognizes.
#[derive(Default)]
pub struct Session {
    providers: Providers,
    options: OptionsCache,
    /// What [`Self::lookup_sibling`] has found out about the module of the last lookup.
    shortcut: OnceCell<Option<Shortcut>>,
}

/// The result of [`Session::lookup`].
#[derive(Debug)]
pub struct Searched {
    /// `None` if no level has the key.
    pub value: Option<Value>,
    /// The keys that tokens looked up, each before those in its own value.
    pub references: Vec<Reference>,
}

impl Session {
    /// Looks up a key as `lookup` does. `merge` is that of a [`Query`].
    pub fn lookup(
        &mut self,
        tree: &Tree,
        scope: &dyn Scope,
        key: &str,
        merge: Option<&Value>,
    ) -> Result<Searched, Diagnostics> {
        self.with_host(tree, scope, |host| search(host, key, merge, Invocation::default()))
    }

    /// Like [`Self::lookup`] without a merge, and mostly much faster.
    ///
    /// The last lookup must have had the same tree, the same variables, and a key of the same module.
    /// `key` is a name such as `web::port`.
    pub fn lookup_sibling(
        &mut self,
        tree: &Tree,
        scope: &dyn Scope,
        key: Key,
    ) -> Result<Searched, Diagnostics> {
        let text = key.as_str().unwrap_or_default();
        let shortcut =
            self.shortcut.get_or_init(|| Shortcut::new(&self.providers, &self.options, text));
        match shortcut.as_ref().and_then(|it| it.lookup(key)) {
            Some(searched) => Ok(searched),
            None => self.lookup(tree, scope, text, None),
        }
    }

    /// Looks up a key as `hiera`, `hiera_array` and `hiera_hash` do.
    ///
    /// Unless the environment has a `hiera.yaml`, they read only the global layer. There, version 3
    /// can replace a `hash` merge by its `merge_behavior`.
    pub fn legacy_lookup(
        &mut self,
        tree: &Tree,
        scope: &dyn Scope,
        key: &str,
        merge: Option<&Value>,
    ) -> Result<Searched, Diagnostics> {
        self.with_host(tree, scope, |host| {
            let mut run = Invocation::default();
            run.global_only = host.config(&Layer::Environment)?.is_none();
            let global = host.config(&Layer::Global)?;
            let behavior = global.as_ref().and_then(|config| config.merge_behavior.as_ref());
            let is_hash = merge.and_then(Value::as_str) == Some("hash");
            search(host, key, if is_hash { behavior.or(merge) } else { merge }, run)
        })
    }

    /// Resolves the tokens in a value for an [interpreted](crate::Interpreter) function.
    pub fn interpolate(
        &mut self,
        tree: &Tree,
        scope: &dyn Scope,
        value: &Value,
    ) -> Result<Searched, Diagnostics> {
        self.with_host(tree, scope, |host| {
            let mut run = Invocation::default();
            run.references = Some(Vec::new());
            let value = host.interpolate_for_function(value, &mut run)?;
            Ok(Searched { value: Some(value), references: run.references.unwrap_or_default() })
        })
    }

    /// Lists the references in the paths of the last lookup whose values are [`UNKNOWN`], such as `facts.os.name`.
    pub fn unknown_variables(&mut self) -> impl Iterator<Item = (&str, &Value)> {
        self.providers.unknown.get_mut().iter().map(|(name, value)| (name.as_str(), value))
    }

    /// Lists the variables in those paths that code can set, with their values.
    pub fn variables(&mut self) -> impl Iterator<Item = (&str, Option<&Value>)> {
        let readings = self.providers.variables.get_mut().iter().flatten();
        readings.map(|(name, value)| (name.as_str(), value.as_ref()))
    }

    /// Ends the session, and lists the paths of the data files that a built-in backend has read for it.
    pub fn into_read_paths(self) -> BTreeSet<String> {
        self.providers.read_paths.into_inner()
    }

    fn with_host<T>(
        &mut self,
        tree: &Tree,
        scope: &dyn Scope,
        run: impl FnOnce(&Host<'_>) -> T,
    ) -> T {
        self.shortcut.take();
        let variables = self.providers.variables.get_mut();
        let is_same = |(name, value): &(String, _)| crate::scope::read(scope, name, &[]) == *value;
        if !variables.as_ref().is_some_and(|variables| variables.iter().all(is_same)) {
            let read_paths = mem::take(&mut self.providers.read_paths);
            self.providers = Providers::default();
            self.providers.read_paths = read_paths;
            *self.providers.variables.get_mut() = Some(Vec::new());
        }
        let mut host = Host::new(tree, scope, tree.dialect());
        host.is_in_session = true;
        self.swap_with(&mut host);
        let result = run(&host);
        self.swap_with(&mut host);
        result
    }

    fn swap_with(&mut self, host: &mut Host<'_>) {
        mem::swap(&mut self.providers, &mut host.providers);
        mem::swap(&mut self.options, host.options.get_mut());
    }
}

fn search<'q>(
    host: &Host<'_>,
    key: &str,
    merge: Option<&'q Value>,
    mut run: Invocation<'q>,
) -> Result<Searched, Diagnostics> {
    run.references = Some(Vec::new());
    let query = Query { merge, ..Query::default() };
    let answer = host.run_query(&[KeyArg::Text(key)], &query, &mut run)?;
    let references = run.references.unwrap_or_default();
    Ok(Searched { value: answer.map(|answer| answer.value), references })
}
