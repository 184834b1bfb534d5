//! [`Given`]: what a run of Ansible gets from outside of the repository.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::PathPattern;
use strata_value::{Key, Map, Value};

use crate::layers::{Layers, Level, Rank, Segment, variables_in};
use crate::store::{self};
use crate::vault::Vault;

/// The starts of the names of facts that any host has, after `ansible_`.
const USUAL_FACTS: &str = "all_ipv architecture date_time default_ipv distribution domain env fqdn hostname \
    interfaces kernel lsb machine memtotal mounts nodename os_family pkg_mgr processor selinux service_mgr \
    system virtualization";

/// The inputs of a run that are not files of the project.
#[derive(Clone, Debug, Default)]
pub struct Given {
    /// Without it, nothing is decrypted.
    pub vault: Option<Arc<Vault>>,
    /// The variables of `-e`, weakest first. Each is a name for messages, and a map in YAML or JSON.
    pub extra_variables: Vec<(String, Arc<str>)>,
    /// By the name of the host, with or without `ansible_` in their names. Those of `*` are for any other host.
    pub facts: Arc<BTreeMap<String, Map>>,
    /// The encrypted or absent files that set nothing. A `*` stands for any text.
    pub assumed_missing: Vec<String>,
}

impl Given {
    pub(crate) fn assumes_missing(&self, file: &str) -> bool {
        self.assumed_missing.iter().any(|glob| {
            let pattern = PathPattern::of_pieces(glob.trim_start_matches("./").split('*'));
            let mut ends = file.match_indices('/').map(|(at, _)| &file[at + 1..]).chain([file]);
            ends.any(|end| pattern.matches(end))
        })
    }

    /// Whether a name is that of a fact, and so needs `inject_facts_as_vars`.
    pub(crate) fn is_fact(&self, host: &str, name: &str) -> bool {
        let is_usual = |rest: &str| USUAL_FACTS.split(' ').any(|start| rest.starts_with(start));
        !matches!(name, "ansible_facts" | "ansible_local")
            && (name.strip_prefix("ansible_").is_some_and(is_usual)
                || self.fact(host, name).is_some())
    }

    /// Returns a variable such as `ansible_os_family` or `ansible_facts`.
    pub(crate) fn fact(&self, host: &str, name: &str) -> Option<Value> {
        let facts = self.facts.get(host).or(self.facts.get("*"))?;
        let short_name = |name: &str| match name.strip_prefix("ansible_") {
            Some(rest) if rest != "local" => Key::new(rest),
            _ => Key::new(name),
        };
        if name == "ansible_facts" {
            let all = facts.iter().map(|it| (short_name(&it.key.to_string()), it.value.clone()));
            return Some(Value::map(all.collect::<Map>()));
        }
        facts.get(Key::known(name)?).or_else(|| facts.get(short_name(name))).cloned()
    }
}

impl Layers {
    /// Returns the given facts of a host that replace a variable. `is_defined` says whether a weaker level has a name.
    pub(crate) fn of_facts(&self, host: &str, is_defined: impl Fn(Key) -> bool) -> Option<Level> {
        let given = &self.store.given;
        let mut facts = Vec::new();
        for entry in given.facts.get(host).or(given.facts.get("*"))? {
            let name = format!("ansible_{}", entry.key.to_string().trim_start_matches("ansible_"));
            if let Some(key) = Key::known(&name).filter(|key| is_defined(*key)) {
                facts.push((key, entry.value.clone()));
            }
        }
        let layer = self.of_section("--facts", &Map::from_iter(facts))?;
        Some(Level::new(Rank::Facts, &format!("host {host}").into(), layer))
    }

    pub(crate) fn of_extra_variables(&self) -> Result<Arc<Segment>, Diagnostics> {
        let mut levels = Vec::new();
        for (name, text) in &self.store.given.extra_variables {
            let source = self.store.sources.add_private(name, Arc::clone(text));
            source.hide_values();
            let value = match self.store.decrypted(text, &source) {
                Some(value) => value?,
                None => store::parse(&source, &mut Diagnostics::new())?,
            };
            let Some(variables) = variables_in(&value) else {
                let error = Diagnostic::error("usage", "the extra variables must be a map");
                return Err(error
                    .at(span(value.origin()), "")
                    .hint("write `-e NAME=VALUE`")
                    .into());
            };
            let layer = self.of_section(name, &variables);
            levels.extend(layer.map(|layer| Level::new(Rank::Given, &name.as_str().into(), layer)));
        }
        Ok(self.segment(levels))
    }
}
