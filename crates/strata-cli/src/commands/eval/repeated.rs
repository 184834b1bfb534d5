//! Finds the blocks that Terraform can repeat or leave out, in either syntax.

use std::ops::Range;

use strata_syntax::ast::{Attribute, Block, Body};
use strata_syntax::json::{self, ValueKind};
use strata_syntax::{Tree, schema};

/// The types of such top-level blocks, each with its number of labels. Elsewhere, `count` is an
/// ordinary argument.
const TOP_LEVEL: [(&str, usize); 7] = [
    ("resource", 2),
    ("data", 2),
    ("ephemeral", 2),
    ("action", 2),
    ("module", 1),
    ("provider", 1),
    ("import", 0),
];

pub(super) struct RepeatedBlock<'t> {
    pub(super) body: schema::Body<'t>,
    pub(super) range: Range<usize>,
    /// The name that a `dynamic` block gives to its current element.
    pub(super) iterator: Option<String>,
}

/// Outer blocks come before those in them.
pub(super) fn in_native(tree: &Tree) -> Vec<RepeatedBlock<'_>> {
    let mut found = Vec::new();
    let mut add = |block, iterator| {
        let body = schema::Body::of_block(block);
        found.push(RepeatedBlock { body, range: Block::range(block), iterator });
    };
    for block in Body::cast(tree.root()).into_iter().flat_map(Body::blocks) {
        if TOP_LEVEL.iter().any(|(name, _)| *name == block.block_type()) {
            add(block, None);
        }
    }
    for block in tree.root().descendants().filter_map(Block::cast) {
        if block.block_type() == "dynamic" {
            let named = block.body().and_then(|body| body.attribute("iterator"));
            let iterator = match named.and_then(Attribute::expression) {
                Some(name) => Some(name.node().text().to_owned()),
                None => block.labels().next().map(|label| label.value().into_owned()),
            };
            add(block, iterator);
        }
    }
    found
}

/// Outer blocks come before those in them. Without a provider's schema, any `dynamic` counts as a block.
pub(super) fn in_json(document: &json::Document) -> Vec<RepeatedBlock<'_>> {
    let mut found = Vec::new();
    let mut add = |value, iterator| {
        let body = schema::Body::of_value(value);
        found.push(RepeatedBlock { body, range: json::Value::range(value), iterator });
    };
    for property in properties(document.root()) {
        if let Some((_, labels)) = TOP_LEVEL.iter().find(|(name, _)| *name == property.name()) {
            for body in bodies(property.value(), *labels) {
                add(body, None);
            }
        }
    }
    let mut pending = properties(document.root());
    while let Some(property) = pending.pop() {
        let inner = properties(property.value());
        if property.name() == "dynamic" {
            for label in &inner {
                for body in bodies(label.value(), 0) {
                    let named = body.properties().find(|it| it.name() == "iterator");
                    let iterator = named.and_then(|it| it.value().as_str()).unwrap_or(label.name());
                    add(body, Some(iterator.into_owned()));
                }
            }
        }
        pending.extend(inner);
    }
    found
}

/// Descends through the labels of blocks. See "Blocks" in HCL's json/spec.md.
fn bodies(value: json::Value<'_>, labels: usize) -> Vec<json::Value<'_>> {
    match value.kind() {
        _ if labels > 0 => {
            properties(value).iter().flat_map(|it| bodies(it.value(), labels - 1)).collect()
        }
        ValueKind::Array => value.elements().collect(),
        _ => vec![value],
    }
}

/// Lists the properties of an object, or of an array's objects.
fn properties(value: json::Value<'_>) -> Vec<json::Property<'_>> {
    let of_elements = value.elements().flat_map(json::Value::properties);
    value.properties().chain(of_elements).collect()
}
