//! Reads a CCM document for all hosts.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_ccm::document::{Document, FactNames, LevelReport, Outcome, plain_data, whole_numbers};
use strata_ccm::environment::Environment;
use strata_codec::span;
use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostics, Severity, SourceFile};
use strata_files::path::{join, parent};
use strata_lookup::{Facts, LookupKey, Terms};
use strata_merge::Lists;
use strata_site::layers::{
    Choice, Form, Keys, Layer, LayerId, LayeredFleet, Level, Reading, RootKey, Rules, Table,
    name_of,
};
use strata_site::model::{About, parallel};
use strata_site::test::catalog::{BlankCatalog, TestedCatalog};
use strata_site::{Doubt, HostId};
use strata_value::{Entry, Key, Map, Origin, Value};

use crate::check;

pub(super) const ABOUT: &About = &About {
    name: "project",
    title: "the CCM document",
    flavor: Flavor::Goccy,
    terms: Terms::Document,
    instead_of_catalog: "`strata plan` shows the resources of a CCM manifest",
    ..About::WITH_FACTS
};

pub(crate) struct DocumentForm {
    pub file: Arc<SourceFile>,
    /// The section `ccm`, which has the resources of a CCM manifest.
    pub resources: Option<Value>,
    /// The time for `now()`.
    pub now: Option<i128>,
}

impl Form for DocumentForm {
    fn doubts(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        crate::ungathered::doubts(fleet, host, key.root())
    }

    fn tested_catalog<'f>(
        &self,
        fleet: &'f LayeredFleet,
        host: HostId,
    ) -> Result<Box<dyn TestedCatalog + 'f>, Diagnostics> {
        let found = check::of_ccm_manifest(fleet, host);
        let is_unchecked = found.iter().any(|message| message.severity == Severity::Note);
        check::require_no_errors(found)?;
        Ok(Box::new(if is_unchecked { BlankCatalog::Unknown } else { BlankCatalog::Empty }))
    }
}

pub(super) fn read(
    path: &str,
    data_key: &str,
    reading: &Reading,
    hosts: &[Facts],
) -> Result<Table, Diagnostics> {
    let file = reading.sources.add(path, crate::manifest::main_text(path, reading)?);
    file.hide_values();
    let document = Document::read(&file, data_key)?;
    let takes_first = document.deep_merge().is_none();
    let root = document.root();

    let layer = |entry: &Entry| {
        Some(Layer {
            name: entry.key.to_string(),
            start: span(entry.key_origin),
            values: entry.value.as_map()?.clone(),
            is_secret: reading.files.is_secret(path),
            ..Layer::of_file(path, Some(file.clone()), 0)
        })
    };
    let data = root.entry(Key::new(data_key));
    let mut layers = Vec::from_iter(data.and_then(layer));
    let base =
        if layers.is_empty() { Choice::Missing(data_key.to_owned()) } else { Choice::Read(0) };
    let mut sections = HashMap::new();
    for entry in root.get("overrides".into()).and_then(Value::as_map).into_iter().flatten() {
        if let Some(layer) = layer(entry) {
            sections.insert(entry.key_origin, layers.len());
            layers.push(layer);
        }
    }

    let mut levels = Vec::new();
    for entry in document.order() {
        let variables = entry.facts.iter().map(|fact| format!("facts.{fact}")).collect();
        levels.push(Level { origin: entry.origin, variables, ..Level::named(&entry.text) });
    }
    let entries = levels.len();
    let (choices, results): (Vec<_>, Vec<_>) = parallel::map(hosts, |host| {
        let (result, reports) = resolve(&document, host, reading.now);
        let mut choices: Vec<_> = reports.iter().map(|report| choice(report, &sections)).collect();
        // An error ends the search, so the remaining entries have no report.
        choices.resize(entries, Choice::NotSearched);
        (lowest_first(base.clone(), choices, takes_first), result)
    })
    .into_iter()
    .unzip();
    let origin = data.map_or(Origin::NONE, |entry| entry.key_origin);
    let base = Level { origin, ..Level::named(data_key) };

    let resources = root.get("ccm".into()).cloned();
    let rules = Rules {
        keys: Keys::OfDocument,
        as_data: |value| whole_numbers(&plain_data(value)),
        lists: Lists::Append,
        has_expressions: true,
        needs_a_key_in_each_layer: takes_first,
        // The resources of a CCM manifest may have credentials.
        hidden_section: if resources.is_some() { "ccm" } else { "sops" },
        ..Rules::PLAIN
    };
    Ok(Table {
        levels: lowest_first(base, levels, takes_first),
        keys: keys(&document, &layers, &credentials(&document, path, reading)),
        layers,
        choices,
        results,
        // Any value may have an expression, so no two hosts share a result.
        result_of: (0..hosts.len() as u32).collect(),
        main_file: Some(Arc::clone(&file)),
        warnings: document.warnings().clone(),
        ..Table::new(rules, DocumentForm { file, resources, now: reading.now })
    })
}

/// Orders the items of `order` from lowest to highest. In a deep merge the last entry wins. With `takes_first`, the first match does.
fn lowest_first<T>(base: T, mut of_entries: Vec<T>, takes_first: bool) -> Vec<T> {
    if takes_first {
        of_entries.reverse();
    }
    of_entries.insert(0, base);
    of_entries
}

/// Does what `strata resolve` does.
fn resolve(
    document: &Document,
    host: &Facts,
    now: Option<i128>,
) -> (Result<Map, Diagnostics>, Vec<LevelReport>) {
    let facts = match strata_site::layers::facts_along(host, &[Vec::new()]) {
        Ok(facts) => facts,
        Err(errors) => return (Err(errors), Vec::new()),
    };
    let names = FactNames { present: &facts, built_in: strata_facts::built_in_names() };
    if let Err(errors) = document.refuse_misspelled_levels(names) {
        return (Err(errors), Vec::new());
    }
    let mut environment = Environment::of_facts(facts);
    if let Some(now) = now {
        environment = environment.at_time(now);
    }
    let (result, trace) = document.explain(&environment);
    let checked = result.and_then(|data| {
        let broken = document.rules().check(&data);
        if broken.is_empty() { Ok(data.as_map().cloned().unwrap_or_default()) } else { Err(broken) }
    });
    (checked, trace.levels)
}

fn choice(report: &LevelReport, sections: &HashMap<Origin, LayerId>) -> Choice {
    match report.outcome {
        Outcome::Applied(origin) => Choice::Read(sections[&origin]),
        Outcome::NoSection => {
            Choice::Missing(report.name.as_ref().unwrap_or(&report.entry).clone())
        }
        Outcome::Empty => Choice::Undefined,
        Outcome::Base | Outcome::Behind => Choice::NotSearched,
    }
}

/// Lists the paths of the data that the resources use as credentials. `path` is that of the document.
fn credentials(document: &Document, path: &str, reading: &Reading) -> Vec<Vec<Key>> {
    let Some(section) = document.root().get("ccm".into()) else { return Vec::new() };
    let mut paths = crate::credentials::paths(section);
    let jet_file =
        section.as_map().and_then(|entries| entries.get("resources_jet_file".into())?.as_str());
    // If the file cannot be read, no host gets its resources.
    if let Some(name) = jet_file
        && let Ok(text) = crate::manifest::main_text(&join(parent(path), name), reading)
    {
        paths.extend(super::credentials::paths_in_jet(&text));
    }
    paths
}

fn keys(document: &Document, layers: &[Layer], credentials: &[Vec<Key>]) -> Vec<RootKey> {
    let names: BTreeSet<_> = layers.iter().flat_map(|layer| &layer.values).map(name_of).collect();
    let mut keys = Vec::new();
    for name in names {
        let is_in_key = |path: &str| path.trim_start_matches('\'').starts_with(name);
        let own = credentials.iter().filter_map(|path| path.strip_prefix(&[Key::new(name)]));
        keys.push(RootKey {
            credentials: own.map(<[Key]>::to_vec).collect(),
            deep_merge: document.deep_merge(),
            has_rule: document.rules().iter().any(|rule| is_in_key(rule.key())),
            ..RootKey::new(Key::new(name))
        });
    }
    keys
}
