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
mod limit;
mod options;
mod private;
mod sample;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::OnceLock;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap};
use strata_files::OldAndNew;
use strata_hiera::index::{Index, MAX_TOKENS, OptionsEntry, Outcome, Resolution, merge_strategy};
use strata_hiera::{Host, Kind, LookupKey, Query, Scope as _, UnknownLevel, code};
use strata_merge::Strategy;
use strata_puppet::Merge as MergeInCode;
use strata_site::model::marks::hidden_if;
use strata_site::model::{HostId, State};
use strata_value::{Key, Value};

use super::Site;
use super::hierarchy::{Failure, variable_names};
use super::hosts::Assume;
use super::keys::{IndexedKey, Inputs, Link};
pub(crate) use cohort::Cohort;
pub(crate) use fleet::FleetQuestion;
pub(crate) use limit::{Counted, has_too_many_tokens};
use options::ExpandedIndex;
pub(crate) use options::{ComputedOptions, failures_of_options};
use sample::with_tokens_as_text;

/// A merge that overrides `lookup_options`, as written and as parsed.
#[derive(Clone)]
pub(crate) struct Merge<'a> {
    written: &'a Value,
    strategy: Strategy,
}

/// A key in one site.
pub(crate) struct Question<'s> {
    pub site: &'s Site,
    key: LookupKey,
    merge: Option<Merge<'s>>,
    /// The root key, and then every key that it may refer to.
    pub keys: Vec<Cow<'s, IndexedKey>>,
    pub inputs: Inputs<'s>,
    /// The broken layers that one of `keys` is searched in.
    pub failures: Vec<&'s Failure>,
    /// Whether any host's lookup could pass the limit on tokens.
    may_have_too_many_tokens: OnceLock<bool>,
    /// See [`Self::with_placeholders`].
    has_placeholders: bool,
}

impl<'a> Merge<'a> {
    pub(crate) fn new(written: &'a Value) -> Result<Self, Diagnostics> {
        Ok(Self { written, strategy: merge_strategy(written)? })
    }
}

impl<'s> Question<'s> {
    pub(crate) fn new(site: &'s Site, key: &LookupKey, merge: Option<&Merge<'s>>) -> Self {
        let own = site.key(key.root());
        let inputs = site.inputs(&own);
        let mut keys = vec![own];
        keys.extend(inputs.references.iter().map(|reference| site.key(*reference)));
        let affects_a_key = |failure: &&Failure| keys.iter().any(|key| failure.affects(&key.name));
        Self {
            site,
            key: key.clone(),
            merge: merge.cloned(),
            failures: site.hierarchy.failures.iter().filter(affects_a_key).collect(),
            keys,
            inputs,
            may_have_too_many_tokens: OnceLock::new(),
            has_placeholders: false,
        }
    }

    /// Asks with the [merge of the code](crate::code::Code::merge_of) that reads the key, if there is one.
    pub(crate) fn as_code_asks(site: &'s Site, key: &LookupKey) -> Self {
        let written = site.code.merge_of(key.root()).map(|(_, merge)| merge);
        let merge = written.and_then(|written| Merge::new(written).ok());
        Self { merge, ..Self::new(site, key, None) }
    }

    /// The merge that overrides `lookup_options`, as it is written.
    pub(crate) fn merge(&self) -> Option<&Value> {
        self.merge.as_ref().map(|merge| merge.written)
    }

    pub(crate) fn sources(&self) -> &SourceMap {
        self.site.sources()
    }

    /// Divides all hosts into groups that get the same result for the same reasons.
    pub(crate) fn groups(&self) -> Vec<Vec<HostId>> {
        let cohorts = self.site.hosts.by_sets(self.sets());
        let variables = self.variables();
        cohorts.iter().flat_map(|cohort| self.site.hosts.by_variables(cohort, &variables)).collect()
    }

    /// The sets of hosts that tell cohorts apart.
    pub(crate) fn sets(&self) -> impl Iterator<Item = &[HostId]> {
        let mut sets: Vec<&[HostId]> = Vec::new();
        sets.extend(self.inputs.sources.iter().map(|id| &*self.site.hierarchy.source(*id).hosts));
        sets.extend(self.failures.iter().map(|failure| &*failure.hosts));
        if self.expands_options() {
            for key in &self.keys {
                sets.extend(ComputedOptions::of(self.site).hosts_matching(key));
            }
        }
        sets.into_iter()
    }

    /// The variables that split a cohort into its groups.
    pub(crate) fn variables(&self) -> Cow<'_, BTreeSet<&str>> {
        if !self.expands_options() {
            return Cow::Borrowed(&self.inputs.variables);
        }
        // The sets stand for the variables in `lookup_options`, and split only the hosts that match.
        let values = self.keys.iter().flat_map(|key| self.site.definitions(key));
        Cow::Owned(values.flat_map(|written| variable_names(written.tokens)).collect())
    }

    /// Returns the error of a broken layer that the key itself is searched in.
    pub(crate) fn failure(&self, host: HostId) -> Option<&Failure> {
        self.failures.iter().copied().find(|failure| failure.breaks(&self.key) && failure.has(host))
    }

    /// Looks up the key, and marks its secrets.
    pub(crate) fn outcome(&self, host: HostId) -> Outcome {
        match self.unmarked_outcome(host) {
            Outcome::Value(value) => {
                Outcome::Value(self.site.secrets().mark(self.key.root(), &value))
            }
            other => other,
        }
    }

    /// Returns the results of two questions about one key, or `None` if they are equal and known.
    ///
    /// If the key is a secret on one side, both results are hidden, because they may have parts in common.
    /// `is_secret_elsewhere` lets the caller hide them for a reason of its own.
    pub(crate) fn differing_states(
        sides: [(&Self, HostId); 2],
        is_secret_elsewhere: impl Fn() -> bool,
    ) -> Option<OldAndNew<State>> {
        let [(old, old_host), (new, new_host)] = sides;
        let old_state = old.state_to_compare(old_host);
        let new_state = new.state_to_compare(new_host);
        if old_state == new_state && old_state != State::Unknown {
            return None;
        }
        // Compare the converted references too: a key that stops being `Sensitive` would show in the strings that refer to it.
        let is_secret = old.is_secret()
            || new.is_secret()
            || !old.converted_references().eq(new.converted_references())
            || old_state.value().is_some_and(|value| old.has_unseen_entries(value))
            || new_state.value().is_some_and(|value| new.has_unseen_entries(value))
            || is_secret_elsewhere();
        let marked = |question: &Self, state: &State| {
            state.map(|value| hidden_if(is_secret, &question.site.secrets().mark_leaves(value)))
        };
        Some(OldAndNew { old: marked(old, &old_state), new: marked(new, &new_state) })
    }

    /// Returns a host's result for a diff. If the lookup fails and needs a fact that Strata cannot read, the result
    /// is unknown instead, because Puppet does have that fact.
    fn state_to_compare(&self, host: HostId) -> State {
        let state = state_of(self.unmarked_outcome(host), self.sources());
        let is_unreadable = |name: &&str| self.site.hosts[host].cannot_read(name);
        if state.error().is_some() && self.inputs.variables.iter().any(is_unreadable) {
            return State::Unknown;
        }
        state
    }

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
            MergeInCode::Unspecified => false,
            MergeInCode::Literal(merge) => {
                let is_default = merge.as_str() == Some("first") && key.options.is_empty();
                !is_default && self.merge() != Some(merge) && !self.is_in_options(merge)
            }
            MergeInCode::Computed => true,
        })
    }

    /// Whether `lookup_options` give this merge to every host.
    fn is_in_options(&self, merge: &Value) -> bool {
        let links = &self.keys[0].options;
        let asks_for_it = |link: &Link| {
            let options =
                self.site.options_entry(*link).and_then(|entry| entry.written().value.as_map());
            options.and_then(|options| options.get("merge".into())) == Some(merge)
        };
        links.iter().all(asks_for_it) && links.iter().any(|link| self.site.is_read_by_all(*link))
    }

    /// Lists the keys in tokens that `lookup_options` convert to `Sensitive`.
    fn converted_references(&self) -> impl Iterator<Item = Key> {
        let converted = self.keys[1..].iter().filter(|key| self.site.secrets().is_converted(key));
        converted.map(|key| key.name.root())
    }

    /// Returns an outcome whose errors are safe to show, but whose value still needs its marks.
    fn unmarked_outcome(&self, host: HostId) -> Outcome {
        match self.plain_outcome(host) {
            Outcome::Failed(errors) => Outcome::Failed(self.site.secrets().hide_tokens(errors)),
            other => other,
        }
    }

    /// Returns what a plain lookup gives, in which only Hiera's own secrets are marked. No output may use it.
    pub(crate) fn plain_outcome(&self, host: HostId) -> Outcome {
        match self.decided_outcome(host) {
            Outcome::Value(value) if self.site.hosts.are_samples => {
                Outcome::Value(with_tokens_as_text(&value))
            }
            outcome => outcome,
        }
    }

    /// Answers from the index if that can decide, and otherwise with the host's own lookup.
    fn decided_outcome(&self, host: HostId) -> Outcome {
        let site = self.site;
        let is_complete = site.hosts.assume == Assume::Complete;
        if let Some(failure) = self.failure(host) {
            return Outcome::Failed(failure.errors.clone());
        }
        if let Some(error) = self.too_many_tokens(host) {
            return Outcome::Failed(error.into());
        }

        // The other broken layers are those of keys in tokens, or a `default_hierarchy`. The lookup may or may not reach them.
        for failure in self.failures.iter().filter(|failure| failure.has(host)) {
            if is_complete {
                return self.look_up(host);
            }
            if failure.affects(&self.key) {
                return Outcome::Failed(failure.errors.clone());
            }
        }

        let found = self.resolve_in_index(host);
        let is_decided = match found.outcome {
            Outcome::Value(_) | Outcome::Missing => !found.is_partial,
            Outcome::Failed(_) => true,
            Outcome::Unknown => false,
        };
        if is_decided || !is_complete {
            found.outcome
        } else if site.hosts.are_samples {
            // The index cannot merge a map that has an unknown token in a key, so try the sample's own lookup.
            // If that fails, real hosts with all their facts may still succeed.
            match self.look_up(host) {
                Outcome::Failed(_) => Outcome::Unknown,
                outcome => outcome,
            }
        } else if self.has_computed_options() {
            self.look_up(host)
        } else {
            // The host's own lookup would stop at the same unknown level.
            Outcome::Unknown
        }
    }

    fn resolve_in_index(&self, host: HostId) -> Resolution {
        let Self { site, has_placeholders, .. } = *self;
        let view = site.view(host);
        if site.hosts.assume == Assume::Complete {
            self.resolve_in(host, &ExpandedIndex { site, host, written: &view, has_placeholders })
        } else {
            self.resolve_in(host, &view)
        }
    }

    /// Runs Hiera's lookup for a host, on `index` instead of the files.
    fn resolve_in(&self, host: HostId, index: &dyn Index) -> Resolution {
        let strategy = self.merge.as_ref().map(|merge| &merge.strategy);
        self.site.tree.resolve(&self.key, strategy, &self.site.hosts[host], index)
    }

    /// Returns the error that a host's lookup would reach only after a million tokens.
    fn too_many_tokens(&self, host: HostId) -> Option<Diagnostic> {
        if self.inputs.references.is_empty() {
            return None;
        }
        let is_over = |counted| has_too_many_tokens(self.site, self.key.root(), counted);
        let may_be_over =
            *self.may_have_too_many_tokens.get_or_init(|| is_over(Counted::Costliest));
        if !may_be_over || !is_over(Counted::FirstOf(host)) {
            return None;
        }
        let first = self.keys[0].values.iter().find(|link| reads(self.site, host, **link))?;
        let written = self.site.definition(*first)?;
        let message = format!("the lookup resolves more than {MAX_TOKENS} tokens");
        let error = Diagnostic::error(code(Kind::Interpolation), message)
            .at(span(written.entry.key_origin), "")
            .hint("use fewer references between keys");
        Some(error)
    }

    /// Whether the key has options with tokens, and the facts are trusted to resolve them.
    fn expands_options(&self) -> bool {
        self.site.hosts.assume == Assume::Complete && self.has_computed_options()
    }

    fn has_computed_options(&self) -> bool {
        let links = self.keys.iter().flat_map(|key| &key.options);
        links.filter_map(|link| self.site.options_entry(*link)).any(OptionsEntry::is_computed)
    }

    /// Runs the host's own lookup. It is slow, but handles what the index cannot.
    fn look_up(&self, host: HostId) -> Outcome {
        // These errors prove nothing. Puppet can run an unknown level, and may convert or merge a value
        // with the help of a secret's plaintext or a type alias.
        let undecided = [UnknownLevel::CODE, code(Kind::Convert), "merge-order"];
        let site = self.site;
        let query = Query { merge: self.merge(), ..Query::default() };
        let host = Host::new(&site.tree, &site.hosts[host], site.tree.dialect());
        match host.query_key(&self.key, &query).map_err(Report::into_diagnostics) {
            Ok(found) => found.map_or(Outcome::Missing, |answer| Outcome::Value(answer.value)),
            Err(errors) if errors.iter().any(|error| undecided.contains(&error.code)) => {
                Outcome::Unknown
            }
            Err(errors) => Outcome::Failed(errors),
        }
    }
}

/// Whether a host reads the source of a link, or may do so.
pub(crate) fn reads(site: &Site, host: HostId, link: Link) -> bool {
    site.hierarchy.source(link.source).hosts.binary_search(&host).is_ok()
}

/// Converts the outcome of a lookup. `sources` locate its error.
pub(crate) fn state_of(outcome: Outcome, sources: &SourceMap) -> State {
    match outcome {
        Outcome::Value(value) => State::Value(value),
        Outcome::Missing => State::Missing,
        Outcome::Unknown => State::Unknown,
        Outcome::Failed(errors) => State::failed(&errors, sources),
    }
}
