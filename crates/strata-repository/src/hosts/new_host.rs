//! A host that does not exist yet: `--node NEW --fact role=web`, or `--like web1 --fact site=fra`.
//!
//! With `--like`, the new host is a copy of its *model*, here `web1`, under another name. Each `--fact` is a string on
//! the command line, and takes the type that the fact has on other hosts. That also holds for a host that exists.

use strata_diagnostics::{Diagnostic, Diagnostics, full_name};
use strata_lookup::Facts;
use strata_lookup::facts::overlay;
use strata_site::model::sample::facts_of_name;
use strata_site::model::sample::known::{value_along, with_value};
use strata_site::{Sample, Selection, host_label, host_name};
use strata_value::{Entry, Key, Map, Step, Value};

/// The most hosts to ask what a fact usually is.
pub const MAX_COMPARED: usize = 100;

/// The facts that Facter gives as booleans or numbers. This list counts only if no host has the fact.
const TYPED_BY_FACTER: [&str; 9] = [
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
        let labels: Vec<_> = samples.iter().map(|sample| sample.label.as_str()).collect();
        let model = &samples[position(like, &labels)?];
        let name = self.name_beside(model.certname.as_deref().unwrap_or_default());
        let keeps_node = self.name.is_none();
        Ok(model.clone().renamed(&name, keeps_node).with_facts(facts).host())
    }

    /// Returns the given name, or makes one up from that of the model.
    fn name_beside(&self, model: &str) -> String {
        match (&self.name, model.split_once('.')) {
            (Some(name), _) => name.clone(),
            (None, Some((first, domain))) => format!("{first}-new.{domain}"),
            (None, None) if model.is_empty() => "new".to_owned(),
            (None, None) => format!("{model}-new"),
        }
    }

    /// Copies a model, gives the copy its own name in all facts, and then adds the `facts` of the user.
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
        let parameters = host
            .parameters()
            .map_values(|_, entry| own.get(entry.key).unwrap_or(&entry.value).clone());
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

/// Renames the facts in which every host has its own name. For a copy of `web1` named `web9`, `backup.id` becomes `web9`.
///
/// Hosts may also be named after a group, as `web` is after `role: web`. The copy keeps such a fact.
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
        let fact = Value::string(format!("{}{domain}", without_domain(name)));
        renamed = merged(&renamed, &with_value(&Map::default(), &keys, fact))?;
    }
    Ok(renamed)
}

fn without_domain(name: &str) -> &str {
    name.split('.').next().unwrap_or(name)
}

/// Whether the fact at a path is the name of the host, with any domain.
fn has_own_name(host: &Facts, path: &[Key]) -> bool {
    let fact = fact_at(host, path);
    fact.as_ref().and_then(Value::as_str).map(without_domain)
        == Some(without_domain(host_name(host)))
}

/// Returns `None` for a path into a list.
fn keys_of(steps: &[Step]) -> Option<Vec<Key>> {
    steps.iter().map(|step| if let Step::Key(key) = step { Some(*key) } else { None }).collect()
}

/// Gives each string in `facts` the type that `hosts` have at its path. So `4` may become a number, and `a,b` a list.
pub fn shaped_like(facts: &Map, hosts: &[Facts]) -> Map {
    shaped_below(&[], facts, hosts)
}

fn shaped_below(above: &[Key], facts: &Map, hosts: &[Facts]) -> Map {
    facts.map_values(|_, Entry { key, value, .. }| {
        let path = &[above, &[*key]].concat();
        if let Some(inner) = value.as_map() {
            return Value::map(shaped_below(path, inner, hosts));
        }
        let usual = hosts.iter().take(MAX_COMPARED).find_map(|host| fact_at(host, path));
        match (value.as_str(), usual) {
            (Some(text), Some(usual)) => typed_like(text, &usual),
            (Some(text), None) if TYPED_BY_FACTER.contains(&&*dotted(path)) => scalar_in(text),
            _ => value.clone(),
        }
    })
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
    value_along(&host.along(&[path.to_vec()]).ok()?, path).cloned()
}

/// Finds the position of a name. `web1` also finds `web1.example.com`, unless that is ambiguous.
fn position(wanted: &str, names: &[&str]) -> Result<usize, Diagnostics> {
    let full = full_name(host_label(wanted), names.iter().copied());
    let found = names.iter().position(|name| Some(*name) == full);
    found.ok_or_else(|| Selection::default().unmatched(wanted, names).into())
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
        own = overlay(&own, &whole);
    }
    host.values = merged(&own, overrides)?;
    Ok(host)
}

/// Merges facts at all depths. `top` wins.
pub fn merged(base: &Map, top: &Map) -> Result<Map, Diagnostics> {
    let merged = strata_facts::merged(&Value::map(base.clone()), &Value::map(top.clone()))
        .map_err(|why| {
            Diagnostic::error("usage", format!("cannot apply `--fact`: {why}"))
                .hint("use fewer dots in the name")
        })?;
    Ok(merged.as_map().cloned().unwrap_or_default())
}
