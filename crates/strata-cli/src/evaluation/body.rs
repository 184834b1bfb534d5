//! Evaluates whole HCL files.

use strata_diagnostics::Diagnostics;
use strata_edit::convert::{Conversion, Dialect, Texts};
use strata_syntax::ast::{Body, Item};
use strata_syntax::json::Document;
use strata_syntax::{Parsed, Tree, schema};
use strata_value::{Key, Map, Value};

/// Evaluates an attribute.
pub(crate) type Evaluate<'f> = dyn FnMut(schema::Expression<'_>) -> Result<Value, Diagnostics> + 'f;

/// Returns an object of the attributes, with blocks nested under their types and labels. The types and
/// references in Terraform's files are not evaluated.
pub(crate) fn native_body(
    tree: &Parsed,
    evaluate: &mut Evaluate<'_>,
) -> Result<Value, Diagnostics> {
    let Some(body) = Body::cast(tree.root()).filter(|_| tree.errors().is_empty()) else {
        return Err(crate::input::syntax_errors(tree, tree.file()));
    };
    let conversion = Dialect::of_file(tree.file().name())
        .into_iter()
        .fold(Conversion::new(Texts::Plain), Conversion::dialect);
    conversion.body_to_data(body, tree.file(), &mut |it| evaluate(schema::Expression::Native(it)))
}

/// Whether text that was parsed as a body starts with an attribute or a block header
/// (hclsyntax/spec.md, "Structural Elements"). No expression does.
pub(crate) fn begins_body(tree: &Tree) -> bool {
    let Some(first) = Body::cast(tree.root()).and_then(|body| body.items().next()) else {
        return false;
    };
    let (start, is_item) = match first {
        Item::Attribute(attribute) => (attribute.range().start, true),
        Item::Block(block) => (block.range().start, block.open_range().is_some()),
    };
    is_item && tree.errors().first().is_none_or(|error| error.start as usize >= start)
}

pub(crate) fn json_body(
    document: &Parsed<Document>,
    evaluate: &mut Evaluate<'_>,
) -> Result<Value, Diagnostics> {
    if !document.errors().is_empty() {
        return Err(document.diagnostics());
    }
    let file = document.file();
    let (attributes, found) = schema::Body::of_json(document).just_attributes();
    let mut errors = Diagnostics::new();
    errors.extend(found.iter().map(|error| error.diagnostic(file)));
    let mut entries = Vec::with_capacity(attributes.len());
    for attribute in &attributes {
        let Some(expression) = attribute.expression else { continue };
        match evaluate(expression) {
            Ok(value) => entries.push((Key::new(&attribute.name), value)),
            Err(more) => errors.extend(more),
        }
    }
    if errors.is_empty() {
        Ok(Value::object(entries.into_iter().collect::<Map>()))
    } else {
        Err(errors)
    }
}
