//! `resource` blocks.

use strata_diagnostics::{Diagnostic, Span};
use strata_eval::body::Block;
use strata_value::Key;

use super::name::identifier;
use super::{Body, Control, DependsOn, Expansion, Notify, schema};
use crate::reference::Uses;

#[derive(Debug)]
pub(crate) struct Resource {
    pub(crate) ty: Key,
    pub(crate) name: Key,
    pub(crate) span: Span,
    pub(crate) control: Option<Control>,
    pub(crate) expansion: Option<Expansion>,
    pub(crate) body: Body,
    /// The references in the body.
    pub(crate) uses: Uses,
    pub(crate) depends_on: DependsOn,
    /// If this is set, `body` and `uses` leave the attribute out.
    pub(crate) notify: Option<Notify>,
}

impl Resource {
    pub(super) fn read(block: &Block<'_>, errors: &mut Vec<Diagnostic>) -> Self {
        let (content, rest, diagnostics) = block.body.partial_content(&schema::RESOURCE);
        errors.extend(diagnostics);
        let control = Control::read(&content, errors);
        let expansion = Expansion::read(&content, errors);
        let kind = expansion.as_ref().map(|expansion| expansion.kind);
        let depends_on = DependsOn::read(&content, kind, errors);
        let mut found = Vec::new();
        let body = Body::read(&rest, &mut found, errors);
        Self {
            ty: identifier(&block.labels[0], "resource type", errors),
            name: identifier(&block.labels[1], "resource", errors),
            span: block.labels[1].span,
            control,
            expansion,
            body,
            uses: Uses::written(found, kind),
            depends_on,
            notify: None,
        }
    }

    pub(crate) fn address(&self) -> String {
        format!("resource.{}.{}", self.ty, self.name)
    }
}
