//! `datadir`: overriding it, and warning when it does not exist.

use std::sync::{PoisonError, RwLock};

use arcstr::ArcStr;
use strata_diagnostics::Diagnostic;
use strata_files::path::{is_absolute, join, parent};
use strata_value::Origin;

use crate::config::{Config, Entry, Locations, Template};
use crate::error::span;
use crate::hierarchy::Layer;
use crate::host::Host;
use crate::tree::Tree;
use crate::warnings::used_at;

impl Tree {
    /// Overrides the environment's main `datadir`, or the global layer's if there is no
    /// environment.
    ///
    /// Levels with a different `datadir` keep theirs.
    #[must_use]
    pub fn with_datadir(mut self, directory: impl Into<String>) -> Self {
        self.datadir = Some(directory.into());
        self
    }

    /// Treats the tree as a checkout of an environment that is deployed elsewhere.
    ///
    /// A `datadir` like `/etc/puppetlabs/code/environments/%{environment}/data` then means `data` next
    /// to the environment's `hiera.yaml`, if that exists.
    #[must_use]
    pub fn in_checkout(mut self) -> Self {
        (self.is_checkout, self.configs) = (true, RwLock::default());
        self
    }

    /// Returns a note if the [checkout](Self::in_checkout) reads its data from another `datadir` than the one written.
    pub fn relocation_note(&self) -> Option<Diagnostic> {
        let layers = [Layer::Global, Layer::Environment];
        let mut configs = layers.iter().filter_map(|layer| self.config(layer).ok()?);
        configs.find_map(|config| config.relocation_note.clone())
    }

    pub(crate) fn relocate_datadirs(&self, config: &mut Config) {
        const DEPLOYED: [&str; 3] =
            ["%{environment}/", "%{::environment}/", "%{server_facts.environment}/"];
        let root = self.layout.environment.as_deref().map_or(config.root.as_str(), parent);
        for entry in config.hierarchy.iter_mut().filter(|entry| is_absolute(&entry.datadir.text)) {
            let Some((_, rest)) = entry.datadir.text.split_once("/environments/") else { continue };
            let local = DEPLOYED
                .iter()
                .find_map(|name| rest.strip_prefix(name))
                .map(|rest| join(root, rest));
            if let Some(local) = local.filter(|local| self.has_directory(local)) {
                let message = format!("reading `{local}` instead of the server's `datadir`");
                config.relocation_note = Some(Diagnostic::info("hiera-datadir", message));
                entry.datadir.text = local.into();
            }
        }
    }

    /// The `datadir` override for a layer, if any.
    pub(crate) fn datadir_of(&self, layer: &Layer) -> Option<&str> {
        let is_main = match layer {
            Layer::Environment => true,
            Layer::Global => self.layout.environment.is_none(),
            Layer::Module(_) => false,
        };
        self.datadir.as_deref().filter(|_| is_main)
    }

    /// A cached check for existence.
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
    /// The default `datadir` if any level uses it, or else the most common one.
    fn main_datadir(&self) -> Option<ArcStr> {
        let levels = |datadir: &ArcStr| {
            self.hierarchy.iter().filter(|entry| entry.datadir.text == *datadir).count()
        };
        if levels(&self.datadir) > 0 {
            return Some(self.datadir.clone());
        }
        // `max_by_key` keeps the last maximum, so reverse to prefer the highest level.
        let datadirs = self.hierarchy.iter().rev().map(|entry| &entry.datadir.text);
        datadirs.max_by_key(|datadir| levels(datadir)).cloned()
    }

    pub(crate) fn replace_datadir(&mut self, directory: &str) {
        let replaced = self.main_datadir();
        for entry in &mut self.hierarchy {
            if Some(&entry.datadir.text) == replaced.as_ref() {
                entry.datadir.text = directory.into();
                entry.datadir_has_tokens = directory.contains("%{");
            }
        }
    }
}

impl Host<'_> {
    /// Warns if an explicit `datadir` does not exist. A missing file is normal, but a missing
    /// directory leaves the level empty for every host.
    pub(crate) fn check_datadir(&self, layer: &Layer, config: &Config, entry: &Entry, path: &str) {
        let is_below = |path: &Template| !is_absolute(&path.text);
        let is_used = match &entry.locations {
            Locations::Paths(paths) | Locations::Globs(paths) => paths.iter().any(is_below),
            Locations::Mapped { template, .. } => is_below(template),
            Locations::None | Locations::Uris(_) => false,
        };
        let is_default = entry.datadir.origin == Origin::NONE;
        if layer.is_module() || is_default || !is_used || self.tree.has_directory(path) {
            return;
        }
        self.warn_missing("hiera-datadir", path, used_at(entry.datadir.origin, 0), || {
            let message = format!("the data directory `{path}` does not exist");
            let diagnostic =
                Diagnostic::warning("hiera-datadir", message).at(span(entry.datadir.origin), "");
            if config.main_datadir().as_ref() != Some(&entry.datadir.text) {
                return diagnostic.hint("check `datadir`: the levels that use it are empty");
            }
            let names = path.rsplit('/').filter(|name| !name.is_empty());
            let mut beside = names.map(|name| join(&config.root, name));
            let found = beside.find(|directory| self.tree.has_directory(directory));
            let example = found.as_deref().unwrap_or("DIR");
            diagnostic.hint(format!("point to the data with `--datadir {example}`"))
        });
    }
}
