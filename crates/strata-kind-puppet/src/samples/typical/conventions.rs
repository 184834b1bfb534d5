//! What a repository suggests about all of its hosts: their names, roles and operating systems.
//!
//! [`Conventions`] gathers that once for each tree. [`pairing`](super::pairing) then uses it to make the typical
//! host of each sample. This file also has the steps that choose a host's machine, and that find its classes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use strata_hiera::Dialect;
use strata_hiera::index::Level;
use strata_puppet::catalog::forms;
use strata_site::model::hosts::short_name;
use strata_site::model::sample::known::{merged, value_at};
use strata_site::model::sample::{FULL_NAMES, SHORT_NAMES};
use strata_site::{host_label, host_name};
use strata_value::{Key, Map, Value};

use super::machine::{self, Agent};
use super::names::HostNames;
use super::{System, TypicalHost, votes};
use crate::samples::onceover::{self, FactSet};
use crate::samples::paths::{self, Assignment};
use crate::samples::roles::{self, Role};
use crate::samples::{is_environment, is_of_name};
use crate::{Site, legacy_facts};

pub(super) struct Conventions<'s> {
    /// Some versions of one tree. The newest comes first.
    pub sites: Vec<&'s Site>,
    pub names: HostNames<'s>,
    pub roles: Vec<Role>,
    /// The variables that make a host read each data file.
    pub files: BTreeMap<String, Vec<Assignment>>,
    /// The variables that may decide a host's classes, each with the values that have a data file. See [`choices`].
    pub choices: BTreeMap<String, BTreeSet<String>>,
    /// The start and the variable of each class name that the main manifest computes.
    pub computed_classes: Vec<(String, String)>,
    /// Whether the main manifest declares a class whose whole name is in one variable, as `include $role` does.
    pub has_class_in_variable: bool,
    /// The variables from which the main manifest makes the name of a role class.
    pub role_variables: BTreeSet<String>,
    /// The variables that the main manifest sets. No host brings them.
    pub unset: Arc<BTreeSet<String>>,
    /// Onceover's classes, each with the name of a fact set or a system.
    pub matrix: Vec<(String, String)>,
    pub agent: Agent,
    fact_sets: BTreeMap<String, FactSet>,
    /// The operating systems that hosts may run, the likeliest first.
    systems: Vec<System>,
    /// Caches the facts of each system.
    machines: Mutex<BTreeMap<Option<System>, Map>>,
}

impl<'s> Conventions<'s> {
    /// `named_systems` are those of the site file.
    pub(super) fn new(sites: Vec<&'s Site>, named_systems: &[System]) -> Self {
        let versions: Vec<_> = sites.iter().map(|site| site.code.environment()).collect();
        let newest = sites[0];
        let directory = &versions[0].layout().directory;
        let mut files = BTreeMap::new();
        let mut roles = Vec::new();
        for site in &sites {
            // Read the code now, on all cores. A first use inside a worker would have only one.
            site.code.read();
            files.extend(paths::matches(&site.tree));
            roles.extend(roles::of_tree(&site.tree, site.code.environment()));
        }
        let classes: Vec<_> = roles.iter().map(|role| role.class.as_str()).collect();
        let fact_sets = onceover::fact_sets(&newest.tree, directory);

        let mut host_names = Vec::new();
        let mut chosen_names = Vec::new();
        for assignments in files.values() {
            if let Some(name) = assignments.iter().find(|part| names_host(&part.variable)) {
                host_names.push(name.text.as_str());
            } else {
                let words: Vec<_> = assignments.iter().map(|part| part.text.as_str()).collect();
                chosen_names.push(words.join(" "));
            }
        }
        let mut systems = votes::ranked_systems(newest, &chosen_names);
        let matrix = onceover::pairs(&newest.tree, directory, &classes);
        let in_use = || matrix.iter().filter_map(|(_, node)| fact_sets.get(node));
        // The site file goes first, then the systems that Onceover tests, then those that only have a fact set.
        systems.sort_by_key(|system| {
            let is_tested = in_use().any(|facts| runs(facts, system));
            (!is_tested, !fact_sets.values().any(|facts| runs(facts, system)))
        });
        systems.splice(..0, named_systems.iter().cloned());

        let (whole_names, computed_classes): (Vec<_>, Vec<_>) =
            newest.code.computed_classes().into_iter().partition(|(start, _)| start.is_empty());
        let globals = versions.iter().flat_map(|version| version.global_variables());
        Self {
            names: HostNames::new(&versions, &host_names),
            matrix,
            choices: choices(newest, &files),
            role_variables: role_variables(&computed_classes, &roles),
            computed_classes,
            has_class_in_variable: !whole_names.is_empty(),
            agent: agent_of(&sites),
            unset: Arc::new(globals.map(|name| name.to_string()).collect()),
            machines: Mutex::default(),
            fact_sets,
            systems,
            roles,
            files,
            sites,
        }
    }

    /// Gives a host the facts that Facter and the agent always give.
    ///
    /// They come from the fact set with the sample's name, or else one that its role is tested with, or else one
    /// of its system. Without any, they are made up.
    pub(super) fn add_machine(&self, host: &mut TypicalHost, role: Option<&Role>) {
        let is_free = host.has_free_system();
        let mut tested = Vec::new();
        if is_free && let Some(role) = role {
            let of_role = self.matrix.iter().filter(|(class, _)| *class == role.class);
            tested.extend(of_role.map(|(_, node)| node.as_str()));
        }
        host.system = self.system_of(host, &tested);

        let own = self.fact_sets.get_key_value(host_label(host_name(&host.sample)));
        let paired = tested.iter().find_map(|name| self.fact_sets.get_key_value(*name));
        let usual = self.fact_sets.iter().find(|(_, set)| {
            is_free
                && tested.is_empty()
                && host.system.as_ref().is_some_and(|system| runs(set, system))
        });
        if let Some((_, set)) = own.or(paired) {
            // Take the certificate only from the host's own set or that of its role. Any other would give it a foreign role.
            host.facts = merged(&set.trusted, &host.facts);
        }
        if let Some((name, set)) = own.or(paired).or(usual) {
            host.machine_name = format!("the facts of `{name}`");
            host.machine = set.facts.clone();
            return;
        }
        let system = host.system.as_ref();
        let mut machines = self.machines.lock().unwrap_or_else(PoisonError::into_inner);
        let make = || machine::facts_of(system, self.agent);
        host.machine = machines.entry(system.cloned()).or_insert_with(make).clone();
        host.machine_name = system.map_or("a typical machine".to_owned(), System::to_string);
    }

    /// Returns the likeliest system that agrees with a sample. `tested` are Onceover's systems for its role.
    fn system_of(&self, host: &TypicalHost, tested: &[&str]) -> Option<System> {
        let label = host_name(&host.sample);
        let mut candidates =
            Vec::from_iter(host.text("os.distro.codename").and_then(System::parse));
        candidates.extend(tested.iter().filter_map(|name| System::parse(name)));
        // A name such as `role=build_windows` tells the system.
        if value_at(&host.facts, "os").is_none() {
            for (name, release) in super::system::mentions(&label.replace("mac_", "macos_")) {
                let usual = self.systems.iter().find(|system| system.name == name).cloned();
                candidates.extend(usual.map(|system| system.with_release(release.as_deref())));
            }
        }
        let is_linux = label.contains("linux");
        let fits_label = |system: &&System| !is_linux || system.kernel() == "Linux";
        candidates.extend(self.systems.iter().filter(fits_label).cloned());

        let agrees =
            |fact, own: &str| host.text(fact).is_none_or(|text| text.eq_ignore_ascii_case(own));
        let system = candidates.into_iter().find(|system| {
            agrees("os.name", system.name)
                && agrees("os.family", system.family())
                && agrees("kernel", system.kernel())
        })?;
        let of_full = host
            .text("os.release.full")
            .and_then(|release| System::parse(&format!("{} {release}", system.name)));
        Some(of_full.unwrap_or(system).with_release(host.text("os.release.major")))
    }

    /// Returns the value with which a variable gives a host a role: `web`, or `role::web` for `include $role`.
    pub(super) fn value_for<'r>(
        &self,
        host: &TypicalHost,
        variable: &str,
        role: &'r Role,
    ) -> &'r str {
        if !self.has_class_in_variable {
            return &role.name;
        }
        let mut trial = host.clone();
        self.assume(&mut trial, variable, &role.name);
        let (classes, _) = self.first_classes(&trial);
        let classes = class_names(&classes);
        let is_whole_name = classes.contains(&role.name) && !classes.contains(&role.class);
        if is_whole_name { &role.class } else { &role.name }
    }

    /// Runs [`Site::first_classes`] for a host in the newest version.
    pub(super) fn first_classes(&self, host: &TypicalHost) -> (Vec<Value>, Vec<String>) {
        self.newest().first_classes(&host.facts(self.newest()))
    }

    pub(super) fn newest(&self) -> &Site {
        self.sites[0]
    }

    /// Lists the known classes that the main manifest declares for a host.
    ///
    /// If custom facts make the name of a class opaque, and it is known without them, they are taken to be unset.
    pub(super) fn reveal_classes(&self, host: &mut TypicalHost) -> Vec<String> {
        /// An unset fact may lead the code to ask for another.
        const MAX_ROUNDS: usize = 3;
        let (first, mut unknown) = self.first_classes(host);
        let known = class_names(&first);
        let mut trial = host.clone();
        for _ in 0..MAX_ROUNDS {
            if unknown.is_empty() || !first.iter().any(forms::is_opaque) {
                break;
            }
            Arc::make_mut(&mut trial.unset)
                .extend(unknown.iter().map(|variable| short_name(variable).to_owned()));
            let classes;
            (classes, unknown) = self.first_classes(&trial);
            let revealed = class_names(&classes);
            if revealed.len() > known.len() && revealed.len() == classes.len() {
                *host = trial;
                return revealed;
            }
        }
        known
    }
}

/// Leaves out the opaque names, and those that an empty variable has cut short, such as `role::`.
fn class_names(values: &[Value]) -> Vec<String> {
    let names = values.iter().filter_map(Value::as_str).map(|name| name.trim_start_matches("::"));
    names.filter(|name| name.ends_with(char::is_alphanumeric)).map(str::to_owned).collect()
}

fn names_host(variable: &str) -> bool {
    FULL_NAMES.iter().chain(&SHORT_NAMES).any(|name| *name == short_name(variable))
}

/// Chooses the agent by the dialect. The preview of an upgrade has both dialects, and starts from Puppet 7.
fn agent_of(sites: &[&Site]) -> Agent {
    let has_dialect = |dialect| sites.iter().any(|site| site.tree.dialect() == dialect);
    if has_dialect(Dialect::Puppet7) {
        return Agent::Puppet7;
    }
    // A path with a legacy fact contradicts a guessed Puppet 8: either the guess is wrong, or the site has asked for such facts.
    let is_contradicted = sites.iter().any(|site| {
        let levels = site.hierarchy.levels.iter().filter(|level| !level.layer().is_module());
        let mut variables = levels.flat_map(|level| &level.tokens().variables);
        site.tree.dialect_reason().is_some()
            && variables.any(|variable| legacy_facts::is_legacy(short_name(&variable.name)))
    });
    if has_dialect(Dialect::Puppet8) && !is_contradicted {
        Agent::Puppet8
    } else {
        Agent::Puppet8WithLegacyFacts
    }
}

fn runs(set: &FactSet, system: &System) -> bool {
    value_at(&set.facts, "os.name").and_then(Value::as_str) == Some(system.name)
}

pub(super) fn lists_classes(site: &Site, data: &Map) -> bool {
    site.code.keys_of_classes().any(|key| data.get(Key::new(key)).is_some())
}

/// Finds the variables that name a role, that the main manifest sets, or whose files list classes.
///
/// Each comes with its values. Variables that follow from a host's name, environment or machine are left out.
fn choices(
    site: &Site,
    files: &BTreeMap<String, Vec<Assignment>>,
) -> BTreeMap<String, BTreeSet<String>> {
    let of_machine = machine::facts_of(System::all().next().as_ref(), Agent::Puppet7);
    let mut values: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    let mut telling = BTreeSet::new();
    for (path, assignments) in files {
        // Read the file from the tree, not the index. The index of a single sample lacks files, and the result must not depend on that.
        let reader = site.hierarchy.levels.iter().find_map(Level::reader);
        let has_classes =
            site.tree.data_file(path, reader).is_some_and(|file| lists_classes(site, file.map()));
        for Assignment { variable, text, .. } in assignments.iter().filter(|part| !part.is_list) {
            let short = short_name(variable);
            values.entry(variable.clone()).or_default().insert(text.clone());
            if has_classes
                || roles::is_variable(short)
                || site.code.environment().may_set(Key::new(short))
            {
                telling.insert(variable);
            }
        }
    }
    values.retain(|variable, _| {
        let short = short_name(variable);
        let is_given =
            is_of_name(short) || is_environment(short) || value_at(&of_machine, short).is_some();
        telling.contains(variable) && !is_given
    });
    values
}

/// Finds `kind` in `include "role::${kind}"`.
fn role_variables(computed_classes: &[(String, String)], roles: &[Role]) -> BTreeSet<String> {
    let mut variables = BTreeSet::new();
    for (start, variable) in computed_classes {
        if roles.iter().any(|role| role.class.strip_prefix(start.as_str()) == Some(&role.name)) {
            variables.insert(variable.clone());
        }
    }
    variables
}
