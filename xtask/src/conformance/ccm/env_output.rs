//! The `ccm/env_output` suite: resolved or queried data as environment variables, JSON and YAML.

use std::path::Path;

use serde_json::Value as Json;
use strata_ccm::document::{Quoting, env, query};
use strata_codec::{Limits, yaml};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_expr::value::json;
use strata_value::Value;

use super::resolve::resolve;
use super::run_cases;
use super::value::same;
use crate::conformance::Suite;

pub(crate) fn run(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run_cases(path, suite, check_case)
}

fn check_case(case: &Json) -> Result<(), String> {
    let expect = &case["expect"];
    let is_error = !expect["error"].is_null();
    let resolved = match resolve(case, &case["data_overrides"])? {
        Ok(resolved) if resolved.violations.is_empty() => resolved,
        Ok(_) | Err(_) if is_error => return Ok(()),
        Ok(resolved) => return Err(format!("violates rules: {:?}", resolved.violations)),
        Err(message) => return Err(format!("failed: {message}")),
    };
    let data = match case["query"].as_str() {
        Some(path) => query(&resolved.data, path).map_err(|errors| messages(&errors))?,
        None => resolved.data,
    };
    match case["format"].as_str() {
        Some("env") => check_env(case, &data),
        Some("json") => check_stdout(&json(&data, Some(2))?, expect),
        Some("yaml") => check_yaml(&data, expect),
        other => Err(format!("unknown format {other:?}")),
    }
}

fn check_env(case: &Json, data: &Value) -> Result<(), String> {
    let prefix = case["prefix"].as_str().unwrap_or("HIERA");
    let text = env(data, prefix, Quoting::None).map_err(|errors| messages(&errors))?;
    let Some(entries) = case["expect"]["entries"].as_array() else {
        return check_stdout(&text, &case["expect"]);
    };
    let lines: Vec<&str> = text.lines().collect();
    let recorded: Vec<&str> = entries.iter().filter_map(Json::as_str).collect();
    if lines == recorded { Ok(()) } else { Err(format!("got {lines:?}, recorded {recorded:?}")) }
}

/// The reference trims its output and then appends a newline.
fn check_stdout(text: &str, expect: &Json) -> Result<(), String> {
    let found = format!("{}\n", text.trim());
    let recorded = expect["stdout"].as_str().ok_or("no output is recorded")?;
    if found == recorded { Ok(()) } else { Err(format!("got {found:?}, recorded {recorded:?}")) }
}

fn check_yaml(data: &Value, expect: &Json) -> Result<(), String> {
    let recorded = expect["stdout"].as_str().ok_or("no output is recorded")?;
    let (found, recorded) = (parsed(&yaml::write(data))?, parsed(recorded)?);
    if same(&found, &recorded) {
        Ok(())
    } else {
        Err(format!("got {found:?}, recorded {recorded:?}"))
    }
}

fn parsed(text: &str) -> Result<Value, String> {
    let file = SourceMap::default().add("output", text.into());
    let document = yaml::read(&file, yaml::Profile::Core, &Limits::default());
    document.map(|document| document.value).map_err(|errors| messages(&errors))
}

fn messages(errors: &Diagnostics) -> String {
    errors.iter().map(|error| error.message.as_str()).collect::<Vec<_>>().join("; ")
}
