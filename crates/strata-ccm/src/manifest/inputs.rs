//! Inputs for rendering a manifest.

use strata_diagnostics::SourceMap;
use strata_value::{Map, Value};

use crate::document::Document;
use crate::environment::World;

/// The facts, extra data and options for [`Manifest::render`](super::Manifest::render).
#[derive(Clone, Copy)]
pub struct Inputs<'a> {
    pub(super) facts: &'a Map,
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

    /// Skips schema validation, like CCM's `NO_SCHEMA_VALIDATION=1`.
    #[must_use]
    pub const fn without_schema(mut self) -> Self {
        self.checks_schema = false;
        self
    }
}
