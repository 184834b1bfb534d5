//! One key, prepared to be looked up for many hosts.

use std::borrow::Cow;
use std::iter::once;
use std::sync::OnceLock;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_hiera::index::{OptionsEntry, Outcome, merge_strategy};
use strata_hiera::{Host, Kind, LookupKey, Query, UnknownLevel, code};
use strata_merge::Strategy;
use strata_puppet::Merge as Asked;
use strata_value::{Key, Value};

use super::{Fleet, Location, Part, State, with_secrets_marked};
use crate::hierarchy::Failure;
use crate::hosts::{Column, HostId};
use crate::keys::{IndexedKey, Inputs, Link};

/// A merge that overrides `lookup_options`, as written and as parsed.
pub(crate) struct Merge<'a>(&'a Value, Strategy);

/// A key in one tree. Hosts are those of the part's site.
pub(crate) struct Question<'f> {
    pub part: &'f Part,
    key: LookupKey,
    merge: Option<&'f Merge<'f>>,
    /// The root key, and then every key that it may refer to.
    pub keys: Vec<Cow<'f, IndexedKey>>,
    pub inputs: Inputs<'f>,
    /// The broken layers that one of `keys` is searched in.
    pub failures: Vec<&'f Failure>,
    is_secret: OnceLock<bool>,
}

/// A key in all trees. Hosts are those of the fleet.
pub(crate) struct FleetQuestion<'f> {
    fleet: &'f Fleet,
    parts: Vec<Question<'f>>,
}

impl<'a> Merge<'a> {
    pub(crate) fn new(written: &'a Value) -> Result<Self, Diagnostics> {
        Ok(Self(written, merge_strategy(written)?))
    }
}

impl<'f> Question<'f> {
    pub(crate) fn new(part: &'f Part, key: &LookupKey, merge: Option<&'f Merge<'f>>) -> Self {
        let site = &part.site;
        let own = site.key(key.root());
        let inputs = site.inputs(&own);
        let keys: Vec<_> =
            once(own).chain(inputs.references.iter().map(|it| site.key(*it))).collect();
        let failures = site.hierarchy.failures.iter();
        let failures = failures.filter(|it| keys.iter().any(|key| it.affects(&key.name))).collect();
        Self { part, key: key.clone(), merge, keys, inputs, failures, is_secret: OnceLock::new() }
    }

    pub(crate) fn sources(&self) -> &SourceMap {
        self.part.site.sources()
    }

    /// Hosts that are in the same of these sets, and agree on the variables, get the same state.
    pub(crate) fn sets(&self) -> impl Iterator<Item = &[HostId]> {
        let readers =
            self.inputs.sources.iter().map(|id| &*self.part.site.hierarchy.source(*id).hosts);
        readers.chain(self.failures.iter().map(|failure| &*failure.hosts))
    }

    pub(crate) fn variants(&self, hosts: &[HostId]) -> Vec<Vec<HostId>> {
        self.part.site.hosts.by_variables(hosts, &self.inputs.variables)
    }

    /// Returns the error of a broken layer that the key itself is searched in.
    pub(crate) fn failure(&self, host: HostId) -> Option<&Failure> {
        self.failures.iter().copied().find(|it| it.breaks(&self.key) && it.has(host))
    }

    /// Looks up the key. Some secrets in the result are not marked yet.
    pub(crate) fn resolve(&self, host: HostId) -> State {
        self.search(host).map(|value| self.part.with_copies_marked(value))
    }

    fn search(&self, host: HostId) -> State {
        let site = &self.part.site;
        if let Some(failure) = self.failure(host) {
            return State::failed(&failure.errors, self.sources());
        }
        if self.failures.iter().any(|failure| failure.has(host)) {
            return self.look_up(host);
        }
        let strategy = self.merge.map(|merge| &merge.1);
        let found = site.tree.resolve(&self.key, strategy, &site.hosts[host], &site.view(host));
        match found.outcome {
            Outcome::Value(value) if !found.is_partial => State::Value(value),
            Outcome::Missing if !found.is_partial => State::Missing,
            Outcome::Failed(errors) => State::failed(&errors, self.sources()),
            _ if self.options().any(OptionsEntry::is_computed) => self.look_up(host),
            _ => State::Unknown,
        }
    }

    /// Whether the key is `Sensitive` for any host, or may get an unmarked secret from a token.
    pub(crate) fn is_secret(&self) -> bool {
        *self.is_secret.get_or_init(|| {
            self.part.is_sensitive(&self.keys[0])
                || self.keys[1..].iter().any(|key| self.part.leaks_into_tokens(key))
        })
    }

    /// Whether code asks for a merge of the key that its `lookup_options` do not give every host.
    pub(crate) fn is_merged_by_code(&self) -> bool {
        let key = &self.keys[0];
        let is_in_options = |asked: &Value| {
            let readers = |link: &Link| self.part.site.hierarchy.source(link.source).hosts.len();
            let is_asked = |link: &Link| {
                let options =
                    self.part.site.options_entry(*link).and_then(|it| it.written().value.as_map());
                options.and_then(|it| it.get("merge".into())) == Some(asked)
            };
            key.options.iter().all(is_asked)
                && key.options.iter().any(|it| readers(it) == self.part.ids.len())
        };
        key.values.len() > 1
            && self.part.code().lookups(key.name.as_str()).iter().any(|(call, _)| {
                match &call.merge {
                    Asked::Unspecified => false,
                    Asked::Literal(asked)
                        if asked.as_str() == Some("first") && key.options.is_empty() =>
                    {
                        false
                    }
                    Asked::Literal(asked) => !is_in_options(asked),
                    _ => true,
                }
            })
    }

    /// Lists the missing modules of the key, and of the keys in its tokens.
    pub(crate) fn missing_modules(&self) -> impl Iterator<Item = &String> {
        self.keys.iter().filter_map(|key| {
            let module = key.name.module()?;
            self.part.missing_modules().get(module)
        })
    }

    /// Lists the keys in tokens that `lookup_options` convert to `Sensitive`.
    pub(crate) fn converted_references(&self) -> impl Iterator<Item = Key> {
        self.keys[1..].iter().filter(|key| self.part.is_converted(key)).map(|key| key.name.root())
    }

    fn options(&self) -> impl Iterator<Item = &OptionsEntry> {
        let links = self.keys.iter().flat_map(|key| &key.options);
        links.filter_map(|link| self.part.site.options_entry(*link))
    }

    /// Runs the host's own lookup. It is slow, but handles what the index cannot.
    fn look_up(&self, host: HostId) -> State {
        // The last two may succeed with the plaintext of a secret, or with a type alias.
        let undecided = [UnknownLevel::CODE, code(Kind::Convert), "merge-order"];
        let site = &self.part.site;
        let query = Query { merge: self.merge.map(|merge| merge.0), ..Query::default() };
        let host = Host::new(&site.tree, &site.hosts[host], site.tree.dialect());
        match host
            .query_key(&self.key, &query)
            .map_err(strata_diagnostics::Report::into_diagnostics)
        {
            Ok(found) => found.map_or(State::Missing, |answer| State::Value(answer.value)),
            Err(errors) if errors.iter().any(|it| undecided.contains(&it.code)) => State::Unknown,
            Err(errors) => State::failed(&errors, self.sources()),
        }
    }
}

impl<'f> FleetQuestion<'f> {
    pub(crate) fn new(fleet: &'f Fleet, key: &LookupKey, merge: Option<&'f Merge<'f>>) -> Self {
        Self { fleet, parts: fleet.parts.iter().map(|it| Question::new(it, key, merge)).collect() }
    }

    /// Divides all hosts into groups that get the same state for the same reasons.
    pub(crate) fn groups(&self) -> Vec<Vec<HostId>> {
        let mut groups = Vec::new();
        for question in &self.parts {
            for cohort in question.part.site.hosts.by_sets(question.sets()) {
                groups
                    .extend(question.variants(&cohort).iter().map(|it| question.part.in_fleet(it)));
            }
        }
        groups
    }

    pub(crate) fn groups_among(&self, is_wanted: impl Fn(HostId) -> bool) -> Vec<Vec<HostId>> {
        let mut groups = self.groups();
        groups.retain_mut(|hosts| {
            hosts.retain(|host| is_wanted(*host));
            !hosts.is_empty()
        });
        groups
    }

    /// Gives each host the number of its group.
    pub(crate) fn column(&self) -> Column {
        let mut column = vec![0; self.fleet.facts.len()];
        for (number, group) in (0..).zip(self.groups()) {
            for host in group {
                column[host as usize] = number;
            }
        }
        column.into()
    }

    /// Looks up the key, and marks its secrets.
    pub(crate) fn state(&self, host: HostId) -> State {
        let (part, local) = self.fleet.places[host as usize];
        self.parts[part].resolve(local).map(|value| with_secrets_marked(value, self.is_secret()))
    }

    pub(crate) fn locations(&self, host: HostId, state: &State) -> Vec<Location> {
        state.locations(self.fleet.tree(host).sources())
    }

    pub(crate) fn is_secret(&self) -> bool {
        self.parts.iter().any(Question::is_secret)
    }
}
