//! The fleet of every kind of site but Hiera.
//!
//! All have the same shape. Each host gets one *layer* per level, which is a file or a section of a document,
//! and the layers merge from the lowest up:
//!
//! ```text
//! level                       web1              db1
//! hosts/${facts.host}.yaml    hosts/web1.yaml   (missing)
//! roles/${facts.role}.yaml    roles/web.yaml    roles/db.yaml
//! common.yaml                 common.yaml       common.yaml
//! ```
//!
//! The reader of a kind fills in this table with the values of each host and its [`Rules`]. Its [`Form`] answers the rest. The
//! values come from the code that `compile` and `resolve` run, so they are the same. The table only says why, and who shares them.

mod any;
pub mod diff;
mod doubts;
mod encrypted;
mod explain;
mod file;
mod form;
pub mod lint;
mod module_values;
mod rules;
pub mod values;

use std::any::Any;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostics, SourceFile, SourceMap, Span};
use strata_files::{DecryptSops, Files};
use strata_lookup::{Dialect, Facts, LookupKey};
use strata_value::{Entry, Key, Map, Origin, Value};

use crate::model::hosts::Column;
use crate::model::marks::has_leaf;
use crate::model::{About, HostId, WrittenFile};
use crate::secrets::{EncryptedKeys, Secrets, scalar_text};
pub use explain::level_report;
pub use form::{Form, Found, Trace};
pub use module_values::NamedValue;
pub use rules::{Alternative, HostRules, Keys, Rules};
pub use values::{Link, of_hcl};

/// Says where to read a site, and how much of it.
#[derive(Clone)]
pub struct Reading {
    pub files: Arc<dyn Files>,
    /// Gets each file that is read.
    pub sources: Arc<SourceMap>,
    /// Whether to also read the layers that no host uses. That is the default.
    pub wants_all_files: bool,
    /// Whether the locals of stacks and the arguments of their calls are keys too. That is the default.
    pub wants_settings_in_code: bool,
    /// Without it, encrypted values are opaque secrets.
    pub sops: Option<Arc<dyn DecryptSops>>,
    /// The time for `now()` in a document, in nanoseconds since 1970.
    pub now: Option<i128>,
    /// All environments or stacks, if the fleet may have only some. A key that `sops` encrypts for any of them is a secret.
    pub site_hosts: Arc<[Facts]>,
    /// Decides which values look like secrets. Without it, evaluations guess no secret.
    pub secrets: Option<Secrets>,
}

impl Reading {
    /// Reads all files, and decrypts none.
    pub fn new(files: Arc<dyn Files>, sources: Arc<SourceMap>) -> Self {
        Self {
            files,
            sources,
            wants_all_files: true,
            wants_settings_in_code: true,
            sops: None,
            now: None,
            site_hosts: Arc::default(),
            secrets: None,
        }
    }
}

/// The hosts of a site, with their values. Its questions are those of [`AnyFleet`](crate::AnyFleet).
pub struct LayeredFleet {
    pub about: &'static About,
    pub hosts: Arc<[Facts]>,
    pub files: Arc<dyn Files>,
    pub sources: Arc<SourceMap>,
    pub table: Table,
    /// By name.
    pub keys: BTreeMap<&'static str, RootKey>,
    /// For each layer, its hosts in ascending order.
    pub readers: Vec<Vec<HostId>>,
    /// For each file, its layers.
    pub by_file: BTreeMap<String, Vec<LayerId>>,
    /// See [`Reading::site_hosts`].
    pub site_hosts: Arc<[Facts]>,
    /// See [`Self::encrypted_keys`].
    encrypted: OnceLock<EncryptedKeys>,
}

pub type LayerId = usize;

/// What the reader of a kind has found.
pub struct Table {
    pub rules: Rules,
    /// The rules of each host, by id. It is empty if no host has rules of its own.
    pub host_rules: Vec<HostRules>,
    pub form: Box<dyn Form>,
    /// Lowest first.
    pub levels: Vec<Level>,
    pub layers: Vec<Layer>,
    /// The keys that are declared or written.
    pub keys: Vec<RootKey>,
    /// For each host, an item for each level.
    pub choices: Vec<Vec<Choice>>,
    /// The values by root key. Hosts that share an item read the same layers.
    pub results: Vec<Result<Map, Diagnostics>>,
    /// For each host, its position in `results`.
    pub result_of: Column,
    /// The file that lists the layers or has them, such as a manifest.
    pub main_file: Option<Arc<SourceFile>>,
    /// The data files among the layers that no level can name, if the kind looks for such files.
    pub strays: Option<Vec<String>>,
    /// The warnings about the main file.
    pub warnings: Diagnostics,
    /// What the reader could not read, and what it assumes instead.
    pub notes: Diagnostics,
    /// Why the site cannot be read at all. Each host fails with these.
    pub errors: Option<Diagnostics>,
}

pub struct Level {
    /// The path or the name of the section, as written.
    pub template: String,
    pub origin: Origin,
    /// The variables in it, such as `facts.role`.
    pub variables: Vec<String>,
    /// The members that it removes from the levels below, each as a path that starts with its root key.
    pub removals: Vec<(Vec<Key>, Origin)>,
    /// Whether its layers are code, so that lint leaves their values alone.
    pub is_code: bool,
}

/// A file of a manifest, or a section of a document.
#[derive(Clone)]
pub struct Layer {
    /// The path, or the name of the section.
    pub name: String,
    pub file: String,
    /// `None` if the file is broken or was decrypted.
    pub source: Option<Arc<SourceFile>>,
    /// The location for a finding about the whole layer.
    pub start: Span,
    /// The first level that can name it.
    pub level: usize,
    /// As written. Secrets are not marked.
    pub values: Map,
    pub errors: Diagnostics,
    pub is_secret: bool,
    /// Whether it is all of its file, with the keys as they are written. The rest of a playbook is code.
    pub is_whole_file: bool,
}

/// What a level gives a host.
#[derive(Clone)]
pub enum Choice {
    Read(LayerId),
    /// The path or the name of a layer that does not exist.
    Missing(String),
    /// The host lacks a fact of the level.
    Undefined,
    /// A document stops at its first match, or a stack or an environment has fewer files than another.
    NotSearched,
}

pub struct RootKey {
    pub name: LookupKey,
    /// Where `deep` is set for it; plain settings have `Origin::NONE`. With `None`, the highest layer replaces the others.
    pub deep_merge: Option<Origin>,
    /// Whether it is a secret for any host.
    pub is_secret: bool,
    /// The paths into its value that a CCM manifest uses as credentials.
    pub credentials: Vec<Vec<Key>>,
    /// Whether a CCM document has a rule for it in a comment. That rule needs the key to stay in `data`.
    pub has_rule: bool,
    /// Where its variable is declared. This also locates the variable's defaults, which have no locations of their own.
    pub declaration: Origin,
    /// The value that applies if no layer has the key.
    pub default: Option<Value>,
}

impl LayeredFleet {
    /// Takes the table that the reader of a kind has filled in.
    pub fn new(
        about: &'static About,
        mut table: Table,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Self {
        let mut readers = vec![Vec::new(); table.layers.len()];
        for (host, choices) in (0..).zip(&table.choices) {
            for layer in choices.iter().filter_map(Choice::layer) {
                // Two levels can name one layer, but a host is listed only once.
                if readers[layer].last() != Some(&host) {
                    readers[layer].push(host);
                }
            }
        }
        let mut keys = BTreeMap::new();
        for key in std::mem::take(&mut table.keys) {
            keys.insert(key.name.root().as_str().unwrap_or_default(), key);
        }
        let mut by_file: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (id, layer) in table.layers.iter().enumerate() {
            by_file.entry(layer.file.clone()).or_default().push(id);
            for entry in layer.values.iter().filter(|_| layer.is_secret) {
                keys.entry(name_of(entry)).and_modify(|key| key.is_secret = true);
            }
        }
        for name in copies_of_secrets(&table.layers, &keys) {
            keys.entry(name).and_modify(|key| key.is_secret = true);
        }
        let Reading { files, sources, site_hosts, .. } = reading.clone();
        let hosts = Arc::clone(hosts);
        let encrypted = OnceLock::new();
        let mut fleet = Self {
            about,
            hosts,
            files,
            sources,
            table,
            keys,
            readers,
            by_file,
            site_hosts,
            encrypted,
        };
        fleet.hide_encrypted_keys_in_errors();
        fleet
    }

    /// The files that were read.
    pub fn source_map(&self) -> &Arc<SourceMap> {
        &self.sources
    }

    /// The errors in the configuration, the manifest or the document. With them, there is nothing to show.
    pub fn errors(&self) -> Option<&Diagnostics> {
        self.table.errors.as_ref()
    }

    pub fn rules_of(&self, host: HostId) -> &HostRules {
        self.table.host_rules.get(host as usize).unwrap_or(HostRules::NONE)
    }

    /// Renders the files of a host, if the kind has those instead of a catalog.
    pub fn written_files(&self, host: HostId) -> Option<Vec<WrittenFile>> {
        self.table.form.written_files(self, host)
    }

    /// Lists the data files that no host reads.
    pub fn unread_files(&self) -> Vec<&str> {
        let Some(strays) = &self.table.strays else { return Vec::new() };
        let layers = self.table.layers.iter().zip(&self.readers);
        let unread = layers.filter(|(_, readers)| readers.is_empty()).map(|(layer, _)| &layer.file);
        unread.chain(strays).map(String::as_str).collect()
    }

    /// Returns the form, if it is of this type.
    pub fn form<F: Form>(&self) -> Option<&F> {
        (&*self.table.form as &dyn Any).downcast_ref()
    }

    /// Returns a key as the layers have it.
    pub(crate) fn own_key<'k>(&self, key: &'k LookupKey) -> Cow<'k, LookupKey> {
        let Some(text) = self.table.form.key_for(key.as_str()) else { return Cow::Borrowed(key) };
        let parsed = if key.is_path() {
            LookupKey::of_path(&text)
        } else {
            LookupKey::parse(&text, Dialect::Hiera)
        };
        parsed.map_or(Cow::Borrowed(key), Cow::Owned)
    }

    pub fn is_code(&self, layer: &Layer) -> bool {
        self.table.levels[layer.level].is_code
    }

    pub fn result(&self, host: HostId) -> &Result<Map, Diagnostics> {
        &self.table.results[self.table.result_of[host as usize] as usize]
    }

    pub(crate) fn key(&self, name: Key) -> Option<&RootKey> {
        self.keys.get(name.as_str()?)
    }

    pub fn all_hosts(&self) -> Vec<HostId> {
        (0..self.hosts.len() as HostId).collect()
    }
}

impl Table {
    /// Lists the layers that a host reads, lowest first.
    pub fn layers_of(&self, host: HostId) -> impl Iterator<Item = &Layer> {
        self.choices[host as usize].iter().filter_map(Choice::layer).map(|id| &self.layers[id])
    }

    /// Returns a table without hosts or layers.
    pub fn new(rules: Rules, form: impl Form) -> Self {
        Self {
            rules,
            host_rules: Vec::new(),
            form: Box::new(form),
            levels: Vec::new(),
            layers: Vec::new(),
            keys: Vec::new(),
            choices: Vec::new(),
            results: Vec::new(),
            result_of: Column::default(),
            main_file: None,
            strays: None,
            warnings: Diagnostics::new(),
            notes: Diagnostics::new(),
            errors: None,
        }
    }

    pub fn broken(errors: Diagnostics, hosts: usize) -> Self {
        Self {
            choices: vec![Vec::new(); hosts],
            results: vec![Err(errors.clone())],
            result_of: vec![0; hosts].into(),
            errors: Some(errors),
            ..Self::new(Rules::PLAIN, ())
        }
    }
}

impl Layer {
    /// Returns the layer of a whole file, without its values.
    pub fn of_file(file: &str, source: Option<Arc<SourceFile>>, level: usize) -> Self {
        Self {
            name: file.to_owned(),
            file: file.to_owned(),
            start: source.as_ref().map_or(Span::NONE, |source| source.span(0..0)),
            source,
            level,
            values: Map::default(),
            errors: Diagnostics::new(),
            is_secret: false,
            is_whole_file: true,
        }
    }
}

impl Level {
    /// Returns a level that no file declares.
    pub fn named(name: &str) -> Self {
        Self {
            template: name.to_owned(),
            origin: Origin::NONE,
            variables: Vec::new(),
            removals: Vec::new(),
            is_code: false,
        }
    }
}

impl Choice {
    pub const fn layer(&self) -> Option<LayerId> {
        if let Self::Read(layer) = self { Some(*layer) } else { None }
    }
}

impl RootKey {
    pub fn new(name: Key) -> Self {
        Self {
            name: LookupKey::root_only(&name.to_string()),
            deep_merge: None,
            is_secret: false,
            credentials: Vec::new(),
            has_rule: false,
            declaration: Origin::NONE,
            default: None,
        }
    }
}

pub fn name_of(entry: &Entry) -> &'static str {
    entry.key.as_str().unwrap_or_default()
}

/// Returns at least the facts that some paths lead to. For a sample, such as a new host, the unknown facts count as absent.
pub fn facts_along(host: &Facts, paths: &[Vec<Key>]) -> Result<Map, Diagnostics> {
    if host.is_sample() {
        return Ok(host.clone().without_unknowns().values);
    }
    host.along(paths)
        .map_err(|it| crate::model::unknown_fact(crate::model::host_name(host), it).into())
}

/// Lists the keys that copy a secret one, through a YAML alias or a local of Terragrunt. A copy keeps its origin.
fn copies_of_secrets(layers: &[Layer], keys: &BTreeMap<&str, RootKey>) -> Vec<&'static str> {
    let entries = || layers.iter().flat_map(|layer| &layer.values);
    let mut secrets = BTreeMap::<_, Vec<&Value>>::new();
    for entry in entries().filter(|it| keys.get(name_of(it)).is_some_and(|key| key.is_secret)) {
        for (_, leaf) in entry.value.leaves().filter(|(_, leaf)| scalar_text(leaf).is_some()) {
            if let Some(address) = leaf.origin().address() {
                secrets.entry(address).or_default().push(leaf);
            }
        }
    }
    if secrets.is_empty() {
        return Vec::new();
    }
    // All results of one function call have that call's origin, so a copy must also have an equal value.
    let is_copy = |leaf: &Value| {
        let beside = leaf.origin().address().and_then(|address| secrets.get(&address));
        beside.is_some_and(|secrets| secrets.contains(&leaf))
    };
    entries().filter(|entry| has_leaf(&entry.value, &is_copy)).map(name_of).collect()
}
