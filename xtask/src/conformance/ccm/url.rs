//! The `ccm/url` suite: fetches documents from a local web server and the file system.
//!
//! Buckets are simulated with a table, as they were when the cases were recorded. The NATS client
//! has its own tests against a real server.

use std::fs;
use std::path::Path;

use serde_json::{Value as Json, json};
use strata_sources::{Address, Fetcher, Options};

use super::resolve::{Resolved, resolve};
use super::web::Web;
use super::{run_cases, value};
use crate::conformance::Suite;

/// Placeholders for the case's directory and web server.
const DIRECTORY: &str = "<WD>";
const HOST: &str = "<HOST>";

pub(crate) fn run(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run_cases(path, suite, check)
}

fn check(case: &Json) -> Result<(), String> {
    let expect = &case["expect"];
    let directory = tempfile::tempdir().map_err(|e| e.to_string())?;
    write(directory.path(), &case["files"])?;
    let web = Web::start(&case["http"]).map_err(|e| e.to_string())?;
    let source = case["source"].as_str().ok_or("a case has no source")?;
    let source = source
        .replace(DIRECTORY, &directory.path().to_string_lossy())
        .replace(HOST, &web.address.to_string());
    let found = fetch(&source, &case["kv"]).and_then(|text| data(&text, case));
    let seen = web.stop();
    if expect["auth_seen"].as_str() != seen.as_deref() {
        return Err(format!("the server saw {seen:?}, recorded {}", expect["auth_seen"]));
    }
    match found {
        // `pass` and `wrong` are the passwords in the vectors.
        Err(message) if message.contains("pass@") || message.contains("wrong") => {
            Err(format!("leaks credentials: {message}"))
        }
        Err(_) if !expect["error"].is_null() => Ok(()),
        Err(message) => Err(format!("failed: {message}")),
        Ok(data) if !expect["error"].is_null() => {
            Err(format!("got {data:?}, recorded the error {}", expect["error"]))
        }
        Ok(data) => value::compare(&data, &expect["data"]),
    }
}

fn fetch(source: &str, buckets: &Json) -> Result<String, String> {
    match Address::parse(source).map_err(|e| e.to_string())? {
        Address::KeyValue { bucket, key } => match &buckets[bucket][key] {
            Json::String(text) if !text.is_empty() => Ok(text.clone()),
            other => Err(format!("no such value: {other}")),
        },
        _ => Fetcher::new(Options::default())
            .fetch(source)
            .map(|document| document.text.to_string())
            .map_err(|e| e.to_string()),
    }
}

/// Resolves a document and checks its rules.
fn data(text: &str, case: &Json) -> Result<strata_value::Value, String> {
    let document = json!({ "document": text, "facts": case["facts"] });
    let Resolved { data, violations, .. } = resolve(&document, &case["overrides"])??;
    if violations.is_empty() { Ok(data) } else { Err("the document violates its rules".to_owned()) }
}

fn write(directory: &Path, files: &Json) -> Result<(), String> {
    for (name, content) in files.as_object().into_iter().flatten() {
        let path = directory.join(name);
        let created = path.parent().map_or(Ok(()), fs::create_dir_all);
        created
            .and_then(|()| fs::write(&path, content.as_str().unwrap_or_default()))
            .map_err(|e| format!("{name}: {e}"))?;
    }
    Ok(())
}
