//! [`Sample`]: a made-up host of which only some facts are known, such as "any host with `role=web`".
//!
//! A site of Puppet without facts is checked on samples. `--node NEW --fact …` makes one too.

pub mod known;
pub mod systems;

use std::sync::Arc;

use strata_lookup::Facts;
use strata_lookup::facts::string_at;
use strata_value::{Key, Map, Value};

use super::DEFAULT_ENVIRONMENT;
use super::hosts::SUFFIX;
use known::KnownFacts;

/// The variables that hold a host's whole name, its first part, and its domain.
pub const FULL_NAMES: [&str; 4] = ["trusted.certname", "clientcert", "fqdn", "networking.fqdn"];
pub const SHORT_NAMES: [&str; 3] = ["trusted.hostname", "hostname", "networking.hostname"];
pub const DOMAINS: [&str; 3] = ["trusted.domain", "domain", "networking.domain"];

/// What is known about some hosts.
#[derive(Clone, Default)]
pub struct Sample {
    pub label: String,
    /// Whether the label looks like the name of a real host.
    pub needs_suffix: bool,
    pub certname: Option<String>,
    /// What chooses the node definition, if the name does not.
    pub node: Option<String>,
    /// The role class that it is named for.
    pub role: Option<String>,
    pub environment: Option<String>,
    pub facts: KnownFacts,
    /// The variables that are not facts, because code sets them.
    pub variables: Map,
    pub classes: Map,
}

/// Lists the facts that a name implies if Puppet has its default settings, as dotted names with their values.
pub fn facts_of_name(name: &str) -> Vec<(&'static str, &str)> {
    let all_with =
        |facts: &'static [&'static str], value| facts.iter().map(move |fact| (*fact, value));
    let Some((first, domain)) = name.split_once('.') else {
        // Without a domain, the name says nothing about `fqdn` and `networking.fqdn`.
        return all_with(&FULL_NAMES[..2], name).chain(all_with(&SHORT_NAMES, name)).collect();
    };
    let names = all_with(&FULL_NAMES, name).chain(all_with(&SHORT_NAMES, first));
    names.chain(all_with(&DOMAINS, domain)).collect()
}

impl Sample {
    /// What to call a sample in messages.
    pub(crate) const NOUN: &str = "sample host";

    /// Makes the sample of a host of which only the name is known.
    pub fn named(name: &str) -> Self {
        let mut sample = Self { label: name.to_owned(), ..Self::default() };
        sample.set_name(name);
        sample
    }

    /// Makes the sample of a host that a team has listed. The fact `environment` also chooses its environment.
    pub fn listed(name: &str, facts: &Map) -> Self {
        let environment = string_at(facts, "environment").map(str::to_owned);
        Self { environment, ..Self::named(name).with_facts(facts) }
    }

    /// Gives it another name, but keeps its role class. The new name chooses the node definition, unless it `keeps_node`.
    #[must_use]
    pub fn renamed(mut self, name: &str, keeps_node: bool) -> Self {
        if let Some(role) = self.role.take() {
            self.classes = known::with_value(&self.classes, &[Key::new(&role)], Value::NULL);
        }
        name.clone_into(&mut self.label);
        self.node = if keeps_node { self.node.or(self.certname.take()) } else { None };
        self.set_name(name);
        self
    }

    /// Adds facts. A map adds its entries, and leaves the others unknown.
    #[must_use]
    pub fn with_facts(mut self, facts: &Map) -> Self {
        self.add_facts("", facts);
        let others = self.variables.iter().filter(|variable| facts.get(variable.key).is_none());
        self.variables = Map::new(others.cloned().collect());
        self
    }

    /// Whether it has another value for one of these facts, so that no host with them fits it.
    pub fn contradicts(&self, facts: &Map) -> bool {
        known::differ(&self.facts.values, facts) || known::differ(&self.variables, facts)
    }

    /// Puts it into one of several environments.
    #[must_use]
    pub fn in_environment(mut self, name: &str) -> Self {
        if name != DEFAULT_ENVIRONMENT {
            self.label = format!("{}@{name}", self.label);
        }
        self.environment = Some(name.to_owned());
        self
    }

    /// Returns a host whose other variables are unknown.
    pub fn host(&self) -> Facts {
        let suffix = if self.needs_suffix { SUFFIX } else { "" };
        let mut host = Facts::default()
            .with_name(format!("{}{suffix}", self.label))
            .with_variables(&self.variables)
            .with_classification(Map::default(), self.classes.clone());
        host.environment.clone_from(&self.environment);
        host.trusted = self.facts.values.get(Key::new("trusted")).and_then(Value::as_map).cloned();
        if let Some(node) = &self.node {
            host = host.with_node(node);
        }
        // The source of a sample is not read at once, so this cannot fail.
        host.with_source(Arc::new(self.facts.clone())).unwrap_or_default()
    }

    /// Sets a fact, and those that follow from it, as `os.family` does from `os.name`.
    pub fn set_fact(&mut self, name: &str, value: Value) {
        for (name, value) in systems::implied(name, value) {
            self.facts.set(name, value);
        }
    }

    pub fn add_facts(&mut self, prefix: &str, facts: &Map) {
        for entry in facts {
            let name = format!("{prefix}{}", entry.key);
            match entry.value.as_map() {
                Some(inner) => self.add_facts(&format!("{name}."), inner),
                None => self.set_fact(&name, entry.value.clone()),
            }
        }
    }

    pub fn set_name(&mut self, name: &str) {
        self.certname = Some(name.to_owned());
        self.needs_suffix = true;
        for (fact, text) in facts_of_name(name) {
            self.facts.set(fact, Value::string(text));
        }
    }
}
