//! Ansible. `strata-ansible` evaluates each host, and this puts the results into a table.
//!
//! Hosts differ in how many levels they have at each step of precedence, so the table has as many as any host needs.

mod answers;
mod explain;
mod files;

use std::sync::{Arc, OnceLock};

use hashbrown::{HashMap, HashSet};
use strata_ansible::{Layout, Project, Selection, Values};
use strata_codec::yaml::Flavor;
use strata_diagnostics::Diagnostics;
use strata_lookup::{Facts, LookupKey};
use strata_site::layers::{
    Choice, Form, Found, HostRules, Layer, LayerId, LayeredFleet, Level, Reading, RootKey, Rules,
    Table, Trace,
};
use strata_site::model::{About, HostId, Location, WrittenFile, host_name, parallel};
use strata_site::secrets::PublishingFilter;
use strata_value::{Entry, Key, Map, SecretTrail, Value};

pub(crate) use answers::error_of;
pub(crate) use files::{distinct_files, hide_secrets_by_content};

pub(crate) const ABOUT: &About = &About {
    name: "ansible",
    title: "the Ansible inventory",
    contents: Some("rendered files"),
    decrypts: false,
    flavor: Flavor::PyYaml,
    host_variables: &["facts.groups"],
    instead_of_catalog: "`strata lookup --all` shows the variables",
    test_examples: "\
#   where: '\"web\" in facts.groups'   the hosts; by default, all
#   expect: {proxy_port: 443}        exact values
#   absent: [legacy_port]            variables that must not be set
#   assert:                          Expr conditions
#     - len(lookup(\"ntp_servers\")) >= 2
",
    ..About::PLAIN
};

const RULES: Rules =
    Rules { is_evaluated: true, is_installed: strata_ansible::is_installed, ..Rules::PLAIN };

pub(crate) struct AnsibleForm {
    pub project: Project,
    pub selection: Selection,
    /// For each host of the fleet, its position in the project. An older revision may lack a host.
    pub positions: Vec<Option<usize>>,
    /// The values of each host of the project, by its position. Each is evaluated on first use.
    values: Vec<OnceLock<Result<Values, Diagnostics>>>,
}

/// Lists the hosts of a project. The environment of each is the name of its inventory.
pub fn hosts_of(project: &Project) -> Vec<Facts> {
    let mut hosts = Vec::new();
    for host in project.hosts() {
        let groups: Vec<_> = host.groups.iter().map(Value::string).collect();
        let mut facts = Facts::from(Map::from_iter([(Key::new("groups"), Value::list(groups))]));
        facts.environment = Some(host.inventory.clone());
        hosts.push(facts.with_name(&host.name));
    }
    hosts
}

/// Like [`hosts_of`], without the `localhost` that only a play names.
pub(crate) fn listed_hosts_of(project: &Project) -> Vec<Facts> {
    let hosts = hosts_of(project).into_iter().zip(project.hosts());
    hosts.filter(|(_, host)| !host.is_implicit).map(|(facts, _)| facts).collect()
}

/// Finds one of the [hosts](hosts_of) of any revision. A second inventory turns `web1` into `live:web1`.
pub(crate) fn position_of(project: &Project, host: &Facts) -> Option<usize> {
    let name = host_name(host);
    if let Some(position) = project.host(name) {
        return Some(position);
    }
    let inventory = host.environment.as_deref()?;
    let prefix = format!("{inventory}:");
    let position = match name.strip_prefix(&prefix) {
        Some(short_name) => project.host(short_name),
        None => project.host(&(prefix + name)),
    };
    position.filter(|position| project.hosts()[*position].inventory == inventory)
}

/// Reads a project from the files of a reading.
pub fn read_project(layout: &Layout, reading: &Reading) -> Project {
    Project::read(Arc::clone(&reading.files), Arc::clone(&reading.sources), layout)
}

/// Evaluates some hosts of a project that was [read](read_project) with the same `reading`.
pub fn fleet_of(
    project: Project,
    selection: &Selection,
    reading: &Reading,
    hosts: &Arc<[Facts]>,
) -> LayeredFleet {
    let table = if project.errors().has_errors() {
        Table::broken(project.errors().clone(), hosts.len())
    } else {
        table_of(AnsibleForm {
            positions: hosts.iter().map(|host| position_of(&project, host)).collect(),
            values: project.hosts().iter().map(|_| OnceLock::new()).collect(),
            selection: selection.clone(),
            project,
        })
    };
    LayeredFleet::new(ABOUT, table, reading, hosts)
}

fn table_of(form: AnsibleForm) -> Table {
    let results = parallel::map_deep(&form.positions, |position| form.result_at(*position));
    let host_ids = 0..form.positions.len() as HostId;
    let chains: Vec<&[_]> = host_ids
        .clone()
        .map(|host| form.values_of(host).map_or(&[][..], |own| &own.levels))
        .collect();
    let (levels, first_levels) = levels_for(&chains);

    let mut ids: HashMap<_, LayerId> = HashMap::new();
    let mut layers = Vec::new();
    let mut choices = Vec::new();
    for chain in chains {
        let mut of_host = vec![Choice::NotSearched; levels.len()];
        let mut next_levels = first_levels.clone();
        for level in chain {
            let position = next_levels[level.step()];
            next_levels[level.step()] += 1;
            let id = *ids.entry(Arc::as_ptr(&level.layer)).or_insert_with(|| {
                layers.push(layer_of(&level.layer, position));
                layers.len() - 1
            });
            of_host[position] = Choice::Read(id);
        }
        choices.push(of_host);
    }
    let rules_of = |host| {
        let sealed = form.values_of(host).map_or_default(Values::encrypted_files);
        HostRules { sealed_files: sealed.into_iter().cloned().collect(), ..HostRules::default() }
    };

    let names: HashSet<_> =
        layers.iter().flat_map(|layer| &layer.values).map(|entry| entry.key).collect();
    Table {
        host_rules: host_ids.clone().map(rules_of).collect(),
        levels,
        layers,
        keys: names.into_iter().map(RootKey::new).collect(),
        choices,
        results,
        result_of: host_ids.collect(),
        notes: form.project.notes(),
        ..Table::new(RULES, form)
    }
}

/// Lists enough levels for all hosts, and the position of the first one at each step.
fn levels_for(chains: &[&[strata_ansible::Level]]) -> (Vec<Level>, Vec<usize>) {
    let mut levels = Vec::new();
    let mut first_levels = Vec::new();
    for (step, name) in strata_ansible::Level::STEPS.iter().enumerate() {
        let counts =
            chains.iter().map(|chain| chain.iter().filter(|level| level.step() == step).count());
        first_levels.push(levels.len());
        levels.extend((0..counts.max().unwrap_or(0)).map(|_| Level::named(name)));
    }
    (levels, first_levels)
}

fn layer_of(own: &strata_ansible::Layer, level: usize) -> Layer {
    Layer {
        values: own.values.clone(),
        errors: own.errors.clone(),
        is_whole_file: own.is_whole_file,
        ..Layer::of_file(&own.file, own.source.clone(), level)
    }
}

impl AnsibleForm {
    /// Evaluates the host at a position of the project, whether or not the fleet has it.
    pub(crate) fn values_at(&self, position: usize) -> &Result<Values, Diagnostics> {
        self.values[position].get_or_init(|| self.project.values(position, &self.selection))
    }

    /// Returns `None` if the host fails, or is not in this revision.
    pub(crate) fn values_of(&self, host: HostId) -> Option<&Values> {
        self.values_at(self.positions[host as usize]?).as_ref().ok()
    }

    fn result_at(&self, position: Option<usize>) -> Result<Map, Diagnostics> {
        let Some(position) = position else { return Ok(Map::default()) };
        let values = self.values_at(position).as_ref().map_err(Clone::clone)?;
        let mut entries = Vec::with_capacity(values.keys.len());
        for &key in &values.keys {
            let variants = values.variants(key);
            if let Some(first) = variants.first() {
                entries.push(Entry {
                    key,
                    key_origin: first.answer.definition,
                    value: first.answer.value.clone(),
                });
            }
        }
        Ok(Map::new(entries))
    }
}

impl Form for AnsibleForm {
    fn skipped_files(&self) -> Vec<String> {
        self.project.files_without_owner().into_iter().map(|(file, _)| file).collect()
    }

    fn find(&self, host: HostId, key: &LookupKey) -> Result<Found, Diagnostics> {
        self.values_of(host).map_or(Ok(Found::default()), |values| self.find_in(values, key))
    }

    fn trace(&self, _: &LayeredFleet, host: HostId, key: &LookupKey) -> Option<Trace> {
        let values = self.values_of(host);
        Some(Trace {
            levels: values.map_or_default(|values| self.explain(values, key)),
            references: values.map_or_default(|values| self.inputs(values, key)),
        })
    }

    fn readers_of<'k>(&self, keys: &[&'k str]) -> Vec<(&'k str, Location)> {
        let hosts: Vec<_> =
            (0..self.positions.len() as HostId).filter_map(|host| self.values_of(host)).collect();
        let mut readers = Vec::new();
        for key in keys {
            let lines = self.project.lines_that_read(key, &hosts).into_iter();
            readers.extend(lines.map(|(file, line)| (*key, Location { file, line })));
        }
        readers
    }

    fn written_files(&self, fleet: &LayeredFleet, host: HostId) -> Option<Vec<WrittenFile>> {
        Some(self.values_of(host).map_or_default(|values| self.files_of(fleet, values)))
    }

    fn add_secrets(&self, filter: &mut PublishingFilter) {
        filter.add_guessed_lines(self.project.trail().map_or_default(SecretTrail::lines));
    }
}
