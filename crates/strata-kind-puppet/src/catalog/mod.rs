//! Catalogs: what the Puppet code of a site does with the data of a host.
//!
//! [`strata_puppet`] evaluates the code. This module answers its questions from the facts and the tree.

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
use std::sync::Arc;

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
pub(crate) use preview::Withheld;
pub(crate) use sample::hides_classes;
use sample::{Doubts, Indexed};
use secrets::mark_secrets;
pub use strata_site::model::ExplainedLine;
pub use templates::Rendering;
pub(crate) use unlogged::{Unlogged, is_content};
pub use variables::main_manifest;

/// The catalog of one host, with what is needed to show it.
pub struct HostCatalog {
    /// Its secrets are marked. [`forms`] hides them.
    pub catalog: Catalog,
    /// The variables of the host that were read or looked for, such as `facts.os.family`. They are sorted.
    pub facts: Vec<String>,
    /// Those of them that are opaque: the reason of each, and its name.
    pub(crate) unknown_facts: Vec<(String, String)>,
    /// What the catalog of a [typical host](Fleet::typical_catalog) rests on.
    pub assumptions: BTreeSet<Assumption>,
    /// The files that its locations refer to.
    pub sources: Arc<SourceMap>,
    /// The root keys that lookups have found, also those in Ruby.
    found_keys: Vec<Key>,
    written_keys: WrittenKeys,
    /// The paths of the data files that its lookups have read, apart from levels in Ruby.
    pub(crate) data_paths: BTreeSet<String>,
    pub(crate) secret_inputs: SecretInputs,
    /// Whether a function of a level has given no answer, or may have had other files.
    pub(crate) has_unknown_level: bool,
    /// Whether it has gone on after an error in the data. Its keys are then not all that it has read.
    pub(crate) has_failed_lookup: bool,
}

impl HostCatalog {
    pub(crate) fn found_keys(&self) -> &[Key] {
        &self.found_keys
    }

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

impl Fleet {
    /// Evaluates the Puppet code for a host. It fails where Puppet is certain to fail.
    ///
    /// This needs a stack of 8 MiB, as [`map_deep`](strata_site::parallel::map_deep) gives.
    pub fn catalog(&self, host: HostId) -> Result<HostCatalog, Diagnostics> {
        match self.place(host).0.site.take_compiled() {
            Some(compiled) => Ok(compiled),
            None => {
                self.evaluate(host, &|environment, target| environment.compile_with_replays(target))
            }
        }
    }

    /// Like [`Self::catalog`], and keeps all that [`HostCatalog::reasons`] needs.
    pub fn explained_catalog(&self, host: HostId) -> Result<HostCatalog, Diagnostics> {
        match self.explained.take(host) {
            Some(kept) => Ok(kept),
            None => self.evaluate(host, &|environment, target| Some(environment.explain(target))),
        }
    }

    /// Like [`Self::typical_catalog`], explained, and with the first error as a [`State::Failed`].
    pub fn catalog_or_failure(&self, host: HostId) -> Result<HostCatalog, State> {
        self.typical_catalog(host, true)
            .map_err(|errors| State::failed(&errors, self.tree(host).sources()))
    }

    /// Returns the errors of [`Self::catalog`], without the further evaluations that only improve a catalog.
    pub(crate) fn errors_of_catalog(&self, host: HostId) -> Option<Diagnostics> {
        let run: Run<'_> = &|environment, target| environment.compile_with_replays(target);
        self.evaluate_once(host, run, Doubts::Opaque, SecretInputs::default()).err()
    }

    /// Reads what all catalogs need, on all cores. A first use in parallel work would have only one.
    pub fn prepare_catalogs(&self) {
        for part in &self.parts {
            part.site.code.prepare_secrets();
        }
    }

    fn evaluate(&self, host: HostId, run: Run<'_>) -> Result<HostCatalog, Diagnostics> {
        let (mut catalog, is_in_doubt) = self.evaluate_with(host, run, Doubts::Opaque)?;
        if !is_in_doubt || !hides_classes(&catalog) {
            return Ok(catalog);
        }
        Ok(match self.evaluate_with(host, run, Doubts::Ignored) {
            Ok((likely, _)) => sample::more_telling(catalog, likely),
            Err(errors) => {
                catalog.catalog.possible_errors.extend(errors);
                catalog
            }
        })
    }

    /// Also returns whether a lookup of a sample was in doubt.
    fn evaluate_with(
        &self,
        host: HostId,
        run: Run<'_>,
        doubts: Doubts,
    ) -> Result<(HostCatalog, bool), Diagnostics> {
        let (mut result, mut is_in_doubt) =
            self.evaluate_once(host, run, doubts, SecretInputs::default())?;
        if secrets::may_show(&result.catalog, &result.secret_inputs) {
            // With the inputs marked from the start, the marks tell a copy from a coincidence.
            (result, is_in_doubt) = self.evaluate_once(host, run, doubts, result.secret_inputs)?;
        }
        let code = &self.place(host).0.site.code;
        result.secret_inputs.forget_literals(|text| is_fixed_text(code, &result.catalog, text));
        secrets::hide_in_contents(&mut result.catalog, &result.secret_inputs);
        Ok((result, is_in_doubt))
    }

    fn evaluate_once(
        &self,
        host: HostId,
        run: Run<'_>,
        doubts: Doubts,
        secret_inputs: SecretInputs,
    ) -> Result<(HostCatalog, bool), Diagnostics> {
        let (part, local) = self.place(host);
        let site = &part.site;
        let facts = &self.facts[host as usize];
        let data = site.data();
        let indexed = Indexed { site, host: local, doubts };
        let mut target = Target {
            classes: facts.classes().clone(),
            ..Target::new(data.scope(facts), HostData::new(data, Some(indexed)))
        };
        target.data.secret_inputs = secret_inputs;
        target.data.guesses.clone_from(&self.guesses);
        let environment = site.code.environment();
        let result = if parallel::is_worker() {
            run(environment, &mut target)
        } else {
            let (reader, guard) = environment.reader_ahead();
            parallel::with_help(reader, || {
                let _guard = guard;
                run(environment, &mut target)
            })
        };
        let Some(result) = result else {
            let preview = target.facts.preview;
            let plain: Run<'_> = &|environment, target| {
                target.facts.preview.clone_from(&preview);
                Some(environment.compile(target))
            };
            return self.evaluate_once(host, plain, doubts, target.data.secret_inputs);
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
            written_keys: WrittenKeys::new(target.data.found_values),
            secret_inputs: target.data.secret_inputs,
        };
        if site.is_typical {
            self.add_assumptions(host, &mut catalog);
        }
        Ok((catalog, target.data.is_in_doubt))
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

/// `None` asks for an evaluation without replays.
type Run<'r> =
    &'r (dyn Fn(&Environment, &mut Target<'_>) -> Option<Result<Catalog, Diagnostics>> + Sync);

/// Says why a value is opaque, such as the condition of a resource or the cause of a gap.
pub fn reason_of(value: &Value) -> String {
    strata_puppet::opaque::reason(value).unwrap_or_default()
}

/// Finds the code of a tree.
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
    // A module does not list what its dependencies need.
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
        Some(
            self.data
                .sample()
                .and_then(|sample| sample.untyped(name, path, &value))
                .unwrap_or(value),
        )
    }

    /// Both sides of a diff have the same facts for a name, and most facts then stay on the disk.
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
