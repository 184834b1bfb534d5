//! The `hcl/schema`, `hcl/json` and `hcl/dynamic` suites: applies a sequence of schemas to a body.
//!
//! The suites skip invalid UTF-8 that the reference accepts, because Strata always rejects it. They
//! go beyond `hcl-structure.md` in requiring the same suggestions as the reference.

use std::path::Path;

use serde_json::{Map, Value, json};
use strata_diagnostics::{Diagnostic, SourceFile, SourceMap, Span};
use strata_eval::body::{self, Body};
use strata_syntax::schema::{Body as SyntaxBody, Schema, SchemaError, Suggestion};
use strata_syntax::{json as hcl_json, parse_body_bytes};

use super::attribute::{self, Evaluator};
use super::location::{Location, Locator, first_error, first_json_error, same_first_error};
use crate::conformance::Suite;
use crate::conformance::vectors::{check, difference, has_tag, id, read, source};

pub(crate) fn run(path: &Path, suite: &mut Suite) -> Result<(), String> {
    for case in read(path)? {
        if has_tag(&case, "utf8-bad") && case["stage"] != "parse" {
            continue;
        }
        check(suite, id(&case)?, || check_case(&case));
    }
    Ok(())
}

fn check_case(case: &Value) -> Result<(), String> {
    let source = source(case, "src")?;
    let with_context = |e| format!("{}\n{e}", String::from_utf8_lossy(&source));
    let sources = SourceMap::default();
    if case["syntax"] == "json" {
        let document = hcl_json::parse_bytes(&source);
        let file = sources.add("main.hcl.json", document.text().clone());
        let locator = Locator::Json(hcl_json::Positions::new(&document));
        let (root, syntax) = (Body::of_json(&document, &file), SyntaxBody::of_json(&document));
        check_steps(case, first_json_error(&document), root, syntax, &file, locator)
            .map_err(with_context)
    } else {
        let tree = parse_body_bytes(&source);
        let file = sources.add("main.hcl", tree.text().clone());
        let first = first_error(&tree);
        let locator = Locator::Native(strata_syntax::Positions::new(&tree));
        let (root, syntax) = (Body::of_tree(&tree, &file), SyntaxBody::of_tree(&tree));
        check_steps(case, first, root, syntax, &file, locator).map_err(with_context)
    }
}

fn check_steps(
    case: &Value,
    parse_error: Option<Location>,
    root: Body<'_>,
    mut syntax: SyntaxBody<'_>,
    file: &SourceFile,
    locator: Locator<'_>,
) -> Result<(), String> {
    if case["stage"] == "parse" || parse_error.is_some() {
        return same_first_error(parse_error, &case["first_error"], true);
    }
    let variables = attribute::variables(&case["variables"])?;
    let scope = attribute::scope(variables);
    let evaluator = Evaluator::new(case["eval"].as_str(), &scope);
    let mut reader = Reader { file, locator, evaluator };
    let steps = case["steps"].as_array().ok_or("no steps")?;
    let mut body = if case["dynamic"] == true { root.expanded(&scope) } else { root };
    for (at, step) in steps.iter().enumerate() {
        let recorded = &case["results"][at];
        let mut errors = Vec::new();
        let (content, rest) = reader.step(&body, step, &recorded["content"], &mut errors)?;
        errors.sort_by_key(|error| error.primary.as_ref().map(|label| label.span));
        let first = errors.first().and_then(|error| reader.location(error));
        let with_context = |e| format!("step {at}: {e}; {:?}", errors.first());
        same_first_error(first, &recorded["first_error"], true).map_err(with_context)?;
        // The reference makes no suggestions for the type of a dynamic block.
        if case["dynamic"] != true {
            let (typed, rest) = schema_errors(syntax, step)?;
            same_hints(&errors, &typed, file).map_err(with_context)?;
            same_suggestions(&typed, recorded, file).map_err(with_context)?;
            syntax = rest;
        }
        if recorded["ok"] == true {
            difference(&content, &recorded["content"], "")
                .map_or(Ok(()), |e| Err(with_context(e)))?;
        }
        body = rest;
    }
    Ok(())
}

struct Reader<'t> {
    file: &'t SourceFile,
    locator: Locator<'t>,
    evaluator: Evaluator<'t>,
}

impl Reader<'_> {
    /// Returns the step's content, including nested blocks, and the body for the next step. Any
    /// location is accepted where the reference recorded none.
    fn step<'t>(
        &mut self,
        body: &Body<'t>,
        step: &Value,
        recorded: &Value,
        errors: &mut Vec<Diagnostic>,
    ) -> Result<(Value, Body<'t>), String> {
        if step["op"] == "just_attributes" {
            let (attributes, found) = body.just_attributes();
            errors.extend(found);
            let attributes = self.attributes(&attributes, &recorded["attributes"])?;
            return Ok((json!({ "attributes": attributes }), body.clone()));
        }
        let schema = schema(&step["schema"])?;
        let (content, rest, found) = if step["op"] == "content" {
            let (content, errors) = body.content(&schema);
            (content, body.clone(), errors)
        } else {
            body.partial_content(&schema)
        };
        errors.extend(found);
        let mut blocks = Vec::new();
        for (at, block) in content.blocks.iter().enumerate() {
            let recorded = &recorded["blocks"][at];
            let labels: Vec<&str> = block.labels.iter().map(|label| &*label.value).collect();
            let ranges: Vec<Value> =
                block.labels.iter().map(|label| self.range(label.span)).collect();
            let mut value = json!({
                "type": block.block_type,
                "labels": labels,
                "label_ranges": ranges,
                "type_range": self.range(block.type_span),
                "def_range": self.range(block.def_span),
            });
            if block.body.is_unknown() {
                value["unknown"] = true.into();
            }
            if let Some(inner) = nested_step(step, &block.block_type) {
                value["body"] = self.step(&block.body, inner, &recorded["body"], errors)?.0;
            }
            blocks.push(value);
        }
        let value = json!({
            "attributes": self.attributes(&content.attributes, &recorded["attributes"])?,
            "blocks": blocks,
            "missing_item_range": match &recorded["missing_item_range"] {
                nowhere if *nowhere == json!([0, 0, 0, 0, 0, 0]) => nowhere.clone(),
                _ => self.range(content.missing_item),
            },
        });
        Ok((value, rest))
    }

    fn attributes(
        &mut self,
        attributes: &[body::Attribute<'_>],
        recorded: &Value,
    ) -> Result<Value, String> {
        let mut map = Map::new();
        for attribute in attributes {
            let name = attribute.name.clone().into_owned();
            let mut value = json!({
                "name_range": self.range(attribute.name_span),
                "range": self.range(attribute.span),
                "expr_range": self.range(attribute.expression.span()),
            });
            let (expression, recorded) = (&attribute.expression, &recorded[&name]);
            let added = self.evaluator.fields(expression, recorded, &mut self.locator)?;
            for (field, found) in added {
                value[field] = found;
            }
            map.insert(name, value);
        }
        Ok(Value::Object(map))
    }

    fn range(&mut self, span: Span) -> Value {
        let base = self.file.base();
        self.locator.range(&((span.start - base) as usize..(span.end - base) as usize))
    }

    fn location(&mut self, error: &Diagnostic) -> Option<Location> {
        let start = error.primary.as_ref()?.span.start;
        Some(self.locator.location((start - self.file.base()) as usize))
    }
}

fn schema(value: &Value) -> Result<Schema, String> {
    let list = |name: &str| value[name].as_array().ok_or_else(|| format!("a schema has no {name}"));
    let mut schema = Schema::new();
    for attribute in list("attributes")? {
        let name = attribute["name"].as_str().ok_or("an attribute has no name")?;
        schema = match attribute["required"].as_bool() {
            Some(true) => schema.required(name),
            _ => schema.optional(name),
        };
    }
    for block in list("blocks")? {
        let labels = block["labels"].as_array().ok_or("a block has no labels")?;
        let block_type = block["type"].as_str().ok_or("a block has no type")?;
        schema = schema.block(block_type, labels.iter().filter_map(Value::as_str));
    }
    Ok(schema)
}

/// Returns the step to apply to the bodies of `block_type` blocks.
fn nested_step<'s>(step: &'s Value, block_type: &str) -> Option<&'s Value> {
    let block = step["schema"]["blocks"].as_array()?.iter().find(|b| b["type"] == block_type)?;
    Some(&block["body"]).filter(|body| !body.is_null())
}

/// Repeats a step at the syntax level, where errors carry their suggestion as data. Also returns
/// the body for the next step.
fn schema_errors<'t>(
    body: SyntaxBody<'t>,
    step: &Value,
) -> Result<(Vec<SchemaError>, SyntaxBody<'t>), String> {
    if step["op"] == "just_attributes" {
        return Ok((body.just_attributes().1, body));
    }
    let schema = schema(&step["schema"])?;
    let (content, rest, mut errors) = if step["op"] == "content" {
        let (content, errors) = body.content(&schema);
        (content, body, errors)
    } else {
        body.partial_content(&schema)
    };
    for block in content.blocks {
        if let Some(step) = nested_step(step, &block.block_type) {
            errors.extend(schema_errors(block.body, step)?.0);
        }
    }
    Ok((errors, rest))
}

/// Checks that the diagnostics show the help for exactly these errors.
fn same_hints(
    diagnostics: &[Diagnostic],
    errors: &[SchemaError],
    file: &SourceFile,
) -> Result<(), String> {
    let mut found: Vec<_> = diagnostics.iter().filter_map(|d| d.hint.clone()).collect();
    let mut expected: Vec<_> = errors.iter().filter_map(|e| e.diagnostic(file).hint).collect();
    found.sort_unstable();
    expected.sort_unstable();
    if found == expected {
        Ok(())
    } else {
        Err(format!("got help {found:?}, expected {expected:?}"))
    }
}

/// Compares the suggestions in any order, and checks that the help mentions each suggested name.
fn same_suggestions(
    errors: &[SchemaError],
    recorded: &Value,
    file: &SourceFile,
) -> Result<(), String> {
    let mut found = Vec::new();
    for error in errors {
        let (kind, name) = match &error.suggestion {
            Some(Suggestion::Name(name)) => ("name", name),
            Some(Suggestion::Block) => ("block", &error.name),
            Some(Suggestion::Argument) => ("argument", &error.name),
            None => continue,
        };
        if !error.diagnostic(file).hint.is_some_and(|hint| hint.contains(&format!("`{name}`"))) {
            return Err(format!("the help does not mention `{name}`"));
        }
        found.push((kind, name.as_str()));
    }
    let recorded = recorded["errors"].as_array().into_iter().flatten();
    let mut expected: Vec<_> = recorded.filter_map(recorded_suggestion).collect();
    expected.sort_unstable();
    found.sort_unstable();
    if found == expected {
        Ok(())
    } else {
        Err(format!("suggests {found:?}, recorded {expected:?}"))
    }
}

/// Extracts the kind and name of a suggestion. The vectors record it only in the message.
fn recorded_suggestion(error: &Value) -> Option<(&str, &str)> {
    let text = error["detail"].as_str()?.split_once("Did you mean")?.1.trim();
    let kinds =
        [("to define a block", "block"), ("to define argument", "argument"), ("\"", "name")];
    let (_, kind) = kinds.into_iter().find(|(prefix, _)| text.starts_with(prefix))?;
    Some((kind, text.split('"').nth(1)?))
}
