//! Evaluates whole HCL files.

use strata_diagnostics::Diagnostics;
use strata_edit::convert::body_to_data;
use strata_eval::{Compiler, Program, Scope};
use strata_syntax::ast::{Body, Expression, Item};
use strata_syntax::json::Document;
use strata_syntax::{Parsed, Tree, schema};
use strata_value::{Key, Map, Value};

use super::run;

/// Returns an object of the attributes, with blocks nested under their types and labels.
pub(crate) fn native_body(tree: &Parsed, scope: &Scope<'_>) -> Result<Value, Diagnostics> {
    if !tree.errors().is_empty() {
        return Err(tree.diagnostics());
    }
    let file = tree.file();
    let mut value = |expression: Expression<'_>| run(&Program::of_native(expression, file), scope);
    match Body::cast(tree.root()) {
        Some(body) => body_to_data(body, file, &mut value),
        None => Ok(Value::NULL),
    }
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

/// Evaluates a JSON body. Its strings are literal unless `templates` is set.
pub(crate) fn json_body(
    document: &Parsed<Document>,
    templates: bool,
    scope: &Scope<'_>,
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
        let compiler = Compiler::new(file);
        let mut compiler = if templates { compiler } else { compiler.without_templates() };
        let root = compiler.add(expression);
        match run(&compiler.finish(root), scope) {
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
