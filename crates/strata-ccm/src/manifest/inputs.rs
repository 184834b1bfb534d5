//! Inputs for rendering a manifest.

use std::sync::LazyLock;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_value::{Map, Value};

use super::DataKeys;
use crate::document::{Document, FactNames, slips};
use crate::environment::{Environment, World};

/// The facts, extra data and options for [`Manifest::render`](super::Manifest::render).
#[derive(Clone, Copy)]
pub struct Inputs<'a> {
    pub(super) facts: &'a Map,
    pub(super) ungathered: &'a [String],
    built_in: Option<&'a Map>,
    pub(super) sources: &'a SourceMap,
    pub(super) world: &'a dyn World,
    pub(super) environ: Option<&'a Map>,
    pub(super) overriding: Option<&'a Document>,
    pub(super) handed_in: Option<&'a Value>,
    pub(super) external: Option<&'a Value>,
    external_document: Option<&'a Document>,
    keys_of_parent: Option<&'a DataKeys>,
    pub(super) is_checked: bool,
    pub(super) now: Option<i128>,
    pub(super) checks_schema: bool,
}

impl<'a> Inputs<'a> {
    /// Creates the inputs for a host.
    ///
    /// Rendered Jet files are added to `sources`, so that errors can point into them. `world`
    /// provides services, and files relative to the manifest's directory.
    pub fn new(facts: &'a Map, sources: &'a SourceMap, world: &'a dyn World) -> Self {
        Self {
            facts,
            ungathered: &[],
            built_in: None,
            sources,
            world,
            environ: None,
            overriding: None,
            handed_in: None,
            external: None,
            external_document: None,
            keys_of_parent: None,
            is_checked: false,
            now: None,
            checks_schema: true,
        }
    }

    /// Names the built-in facts that were not gathered. [A level that needs one](Document::ungathered_levels) is an error.
    #[must_use]
    pub const fn ungathered(mut self, facts: &'a [String]) -> Self {
        self.ungathered = facts;
        self
    }

    /// Gives [all names of the built-in facts](FactNames::built_in), so that any other name in their families is an error.
    #[must_use]
    pub const fn built_in_facts(mut self, names: &'a Map) -> Self {
        self.built_in = Some(names);
        self
    }

    /// Sets the environment variables. The values must be strings.
    #[must_use]
    pub const fn environ(mut self, environ: &'a Map) -> Self {
        self.environ = Some(environ);
        self
    }

    /// Merges a document over the manifest's data. The document is first resolved and checked
    /// alone. Its rules then also apply to the merged data.
    #[must_use]
    pub const fn overriding(mut self, document: &'a Document) -> Self {
        self.overriding = Some(document);
        self
    }

    /// Merges a parent manifest's data after [`Inputs::overriding`], before the rules are checked.
    #[must_use]
    pub const fn handed_in(mut self, data: &'a Value) -> Self {
        self.handed_in = Some(data);
        self
    }

    /// Merges data last, after the rules are checked.
    #[must_use]
    pub const fn external(mut self, data: &'a Value) -> Self {
        self.external = Some(data);
        self
    }

    /// Names the document that the [external](Inputs::external) data is from, so that `control` may name the keys of all its sections.
    #[must_use]
    pub const fn external_document(mut self, document: &'a Document) -> Self {
        self.external_document = Some(document);
        self
    }

    /// Refuses what CCM lets through to a host: a printed missing value, an ignored key, a misspelled fact, or a ciphertext.
    #[must_use]
    pub const fn checked(mut self) -> Self {
        self.is_checked = true;
        self
    }

    /// Undoes [`Inputs::checked`], for what never reaches the host.
    #[must_use]
    pub const fn lenient(mut self) -> Self {
        self.is_checked = false;
        self
    }

    /// Sets the time for `now()`, in nanoseconds since the Unix epoch.
    #[must_use]
    pub const fn at_time(mut self, now: i128) -> Self {
        self.now = Some(now);
        self
    }

    /// Replaces the provider of files and services.
    #[must_use]
    pub const fn in_world(mut self, world: &'a dyn World) -> Self {
        self.world = world;
        self
    }

    /// Returns the inputs of a child manifest, which gets the `given` data or else its `parent`'s.
    ///
    /// Data that was handed in to `self` still wins over `given`.
    #[must_use]
    pub fn for_child(self, parent: &'a Value, given: Option<&'a Value>) -> Self {
        let external = self.external.or(given.and(self.handed_in));
        Self { overriding: None, handed_in: given.or(Some(parent)), external, ..self }
    }

    /// Names the keys that a child may [get from its parent](DataKeys::for_child) on some host.
    #[must_use]
    pub const fn keys_of_parent(mut self, keys: &'a DataKeys) -> Self {
        self.keys_of_parent = Some(keys);
        self
    }

    /// Returns the keys that a manifest's `document` may have with these inputs. `data` is this host's.
    pub(super) fn data_keys(&self, document: &Document, data: &Value) -> DataKeys {
        let mut maps = self.keys_of_parent.cloned().unwrap_or_default().0;
        let documents = [Some(document), self.overriding, self.external_document];
        maps.extend(documents.into_iter().flatten().flat_map(Document::sections));
        maps.push(data.clone());
        DataKeys(maps)
    }

    pub(super) fn fact_names(&self) -> FactNames<'a> {
        static NONE: LazyLock<Map> = LazyLock::new(Map::default);
        FactNames { present: self.facts, built_in: self.built_in.unwrap_or(&NONE) }
    }

    /// Fails for the [`slips`] among the findings, unless the inputs are lenient.
    pub(super) fn report(
        &self,
        findings: &Diagnostics,
        warnings: &mut Diagnostics,
    ) -> Result<(), Diagnostics> {
        if self.is_checked {
            return slips::refuse(findings, warnings);
        }
        warnings.extend(slips::as_warnings(findings));
        Ok(())
    }

    /// Returns the source map that locations refer to.
    pub const fn sources(&self) -> &'a SourceMap {
        self.sources
    }

    /// Creates an environment in which templates see `data`.
    pub fn environment(&self, data: &Value) -> Environment<'a> {
        let data = data.as_map().cloned().unwrap_or_default();
        let environ = self.environ.cloned().unwrap_or_default();
        self.configure(Environment::new(self.facts.clone(), data, environ, self.world))
    }

    pub(super) fn configure<'w>(&self, mut environment: Environment<'w>) -> Environment<'w> {
        if let Some(now) = self.now {
            environment = environment.at_time(now);
        }
        if self.is_checked { environment.tracking_missing() } else { environment }
    }

    /// Skips schema validation, like CCM's `NO_SCHEMA_VALIDATION=1`.
    #[must_use]
    pub const fn without_schema(mut self) -> Self {
        self.checks_schema = false;
        self
    }
}
