//! The `puppet/signatures` and `puppet/templates` suites: the definitions and lookups in a file.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use serde_json::{Value as Json, json};
use strata_diagnostics::{SourceFile, SourceMap, Span};
use strata_puppet::{Definition, Language, Lookup, Parameter, Signatures};

use crate::conformance::{Suite, vectors};

/// The vectors record only these functions. Strata also knows wrappers such as `simplib::lookup`.
const FUNCTIONS: &[&str] = &["lookup", "hiera", "hiera_array", "hiera_hash", "hiera_include"];

/// Puts a file's signatures into the form of a vector.
type Record = fn(&Signatures, &SourceFile) -> Json;

pub(crate) fn run_signatures(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run(path, suite, manifest)
}

pub(crate) fn run_templates(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run(path, suite, |code, _| json!({ "keys": keys(lookups(code)), "variables": code.variables }))
}

fn run(path: &Path, suite: &mut Suite, record: Record) -> Result<(), String> {
    for case in vectors::read(path)? {
        let name = case["file"].as_str().ok_or("a case has no file")?;
        let source = fs::read(path.with_file_name(name)).map_err(|e| format!("{name}: {e}"))?;
        vectors::check(suite, name, || match read(name, source, record) {
            Ok(found) => vectors::difference(&found, &case, "").map_or(Ok(()), Err),
            Err(_) if case["error"] == true => Ok(()),
            Err(error) => Err(error),
        });
    }
    Ok(())
}

fn read(name: &str, source: Vec<u8>, record: Record) -> Result<Json, String> {
    let language = match name.rsplit('.').next() {
        Some("epp") => Language::Epp,
        Some("erb") => Language::Erb,
        Some("rb") => Language::Ruby,
        _ if name.contains("plans/") => Language::Plan,
        _ => Language::Manifest,
    };
    let sources = SourceMap::default();
    let file = sources.add(name, vectors::text(source)?.into());
    let code = strata_puppet::read(&file, language)
        .map_err(|errors| errors.concise(&sources).collect::<Vec<_>>().join("\n"))?;
    let mut found = record(&code, &file);
    found["file"] = name.into();
    Ok(found)
}

fn manifest(code: &Signatures, file: &SourceFile) -> Json {
    let calls: BTreeSet<_> = lookups(code)
        .filter(|lookup| !lookup.inline)
        .map(|lookup| (line(file, lookup.span), lookup.key.to_string(), &lookup.function))
        .collect();
    let calls: Json = calls
        .iter()
        .map(|(line, key, function)| json!({ "function": function, "line": line, "key": key }))
        .collect();
    let mut found = json!({ "definitions": definitions(code, file), "lookups": calls });
    let inline = keys(lookups(code).filter(|lookup| lookup.inline));
    let refused = code.refusals.iter().map(|refusal| refusal.issue.to_owned()).collect();
    for (field, names) in [("inline", inline), ("refused", refused)] {
        if !names.is_empty() {
            found[field] = json!(names);
        }
    }
    found
}

fn definitions(code: &Signatures, file: &SourceFile) -> Vec<Json> {
    let classes = code.classes.iter().map(|class| definition("class", class, file));
    let defines = code.defined_types.iter().map(|define| definition("define", define, file));
    let aliases = code.aliases.iter().map(|alias| {
        let line = line(file, alias.span);
        json!({ "kind": "type", "name": alias.name, "line": line, "type": alias.ty.text })
    });
    let mut all: Vec<Json> = classes.chain(defines).chain(aliases).collect();
    all.sort_by_key(|found| (found["line"].as_u64(), found["name"].to_string()));
    all
}

fn definition(kind: &str, definition: &Definition, file: &SourceFile) -> Json {
    let parameter = |parameter: &Parameter| {
        json!({
            "name": parameter.name,
            "line": line(file, parameter.span),
            "type": parameter.ty.as_ref().map(|ty| &ty.text),
            "default": parameter.default.as_ref().map(|default| &default.text),
        })
    };
    let mut found = json!({
        "kind": kind,
        "name": definition.name,
        "line": line(file, definition.span),
        "parameters": definition.parameters.iter().map(parameter).collect::<Json>(),
    });
    if let Some(parent) = &definition.inherits {
        found["inherits"] = json!(parent);
    }
    found
}

fn lookups(code: &Signatures) -> impl Iterator<Item = &Lookup> {
    code.lookups.iter().filter(|lookup| FUNCTIONS.contains(&lookup.function.as_str()))
}

fn keys<'a>(lookups: impl Iterator<Item = &'a Lookup>) -> BTreeSet<String> {
    lookups.map(|lookup| lookup.key.to_string()).collect()
}

fn line(file: &SourceFile, span: Span) -> usize {
    file.line_column(span.start - file.base()).0
}
