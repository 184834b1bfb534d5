//! A host that does not exist yet: `--node NEW --fact role=web`, or `--like web1 --fact site=fra`.

use strata_diagnostics::{Diagnostic, Diagnostics, full_name};
use strata_lookup::Facts;
use strata_site::model::sample::facts_of_name;
use strata_site::{Sample, Selection, host_label, host_name};
use strata_value::{Entry, Key, Map, Step, Value};

/// The hosts that show what a fact usually is.
pub const MAX_COMPARED: usize = 100;

/// The facts that Facter gives as booleans or numbers. This list counts only if no host has the fact.
const OF_FACTER: [&str; 9] = [
    "fips_enabled",
    "is_virtual",
    "memory.system.total_bytes",
    "os.selinux.enabled",
    "os.selinux.enforced",
    "physicalprocessorcount",
    "processorcount",
    "processors.count",
    "processors.physicalcount",
];

/// Describes a host that is not among those of a site.
#[derive(Clone, Debug, Default)]
pub struct NewHost {
    /// Its name. The default is `web1-new.example.com` for one like `web1.example.com`.
    pub name: Option<String>,
    /// The host or the sample whose facts it starts from. Without one, its other facts are unknown.
    pub like: Option<String>,
    /// Its own facts.
    pub facts: Map,
}

impl NewHost {
    /// Makes the host. A site has either `hosts` or `samples`.
    pub fn among(&self, hosts: &[Facts], samples: &[Sample]) -> Result<Facts, Diagnostics> {
        let facts = &shaped_like(&self.facts, hosts);
        let Some(like) = &self.like else {
            let sample = Sample::named(self.name.as_deref().unwrap_or("new"));
            return Ok(sample.with_facts(facts).host());
        };
        if samples.is_empty() {
            let names: Vec<_> = hosts.iter().map(host_name).collect();
            return self.copy_of(&hosts[position(like, &names)?], hosts, facts);
        }
        let labels: Vec<_> = samples.iter().map(Sample::label).collect();
        let model = &samples[position(like, &labels)?];
        let name = self.name_beside(model.certname().unwrap_or_default());
        let keeps_node = self.name.is_none();
        Ok(model.clone().renamed(&name, keeps_node).with_facts(facts).host())
    }

    fn name_beside(&self, model: &str) -> String {
        match (&self.name, model.split_once('.')) {
            (Some(name), _) => name.clone(),
            (None, Some((first, domain))) => format!("{first}-new.{domain}"),
            (None, None) if model.is_empty() => "new".to_owned(),
            (None, None) => format!("{model}-new"),
        }
    }

    fn copy_of(&self, model: &Facts, hosts: &[Facts], facts: &Map) -> Result<Facts, Diagnostics> {
        let certname = super::certname(model).unwrap_or_else(|| host_name(model).to_owned());
        let name = self.name_beside(&certname);
        let mut host = model.clone().with_name(&name).with_certname(&name);
        if self.name.is_none() {
            // A made-up name must not choose another node definition.
            host = host.with_node(&certname);
        }
        let is_of_name =
            |key: Key| matches!(key.as_str(), Some("certname" | "hostname" | "domain"));
        host.trusted = host.trusted.map(|trusted| {
            Map::new(trusted.iter().filter(|entry| !is_of_name(entry.key)).cloned().collect())
        });

        let own = merged(&renamed_facts(model, hosts, &name)?, &standard_facts(&host, &name)?)?;
        let own = merged(&own, facts)?;
        if let Some(trusted) = facts.get(Key::new("trusted")).and_then(Value::as_map) {
            host.trusted = Some(merged(&host.trusted.unwrap_or_default(), trusted)?);
        }
        // A parameter of the classifier would hide the new fact.
        let parameters =
            host.parameters().map_values(|_, it| own.get(it.key).unwrap_or(&it.value).clone());
        let classes = host.classes().clone();
        overridden(host.with_classification(parameters, classes), &own)
    }
}

/// Returns the facts that follow from a name, such as `hostname`. It leaves out those that the host lacks.
fn standard_facts(host: &Facts, name: &str) -> Result<Map, Diagnostics> {
    let mut facts = Map::default();
    for (fact, text) in facts_of_name(name) {
        let root = Key::new(fact.split('.').next().unwrap_or(fact));
        let is_there = fact_at(host, &[root]).is_some() || host.parameters().get(root).is_some();
        if is_there && !fact.starts_with("trusted.") {
            facts = merged(&facts, &Facts::from([(fact, text)]).values)?;
        }
    }
    Ok(facts)
}

/// Returns the facts that repeat the name of each host, with the new `name`. So `backup.id: web1` becomes `web9`.
///
/// Hosts such as `web` and `db` may be named after their roles. A copy keeps such a fact.
fn renamed_facts(model: &Facts, hosts: &[Facts], name: &str) -> Result<Map, Diagnostics> {
    const OF_GROUPS: [&str; 7] =
        ["environment", "group", "role", "service", "site", "stage", "tier"];
    let old_name = without_domain(host_name(model));
    let mut renamed = Map::default();
    // A model whose facts cannot be listed reports that when a level reads one.
    let all = Value::map(model.all().unwrap_or_default());
    for (path, leaf) in all.leaves() {
        let Some(domain) = leaf.as_str().and_then(|text| text.strip_prefix(old_name)) else {
            continue;
        };
        let Some(keys) = keys_of(path.steps()) else { continue };
        let is_of_group =
            keys.last().and_then(|key| key.as_str()).is_some_and(|last| OF_GROUPS.contains(&last));
        let mut others =
            hosts.iter().take(MAX_COMPARED).filter(|host| fact_at(host, &keys).is_some());
        if is_of_group
            || !has_own_name(model, &keys)
            || !others.all(|host| has_own_name(host, &keys))
        {
            continue;
        }
        let mut fact = Value::string(format!("{}{domain}", without_domain(name)));
        for key in keys.iter().rev() {
            fact = Value::map(Map::from_iter([(*key, fact)]));
        }
        renamed = merged(&renamed, fact.as_map().expect("a fact has a name"))?;
    }
    Ok(renamed)
}

fn without_domain(name: &str) -> &str {
    name.split('.').next().unwrap_or(name)
}

fn has_own_name(host: &Facts, path: &[Key]) -> bool {
    let fact = fact_at(host, path);
    fact.as_ref().and_then(Value::as_str).map(without_domain)
        == Some(without_domain(host_name(host)))
}

/// Returns `None` for a path into a list.
fn keys_of(steps: &[Step]) -> Option<Vec<Key>> {
    let mut keys = Vec::new();
    for step in steps {
        let Step::Key(key) = step else { return None };
        keys.push(*key);
    }
    Some(keys)
}

/// Gives each string among some facts the type that other hosts have there. A list is written with commas.
pub fn shaped_like(facts: &Map, hosts: &[Facts]) -> Map {
    fn shaped(value: &Value, path: &[Key], hosts: &[Facts]) -> Value {
        if let Some(map) = value.as_map() {
            let inner =
                |_, entry: &Entry| shaped(&entry.value, &[path, &[entry.key]].concat(), hosts);
            return Value::map(map.map_values(inner));
        }
        let usual = hosts.iter().take(MAX_COMPARED).find_map(|host| fact_at(host, path));
        match (value.as_str(), usual) {
            (Some(text), Some(usual)) => typed_like(text, &usual),
            (Some(text), None) if OF_FACTER.contains(&&*dotted(path)) => scalar_in(text),
            _ => value.clone(),
        }
    }
    facts.map_values(|_, entry| shaped(&entry.value, &[entry.key], hosts))
}

fn typed_like(text: &str, usual: &Value) -> Value {
    if let Some(members) = usual.as_seq() {
        let typed = |text| typed_like(text, members.first().unwrap_or(&Value::NULL));
        return Value::list(text.split_terminator(',').map(typed).collect::<Vec<_>>());
    }
    let scalar = scalar_in(text);
    let are_booleans = usual.as_bool().is_some() && scalar.as_bool().is_some();
    let are_numbers = usual.as_number().is_some() && scalar.as_number().is_some();
    if are_booleans || are_numbers { scalar } else { Value::string(text) }
}

/// Reads a number, or a boolean as YAML 1.1 spells it. Any other text is a string.
fn scalar_in(text: &str) -> Value {
    match text.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => Value::bool(true),
        "false" | "no" | "off" => Value::bool(false),
        _ => match strata_value::json::parse(text) {
            Ok(number) if number.as_number().is_some() => number,
            _ => Value::string(text),
        },
    }
}

fn dotted(path: &[Key]) -> String {
    Vec::from_iter(path.iter().map(Key::to_string)).join(".")
}

fn fact_at(host: &Facts, path: &[Key]) -> Option<Value> {
    let facts = Value::map(host.along(&[path.to_vec()]).ok()?);
    path.iter().try_fold(&facts, |value, key| value.as_map()?.get(*key)).cloned()
}

/// Finds a name, or the only one whose first part it is.
fn position(wanted: &str, names: &[&str]) -> Result<usize, Diagnostics> {
    let full = full_name(host_label(wanted), names.iter().copied());
    let found = names.iter().position(|name| Some(*name) == full);
    found.ok_or_else(|| Selection::no_match(wanted, names).into())
}

/// Returns a host as it would be in another environment.
///
/// Its certname is written out, because the caller may give it another name for display.
pub fn in_environment(host: &Facts, environment: &str) -> Facts {
    let mut moved = match super::certname(host) {
        Some(certname) if !host.is_sample() => host.clone().with_certname(certname),
        _ => host.clone(),
    };
    moved.environment = Some(environment.to_owned());
    moved
}

/// Merges the facts of `--fact` into those of a host.
pub(super) fn overridden(mut host: Facts, overrides: &Map) -> Result<Facts, Diagnostics> {
    if overrides.is_empty() {
        return Ok(host);
    }
    let overrides = &shaped_like(overrides, std::slice::from_ref(&host));
    // A map is merged into the fact of its name, so that fact must be complete.
    let mut own = host.values.clone();
    for entry in overrides.iter().filter(|entry| entry.value.as_map().is_some()) {
        let whole = host.along(&[vec![entry.key]]).map_err(|unknown| {
            let message = format!(
                "cannot change a part of the fact `{}` of `{}`: {}",
                entry.key,
                host_name(&host),
                unknown.reason()
            );
            Diagnostic::error("io", message).hint(unknown.help())
        })?;
        own = own.iter().chain(&whole).map(|entry| (entry.key, entry.value.clone())).collect();
    }
    host.values = merged(&own, overrides)?;
    Ok(host)
}

pub fn merged(base: &Map, top: &Map) -> Result<Map, Diagnostics> {
    let merged = strata_facts::merged(&Value::map(base.clone()), &Value::map(top.clone()))
        .map_err(|why| {
            Diagnostic::error("usage", format!("cannot apply `--fact`: {why}"))
                .hint("use fewer dots in the name")
        })?;
    Ok(merged.as_map().cloned().unwrap_or_default())
}
