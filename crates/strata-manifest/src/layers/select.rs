//! Selects a host's layers.

use std::sync::Arc;

use strata_diagnostics::Diagnostic;
use strata_value::Value;

use super::Inputs;
use super::data::text_span;
use super::layer::Content;
use super::load::{self, Loaded};
use super::schema::Layer;
use super::template::PathError;
use crate::Failure;

#[derive(Default)]
pub(super) struct Selection {
    /// The loaded layers with their indices in the manifest, lowest first.
    pub(super) layers: Vec<(usize, Arc<Content>)>,
    /// Optional layers whose files do not exist.
    pub(super) skipped: Vec<usize>,
}

impl Inputs<'_> {
    /// Loads the files that `facts` select, and reports all their errors together.
    pub(super) fn select(&self, facts: &Value) -> Result<Selection, Failure> {
        let mut paths = Vec::with_capacity(self.manifest.layers.len());
        let mut failure: Option<Failure> = None;
        let mut report = |more: Failure| {
            failure = Some(match failure.take() {
                Some(failure) => failure.and(more),
                None => more,
            });
        };
        for layer in &self.manifest.layers {
            match layer.template.path(facts) {
                Ok(path) => paths.push(Some(path)),
                Err(error) => {
                    paths.push(None);
                    report(self.no_path(layer, &error));
                }
            }
        }
        let mut selection = Selection::default();
        let mut failed = Vec::new();
        let mut usage = self.usage;
        for (at, (layer, path)) in self.manifest.layers.iter().zip(paths).enumerate() {
            let Some(path) = path else { continue };
            let loaded = self.loader.load(layer, &path);
            let exists = !matches!(loaded, Loaded::Missing);
            if let Err(misnamed) = self.refuse_misnamed(layer, &path, exists) {
                report(misnamed);
                if !exists {
                    continue;
                }
            }
            match loaded {
                Loaded::Missing if layer.is_optional => selection.skipped.push(at),
                Loaded::Missing => report(load::missing(layer, &self.file_name(&path))),
                Loaded::Failed(more) => failed.push((layer, path, more)),
                Loaded::Content(content) => {
                    usage = usage.and(content.usage);
                    if let Err(exceeded) = usage.check() {
                        let error = exceeded.diagnostic(&self.file_name(&path));
                        report(Failure::of_configuration(error));
                        break;
                    }
                    selection.layers.push((at, content));
                }
            }
        }
        if !failed.is_empty() {
            let secret = self.secret_variables(&selection, failed.iter().map(|(layer, ..)| *layer));
            for (layer, path, more) in failed {
                let redacted = if secret.is_empty() || layer.is_encrypted {
                    None
                } else {
                    self.loader.redacted_failure(&secret, layer, &path)
                };
                report(redacted.unwrap_or_else(|| (*more).clone()));
            }
        }
        match failure {
            Some(failure) => Err(failure),
            None => Ok(selection),
        }
    }

    /// Lists the variables that encrypted layers set. If such a layer failed to load, any variable
    /// could be secret.
    #[cold]
    fn secret_variables<'l>(
        &self,
        selection: &Selection,
        mut failed: impl Iterator<Item = &'l Layer>,
    ) -> Vec<usize> {
        if failed.any(|layer| layer.is_encrypted) {
            return (0..self.variables.len()).collect();
        }
        let secret = selection.layers.iter().filter(|(_, content)| content.is_secret);
        secret.flat_map(|(_, content)| content.values.iter().map(|(at, _)| *at)).collect()
    }

    pub(super) fn file_name(&self, path: &str) -> String {
        format!("{}{path}", self.loader.directory)
    }

    #[cold]
    fn no_path(&self, layer: &Layer, error: &PathError) -> Failure {
        let message = format!("the layer `{}` {}", layer.template.text(), error.message);
        let at = match &self.manifest_file {
            Some(file) => text_span(file, &layer.path, error.at.clone()),
            None => strata_diagnostics::Span::NONE,
        };
        let error =
            Diagnostic::error("manifest-fact", message).at(at, "").hint(error.hint.as_str());
        Failure::of_configuration(error)
    }
}
