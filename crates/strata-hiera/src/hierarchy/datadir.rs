//! `datadir`: overriding it, and reporting that it is absent.

use std::collections::BTreeMap;
use std::sync::{PoisonError, RwLock};

use arcstr::ArcStr;
use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic, Diagnostics};
use strata_files::Entries;
use strata_files::path::{is_absolute, join, parent};
use strata_lookup::{Layer, UnknownLevel};
use strata_value::Origin;

use crate::config::{Config, Entry, Locations, Template};
use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::tree::Tree;
use crate::warnings::used_at;

const CODE: Code = "hiera-datadir";

/// The layers whose `datadir` is the user's to supply. A module need not have data.
const OWN_LAYERS: [Layer; 2] = [Layer::Global, Layer::Environment];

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
        let mut configs = OWN_LAYERS.iter().filter_map(|layer| self.config(layer).ok()?);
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
                config.relocation_note = Some(Diagnostic::info(CODE, message));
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

    /// Names the levels whose `datadir` may be absent.
    pub fn levels_without_datadir(&self) -> Vec<String> {
        let mut names = Vec::new();
        for config in OWN_LAYERS.iter().filter_map(|layer| self.config(layer).ok().flatten()) {
            for entry in &config.hierarchy {
                if self.lacks_datadir(entry, &entry.datadir.text) {
                    names.push(entry.name.text.to_string());
                }
            }
        }
        names
    }

    /// Whether the `datadir` of a level is absent for all hosts. `path` is that of one host.
    ///
    /// In `data/%{role}`, a role without a directory is as normal as one without a file. So only `data` counts.
    pub(crate) fn lacks_datadir(&self, entry: &Entry, path: &str) -> bool {
        if !entry.names_datadir() {
            return false;
        }
        let written = &*entry.datadir.text;
        let Some((start, _)) = written.split_once("%{") else { return self.has_no_data(path) };
        let is_of_server = is_absolute(written) && written.contains("environment}");
        let fixed = start.rsplit_once('/').map_or(".", |(directory, _)| directory);
        self.has_no_data(if is_of_server { path } else { fixed })
    }

    /// Git leaves an empty directory for a submodule that is not checked out.
    fn has_no_data(&self, directory: &str) -> bool {
        let Ok(names) = self.files.list(directory, Entries::All) else { return false };
        names.iter().flatten().all(|name| name.starts_with('.'))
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

impl Entry {
    /// Whether the level has paths below a `datadir` that `hiera.yaml` sets.
    fn names_datadir(&self) -> bool {
        let is_below = |path: &Template| !is_absolute(&path.text);
        let is_used = match &self.locations {
            Locations::Paths(paths) | Locations::Globs(paths) => paths.iter().any(is_below),
            Locations::Mapped { template, .. } => is_below(template),
            Locations::None | Locations::Uris(_) => false,
        };
        is_used && self.datadir.origin != Origin::NONE
    }
}

impl Host<'_> {
    /// Returns an error for each absent `datadir` that the lookups so far have gone past.
    ///
    /// As in Puppet, its levels were empty. But the server has the data, and so may give another result.
    /// The errors replace the warnings about these directories.
    pub fn absent_datadirs(&self) -> Diagnostics {
        let mut errors = Diagnostics::new();
        for layer in &OWN_LAYERS {
            let Ok(Some(provider)) = self.provider(layer, &mut Invocation::default()) else {
                continue;
            };
            let mut by_directory: BTreeMap<&str, Vec<&Entry>> = BTreeMap::new();
            for level in provider.levels.iter().filter(|level| level.is_searched.get()) {
                let entry = provider.entry(level);
                if !self.is_assumed_missing(entry) && self.tree.lacks_datadir(entry, &level.datadir)
                {
                    by_directory.entry(&level.datadir).or_default().push(entry);
                }
            }
            for (path, entries) in by_directory {
                self.warnings.borrow_mut().forget_missing(CODE, path);
                let message = format!("the result depends on `{path}`, which has no data here");
                let error =
                    Diagnostic::error(CODE, message).at(span(entries[0].datadir.origin), "");
                errors.push(error.hint(self.hint_for_datadir(&provider.config, &entries, path)));
            }
        }
        errors
    }

    /// Warns if an explicit `datadir` does not exist. A missing file is normal, but a missing
    /// directory leaves the level empty for every host.
    pub(crate) fn check_datadir(&self, layer: &Layer, config: &Config, entry: &Entry, path: &str) {
        if layer.is_module()
            || !entry.names_datadir()
            || self.tree.has_directory(path)
            || self.is_assumed_missing(entry)
        {
            return;
        }
        self.warn_missing(CODE, path, used_at(entry.datadir.origin, 0), || {
            let message = format!("the data directory `{path}` does not exist");
            let warning = Diagnostic::warning(CODE, message).at(span(entry.datadir.origin), "");
            warning.hint(self.hint_for_datadir(config, &[entry], path))
        });
    }

    fn is_assumed_missing(&self, entry: &Entry) -> bool {
        self.tree.assumed_missing.contains(&*entry.name.text)
    }

    /// `entries` are the levels that use the directory. There is at least one.
    fn hint_for_datadir(&self, config: &Config, entries: &[&Entry], path: &str) -> String {
        if !self.tree.lacks_datadir(entries[0], path) {
            return "check `datadir`: the levels that use it are empty".to_owned();
        }
        if config.main_datadir().as_ref() != Some(&entries[0].datadir.text) {
            let flags: Vec<_> =
                entries.iter().map(|entry| UnknownLevel::flag_for(&entry.name.text)).collect();
            return format!("check it out, or treat it as empty with `{}`", flags.join(" "));
        }
        let names = path.rsplit('/').filter(|name| !name.is_empty());
        let mut beside = names.map(|name| join(&config.root, name));
        let found = beside.find(|directory| !self.tree.has_no_data(directory));
        format!("point to the data with `--datadir {}`", found.as_deref().unwrap_or("DIR"))
    }
}
