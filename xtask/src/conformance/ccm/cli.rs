//! The `ccm/cli` suite: runs the program with Choria CCM's arguments.
//!
//! `ccm hiera parse` maps to `strata resolve`, `ccm facts` and `ccm hiera facts` to `strata facts`,
//! and `ccm apply --render` to `strata render`. Host facts come from a `--host-facts` file.
//!
//! Any non-zero status counts as an error, because the reference only uses 1. JSON and YAML output
//! is parsed before comparing. The reference distinguishes 5 from 5.0 in YAML but not in JSON.

use std::fs;
use std::path::Path;
use std::process::{Output, Stdio};

use serde_json::Value as Json;
use strata_codec::{Limits, yaml};
use strata_diagnostics::SourceMap;
use strata_value::{Value, json};

use super::{run_cases, value};
use crate::conformance::{Suite, process};

const HOST_FACTS: &str = "host-facts.json";

pub(crate) fn run(path: &Path, suite: &mut Suite) -> Result<(), String> {
    let program = process::program()?;
    run_cases(path, suite, |case| check(case, &program))
}

fn check(case: &Json, program: &Path) -> Result<(), String> {
    let given: Vec<&str> = case["args"]
        .as_array()
        .ok_or("a case has no arguments")?
        .iter()
        .filter_map(Json::as_str)
        .collect();
    let (site, home) = (directory()?, directory()?);
    let facts = home.path().join(HOST_FACTS);
    write(&facts, &case["system_facts"].to_string())?;
    for (name, content) in case["files"].as_object().into_iter().flatten() {
        write(&site.path().join(name), content.as_str().unwrap_or_default())?;
    }
    let mut command = strata_testing::command(program);
    command
        .args(arguments(&given)?)
        .arg("--host-facts")
        .arg(&facts)
        .current_dir(site.path())
        .stdin(Stdio::null())
        .env("HOME", home.path());
    for (name, value) in case["env"].as_object().into_iter().flatten() {
        command.env(name, value.as_str().unwrap_or_default());
    }
    compare(&command.output().map_err(|e| e.to_string())?, &given, &case["expect"])
}

/// Translates `ccm` arguments to `strata` arguments.
fn arguments<'a>(given: &[&'a str]) -> Result<Vec<&'a str>, String> {
    let has = |name: &str| given.iter().any(|word| word.split('=').next() == Some(name));
    let (first, rest): (&[&str], _) = match given {
        ["hiera", "parse" | "resolve", rest @ ..] => (&["resolve"], rest),
        // The reference prints this query's result as plain text.
        ["hiera", "facts", rest @ ..] if has("--query") => (&["facts", "--format", "raw"], rest),
        ["hiera", "facts", rest @ ..] | ["facts", rest @ ..] => (&["facts"], rest),
        // The reference reads `.env` by default.
        ["apply", rest @ ..] if has("--no-read-env") => (&["render"], rest),
        ["apply", rest @ ..] => (&["render", "--read-env"], rest),
        _ => return Err(format!("{given:?} has no counterpart")),
    };
    let rest = rest.iter().filter(|word| **word != "--render");
    Ok(first.iter().chain(rest).copied().collect())
}

fn compare(output: &Output, given: &[&str], expect: &Json) -> Result<(), String> {
    let found = String::from_utf8_lossy(&output.stdout);
    let errors = String::from_utf8_lossy(&output.stderr);
    let recorded = expect["stdout"].as_str().ok_or("no output is recorded")?;
    if output.status.code().is_none_or(|code| code == 101) {
        return Err(format!("crashed: {errors}"));
    }
    if output.status.success() != (expect["exit"] == 0) {
        return Err(format!("{}, recorded {}: {found}{errors}", output.status, expect["exit"]));
    }
    if expect["warned"] == true && !errors.contains("warning[") {
        return Err(format!("expected a warning, got {errors:?}"));
    }
    let has = |name| given.contains(&name);
    let same = if recorded.is_empty() || has("--env") && !has("--yaml") {
        found.trim() == recorded.trim()
    } else if has("--yaml") || given[0] == "apply" {
        value::same(&parse_yaml(&found)?, &parse_yaml(recorded)?)
    } else {
        match (json::parse(found.trim()), json::parse(recorded.trim())) {
            (Ok(found), Ok(recorded)) => value::same(&found, &recorded),
            _ => found.trim() == recorded.trim(),
        }
    };
    if same { Ok(()) } else { Err(format!("got {found:?}, recorded {recorded:?}")) }
}

fn parse_yaml(text: &str) -> Result<Value, String> {
    let file = SourceMap::default().add("output", text.into());
    let document = yaml::read(&file, yaml::Profile::Core, &Limits::default());
    document.map(|document| document.value).map_err(|errors| format!("{text}: {errors:?}"))
}

fn directory() -> Result<tempfile::TempDir, String> {
    tempfile::tempdir().map_err(|e| e.to_string())
}

fn write(path: &Path, text: &str) -> Result<(), String> {
    let created = path.parent().map_or(Ok(()), fs::create_dir_all);
    created.and_then(|()| fs::write(path, text)).map_err(|e| format!("{}: {e}", path.display()))
}
