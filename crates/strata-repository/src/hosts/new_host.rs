//! A host that does not exist yet: `--node NEW --fact role=web`, or `--like web1 --fact site=fra`.

use strata_diagnostics::{Diagnostic, Diagnostics, full_name};
use strata_lookup::Facts;
use strata_site::model::sample::facts_of_name;
use strata_site::{Sample, Selection, host_label, host_name};
use strata_value::{Key, Map, Value};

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
        let Some(like) = &self.like else {
            let sample = Sample::named(self.name.as_deref().unwrap_or("new"));
            return Ok(sample.with_facts(&self.facts).host());
        };
        if samples.is_empty() {
            let names: Vec<_> = hosts.iter().map(host_name).collect();
            return self.copy_of(&hosts[position(like, &names)?]);
        }
        let labels: Vec<_> = samples.iter().map(Sample::label).collect();
        let model = &samples[position(like, &labels)?];
        let name = self.name_beside(model.certname().unwrap_or_default());
        let keeps_node = self.name.is_none();
        Ok(model.clone().renamed(&name, keeps_node).with_facts(&self.facts).host())
    }

    fn name_beside(&self, model: &str) -> String {
        match (&self.name, model.split_once('.')) {
            (Some(name), _) => name.clone(),
            (None, Some((first, domain))) => format!("{first}-new.{domain}"),
            (None, None) if model.is_empty() => "new".to_owned(),
            (None, None) => format!("{model}-new"),
        }
    }

    fn copy_of(&self, model: &Facts) -> Result<Facts, Diagnostics> {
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

        let mut own = Map::default();
        for (fact, text) in facts_of_name(&name) {
            let root = Key::new(fact.split('.').next().unwrap_or(fact));
            let is_there = host.along(&[vec![root]]).is_ok_and(|facts| facts.get(root).is_some());
            if !fact.starts_with("trusted.") && (is_there || host.parameters().get(root).is_some())
            {
                own = merged(&own, &Facts::from([(fact, text)]).values)?;
            }
        }
        let own = merged(&own, &self.facts)?;
        // A parameter of the classifier would hide the new fact.
        let parameters =
            host.parameters().map_values(|_, it| own.get(it.key).unwrap_or(&it.value).clone());
        let classes = host.classes().clone();
        overridden(host.with_classification(parameters, classes), &own)
    }
}

/// Finds a name, or the only one whose first part it is.
fn position(wanted: &str, names: &[&str]) -> Result<usize, Diagnostics> {
    let full = full_name(host_label(wanted), names.iter().copied());
    let found = names.iter().position(|name| Some(*name) == full);
    found.ok_or_else(|| Selection::no_match(wanted, names).into())
}

/// Returns a host as it would be in another environment. It can then take another name for display.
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
