//! Reads the expectations in a `.t` file.

use serde_json::json;
use strata_diagnostics::{Diagnostic, Severity};
use strata_eval::Scope;
use strata_eval::body::{Block, Body, Content};
use strata_eval::decode::{BlockSpec, Spec};
use strata_eval::static_analysis::absolute_traversal;
use strata_eval::type_expression::{self, Mode};
use strata_syntax::schema::Schema;
use strata_value::{Key, Type, Value, convert};

pub(super) struct Expected {
    pub(super) outcome: Outcome,
    /// The source text and range of each reference, if the test checks them.
    pub(super) references: Option<Vec<(String, SourceRange)>>,
}

pub(super) enum Outcome {
    Value(Option<Value>, Type),
    /// Errors and warnings, in source order.
    Diagnostics(Vec<(Severity, SourceRange)>),
}

/// `[line, column, byte, line, column, byte]`
pub(super) type SourceRange = serde_json::Value;

impl Expected {
    pub(super) fn read(body: &Body<'_>) -> Result<Self, Vec<Diagnostic>> {
        let none = [""; 0];
        let schema = Schema::new()
            .optional("result")
            .optional("result_type")
            .block("traversals", none)
            .block("diagnostics", none);
        let (content, errors) = body.content(&schema);
        check_errors(errors)?;
        let ty = match content.attribute("result_type") {
            None => Type::Dynamic,
            Some(attribute) => {
                let expression = attribute.expression.syntax().ok_or_else(Vec::new)?;
                let file = attribute.expression.file();
                type_expression::read(expression, Mode::Constraint, file)?.ty
            }
        };
        let result = match content.attribute("result") {
            None => None,
            Some(attribute) => {
                let value = attribute.expression.evaluate(&Scope::new())?;
                Some(convert(&value, &ty).map_err(|error| {
                    let error = Diagnostic::error("result", error.to_string());
                    vec![error.at(attribute.expression.span(), "")]
                })?)
            }
        };
        let found = content.blocks_of("diagnostics").next().map(diagnostics).transpose()?;
        let references = content.blocks_of("traversals").next().map(references).transpose()?;
        let outcome = found.map_or(Outcome::Value(result, ty), Outcome::Diagnostics);
        Ok(Self { outcome, references })
    }
}

fn check_errors(errors: Vec<Diagnostic>) -> Result<(), Vec<Diagnostic>> {
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

/// Reads the ranges in the `error` and `warning` blocks.
fn diagnostics(block: &Block<'_>) -> Result<Vec<(Severity, SourceRange)>, Vec<Diagnostic>> {
    let each = |block_type: &str| Spec::BlockList(BlockSpec::new(block_type, range()));
    let spec = Spec::object([("error", each("error")), ("warning", each("warning"))]);
    let (value, errors) = spec.decode(&block.body, &Scope::new());
    check_errors(errors)?;
    let mut found = Vec::new();
    for (name, severity) in [("error", Severity::Error), ("warning", Severity::Warning)] {
        let ranges = value.as_map().and_then(|map| map.get(Key::new(name))?.as_seq());
        found.extend(ranges.into_iter().flatten().map(|range| (severity, source_range(range))));
    }
    Ok(found)
}

/// Reads the reference and range in each `expect` block.
fn references(block: &Block<'_>) -> Result<Vec<(String, SourceRange)>, Vec<Diagnostic>> {
    let (content, errors) = block.body.content(&Schema::new().block("expect", [""; 0]));
    check_errors(errors)?;
    content.blocks.iter().map(reference).collect()
}

fn reference(block: &Block<'_>) -> Result<(String, SourceRange), Vec<Diagnostic>> {
    let (content, rest, errors): (Content<'_>, _, _) =
        block.body.partial_content(&Schema::new().required("ref"));
    check_errors(errors)?;
    let attribute = &content.attributes[0].expression;
    let named = absolute_traversal(attribute.syntax().ok_or_else(Vec::new)?);
    let named = named.map_err(|error| vec![error.diagnostic(attribute.file())])?;
    let (range, errors) = range().decode(&rest, &Scope::new());
    check_errors(errors)?;
    Ok((named.to_string(), source_range(&range)))
}

/// The spec for a pair of `from` and `to` blocks.
fn range() -> Spec {
    let number = |name: &str| Spec::required_attribute(name, Type::Number);
    let end = ["line", "column", "byte"].map(|name| (name, number(name)));
    let end = Spec::object(end);
    Spec::object([
        ("from", Spec::required_block("from", end.clone())),
        ("to", Spec::required_block("to", end)),
    ])
}

fn source_range(range: &Value) -> SourceRange {
    let numbers = ["from", "to"].into_iter().flat_map(|end| {
        let end = range.as_map().and_then(|map| map.get(Key::new(end))?.as_map());
        ["line", "column", "byte"].map(|name| end.and_then(|end| end.get(Key::new(name))?.as_int()))
    });
    json!(numbers.collect::<Vec<_>>())
}
