//! Finds the name, the role and the node definition of one typical host.
//!
//! Take `nodes/db1.yaml`, `roles/db.yaml`, the class `role::db`, and `node /^db\d/ { include role::db }`.
//! The sample `db1` gets a domain with which it matches the pattern, and `role = db` from its name. The sample
//! `role=db` runs that node definition too. Without one, both would get the class as if from a node classifier.
//!
//! A role is a class in a module or directory named `role` or `roles`, or the value of a variable
//! whose name ends in `role`. A host without classes takes its role from the key `role` in its own
//! data, or from its name. A sample that still has no class gets a role such as `base` or
//! `default`, and the classes whose parameters its own files set. In `include "node::${kind}"`, the
//! role also sets `$kind`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_hiera::{Facts, Scope as _};
use strata_puppet::Owner;
use strata_site::host_label;
use strata_site::model::hosts::short_name;
use strata_site::model::sample::known::{steps, value_at, with_value};
use strata_site::model::{HostId, host_name};
use strata_value::{Key, Map, Value};

use super::conventions::{Conventions, lists_classes};
use super::names::{domain_of, first_part};
use super::{Assumption, RoleEvidence, TypicalHost, shown_name};
use crate::samples::roles::{self, Role, is_same_name};

/// The usual names of a role for hosts that have no other.
const PLAIN_ROLES: [&str; 5] = ["default", "base", "generic", "common", "server"];

impl Conventions<'_> {
    /// Makes the typical host of a sample, which has this `id` in the sites.
    pub(super) fn typical_host(&self, sample: &Facts, id: HostId) -> TypicalHost {
        let mut facts = sample.clone().without_unknowns().values;
        if let Some(trusted) = &sample.trusted {
            facts = with_value(&facts, &steps("trusted"), Value::map(trusted.clone()));
        }
        let mut host = TypicalHost {
            sample: sample.clone(),
            facts,
            variables: sample.variables().clone(),
            unset: Arc::clone(&self.unset),
            agent: self.agent,
            ..TypicalHost::default()
        };
        let data = self.own_data(id);
        let has_name = self.add_name(&mut host);
        let has_classes = host.node.is_some()
            || !sample.classes().is_empty()
            || data.iter().any(|entries| lists_classes(self.newest(), entries));

        let mut role = self.stated_role(&host, &data);
        if role.is_some() {
            host.role = RoleEvidence::Stated;
        } else if self.lacks_role(&host, has_classes) {
            host.role = RoleEvidence::Missing;
        }
        if !has_name && sample.node().is_none() {
            self.add_node(&mut host, role.as_deref());
        }
        // A host that gets no classes otherwise needs a guessed role: from its name, or else from the files around it.
        if role.is_none() && !has_classes {
            role = self.role_in_name(&host);
        }
        self.add_variables(&mut host, role.as_deref(), !has_classes);
        if role.is_none() && !has_classes {
            role = self.role_of_neighbors(&host);
            self.add_variables(&mut host, role.as_deref(), false);
        }
        let class = role.and_then(|name| self.role_named(&name));
        self.add_machine(&mut host, class);
        // The sample of a new or removed node definition already shows its role.
        let is_shown_by_node = !has_name && class.is_some_and(|role| self.comes_with_node(role));
        if host.node.is_none() && !is_shown_by_node {
            self.add_classes(&mut host, class.filter(|_| !has_classes), &data);
        }
        host
    }

    /// Whether a role is new or gone together with its node definition.
    fn comes_with_node(&self, role: &Role) -> bool {
        let Some(node) = &role.node else { return false };
        node != "default"
            && !self.names.is_in_all_versions(node)
            && !self.sites.iter().all(|site| site.code.may_define(&role.class))
    }

    /// Lists the content of the files that a sample reads because of its variables.
    fn own_data(&self, id: HostId) -> Vec<Map> {
        let mut all = Vec::new();
        for site in &self.sites {
            let hierarchy = &site.hierarchy;
            for &source in &hierarchy.sources_of[id as usize] {
                if !site.is_open(source)
                    && !hierarchy.is_fixed(source)
                    && let Some(file) = hierarchy.file_of_source(source)
                    && !file.layer.is_module()
                {
                    all.push(file.map.clone());
                }
            }
        }
        all
    }

    /// Sets the name, and the node definition that follows from it. Returns whether the sample tells the name.
    fn add_name(&self, host: &mut TypicalHost) -> bool {
        let written = host.sample.node().filter(|node| *node != "default").map(str::to_owned);
        // The main manifest may copy the name into a variable, as `$short_host`.
        let is_copy = |name: &str| {
            ["host", "hostname", "certname"].iter().any(|ending| name.ends_with(ending))
        };
        let copy = host.variables.iter().find(|entry| entry.key.as_str().is_some_and(is_copy));
        let has_certname = host.text("clientcert").is_some();
        let told = match host.text("hostname").or(copy.and_then(|entry| entry.value.as_str())) {
            _ if has_certname => host.text("clientcert").map(str::to_owned),
            Some(name) if name.contains('.') => Some(name.to_owned()),
            Some(short) => Some(self.names.with_domain(short)),
            None => written.as_deref().and_then(|node| self.names.example_of(node)),
        };
        let has_name = told.is_some();
        let domain =
            host.text("domain").or(host.text("networking.domain")).or(host.text("trusted.domain"));
        host.name = told
            .unwrap_or_else(|| format!("sample.{}", domain.unwrap_or(self.names.usual_domain())));

        let of_name = if has_name { self.names.node_of(&host.name) } else { None };
        // A sample with both a certname and a definition, as from `--like`, keeps that definition whatever its name.
        let is_forced = host.sample.node().is_some() && has_certname;
        host.matches_node = has_name && !is_forced;
        host.node = written.or(of_name);
        let is_decided_by_name =
            || host.sample.node().is_none() || !self.names.is_stable(&host.name);
        if host.node.is_some() && !has_certname && is_decided_by_name() {
            host.assumptions.insert(Assumption::Name);
        }
        has_name
    }

    /// Returns the role that a sample is made for, or that its variables, its data or Onceover give it.
    fn stated_role(&self, host: &TypicalHost, data: &[Map]) -> Option<String> {
        let own = host_label(host_name(&host.sample)).split('@').next()?;
        let variables = self.choices.keys().filter(|variable| roles::is_variable(variable));
        let of_class = self.roles.iter().find(|role| role.class == own).map(|role| &*role.name);
        let of_variable =
            variables.chain(&self.role_variables).find_map(|variable| host.text(variable));
        let of_data = data.iter().find_map(|entries| value_at(entries, "role")?.as_str());
        let of_matrix = self.matrix.iter().find(|(_, node)| node == own).map(|row| &*row.0);
        of_class.or(of_variable).or(of_data).or(of_matrix).map(str::to_owned)
    }

    /// Whether a variable that the sample does not have may give it more classes.
    fn lacks_role(&self, host: &TypicalHost, has_classes: bool) -> bool {
        if host.node.is_some() || !host.sample.classes().is_empty() {
            return false;
        }
        let variables = self.choices.keys().chain(&self.role_variables);
        let mut unknown = variables.filter(|variable| host.text(variable).is_none());
        unknown.any(|variable| {
            roles::is_variable(variable)
                || !has_classes && !self.unset.contains(short_name(variable))
        })
    }

    fn role_named(&self, name: &str) -> Option<&Role> {
        let written = name.replace('/', "::");
        let exact = self.roles.iter().find(|role| role.name == written);
        exact.or_else(|| self.roles.iter().find(|role| role.is_named(name)))
    }

    /// For each variable of roles, lists the roles that have a data file.
    fn roles_with_data(&self) -> impl Iterator<Item = &BTreeSet<String>> {
        let of_roles = self.choices.iter().filter(|(variable, _)| roles::is_variable(variable));
        of_roles.map(|(_, values)| values)
    }

    /// Finds the role `db` for `db1.example.com`.
    fn role_in_name(&self, host: &TypicalHost) -> Option<String> {
        let all = self.roles_with_data().flatten().chain(self.roles.iter().map(|role| &role.name));
        longest_in(first_part(&host.name), all).cloned()
    }

    /// Guesses a role from the files that fit the host. If `clusters/alpha/roles` has only `db.yaml`, that cluster's hosts get `db`.
    fn role_of_neighbors(&self, host: &TypicalHost) -> Option<String> {
        let mut by_variables: BTreeMap<Vec<&str>, BTreeSet<&String>> = BTreeMap::new();
        for assignments in self.files.values().filter(|assignments| assignments.len() > 1) {
            let (of_role, others): (Vec<_>, Vec<_>) =
                assignments.iter().partition(|assignment| roles::is_variable(&assignment.variable));
            if others.iter().all(|other| host.text(&other.variable) == Some(&other.text)) {
                let variables = others.iter().map(|other| other.variable.as_str()).collect();
                let roles = by_variables.entry(variables).or_default();
                roles.extend(of_role.iter().map(|role| &role.text));
            }
        }
        by_variables.into_values().find(|roles| roles.len() == 1)?.pop_first().cloned()
    }

    /// Gives a host without a name the node definition that has its role, or that sets one of its variables.
    fn add_node(&self, host: &mut TypicalHost, role: Option<&str>) {
        let code = self.newest().code.environment();
        let of_role = role.and_then(|name| self.role_named(name)?.node.clone());
        let node = of_role.or_else(|| self.node_that_sets(&host.variables));
        // Skip a definition that only one version has. It has a sample of its own, which shows that change in one line.
        host.node = node.filter(|node| self.names.is_in_all_versions(node));
        if code.nodes().any(|node| node.to_string() != "default") {
            host.assumptions.insert(Assumption::Classes);
        }
        // The node definition sets some variables itself, so the host must not bring them.
        let (of_nodes, others): (Vec<_>, Vec<_>) =
            host.variables.iter().cloned().partition(|entry| code.may_set_in_node(entry.key));
        let Some(node) = &host.node else {
            // The default definition may take them from facts of the same names.
            for entry in of_nodes {
                host.facts = with_value(&host.facts, &[entry.key], entry.value);
            }
            return;
        };
        host.variables = Map::new(others);
        if let Some(model) = self.names.example_of(node) {
            host.name = made_up_name(&model);
        }
    }

    /// Finds a node definition that assigns one of the variables the same string.
    fn node_that_sets(&self, variables: &Map) -> Option<String> {
        for file in self.newest().code.files.iter().filter(|file| file.place.is_main_manifest()) {
            for assignment in &file.found.assignments {
                if let Owner::Node(at) = assignment.context.owner
                    && let Some(text) = assignment.value.as_literal()
                    && value_at(variables, &assignment.name).and_then(Value::as_str) == Some(text)
                {
                    return file.found.nodes[at].matches.first().map(ToString::to_string);
                }
            }
        }
        None
    }

    /// Sets the variables for the role, and those whose values are in the host's name.
    /// Unless the host `lacks_classes`, it takes from the name only the variables that the main manifest may set.
    fn add_variables(&self, host: &mut TypicalHost, role: Option<&str>, lacks_classes: bool) {
        let code = self.newest().code.environment();
        let of_node = self.roles.iter().find(|role| role.node.is_some() && role.node == host.node);
        let class = role.and_then(|name| self.role_named(name)).or(of_node);
        let role = class.map(|class| class.name.as_str()).or(role);
        for (variable, values) in &self.choices {
            let value = match role {
                Some(role) if roles::is_variable(variable) => {
                    let of_file = values.iter().find(|value| is_same_name(value, role));
                    let needs_value = host.node.is_none() && host.text(variable).is_none();
                    match (of_file, class) {
                        (None, Some(class)) if needs_value => {
                            Some(self.value_for(host, variable, class))
                        }
                        _ => of_file.map(String::as_str),
                    }
                }
                _ if roles::is_variable(variable) => None,
                _ if lacks_classes || code.may_set(Key::new(short_name(variable))) => {
                    longest_in(&host.name, values.iter()).map(String::as_str)
                }
                _ => None,
            };
            if let Some(value) = value {
                self.assume(host, variable, value);
            }
        }
        if let Some(class) = class {
            for variable in &self.role_variables {
                self.assume(host, variable, &class.name);
            }
        }
    }

    /// Sets a variable, unless the host has it, or the main manifest computes it from the name alone.
    pub(super) fn assume(&self, host: &mut TypicalHost, variable: &str, text: &str) {
        let site = self.newest();
        let code = site.code.environment();
        let path = steps(short_name(variable));
        if host.text(variable).is_some() || code.may_set_in_node(path[0]) && host.node.is_some() {
            return;
        }
        if code.may_set(path[0]) && !code.may_set_in_node(path[0]) && !variable.contains("facts.") {
            if host.matches_node && site.tree.scope(&host.facts(site)).lookup(variable).is_some() {
                return;
            }
            host.variables = with_value(&host.variables, &path, Value::string(text));
        } else {
            host.facts = with_value(&host.facts, &path, Value::string(text));
        }
        host.assumptions.insert(if roles::is_variable(variable) {
            Assumption::Classes
        } else {
            Assumption::Variable(shown_name(variable))
        });
    }

    /// For `include "node::${kind}"`, gives a host without `kind` a value such as `base`. Returns that class.
    fn assume_plain_class(&self, host: &mut TypicalHost) -> Option<String> {
        let code = &self.newest().code;
        for (start, variable) in &self.computed_classes {
            let exists = |name: &&str| code.may_define(&format!("{start}{name}"));
            if host.text(variable).is_none()
                && !self.role_variables.contains(variable)
                && let Some(name) = PLAIN_ROLES.into_iter().find(exists)
            {
                self.assume(host, variable, name);
                return Some(format!("{start}{name}"));
            }
        }
        None
    }

    /// Gives a host without a node definition the class of its role, unless the main manifest declares that anyway.
    ///
    /// A host that has neither a role nor any class gets the plainest role, and the classes that its data configures.
    fn add_classes(&self, host: &mut TypicalHost, role: Option<&Role>, data: &[Map]) {
        if let Some(role) = role {
            let (_, unknown) = self.first_classes(host);
            for variable in unknown.iter().filter(|variable| roles::is_variable(variable)) {
                self.assume(host, variable, self.value_for(host, variable, role));
            }
        }
        let mut revealed = host.clone();
        let mut declared = self.reveal_classes(&mut revealed);
        let has_class =
            role.is_some() || declared.iter().any(|class| self.newest().code.may_define(class));
        if !has_class && let Some(class) = self.assume_plain_class(host) {
            declared = vec![class];
        } else {
            *host = revealed;
        }
        let mut classes = BTreeSet::from_iter(role.map(|role| role.class.as_str()));
        if role.is_none() && declared.is_empty() && host.sample.classes().is_empty() {
            let exists = |name: &&str| {
                self.role_named(name).is_some()
                    || self.roles_with_data().any(|all| all.contains(*name))
            };
            if let Some(name) = PLAIN_ROLES.into_iter().find(exists) {
                classes.extend(self.role_named(name).map(|role| role.class.as_str()));
                self.add_variables(host, Some(name), false);
            }
            for key in data.iter().flatten().filter_map(|entry| entry.key.as_str()) {
                if self.sites.iter().any(|site| site.code.parameter(key).is_some()) {
                    classes.extend(key.rsplit_once("::").map(|(class, _)| class));
                }
            }
        }
        classes.retain(|class| declared.iter().all(|other| other != class));
        host.classes = classes.into_iter().map(str::to_owned).collect();
        if !host.classes.is_empty() {
            host.assumptions.insert(Assumption::Classes);
        }
    }
}

/// Returns a name in the domain of a model. The model's own name would make it read that host's data.
pub(super) fn made_up_name(model: &str) -> String {
    format!("sample.{}", domain_of(model))
}

/// Finds the longest value that a name has as whole words. `db-main1.fra` has `db`, `db_main` and `fra`.
fn longest_in<'v>(name: &str, values: impl Iterator<Item = &'v String>) -> Option<&'v String> {
    let words = |text: &str| {
        let parts =
            text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
        format!("-{}", parts.collect::<Vec<_>>().join("-"))
    };
    let name = words(name);
    // One bit for each ASCII character of the name. A value with any other letter is ruled out at once.
    let letters = name.bytes().fold(0_u128, |all, byte| all | (1 << byte));
    let is_in_name = |value: &&String| {
        if !value.bytes().all(|byte| !byte.is_ascii_alphanumeric() || letters & (1 << byte) != 0) {
            return false;
        }
        let wanted = words(value);
        let goes_on = |c: char| {
            c.is_ascii_alphabetic() || c.is_ascii_digit() && wanted.ends_with(char::is_numeric)
        };
        name.match_indices(&wanted).any(|(at, _)| !name[at + wanted.len()..].starts_with(goes_on))
    };
    values.filter(is_in_name).max_by_key(|value| value.len())
}
