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
use strata_lookup::{Dialect, Explanation, Facts, LookupKey, Query, Terms, UnknownLevel};
use strata_value::{Origin, Value};

use crate::diff::Diff;
use crate::model::marks::has_leaf;
use crate::model::spreadsheet::is_unknown;
use crate::model::{
    About, Cause, Doubt, Error, HostId, Location, Row, Sample, SecretInputs, State, host_name,
};
use crate::secrets::{PublishingFilter, place_of};
use crate::test::catalog::TestedCatalogs;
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

    /// Names what the hosts have besides their keys, if they have anything.
    fn contents(&self) -> Option<&'static str> {
        self.about().contents
    }

    /// Does the work that all catalogs share, and returns a function that evaluates a host for the tests of its resources.
    fn tested_catalogs(&self) -> TestedCatalogs<'_>;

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

    /// Whether the hosts are made up, because the site has no facts.
    fn has_samples(&self) -> bool {
        false
    }

    /// The rules for its dotted keys.
    fn dialect(&self) -> Dialect {
        Dialect::Hiera
    }

    /// Lists the names of the facts below a path, for any host.
    fn fact_names(&self, path: &[&str]) -> BTreeSet<&'static str> {
        crate::model::select::fact_names(self.hosts(), path)
    }

    /// The environment that a host is in.
    fn host_environment(&self, host: HostId) -> Option<&str> {
        self.hosts()[host as usize].environment.as_deref()
    }

    /// Resolves an origin in a host's result.
    fn locate(&self, host: HostId, origin: Origin) -> Option<Location> {
        Location::at(origin.address()?, self.sources(host))
    }

    /// Says what limits the answers about some keys.
    fn caveats(&self, _keys: &[LookupKey]) -> Caveats<'_> {
        Caveats::default()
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

    /// Lists the reasons why the real hosts of some rows may get something else. `has_own_merge` says that the user chose the merge.
    fn notes_on_rows(
        &self,
        _key: &LookupKey,
        _rows: &[Row],
        _has_own_merge: bool,
    ) -> Vec<Diagnostic> {
        Vec::new()
    }
}

/// What limits the answers of a fleet.
#[derive(Default)]
pub struct Caveats<'f> {
    /// Warns of the modules that may have data for the keys, but are not installed.
    pub missing_modules: Option<Diagnostic>,
    /// The data files whose keys are unknown.
    pub files_without_keys: Vec<&'f str>,
    /// The options that would let Strata go past the levels that it cannot read.
    pub level_flags: BTreeSet<String>,
    /// Whether the site is a module for others to use, which has no hosts of its own.
    pub is_of_module: bool,
}

/// Says how to go on when the results of some fleets are unknown.
pub fn note_of_unknown(message: String, fleets: &[&dyn AnyFleet]) -> Diagnostic {
    let note = Diagnostic::info(UnknownLevel::CODE, message);
    if fleets.iter().any(|fleet| fleet.about().has_placeholders) {
        return note.hint("`--node NAME` says why");
    }
    let flags: BTreeSet<_> =
        fleets.iter().flat_map(|fleet| fleet.caveats(&[]).level_flags).collect();
    if flags.is_empty() {
        return note
            .note("a merge or `convert_to` needs a private key or a type alias")
            .hint("look up the key for one host with `strata lookup`");
    }
    note.note("Strata cannot run the function of a level")
        .hint(format!("to treat it as empty, pass `{}`", Vec::from_iter(flags).join(" ")))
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
        if self.has_samples() { Sample::NOUN } else { self.plain_noun() }
    }

    /// Like `noun`, but a sample is simply a host.
    pub fn plain_noun(&self) -> &'static str {
        self.about().noun
    }

    /// Whether the names of the hosts leave out their environments, so that a list should show those.
    pub fn shows_environments(&self) -> bool {
        self.about().has_facts
    }

    /// Whether a value has a placeholder for something that only a plan can tell.
    pub(crate) fn has_placeholder_in(&self, value: &Value) -> bool {
        self.about().has_placeholders && has_leaf(value, &is_unknown)
    }

    /// Whether some host has the root of a key.
    pub fn has_root_of(&self, key: &LookupKey) -> bool {
        let root = self.own_key(&self.meant_key(key)).root();
        if self.keys().contains(&*root.to_string()) {
            return true;
        }
        // A value that only a plan can tell is not among the keys, so look for the doubt that stands for it.
        let is_computed = |host| {
            let doubts = self.ask_as_code_does(key).doubts(host);
            doubts.iter().any(|doubt| matches!(doubt.cause, Cause::Computed))
        };
        self.about().has_placeholders && (0..self.hosts().len() as HostId).any(is_computed)
    }

    /// Lists the files that were read.
    pub fn source_maps(&self) -> Vec<&SourceMap> {
        let mut all = vec![self.sources(0)];
        for host in 1..self.hosts().len() as HostId {
            let sources = self.sources(host);
            if !all.iter().any(|known| std::ptr::eq(*known, sources)) {
                all.push(sources);
            }
        }
        all
    }

    /// Names what is unknown, and may give a host another value for a key.
    pub fn depends_on(
        &self,
        host: HostId,
        key: &LookupKey,
        merge: Option<&Value>,
    ) -> BTreeSet<String> {
        self.ask(key, merge.into()).map_or_default(|asked| Doubt::subjects(&asked.doubts(host)))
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

    /// Hides in a diff the values that are secrets in this fleet. An earlier revision may have them in plain text.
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
