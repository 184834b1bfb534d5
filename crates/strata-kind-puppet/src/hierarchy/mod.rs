//! Which hosts read which files, and in which order.
//!
//! Take the levels `roles/%{role}.yaml` and `common.yaml`, two web servers and a database server. They
//! give three [`Source`]s, numbered in search order:
//!
//! ```text
//! 0  roles/db.yaml    host 2
//! 1  roles/web.yaml   hosts 0 and 1
//! 2  common.yaml      hosts 0, 1 and 2
//! ```
//!
//! A file such as `roles/mail.yaml` is read too, but it has no source, because no host reads it.

pub(crate) mod absent;
mod build;
mod locate;
mod new_hosts;
mod unnamed;

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::{Arc, OnceLock};

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_hiera::index::{Level, Section, Tokens, Use};
use strata_hiera::{Layer, LookupKey, Tree};

use super::data_file::{DataFile, FileId};
pub(crate) use absent::{Absent, absent};
use locate::Slot;
pub(crate) use locate::loose;
use strata_site::model::HostId;
pub(crate) use unnamed::{EXTENSIONS, is_data};

pub(crate) type LevelId = usize;

/// Sources are numbered in search order.
pub(crate) type SourceId = u32;

/// The table of levels, files and hosts.
///
/// Only `files` and `failures` depend on what the data files contain. Later versions share the rest.
#[derive(Clone, Default)]
pub(crate) struct Hierarchy {
    /// The levels of all layers, in search order.
    pub levels: Arc<[Level]>,
    /// One for each level.
    pub outlines: Arc<[LevelOutline]>,
    /// The files within the [`Reach`].
    pub files: Vec<DataFile>,
    /// The file at each path. Symbolic links give a file several.
    pub by_path: Arc<HashMap<String, FileId>>,
    /// For each file, a level that can name it: one that decrypts, or else the first.
    pub named_by: Arc<[LevelId]>,
    /// For each file, its [identity](strata_files::Files::identity).
    pub identities: Arc<[String]>,
    pub sources: Arc<[Source]>,
    /// For each host, its sources in ascending order.
    pub sources_of: Arc<[Vec<SourceId>]>,
    pub failures: Vec<Failure>,
    /// The part of `failures` that comes from an invalid `hiera.yaml`.
    layer_failures: Vec<Failure>,
    /// The part of `failures` that comes from paths which cannot be resolved.
    path_failures: Vec<Failure>,
    /// The layers whose `hiera.yaml` is invalid.
    pub invalid_layers: Vec<Layer>,
    /// Warnings about the `hiera.yaml` files.
    pub warnings: Diagnostics,
    unnamed: Arc<OnceLock<unnamed::Unnamed>>,
}

/// The short form of a level's paths. A level may have dozens, which all repeat a few variables.
pub(crate) struct LevelOutline {
    pub variables: BTreeSet<String>,
    /// It is the same for two levels with the same directory, paths and variables.
    digest: u64,
}

impl LevelOutline {
    fn of(level: &Level) -> Self {
        let variables: Vec<_> = level.tokens().variables.iter().map(|used| &used.name).collect();
        let paths: Vec<_> = level.paths().map(|(path, _)| path).collect();
        let mut hasher = DefaultHasher::new();
        (level.datadir().0, paths, &variables).hash(&mut hasher);
        Self { variables: variables.into_iter().cloned().collect(), digest: hasher.finish() }
    }
}

/// The files to read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Every file that a level can name, whether or not a host reads it.
    AllFiles,
    /// Only those of the hosts, so that one host does not wait for the files of 10,000.
    OwnFiles,
}

/// A file at one position of a level, with the hosts that read it there.
pub(crate) struct Source {
    pub level: LevelId,
    pub slot: Slot,
    /// `None` if the level's data is unknown.
    pub file: Option<FileId>,
    /// In ascending order, like every list of hosts.
    pub hosts: Vec<HostId>,
}

/// Errors that make all lookups in a layer fail for some hosts.
#[derive(Clone)]
pub(crate) struct Failure {
    pub layer: Layer,
    /// A lookup reaches `default_hierarchy` only if no other level has the key.
    pub section: Section,
    pub hosts: Arc<[HostId]>,
    pub errors: Diagnostics,
}

impl Hierarchy {
    pub(crate) fn source(&self, id: SourceId) -> &Source {
        &self.sources[id as usize]
    }

    pub(crate) fn level_of(&self, id: SourceId) -> &Level {
        &self.levels[self.source(id).level]
    }

    /// Returns `None` if the source's data is unknown.
    pub(crate) fn file_of_source(&self, id: SourceId) -> Option<&DataFile> {
        Some(&self.files[self.source(id).file?])
    }

    pub(crate) fn file_at_path(&self, path: &str) -> Option<&DataFile> {
        Some(&self.files[*self.by_path.get(path)?])
    }

    /// Lists each use of a variable in the levels, such as `role` in `roles/%{role}.yaml`.
    pub(crate) fn level_variables(&self) -> impl Iterator<Item = &Use<String>> {
        self.levels.iter().flat_map(|level| &level.tokens().variables)
    }

    /// Like [`Self::level_variables`], followed by the uses in the values of all files.
    pub(crate) fn all_variables(&self) -> impl Iterator<Item = &Use<String>> {
        let in_files = self.files.iter().flat_map(|file| file.tokens.iter());
        self.level_variables().chain(in_files.flat_map(|tokens| &tokens.variables))
    }

    /// Like [`Self::all_variables`], but with the values of only the [files in use](Self::files_in_use).
    pub(crate) fn used_variables(&self) -> impl Iterator<Item = &Use<String>> {
        let in_files = self.files_in_use().flat_map(|file| file.tokens.iter());
        self.level_variables().chain(in_files.flat_map(|tokens| &tokens.variables))
    }

    /// The files that some host reads, or may read. Only these get findings.
    pub(crate) fn files_in_use(&self) -> impl Iterator<Item = &DataFile> {
        self.files.iter().filter(|file| file.is_read && file.reader.is_some())
    }

    /// Whether no host can read both sources, like two files of `roles/%{role}.yaml`.
    pub(crate) fn are_exclusive(&self, a: SourceId, b: SourceId) -> bool {
        a != b && self.rank(a) == self.rank(b) && self.level_of(a).has_plain_paths()
    }

    /// Whether every host reads a source, whatever its facts are.
    pub(crate) fn is_fixed(&self, id: SourceId) -> bool {
        let level = self.level_of(id);
        if level.tokens().variables.is_empty() {
            return true;
        }
        // Another path of the level may be the one that has the variables.
        let own = level.paths().nth(self.source(id).slot.position);
        level.has_plain_paths() && own.is_some_and(|(path, _)| !path.contains("%{"))
    }

    /// Returns a fingerprint of the condition under which a host reads a source, for comparing two revisions.
    ///
    /// The level's paths and the file's name fix that condition: `roles/%{role}.yaml` and `roles/db.yaml` mean `role=db`.
    pub(crate) fn choice_of(&self, id: SourceId) -> String {
        let source = self.source(id);
        let file = self.file_of_source(id).map_or("", |file| file.text.name());
        format!("{} {:x} {file}", source.slot.position, self.outlines[source.level].digest)
    }

    /// Orders sources as far as that is known. The matches of one pattern have the same rank.
    pub(crate) fn rank(&self, id: SourceId) -> (LevelId, usize) {
        (self.source(id).level, self.source(id).slot.position)
    }
}

impl Failure {
    pub(crate) fn has(&self, host: HostId) -> bool {
        self.hosts.binary_search(&host).is_ok()
    }

    /// Whether every lookup of the key fails.
    pub(crate) fn breaks(&self, key: &LookupKey) -> bool {
        self.section == Section::Main && self.affects(key)
    }

    /// Whether a lookup of the key may reach the broken layer.
    pub(crate) fn affects(&self, key: &LookupKey) -> bool {
        is_searched_for(&self.layer, key)
    }
}

/// Whether lookups of a key search a layer. A module is only asked for its own keys.
pub(crate) fn is_searched_for(layer: &Layer, key: &LookupKey) -> bool {
    match layer {
        Layer::Module(name) => key.module() == Some(name),
        _ => true,
    }
}

/// Lists the levels outside of modules. A layer with an invalid `hiera.yaml` has none.
pub(crate) fn own_levels(tree: &Tree) -> impl Iterator<Item = Level> {
    let layers = [Layer::Global, Layer::Environment].into_iter();
    layers.flat_map(|layer| tree.levels(&layer).unwrap_or_default().0)
}

pub(crate) fn variable_names(tokens: &Tokens) -> impl Iterator<Item = &str> {
    tokens.variables.iter().map(|used| used.name.as_str())
}

/// Returns the variable that a reference starts with: `facts` for `::facts.os.family`.
pub(crate) fn root_variable(reference: &str) -> &str {
    reference.trim_start_matches("::").split('.').next().unwrap_or_default()
}
