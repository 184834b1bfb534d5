//! [`AnyFleet`]: the questions that every kind of site answers.

pub mod asked;
pub mod code;
pub mod file;
pub mod listing;
mod paths;
mod rows;
pub mod variable;

use std::any::Any;
use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_lookup::{Dialect, Explanation, Facts, LookupKey, Query, Terms};
use strata_value::{Origin, Value};

use crate::diff::Diff;
use crate::layers::Variant;
use crate::model::{
    About, Error, HostId, Location, Row, SecretInputs, State, WrittenFile, host_name,
};
use crate::secrets::{PublishingFilter, place_of};
use crate::test::catalog::TestedCatalog;
use crate::{AnyFile, LevelOfHost};
use asked::{Asked, Merging};
use code::{Call, Parameter};
use variable::{Source, Variable};

/// The hosts of any kind of site, and what they get.
///
/// Rows, tests and the explorer are written once, on top of this. All results have their secrets marked.
pub trait AnyFleet: Any + Send + Sync {
    /// Describes the kind of its site.
    fn about(&self) -> &'static About;

    /// The hosts. A [`HostId`] is a position in this list.
    fn hosts(&self) -> &[Facts];

    /// The files that the origins in a host's results refer to.
    fn sources(&self, host: HostId) -> &SourceMap;

    /// Lists the root keys that some host has.
    fn keys(&self) -> BTreeSet<&str>;

    /// Lists the root keys of a host, in alphabetical order.
    fn keys_of(&self, host: HostId) -> Vec<&LookupKey>;

    /// Whether a key's whole value is a secret. Other keys may still have secrets inside their values.
    fn is_secret(&self, key: &LookupKey) -> bool;

    /// Prepares the lookups of one key.
    fn ask<'f>(
        &'f self,
        key: &LookupKey,
        merging: Merging<'f>,
    ) -> Result<Box<dyn Asked + 'f>, Diagnostics>;

    /// Explains a host's value.
    fn explain(&self, host: HostId, key: &LookupKey, query: &Query<'_>) -> Explanation;

    /// Finds the entry of a root key whose value starts at `origin`. Returns the line of the key, and the value as written.
    fn written(&self, host: HostId, key: &str, origin: Origin)
    -> Option<(Location, Option<Value>)>;

    /// Returns the error that makes all of a host's lookups fail.
    fn failure(&self, host: HostId) -> Option<Arc<Error>>;

    /// Lists a host's levels, highest first.
    fn levels(&self, host: HostId) -> Vec<LevelOfHost<'_>>;

    /// Lists the variables that choose the levels of some host, such as `facts.os.family`.
    fn variables(&self) -> Vec<&str>;

    /// Returns the value of one of [`Self::variables`] for a host.
    fn variable(&self, host: HostId, name: &str) -> Option<Value>;

    /// Lists the data files that some level can name, whether or not a host reads them.
    fn files(&self) -> BTreeSet<&str>;

    /// Finds one of [`Self::files`].
    fn file(&self, path: &str) -> Option<Box<dyn AnyFile + '_>>;

    /// Lists where a root key is written, in the data that some host reads.
    fn definitions(&self, key: &str) -> Vec<Location>;

    /// Lists the lines that read some root keys, if the kind can tell.
    fn readers_of<'k>(&self, _keys: &[&'k str]) -> Vec<(&'k str, Location)> {
        Vec::new()
    }

    /// Whether hosts have resources besides their keys.
    fn has_catalogs(&self) -> bool;

    /// Evaluates a host for the tests of its resources.
    fn tested_catalog(&self, host: HostId) -> Result<Box<dyn TestedCatalog + '_>, Diagnostics>;

    /// Lists the files that were read.
    fn source_maps(&self) -> Vec<&SourceMap>;

    /// Names what is unknown, and may give a host another value for a key.
    fn depends_on(&self, host: HostId, key: &LookupKey, merge: Option<&Value>) -> BTreeSet<String>;

    /// Shows a filter all values, so that it learns which are secrets.
    fn add_secrets(&self, filter: &mut PublishingFilter);

    /// Lists the [variables](Self::variables) that choose files, as one host has them.
    fn variables_of(&self, host: HostId) -> Vec<Variable> {
        let fact = |name: &str| Variable {
            name: name.to_owned(),
            value: self.variable(host, name),
            source: Source::Host,
        };
        self.variables().into_iter().map(fact).collect()
    }

    /// Finds the parameter of a class that takes its value from a key.
    fn parameter(&self, _host: HostId, _key: &str) -> Option<Parameter> {
        None
    }

    /// Finds the call in the code that chooses how a key is merged.
    fn merging_call(&self, _key: &LookupKey) -> Option<Call> {
        None
    }

    /// Does the work that all catalogs share, before threads ask for them.
    fn prepare_catalogs(&self) {}

    /// Whether the hosts are made up, because the site has no facts.
    fn has_samples(&self) -> bool {
        false
    }

    /// The rules for its dotted keys.
    fn dialect(&self) -> Dialect {
        Dialect::Hiera
    }

    /// Returns a key as the files have it. For stacks, `var.size` is `size`.
    fn own_key(&self, key: &LookupKey) -> LookupKey {
        key.clone()
    }

    /// Lists the names of the facts below a path, for any host.
    fn fact_names(&self, path: &[&str]) -> BTreeSet<&'static str> {
        crate::model::select::fact_names(self.hosts(), path)
    }

    /// The environment of the files that a host reads, if they are in one.
    fn environment(&self, _host: HostId) -> Option<&str> {
        None
    }

    /// The environment that a host is in.
    fn host_environment(&self, host: HostId) -> Option<&str> {
        self.hosts()[host as usize].environment.as_deref()
    }

    /// Resolves an origin in a host's result.
    fn locate(&self, host: HostId, origin: Origin) -> Option<Location> {
        Location::at(origin.address()?, self.sources(host))
    }

    /// Whether a host has a value for a key, but only a run can tell it.
    fn is_unknown_in_code(&self, _host: HostId, _key: &LookupKey) -> bool {
        false
    }

    /// Names what may give a host another value at a path. Returns `None` if a doubt always concerns a whole key.
    fn doubts_at(&self, _host: HostId, _path: &str) -> Option<BTreeSet<String>> {
        None
    }

    /// Says why a host may get another value than its state has.
    fn reasons_for_doubt(&self, _host: HostId, _key: &LookupKey) -> Diagnostics {
        Diagnostics::new()
    }

    /// Whether a part of a value only stands for what a run will give.
    fn has_placeholder(&self, _value: &Value) -> bool {
        false
    }

    /// Lists the values of a key that differs between the plays and roles of a host. Any other key has none.
    fn variants(&self, _host: HostId, _key: &LookupKey) -> Vec<Variant> {
        Vec::new()
    }

    /// Renders the files of a host, if the kind has those instead of a catalog.
    fn written_files(&self, _host: HostId) -> Option<Vec<WrittenFile>> {
        None
    }

    /// Warns of the modules that may have data for some keys, but are not installed.
    fn missing_modules_warning(&self, _keys: &[LookupKey]) -> Option<Diagnostic> {
        None
    }

    /// Returns an error for the data that lookups of some hosts must go past. Without a `key`, it is about all keys.
    fn unread_levels(
        &self,
        _hosts: &[HostId],
        _key: Option<&LookupKey>,
        _query: &Query<'_>,
    ) -> Diagnostics {
        Diagnostics::new()
    }

    /// Lists the reasons why the real hosts of some rows may get something else.
    fn notes_on_rows(
        &self,
        _key: &LookupKey,
        _rows: &[Row],
        _has_own_merge: bool,
    ) -> Vec<Diagnostic> {
        Vec::new()
    }

    /// Lists the data files whose keys are unknown.
    fn files_without_keys(&self) -> Vec<&str> {
        Vec::new()
    }

    /// Lists the options that would let Strata go past the levels that it cannot read.
    fn unknown_level_flags(&self) -> BTreeSet<String> {
        BTreeSet::new()
    }

    /// Whether the site is a module for others to use, which has no hosts of its own.
    fn is_of_module(&self) -> bool {
        false
    }

    /// Whether a level or a token may read a variable that code takes from the data.
    fn has_variables_from_data(&self) -> bool {
        false
    }
}

impl dyn AnyFleet {
    /// Returns the fleet itself, if it has this type. That reaches what only one kind has, such as Puppet code.
    pub fn downcast<F: AnyFleet>(&self) -> Option<&F> {
        (self as &dyn Any).downcast_ref()
    }

    /// The words for its explanations.
    pub fn terms(&self) -> Terms {
        self.about().terms
    }

    /// What to call one of the hosts.
    pub fn noun(&self) -> &'static str {
        if self.has_samples() { crate::model::host_noun(true, false) } else { self.plain_noun() }
    }

    /// Like `noun`, but a sample is simply a host.
    pub fn plain_noun(&self) -> &'static str {
        self.about().noun
    }

    /// Whether some host has the root of a key.
    pub fn has_root_of(&self, key: &LookupKey) -> bool {
        let root = self.own_key(&self.meant_key(key)).root();
        let mut hosts = 0..self.hosts().len() as HostId;
        self.keys().contains(&*root.to_string())
            || hosts.any(|host| self.is_unknown_in_code(host, key))
    }

    /// Lists the [names](host_name) of the hosts.
    pub fn names(&self) -> Vec<&str> {
        self.hosts().iter().map(host_name).collect()
    }

    /// Looks up a key for one host, and returns the result with its locations.
    ///
    /// `merge` is that of a [`Query`]. Only an invalid `merge` is an error.
    pub fn lookup(
        &self,
        host: HostId,
        key: &LookupKey,
        merge: Option<&Value>,
    ) -> Result<(State, Vec<Location>), Diagnostics> {
        let state = self.ask(key, merge.into())?.state(host);
        let locations = state.locations(self.sources(host));
        Ok((state, locations))
    }

    /// Hides today's secrets in a diff of earlier revisions, which may have them in plain text.
    pub fn hide_secrets_in(&self, diff: &mut Diff) {
        diff.hide(|key| self.is_secret(&LookupKey::root_only(key)));
        let changes = diff.groups.iter().chain(&diff.no_effect).flat_map(|group| &group.changes);
        let keys: BTreeSet<_> = changes.map(|change| change.edit.key.clone()).collect();
        let mut encrypted = SecretInputs::default();
        for key in &keys {
            let asked = self.ask_as_code_does(&LookupKey::root_only(key));
            for hosts in asked.groups() {
                let state = asked.state(hosts[0]);
                for (path, leaf) in state.value().into_iter().flat_map(Value::leaves) {
                    if leaf.contains_marks() {
                        encrypted.places.insert(place_of(key, &path));
                    }
                }
            }
        }
        encrypted.hide_in(diff);
    }

    /// Asks with the merge that a host's code would use.
    pub(crate) fn ask_as_code_does(&self, key: &LookupKey) -> Box<dyn Asked + '_> {
        self.ask(key, Merging::OfCode).expect("only a given merge can be invalid")
    }
}
