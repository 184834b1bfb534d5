//! `--corpus DIR`: compares the structure and formatting of real HCL files with the reference.
//!
//! `corpus/structure` checks each file in `structure.jsonl` by its structure hash, or by the
//! location of its first error if it does not parse. `corpus/format` checks each file in
//! `formatted.sha256`.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};
use strata_syntax::{json as hcl_json, parse_body};

use super::location::{Locator, first_error, first_json_error, same_first_error};
use super::structure::{json_properties, native};
use crate::conformance::Suite;
use crate::conformance::vectors::{check, difference, read};
use crate::sha256;

pub(crate) fn run(dir: &Path) -> Result<[Suite; 2], String> {
    let suite = |name: &str| Suite { name: name.to_owned(), ..Suite::default() };
    let (mut structure, mut format) = (suite("corpus/structure"), suite("corpus/format"));
    for file in read(&dir.join("structure.jsonl"))? {
        let name = file["file"].as_str().ok_or("a file has no name")?;
        check(&mut structure, name, || check_structure(dir, name, &file));
    }
    let path = dir.join("formatted.sha256");
    let list = fs::read_to_string(&path).map_err(|e| format!("{}: {e}", path.display()))?;
    for line in list.lines() {
        let (hash, name) = line.split_once("  ").ok_or("expected a hash and a file name")?;
        check(&mut format, name, || check_format(dir, name, hash));
    }
    Ok([structure, format])
}

fn check_structure(dir: &Path, name: &str, file: &Value) -> Result<(), String> {
    let text = text(dir, name)?;
    let (error, mut found) = if file["syntax"] == "json" {
        let document = hcl_json::parse(text);
        if let Some(error) = first_json_error(&document) {
            (Some(error), Value::Null)
        } else {
            let mut locator = Locator::Json(hcl_json::Positions::new(&document));
            let properties = json_properties(document.root(), &mut locator)?;
            (None, json!({ "properties": properties }))
        }
    } else {
        let tree = parse_body(text);
        match first_error(&tree) {
            Some(error) => (Some(error), Value::Null),
            None => (None, native(&tree)?),
        }
    };
    same_first_error(error, &file["first_error"], true)?;
    // The recorded hash covers JSON with sorted keys.
    found.sort_all_objects();
    if error.is_some()
        || Some(&*sha256(found.to_string().as_bytes())) == file["structure_sha256"].as_str()
    {
        return Ok(());
    }
    Err(difference(&found, &file["structure"], "").unwrap_or_else(|| "the hash differs".to_owned()))
}

fn check_format(dir: &Path, name: &str, hash: &str) -> Result<(), String> {
    let text = text(dir, name)?;
    let formatted = strata_edit::format::format(&text);
    if sha256(formatted.as_bytes()) == hash {
        Ok(())
    } else {
        Err("the formatting differs".to_owned())
    }
}

fn text(dir: &Path, name: &str) -> Result<String, String> {
    fs::read_to_string(dir.join(name)).map_err(|e| e.to_string())
}
