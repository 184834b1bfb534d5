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

mod onceover;
mod paths;
mod roles;
mod systems;
mod typical;
pub(crate) mod unlisted;

use std::collections::BTreeMap;

use hashbrown::HashSet;
use strata_files::path;
use strata_hiera::Tree;
use strata_puppet::{Environment, NodeMatch};
use strata_site::Sample;
use strata_site::model::DEFAULT_ENVIRONMENT;
pub(crate) use strata_site::model::hosts::short_name;
use strata_site::model::sample::systems::modern_name;
use strata_site::model::sample::{DOMAINS, FULL_NAMES, SHORT_NAMES, known};
use strata_value::{Key, Map, Value};

pub(crate) use roles::is_role;
pub(crate) use typical::TypicalHost;
pub use typical::{Assumption, System};

/// The name of the file in which a team lists its hosts. They replace the samples from the names in the repository.
pub const HOST_LIST: &str = "strata-hosts.yaml";

/// Makes the samples of some versions of one tree, sorted by their labels.
pub fn of_trees(trees: &[Tree]) -> Vec<Sample> {
    let mut all: BTreeMap<String, Sample> = BTreeMap::new();
    for tree in trees {
        let tree = tree.twin().in_checkout();
        let lazy_code = crate::code::LazyCode::of(&tree);
        let code = lazy_code.environment();
        let mut samples = of_nodes(code);
        let files = paths::matches(&tree);
        samples.extend(files.values().map(|variables| of_variables(variables, code)));
        samples.extend(of_roles(&tree, code, files.values().flatten()));
        for (label, set) in onceover::fact_sets(&tree, &code.layout().directory) {
            let namesake = samples.iter().rfind(|sample| sample.label == label).or(all.get(&label));
            let sample = namesake.cloned().unwrap_or(Sample { label, ..Sample::default() });
            samples.push(with_fact_set(sample, &set));
        }
        let systems = systems::supported(&tree, &code.layout().directory);
        samples.extend(systems.iter().map(|variables| of_variables(variables, code)));
        let classes = main_class(&tree, code);
        for mut sample in samples {
            sample.classes = classes.clone();
            // The later sample of a label wins. So that of a data file replaces that of a node definition, which tells less.
            all.insert(sample.label.clone(), sample);
        }
    }
    // Drop a short name if its full name has a sample: `nodes/web1.yaml` of `%{hostname}` is for `node 'web1.example.com'`.
    let certnames = all.values().filter_map(|sample| sample.certname.as_deref()?.split_once('.'));
    let first_parts: HashSet<_> = certnames.map(|(first, _)| first.to_owned()).collect();
    all.retain(|label, sample| {
        !label.is_empty() && (sample.certname.is_some() || !first_parts.contains(label))
    });
    all.into_values().collect()
}

/// Whether a name matches a node definition other than `default`.
pub(crate) fn has_node_definition(tree: &Tree, name: &str) -> bool {
    let lazy_code = crate::code::LazyCode::of(tree);
    matching_node(lazy_code.environment(), name).is_some_and(|node| *node != NodeMatch::Default)
}

/// Returns the node definition that a host of this name runs.
fn matching_node<'c>(code: &'c Environment, name: &str) -> Option<&'c NodeMatch> {
    code.nodes().nth(code.node_of(Some(name))?)
}

/// Makes the sample that has these variables. Its label has the host's name, if any, and then the other variables.
fn of_variables(variables: &[paths::Assignment], code: &Environment) -> Sample {
    let text_of = |names: &[&str]| {
        let found =
            variables.iter().find(|assignment| names.contains(&short_name(&assignment.variable)));
        found.map(|assignment| assignment.text.as_str())
    };
    let mut sample = Sample::default();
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
        let short = modern_name(short_name(&assignment.variable));
        let is_in_name = FULL_NAMES.contains(&short)
            || SHORT_NAMES.contains(&short)
            || name.is_some() && DOMAINS.contains(&short);
        // All samples read the files of the default environment, so the label leaves that out.
        let is_usual = is_environment(short) && assignment.text == DEFAULT_ENVIRONMENT;
        if !is_in_name && !is_usual {
            let shown =
                short.trim_start_matches("trusted.extensions.").trim_start_matches("server_facts.");
            parts.push(format!("{shown}={}", assignment.text));
        }
        assign(&mut sample, assignment, code);
    }
    Sample { label: parts.join(","), ..sample }
}

/// Sets a variable of a sample: as its environment, as a variable that code would set, or else as a fact.
fn assign(sample: &mut Sample, assignment: &paths::Assignment, code: &Environment) {
    let written = assignment.variable.trim_start_matches("::");
    let root = crate::hierarchy::root_variable(written);
    if is_environment(written) {
        sample.environment = Some(assignment.text.clone());
    } else if root.contains("::")
        || root != "facts" && root != "trusted" && code.may_set(Key::new(root))
    {
        sample.variables =
            known::with_value(&sample.variables, &known::steps(written), assignment.value());
    } else {
        sample.set_fact(short_name(written), assignment.value());
    }
}

/// Whether a variable follows from a host's name, as `fqdn`, `hostname` and `domain` do.
fn is_of_name(variable: &str) -> bool {
    FULL_NAMES.iter().chain(&SHORT_NAMES).chain(&DOMAINS).any(|name| *name == variable)
}

fn is_environment(variable: &str) -> bool {
    matches!(variable, "environment" | "server_facts.environment")
}

fn of_nodes(code: &Environment) -> Vec<Sample> {
    let samples: Vec<_> = code.nodes().map(of_node).collect();
    if samples.is_empty() {
        return vec![Sample { label: "any host".to_owned(), ..Sample::default() }];
    }
    samples
}

fn of_node(node: &NodeMatch) -> Sample {
    match node {
        NodeMatch::Name(name) => Sample::named(name),
        _ => Sample {
            label: format!("node {node}"),
            node: Some(node.to_string()),
            ..Sample::default()
        },
    }
}

/// Makes a sample for each role class that has neither a node definition nor a data file.
///
/// It knows no variable. Only its typical host has the class, so a version without the class does not fail.
fn of_roles<'a>(
    tree: &Tree,
    code: &Environment,
    of_files: impl Iterator<Item = &'a paths::Assignment>,
) -> Vec<Sample> {
    let with_data: Vec<_> =
        of_files.filter(|assignment| roles::is_variable(&assignment.variable)).collect();
    let mut samples = Vec::new();
    for role in roles::of_tree(tree, code) {
        if role.node.is_none() && !with_data.iter().any(|named| role.is_named(&named.text)) {
            let label = role.class.clone();
            samples.push(Sample { label, role: Some(role.class), ..Sample::default() });
        }
    }
    samples
}

/// Adds one of Onceover's fact sets to the sample of its name. The set may lack the site's own facts.
fn with_fact_set(mut sample: Sample, set: &onceover::FactSet) -> Sample {
    sample.needs_suffix = true;
    if sample.certname.is_none()
        && let Some(certname) = &set.certname
    {
        sample.set_name(certname);
        if *certname != sample.label {
            sample.node = Some(certname.clone());
        }
    }
    sample.add_facts("", &set.trusted);
    for entry in &set.facts {
        sample.facts.set_at(&[entry.key], entry.value.clone());
    }
    sample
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
