//! Catalogs: what the Puppet code of a site does with the data of a host.
//!
//! [`strata_puppet`] evaluates the code. This module answers its questions from the facts and the tree, and marks
//! the secrets in the result. A value that Strata cannot know, such as an encrypted one, is *opaque*.

mod backends;
pub(crate) mod concat;
mod data;
mod explain;
pub(crate) mod exports;
mod facts;
mod finished;
mod kept;
mod lines;
mod preview;
pub(crate) mod record;
mod run;
mod sample;
mod secrets;
mod templates;
mod typical;
mod unlogged;
pub(crate) mod variables;

use std::collections::BTreeSet;
use std::sync::{Arc, PoisonError};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_hiera::{Dialect, MapScope, Tree};
pub use strata_puppet::catalog::{Catalog, Content, Resource, forms};
use strata_puppet::{Environment, Found, Layout, ParsedFiles, Question, Variables};
pub use strata_site::fleet::variable::{Source, Variable};
pub use strata_site::model::reason::Reason;
pub use strata_site::model::text::visible_line;
use strata_site::model::{Assumption, HostId, SecretInputs, State, parallel};
use strata_site::secrets::content;
use strata_value::{Key, Map, Value};

use super::{Fleet, code};
pub use backends::interpreter;
pub(crate) use data::Data;
use data::HostData;
pub use explain::Step;
use facts::HostFacts;
pub(crate) use facts::dotted;
pub use finished::FinishedFile;
pub(crate) use kept::KeptCatalogs;
use lines::WrittenKeys;
pub(crate) use lines::has_lines;
use preview::Preview;
pub(crate) use preview::Withheld;
pub(crate) use sample::hides_classes;
use sample::{Doubts, Indexed};
use secrets::mark_secrets;
pub use strata_site::model::ExplainedLine;
pub use templates::Rendering;
pub(crate) use unlogged::{Unlogged, is_content};
pub use variables::main_manifest;

/// The catalog of one host, with what is needed to show it.
#[derive(Default)]
pub struct HostCatalog {
    /// Its secrets are marked. [`forms`] hides them.
    pub catalog: Catalog,
    /// The variables of the host that were read or looked for, such as `facts.os.family`. They are sorted.
    pub facts: Vec<String>,
    /// The variables that were read and are opaque, each as its reason and its name.
    pub(crate) unknown_facts: Vec<(String, String)>,
    /// What the catalog of a [typical host](Fleet::typical_catalog) rests on.
    pub assumptions: BTreeSet<Assumption>,
    /// The files that its locations refer to.
    pub sources: Arc<SourceMap>,
    /// The root keys that lookups have found, also those in Ruby.
    pub(crate) found_keys: Vec<Key>,
    written_keys: WrittenKeys,
    /// The paths of the data files that its lookups have read, apart from levels in Ruby.
    pub(crate) data_paths: BTreeSet<String>,
    pub(crate) secret_inputs: SecretInputs,
    /// Whether a lookup has met a level that gave no answer, such as Vault, or whose path has an unknown variable.
    pub(crate) has_unknown_level: bool,
    /// Whether the evaluation has gone on after a failed lookup. `found_keys` then lacks the keys of that lookup.
    pub(crate) has_failed_lookup: bool,
    /// Whether a file that a sample only may read could have changed the result of a lookup.
    is_in_doubt: bool,
}

impl HostCatalog {
    /// Lists the root keys that the code has asked for. A key may come more than once.
    pub(crate) fn root_keys(&self) -> impl Iterator<Item = &'static str> {
        let asked =
            self.catalog.lookups.iter().filter_map(|lookup| lookup.key.as_str()).map(data::root_of);
        asked.chain(self.found_keys.iter().copied()).filter_map(Key::as_str)
    }
}

/// One host, as the evaluator sees it.
struct Target<'t> {
    name: String,
    facts: HostFacts,
    classes: Map,
    data: HostData<'t>,
}

/// How to evaluate the code for a host.
#[derive(Clone, Copy, Default)]
struct Evaluation<'p> {
    mode: Mode,
    doubts: Doubts,
    preview: Option<&'p Preview>,
}

#[derive(Clone, Copy, Default)]
enum Mode {
    /// Hosts [share work](Environment::compile_with_replays). If they cannot, it starts again as `Plain`.
    #[default]
    WithReplays,
    Plain,
    /// It also records where each value comes from.
    Explained,
}

impl Fleet {
    /// Evaluates the Puppet code for a host. It fails where Puppet is certain to fail.
    ///
    /// This needs a stack of 8 MiB, as [`map_deep`](strata_site::parallel::map_deep) gives.
    pub fn catalog(&self, host: HostId) -> Result<HostCatalog, Diagnostics> {
        let kept =
            self.site_of(host).compiled.lock().unwrap_or_else(PoisonError::into_inner).take();
        kept.map_or_else(|| self.evaluate(host, Evaluation::default()), Ok)
    }

    /// Like [`Self::catalog`], and keeps all that [`HostCatalog::reasons`] needs.
    pub fn explained_catalog(&self, host: HostId) -> Result<HostCatalog, Diagnostics> {
        let how = Evaluation { mode: Mode::Explained, ..Evaluation::default() };
        self.explained.take(host).map_or_else(|| self.evaluate(host, how), Ok)
    }

    /// Like [`Self::typical_catalog`], explained, and with the first error as a [`State::Failed`].
    pub fn catalog_or_failure(&self, host: HostId) -> Result<HostCatalog, State> {
        self.typical_catalog(host, true)
            .map_err(|errors| State::failed(&errors, self.tree(host).sources()))
    }

    /// Returns the errors of [`Self::catalog`], without the further evaluations that only improve a catalog.
    pub(crate) fn errors_of_catalog(&self, host: HostId) -> Option<Diagnostics> {
        self.evaluate_once(host, Evaluation::default(), SecretInputs::default()).err()
    }

    /// Reads what all catalogs need, on all cores. A first use in parallel work would have only one.
    pub fn prepare_catalogs(&self) {
        for site in self.sites() {
            site.code.prepare_secrets();
        }
    }

    /// Evaluates a host. If doubts hide the classes of a sample, it tries again without them: see [`sample`].
    fn evaluate(&self, host: HostId, how: Evaluation<'_>) -> Result<HostCatalog, Diagnostics> {
        let mut catalog = self.evaluate_with_secrets(host, how)?;
        if !catalog.is_in_doubt || !hides_classes(&catalog) {
            return Ok(catalog);
        }
        match self.evaluate_with_secrets(host, Evaluation { doubts: Doubts::Ignored, ..how }) {
            Ok(likely) => catalog = sample::more_telling(catalog, likely),
            Err(errors) => catalog.catalog.possible_errors.extend(errors),
        }
        Ok(catalog)
    }

    /// Evaluates a host, and a second time if the first catalog may show the input of a secret.
    fn evaluate_with_secrets(
        &self,
        host: HostId,
        how: Evaluation<'_>,
    ) -> Result<HostCatalog, Diagnostics> {
        let mut result = self.evaluate_once(host, how, SecretInputs::default())?;
        if secrets::may_show(&result.catalog, &result.secret_inputs) {
            // With the inputs marked from the start, the marks tell a copy from a coincidence.
            result = self.evaluate_once(host, how, result.secret_inputs)?;
        }
        let code = &self.site_of(host).code;
        result.secret_inputs.forget_literals(|text| is_fixed_text(code, &result.catalog, text));
        secrets::hide_in_contents(&mut result.catalog, &result.secret_inputs);
        Ok(result)
    }

    /// Runs the code. Its lookups mark `secret_inputs` as secrets.
    fn evaluate_once(
        &self,
        host: HostId,
        how: Evaluation<'_>,
        secret_inputs: SecretInputs,
    ) -> Result<HostCatalog, Diagnostics> {
        let (part, local) = self.place(host);
        let site = &part.site;
        let facts = &self.facts[host as usize];
        let data = site.data();
        let indexed = Indexed { site, host: local, doubts: how.doubts };
        let mut target = Target::new(data.scope(facts), HostData::new(data, Some(indexed)));
        target.classes = facts.classes().clone();
        target.facts.preview = how.preview.cloned();
        target.data.secret_inputs = secret_inputs;
        target.data.guesses.clone_from(&self.guesses);

        let environment = site.code.environment();
        let mut run = || match how.mode {
            Mode::WithReplays => environment.compile_with_replays(&mut target),
            Mode::Plain => Some(environment.compile(&mut target)),
            Mode::Explained => Some(environment.explain(&mut target)),
        };
        let result = if parallel::is_worker() {
            run()
        } else {
            // Another core is free to parse the manifests that may be needed next.
            let (reader, guard) = environment.reader_ahead();
            parallel::with_help(reader, || {
                let _guard = guard;
                run()
            })
        };
        let Some(result) = result else {
            let plain = Evaluation { mode: Mode::Plain, ..how };
            return self.evaluate_once(host, plain, target.data.secret_inputs);
        };
        let mut catalog = result.map_err(|errors| self.with_tokens_hidden(errors))?;
        mark_secrets(&mut catalog, &target.data.found_values, &mut target.data.secret_inputs);
        let mut catalog = HostCatalog {
            assumptions: BTreeSet::new(),
            catalog,
            unknown_facts: target.facts.unknown(),
            facts: target.facts.into_names(),
            sources: Arc::clone(site.sources()),
            data_paths: target.data.take_read_paths(),
            found_keys: target.data.found_keys,
            has_unknown_level: target.data.has_unknown_level,
            has_failed_lookup: target.data.has_failed_lookup,
            is_in_doubt: target.data.is_in_doubt,
            written_keys: WrittenKeys::new(target.data.found_values),
            secret_inputs: target.data.secret_inputs,
        };
        if site.is_typical {
            self.add_assumptions(host, &mut catalog);
        }
        Ok(catalog)
    }
}

/// Whether a text is a line of one of the templates that a catalog has read.
fn is_fixed_text(code: &code::LazyCode, catalog: &Catalog, text: &str) -> bool {
    let mut templates = catalog.files.iter().filter(|path| path.contains("templates/"));
    templates.any(|path| {
        let Ok(Some(file)) = code.file(path, u64::MAX) else { return false };
        let template = file.source().text();
        template.contains(text) && template.lines().any(|line| line.trim() == text)
    })
}

/// Says why a value is opaque, such as the condition of a resource or the cause of a gap.
pub fn reason_of(value: &Value) -> String {
    strata_puppet::opaque::reason(value).unwrap_or_default()
}

/// Sets up the evaluator for a tree: where its code is, which modules are missing, and how strict Puppet is.
pub(crate) fn environment(tree: &Tree, parsed: Arc<ParsedFiles>) -> Environment {
    let mut layout = Layout::default();
    layout.directory = tree.layout().environment_directory(tree.files());
    layout.manifest = code::main_manifest_path(tree, &layout.directory);
    layout.module_path.clone_from(&tree.layout().module_path);
    layout.missing_modules = crate::missing_modules(tree);
    layout.missing_modules.extend(code::empty_modules(tree));
    if layout.missing_modules.contains("stdlib") {
        layout.stdlib_version = code::puppetfile::read(tree).1.stdlib_version();
    }
    layout.own_module = code::own_module(tree.files(), &layout.directory);
    code::settings::check_environment_conf(tree.files(), &mut layout);
    // A module lists only its direct dependencies, so in its own repository further modules may be missing.
    layout.may_lack_modules = layout.own_module.is_some() || code::puppetfile::is_computed(tree);
    layout.is_strict = tree.dialect() == Dialect::Puppet8;
    layout.reason_for_strictness = tree.dialect_reason().map(str::to_owned);
    Environment::with_parsed_files(layout, tree.shared_files(), parsed)
}

impl<'t> Target<'t> {
    fn new(scope: MapScope, data: HostData<'t>) -> Self {
        let facts = HostFacts::new(scope);
        Self { name: facts.certname(), facts, classes: Map::default(), data }
    }
}

impl strata_puppet::Host for Target<'_> {
    fn name(&self) -> &str {
        &self.name
    }

    fn node(&self) -> Option<&str> {
        let is_unnamed = self.is_sample() && self.name.is_empty();
        self.facts.scope().node().or((!is_unnamed).then_some(&self.name))
    }

    fn is_sample(&self) -> bool {
        self.facts.scope().is_sample()
    }

    fn is_typical(&self) -> bool {
        self.data.is_typical
    }

    fn notes_hazards(&self) -> bool {
        self.facts.preview.as_ref().is_some_and(|preview| preview.notes_hazards)
    }

    fn is_legacy_fact(&self, name: Key) -> bool {
        name.as_str().is_some_and(crate::legacy_facts::is_legacy)
    }

    fn replacement_of_fact(&self, name: Key) -> Option<String> {
        crate::legacy_facts::advice(name.as_str()?)
    }

    fn variable(&self, name: Key, path: &[Key]) -> Option<Value> {
        let value = self.facts.get(name, path)?;
        let untyped = self.data.sample().and_then(|sample| sample.untyped(name, path, &value));
        Some(untyped.unwrap_or(value))
    }

    /// The host's name stands for all of its facts, so that they need not be read. In a diff, both sides have the same.
    fn identity_of_facts(&mut self) -> Value {
        self.facts.may_read_all = true;
        Value::string(self.name.as_str())
    }

    fn variable_names(&self) -> Vec<&str> {
        self.facts.scope().variable_names()
    }

    fn classes(&self) -> Vec<(String, Map)> {
        let mut classes = Vec::new();
        for class in &self.classes {
            let parameters =
                class.value.as_map().cloned().unwrap_or_default().map_values(|_, parameter| {
                    let key = Key::new(&format!("{}::{}", class.key, parameter.key));
                    if self.data.site().is_some_and(|site| site.secrets().of_key_or_member(key)) {
                        return parameter.value.clone().marked(strata_puppet::SECRET);
                    }
                    self.data.with_secrets_marked(key, parameter.value.clone())
                });
            classes.push((class.key.to_string(), parameters));
        }
        classes
    }

    fn has_hiera_3(&self) -> bool {
        self.data.has_version_3()
    }

    fn is_secret(&self, content: &str) -> bool {
        content::is_secret(content)
    }

    fn is_guessed(&self, name: Key, value: &Value) -> bool {
        let name = name.as_str().unwrap_or_default();
        self.data.guesses.as_ref().is_some_and(|judge| judge.is_secret_variable(name, value))
    }

    fn may_name_secret(&self, text: &str) -> bool {
        strata_site::secrets::suggests_secret(text)
            || self.data.site().is_some_and(|site| site.names_secret_key(text))
    }

    fn unseen_value(&self, key: &str) -> Option<Value> {
        self.data.unseen_value(key, self.is_sample())
    }

    fn lookup(&mut self, asked: Question<'_>, code: &dyn Variables) -> Result<Found, Diagnostics> {
        self.data.lookup(asked, &self.facts, code)
    }
}
