//! [`AnyFleet`]: the questions that every kind of site answers.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap};
use strata_hiera::{Dialect, Explanation, Facts, Layer, LookupKey, Query, Terms};
use strata_value::{Origin, Value};

use super::Line;
use super::listing::{Contents, line_in};
use super::project::LayeredFleet;
use super::puppet::{Call, Fate, Fleet, Parameter};
use crate::model::diff::Diff;
use crate::model::{About, Error, HostId, Location, SecretInputs, State, host_name};
use crate::secrets::{PublishingFilter, place_of};
pub(crate) use sealed::{Asked, FleetKind, Merging};

/// The hosts of any kind of site, and what they get.
///
/// Rows, tests and the explorer are written once, on top of this. All results have their secrets marked.
/// Only this crate can implement it.
pub trait AnyFleet: Send + Sync {
    #[doc(hidden)]
    fn kind(&self) -> FleetKind<'_>;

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
    #[doc(hidden)]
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

    /// Compares the wanted root keys of two hosts. The result has one host, whose id is 0.
    fn compare_hosts(&self, hosts: [HostId; 2], is_wanted: &dyn Fn(&str) -> bool) -> Diff;
}

/// A data file of any kind of site.
pub trait AnyFile: Sync {
    /// The path, as in a [`Location`].
    fn path(&self) -> &str;

    /// The level that names the file.
    fn level(&self) -> LevelName<'_>;

    /// Lists the hosts that read the file, in ascending order.
    fn readers(&self) -> Vec<HostId>;

    /// Whether it is the lowest level of hosts that have other files, such as the base of plain settings.
    #[doc(hidden)]
    fn is_base(&self) -> bool {
        false
    }

    /// Returns the errors and warnings of reading the file.
    fn messages(&self) -> Report;

    /// Lists the root keys, each with its line. A document can have a key in several sections.
    fn keys(&self) -> Vec<(&'static str, usize)>;

    /// Counts the hosts for which one of [`Self::keys`] wins, is merged, or loses.
    fn fate(&self, key: &str, line: usize) -> Fate;

    /// Returns the file's lines without its secrets.
    fn listing(&self) -> Vec<Line>;

    /// Returns the last line of the value of one of [`Self::keys`], given the line of the key.
    #[doc(hidden)]
    fn last_line(&self, line: usize) -> usize;

    /// `None` if the file cannot be read.
    #[doc(hidden)]
    fn contents(&self) -> Option<Contents<'_>>;
}

impl dyn AnyFile + '_ {
    /// Returns the lines that decide one of the [keys](AnyFile::keys), given its line: its own, and those
    /// that it takes from anchors.
    pub fn lines_of(&self, line: usize) -> Vec<RangeInclusive<usize>> {
        let own = line..=self.last_line(line);
        let Some(Contents { text, values }) = self.contents() else { return vec![own] };
        let mut others = BTreeSet::new();
        for root in values.iter().filter(|root| root.line == line) {
            others.extend(root.value.leaves().filter_map(|(_, leaf)| line_in(text, leaf.origin())));
        }
        let mut all = vec![own.clone()];
        for other in others.into_iter().filter(|other| !own.contains(other)) {
            match all.last_mut() {
                Some(last) if *last.end() + 1 == other => *last = *last.start()..=other,
                _ => all.push(other..=other),
            }
        }
        all
    }
}

/// What to call a level.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub struct LevelName<'f> {
    /// Its name, or its path as written if it has none.
    pub name: &'f str,
    /// Hiera's layer. All other levels count as those of the environment.
    pub layer: &'f Layer,
    /// The function that reads it, such as `yaml_data`.
    pub function: &'f str,
    /// Whether Strata can run that function.
    pub is_known: bool,
}

/// A level, resolved for one host.
#[non_exhaustive]
pub struct LevelOfHost<'f> {
    /// The level.
    pub level: LevelName<'f>,
    /// What it searches, highest first.
    pub places: Vec<Place>,
    /// Whether it has further places, whose variables the host does not know.
    pub is_open: bool,
}

/// A file, or a section of a document.
#[non_exhaustive]
pub struct Place {
    /// The path or the name.
    pub name: String,
    /// The path of the file that has it. `None` if it does not exist.
    pub file: Option<String>,
    /// The number of its root keys.
    pub keys: usize,
}

impl dyn AnyFleet + '_ {
    /// Calls the function for its kind, which can use what only that kind has, such as Puppet code.
    pub fn by_kind<'f, T>(
        &'f self,
        of_hiera: impl FnOnce(&'f Fleet) -> T,
        of_layers: impl FnOnce(&'f LayeredFleet) -> T,
    ) -> T {
        match self.kind() {
            FleetKind::Hiera(fleet) => of_hiera(fleet),
            FleetKind::Layered(fleet) => of_layers(fleet),
        }
    }

    /// The fleet itself, if it is that of a Hiera tree.
    pub fn hiera(&self) -> Option<&Fleet> {
        self.by_kind(Some, |_| None)
    }

    /// The fleet itself, if it is that of a layered project or a document.
    pub fn layered(&self) -> Option<&LayeredFleet> {
        self.by_kind(|_| None, Some)
    }

    /// The words for its explanations.
    pub fn terms(&self) -> Terms {
        self.about().terms
    }

    /// Whether the hosts are [samples](crate::samples).
    pub fn has_samples(&self) -> bool {
        self.hiera().is_some_and(Fleet::has_samples)
    }

    /// Whether the hosts are the stacks of a Terraform repository.
    pub fn has_stacks(&self) -> bool {
        self.about().has_plans
    }

    /// What to call one of the hosts.
    pub fn noun(&self) -> &'static str {
        if self.has_samples() { crate::model::host_noun(true, false) } else { self.plain_noun() }
    }

    /// Like `noun`, but a sample is simply a host.
    pub fn plain_noun(&self) -> &'static str {
        self.about().noun
    }

    /// Whether the files of the site define its hosts, as they do stacks and environments. Such hosts have no real facts.
    pub fn has_own_hosts(&self) -> bool {
        !self.about().has_facts
    }

    /// Whether hosts have resources besides their keys.
    pub fn has_catalogs(&self) -> bool {
        self.by_kind(Fleet::has_catalogs, LayeredFleet::has_catalogs)
    }

    /// The rules for its dotted keys.
    pub fn dialect(&self) -> Dialect {
        self.hiera().map_or(Dialect::Hiera, |fleet| fleet.tree(0).dialect())
    }

    /// Whether some host has the root of a key.
    pub fn has_root_of(&self, key: &LookupKey) -> bool {
        let root = self.own_key(&self.meant_key(key)).root();
        self.keys().contains(&*root.to_string())
    }

    /// Returns a key as the files have it. For stacks, `var.size` is `size`.
    pub fn own_key(&self, key: &LookupKey) -> LookupKey {
        self.layered().map_or_else(|| key.clone(), |fleet| fleet.own_key(key).into_owned())
    }

    /// See [`Fleet::parameter`]. Other kinds have no classes.
    pub fn parameter(&self, host: HostId, key: &str) -> Option<Parameter> {
        self.hiera()?.parameter(host, key)
    }

    /// See [`Fleet::merging_call`].
    pub fn merging_call(&self, key: &LookupKey) -> Option<Call> {
        self.hiera()?.merging_call(key)
    }

    /// Warns of the modules that may have data for some keys, but are not installed.
    pub fn missing_modules_warning(&self, keys: &[LookupKey]) -> Option<Diagnostic> {
        super::puppet::missing_modules_warning(&self.hiera()?.missing_modules(keys))
    }

    /// See [`Fleet::unknown_level_flags`].
    pub fn unknown_level_flags(&self) -> BTreeSet<String> {
        self.hiera().map(Fleet::unknown_level_flags).unwrap_or_default()
    }

    /// See [`Fleet::is_of_module`].
    pub fn is_of_module(&self) -> bool {
        self.hiera().is_some_and(Fleet::is_of_module)
    }

    /// Lists the files that were read.
    pub fn source_maps(&self) -> Vec<&SourceMap> {
        match self.kind() {
            FleetKind::Hiera(fleet) => fleet.trees().map(|tree| &**tree.sources()).collect(),
            FleetKind::Layered(fleet) => vec![fleet.source_map()],
        }
    }

    /// See [`Fleet::fact_names`].
    pub fn fact_names(&self, path: &[&str]) -> BTreeSet<&'static str> {
        self.by_kind(
            |it| it.fact_names(path),
            |it| crate::model::select::fact_names(it.hosts(), path),
        )
    }

    /// Lists the [names](host_name) of the hosts.
    pub fn names(&self) -> Vec<&str> {
        self.hosts().iter().map(host_name).collect()
    }

    /// The environment of a host's tree, if that has one.
    pub fn environment(&self, host: HostId) -> Option<&str> {
        self.hiera()?.tree(host).environment()
    }

    /// The environment of a host's tree, or else its own. Only Puppet has a default.
    pub fn host_environment(&self, host: HostId) -> Option<&str> {
        let own = self.hosts()[host as usize].environment.as_deref();
        let default = self.hiera().map(|_| crate::model::DEFAULT_ENVIRONMENT);
        self.environment(host).or(own).or(default)
    }

    /// Resolves an origin in a host's result.
    pub fn locate(&self, host: HostId, origin: Origin) -> Option<Location> {
        match self.hiera() {
            Some(fleet) => fleet.locate(host, origin),
            None => Location::at(origin.address()?, self.sources(host)),
        }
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

    /// Names what is unknown, and may give a host another value for a key.
    pub fn depends_on(
        &self,
        host: HostId,
        key: &LookupKey,
        merge: Option<&Value>,
    ) -> BTreeSet<String> {
        self.by_kind(
            |fleet| fleet.depends_on(host, key, merge),
            |fleet| fleet.causes_of_doubts(host, key),
        )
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

/// Other crates cannot name these, and so cannot implement [`AnyFleet`].
mod sealed {
    use std::borrow::Cow;
    use std::collections::BTreeSet;

    use strata_value::Value;

    use crate::kinds::project::LayeredFleet;
    use crate::kinds::puppet::Fleet;
    use crate::model::hosts::Column;
    use crate::model::{HostId, State};

    #[derive(Clone, Copy)]
    pub enum FleetKind<'f> {
        Hiera(&'f Fleet),
        Layered(&'f LayeredFleet),
    }

    /// Who decides how a key is merged.
    #[derive(Clone, Copy)]
    pub enum Merging<'v> {
        /// `lookup_options`, the manifest or the document.
        OfData,
        /// The Puppet code that reads the key, and else the data.
        OfCode,
        /// The question.
        Given(&'v Value),
    }

    impl<'v> From<Option<&'v Value>> for Merging<'v> {
        fn from(merge: Option<&'v Value>) -> Self {
            merge.map_or(Self::OfData, Self::Given)
        }
    }

    /// One key of a fleet. The methods with a default are for samples.
    pub trait Asked {
        /// Divides all hosts into groups that get the same state for the same reasons.
        fn groups(&self) -> Vec<Vec<HostId>>;

        /// Looks up the key, and marks its secrets.
        fn state(&self, host: HostId) -> State;

        /// Whether the key's whole value is a secret.
        fn is_secret(&self) -> bool;

        /// Gives each host the number of its group.
        fn column(&self) -> Column {
            let groups = self.groups();
            let mut column = vec![0; groups.iter().map(Vec::len).sum()];
            for (number, group) in (0..).zip(groups) {
                for host in group {
                    column[host as usize] = number;
                }
            }
            column.into()
        }

        /// Lists the unknown variables that may give a host another result.
        fn doubts(&self, _: HostId) -> BTreeSet<Cow<'_, str>> {
            BTreeSet::new()
        }

        /// Whether a host that fits a sample may get another result.
        fn is_in_doubt(&self, _: HostId) -> bool {
            false
        }

        /// Like [`Self::state`], but unknown if it may be that no host that fits a sample gets this result.
        fn state_to_judge(&self, host: HostId) -> State {
            self.state(host)
        }
    }
}

impl PublishingFilter<'_> {
    /// Collects all that one side of a diff hides: its values, and what its code computes from them.
    pub fn add_side(&mut self, fleet: &dyn AnyFleet, diff: &Diff) {
        self.add_any_fleet(fleet);
        match fleet.kind() {
            FleetKind::Hiera(fleet) => self.add_contents(fleet, diff),
            FleetKind::Layered(fleet) => self.add_catalogs_of_layers(fleet, diff),
        }
    }

    /// Like [`Self::add_fleet`], for any kind of site.
    pub fn add_any_fleet(&mut self, fleet: &dyn AnyFleet) {
        match fleet.kind() {
            FleetKind::Hiera(fleet) => self.add_fleet(fleet),
            FleetKind::Layered(fleet) => self.add_layers(fleet),
        }
    }
}
