//! Reads the settings of Onceover, a tool that tests a control repository by compiling its roles with sample facts.
//!
//! Each *fact set* in `spec/factsets` becomes a sample. `spec/onceover.yaml` says which sets each role is tested with.

use std::collections::BTreeMap;

use strata_diagnostics::SourceFile;
use strata_files::{escape_glob, path};
use strata_hiera::index::Reader;
use strata_hiera::{Facts, Tree};
use strata_value::{Entry, Key, Map, Value, json};

use crate::data_file::read_lossy;
use strata_site::model::sample::known::{steps, value_at, with_value};

const MAX_BYTES: u64 = 4 << 20;

/// How deep groups are resolved. They may contain each other in a loop.
const MAX_DEPTH: usize = 4;

/// The members of Puppet's variable `trusted`.
const TRUSTED_MEMBERS: [&str; 6] =
    ["authenticated", "certname", "domain", "extensions", "external", "hostname"];

/// A file in `spec/factsets`.
pub(super) struct FactSet {
    /// The facts without `clientcert` and `trusted`, because other hosts may borrow them.
    pub facts: Map,
    /// Onceover names the node after the `certname` in `trusted`.
    pub certname: Option<String>,
    /// It has `trusted.extensions` and `trusted.external`, if the file does.
    pub trusted: Map,
}

/// Returns the fact sets by their names.
///
/// One that cannot be read is left out, and the other samples cover its hosts.
pub(super) fn fact_sets(tree: &Tree, directory: &str) -> BTreeMap<String, FactSet> {
    let pattern = path::join(&escape_glob(directory), "spec/factsets/*.json");
    let mut all = BTreeMap::new();
    for path in tree.files().glob(&pattern).unwrap_or_default() {
        let Some(text) = read_lossy(tree.files(), &path, MAX_BYTES) else { continue };
        let Ok(facts) = Facts::parse(&text) else { continue };
        let name = path.rsplit('/').next().unwrap_or_default().trim_end_matches(".json");
        let is_fact =
            |entry: &&Entry| !matches!(entry.key.as_str(), Some("clientcert" | "trusted"));
        // If the facts are below `values`, the trusted ones may be beside them.
        let document = json::parse(&text).unwrap_or(Value::NULL);
        let beside = document.as_map().filter(|entries| value_at(entries, "values").is_some());
        let beside = beside.cloned().unwrap_or_default();
        let written =
            map_or_empty(value_at(&beside, "trusted").or(value_at(&facts.values, "trusted")));
        let external =
            value_at(&beside, "trusted_external").or(value_at(&facts.values, "trusted.external"));
        let set = FactSet {
            facts: Map::new(facts.values.iter().filter(is_fact).cloned().collect()),
            certname: value_at(&written, "certname").and_then(Value::as_str).map(str::to_owned),
            trusted: trusted_facts(&written, external),
        };
        all.insert(name.to_owned(), set);
    }
    all
}

/// `written` is the set's `trusted`. Onceover takes extensions from its top and from its `extensions`.
fn trusted_facts(written: &Map, external: Option<&Value>) -> Map {
    let mut extensions = map_or_empty(value_at(written, "extensions"));
    for entry in written {
        if !TRUSTED_MEMBERS.contains(&entry.key.as_str().unwrap_or_default()) {
            extensions = with_value(&extensions, &[entry.key], entry.value.clone());
        }
    }
    let external = map_or_empty(external);
    let mut trusted = Map::default();
    for (name, entries) in [("trusted.extensions", extensions), ("trusted.external", external)] {
        if !entries.is_empty() {
            trusted = with_value(&trusted, &steps(name), Value::map(entries));
        }
    }
    trusted
}

/// Lists each of `classes` with each fact set that the `test_matrix` of `onceover.yaml` pairs it with.
pub(super) fn pairs(tree: &Tree, directory: &str, classes: &[&str]) -> Vec<(String, String)> {
    let path = path::join(directory, "spec/onceover.yaml");
    let text = read_lossy(tree.files(), &path, MAX_BYTES).unwrap_or_default();
    let Ok(document) = Reader::Yaml.parse(&SourceFile::new("onceover.yaml", text)) else {
        return Vec::new();
    };
    let settings = document.value.as_map().cloned().unwrap_or_default();
    let rows = value_at(&settings, "test_matrix").and_then(Value::as_seq).into_iter().flatten();
    let mut pairs = Vec::new();
    for row in rows.filter_map(Value::as_map).flatten() {
        let Some(listed) = row.value.as_map().and_then(|entries| value_at(entries, "classes"))
        else {
            continue;
        };
        let nodes = members(&settings, &row.key.to_value(), &[], MAX_DEPTH);
        for class in members(&settings, listed, classes, MAX_DEPTH) {
            pairs.extend(nodes.iter().map(|node| (class.clone(), node.clone())));
        }
    }
    pairs
}

/// Resolves a name, a `/pattern/` over `classes`, a group, a list, or a map with `include` and `exclude`.
fn members(settings: &Map, value: &Value, classes: &[&str], depth: usize) -> Vec<String> {
    if let Some(list) = value.as_seq() {
        return list.iter().flat_map(|item| members(settings, item, classes, depth)).collect();
    }
    let resolve = |inner: Option<&Value>| match (inner, depth.checked_sub(1)) {
        (Some(inner), Some(depth)) => members(settings, inner, classes, depth),
        _ => Vec::new(),
    };
    if let Some(map) = value.as_map() {
        let excluded = resolve(value_at(map, "exclude"));
        let mut included = resolve(value_at(map, "include"));
        included.retain(|name| !excluded.contains(name));
        return included;
    }
    let name = value.as_str().unwrap_or_default();
    if let Some(pattern) = name.strip_circumfix('/', '/') {
        let Ok(pattern) = regex::Regex::new(pattern) else { return Vec::new() };
        let matching = classes.iter().filter(|class| pattern.is_match(class));
        return matching.map(ToString::to_string).collect();
    }
    let group = |kind| value_at(settings, kind)?.as_map()?.get(Key::new(name));
    match (name, group("node_groups").or_else(|| group("class_groups"))) {
        ("all_nodes", _) => resolve(value_at(settings, "nodes")),
        ("all_classes", _) => resolve(value_at(settings, "classes")),
        (_, None) => vec![name.to_owned()],
        (_, group) => resolve(group),
    }
}

fn map_or_empty(value: Option<&Value>) -> Map {
    value.and_then(Value::as_map).cloned().unwrap_or_default()
}
