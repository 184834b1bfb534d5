//! The typical host of a sample: one example of the hosts that fit it.
//!
//! Almost nothing is certain for all hosts that fit `role=db`. Its typical host runs Debian 12 if the repository
//! suggests that, has the class `role::db`, and reads nothing from `racks/%{rack}.yaml`. A custom fact stays opaque.
//!
//! A fleet of samples has a *twin* with their typical hosts, under the same ids. Catalogs and diffs show the twin.
//! Whatever must hold for every host, such as a test or an all-clear, asks the samples themselves.
//!
//! A custom fact counts as unset if code reads `$facts` as a whole, or if an opaque value would
//! hide which classes the main manifest declares. In Puppet 8 there are no legacy facts, unless
//! that dialect is a guess and a level needs them. A level that cannot be read is empty.

mod conventions;
mod machine;
mod names;
mod pairing;
mod renaming;
mod system;
mod votes;

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_files::OldAndNew;
use strata_hiera::{Facts, Scope as _};
use strata_site::AnyFleet as _;
pub use strata_site::model::Assumption;
use strata_site::model::sample::facts_of_name;
use strata_site::model::sample::known::{merged, steps, value_at, with_value};
use strata_site::model::{HostId, parallel};
use strata_value::{Key, Map, Value};

use super::{is_of_name, short_name};
use crate::hierarchy::Reach;
use crate::hosts::Assume;
use crate::{Fleet, Site};
use conventions::Conventions;
use machine::{Agent, TypicalFacts};
pub use system::System;

/// The choices that turn a sample into one host.
#[derive(Clone, Default)]
pub(crate) struct TypicalHost {
    sample: Facts,
    /// The position of its tree in the fleet of the sample.
    pub part: usize,
    name: String,
    /// The node definition that it runs, as it is written. `None` is the default one.
    pub node: Option<String>,
    /// Whether its name leads to that definition.
    matches_node: bool,
    pub system: Option<System>,
    /// How an assumption names `machine`, such as `Debian 12`.
    machine_name: String,
    /// The facts that Facter gives on its system.
    machine: Map,
    agent: Agent,
    /// The facts of the sample, and the assumed ones. They override `machine`.
    facts: Map,
    variables: Map,
    /// The classes that it gets as if from a node classifier, in each revision that defines them.
    pub classes: Vec<String>,
    role: RoleEvidence,
    /// The facts and variables that count as undefined, rather than unknown.
    unset: Arc<BTreeSet<String>>,
    /// The assumptions that apply whatever the code reads.
    assumptions: BTreeSet<Assumption>,
}

/// What a sample says about its classes.
#[derive(Clone, Copy, Default)]
enum RoleEvidence {
    /// It is made for a role, or its variables or its data name one.
    Stated,
    /// It lacks no variable that chooses classes.
    #[default]
    Implied,
    /// A variable that it lacks may give it more classes.
    Missing,
}

impl Fleet {
    /// Names the systems that samples run. The first is the usual one. By default, the repository suggests them.
    #[must_use]
    pub(crate) fn with_systems(self, systems: &[System]) -> Self {
        Self { systems: systems.to_vec(), ..self }
    }

    /// Returns the twin, if the hosts are samples. It is made on first use.
    pub(crate) fn typical(&self) -> Option<&Self> {
        let make = || Box::new(self.of_typical_hosts(&typical_hosts(&[self])));
        self.has_twin().then(|| &**self.twin.get_or_init(make))
    }

    /// Like [`Self::typical`], with the same hosts for two versions, unless a sample has other facts in each.
    ///
    /// Neither may have a twin yet.
    pub(crate) fn typical_pair(
        OldAndNew { old, new }: OldAndNew<&Self>,
    ) -> Option<OldAndNew<&Self>> {
        if !old.has_twin() || !new.has_twin() {
            return None;
        }
        let hosts = typical_hosts(&[new, old]);
        let mut differing = Vec::new();
        for (id, (before, after)) in old.facts.iter().zip(new.facts.iter()).enumerate() {
            if !is_same_sample(before, after) {
                differing.push(id);
            }
        }
        Some(OldAndNew { old, new }.map(|fleet| {
            let make = || Box::new(fleet.of_typical_hosts(&fleet.with_own(&hosts, &differing)));
            &**fleet.twin.get_or_init(make)
        }))
    }

    /// Replaces some of the hosts that two versions share with those that this version alone would have.
    fn with_own(&self, shared: &Arc<[TypicalHost]>, ids: &[usize]) -> Arc<[TypicalHost]> {
        if ids.is_empty() {
            return Arc::clone(shared);
        }
        let own = typical_hosts(&[self]);
        let mut hosts = shared.to_vec();
        for &id in ids {
            hosts[id] = own[id].clone();
        }
        hosts.into()
    }

    fn has_twin(&self) -> bool {
        self.has_samples() && !self.is_typical() && self.facts.iter().all(Facts::is_sample)
    }

    pub(crate) fn is_typical(&self) -> bool {
        !self.typical_hosts.is_empty()
    }

    /// Like [`Self::names`], with the made-up names of typical hosts.
    pub(crate) fn certnames(&self) -> Vec<&str> {
        if self.is_typical() {
            self.typical_hosts.iter().map(|host| host.name.as_str()).collect()
        } else {
            self.names()
        }
    }

    /// Returns a fleet of typical hosts, with the same files.
    pub(crate) fn of_typical_hosts(&self, hosts: &Arc<[TypicalHost]>) -> Self {
        let facts: Arc<[_]> =
            hosts.iter().map(|host| host.facts(&self.parts[host.part].site)).collect();
        let mut sites = Vec::new();
        for (at, part) in self.parts.iter().enumerate() {
            let ids: Arc<[HostId]> =
                (0..hosts.len() as HostId).filter(|id| hosts[*id as usize].part == at).collect();
            if ids.is_empty() {
                continue;
            }
            let own: Vec<_> = ids.iter().map(|id| &facts[*id as usize]).collect();
            let Site { tree, code, .. } = &part.site;
            let tree = tree.twin();
            let mut site =
                Site::index(tree, &own, code.clone(), Assume::Complete, Reach::AllFiles, None);
            site.is_typical = true;
            sites.push((site, ids));
        }
        let systems = self.systems.clone();
        let guesses = self.guesses.clone();
        Self { typical_hosts: Arc::clone(hosts), systems, guesses, ..Self::of_sites(&facts, sites) }
    }

    /// Lists what a typical host assumes if it reads these variables. A real host assumes nothing.
    pub(crate) fn assumptions<'n>(
        &self,
        id: HostId,
        read: impl IntoIterator<Item = &'n str>,
    ) -> BTreeSet<Assumption> {
        let Some(host) = self.typical_hosts.get(id as usize) else { return BTreeSet::new() };
        let site = self.site_of(id);
        let sample = site.tree.scope(&host.sample).without_code();
        let of_levels = self.variables();
        let mut all = host.assumptions.clone();
        for name in read.into_iter().filter(|variable| !sample.knows(variable)) {
            let short = short_name(name);
            let root = steps(short)[0];
            let is_of_level = of_levels.iter().any(|variable| short_name(variable) == short);
            if is_of_name(short) || short == "trusted" {
                all.insert(Assumption::Name);
            } else if host.machine.get(root).is_some() || short == "facts" {
                all.insert(Assumption::Machine(host.machine_name.clone()));
            } else if (is_of_level || host.unset.contains(short))
                && (name != short || !site.code.sets_variable(short))
                && self.variable(id, name).is_none()
            {
                all.insert(Assumption::Unset(shown_name(short)));
            }
        }
        all
    }
}

fn is_same_sample(one: &Facts, other: &Facts) -> bool {
    one.is_clone_of(other)
        || one.trusted == other.trusted
            && one.clone().without_unknowns().values == other.clone().without_unknowns().values
}

/// Makes one typical host for each sample, to suit all `versions`. These have the same samples, and the newest is first.
fn typical_hosts(versions: &[&Fleet]) -> Arc<[TypicalHost]> {
    let newest = versions[0];
    let mut hosts = vec![TypicalHost::default(); newest.facts.len()];
    for (at, part) in newest.parts.iter().enumerate() {
        let sites = versions.iter().map(|fleet| &fleet.parts[at].site).collect();
        let conventions = Conventions::new(sites, &newest.systems);
        let of_part = parallel::map_deep(&part.ids, |id| {
            conventions.typical_host(&newest.facts[*id as usize], newest.place(*id).1)
        });
        for (id, host) in part.ids.iter().zip(of_part) {
            hosts[*id as usize] = TypicalHost { part: at, ..host };
        }
    }
    hosts.into()
}

impl TypicalHost {
    /// Whether real hosts have the classes of its catalog, which rests on these assumptions.
    pub(crate) fn has_known_role(&self, assumptions: &BTreeSet<Assumption>) -> bool {
        match self.role {
            RoleEvidence::Stated => true,
            RoleEvidence::Implied => !assumptions.contains(&Assumption::Classes),
            RoleEvidence::Missing => false,
        }
    }

    /// Whether its sample is one host, rather than a kind of host.
    pub(crate) fn is_named(&self) -> bool {
        self.text("hostname").is_some()
    }

    /// Whether its sample leaves the system open.
    pub(crate) fn has_free_system(&self) -> bool {
        ["os", "kernel"].iter().all(|fact| value_at(&self.facts, fact).is_none())
    }

    /// Returns the host with another system, unless its sample names one.
    pub(crate) fn on_system(&self, system: &System) -> Option<Self> {
        (self.has_free_system() && self.system.as_ref() != Some(system)).then(|| Self {
            system: Some(system.clone()),
            machine_name: system.to_string(),
            machine: machine::facts_of(Some(system), self.agent),
            ..self.clone()
        })
    }

    /// Returns a host on the same machine that has no data of its own, and only this class.
    pub(crate) fn with_only(&self, class: &str) -> Self {
        let mut sample = super::Sample::default().host();
        sample.environment.clone_from(&self.sample.environment);
        Self {
            sample,
            name: pairing::made_up_name(&self.name),
            node: None,
            matches_node: false,
            facts: Map::default(),
            variables: Map::default(),
            classes: vec![class.to_owned()],
            ..self.clone()
        }
    }

    /// Returns its facts in one version of the site.
    fn facts(&self, site: &Site) -> Facts {
        let of_name = with_facts_of_name(Map::default(), &self.name);
        let values = self.agent.sent(merged(&self.machine, &merged(&of_name, &self.facts)));
        let mut classes = self.sample.classes().clone();
        for class in self.classes.iter().filter(|class| site.code.may_define(class)) {
            if classes.get(Key::new(class)).is_none() {
                classes = with_value(&classes, &[Key::new(class)], Value::NULL);
            }
        }

        let mut host = Facts::default()
            .with_variables(&self.variables)
            .with_classification(self.sample.parameters().clone(), classes);
        host.name.clone_from(&self.sample.name);
        host.environment.clone_from(&self.sample.environment);
        host.trusted = value_at(&values, "trusted").and_then(Value::as_map).cloned();
        if !self.matches_node {
            host = host.with_node(self.node.as_deref().unwrap_or("default"));
        }
        let machine = self.machine.clone();
        let unset = Arc::clone(&self.unset);
        let source = TypicalFacts { values, machine, unset, agent: self.agent };
        // The source of a sample is not read at once, so this cannot fail.
        host.with_source(Arc::new(source)).unwrap_or_default()
    }

    /// Returns the string that it has for a variable of a level.
    fn text(&self, variable: &str) -> Option<&str> {
        let places = [&self.variables, self.sample.parameters(), &self.facts];
        places.into_iter().find_map(|values| value_at(values, short_name(variable)))?.as_str()
    }
}

/// Adds the facts that follow from a host's name, such as `fqdn`.
fn with_facts_of_name(mut facts: Map, name: &str) -> Map {
    for (fact, text) in facts_of_name(name) {
        facts = with_value(&facts, &steps(fact), Value::string(text));
    }
    facts
}

fn shown_name(variable: &str) -> String {
    short_name(variable).trim_start_matches("trusted.extensions.").to_owned()
}
