//! The directories that hold the data of a layer, and another one in place of a missing one.

use std::sync::PoisonError;

use arcstr::ArcStr;
use strata_diagnostics::Diagnostic;
use strata_value::Origin;

use crate::config::{Config, Entry, Locations, Template};
use crate::error::span;
use crate::layer::Layer;
use crate::node::Node;
use crate::paths::join;
use crate::tree::Tree;
use crate::warnings::used_at;

impl Tree {
    /// With another directory than the `datadir` in the configuration of the environment, or of the
    /// global layer if there is no environment. Levels with a different `datadir` keep theirs.
    #[must_use]
    pub fn with_datadir(mut self, directory: impl Into<String>) -> Self {
        self.datadir = Some(directory.into());
        self
    }

    /// The directory that is read in place of the `datadir` of a layer.
    pub(crate) fn datadir_of(&self, layer: &Layer) -> Option<&str> {
        let is_main = match layer {
            Layer::Environment => true,
            Layer::Global => self.layout.environment.is_none(),
            Layer::Module(_) => false,
        };
        self.datadir.as_deref().filter(|_| is_main)
    }

    /// Whether a directory exists; each is looked for once.
    fn has_directory(&self, path: &str) -> bool {
        let known = self.directories.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(exists) = known.get(path) {
            return *exists;
        }
        drop(known);
        let exists = self.files.exists(path);
        let mut known = self.directories.write().unwrap_or_else(PoisonError::into_inner);
        known.insert(path.to_owned(), exists);
        exists
    }
}

impl Config {
    /// The `datadir` of the levels that name none; if there are no such levels, the one that most have.
    fn main_datadir(&self) -> Option<ArcStr> {
        let levels = |datadir: &ArcStr| {
            self.hierarchy.iter().filter(|entry| entry.datadir.text == *datadir).count()
        };
        if levels(&self.datadir) > 0 {
            return Some(self.datadir.clone());
        }
        // Of several as common, the last one of an iteration is taken.
        let datadirs = self.hierarchy.iter().rev().map(|entry| &entry.datadir.text);
        datadirs.max_by_key(|datadir| levels(datadir)).cloned()
    }

    /// Replaces the main `datadir`.
    pub(crate) fn replace_datadir(&mut self, directory: &str) {
        let replaced = self.main_datadir();
        for entry in &mut self.hierarchy {
            if Some(&entry.datadir.text) == replaced.as_ref() {
                entry.datadir.text = directory.into();
                entry.datadir_has_tokens = false;
            }
        }
    }
}

impl Node<'_> {
    /// Warns if the `datadir` of a level is missing: a missing file is ordinary, but without the
    /// directory no file of any node is there. The default need not exist.
    pub(crate) fn check_datadir(&self, layer: &Layer, config: &Config, entry: &Entry, path: &str) {
        let is_below = |path: &Template| !path.text.starts_with('/');
        let is_used = match &entry.locations {
            Locations::Paths(paths) | Locations::Globs(paths) => paths.iter().any(is_below),
            Locations::Mapped { template, .. } => is_below(template),
            Locations::None | Locations::Uris(_) => false,
        };
        let is_default = entry.datadir.origin == Origin::NONE;
        if layer.is_module() || is_default || !is_used || self.tree.has_directory(path) {
            return;
        }
        self.warn_of_missing("hiera-datadir", path, used_at(entry.datadir.origin, 0), || {
            let message = format!("the data directory `{path}` does not exist");
            let finding =
                Diagnostic::warning("hiera-datadir", message).at(span(entry.datadir.origin), "");
            if config.main_datadir().as_ref() != Some(&entry.datadir.text) {
                return finding.hint("check `datadir`: the levels that use it are empty");
            }
            let names = path.rsplit('/').filter(|name| !name.is_empty());
            let mut beside = names.map(|name| join(&config.root, name));
            let found = beside.find(|directory| self.tree.has_directory(directory));
            let example = found.as_deref().unwrap_or("DIR");
            finding.hint(format!("name the directory that has the data: `--datadir {example}`"))
        });
    }
}
