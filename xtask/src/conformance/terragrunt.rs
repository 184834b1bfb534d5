//! Evaluates the units of `terragrunt/units.jsonl`, and passes them to their modules.

use std::fs;
use std::path::Path;
use std::sync::Arc;

use serde_json::{Value as Json, json};
use strata_diagnostics::Diagnostics;
use strata_eval::Scope;
use strata_files::path::PathExt as _;
use strata_files::{Disk, Files};
use strata_terraform::stacks::{Checkout, OpenStack, Repository, StackDefinition};
use strata_terraform::{Module, functions, replace_unknown};
use strata_value::Value;

use super::{Suite, vectors};

const UNKNOWN: &str = "(unknown)";

pub(super) fn run(directory: &Path, suite: &mut Suite) -> Result<(), String> {
    for case in vectors::read(&directory.join("units.jsonl"))? {
        let name = case["name"].as_str().ok_or("a case has no name")?;
        vectors::check(suite, name, || check(name, &case));
    }
    Ok(())
}

fn check(name: &str, case: &Json) -> Result<(), String> {
    let scratch = tempfile::tempdir().map_err(|it| it.to_string())?;
    let top = scratch.path().canonicalize().map_err(|it| it.to_string())?;
    for (path, text) in case["files"].as_object().into_iter().flatten() {
        let path = top.join(path);
        let written = fs::create_dir_all(path.parent().unwrap_or(&top))
            .and_then(|()| fs::write(&path, text.as_str().unwrap_or_default()));
        written.map_err(|it| it.to_string())?;
    }
    let top = top.slashed();
    let files: Arc<dyn Files> = Arc::new(Disk::unconfined());
    let repository = Repository::new(&top, ".", None);
    let checkout = Checkout::new(&files, &repository, &Arc::default(), &Arc::default());
    let mut stack = StackDefinition::new(case["unit"].as_str().unwrap_or("."));
    for (name, value) in case["env"].as_object().into_iter().flatten() {
        stack.environment.insert(name.clone(), value.as_str().unwrap_or_default().to_owned());
    }

    let is_of_module = name.starts_with("module/");
    let found = checkout.open(&stack).and_then(|open| {
        if is_of_module {
            variables(&open, &checkout)
        } else {
            checkout.render(&stack).map(Value::object)
        }
    });
    let want = &case["want"];
    let found = match found {
        // Where Terragrunt stops for want of a variable, Strata says that this has no value.
        Ok(value) if want.is_null() && value.contains_unknown() => return Ok(()),
        Ok(value) if want.is_null() => return Err(format!("expected an error, found {value:?}")),
        Ok(value) => as_json(&value, &top)?,
        Err(_) if want.is_null() => return Ok(()),
        Err(errors) => return Err(format!("{errors:?}")),
    };
    let mut found = if is_of_module { json!({ "variables": found }) } else { as_recorded(&found) };
    if !case["applied"].is_null() {
        let all = found["variables"].as_object_mut().into_iter().flatten();
        all.filter(|(_, it)| *it == UNKNOWN)
            .for_each(|(name, it)| *it = want["variables"][name].clone());
    }
    vectors::difference(&found, want, "").map_or(Ok(()), Err)
}

fn variables(open: &OpenStack, checkout: &Checkout) -> Result<Value, Diagnostics> {
    let mut module = Module::load(&*open.host, &open.directory, &open.inputs, &checkout.sources)?;
    let functions = functions(open.host.clone(), &open.directory, checkout.sources.clone());
    let mut variables = Vec::new();
    for item in module.items(&Scope::new().with_functions(&functions)) {
        if let Some(name) = item.address.strip_prefix("var.") {
            variables.push((strata_value::Key::new(name), item.value?));
        }
    }
    Ok(Value::object(strata_value::Map::from_iter(variables)))
}

fn as_json(value: &Value, top: &str) -> Result<Json, String> {
    let value = replace_unknown(value, &mut |_, _| Value::text(UNKNOWN));
    let options = strata_value::json::Options { whole_as_integer: true, ..Default::default() };
    let text = strata_value::json::write(&value, &options).map_err(|it| it.to_string())?;
    serde_json::from_str(&text.replace(top, "/site")).map_err(|it| it.to_string())
}

/// Picks the fields that the vectors have. They leave out the empty ones.
fn as_recorded(all: &Json) -> Json {
    let with_fields = |blocks: &Json, pick: &dyn Fn(&Json) -> Json| -> Json {
        blocks
            .as_object()
            .into_iter()
            .flatten()
            .map(|(name, it)| (name.clone(), pick(it)))
            .collect()
    };
    let generated = |block: &Json| {
        let mut own = block.as_object().cloned().unwrap_or_default();
        own.retain(|name, it| {
            matches!(&**name, "path" | "if_exists" | "contents") || name == "disable" && *it == true
        });
        Json::Object(own)
    };
    let fields = [
        ("inputs", all["inputs"].clone()),
        ("locals", all["locals"].clone()),
        ("source", all["terraform"]["source"].clone()),
        ("extra_arguments", all["terraform"]["extra_arguments"].clone()),
        ("remote_state", all["remote_state"].clone()),
        ("generate", with_fields(&all["generate"], &generated)),
        ("dependency", with_fields(&all["dependency"], &|it| it["config_path"].clone())),
        ("dependencies", all["dependencies"]["paths"].clone()),
    ];
    let is_empty = |it: &Json| it.is_null() || *it == json!({}) || *it == json!([]);
    fields.into_iter().filter(|(_, it)| !is_empty(it)).collect()
}
