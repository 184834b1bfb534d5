//! Selects the hosts of `deploy` and `publish`. Unlike other commands, these can name a host that has no saved facts.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use strata_apply::is_same_host;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, one_line};
use strata_manifest::Failure;
use strata_repository::hosts::is_one_host;
use strata_rollout::deploy::MachineIdentity;
use strata_site::{Selection, parallel};
use strata_value::{Key, Map};

use super::fact_update::{FactUpdate, Gauges};
use super::hosts::{HostFacts, HostFinder, ProjectHost, failure, is_file_name, reader};

/// The result of [`HostFinder::among`].
pub struct SelectedNames {
    /// The positions of the selected names, in ascending order.
    pub positions: Vec<usize>,
    /// The first of them that is selected only because the condition lacks its facts.
    pub undecided: Option<usize>,
}

impl HostFinder {
    /// Returns the selected hosts of `from`, and one without facts for each other name.
    pub fn to_deploy(
        &self,
        from: Option<&Path>,
        sources: &SourceMap,
    ) -> Result<Vec<ProjectHost>, Failure> {
        let mut select = self.select.clone();
        let known = self.known(from, sources)?;
        // `web1` is not new if `web1.example.com` is known. Otherwise that host would be deployed without its facts.
        let is_new = |name: &String| {
            !Selection::is_glob(name) && !known.iter().any(|host| is_same_host(&host.name, name))
        };
        let mut new = Vec::new();
        if select.condition.is_none() {
            (new, select.names) = select.names.into_iter().partition(is_new);
        }
        // Without a selection, all known hosts are meant. With only new names, none is.
        let mut hosts = Vec::new();
        if select.is_given() || new.is_empty() {
            if known.is_empty() {
                let error = Diagnostic::error("usage", "selecting hosts needs their facts");
                let hint = "name each host with `--node NAME`, or pass `--facts DIR`";
                return Err(Failure::of_configuration(error.hint(hint)));
            }
            hosts = self.selected(&select, known, sources)?;
        }
        for name in new {
            if name.contains('@') || !is_file_name(&name) {
                let error =
                    Diagnostic::error("usage", format!("`{name}` is not the name of a host"));
                let hint = "set the user in ~/.ssh/config, or pass `--ssh 'ssh -l USER'`";
                return Err(Failure::of_configuration(error.hint(hint)));
            }
            if hosts.iter().all(|host| host.name != name) {
                let facts =
                    HostFacts::Read { source: name.clone(), host: strata_facts::Host::default() };
                hosts.push(ProjectHost { name, facts, overrides: self.typed_overrides() });
            }
        }
        Ok(hosts)
    }

    /// Returns what the facts in `from` say about the machine of each host, selected or not.
    pub fn identities(
        &self,
        from: Option<&Path>,
        sources: &SourceMap,
    ) -> Result<BTreeMap<String, MachineIdentity>, Failure> {
        let known = self.known(from, sources)?;
        let identities = parallel::map(&known, |host| {
            // A host with broken facts fails alone, when it is compiled.
            let written = host.as_written(reader(sources).without_locations());
            let identity = written.map(|(_, host)| MachineIdentity::of(&host.facts));
            (host.name.clone(), identity.unwrap_or_default())
        });
        Ok(identities.into_iter().collect())
    }

    /// Returns the hosts that have saved facts in `from`.
    pub(super) fn known(
        &self,
        from: Option<&Path>,
        sources: &SourceMap,
    ) -> Result<Vec<ProjectHost>, Failure> {
        match from {
            Some(file) if is_one_host(file) && self.select.name().is_some() => {
                Ok(vec![self.one(file, "--facts", sources)?])
            }
            Some(from) if !is_empty(from) => self.listed(from, sources),
            _ => Ok(Vec::new()),
        }
    }

    /// Selects among names. Only a condition reads the facts in `from`.
    pub fn among(
        &self,
        names: &[&str],
        from: Option<&Path>,
        sources: &SourceMap,
    ) -> Result<SelectedNames, Diagnostics> {
        let mut hosts = Vec::new();
        if self.select.condition.is_some() {
            let from = from.ok_or_else(|| {
                let hint = "add `--facts DIR`, or set `facts` in strata.toml";
                Diagnostic::error("usage", "`--where` needs facts").hint(hint)
            })?;
            hosts = self.listed(from, sources)?;
            hosts.sort_by(|a, b| a.name.cmp(&b.name));
        }
        let facts = |at: usize| {
            let found = hosts.binary_search_by_key(&names[at], |host| &host.name).ok()?;
            self.facts_for_condition(&hosts[found], sources)
        };
        let positions = self.select.compile(sources)?.of_names(names, None, facts)?;
        let is_undecided = |at: &usize| self.select.condition.is_some() && facts(*at).is_none();
        let undecided = positions.iter().copied().find(is_undecided);
        Ok(SelectedNames { positions, undecided })
    }
}

impl ProjectHost {
    /// Returns the host with the facts that it has just reported, as its file would have them after a save.
    ///
    /// Fails if the host contradicts a fact that was written by hand, because all other commands go by that.
    pub fn refreshed(&self, fresh: &Map, sources: &SourceMap) -> Result<Self, Failure> {
        let (source, mut host) = self.as_written(reader(sources)).map_err(failure)?;
        let update = FactUpdate::new(&host.facts, fresh, Gauges::Refresh);
        let mut errors = Diagnostics::new();
        for fact in update.contradicted.iter().filter(|fact| !self.overrides_fact(fact)) {
            let fact = one_line(&fact.join("."));
            let message = format!("the host reports another `{fact}` than its facts file has");
            let hint = "correct one of them, or remove the fact from the file";
            errors.push(Diagnostic::error("facts-overridden", message).hint(hint));
        }
        if !errors.is_empty() {
            return Err(Failure::of_configuration(errors));
        }
        host.facts = update.facts;
        let facts = HostFacts::Read { source, host };
        Ok(Self { name: self.name.clone(), facts, overrides: self.overrides.clone() })
    }

    /// Whether `--fact` replaces this fact, and so wins over both the file and the host.
    fn overrides_fact(&self, path: &[&str]) -> bool {
        let mut members = &self.overrides;
        for step in path {
            let Some(value) = members.get(Key::new(step)) else { return false };
            let Some(inner) = value.as_map() else { return true };
            members = inner;
        }
        false
    }
}

/// Whether this is a directory that has only hidden files, such as `.gitkeep`.
fn is_empty(path: &Path) -> bool {
    let is_hidden = |entry: fs::DirEntry| entry.file_name().as_encoded_bytes().starts_with(b".");
    fs::read_dir(path).is_ok_and(|mut entries| entries.all(|entry| entry.is_ok_and(is_hidden)))
}
