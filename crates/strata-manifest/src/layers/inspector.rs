//! Shows the layers themselves, for questions about where values come from.

use std::sync::Arc;

use strata_diagnostics::SourceFile;
use strata_value::{Key, Map, Origin, Value};

use super::load::Loaded;
use super::{Inputs, Resolved};
use crate::Failure;

/// [`Inputs`] that keep every layer with its locations.
///
/// Without a [decryptor](Inputs::with_sops), each encrypted value is a capsule that holds its ciphertext.
/// Only [`Configuration::inspect`](crate::Configuration::inspect) can evaluate those.
pub struct Inspector<'s>(Inputs<'s>);

/// An entry of the manifest's `layers`.
#[derive(Debug)]
pub struct LayerRule {
    /// The path as it is written.
    pub template: String,
    /// Where that is.
    pub origin: Origin,
    /// Matches the paths that it gives for any facts.
    pub glob: String,
    /// The facts in the path, each as the names after `facts`.
    pub facts: Vec<Vec<Key>>,
    /// Whether it has `decrypt: sops`.
    pub is_encrypted: bool,
    /// The entries of `remove` with their locations. Each path starts with its variable.
    pub removals: Vec<(Vec<Key>, Origin)>,
}

/// A file of a layer that has passed its checks. It has no `Debug`, because its secrets are not marked.
pub struct LayerFile {
    /// `None` if it was decrypted.
    pub source: Option<Arc<SourceFile>>,
    /// The variables that it sets, as they are written.
    pub values: Map,
}

impl<'s> Inspector<'s> {
    /// No host may have been resolved yet.
    pub fn new(mut inputs: Inputs<'s>) -> Self {
        inputs.loader.keep_everything();
        Self(inputs)
    }

    /// Lists the layers, lowest first.
    pub fn layers(&self) -> Vec<LayerRule> {
        let mut rules = Vec::new();
        for layer in &self.0.manifest.layers {
            let mut removals = Vec::new();
            for removal in &layer.removals {
                let variable = self.0.variables[removal.variable].name;
                removals.push(([&[variable], &removal.path[..]].concat(), removal.origin));
            }
            rules.push(LayerRule {
                template: layer.template.text().to_owned(),
                origin: layer.path.origin(),
                glob: layer.template.glob(),
                facts: layer.template.facts().map(<[Key]>::to_vec).collect(),
                is_encrypted: layer.is_encrypted,
                removals,
            });
        }
        rules
    }

    /// Returns where the manifest says that a variable is merged. `None` if layers replace it.
    pub fn deep_merge(&self, variable: Key) -> Option<Origin> {
        let manifest = &self.0.manifest;
        let is_deep = *manifest.deep.get(self.0.variables.position(variable)?)?;
        is_deep.then_some(manifest.merge.entry(variable)?.key_origin)
    }

    /// Returns the path of a layer for a host, unless a fact in it is missing or invalid.
    pub fn path(&self, layer: usize, facts: &Value) -> Option<String> {
        self.0.manifest.layers[layer].template.path(facts).ok()
    }

    /// Reads a file by the rules of a layer. `None` if it does not exist.
    pub fn file(&self, layer: usize, path: &str) -> Option<Result<LayerFile, Failure>> {
        match self.0.loader.load(&self.0.manifest.layers[layer], path) {
            Loaded::Missing => None,
            Loaded::Failed(failure) => Some(Err((*failure).clone())),
            Loaded::Content(content) => {
                Some(Ok(LayerFile { source: content.source.clone(), values: content.map.clone() }))
            }
        }
    }

    /// See [`Inputs::resolve`].
    pub fn resolve(&self, facts: &Value) -> Result<Arc<Resolved>, Failure> {
        self.0.resolve(facts)
    }
}
