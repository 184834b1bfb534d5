//! Inputs for rendering a manifest.

use strata_diagnostics::SourceMap;
use strata_value::{Map, Value};

use crate::document::Document;
use crate::environment::{Environment, World};

/// The facts, extra data and options for [`Manifest::render`](super::Manifest::render).
#[derive(Clone, Copy)]
pub struct Inputs<'a> {
    pub(super) facts: &'a Map,
    pub(super) ungathered: &'a [String],
    pub(super) sources: &'a SourceMap,
    pub(super) world: &'a dyn World,
    pub(super) environ: Option<&'a Map>,
    pub(super) overriding: Option<&'a Document>,
    pub(super) handed_in: Option<&'a Value>,
    pub(super) external: Option<&'a Value>,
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
            sources,
            world,
            environ: None,
            overriding: None,
            handed_in: None,
            external: None,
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

    /// Returns the source map that locations refer to.
    pub const fn sources(&self) -> &'a SourceMap {
        self.sources
    }

    /// Creates an environment in which templates see `data`.
    pub fn environment(&self, data: &Value) -> Environment<'a> {
        let data = data.as_map().cloned().unwrap_or_default();
        let environ = self.environ.cloned().unwrap_or_default();
        let environment = Environment::new(self.facts.clone(), data, environ, self.world);
        match self.now {
            Some(now) => environment.at_time(now),
            None => environment,
        }
    }

    /// Skips schema validation, like CCM's `NO_SCHEMA_VALIDATION=1`.
    #[must_use]
    pub const fn without_schema(mut self) -> Self {
        self.checks_schema = false;
        self
    }
}
