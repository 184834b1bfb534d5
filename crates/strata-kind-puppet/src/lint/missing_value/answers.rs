//! Runs one class body or main manifest for [`declared`](super::declared), to see which classes it declares.
//!
//! The body runs for one host, the *witness*. This file answers its lookups from the index of the data, and notes
//! which keys and variables it reads. The result holds for all hosts that have the same values for those.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_hiera::index::{Outcome, merge_strategy};
use strata_hiera::{LookupKey, Scope as _};
use strata_merge::Strategy;
use strata_puppet::{Body, Declared, Found, Question, Variables, opaque};
use strata_site::model::HostId;
use strata_site::model::hosts::{Column, by_columns};
use strata_value::{Key, Map, Value};

use super::declared::SOME_HOST;
use crate::Site;
use crate::catalog::dotted;

/// A key, and the merge that the code asks for.
pub(super) type Lookup = (String, Option<Value>);

/// Caches each lookup with its results for all hosts.
pub(super) struct Answers<'s> {
    site: &'s Site,
    known: HashMap<Lookup, Rc<Values>>,
}

/// The results of one lookup.
pub(super) struct Values {
    /// Each known value, with its hosts.
    pub groups: Vec<(Value, Vec<HostId>)>,
    /// For each host, the position of its group, or else [`MISSING`] or [`UNKNOWN`].
    column: Column,
}

const MISSING: u32 = u32::MAX - 1;
const UNKNOWN: u32 = u32::MAX;

/// The host for which a body runs.
#[derive(Clone, Copy)]
pub(super) struct Witness<'w> {
    pub host: HostId,
    /// For [`SOME_HOST`], the one key whose value is known.
    pub assumed: Option<(&'w str, &'w Value)>,
}

/// What one run has asked, and how that divides its hosts.
pub(super) struct Asked {
    pub lookups: Vec<Lookup>,
    /// The hosts that answer as the witness does.
    pub alike: Vec<HostId>,
    pub other_groups: Vec<Vec<HostId>>,
}

/// The host that the evaluator sees. It records the variables and lookups that the body asks for.
struct Run<'r, 's> {
    answers: &'r mut Answers<'s>,
    witness: Witness<'r>,
    variables: RefCell<BTreeSet<String>>,
    lookups: Vec<Lookup>,
}

impl Witness<'_> {
    pub(super) const fn of(host: HostId) -> Self {
        Self { host, assumed: None }
    }
}

impl<'s> Answers<'s> {
    pub(super) fn new(site: &'s Site) -> Self {
        Self { site, known: HashMap::new() }
    }

    /// Returns the classes that a body declares for the witness, and divides `hosts` by whether they would get the same.
    ///
    /// The witness is the first of `hosts`, unless it is [`SOME_HOST`].
    pub(super) fn run(
        &mut self,
        body: Body<'_>,
        witness: Witness<'_>,
        hosts: &[HostId],
    ) -> (Vec<Declared>, Asked) {
        let site = self.site;
        let mut run =
            Run { answers: self, witness, variables: RefCell::default(), lookups: Vec::new() };
        let declared = site.code.environment().classes_declared_by(body, &mut run);
        let Run { variables, lookups, .. } = run;
        let mut groups = vec![vec![witness.host]];
        if hosts.len() > 1 {
            let mut columns: Vec<_> =
                variables.into_inner().iter().map(|variable| site.hosts.column(variable)).collect();
            columns.extend(lookups.iter().map(|lookup| Column::clone(&self.known[lookup].column)));
            groups = by_columns(hosts, columns);
        }
        (declared, Asked { lookups, alike: groups.remove(0), other_groups: groups })
    }

    /// Looks up a key for all hosts, once.
    pub(super) fn values(&mut self, key: &str, merge: Option<Value>) -> Rc<Values> {
        let site = self.site;
        let find = |(key, merge): &Lookup| {
            let mut column = vec![UNKNOWN; site.hosts.all.len()];
            let mut groups = Vec::new();
            for (outcome, hosts) in outcomes(site, key, merge.as_ref()).unwrap_or_default() {
                let number = match outcome {
                    Outcome::Value(value) if !value.contains_marks() => {
                        groups.push((value, hosts.clone()));
                        groups.len() as u32 - 1
                    }
                    Outcome::Missing => MISSING,
                    _ => continue,
                };
                for host in hosts.into_iter().filter(|host| *host != SOME_HOST) {
                    column[host as usize] = number;
                }
            }
            Rc::new(Values { groups, column: column.into() })
        };
        Rc::clone(self.known.entry((key.to_owned(), merge)).or_insert_with_key(find))
    }
}

/// Looks up a key for all hosts. A file with unknown readers gives a result to [`SOME_HOST`].
fn outcomes(site: &Site, key: &str, merge: Option<&Value>) -> Option<Vec<(Outcome, Vec<HostId>)>> {
    let key = LookupKey::parse(key, site.tree.dialect()).ok()?;
    let merge = merge.map(merge_strategy).transpose().ok()?;
    let indexed = site.key(key.root());
    let inputs = site.inputs(&indexed);
    let mut found = Vec::new();
    let mut tried = BTreeSet::new();
    for cohort in &site.cohorts(&indexed, &inputs, []) {
        let mut add = |host, chain: Option<&[_]>, hosts: &[HostId]| {
            let view = cohort.view(host, chain);
            let resolved = site.tree.resolve(&key, merge.as_ref(), &site.hosts[host], &view);
            found.push((resolved.outcome, hosts.to_vec()));
        };
        let (certain, others): (Vec<_>, Vec<_>) =
            cohort.chain.iter().partition(|source| site.is_certain(**source));
        // The files that a host surely reads are enough for a `unique` list, as others only add to it. Without facts,
        // they are all that is known.
        let is_enough = matches!(merge, Some(Strategy::Unique)) || !site.hosts.have_facts();
        let assumed = if is_enough && !certain.is_empty() { Some(&certain[..]) } else { None };
        for hosts in cohort.groups() {
            add(hosts[0], assumed, hosts);
        }
        for link in others.into_iter().filter(|link| tried.insert(*link)) {
            add(cohort.hosts[0], Some(&link.added_to(&certain)), &[SOME_HOST]);
        }
    }
    Some(found)
}

fn unknown(name: &str) -> Value {
    opaque::value("it is not the same for every possible host", &[&Value::string(name)])
}

impl strata_puppet::Host for Run<'_, '_> {
    fn name(&self) -> &'static str {
        ""
    }

    fn variable(&self, name: Key, path: &[Key]) -> Option<Value> {
        let site = self.answers.site;
        let reference = dotted(name, path);
        if self.witness.host == SOME_HOST || site.code.hides_fact(&reference) {
            return Some(unknown(&reference));
        }
        let host = &site.hosts[self.witness.host];
        // A variable that no fact has may still come from a node classifier, so it is unknown rather than undefined.
        let value = host
            .lookup(&reference)
            .filter(|value| host.knows(&reference) && !value.contains_marks());
        let value = value.unwrap_or_else(|| unknown(&reference));
        self.variables.borrow_mut().insert(reference);
        Some(path.iter().rfold(value, |inner, key| Value::map(Map::from_iter([(*key, inner)]))))
    }

    fn lookup(&mut self, asked: Question<'_>, _: &dyn Variables) -> Result<Found, Diagnostics> {
        let value = match self.witness {
            Witness { assumed: Some((key, value)), .. } if key == asked.key => Some(value.clone()),
            Witness { host: SOME_HOST, .. } => Some(unknown(asked.key)),
            Witness { host, .. } => {
                self.lookups.push((asked.key.to_owned(), asked.merge.cloned()));
                let values = self.answers.values(asked.key, asked.merge.cloned());
                match values.column[host as usize] {
                    MISSING => None,
                    UNKNOWN => Some(unknown(asked.key)),
                    group => Some(values.groups[group as usize].0.clone()),
                }
            }
        };
        Ok(Found::new(value, Vec::new()))
    }
}
