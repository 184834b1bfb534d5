//! One data file of a fleet: who reads it, and which of its values win.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::Report;
use strata_hiera::LookupKey;
use strata_hiera::index::{Index as _, Level, OptionsEntry};
use strata_merge::Strategy;
use strata_value::{Key, Value};

use super::{Fleet, Location, Part};
use crate::HostId;
use crate::data_file::{DataFile, FileId};
use crate::hierarchy::Source;
use crate::keys::Definition;
use crate::question::Cohort;
use crate::secrets::marks::hidden_if;

/// A file that some level can name. Get it from [`Fleet::file`].
pub struct File<'f> {
    fleet: &'f Fleet,
    /// The trees that have the file. There is at least one.
    copies: Vec<(&'f Part, FileId)>,
}

/// How one value of a file fares. Each number counts hosts that read the file.
#[derive(Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Fate {
    /// The value is the answer.
    pub won: usize,
    /// The value is merged with others.
    pub merged: usize,
    /// The values that win instead.
    pub shadowed: BTreeMap<Location, usize>,
    /// The result depends on a level that Strata cannot run, or on a token in `lookup_options`.
    pub unknown: usize,
    /// A broken file makes the lookup fail.
    pub failed: usize,
}

impl Fleet {
    /// Lists the data files that some level can name, whether or not a host reads them.
    pub fn files(&self) -> BTreeSet<&str> {
        let files = self.parts.iter().flat_map(|part| &part.site.hierarchy.files);
        files.map(|file| file.text.name()).collect()
    }

    /// Lists where a root key is written, in the files that some host reads.
    pub fn definitions(&self, key: &str) -> Vec<Location> {
        let mut all = BTreeSet::new();
        for Part { site, .. } in &self.parts {
            let key = site.key(Key::new(key));
            all.extend(key.values.iter().filter_map(|link| site.definition(*link)).map(location));
        }
        all.into_iter().collect()
    }

    /// Finds one of [`Self::files`], by its own path or by that of a link to it.
    pub fn file(&self, path: &str) -> Option<File<'_>> {
        let parts = self.parts.iter();
        let copies = parts.filter_map(|part| Some((part, *part.site.hierarchy.by_path.get(path)?)));
        Some(File { fleet: self, copies: copies.collect() }).filter(|file| !file.copies.is_empty())
    }
}

impl<'f> File<'f> {
    /// The path, as in a [`Location`].
    pub fn path(&self) -> &'f str {
        self.data().text.name()
    }

    /// The level that names the file.
    pub fn level(&self) -> &'f Level {
        let (part, id) = self.copies[0];
        let hierarchy = &part.site.hierarchy;
        let reading = sources(part, id).next().map(|source| source.level);
        &hierarchy.levels[reading.unwrap_or(hierarchy.named_by[id])]
    }

    /// Lists the hosts that read the file, in ascending order.
    pub fn readers(&self) -> Vec<HostId> {
        let of_part = |&(part, id)| sources(part, id).flat_map(move |it| part.in_fleet(&it.hosts));
        let mut hosts: Vec<_> = self.copies.iter().flat_map(of_part).collect();
        hosts.sort_unstable();
        hosts.dedup();
        hosts
    }

    /// Returns the errors and warnings of reading the file.
    pub fn messages(&self) -> Report {
        Report::new(self.data().diagnostics.clone(), self.copies[0].0.site.sources())
    }

    /// Lists the root keys, each with its line.
    pub fn keys(&self) -> impl Iterator<Item = (&'static str, usize)> {
        self.data().entries().map(|(_, name, entry)| (name, self.data().line_of(entry)))
    }

    /// Counts the root keys.
    pub fn key_count(&self) -> usize {
        self.data().entries().count()
    }

    /// Returns a root key's value as it is written, with its secrets marked.
    pub fn written(&self, key: &str) -> Option<Value> {
        let value = self.data().map.get(Key::known(key)?)?;
        let value = self.copies[0].0.site.secrets().mark_leaves(value);
        Some(hidden_if(self.is_secret(key), &value))
    }

    /// Counts the hosts for which the file's value of a root key wins, is merged, or loses.
    pub fn fate(&self, key: &str) -> Fate {
        let mut fate = Fate::default();
        for &(Part { site, .. }, id) in &self.copies {
            let key = site.key(Key::new(key));
            let failures = site.hierarchy.failures.iter().filter(|it| it.breaks(&key.name));
            let inputs = site.inputs(&key);
            for cohort in site.cohorts(&key, &inputs, failures.clone().map(|it| &*it.hosts)) {
                let is_broken = failures.clone().any(|it| it.has(cohort.hosts[0]));
                fate.add(site, &cohort, key.name.root(), id, is_broken);
            }
        }
        fate
    }

    pub(super) fn is_secret(&self, key: &str) -> bool {
        self.copies[0].0.site.secrets().of_key_in(self.data(), Key::new(key))
            || self.fleet.is_secret(&LookupKey::root_only(key))
    }

    pub(super) fn data(&self) -> &'f DataFile {
        let (part, id) = self.copies[0];
        &part.site.hierarchy.files[id]
    }
}

impl Fate {
    fn add(
        &mut self,
        site: &crate::Site,
        cohort: &Cohort<'_>,
        key: Key,
        file: FileId,
        is_broken: bool,
    ) {
        let (chain, hosts) = (&cohort.chain, cohort.hosts.len());
        let Some(at) = chain.iter().position(|it| it.entry.is_some_and(|(id, _)| id == file))
        else {
            return;
        };
        // A module's `default_hierarchy` counts only if no other level has the key.
        let section = |at: usize| site.hierarchy.level_of(chain[at].source).section();
        let rivals = (0..chain.len()).filter(|other| section(*other) == section(0)).count();
        let view = site.view(cohort.hosts[0]);
        let options = view.options(key, section(0)).ok();
        let strategy = options.and_then(|entry| OptionsEntry::strategy(entry).ok());
        let merges = strategy.map(|strategy| !matches!(strategy, Strategy::First));
        let count = match (merges, site.definition(chain[0])) {
            _ if is_broken => &mut self.failed,
            _ if at == 0 && (rivals == 1 || merges == Some(false)) => &mut self.won,
            (Some(true), _) if at < rivals => &mut self.merged,
            (_, Some(top)) if merges.is_some() || at >= rivals => {
                self.shadowed.entry(location(top)).or_default()
            }
            _ => &mut self.unknown,
        };
        *count += hosts;
    }
}

fn location(Definition { file, entry, .. }: Definition<'_>) -> Location {
    Location { file: file.text.name().to_owned(), line: file.line_of(entry) }
}

fn sources(part: &Part, file: FileId) -> impl Iterator<Item = &Source> {
    part.site.hierarchy.sources.iter().filter(move |source| source.file == Some(file))
}
