//! The hosts of a site, and what is known about their variables.
//!
//! Hosts that have the same values for the variables of a path or a key can share one lookup. To group them fast,
//! each variable gets a [`Column`] with one number for each host, such as `0, 1, 0` for the roles `web, db, web`.

use std::collections::BTreeSet;
use std::hash::Hash;
use std::ops::Index;
use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::HashMap;
use strata_hiera::{Assignment, Facts, MapScope, Scope, Segment, Tree};
use strata_site::model::hosts::{
    Column, Columns, HostId, affected, by_columns, gather, numbered_by_sets, numbered_in,
};
use strata_site::model::parallel;
use strata_value::Value;

use super::code::LazyCode;

/// Facts that the agent adds to Facter's (Puppet's "Built-in variables").
const FROM_AGENT: [&str; 5] =
    ["clientcert", "clientversion", "clientnoop", "puppetversion", "agent_specified_environment"];

/// Variables that the server and the compiler set (same page), and those of Hiera 3.
const FROM_SERVER: [&str; 13] = [
    "server_facts",
    "servername",
    "serverip",
    "serverip6",
    "serverversion",
    "trusted",
    "module_name",
    "caller_module_name",
    "title",
    "name",
    "calling_class",
    "calling_class_path",
    "calling_module",
];

/// What to make of a variable or a file that is missing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Assume {
    /// It is empty, as for `strata lookup`.
    Complete,
    /// It is unknown if code, a classifier or another checkout may have it. Lint needs this, to prove its findings.
    OnlyProven,
}

pub(crate) struct Hosts {
    pub assume: Assume,
    /// Whether the hosts are the [samples](crate::samples) of a fleet. Their lookups skip the files that they only may read.
    pub are_samples: bool,
    by_id: Vec<Host>,
    pub all: Arc<[HostId]>,
    columns: Columns,
}

pub(crate) struct Host {
    pub name: Option<String>,
    /// `None` if there are no facts.
    scope: Option<MapScope>,
    has_certificate: bool,
    has_environment: bool,
    /// The code that may set variables. `None` with [`Assume::Complete`], which takes a missing variable as undefined.
    code: Option<LazyCode>,
}

/// What a token finds for a variable of one host. Hosts with equal readings get the same result from the token.
#[derive(PartialEq, Eq, Hash)]
enum Reading {
    Value(Value),
    Unknown,
    /// With the length and the type of the longest defined prefix, such as `os` of `os.typo`. These decide the error.
    Undefined(Option<(usize, &'static str)>),
    /// A value that may act differently from an equal one, so that the host shares it with no other.
    Unshared(HostId),
}

impl Hosts {
    /// Returns a note such as `this affects 3 hosts (a, b, c)`, if the hosts have names.
    pub(crate) fn affected(&self, hosts: &[HostId]) -> Option<String> {
        affected(hosts, self.all.len(), "host", |host| self[host].name.as_deref())
    }

    pub(crate) fn new(tree: &Tree, facts: &[&Facts], code: &LazyCode, assume: Assume) -> Self {
        let code = match assume {
            Assume::OnlyProven => Some(code),
            Assume::Complete => None,
        };
        let host = |facts: &Facts| Host {
            name: facts.name.clone(),
            scope: Some(tree.scope(facts)),
            has_certificate: facts.trusted.is_some()
                || facts.values.get("trusted".into()).is_some(),
            has_environment: facts.environment.is_some() || tree.environment().is_some(),
            code: code.cloned(),
        };
        let hosts = if facts.is_empty() {
            vec![Host { scope: None, ..host(&Facts::default()) }]
        } else {
            parallel::map_cheap(facts, |facts| host(facts))
        };
        Self {
            assume,
            are_samples: assume == Assume::Complete && facts.iter().any(|host| host.is_sample()),
            all: (0..hosts.len() as HostId).collect(),
            by_id: hosts,
            columns: Columns::default(),
        }
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Host> {
        self.by_id.iter()
    }

    pub(crate) fn have_facts(&self) -> bool {
        self[0].scope.is_some()
    }

    pub(crate) fn all_lack(&self, variable: &str) -> bool {
        self.iter().all(|host| host.lacks(variable))
    }

    /// Whether real hosts may have a variable that all hosts here lack, from code, a classifier or further facts.
    ///
    /// For `facts.os.family`, all of `os` must be missing, as it is from an export of only some facts.
    pub(crate) fn may_get_later(&self, variable: &str) -> bool {
        let Some(path) = variable.trim_start_matches("::").strip_prefix("facts.") else {
            return self.all_lack(variable);
        };
        let top_level = path.split('.').next().unwrap_or(path);
        self.all_lack(&format!("facts.{top_level}"))
    }

    /// Splits hosts into groups that agree on some variables.
    pub(crate) fn by_variables(
        &self,
        hosts: &[HostId],
        variables: &BTreeSet<&str>,
    ) -> Vec<Vec<HostId>> {
        by_columns(hosts, variables.iter().map(|name| self.column(name)))
    }

    /// Splits all hosts into groups that each of the sets contains wholly or not at all.
    pub(crate) fn by_sets<'a>(
        &self,
        sets: impl Iterator<Item = &'a [HostId]>,
    ) -> Vec<Arc<[HostId]>> {
        // A set of all hosts splits nothing.
        let mut sets = sets.filter(|set| set.len() < self.all.len()).peekable();
        if sets.peek().is_none() {
            return vec![Arc::clone(&self.all)];
        }
        let groups = gather(&self.all, &numbered_by_sets(self.all.len(), sets));
        groups.into_iter().map(Arc::from).collect()
    }

    /// Makes the columns of some variables ahead of their use.
    ///
    /// Each thread reads all variables for a few hosts, while their facts are in the processor's cache.
    pub(crate) fn prefetch(&self, variables: &[&str]) {
        const HOSTS_AT_ONCE: usize = 64;
        // For each variable, the numbers of its readings, which all threads share.
        let numbers: Vec<_> = variables.iter().map(|_| Mutex::new(HashMap::new())).collect();
        let batches: Vec<_> = self.all.chunks(HOSTS_AT_ONCE).collect();
        let pieces_by_batch = parallel::map(&batches, |hosts| {
            let mut pieces = Vec::new();
            for (name, numbers) in variables.iter().zip(&numbers) {
                // Reading comes first, so that the lock is held briefly.
                let readings: Vec<_> =
                    hosts.iter().map(|id| self[*id].reading(name, *id)).collect();
                let mut numbers = numbers.lock().unwrap_or_else(PoisonError::into_inner);
                pieces.push(numbered_in(&mut numbers, readings));
            }
            pieces
        });
        for (at, name) in variables.iter().enumerate() {
            self.columns.get(name, || pieces_by_batch.iter().flat_map(|pieces| &pieces[at]));
        }
    }

    pub(crate) fn column(&self, variable: &str) -> Column {
        self.columns.get(variable, || self.all.iter().map(|id| self[*id].reading(variable, *id)))
    }
}

impl Index<HostId> for Hosts {
    type Output = Host;

    fn index(&self, id: HostId) -> &Host {
        &self.by_id[id as usize]
    }
}

impl Host {
    /// The name that node blocks match. It can differ from that of the host's file.
    pub(crate) fn certname(&self) -> Option<String> {
        self.name.as_ref()?;
        Some(self.lookup("trusted.certname")?.as_str()?.to_owned())
    }

    /// Whether the variable is undefined for sure.
    pub(crate) fn lacks(&self, variable: &str) -> bool {
        self.lookup(variable).is_none() && self.knows(variable)
    }

    /// Returns the length and the value of the longest part of `a.b.c` that is defined: `a.b` or `a`.
    ///
    /// This may read all facts of the host.
    pub(crate) fn defined_prefix(&self, reference: &str) -> Option<(usize, Value)> {
        let (length, _) = self.kind_of_prefix(reference)?;
        Some((length, self.lookup(&reference[..length])?))
    }

    /// Whether both are the same sample, so that code gets the same input from them.
    pub(crate) fn has_facts_of(&self, other: &Self) -> bool {
        match (&self.scope, &other.scope) {
            (Some(own), Some(other)) => own.is_same_sample(other),
            _ => false,
        }
    }

    /// Whether a token reads the same for both hosts. An undefined one can fail for only one of them.
    pub(crate) fn agrees_with(&self, other: &Self, reference: &str) -> bool {
        match (self.lookup(reference), other.lookup(reference)) {
            // Both are samples that leave the variable open. Each real host that fits them has one value for it on both sides.
            (None, None) if self.leaves_open(reference) && other.leaves_open(reference) => true,
            (None, None) => {
                self.can_read(reference)
                    && other.can_read(reference)
                    && self.kind_of_prefix(reference) == other.kind_of_prefix(reference)
            }
            (own, of_other) => own == of_other,
        }
    }

    /// Whether the host is a sample that does not have a variable.
    fn leaves_open(&self, reference: &str) -> bool {
        self.scope.as_ref().is_some_and(|scope| scope.is_sample() && !scope.knows(reference))
    }

    fn kind_of_prefix(&self, reference: &str) -> Option<(usize, &'static str)> {
        self.scope.as_ref()?.defined_prefix(reference)
    }

    /// Whether the facts tell about a variable. They do not if a sample lacks it, it was not fetched, or its file has changed.
    fn can_read(&self, reference: &str) -> bool {
        self.scope.as_ref().is_none_or(|scope| scope.knows(reference))
    }

    fn reading(&self, reference: &str, id: HostId) -> Reading {
        /// Whether all equal values act alike. Equal maps can print in different orders, and tokens in facts get resolved.
        fn is_plain(value: &Value) -> bool {
            value.as_map().is_none()
                && value.as_str().is_none_or(|text| !text.contains("%{"))
                && value.as_seq().is_none_or(|list| list.iter().all(is_plain))
        }
        if !self.is_proven(reference) {
            return Reading::Unknown;
        }
        match self.lookup(reference) {
            Some(value) if is_plain(&value) => Reading::Value(value),
            Some(_) => Reading::Unshared(id),
            None if self.can_read(reference) => Reading::Undefined(self.kind_of_prefix(reference)),
            None => Reading::Unknown,
        }
    }

    /// Whether Puppet would see the same as the facts say, whatever a server or code adds to them.
    fn is_proven(&self, reference: &str) -> bool {
        let Some(code) = &self.code else { return true };
        if self.scope.is_none() {
            return false;
        }
        let mut segments = reference.split('.');
        let written = segments.next().unwrap_or_default();
        let next = segments.next();
        // Whether Puppet may set the variable, although the facts lack it.
        let may_come_later = match (written.trim_start_matches("::"), next) {
            ("environment", _) | ("server_facts", Some("environment")) => {
                return self.has_environment;
            }
            // These parts of `trusted` do not follow from the host's name, so only its certificate proves them.
            ("trusted", None | Some("extensions" | "authenticated")) => {
                return self.has_certificate;
            }
            ("trusted", Some(part)) if part != "external" => self.variable("trusted").is_none(),
            ("facts", fact) => fact.is_some_and(|fact| FROM_AGENT.contains(&fact)),
            (name, _) => {
                name.contains("::")
                    || FROM_AGENT.contains(&name)
                    || FROM_SERVER.contains(&name)
                    || code.sets_variable(written)
            }
        };
        !may_come_later || self.lookup(reference).is_some()
    }
}

impl Scope for Host {
    fn variable(&self, name: &str) -> Option<Value> {
        self.scope.as_ref()?.variable(name)
    }

    fn variable_along(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.scope.as_ref()?.variable_along(name, path)
    }

    fn top_variable(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.scope.as_ref()?.top_variable(name, path)
    }

    fn assignment(&self, reference: &str) -> Option<Assignment> {
        self.scope.as_ref()?.assignment(reference)
    }

    fn names_in(&self, reference: &str) -> Vec<&str> {
        self.scope.as_ref().map_or_default(|scope| scope.names_in(reference))
    }

    fn knows(&self, reference: &str) -> bool {
        self.is_proven(reference) && self.can_read(reference)
    }

    fn cannot_read(&self, reference: &str) -> bool {
        // With `Assume::OnlyProven`, which sets `code`, an unreadable fact is only unknown and causes no error.
        self.code.is_none() && self.scope.as_ref().is_some_and(|scope| scope.cannot_read(reference))
    }

    fn why_unreadable(&self, reference: &str) -> strata_hiera::UnknownFact {
        self.scope.as_ref().map_or_default(|scope| scope.why_unreadable(reference))
    }
}
