//! The one way to ask a site for a key.
//!
//! A [`Question`] divides the hosts into groups that must get the same result, and looks up the key
//! once per group. Take 10,000 hosts, and this data:
//!
//! ```text
//! roles/web.yaml   url: "https://%{lookup('domain')}"
//! sites/fra.yaml   domain: "fra.%{facts.zone}.example.com"
//! common.yaml      domain: example.com
//! ```
//!
//! `url` refers to `domain`, so its *inputs* are these three files and the variable `facts.zone`. Hosts
//! that read the same of the files are a *cohort*, and here there are four: web or not, in Frankfurt or
//! not. Hosts of a cohort that agree on the variables are a *group*. With two zones, that makes at most
//! eight lookups.
//!
//! A lookup runs Hiera's own code on the index. If that cannot decide and the site is taken as
//! complete, the group's first host does its own lookup. Either way, the result has its secrets marked.

mod cohort;
mod fleet;
mod options;

use std::borrow::Cow;
use std::iter::once;

use strata_diagnostics::{Diagnostics, Report, SourceMap};
use strata_hiera::index::{OptionsEntry, Outcome, merge_strategy};
use strata_hiera::{Host, Kind, LookupKey, Query, UnknownLevel, code};
use strata_merge::Strategy;
use strata_puppet::Merge as Asked;
use strata_value::{Key, Value};

use crate::hierarchy::Failure;
use crate::hosts::{Assume, HostId};
use crate::keys::{IndexedKey, Inputs, Link};
use crate::secrets::marks::hidden_if;
use crate::{Site, State};
pub(crate) use cohort::Cohort;
pub(crate) use fleet::FleetQuestion;
pub(crate) use options::failures_of_options;

/// A merge that overrides `lookup_options`, as written and as parsed.
pub(crate) struct Merge<'a>(&'a Value, Strategy);

/// A key in one site.
pub(crate) struct Question<'s> {
    pub site: &'s Site,
    key: LookupKey,
    merge: Option<&'s Merge<'s>>,
    /// The root key, and then every key that it may refer to.
    pub keys: Vec<Cow<'s, IndexedKey>>,
    pub inputs: Inputs<'s>,
    /// The broken layers that one of `keys` is searched in.
    pub failures: Vec<&'s Failure>,
}

impl<'a> Merge<'a> {
    pub(crate) fn new(written: &'a Value) -> Result<Self, Diagnostics> {
        Ok(Self(written, merge_strategy(written)?))
    }
}

impl<'s> Question<'s> {
    pub(crate) fn new(site: &'s Site, key: &LookupKey, merge: Option<&'s Merge<'s>>) -> Self {
        let own = site.key(key.root());
        let inputs = site.inputs(&own);
        let keys: Vec<_> =
            once(own).chain(inputs.references.iter().map(|it| site.key(*it))).collect();
        let failures = site.hierarchy.failures.iter();
        let failures = failures.filter(|it| keys.iter().any(|key| it.affects(&key.name))).collect();
        Self { site, key: key.clone(), merge, keys, inputs, failures }
    }

    pub(crate) fn sources(&self) -> &SourceMap {
        self.site.sources()
    }

    /// Divides all hosts into groups that get the same result for the same reasons.
    pub(crate) fn groups(&self) -> Vec<Vec<HostId>> {
        let cohorts = self.site.hosts.by_sets(self.sets());
        cohorts.iter().flat_map(|cohort| self.variants(cohort)).collect()
    }

    /// The sets of hosts that tell cohorts apart.
    pub(crate) fn sets(&self) -> impl Iterator<Item = &[HostId]> {
        let readers = self.inputs.sources.iter().map(|id| &*self.site.hierarchy.source(*id).hosts);
        readers.chain(self.failures.iter().map(|failure| &*failure.hosts))
    }

    /// Splits a cohort into its groups.
    pub(crate) fn variants(&self, hosts: &[HostId]) -> Vec<Vec<HostId>> {
        self.site.hosts.by_variables(hosts, &self.inputs.variables)
    }

    /// Returns the error of a broken layer that the key itself is searched in.
    pub(crate) fn failure(&self, host: HostId) -> Option<&Failure> {
        self.failures.iter().copied().find(|it| it.breaks(&self.key) && it.has(host))
    }

    /// Looks up the key, and marks its secrets.
    pub(crate) fn outcome(&self, host: HostId) -> Outcome {
        match self.plain_outcome(host) {
            Outcome::Value(value) => {
                Outcome::Value(self.site.secrets().mark(self.key.root(), &value))
            }
            other => other,
        }
    }

    /// Returns the results of two questions about one key, or `None` if they are equal and known.
    ///
    /// If the key is a secret on one side, it is on both: the value may be the same. `is_secret_elsewhere`
    /// can add to that.
    pub(crate) fn differing_states(
        sides: [(&Self, HostId); 2],
        is_secret_elsewhere: impl Fn() -> bool,
    ) -> Option<[State; 2]> {
        let states = sides
            .map(|(question, host)| State::of(question.plain_outcome(host), question.sources()));
        if states[0] == states[1] && states[0] != State::Unknown {
            return None;
        }
        let [(old, _), (new, _)] = sides;
        // A key that stops being `Sensitive` shows in the strings that refer to it.
        let is_secret = old.is_secret()
            || new.is_secret()
            || !old.converted_references().eq(new.converted_references())
            || is_secret_elsewhere();
        let marked = |question: &Self, state: &State| {
            state.map(|value| hidden_if(is_secret, &question.site.secrets().mark_leaves(value)))
        };
        Some([marked(old, &states[0]), marked(new, &states[1])])
    }

    /// Whether the key's whole value is a secret.
    pub(crate) fn is_secret(&self) -> bool {
        self.site.secrets().of_key(self.key.root())
    }

    /// Whether code asks for a merge of the key that its `lookup_options` do not give every host.
    pub(crate) fn is_merged_by_code(&self) -> bool {
        let key = &self.keys[0];
        if key.values.len() < 2 {
            return false;
        }
        let calls = self.site.code.lookups(key.name.as_str());
        calls.iter().any(|(call, _)| match &call.merge {
            Asked::Unspecified => false,
            Asked::Literal(asked) if asked.as_str() == Some("first") && key.options.is_empty() => {
                false
            }
            Asked::Literal(asked) => !self.is_in_options(asked),
            _ => true,
        })
    }

    /// Whether `lookup_options` give this merge to every host.
    fn is_in_options(&self, merge: &Value) -> bool {
        let links = &self.keys[0].options;
        let asks_for_it = |link: &Link| {
            let options = self.site.options_entry(*link).and_then(|it| it.written().value.as_map());
            options.and_then(|it| it.get("merge".into())) == Some(merge)
        };
        links.iter().all(asks_for_it) && links.iter().any(|link| self.site.is_read_by_all(*link))
    }

    /// Lists the keys in tokens that `lookup_options` convert to `Sensitive`.
    fn converted_references(&self) -> impl Iterator<Item = Key> {
        let converted = self.keys[1..].iter().filter(|key| self.site.secrets().is_converted(key));
        converted.map(|key| key.name.root())
    }

    /// Returns what a plain lookup gives, in which only Hiera's own secrets are marked. No output may use it.
    ///
    /// This alone chooses between the index and the host's own lookup.
    pub(crate) fn plain_outcome(&self, host: HostId) -> Outcome {
        let site = self.site;
        let is_complete = site.hosts.assume == Assume::Complete;
        if let Some(failure) = self.failure(host) {
            return Outcome::Failed(failure.errors.clone());
        }
        // The lookup may or may not reach one of the other broken layers.
        let mut others = self.failures.iter().filter(|failure| failure.has(host)).peekable();
        if is_complete && others.peek().is_some() {
            return self.look_up(host);
        } else if let Some(failure) = others.find(|failure| failure.affects(&self.key)) {
            return Outcome::Failed(failure.errors.clone());
        }
        let strategy = self.merge.map(|merge| &merge.1);
        let found = site.tree.resolve(&self.key, strategy, &site.hosts[host], &site.view(host));
        match found.outcome {
            outcome if !is_complete => outcome,
            outcome @ (Outcome::Value(_) | Outcome::Missing) if !found.is_partial => outcome,
            outcome @ Outcome::Failed(_) => outcome,
            _ if self.options().any(OptionsEntry::is_computed) => self.look_up(host),
            _ => Outcome::Unknown,
        }
    }

    fn options(&self) -> impl Iterator<Item = &OptionsEntry> {
        let links = self.keys.iter().flat_map(|key| &key.options);
        links.filter_map(|link| self.site.options_entry(*link))
    }

    /// Runs the host's own lookup. It is slow, but handles what the index cannot.
    fn look_up(&self, host: HostId) -> Outcome {
        // The last two may succeed with the plaintext of a secret, or with a type alias.
        let undecided = [UnknownLevel::CODE, code(Kind::Convert), "merge-order"];
        let site = self.site;
        let query = Query { merge: self.merge.map(|merge| merge.0), ..Query::default() };
        let host = Host::new(&site.tree, &site.hosts[host], site.tree.dialect());
        match host.query_key(&self.key, &query).map_err(Report::into_diagnostics) {
            Ok(found) => found.map_or(Outcome::Missing, |answer| Outcome::Value(answer.value)),
            Err(errors) if errors.iter().any(|it| undecided.contains(&it.code)) => Outcome::Unknown,
            Err(errors) => Outcome::Failed(errors),
        }
    }
}
