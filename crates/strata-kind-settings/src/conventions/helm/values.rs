//! Computes the values of a Helm release from the *given* files, which Helm gets with `-f`, and the defaults of its charts.
//!
//! Helm takes three steps, and so does [`release`]:
//!
//! 1. It fills in the defaults of all charts, to see which conditions hold. It drops the other subcharts.
//! 2. From the innermost chart outwards, it copies the defaults of subcharts into those of their parent, and then the
//!    values that the parent imports. Nulls stay.
//! 3. It fills in the defaults again, from the outermost chart inwards. A null deletes the default that it meets.
//!
//! In step 3, the parent's own nulls reach a subchart only if a given file has the key of that subchart.

use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, one_line};
use strata_settings::shared::overlay;
use strata_value::{Entry, Key, Map, Path, Value};

use super::chart::{Chart, Dependency};

const GLOBAL: &str = "global";

/// The result of [`release`].
pub(crate) struct Release {
    pub values: Map,
    /// The enabled dependencies at any depth, each before the chart that has it.
    pub subcharts: Vec<Subchart>,
}

/// An enabled dependency.
#[derive(Clone)]
pub(crate) struct Subchart {
    /// The keys that lead to the values of its parent.
    pub parent: Vec<Key>,
    pub dependency: Dependency,
}

/// A chart with its subcharts, as the three steps change it.
struct Node<'d> {
    defaults: Map,
    children: Vec<(&'d Dependency, Self)>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Nulls {
    Stay,
    Delete,
}

/// Takes the three steps. `given` is the merge of the given files, and `defaults` is the chart's `values.yaml`.
pub(crate) fn release(
    given: &Map,
    defaults: &Map,
    dependencies: &[Dependency],
) -> Result<Release, Diagnostics> {
    let mut root = Node::new(defaults.clone(), dependencies);
    let mut subcharts = Vec::new();
    if !dependencies.is_empty() {
        let all = root.fill(given, Nulls::Delete)?;
        let tags = map_at(&all, &[Key::new("tags")]).cloned().unwrap_or_default();
        root.drop_disabled(&all, &tags);
        root.import()?;
        root.list(&[], &mut subcharts);
    }
    Ok(Release { values: root.fill(given, Nulls::Delete)?, subcharts })
}

impl Subchart {
    /// Returns the keys that lead to its values.
    pub(crate) fn path(&self) -> Vec<Key> {
        [&self.parent[..], &[self.dependency.key]].concat()
    }

    pub(crate) fn chart(&self) -> Option<&Arc<Chart>> {
        self.dependency.chart.as_ref()
    }

    /// Lists the paths below which it may have defaults that Strata cannot read.
    pub(crate) fn unknown_paths(&self) -> Vec<Path> {
        if self.chart().is_some() {
            return Vec::new();
        }
        let imports = self.dependency.imports.iter();
        let all = imports.map(|it| [&self.parent[..], &it.parent].concat()).chain([self.path()]);
        all.map(|keys| path_of(&keys)).collect()
    }
}

impl<'d> Node<'d> {
    fn new(defaults: Map, dependencies: &'d [Dependency]) -> Self {
        let mut children = Vec::new();
        for dependency in dependencies {
            let child = match &dependency.chart {
                Some(chart) => Self::new(chart.defaults.clone(), &chart.dependencies),
                None => Self::new(Map::default(), &[]),
            };
            children.push((dependency, child));
        }
        Self { defaults, children }
    }

    /// Removes the subcharts that a condition or a tag turns off (step 1). `values` are those of this chart.
    fn drop_disabled(&mut self, values: &Map, outer_tags: &Map) {
        let own_tags = map_at(&self.defaults, &[Key::new("tags")]);
        let tags = overlay(&own_tags.cloned().unwrap_or_default(), outer_tags);
        self.children.retain(|(dependency, _)| is_enabled(dependency, values, &tags));
        for (dependency, child) in &mut self.children {
            let inner = map_at(values, &[dependency.key]).cloned().unwrap_or_default();
            child.drop_disabled(&inner, &tags);
        }
    }

    /// Adds the defaults of the subcharts and their `import-values` to the defaults of this chart (step 2).
    fn import(&mut self) -> Result<(), Diagnostics> {
        for (_, child) in &mut self.children {
            child.import()?;
        }
        // Helm skips this step for a chart whose `Chart.yaml` lists no enabled dependency.
        if self.children.iter().all(|(dependency, _)| dependency.origin.is_none()) {
            return Ok(());
        }
        let all = self.fill(&Map::default(), Nulls::Stay)?;
        // The first import wins, so each later one goes below those before it.
        let mut imported = Map::default();
        for (dependency, _) in &self.children {
            for import in &dependency.imports {
                let of_child = map_at(&all, &[dependency.key]);
                if let Some(found) = of_child.and_then(|it| map_at(it, &import.child)) {
                    imported = overlay(&nested(&import.parent, found.clone()), &imported);
                }
            }
        }
        self.defaults = overlay(&imported, &all);
        Ok(())
    }

    /// Fills in the defaults of this chart, and then those of its subcharts.
    fn fill(&self, given: &Map, nulls: Nulls) -> Result<Map, Diagnostics> {
        let mut values = match nulls {
            Nulls::Stay => overlay(&self.defaults, given),
            Nulls::Delete => with_defaults(given, &self.defaults, true),
        };
        for (dependency, child) in &self.children {
            let key = dependency.key;
            let defaults = map_at(&self.defaults, &[key]);
            let mut own = match (defaults, map_at(given, &[key]), values.get(key)) {
                (Some(defaults), Some(given), _) => overlay(defaults, given),
                // The repository lacks the subchart. Keep the parent's nulls, because the defaults that they delete are unknown.
                (Some(defaults), None, Some(value))
                    if dependency.chart.is_none() && value.as_map().is_some() =>
                {
                    defaults.clone()
                }
                (.., None) => Map::default(),
                (.., Some(value)) => {
                    value.as_map().cloned().ok_or_else(|| not_a_map(key, value))?
                }
            };
            if dependency.chart.is_some() {
                own = child.fill(&with_globals(&own, &values), nulls)?;
            }
            values = with_map(&values, key, own);
        }
        Ok(values)
    }

    /// Adds the subcharts at any depth to a list. `path` leads to the values of this chart.
    fn list(&self, path: &[Key], subcharts: &mut Vec<Subchart>) {
        for (dependency, child) in &self.children {
            let subchart = Subchart { parent: path.to_vec(), dependency: (*dependency).clone() };
            child.list(&subchart.path(), subcharts);
            subcharts.push(subchart);
        }
    }
}

/// Whether a subchart is turned on. A condition wins over the tags, and one true tag is enough.
fn is_enabled(dependency: &Dependency, values: &Map, tags: &Map) -> bool {
    for path in &dependency.conditions {
        if let Some((last, outer)) = path.split_last()
            && let Some(switch) = map_at(values, outer).and_then(|it| it.get(*last)?.as_bool())
        {
            return switch;
        }
    }
    let set: Vec<_> = dependency.tags.iter().filter_map(|tag| tags.get(*tag)?.as_bool()).collect();
    set.is_empty() || set.contains(&true)
}

/// Gives the values of a subchart the `global` of its parent. For each key the parent wins, unless only one of the two has a map.
fn with_globals(own: &Map, parent: &Map) -> Map {
    let key = Key::new(GLOBAL);
    let globals_in =
        |values: &Map| values.get(key).map_or(Some(Map::default()), |it| it.as_map().cloned());
    let (Some(lower), Some(upper)) = (globals_in(own), globals_in(parent)) else {
        return own.clone();
    };
    let is_map = |value: &Value| value.as_map().is_some();
    let mut fitting = upper.entries().to_vec();
    fitting
        .retain(|entry| lower.get(entry.key).is_none_or(|own| is_map(own) == is_map(&entry.value)));
    with_map(own, key, overlay(&lower, &Map::new(fitting)))
}

/// Fills in the keys that `given` lacks. A given `null` deletes its default.
///
/// The readers limit the depth of values, and so the recursion.
fn with_defaults(given: &Map, defaults: &Map, is_root: bool) -> Map {
    let mut entries = Vec::new();
    for default in defaults {
        let own = given.entry(default.key);
        // A default of `null` is dropped. Below the root, that happens first, so a given `null` finds nothing to delete.
        let deletes = |own: &Entry| is_unset(&own.value) && (is_root || !is_unset(&default.value));
        match (own, default.value.as_map()) {
            (Some(own), _) if deletes(own) => {}
            (None, _) if is_unset(&default.value) => {}
            (None, None) => entries.push(default.clone()),
            (None, Some(lower)) => {
                let value = Value::map(with_defaults(&Map::default(), lower, false));
                entries.push(Entry { value: value.at(default.value.origin()), ..*default });
            }
            (Some(own), Some(lower)) if let Some(upper) = own.value.as_map() => {
                // An empty map sets nothing, so the entry keeps the location of the default.
                let winner = if upper.is_empty() { default } else { own };
                let value = Value::map(with_defaults(upper, lower, false));
                entries.push(Entry { value: value.at(winner.value.origin()), ..*winner });
            }
            (Some(own), _) => entries.push(own.clone()),
        }
    }
    entries.extend(given.iter().filter(|own| defaults.get(own.key).is_none()).cloned());
    Map::new(entries)
}

/// Whether a value is a real `null`. A `null` with a mark stands for a secret.
fn is_unset(value: &Value) -> bool {
    value.is_null() && value.marks().is_empty()
}

fn map_at<'m>(values: &'m Map, path: &[Key]) -> Option<&'m Map> {
    path.iter().try_fold(values, |map, key| map.get(*key)?.as_map())
}

pub(crate) fn path_of(keys: &[Key]) -> Path {
    keys.iter().fold(Path::ROOT, |path, key| path.join(*key))
}

/// Wraps a map in some keys, so that `[a, b]` gives `{a: {b: map}}`. They get the location of the map's first key.
pub(crate) fn nested(path: &[Key], map: Map) -> Map {
    path.iter().rev().fold(map, |inner, key| with_map(&Map::default(), *key, inner))
}

/// Sets one key to a map. An existing key keeps its position and its location.
fn with_map(values: &Map, key: Key, map: Map) -> Map {
    let mut entries = values.entries().to_vec();
    let start = map.iter().next().map_or_default(|first| first.key_origin);
    match values.position(key) {
        Some(at) => entries[at].value = Value::map(map).at(entries[at].value.origin()),
        None => entries.push(Entry { key, key_origin: start, value: Value::map(map).at(start) }),
    }
    Map::new(entries)
}

fn not_a_map(key: Key, value: &Value) -> Diagnostic {
    let message = format!("Helm needs a map for the subchart `{}`", one_line(&key.to_string()));
    let error =
        Diagnostic::error(crate::conventions::REFUSED, message).at(span(value.origin()), "");
    error.hint("to turn a subchart off, use its `condition`")
}
