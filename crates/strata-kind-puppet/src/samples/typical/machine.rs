//! The facts that Facter and the agent give on a typical machine.
//!
//! `machines.yaml` has them in sections: for any system, for a kernel and for a family. This file merges the sections
//! that apply, and adds the facts of the release and the legacy facts.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use strata_hiera::{FactSource, Facts, UnknownFact};
use strata_site::model::sample::systems::OF_MACHINE;
use strata_value::{Key, Map, Value};

use super::System;
use crate::legacy_facts::is_legacy;
use strata_site::model::sample::known::{merged, steps, value_at, with_value};

/// The sections of `machines.yaml`. A test makes sure that the file parses.
static MACHINES: LazyLock<Map> =
    LazyLock::new(|| Facts::parse(include_str!("machines.yaml")).unwrap_or_default().values);

/// The agent of a typical host.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Agent {
    Puppet7,
    Puppet8,
    /// With the setting `include_legacy_facts`.
    #[default]
    Puppet8WithLegacyFacts,
}

impl Agent {
    /// Leaves out the facts that this agent does not send.
    pub(super) fn sent(self, facts: Map) -> Map {
        if self != Self::Puppet8 {
            return facts;
        }
        Map::new(facts.iter().filter(|entry| !self.withholds(entry.key)).cloned().collect())
    }

    fn withholds(self, fact: Key) -> bool {
        self == Self::Puppet8 && fact.as_str().is_some_and(is_legacy)
    }
}

/// All facts of a typical host. A custom fact that it lacks is unknown.
pub(super) struct TypicalFacts {
    pub values: Map,
    /// The facts of the machine. They count as complete, so a member that they lack is undefined rather than unknown.
    pub machine: Map,
    /// The dotted names of what is taken to be unset.
    pub unset: Arc<BTreeSet<String>>,
    pub agent: Agent,
}

impl TypicalFacts {
    /// Whether code reads into an interface or a disk that the typical machine lacks. Real hosts probably have it.
    fn lacks_device(&self, name: Key, path: &[Key]) -> bool {
        let device = match (name.as_str(), path) {
            (Some("networking"), [list, _, ..]) if list.as_str() == Some("interfaces") => {
                &path[..2]
            }
            (Some("disks" | "partitions" | "mountpoints"), [_, ..]) => &path[..1],
            _ => return false,
        };
        // Without a further step, the code may only ask whether the device is there.
        path.len() > device.len()
            && self.values.get(name).is_some_and(|value| !has_path(value, device))
    }
}

impl FactSource for TypicalFacts {
    fn fact(&self, name: Key, path: &[Key]) -> Result<Option<Value>, UnknownFact> {
        let value = self.values.get(name);
        let is_unset = |end| self.unset.contains(&crate::catalog::dotted(name, &path[..end]));
        let is_known = self.machine.get(name).is_some() && !self.lacks_device(name, path)
            || value.is_some_and(|value| has_path(value, path))
            || self.agent.withholds(name)
            || !self.unset.is_empty() && (0..=path.len()).any(is_unset);
        if is_known { Ok(value.cloned()) } else { Err(UnknownFact::of_sample()) }
    }

    fn all(&self) -> Result<Map, UnknownFact> {
        let facts = self.values.iter().filter(|entry| entry.key.as_str() != Some("trusted"));
        Ok(Map::new(facts.cloned().collect()))
    }

    fn names(&self) -> Vec<&str> {
        self.values.iter().filter_map(|entry| entry.key.as_str()).collect()
    }

    fn sample(&self) -> Option<&Map> {
        Some(&self.values)
    }
}

fn has_path(value: &Value, path: &[Key]) -> bool {
    let (Some(map), [first, rest @ ..]) = (value.as_map(), path) else { return true };
    map.get(*first).is_some_and(|value| has_path(value, rest))
}

/// Returns the facts of a machine. Without a system, they are those that all systems share.
pub(super) fn facts_of(system: Option<&System>, agent: Agent) -> Map {
    let section = |name| MACHINES.get(Key::new(name)).and_then(Value::as_map).cloned();
    let mut facts = section("any").unwrap_or_default();
    if agent == Agent::Puppet7 {
        facts = merged(&facts, &section("puppet7").unwrap_or_default());
    }
    if let Some(system) = system {
        for more in [system.kernel(), system.family()].into_iter().filter_map(section) {
            facts = merged(&facts, &more);
        }
        for (name, text) in facts_of_release(system) {
            facts = with_value(&facts, &steps(name), Value::string(text));
        }
    }
    merged(&facts, &legacy_facts(&facts))
}

fn facts_of_release(system: &System) -> Vec<(&'static str, String)> {
    let release = system.release.as_str();
    let mut facts = Vec::new();
    let mut add = |name, text: &str| facts.push((name, text.to_owned()));
    add("kernel", system.kernel());
    add("os.name", system.name);
    add("os.family", system.family());
    add("os.release.major", release);

    let has_minor = !matches!(system.name, "Ubuntu" | "windows" | "Fedora" | "Amazon");
    let full = if has_minor { format!("{release}.0") } else { release.to_owned() };
    add("os.release.full", &full);
    if has_minor {
        add("os.release.minor", "0");
    }
    match system.kernel() {
        "Linux" => {
            add("os.distro.id", system.name);
            add("os.distro.codename", system.codename().unwrap_or("n/a"));
            add("os.distro.description", &system.to_string());
            add("os.distro.release.major", release);
            add("os.distro.release.full", &full);
        }
        "Darwin" => {
            add("os.macosx.version.major", release);
            add("os.macosx.version.minor", "0");
            add("os.macosx.version.full", &full);
            // `os.release` is that of the kernel. Apple went from macOS 15 to 26.
            let kernel = match release.parse::<u32>() {
                Ok(product @ ..26) => product + 9,
                Ok(product) => product - 1,
                Err(_) => 19,
            };
            add("os.release.major", &kernel.to_string());
            add("kernelmajversion", &format!("{kernel}.0"));
            for name in ["os.release.full", "kernelrelease", "kernelversion"] {
                add(name, &format!("{kernel}.0.0"));
            }
        }
        _ => {}
    }
    facts
}

/// Derives facts such as `osfamily` and `ipaddress_eth0` from the structured ones.
fn legacy_facts(facts: &Map) -> Map {
    let mut all = Vec::new();
    for (legacy, modern) in OF_MACHINE {
        all.extend(value_at(facts, modern).map(|value| (Key::new(legacy), value.clone())));
    }
    if let Some(interfaces) = value_at(facts, "networking.interfaces").and_then(Value::as_map) {
        let names: Vec<_> = interfaces.iter().map(|entry| entry.key.to_string()).collect();
        all.push((Key::new("interfaces"), Value::string(names.join(","))));
        for name in names {
            for (legacy, modern) in OF_MACHINE {
                let Some(member) = modern.strip_prefix("networking.") else { continue };
                if let Some(value) = value_at(interfaces, &format!("{name}.{member}")) {
                    all.push((Key::new(&format!("{legacy}_{name}")), value.clone()));
                }
            }
        }
    }
    all.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_system_has_the_facts_that_modules_expect() {
        for system in System::all() {
            let facts = facts_of(Some(&system), Agent::Puppet7);
            let primary = value_at(&facts, "networking.primary").unwrap().as_str().unwrap();
            let address = format!("ipaddress_{primary}");
            for name in ["osfamily", "architecture", "kernelversion", "processorcount", &address] {
                assert!(value_at(&facts, name).is_some(), "{system} lacks {name}");
            }
        }
    }
}
