//! The suite `catalog:changes`: which hosts and resources a commit changes, as `strata diff` names them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{self, Path};

use serde_json::{Value, json};

use crate::conformance::{Suite, process, vectors};

/// For each host, its resources, or else that it starts or stops failing.
type Named = BTreeMap<String, BTreeSet<String>>;

pub(in crate::conformance) fn run(directory: &Path, suite: &mut Suite) -> Result<(), String> {
    let program = path::absolute(process::program()?).map_err(|error| error.to_string())?;
    let path = directory.join("changes.jsonl");
    let text = fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))?;
    for line in text.lines() {
        let vector: Value = serde_json::from_str(line).map_err(|error| error.to_string())?;
        let id = vector["id"].as_str().ok_or("a case has no id")?;
        vectors::check(suite, id, || check(&vector, &diff(&program, &vector)?));
    }
    Ok(())
}

/// Commits the files before, and compares them with those after.
fn diff(program: &Path, vector: &Value) -> Result<Value, String> {
    let scratch = tempfile::tempdir().map_err(|error| error.to_string())?;
    let root = scratch.path();
    write(root, "environment.conf", &json!("modulepath = modules\n"))?;
    write(root, "hiera.yaml", &json!("version: 5\n"))?;
    for (name, host) in members(&vector["hosts"]) {
        write(root, &format!("facts/{name}.json"), &json!(host["facts"].to_string()))?;
        let classifier = host.get("classifier").cloned().unwrap_or(json!({"classes": []}));
        write(root, &format!("classified/{name}.json"), &json!(classifier.to_string()))?;
    }
    members(&vector["before"]).try_for_each(|(path, text)| write(root, path, text))?;
    strata_testing::commit(root);
    members(&vector["after"]).try_for_each(|(path, text)| write(root, path, text))?;
    let mut diff = strata_testing::command(program);
    diff.args(["diff", "--classified", "classified", "--format", "json"]).current_dir(root);
    let output =
        diff.output().map_err(|error| format!("cannot run {}: {error}", program.display()))?;
    serde_json::from_slice(&output.stdout)
        .map_err(|_| String::from_utf8_lossy(&output.stderr).into_owned())
}

/// A null deletes the file.
fn write(root: &Path, path: &str, text: &Value) -> Result<(), String> {
    let path = root.join(path);
    let result = match text.as_str() {
        Some(text) => {
            fs::create_dir_all(path.with_file_name("")).and_then(|()| fs::write(&path, text))
        }
        None => fs::remove_file(&path),
    };
    result.map_err(|error| format!("{}: {error}", path.display()))
}

fn check(vector: &Value, diff: &Value) -> Result<(), String> {
    let changed = recorded(&vector["changed"]);
    let certain = named(diff, |group| group["certain"] == true);
    let all = named(diff, |_| true);
    let holds = if vector["exact"] == true {
        certain == changed && all == changed
    } else {
        includes(&changed, &certain)
            && includes(&all, &changed)
            && includes(&recorded(&vector["at_most"]), &all)
    };
    if holds {
        Ok(())
    } else {
        Err(format!("named {all:?}\ncertain {certain:?}\nrecorded {changed:?}"))
    }
}

fn recorded(hosts: &Value) -> Named {
    let names =
        |it: &Value| it.as_str().into_iter().chain(strings(it)).map(str::to_owned).collect();
    members(hosts).map(|(host, it)| (host.clone(), names(it))).collect()
}

fn named(diff: &Value, is_wanted: impl Fn(&Value) -> bool) -> Named {
    let mut named = Named::new();
    for group in diff["resources"].as_array().into_iter().flatten().filter(|it| is_wanted(it)) {
        for host in strings(&group["hosts"]) {
            for change in group["changes"].as_array().into_iter().flatten() {
                let name = match change["change"].as_str() {
                    Some("failed") => "starts failing",
                    Some("recovered") => "stops failing",
                    _ => change["key"].as_str().unwrap_or_default(),
                };
                let name = name.replace("%{trusted.certname}", host);
                let name =
                    name.replace("%{trusted.hostname}", host.split('.').next().unwrap_or(host));
                named.entry(host.to_owned()).or_default().insert(name);
            }
        }
    }
    named
}

fn includes(outer: &Named, inner: &Named) -> bool {
    inner.iter().all(|(host, names)| outer.get(host).is_some_and(|it| it.is_superset(names)))
}

fn members(map: &Value) -> impl Iterator<Item = (&String, &Value)> {
    map.as_object().into_iter().flatten()
}

fn strings(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str)
}
