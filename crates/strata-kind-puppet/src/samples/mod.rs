//! Hosts that are made from the names in a repository, for a site that has no facts.
//!
//! | the repository has | sample |
//! | --- | --- |
//! | `nodes/web1.example.com.yaml`, or `node 'web1.example.com'` | `web1.example.com` |
//! | `roles/db.yaml` | `role=db` |
//! | `node /^web\d+/` | `node /^web\d+/` |
//! | the class `role::mail`, if no other sample has it | `role::mail` |
//! | `spec/factsets/CentOS-7.json` | `CentOS-7` |
//! | Debian 12 in `metadata.json` | `os.name=Debian,os.release.major=12` |
//!
//! A sample has the variables that its name implies, and all others are unknown. It stands for every host
//! that *fits*: one that has those variables. Samples overlap, and each host fits at least one, because each
//! runs some node definition. A site without node definitions gets the sample `any host`.
//!
//! Catalogs and diffs show one *typical* host for each sample, which makes [assumptions](Assumption).
//!
//! A host's name implies its certname, `fqdn`, `hostname` and `domain`, and a system's name its
//! family and kernel. A name does not tell `4` from `"4"`, or `true` from `"true"`, so code sees
//! such a variable as opaque, unless it is a version. A variable is assumed to name one file:
//! `roles/%{role}.yaml` does not lead to another level's file through `..`.

mod known;
mod onceover;
mod paths;
mod roles;
mod systems;
mod typical;

use std::collections::BTreeMap;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_files::path;
use strata_hiera::{Facts, Tree};
use strata_puppet::{Environment, NodeMatch};
use strata_value::{Key, Map, Value};

use known::KnownFacts;
pub(crate) use roles::is_role;
use strata_site::model::DEFAULT_ENVIRONMENT;
use strata_site::model::hosts::SUFFIX;
pub use strata_site::model::hosts::{label, short_name};
pub(crate) use typical::TypicalHost;
pub use typical::{Assumption, System};

/// The name of the file in which a team lists its hosts. They replace the samples from the names in the repository.
pub const HOST_LIST: &str = "strata-hosts.yaml";

/// The variables that hold a host's whole name, and those that hold its first part.
const FULL_NAMES: [&str; 4] = ["trusted.certname", "clientcert", "fqdn", "networking.fqdn"];
const SHORT_NAMES: [&str; 3] = ["trusted.hostname", "hostname", "networking.hostname"];
const DOMAINS: [&str; 3] = ["trusted.domain", "domain", "networking.domain"];

/// What is known about some hosts.
#[derive(Clone, Default)]
pub struct Sample {
    label: String,
    /// Whether the label looks like the name of a real host.
    needs_suffix: bool,
    certname: Option<String>,
    /// What chooses the node definition, if the name does not.
    node: Option<String>,
    /// The role class that it is named for.
    role: Option<String>,
    environment: Option<String>,
    facts: KnownFacts,
    /// The variables that are not facts, because code sets them.
    variables: Map,
    classes: Map,
}

/// Makes the samples of some versions of one tree, sorted by their labels.
pub fn of_trees(trees: &[Tree]) -> Vec<Sample> {
    let mut all = BTreeMap::new();
    for tree in trees {
        let tree = tree.twin().in_checkout();
        let lazy_code = crate::code::LazyCode::of(&tree);
        let code = lazy_code.environment();
        let mut samples = of_nodes(code);
        let files = paths::matches(&tree);
        samples.extend(files.values().map(|it| Sample::of_variables(it, code)));
        samples.extend(of_roles(&tree, code, files.values().flatten()));
        samples.extend(of_fact_sets(&tree, &code.layout().directory));
        let systems = systems::supported(&tree, &code.layout().directory);
        samples.extend(systems.iter().map(|it| Sample::of_variables(it, code)));
        let classes = main_class(&tree, code);
        for mut sample in samples {
            sample.classes = classes.clone();
            // A file tells more than a node definition of the same name, and comes later.
            all.insert(sample.label.clone(), sample);
        }
    }
    // `nodes/web1.yaml` of `%{hostname}` is for the host of `node 'web1.example.com'`.
    let certnames = all.values().filter_map(|it| it.certname.as_deref()?.split_once('.'));
    let first_parts: HashSet<_> = certnames.map(|(first, _)| first.to_owned()).collect();
    all.retain(|label, it| {
        !label.is_empty() && (it.certname.is_some() || !first_parts.contains(label))
    });
    all.into_values().collect()
}

/// Whether a name matches a node definition other than `default`.
pub fn has_node_definition(tree: &Tree, name: &str) -> bool {
    let lazy_code = crate::code::LazyCode::of(tree);
    let code = lazy_code.environment();
    let node = code.node_of(Some(name)).and_then(|at| code.nodes().nth(at));
    node.is_some_and(|node| *node != NodeMatch::Default)
}

/// Lists the facts that a name implies if Puppet has its default settings, as dotted names with their values.
pub fn facts_of_name(name: &str) -> Vec<(&'static str, &str)> {
    let mut facts = Vec::new();
    let Some((first, domain)) = name.split_once('.') else {
        facts.extend(FULL_NAMES[..2].iter().chain(&SHORT_NAMES).map(|it| (*it, name)));
        return facts;
    };
    facts.extend(FULL_NAMES.map(|it| (it, name)));
    facts.extend(SHORT_NAMES.map(|it| (it, first)));
    facts.extend(DOMAINS.map(|it| (it, domain)));
    facts
}

impl Sample {
    /// Makes the sample of a host of which only the name is known.
    pub fn named(name: &str) -> Self {
        let mut sample = Self { label: name.to_owned(), ..Self::default() };
        sample.set_name(name);
        sample
    }

    /// Makes the sample of a host in the [`HOST_LIST`]. The fact `environment` also chooses its environment.
    pub fn listed(name: &str, facts: &Map) -> Self {
        let environment = facts.get(Key::new("environment")).and_then(Value::as_str);
        Self { environment: environment.map(str::to_owned), ..Self::named(name).with_facts(facts) }
    }

    /// Gives it another name. That chooses its node definition, unless it `keeps_node`.
    #[must_use]
    pub fn renamed(mut self, name: &str, keeps_node: bool) -> Self {
        if let Some(role) = self.role.take() {
            self.classes = known::with_value(&self.classes, &[Key::new(&role)], Value::NULL);
        }
        name.clone_into(&mut self.label);
        self.node = self.node.or(self.certname.take()).filter(|_| keeps_node);
        self.set_name(name);
        self
    }

    /// Adds facts. A map adds its entries, and leaves the others unknown.
    #[must_use]
    pub fn with_facts(mut self, facts: &Map) -> Self {
        self.add_facts("", facts);
        self.variables = Map::new(
            self.variables.iter().filter(|it| facts.get(it.key).is_none()).cloned().collect(),
        );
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

    /// The name by which users choose it.
    pub fn label(&self) -> &str {
        &self.label
    }

    /// The name of its hosts, if it has one.
    pub fn certname(&self) -> Option<&str> {
        self.certname.as_deref()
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

    fn of_variables(variables: &[paths::Assignment], code: &Environment) -> Self {
        let text_of = |names: &[&str]| {
            let found = variables.iter().find(|it| names.contains(&short_name(&it.variable)));
            found.map(|it| it.text.as_str())
        };
        let mut sample = Self::default();
        let name = match (text_of(&FULL_NAMES), text_of(&SHORT_NAMES), text_of(&DOMAINS)) {
            (Some(name), ..) => Some(name.to_owned()),
            (None, Some(first), Some(domain)) => Some(format!("{first}.{domain}")),
            _ => None,
        };
        let mut parts = Vec::new();
        if let Some(name) = &name {
            sample.set_name(name);
            parts.push(name.clone());
        } else if let Some(first) = text_of(&SHORT_NAMES) {
            sample.needs_suffix = true;
            for variable in SHORT_NAMES {
                sample.facts.set(variable, Value::string(first));
            }
            parts.push(first.to_owned());
        }
        for assignment in variables {
            let short = systems::modern_name(short_name(&assignment.variable));
            let is_in_name = FULL_NAMES.contains(&short)
                || SHORT_NAMES.contains(&short)
                || name.is_some() && DOMAINS.contains(&short);
            // All samples read the files of the default environment.
            let is_usual = is_environment(short) && assignment.text == DEFAULT_ENVIRONMENT;
            if !is_in_name && !is_usual {
                let shown = short
                    .trim_start_matches("trusted.extensions.")
                    .trim_start_matches("server_facts.");
                parts.push(format!("{shown}={}", assignment.text));
            }
            sample.set(assignment, code);
        }
        Self { label: parts.join(","), ..sample }
    }

    fn set(&mut self, assignment: &paths::Assignment, code: &Environment) {
        let written = assignment.variable.trim_start_matches("::");
        let root = written.split('.').next().unwrap_or(written);
        if is_environment(written) {
            self.environment = Some(assignment.text.clone());
        } else if root.contains("::")
            || root != "facts" && root != "trusted" && code.may_set(Key::new(root))
        {
            self.variables =
                known::with_value(&self.variables, &known::steps(written), assignment.value());
        } else {
            self.set_fact(short_name(written), assignment.value());
        }
    }

    fn set_fact(&mut self, name: &str, value: Value) {
        for (name, value) in systems::implied(name, value) {
            self.facts.set(name, value);
        }
    }

    fn add_facts(&mut self, prefix: &str, facts: &Map) {
        for entry in facts {
            let name = format!("{prefix}{}", entry.key);
            match entry.value.as_map() {
                Some(inner) => self.add_facts(&format!("{name}."), inner),
                None => self.set_fact(&name, entry.value.clone()),
            }
        }
    }

    fn set_name(&mut self, name: &str) {
        self.certname = Some(name.to_owned());
        self.needs_suffix = true;
        for (fact, text) in facts_of_name(name) {
            self.facts.set(fact, Value::string(text));
        }
    }
}

fn is_of_name(variable: &str) -> bool {
    FULL_NAMES.iter().chain(&SHORT_NAMES).chain(&DOMAINS).any(|it| *it == variable)
}

fn is_environment(variable: &str) -> bool {
    matches!(variable, "environment" | "server_facts.environment")
}

fn of_nodes(code: &Environment) -> Vec<Sample> {
    let of_node = |node: &NodeMatch| match node {
        NodeMatch::Name(name) => Sample::named(name),
        _ => Sample {
            label: format!("node {node}"),
            node: Some(node.to_string()),
            ..Sample::default()
        },
    };
    let samples: Vec<_> = code.nodes().map(of_node).collect();
    if samples.is_empty() {
        return vec![Sample { label: "any host".to_owned(), ..Sample::default() }];
    }
    samples
}

/// Makes a sample for each role class that has neither a node definition nor a data file.
///
/// It knows no variable. Only its typical host has the class, so a version without the class does not fail.
fn of_roles<'a>(
    tree: &Tree,
    code: &Environment,
    of_files: impl Iterator<Item = &'a paths::Assignment>,
) -> Vec<Sample> {
    let with_data: Vec<_> = of_files.filter(|it| roles::is_variable(&it.variable)).collect();
    let mut all = roles::of_tree(tree, code);
    all.retain(|role| role.node.is_none() && !with_data.iter().any(|it| role.is_named(&it.text)));
    all.into_iter()
        .map(|role| Sample {
            role: Some(role.class.clone()),
            label: role.class,
            ..Sample::default()
        })
        .collect()
}

/// Onceover's fact sets lack the site's own facts, and a real name.
fn of_fact_sets(tree: &Tree, directory: &str) -> Vec<Sample> {
    let mut samples = Vec::new();
    for (label, set) in onceover::fact_sets(tree, directory) {
        let mut sample = Sample { label, needs_suffix: true, ..Sample::default() };
        sample.add_facts("", &set.trusted);
        for entry in &set.facts {
            sample.facts.set_at(&[entry.key], entry.value.clone());
        }
        samples.push(sample);
    }
    samples
}

/// In a module's own repository, each sample declares the class that has the module's name.
fn main_class(tree: &Tree, code: &Environment) -> Map {
    let layout = code.layout();
    match &layout.own_module {
        Some(name) if tree.files().exists(&path::join(&layout.directory, "manifests/init.pp")) => {
            Map::from_iter([(Key::new(name), Value::NULL)])
        }
        _ => Map::default(),
    }
}
