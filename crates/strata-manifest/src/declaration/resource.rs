//! `resource` blocks.

use strata_diagnostics::{Diagnostic, Span};
use strata_eval::body::{self, Block};
use strata_eval::static_analysis::{absolute_traversal, list};
use strata_value::Key;

use super::name::identifier;
use super::{Body, Control, Expansion, Notify, schema};
use crate::expression::RawReference;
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
    pub(crate) depends_on: Uses,
    /// If this is set, `body` and `uses` leave the attribute out.
    pub(crate) notify: Option<Notify>,
}

impl Resource {
    pub(super) fn read(block: &Block<'_>, errors: &mut Vec<Diagnostic>) -> Self {
        let (content, rest, diagnostics) = block.body.partial_content(&schema::RESOURCE);
        errors.extend(diagnostics);
        let control = Control::read(&content, errors);
        let expansion = Expansion::read(&content, errors);
        let depends_on = depends_on(&content, errors);
        let mut found = Vec::new();
        let body = Body::read(&rest, &mut found, errors);
        let kind = expansion.as_ref().map(|expansion| expansion.kind);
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

pub(super) fn depends_on(content: &body::Content<'_>, errors: &mut Vec<Diagnostic>) -> Uses {
    let set = content.attribute("depends_on");
    Uses::written(set.map_or_default(|set| references(set, errors)), None)
}

fn references(set: &body::Attribute<'_>, errors: &mut Vec<Diagnostic>) -> Vec<RawReference> {
    let Some(syntax) = set.expression.syntax() else { return Vec::new() };
    let file = set.expression.file();
    let elements = match list(syntax) {
        Ok(elements) => elements,
        Err(error) => {
            errors.push(error.diagnostic(file));
            return Vec::new();
        }
    };
    let mut found = Vec::new();
    for element in elements {
        match absolute_traversal(element) {
            Ok(traversal) => found.push(RawReference::new(traversal, file)),
            Err(error) => errors.push(error.diagnostic(file)),
        }
    }
    found
}
