//! Traces for `--explain`.

use strata_merge::DecisionLog;
use strata_value::{Origin, Path, Value};

/// A record of how a document was resolved.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// One report per entry of `hierarchy.order`.
    pub levels: Vec<LevelReport>,
    /// The merge decisions, with paths relative to the data.
    pub decisions: DecisionLog,
    /// The merged sections, lowest priority first.
    layers: Vec<Layer>,
}

#[derive(Clone, Debug)]
struct Layer {
    name: String,
    written: Value,
}

impl Trace {
    pub(super) fn add_layer(&mut self, name: String, written: &Value) {
        self.layers.push(Layer { name, written: written.clone() });
    }

    /// Lists the merged sections that have a value at a path, highest first, each with that value as written.
    pub fn written_at(&self, path: &Path) -> Vec<(&str, &Value)> {
        let layers = self.layers.iter().rev();
        layers.filter_map(|layer| Some((layer.name.as_str(), path.get(&layer.written)?))).collect()
    }

    /// Returns the name of the section that supplied the value with this path and origin.
    pub fn section_of(&self, path: &Path, origin: Origin) -> Option<&str> {
        let is_written =
            |layer: &&Layer| path.get(&layer.written).is_some_and(|value| value.origin() == origin);
        self.layers.iter().rev().find(is_written).map(|layer| layer.name.as_str())
    }
}

/// An entry of `hierarchy.order`, for any host.
#[derive(Clone, Debug)]
pub struct OrderEntry {
    /// The entry as written.
    pub text: String,
    /// The entry's location, or [`Origin::NONE`] for the implicit `default` level.
    pub origin: Origin,
    /// The facts that it names, such as `os.family`.
    pub facts: Vec<String>,
}

/// The result of evaluating one entry of `hierarchy.order`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LevelReport {
    /// The entry as written.
    pub entry: String,
    /// The entry's location, or [`Origin::NONE`] for the implicit `default` level.
    pub origin: Origin,
    /// The rendered section name. `None` if the entry was skipped, empty or secret.
    pub name: Option<String>,
    /// Whether the section was applied.
    pub outcome: Outcome,
}

/// Whether a level was applied, and if not, why.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The section at this origin was merged.
    Applied(Origin),
    /// The entry is empty, or all its expressions returned null or `""`.
    Empty,
    /// The entry names the data section, which is already the base.
    Base,
    /// `overrides` has no map with this name.
    NoSection,
    /// Skipped, because the merge mode is `first` and an earlier level matched.
    Behind,
}
