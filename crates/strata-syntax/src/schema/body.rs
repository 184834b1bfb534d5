//! A body in either syntax.

use std::collections::HashSet;
use std::ops::Range;

use super::{Attribute, Content, Schema, SchemaError, from_json, from_native};
use crate::{Tree, ast, json};

/// The contents of a file or block, or what remains after [`Body::partial_content`].
#[derive(Clone, Debug)]
pub struct Body<'t> {
    pub(super) source: Source<'t>,
    pub(super) hidden: Hidden,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Source<'t> {
    /// The body, which invalid source may lack, and its start offset for diagnostics.
    Native(Option<ast::Body<'t>>, usize),
    Json(json::Value<'t>),
}

/// Names consumed by earlier schemas. For JSON, they are all in `attributes`.
#[derive(Clone, Debug, Default)]
pub(super) struct Hidden {
    pub(super) attributes: HashSet<String>,
    pub(super) blocks: HashSet<String>,
}

impl<'t> Body<'t> {
    pub(super) fn new(source: Source<'t>) -> Self {
        Self { source, hidden: Hidden::default() }
    }

    /// Returns the body of a native syntax file.
    pub fn of_tree(tree: &'t Tree) -> Self {
        let body = ast::Body::cast(tree.root());
        let start = body.map_or(0, |body| body.file_range().start);
        Self::new(Source::Native(body, start))
    }

    /// Returns the body of a native syntax block.
    pub fn of_block(block: ast::Block<'t>) -> Self {
        let start = block.body_range().map_or(block.range().end, |range| range.start);
        Self::new(Source::Native(block.body(), start))
    }

    /// Returns the body of a JSON file.
    pub fn of_json(document: &'t json::Document) -> Self {
        Self::of_value(document.root())
    }

    /// Treats a JSON object, or an array of objects, as one body.
    pub fn of_value(value: json::Value<'t>) -> Self {
        Self::new(Source::Json(value))
    }

    /// Returns the native syntax node, including items that a schema has consumed. Returns `None`
    /// for JSON or a missing body.
    pub fn native(&self) -> Option<ast::Body<'t>> {
        match self.source {
            Source::Native(body, _) => body,
            Source::Json(_) => None,
        }
    }

    /// Extracts the items in `schema` and reports all others as errors.
    ///
    /// Valid items are returned even if there are errors, which are in source order. Takes time
    /// linear in the body and schema, plus one pass over the schema per unknown name.
    pub fn content(&self, schema: &Schema) -> (Content<'t>, Vec<SchemaError>) {
        let (content, rest, mut errors) = self.partial_content(schema);
        match self.source {
            Source::Native(body, _) => {
                from_native::leftovers(body, &rest.hidden, schema, &content, &mut errors);
            }
            Source::Json(value) => {
                from_json::leftovers(value, &rest.hidden, schema, &mut errors);
            }
        }
        super::error::sort(&mut errors);
        (content, errors)
    }

    /// Extracts the items in `schema` and returns the rest as a new body.
    ///
    /// The rest excludes the extracted attributes and every block whose type is in the schema. A
    /// required attribute that an earlier schema consumed counts as missing.
    pub fn partial_content(&self, schema: &Schema) -> (Content<'t>, Self, Vec<SchemaError>) {
        let mut errors = Vec::new();
        let mut content = Content {
            attributes: Vec::new(),
            blocks: Vec::new(),
            missing_item_range: self.missing_item_range(),
        };
        let mut rest = self.clone();
        match self.source {
            Source::Native(body, _) => {
                from_native::take(body, &mut rest.hidden, schema, &mut content, &mut errors);
            }
            Source::Json(value) => {
                from_json::take(value, &mut rest.hidden, schema, &mut content, &mut errors);
            }
        }
        super::error::sort(&mut errors);
        (content, rest, errors)
    }

    /// Returns all attributes in source order. A block is an error.
    ///
    /// As in Go HCL, this includes native syntax blocks that an earlier schema consumed.
    pub fn just_attributes(&self) -> (Vec<Attribute<'t>>, Vec<SchemaError>) {
        match self.source {
            Source::Native(body, _) => from_native::attributes(body, &self.hidden),
            Source::Json(value) => from_json::attributes(value, &self.hidden),
        }
    }

    /// Returns where to report a missing item. In native syntax this is the start of the body. In
    /// JSON it is the object's `}` or the array's `[`.
    pub fn missing_item_range(&self) -> Range<usize> {
        match self.source {
            Source::Native(_, start) => start..start,
            Source::Json(value) if value.kind() == json::ValueKind::Object => value.end_range(),
            Source::Json(value) => value.start_range(),
        }
    }
}
