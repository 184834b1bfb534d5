//! Explains where each input comes from.
//!
//! This needs no merge log. For each leaf of the result, it asks which sources have a value at that
//! path: the highest was selected and the rest are shadowed. Only removals are logged.

mod leaves;
mod removed;
mod render;

use std::sync::Arc;

use strata_value::{Key, Value};

use self::leaves::{Leaf, Winner, leaves};
use self::removed::Removed;
pub use self::render::ExplainedPath;
use super::Inputs;
use super::prefix::{Prefix, Slot};
use super::select::Selection;
use crate::Failure;

/// The source of every input path. It contains no values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Explanation {
    inputs: Vec<Input>,
    /// The optional layers whose file does not exist.
    skipped: Vec<Arc<str>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Input {
    /// The variable and its nested members. Stops at the name of a sensitive variable.
    path: Vec<Key>,
    /// `None` if the path was removed or the variable is sensitive.
    selected: Option<Arc<str>>,
    /// The other sources that set this path, highest first.
    shadowed: Vec<Arc<str>>,
    removed_by: Option<Arc<str>>,
}

/// The host must already have resolved successfully.
pub(super) fn explain(
    inputs: &Inputs<'_>,
    selection: &Selection,
    skipped: bool,
) -> Result<Explanation, Failure> {
    let layers = &inputs.manifest.layers;
    let mut removed = Removed::new(inputs.variables.len());
    let mut prefix = Prefix::start(inputs.variables.len());
    for (at, content) in &selection.layers {
        removed.by = *at;
        prefix = prefix
            .above(0, &layers[*at], content, &inputs.manifest.deep, &mut removed)
            .map_err(|nothing| inputs.nothing_to_remove(&prefix, &layers[*at], &nothing))?;
    }
    let sources = Sources::of(inputs);
    let mut supplied = inputs.supplied(selection);
    let mut paths = Vec::new();
    for (at, variable) in inputs.variables.iter().enumerate() {
        let slot = prefix.slots[at].as_deref();
        if variable.sensitive || slot.is_some_and(|slot| slot.is_secret) {
            paths.push(Input::of_secret(variable.name));
            continue;
        }
        let supplied = std::mem::take(&mut supplied[at]);
        let Some(current) = final_value(slot, &supplied) else { continue };
        let removed = removed.of(at).filter(|_| supplied[0].0 != Source::Vars);
        leaves(variable.name, current, removed, supplied, &mut |leaf| {
            paths.push(sources.input(&leaf));
        });
    }
    let skipped = if skipped { selection.skipped.as_slice() } else { &[] };
    let skipped = skipped.iter().map(|at| sources.name(Source::Layer(*at)));
    Ok(Explanation { inputs: paths, skipped: skipped.collect() })
}

/// Returns the highest source's value, or the merged value if that source is a layer.
fn final_value<'a>(slot: Option<&'a Slot>, supplied: &[(Source, &'a Value)]) -> Option<&'a Value> {
    let (highest, value) = supplied.first()?;
    match (highest, slot) {
        (Source::Layer(_), Some(slot)) => Some(&slot.data),
        _ => Some(value),
    }
}

impl Inputs<'_> {
    /// Lists each variable's sources, highest first. Includes the default only if there is no other
    /// source.
    fn supplied<'a>(&'a self, selection: &'a Selection) -> Vec<Vec<(Source, &'a Value)>> {
        let mut supplied = vec![Vec::new(); self.variables.len()];
        for (at, value) in &self.vars.values {
            supplied[*at].push((Source::Vars, value));
        }
        for (layer, content) in selection.layers.iter().rev() {
            for (at, value) in &content.values {
                supplied[*at].push((Source::Layer(*layer), value));
            }
        }
        for (sources, variable) in supplied.iter_mut().zip(&*self.variables) {
            if let (true, Some(default)) = (sources.is_empty(), &variable.default) {
                sources.push((Source::Default, &default.written));
            }
        }
        supplied
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Source {
    /// An index into the manifest's layers.
    Layer(usize),
    Vars,
    Default,
}

/// Source names, shared by all paths.
struct Sources {
    layers: Vec<Arc<str>>,
    vars: Arc<str>,
    default: Arc<str>,
}

impl Sources {
    fn of(inputs: &Inputs<'_>) -> Self {
        let layers = inputs.manifest.layers.iter();
        Self {
            layers: layers.map(|layer| layer.template.text().into()).collect(),
            vars: "--vars-file".into(),
            default: "default".into(),
        }
    }

    fn name(&self, source: Source) -> Arc<str> {
        Arc::clone(match source {
            Source::Layer(at) => &self.layers[at],
            Source::Vars => &self.vars,
            Source::Default => &self.default,
        })
    }

    fn input(&self, leaf: &Leaf<'_>) -> Input {
        let (selected, removed_by) = match leaf.winner {
            Winner::Selected(source) => (Some(self.name(source)), None),
            Winner::Removed(by) => (None, Some(self.name(Source::Layer(by)))),
        };
        let shadowed = leaf.shadowed.iter().map(|source| self.name(*source)).collect();
        Input { path: leaf.path.to_vec(), selected, shadowed, removed_by }
    }
}

impl Input {
    fn of_secret(name: Key) -> Self {
        Self { path: vec![name], selected: None, shadowed: Vec::new(), removed_by: None }
    }
}
