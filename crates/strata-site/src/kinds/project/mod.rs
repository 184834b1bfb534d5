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
//! The reader of a kind fills in this table and the values of each host, and its `Form` has the rules that differ. Those
//! values come from the code that `compile` and `resolve` run, so they are the same. The table only says why, and who shares them.
//!
//! ```
//! use std::sync::Arc;
//! use strata_hiera::{Facts, LookupKey, files::Memory};
//! use strata_site::AnyFleet;
//! use strata_site::layered::{LayeredFleet, Project, Reading};
//!
//! let files = Memory::from_iter([
//!     ("main.hcl", r#"variable "port" { type = number }"#),
//!     ("hierarchy.yaml", "layers: [{path: '${facts.role}.yaml'}]"),
//!     ("web.yaml", "port: 443"),
//!     ("db.yaml", "port: 5432"),
//! ]);
//! let project = Project::Manifest { configuration: ".".into(), manifest: "hierarchy.yaml".into() };
//! let hosts = ["web", "db", "web"].map(|role| Facts::from([("role", role)])).into();
//! let fleet = LayeredFleet::new(&project, &Reading::new(Arc::new(files), Arc::default()), &hosts);
//!
//! let rows = (&fleet as &dyn AnyFleet).rows(&LookupKey::root_only("port"), None, None).unwrap();
//! assert_eq!(rows[0].hosts, [0, 2]);
//! ```

mod any;
mod catalog;
mod credentials;
mod directory;
mod document;
mod encrypted;
mod evaluated;
mod explain;
mod file;
mod inputs;
mod links;
mod manifest;
mod module_values;
mod open;
mod record;
mod values;

use std::any::Any;
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, Span};
use strata_files::{DecryptSops, Files};
use strata_hiera::{Dialect, Facts, LookupKey};
use strata_manifest::Configuration;
use strata_terraform::stacks::Repository;
use strata_terraform::{FetchedPackages, ParsedModules};
use strata_value::{Entry, Key, Map, Origin, Value};

use super::{settings, stacks};
use crate::model::hosts::Column;
use crate::model::marks::has_leaf;
use crate::model::{About, HostId};
use crate::secrets::{EncryptedKeys, scalar_text};
pub(crate) use catalog::root_of;
pub use catalog::{Compiled, CompiledResource, Derived};
pub(crate) use document::DocumentForm;
pub(crate) use evaluated::{Doubt, Evaluated, Found};
pub(crate) use explain::level_report;
pub use manifest::ABOUT as ABOUT_PROJECT;
pub(crate) use manifest::ManifestForm;
pub(crate) use module_values::{Evaluation, NamedValue};
pub use open::{OpenProject, OutsideFiles, ProjectFiles};
pub use settings::{
    ABOUT as ABOUT_SETTINGS, Convention, SpringEnvironment, files_of_environment,
    host_of_environment, merge_settings, spring_environments,
};
pub use stacks::{ABOUT as ABOUT_STACKS, host_of_stack, stack_of_host};
pub(crate) use values::{Link, of_hcl};

/// Names the files of a site that is not a Hiera tree.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Project {
    /// A layered manifest.
    Manifest {
        /// The directory of the root module.
        configuration: String,
        /// The file that lists the layers.
        manifest: String,
    },
    /// A CCM document.
    Document {
        /// The file.
        path: String,
        /// The name of the section that has the data.
        data_key: String,
    },
    /// A Terraform repository. Its hosts come from [`host_of_stack`].
    Stacks(Repository),
    /// Plain settings in this directory and below it. Their hosts come from [`host_of_environment`].
    Settings(String),
}

impl Project {
    /// Describes its kind.
    pub const fn about(&self) -> &'static About {
        match self {
            Self::Manifest { .. } => manifest::ABOUT,
            Self::Document { .. } => document::ABOUT,
            Self::Stacks(_) => stacks::ABOUT,
            Self::Settings(_) => settings::ABOUT,
        }
    }

    /// The rules by which its YAML is read. They hold for the facts and the tests too.
    pub const fn flavor(&self) -> Flavor {
        self.about().flavor
    }

    /// The manifest, the document, or the top directory of the stacks or the settings.
    pub fn file(&self) -> &str {
        match self {
            Self::Manifest { manifest: path, .. }
            | Self::Document { path, .. }
            | Self::Stacks(Repository { top: path, .. })
            | Self::Settings(path) => path,
        }
    }
}

/// Says where to read a project, and how much of it.
#[derive(Clone)]
#[non_exhaustive]
pub struct Reading {
    /// They have the paths of the [`Project`].
    pub files: Arc<dyn Files>,
    /// Gets each file that is read.
    pub sources: Arc<SourceMap>,
    /// Whether to read the layers of no host too. That is the default.
    pub wants_all_files: bool,
    /// Whether the locals of stacks and the arguments of their calls are keys too. That is the default.
    pub wants_settings_in_code: bool,
    /// Without it, encrypted values are opaque secrets.
    pub sops: Option<Arc<dyn DecryptSops>>,
    /// The time for `now()` in a document, in nanoseconds since 1970.
    pub now: Option<i128>,
    /// See [`ProjectFiles::outside`].
    pub outside: Option<Arc<dyn OutsideFiles>>,
    /// The Terraform modules that were read from `files` into `sources` before.
    pub modules: Arc<ParsedModules>,
    /// The Terraform modules that were fetched.
    pub fetched: Option<Arc<dyn FetchedPackages>>,
    /// All environments or stacks, if the fleet may have only some. A key that `sops` encrypts for any of them is a secret.
    pub site_hosts: Arc<[Facts]>,
}

impl Reading {
    /// Reads all files, and decrypts none.
    pub fn new(files: Arc<dyn Files>, sources: Arc<SourceMap>) -> Self {
        let modules = Arc::default();
        Self {
            files,
            sources,
            wants_all_files: true,
            wants_settings_in_code: true,
            sops: None,
            now: None,
            outside: None,
            modules,
            fetched: None,
            site_hosts: Arc::default(),
        }
    }
}

/// The hosts of a [`Project`], with their values. Its questions are those of [`AnyFleet`](crate::AnyFleet).
pub struct LayeredFleet {
    pub(crate) about: &'static About,
    pub(crate) hosts: Arc<[Facts]>,
    pub(crate) files: Arc<dyn Files>,
    pub(crate) sources: Arc<SourceMap>,
    pub(crate) table: Table,
    /// By name.
    pub(crate) keys: BTreeMap<&'static str, RootKey>,
    /// For each layer, its hosts in ascending order.
    pub(crate) readers: Vec<Vec<HostId>>,
    /// For each file, its layers.
    pub(crate) by_file: BTreeMap<String, Vec<LayerId>>,
    /// See [`Reading::site_hosts`].
    pub(crate) site_hosts: Arc<[Facts]>,
    /// See [`Self::encrypted_keys`].
    encrypted: OnceLock<EncryptedKeys>,
}

pub(crate) type LayerId = usize;

/// What the reader of a kind has found.
pub(crate) struct Table {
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
}

/// What only one kind has, and the rules in which kinds differ.
pub(crate) trait Form: Any + Send + Sync {
    /// Gives a value the kinds that YAML and JSON have.
    fn as_data(&self, value: &Value) -> Value {
        value.clone()
    }

    /// Rewrites a key as users write it, if the layers have it under another name.
    fn key_for(&self, _written: &str) -> Option<String> {
        None
    }

    /// Whether a host takes a root key from its layers.
    fn declares(&self, _host: HostId, _key: Key) -> bool {
        true
    }

    /// Whether the layers of a level are code, so that lint leaves their values alone.
    fn is_code(&self, _level: &Level) -> bool {
        false
    }

    /// Whether the layers are written in HCL, and not in YAML or JSON.
    fn has_hcl_layers(&self) -> bool {
        false
    }

    /// Finds the keys that `sops` encrypts, if the layers do not show them.
    fn encrypted_keys(&self, _fleet: &LayeredFleet) -> EncryptedKeys {
        EncryptedKeys::default()
    }

    /// Evaluates a variable or a local, unless the host's catalog has it.
    fn evaluate_name(&self, _name: &NamedValue<'_>) -> Option<Evaluation> {
        None
    }

    /// Returns the kind's own answers, if it has any.
    fn evaluated(&self) -> Option<&dyn Evaluated> {
        None
    }

    /// Whether a listing may show all lines of a layer's file. The rest of a playbook may have secrets.
    fn is_whole_file(&self, _layer: LayerId) -> bool {
        true
    }

    /// Says what the reader could not read, and what it assumes instead.
    fn notes(&self) -> Vec<Diagnostic> {
        Vec::new()
    }
}

/// The form of a site that cannot be read. Each host fails with these errors.
struct Broken(Diagnostics);

impl Form for Broken {}

pub(crate) struct Level {
    /// The path or the name of the section, as written.
    pub template: String,
    pub origin: Origin,
    /// The variables in it, such as `facts.role`.
    pub variables: Vec<String>,
    /// The members that it removes from the levels below, each as a path that starts with its root key.
    pub removals: Vec<(Vec<Key>, Origin)>,
}

/// A file of a manifest, or a section of a document.
pub(crate) struct Layer {
    /// The path, or the name of the section.
    pub name: String,
    pub file: String,
    /// `None` if the file is broken or was decrypted.
    pub source: Option<Arc<SourceFile>>,
    /// Where a finding about all of it goes.
    pub start: Span,
    /// The first level that can name it.
    pub level: usize,
    /// As written. Secrets are not marked.
    pub values: Map,
    pub errors: Diagnostics,
    pub is_secret: bool,
}

/// What a level gives a host.
#[derive(Clone)]
pub(crate) enum Choice {
    Read(LayerId),
    /// The path or the name of a layer that does not exist.
    Missing(String),
    /// The host lacks a fact of the level.
    Undefined,
    /// A document stops at its first match, or a stack or an environment has fewer files than another.
    NotSearched,
}

pub(crate) struct RootKey {
    pub name: LookupKey,
    /// Where `deep` is set for it, which is nowhere in plain settings. Otherwise the highest layer replaces the others.
    pub deep_merge: Option<Origin>,
    /// Whether it is a secret for any host.
    pub is_secret: bool,
    /// The paths into its value that a CCM manifest uses as credentials.
    pub credentials: Vec<Vec<Key>>,
    /// Whether a comment has a rule for it, which needs the key to stay in `data`.
    pub has_rule: bool,
    /// Where its variable is, whose defaults have no locations of their own.
    pub declaration: Origin,
    /// It applies if no layer has the key.
    pub default: Option<Value>,
}

impl LayeredFleet {
    /// Resolves all hosts. An error in the project makes each of them [fail](Self::errors).
    pub fn new(project: &Project, reading: &Reading, hosts: &Arc<[Facts]>) -> Self {
        let table = match project {
            Project::Manifest { configuration, manifest } => {
                manifest::read(configuration, manifest, reading, hosts)
            }
            Project::Document { path, data_key } => document::read(path, data_key, reading, hosts),
            Project::Stacks(repository) => Ok(stacks::read(repository, reading, hosts)),
            Project::Settings(_) => Ok(settings::read(reading, hosts)),
        };
        let table = table.unwrap_or_else(|errors| Table::broken(errors, hosts.len()));
        Self::of_table(project.about(), table, reading, hosts)
    }

    pub(crate) fn of_table(
        about: &'static About,
        mut table: Table,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Self {
        let mut readers = vec![Vec::new(); table.layers.len()];
        for (host, choices) in (0..).zip(&table.choices) {
            for layer in choices.iter().filter_map(Choice::layer) {
                // Two levels can name one layer.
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
        self.form().map(|Broken(errors)| errors)
    }

    /// The warnings about a document.
    pub fn warnings(&self) -> Diagnostics {
        self.form().map(|it: &DocumentForm| it.warnings.clone()).unwrap_or_default()
    }

    /// Says what was not read, and what the values assume instead.
    pub fn notes(&self) -> Vec<Diagnostic> {
        self.table.form.notes()
    }

    /// Lists the data files that no host reads.
    pub fn unread_files(&self) -> Vec<&str> {
        let Some(ManifestForm { strays, .. }) = self.form() else { return Vec::new() };
        let layers = self.table.layers.iter().zip(&self.readers);
        let unread = layers.filter(|(_, readers)| readers.is_empty()).map(|(layer, _)| &layer.file);
        unread.chain(strays).map(String::as_str).collect()
    }

    /// Whether its configuration calls `hosts`.
    pub fn lists_hosts(&self) -> bool {
        self.configuration().is_some_and(Configuration::lists_hosts)
    }

    /// Whether it is a CCM manifest. Its resources are not evaluated.
    pub fn has_ccm_resources(&self) -> bool {
        matches!(self.form(), Some(DocumentForm { resources: Some(_), .. }))
    }

    /// Returns the form, if it is of this type.
    pub(crate) fn form<F: Form>(&self) -> Option<&F> {
        (&*self.table.form as &dyn Any).downcast_ref()
    }

    pub(crate) fn has_catalogs(&self) -> bool {
        self.configuration().is_some()
    }

    /// The manifest or the document, unless the project is broken.
    pub(crate) fn main_file(&self) -> Option<&Arc<SourceFile>> {
        let of_document = || self.form().map(|it: &DocumentForm| &it.file);
        self.form().map(|it: &ManifestForm| &it.file).or_else(of_document)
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

    pub(crate) fn is_code(&self, layer: &Layer) -> bool {
        self.table.form.is_code(&self.table.levels[layer.level])
    }

    pub(crate) fn result(&self, host: HostId) -> &Result<Map, Diagnostics> {
        &self.table.results[self.table.result_of[host as usize] as usize]
    }

    pub(crate) fn key(&self, name: Key) -> Option<&RootKey> {
        self.keys.get(name.as_str()?)
    }

    pub(crate) fn all_hosts(&self) -> Vec<HostId> {
        (0..self.hosts.len() as HostId).collect()
    }
}

impl Table {
    pub(crate) fn broken(errors: Diagnostics, hosts: usize) -> Self {
        Self {
            form: Box::new(Broken(errors.clone())),
            levels: Vec::new(),
            layers: Vec::new(),
            keys: Vec::new(),
            choices: vec![Vec::new(); hosts],
            results: vec![Err(errors)],
            result_of: vec![0; hosts].into(),
        }
    }
}

impl Level {
    /// Returns a level that no file declares.
    pub(crate) fn named(name: &str) -> Self {
        let template = name.to_owned();
        Self { template, origin: Origin::NONE, variables: Vec::new(), removals: Vec::new() }
    }
}

impl Choice {
    pub(crate) const fn layer(&self) -> Option<LayerId> {
        if let Self::Read(layer) = self { Some(*layer) } else { None }
    }
}

impl RootKey {
    pub(super) fn new(name: Key) -> Self {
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

pub(crate) fn name_of(entry: &Entry) -> &'static str {
    entry.key.as_str().unwrap_or_default()
}

/// Returns at least the facts that some paths lead to. A new host has no others than those that it was given.
fn facts_along(host: &Facts, paths: &[Vec<Key>]) -> Result<Map, Diagnostics> {
    if host.is_sample() {
        return Ok(host.clone().without_unknowns().values);
    }
    host.along(paths)
        .map_err(|it| crate::model::unknown_fact(crate::model::host_name(host), it).into())
}

/// Reads a file that must exist, such as the manifest or the document.
pub(super) fn main_text(path: &str, reading: &Reading) -> Result<Arc<str>, Diagnostics> {
    let cannot_read = |why: &str| Diagnostic::error("io", format!("cannot read `{path}`: {why}"));
    let contents = match reading.files.read(path, strata_manifest::limits::MAX_READ) {
        Ok(Some(contents)) => contents,
        Ok(None) => {
            return Err(cannot_read("it does not exist").hint("correct the site file").into());
        }
        Err(error) => {
            return Err(Diagnostic { hint: error.hint, ..cannot_read(&error.message) }.into());
        }
    };
    Ok(strata_codec::decode(path, contents.into_vec())?)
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
    // All results of one call have its origin.
    let is_copy = |leaf: &Value| {
        let beside = leaf.origin().address().and_then(|address| secrets.get(&address));
        beside.is_some_and(|secrets| secrets.contains(&leaf))
    };
    entries().filter(|entry| has_leaf(&entry.value, &is_copy)).map(name_of).collect()
}
