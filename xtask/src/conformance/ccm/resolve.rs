//! The `ccm/resolve` and `ccm/validate` suites: resolving documents and checking their rules.

use std::path::Path;

use serde_json::Value as Json;
use strata_ccm::document::{Document, Rule, Violation, ViolationKind, put_over};
use strata_ccm::environment::Environment;
use strata_diagnostics::SourceMap;
use strata_merge::NoLog;
use strata_value::{Map, Value};

use super::run_cases;
use super::value::{compare, variables};
use crate::conformance::Suite;

pub(crate) fn run_resolve(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run_cases(path, suite, check_resolve)
}

pub(crate) fn run_validate(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run_cases(path, suite, check_validate)
}

/// A resolved document and its rule violations.
pub(super) struct Resolved {
    document: Document,
    pub(super) data: Value,
    /// The sorted messages, as [`summary`] returns them.
    pub(super) violations: Vec<String>,
}

/// Resolves the case's document and applies `overrides`. The outer error means that the case is
/// malformed; the inner one comes from Strata.
pub(super) fn resolve(case: &Json, overrides: &Json) -> Result<Result<Resolved, String>, String> {
    let text = case["document"].as_str().ok_or("no document")?;
    let data_key = case["data_key"].as_str().unwrap_or(Document::DATA_KEY);
    let facts = if case["facts"].is_null() { Map::default() } else { variables(&case["facts"])? };
    let sources = SourceMap::default();
    let file = sources.add("document", text.into());
    let resolved = Document::read(&file, data_key).and_then(|document| {
        let data = document.resolve(&Environment::of_facts(facts).at_time(0))?;
        Ok((document, data))
    });
    let (document, data) = match resolved {
        Ok(resolved) => resolved,
        Err(errors) => return Ok(Err(errors.concise(&sources).collect::<Vec<_>>().join("; "))),
    };
    let data = match overrides {
        Json::Null => data,
        overrides => {
            let over = Value::map(variables(overrides)?);
            put_over(&data, &over, &mut NoLog).map_err(|_| "cannot merge the overrides")?
        }
    };
    let mut violations: Vec<String> =
        document.rules().violations(&data).iter().map(summary).collect();
    violations.sort();
    Ok(Ok(Resolved { document, data, violations }))
}

fn check_resolve(case: &Json) -> Result<(), String> {
    let expect = &case["expect"];
    let error = &expect["error"];
    match resolve(case, &case["overrides"])? {
        Err(_) if !error.is_null() => Ok(()),
        Err(message) => Err(format!("failed: {message}")),
        Ok(resolved) if error["class"] == "validation" => {
            compare_errors(&resolved, &error["errors"])
        }
        Ok(resolved) if !error.is_null() => {
            Err(format!("got {:?}, recorded the error {error}", resolved.data))
        }
        Ok(resolved) if !resolved.violations.is_empty() => {
            Err(format!("violates rules: {:?}", resolved.violations))
        }
        Ok(resolved) => {
            compare(&resolved.data, &expect["data"])?;
            compare_warnings(&resolved.document, &expect["warnings"])
        }
    }
}

fn check_validate(case: &Json) -> Result<(), String> {
    let expect = &case["expect"];
    match resolve(case, &case["overrides"])? {
        Err(_) if !expect["error"].is_null() => Ok(()),
        Err(message) => Err(format!("failed: {message}")),
        Ok(_) if !expect["error"].is_null() => Err(format!("recorded the error {expect}")),
        Ok(resolved) => {
            let mut rules: Vec<Json> = resolved.document.rules().iter().map(rule).collect();
            rules.sort_by_key(|rule| rule["key"].as_str().map(str::to_owned));
            if Json::Array(rules.clone()) != expect["rules"] {
                return Err(format!("got rules {rules:?}, recorded {}", expect["rules"]));
            }
            compare_warnings(&resolved.document, &expect["warnings"])?;
            compare_errors(&resolved, &expect["errors"])
        }
    }
}

fn rule(rule: &Rule) -> Json {
    serde_json::json!({
        "key": rule.key(),
        "required": rule.is_required(),
        "validate": rule.validation().unwrap_or_default(),
    })
}

/// Compares violation messages, which copy the reference's wording.
fn compare_errors(resolved: &Resolved, expected: &Json) -> Result<(), String> {
    let found = &resolved.violations;
    let mut recorded: Vec<String> = expected
        .as_array()
        .ok_or("no list of errors")?
        .iter()
        .map(|message| recorded_summary(message.as_str().unwrap_or_default()))
        .collect();
    recorded.sort();
    if *found == recorded {
        Ok(())
    } else {
        Err(format!("got violations {found:?}, recorded {recorded:?}"))
    }
}

/// Returns the part of a violation's message that must match the reference. If the expression
/// itself failed, that excludes the cause, which Strata words differently.
fn summary(violation: &Violation<'_>) -> String {
    let Violation { rule, kind, diagnostic, .. } = violation;
    let prefix =
        format!("key {:?} validation {:?}", rule.key(), rule.validation().unwrap_or_default());
    if *kind == ViolationKind::Error && diagnostic.message.starts_with(&prefix) {
        prefix
    } else {
        diagnostic.message.clone()
    }
}

/// Removes the cause from a recorded message. The vectors have no separate field for it.
fn recorded_summary(message: &str) -> String {
    message.split_once(" failed:").map_or(message, |(summary, _)| summary).to_owned()
}

/// Compares the warnings about `@` comments that are not rules.
fn compare_warnings(document: &Document, expected: &Json) -> Result<(), String> {
    let mut warnings = document.warnings().iter().filter(|w| w.code == "document-directive");
    let mut found = Vec::new();
    for directive in document.rules().unknown_directives() {
        if !warnings.any(|warning| warning.path.as_ref() == Some(&directive.key)) {
            return Err(format!("no warning for {directive:?}"));
        }
        found.push(serde_json::json!({ "key": directive.key, "annotation": directive.text }));
    }
    let mut recorded = expected.as_array().ok_or("no list of warnings")?.clone();
    found.sort_by_key(Json::to_string);
    recorded.sort_by_key(Json::to_string);
    if found == recorded {
        Ok(())
    } else {
        Err(format!("got warnings {found:?}, recorded {recorded:?}"))
    }
}
