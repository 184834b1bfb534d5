//! The state that a body needs to expand its `dynamic` blocks.

use strata_syntax::schema::{AttributeSchema, Schema};

use crate::Scope;

pub(in crate::body) const DYNAMIC: &str = "dynamic";

/// Tracks the items that earlier partial schemas extracted.
///
/// A `dynamic` block can generate any type, so every schema reads the whole body. Items that were
/// already extracted are accepted and skipped.
#[derive(Clone, Debug)]
pub(in crate::body) struct Expansion<'t> {
    /// The scope for `for_each` and `labels`.
    pub(super) scope: &'t Scope<'t>,
    hidden: Schema,
}

impl<'t> Expansion<'t> {
    pub(in crate::body) fn new(scope: &'t Scope<'t>) -> Self {
        Self { scope, hidden: Schema::new() }
    }

    /// Returns the initial state for a nested body.
    pub(in crate::body) fn inside(&self) -> Self {
        Self::new(self.scope)
    }

    /// Returns the state for the remainder after `schema`.
    pub(in crate::body) fn hiding(&self, schema: &Schema) -> Self {
        let mut hidden = self.hidden.clone();
        let taken = schema.attributes.iter().map(|attribute| &attribute.name);
        hidden
            .attributes
            .extend(taken.map(|name| AttributeSchema { name: name.clone(), required: false }));
        hidden.blocks.extend(schema.blocks.iter().cloned());
        Self { hidden, ..self.clone() }
    }

    /// Extends `schema` to accept `dynamic` blocks and items that were already extracted.
    pub(in crate::body) fn extended(&self, schema: &Schema) -> Schema {
        let mut extended = schema.clone().block(DYNAMIC, ["type"]);
        extended.attributes.extend(self.hidden.attributes.iter().cloned());
        extended.blocks.extend(self.hidden.blocks.iter().cloned());
        extended
    }

    pub(in crate::body) fn hides_attribute(&self, name: &str) -> bool {
        self.hidden.attributes.iter().any(|attribute| attribute.name == name)
    }

    pub(in crate::body) fn hides_block(&self, block_type: &str) -> bool {
        self.hidden.blocks.iter().any(|block| block.block_type == block_type)
    }
}
