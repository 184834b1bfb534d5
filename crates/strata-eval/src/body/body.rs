//! Reading a body with a schema.

use std::collections::HashMap;

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_syntax::schema::{self, AttributeSchema, Schema};
use strata_syntax::{Parsed, Tree, ast, json};
use strata_value::Marks;

use super::dynamic::Expansion;
use super::part::{Leftovers, Part};
use super::{Attribute, Content};
use crate::Scope;

/// A body ready for evaluation: a file, several merged files, a block's contents, or the remainder
/// after a partial schema.
#[derive(Clone, Debug)]
pub struct Body<'t> {
    /// One part per merged body.
    parts: Vec<Part<'t>>,
}

impl<'t> From<&'t Parsed> for Body<'t> {
    fn from(parsed: &'t Parsed) -> Self {
        Self::of_tree(parsed, parsed.file())
    }
}

impl<'t> From<&'t Parsed<json::Document>> for Body<'t> {
    fn from(parsed: &'t Parsed<json::Document>) -> Self {
        Self::of_json(parsed, parsed.file())
    }
}

impl<'t> Body<'t> {
    /// Wraps a body that was parsed from `file`.
    pub fn new(syntax: schema::Body<'t>, file: &'t SourceFile) -> Self {
        Self::of_part(Part::new(syntax, file))
    }

    /// Returns the body of a native syntax tree that was parsed from `file`.
    pub fn of_tree(tree: &'t Tree, file: &'t SourceFile) -> Self {
        Self::new(schema::Body::of_tree(tree), file)
    }

    /// Returns the body of a JSON document that was parsed from `file`.
    pub fn of_json(document: &'t json::Document, file: &'t SourceFile) -> Self {
        Self::new(schema::Body::of_json(document), file)
    }

    pub(super) fn of_part(part: Part<'t>) -> Self {
        Self { parts: vec![part] }
    }

    /// Merges bodies, keeping their blocks in order. Only one body may set each attribute.
    pub fn merged(bodies: impl IntoIterator<Item = Self>) -> Self {
        Self { parts: bodies.into_iter().flat_map(|body| body.parts).collect() }
    }

    /// Enables `dynamic` blocks at every depth.
    ///
    /// `for_each` and `labels` are evaluated in `scope` when a schema asks for their block type.
    #[must_use]
    pub fn expanded(self, scope: &'t Scope<'t>) -> Self {
        let mut expanded = self;
        for part in &mut expanded.parts {
            part.expansion = Some(Expansion::new(scope));
        }
        expanded
    }

    /// Extracts the attributes and blocks in `schema`, and reports anything else as an error.
    ///
    /// Valid items are returned even if there are errors. Expressions are not evaluated. Runs in
    /// linear time, plus one pass over the schema for each unknown name.
    pub fn content(&self, schema: &Schema) -> (Content<'t>, Vec<Diagnostic>) {
        let (content, _, errors) = self.take(schema, Leftovers::Refused);
        (content, errors)
    }

    /// Extracts the attributes and blocks in `schema`, and returns the remaining body.
    ///
    /// The remainder excludes all blocks of the schema's types, even invalid ones.
    pub fn partial_content(&self, schema: &Schema) -> (Content<'t>, Self, Vec<Diagnostic>) {
        self.take(schema, Leftovers::Kept)
    }

    /// Returns all attributes in source order, and reports any block as an error.
    ///
    /// As in Go HCL, the expressions cannot see the iterators of `dynamic` blocks.
    pub fn just_attributes(&self) -> (Vec<Attribute<'t>>, Vec<Diagnostic>) {
        let (mut merged, mut errors) = (Merged::default(), Vec::new());
        for part in &self.parts {
            let (attributes, found) = part.just_attributes();
            errors.extend(found);
            merged.add(attributes, &mut errors);
        }
        sort(&mut errors);
        (merged.attributes, errors)
    }

    /// Returns the syntax and file of a native body, including items that a schema already
    /// extracted.
    pub fn native(&self) -> Option<(ast::Body<'t>, &'t SourceFile)> {
        let [part] = &self.parts[..] else { return None };
        part.native()
    }

    /// Returns the location for errors about a missing item: the start of the body, or its bracket
    /// in JSON. A merged body uses its first part, if there is one.
    pub fn missing_item(&self) -> Span {
        self.parts.first().map_or(Span::NONE, Part::missing_item)
    }

    /// Returns whether the body comes from an unknown `for_each`, which makes the number of blocks
    /// and all their values unknown.
    pub fn is_unknown(&self) -> bool {
        self.parts.iter().any(|part| part.context.unknown)
    }

    /// Returns the marks of the `for_each` that generated the body. Decoded values inherit them.
    pub fn marks(&self) -> Marks {
        self.parts.iter().fold(Marks::NONE, |marks, part| marks | part.context.marks)
    }

    fn take(&self, schema: &Schema, leftovers: Leftovers) -> (Content<'t>, Self, Vec<Diagnostic>) {
        if let [part] = &self.parts[..] {
            let (content, rest, mut errors) = part.take(schema, leftovers);
            sort(&mut errors);
            return (content, Self::of_part(rest), errors);
        }
        // A required attribute may be set in any one of the bodies.
        let optional = |attribute: &AttributeSchema| AttributeSchema {
            name: attribute.name.clone(),
            required: false,
        };
        let lenient = Schema {
            attributes: schema.attributes.iter().map(optional).collect(),
            blocks: schema.blocks.clone(),
        };
        let (mut merged, mut errors) = (Merged::default(), Vec::new());
        let (mut blocks, mut rest) = (Vec::new(), Vec::new());
        for part in &self.parts {
            let (content, left, found) = part.take(&lenient, leftovers);
            errors.extend(found);
            merged.add(content.attributes, &mut errors);
            blocks.extend(content.blocks);
            rest.push(left);
        }
        for wanted in schema.attributes.iter().filter(|attribute| attribute.required) {
            if !merged.first.contains_key(&wanted.name) {
                errors.push(self.missing(&wanted.name));
            }
        }
        sort(&mut errors);
        let (attributes, missing_item) = (merged.attributes, self.missing_item());
        (Content { attributes, blocks, missing_item }, Self { parts: rest }, errors)
    }

    fn missing(&self, name: &str) -> Diagnostic {
        let message = format!("the argument `{name}` is missing");
        Diagnostic::error("hcl-missing-argument", message)
            .at(self.missing_item(), "expected here or in one of the other files")
            .hint(format!("add `{name}` to one of the files"))
    }
}

#[derive(Default)]
struct Merged<'t> {
    attributes: Vec<Attribute<'t>>,
    /// The first location of each name.
    first: HashMap<String, Span>,
}

impl<'t> Merged<'t> {
    fn add(&mut self, attributes: Vec<Attribute<'t>>, errors: &mut Vec<Diagnostic>) {
        for attribute in attributes {
            if let Some(first) = self.first.get(&*attribute.name) {
                let message = format!("the argument `{}` is set twice", attribute.name);
                errors.push(
                    Diagnostic::error("hcl-duplicate-attribute", message)
                        .at(attribute.name_span, "set again")
                        .label(*first, "first set here")
                        .hint("remove one of them"),
                );
            } else {
                self.first.insert(attribute.name.clone().into_owned(), attribute.name_span);
                self.attributes.push(attribute);
            }
        }
    }
}

/// Sorts errors by location.
pub(crate) fn sort(errors: &mut [Diagnostic]) {
    errors.sort_by_key(|error| error.primary.as_ref().map(|label| label.span));
}
