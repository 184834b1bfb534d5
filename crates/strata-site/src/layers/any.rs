//! A layered fleet as [any fleet](AnyFleet).

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_lookup::{Explanation, Facts, Layer, LookupKey, Query};
use strata_value::{Key, Origin, Value};

use super::file::File;
use super::{Choice, Keys, LayeredFleet};
use crate::fleet::asked::{Asked, Merging};
use crate::model::{About, Doubt, Error, HostId, Location, State};
use crate::secrets::PublishingFilter;
use crate::test::catalog::TestedCatalogs;
use crate::{AnyFile, AnyFleet, LevelName, LevelOfHost, Place};

struct Question<'f> {
    fleet: &'f LayeredFleet,
    /// As the user has written it. Translating it twice would turn `var.module.name` into a module's argument.
    key: LookupKey,
}

impl Asked for Question<'_> {
    fn groups(&self) -> Vec<Vec<HostId>> {
        self.fleet.groups_by_answer(&self.fleet.own_key(&self.key))
    }

    fn state(&self, host: HostId) -> State {
        self.fleet.state(host, &self.key)
    }

    fn is_secret(&self) -> bool {
        self.fleet.is_secret(&self.key)
    }

    fn doubts(&self, host: HostId) -> Vec<Doubt> {
        self.fleet.doubts(host, &self.key)
    }

    fn reasons(&self, host: HostId) -> Diagnostics {
        self.fleet.reasons(host, &self.key)
    }
}

impl LayeredFleet {
    /// Like [`AnyFleet::keys_of`], but plain settings keep the order of their files.
    pub fn keys_to_print(&self, host: HostId) -> Vec<&LookupKey> {
        match self.result(host) {
            Ok(values) if self.has_free_keys() => {
                let mut keys: Vec<_> = values.iter().map(|entry| entry.key).collect();
                for entry in self.alternatives(host).iter().flat_map(|other| &other.values) {
                    if values.get(entry.key).is_none() && !keys[values.len()..].contains(&entry.key)
                    {
                        keys.push(entry.key);
                    }
                }
                keys.into_iter().filter_map(|key| Some(&self.key(key)?.name)).collect()
            }
            Err(_) if self.table.rules.is_evaluated => Vec::new(),
            _ => self.keys_of(host),
        }
    }

    /// Whether hosts have resources besides their keys.
    pub fn has_catalogs(&self) -> bool {
        self.table.rules.has_catalogs
    }

    pub(crate) fn has_free_keys(&self) -> bool {
        self.table.rules.keys == Keys::Free
    }

    fn layered_file(&self, path: &str) -> Option<File<'_>> {
        Some(File { fleet: self, layers: self.by_file.get(path)? })
    }

    pub(super) fn level_name(&self, level: usize) -> LevelName<'_> {
        LevelName {
            name: &self.table.levels[level].template,
            layer: &Layer::Environment,
            function: if self.table.rules.keys == Keys::OfDocument { "section" } else { "layer" },
            is_known: true,
        }
    }
}

/// The questions that only a table of layers has an answer to. Any other fleet has nothing to add.
impl dyn AnyFleet {
    fn layers(&self) -> Option<&LayeredFleet> {
        self.downcast()
    }

    /// Returns a key as the files have it. For stacks, `var.size` is `size`.
    pub fn own_key(&self, key: &LookupKey) -> LookupKey {
        self.layers().map_or_else(|| key.clone(), |layers| layers.own_key(key).into_owned())
    }

    /// Whether users may write a root key with dots without quoting it. Puppet and Terraform need the quotes.
    pub(crate) fn takes_dots_in_root_keys(&self) -> bool {
        self.layers().is_some_and(|layers| layers.about.variable_prefix.is_none())
    }

    /// Whether the number of a file's root keys says much. Plain settings nest below a few root keys.
    pub fn counts_root_keys(&self) -> bool {
        !self.about().is_plain
    }

    /// Lists the lines that read some root keys.
    pub(crate) fn readers_of<'k>(&self, keys: &[&'k str]) -> Vec<(&'k str, Location)> {
        self.layers().map_or_default(|layers| layers.table.form.readers_of(keys))
    }

    /// Whether a file is the lowest level of hosts that have other files, such as the base of plain settings.
    pub(crate) fn is_base(&self, path: &str) -> bool {
        let file = self.layers().and_then(|layers| layers.layered_file(path));
        file.is_some_and(|file| file.is_base())
    }

    /// Lists the files that may have values, but are not among the [`AnyFleet::files`].
    pub(crate) fn unlisted_files(&self) -> Vec<String> {
        let Some(layers) = self.layers() else { return Vec::new() };
        // A stack that does not load has no layers at all, so only its error names the broken file.
        let errors = layers.all_hosts().into_iter().filter_map(|host| self.failure(host));
        let mut broken: BTreeSet<_> =
            errors.filter_map(|error| Some(error.location.clone()?.file)).collect();
        broken.retain(|file| self.file(file).is_none());
        broken.into_iter().chain(layers.table.form.skipped_files()).collect()
    }

    /// Lists the files that a guess cannot place, and that would change one of some root keys. Without keys, it lists all.
    pub fn unplaced_files(&self, keys: &BTreeSet<&str>) -> BTreeSet<&String> {
        let mut files = BTreeSet::new();
        let Some(layers) = self.layers() else { return files };
        for host in layers.all_hosts() {
            let Ok(values) = layers.result(host) else { continue };
            for other in layers.alternatives(host) {
                let differs =
                    |key: &&str| values.get(Key::new(key)) != other.values.get(Key::new(key));
                if keys.is_empty() || keys.iter().any(differs) {
                    files.extend(&other.files);
                }
            }
        }
        files
    }

    /// Lists the root keys that a host has or may have. Returns `None` if the keys are declared, or need an evaluation.
    ///
    /// It also returns `None` for a host that fails, because it has a result, the failure, for every key.
    pub(crate) fn free_keys_of(&self, host: HostId) -> Option<impl Iterator<Item = Key>> {
        let layers = self.layers()?;
        if !layers.has_free_keys() || layers.table.rules.is_evaluated {
            return None;
        }
        let values = layers.result(host).as_ref().ok()?;
        let possible = layers.alternatives(host).iter().flat_map(|other| &other.values);
        Some(values.iter().chain(possible).map(|entry| entry.key))
    }
}

impl AnyFleet for LayeredFleet {
    fn about(&self) -> &'static About {
        self.about
    }

    fn hosts(&self) -> &[Facts] {
        &self.hosts
    }

    fn sources(&self, _: HostId) -> &SourceMap {
        &self.sources
    }

    fn keys(&self) -> BTreeSet<&str> {
        // Each host has all variables of a configuration, but only the keys of its own sections.
        if self.table.rules.keys == Keys::Declared {
            return self.keys.keys().copied().collect();
        }
        let layers = self.table.layers.iter().zip(&self.readers);
        let read = layers.filter(|(_, readers)| !readers.is_empty());
        // A framework may make a key that no layer has, so free keys are also taken from the results.
        let results = self.table.results.iter().flatten().filter(|_| self.has_free_keys());
        read.map(|(layer, _)| &layer.values).chain(results).flatten().map(super::name_of).collect()
    }

    fn keys_of(&self, host: HostId) -> Vec<&LookupKey> {
        if self.table.rules.is_evaluated {
            return self.keys_to_print(host);
        }
        let result = self.result(host).as_ref().ok().filter(|_| self.has_free_keys());
        let is_own = |key: &&LookupKey| {
            self.has_catalogs()
                || !self.chain(host, key.root()).is_empty()
                || self.rules_of(host).computed.contains(&key.root())
                || result.is_some_and(|values| values.get(key.root()).is_some())
        };
        self.keys.values().map(|key| &key.name).filter(is_own).collect()
    }

    fn is_secret(&self, key: &LookupKey) -> bool {
        self.is_secret_key(self.own_key(key).root())
    }

    fn ask<'f>(
        &'f self,
        key: &LookupKey,
        merging: Merging<'f>,
    ) -> Result<Box<dyn Asked + 'f>, Diagnostics> {
        if let Merging::Given(_) = merging {
            let error =
                Diagnostic::error("usage", "only a Hiera tree can be asked with another merge");
            return Err(error
                .hint("change `merge` in the manifest or the document instead")
                .into());
        }
        Ok(Box::new(Question { fleet: self, key: key.clone() }))
    }

    fn explain(&self, host: HostId, key: &LookupKey, query: &Query<'_>) -> Explanation {
        self.explanation(host, &self.own_key(key), query)
    }

    fn written(
        &self,
        host: HostId,
        key: &str,
        origin: Origin,
    ) -> Option<(Location, Option<Value>)> {
        let (origin, value) = self.written_at(host, Key::known(key)?, origin)?;
        Some((self.place(origin)?, Some(value)))
    }

    fn failure(&self, host: HostId) -> Option<Arc<Error>> {
        match State::failed(self.result(host).as_ref().err()?, &self.sources) {
            State::Failed(error) => Some(error),
            _ => None,
        }
    }

    fn levels(&self, host: HostId) -> Vec<LevelOfHost<'_>> {
        let mut levels = Vec::new();
        for (level, choice) in self.table.choices[host as usize].iter().enumerate().rev() {
            let places = match choice {
                Choice::Read(id) => {
                    let layer = &self.table.layers[*id];
                    let file = Some(layer.file.clone());
                    vec![Place { name: layer.name.clone(), file, keys: layer.values.len() }]
                }
                Choice::Missing(name) => vec![Place { name: name.clone(), file: None, keys: 0 }],
                Choice::NotSearched if self.has_free_keys() => continue,
                Choice::Undefined | Choice::NotSearched => Vec::new(),
            };
            levels.push(LevelOfHost { level: self.level_name(level), places, is_open: false });
        }
        levels
    }

    fn variables(&self) -> Vec<&str> {
        if self.about.is_plain {
            return [&variables_of_patterns(&self.hosts), self.about.host_variables].concat();
        }
        if !self.about.has_facts {
            return self.about.host_variables.into();
        }
        let mut names = Vec::new();
        for name in self.table.levels.iter().rev().flat_map(|level| &level.variables) {
            if !names.contains(&name.as_str()) {
                names.push(name.as_str());
            }
        }
        names
    }

    fn variable(&self, host: HostId, name: &str) -> Option<Value> {
        let path: Vec<_> = name.split('.').skip(1).map(Key::new).collect();
        let facts = super::facts_along(&self.hosts[host as usize], std::slice::from_ref(&path));
        let facts = Value::map(facts.ok()?);
        path.iter().try_fold(&facts, |value, name| value.as_map()?.get(*name)).cloned()
    }

    fn files(&self) -> BTreeSet<&str> {
        self.by_file.keys().map(String::as_str).collect()
    }

    fn file(&self, path: &str) -> Option<Box<dyn AnyFile + '_>> {
        Some(Box::new(self.layered_file(path)?))
    }

    fn definitions(&self, key: &str) -> Vec<Location> {
        let mut all = Vec::new();
        for (layer, readers) in self.table.layers.iter().zip(&self.readers) {
            let entry = Key::known(key).and_then(|key| layer.values.entry(key));
            if let Some(entry) = entry.filter(|_| !readers.is_empty()) {
                all.extend(self.location_of(entry));
            }
        }
        all.sort_unstable();
        all
    }

    fn tested_catalogs(&self) -> TestedCatalogs<'_> {
        Box::new(|host| {
            self.result(host).as_ref().map_err(Clone::clone)?;
            self.table.form.tested_catalog(self, host)
        })
    }

    fn add_secrets(&self, filter: &mut PublishingFilter) {
        filter.add_layers(self);
    }
}

/// Lists the facts that the patterns of a site file give to environments, such as `facts.cluster`.
fn variables_of_patterns(hosts: &[strata_lookup::Facts]) -> Vec<&'static str> {
    let mut keys = Vec::new();
    for entry in hosts.iter().flat_map(|host| &host.values) {
        if entry.value.as_str().is_some() && !keys.contains(&entry.key) {
            keys.push(entry.key);
        }
    }
    // As the only fact, `environment` says no more than the name of the host, so leave it out.
    if keys == [Key::new("environment")] {
        return Vec::new();
    }
    keys.iter().filter_map(|key| Key::new(&format!("facts.{key}")).as_str()).collect()
}
