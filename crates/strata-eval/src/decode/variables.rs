//! Finding the references that decoding will evaluate.

use crate::body::{Body, Content, Reference, Unexpanded};

use super::Spec;

impl Spec {
    /// Returns the references that decoding evaluates, in source order, except those to iterators
    /// of `dynamic` blocks.
    ///
    /// Invalid parts of the body are skipped. Decoding reports them.
    pub fn variables(&self, body: &Body<'_>) -> Vec<Reference> {
        let mut found = Vec::new();
        self.add_variables(body, &mut found);
        found.sort_by_key(|reference| reference.span);
        found
    }

    /// Returns the references needed to expand and then decode an unexpanded body, in source order.
    pub fn variables_with_dynamic(&self, body: &Body<'_>) -> Vec<Reference> {
        self.walk(Unexpanded::all(body))
    }

    /// Returns the references needed to expand the body's `dynamic` blocks, in source order.
    pub fn variables_to_expand(&self, body: &Body<'_>) -> Vec<Reference> {
        self.walk(Unexpanded::expansion(body))
    }

    fn walk(&self, body: Unexpanded<'_>) -> Vec<Reference> {
        let (mut found, mut pending) = (Vec::new(), vec![(self, body)]);
        while let Some((spec, body)) = pending.pop() {
            let (references, blocks) = body.visit(&spec.schema());
            found.extend(references);
            let inside = blocks.into_iter();
            pending.extend(inside.filter_map(|(name, body)| Some((spec.of_blocks(&name)?, body))));
        }
        found.sort_by_key(|reference| reference.span);
        found
    }

    fn add_variables(&self, body: &Body<'_>, found: &mut Vec<Reference>) {
        let (content, _, _) = body.partial_content(&self.schema());
        self.visit_same_body(&mut |spec| spec.add_own_variables(&content, found));
    }

    fn add_own_variables(&self, content: &Content<'_>, found: &mut Vec<Reference>) {
        match self {
            Self::Attribute { name, .. } => {
                found.extend(content.attribute(name).iter().flat_map(|a| a.expression.variables()));
            }
            Self::Expression(spec) => found.extend_from_slice(spec.variables()),
            Self::BlockAttributes { block_type, .. } => {
                for block in content.blocks_of(block_type).take(1) {
                    let (attributes, _) = block.body.just_attributes();
                    found.extend(attributes.iter().flat_map(|a| a.expression.variables()));
                }
            }
            Self::Block { block_type, nested, .. } => {
                let blocks = content.blocks_of(block_type).take(1);
                blocks.for_each(|block| nested.add_variables(&block.body, found));
            }
            _ => {
                if let (Some(block_type), Some(nested)) = (self.block_type(), self.nested()) {
                    let blocks = content.blocks_of(block_type);
                    blocks.for_each(|block| nested.add_variables(&block.body, found));
                }
            }
        }
    }
}
