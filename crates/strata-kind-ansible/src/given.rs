//! Reads what a run gets from outside of the repository: a password, variables as for `-e`, and facts.
//!
//! The site reads these once, and passes them to each revision that it evaluates.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_ansible::{Given, Layout, Vault};
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_repository::OpenSite;
use strata_value::{Key, Map, Value, json};

/// Adds the options of the command line to what the site file gives.
pub(crate) fn read(site: &OpenSite, layout: &Layout) -> Result<Given, Diagnostics> {
    let tree = &site.options.tree;
    let mut given = layout.given.clone();
    given.assumed_missing.extend(tree.assume_missing.iter().cloned());
    for written in &tree.extra_vars {
        given.extra_variables.push(extra_variables(written)?);
    }
    if let Some(path) = &site.options.facts {
        given.facts = Arc::new(facts_at(path)?);
    }
    let named = &tree.vault_password_files;
    let mut files: Vec<_> = named.iter().map(|path| without_label(path)).collect();
    if let Some(path) = files.iter().find(|path| is_script(path)) {
        let message = format!("`{}` is executable, and Strata runs no script", path.slashed());
        let hint = "pass its output, as with `--vault-password-file <(./script)`";
        return Err(Diagnostic::error("usage", message).hint(hint).into());
    }
    let configured = strata_ansible::password_files(site.working_tree(), &layout.directory);
    files.extend(configured.iter().filter_map(|written| configured_file(written, layout)));
    let passwords = files.iter().map(|path| bytes_of(path)).collect::<Result<Vec<_>, _>>()?;
    given.vault = if passwords.is_empty() { None } else { Some(Arc::new(Vault::new(passwords))) };
    Ok(given)
}

/// Turns `live@password.txt` into `password.txt`. The label does not matter, because Ansible tries all passwords.
fn without_label(path: &Path) -> PathBuf {
    match path.to_str().and_then(|text| text.split_once('@')) {
        Some((_, file)) if !path.exists() => file.into(),
        _ => path.to_owned(),
    }
}

/// Finds a password file that `ansible.cfg` names. Most clones lack it, so a missing file or a script is not an error.
fn configured_file(written: &str, layout: &Layout) -> Option<PathBuf> {
    let written = without_label(Path::new(written));
    let path = match written.strip_prefix("~").or(written.strip_prefix("$HOME")) {
        Ok(inside) => std::env::home_dir()?.join(inside),
        Err(_) => Path::new(&layout.directory).join(written),
    };
    (path.is_file() && !is_script(&path)).then_some(path)
}

#[cfg(unix)]
fn is_script(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt as _;
    path.metadata().is_ok_and(|file| file.is_file() && file.permissions().mode() & 0o111 != 0)
}

#[cfg(not(unix))]
const fn is_script(_: &Path) -> bool {
    false
}

fn bytes_of(path: &Path) -> Result<Vec<u8>, Diagnostics> {
    std::fs::read(path).map_err(|error| unreadable(path, &error))
}

fn unreadable(path: &Path, error: &std::io::Error) -> Diagnostics {
    Diagnostic::error("io", format!("cannot read `{}`: {error}", path.slashed()))
        .hint("check the path")
        .into()
}

/// Reads one argument of `-e`. Returns the name of its source for messages, and its variables as YAML or JSON.
fn extra_variables(written: &str) -> Result<(String, Arc<str>), Diagnostics> {
    if let Some(file) = written.strip_prefix('@') {
        return Ok((file.to_owned(), strata_codec::decode(file, bytes_of(Path::new(file))?)?));
    }
    let name = "-e".to_owned();
    if written.trim_start().starts_with(['{', '[']) {
        return Ok((name, written.into()));
    }
    let words = strata_ansible::assignments(written).ok_or_else(|| {
        Diagnostic::error("usage", "`--extra-vars` needs `NAME=VALUE`, JSON or `@FILE`")
            .hint("put a value with spaces in quotes, as in `-e \"motd='a b'\"`")
    })?;
    Ok((name, strata_site::records::json(&Value::map(words)).into()))
}

/// Reads the facts of each host from a directory with a file for each. A single file is for all hosts, under the name `*`.
fn facts_at(path: &Path) -> Result<BTreeMap<String, Map>, Diagnostics> {
    if !path.is_dir() {
        return Ok(BTreeMap::from([("*".to_owned(), facts_in(path)?)]));
    }
    let mut all = BTreeMap::new();
    for entry in std::fs::read_dir(path).map_err(|error| unreadable(path, &error))? {
        let entry = entry.map_err(|error| unreadable(path, &error))?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if !name.starts_with('.') && entry.path().is_file() {
            // Since ansible-core 2.19, a name in the cache starts with the version of its format.
            let host = name.trim_start_matches("s1_").trim_end_matches(".json");
            all.insert(host.to_owned(), facts_in(&entry.path())?);
        }
    }
    Ok(all)
}

fn facts_in(file: &Path) -> Result<Map, Diagnostics> {
    let text = strata_codec::decode(&file.slashed(), bytes_of(file)?)?;
    if let Some(facts) = json::parse(&text).ok().as_ref().and_then(unwrapped) {
        return Ok(facts);
    }
    let message = format!("`{}` is no JSON object with facts", file.slashed());
    let hint = "pass the directory of the cache `jsonfile`, or that of `ansible -m setup --tree`";
    Err(Diagnostic::error("facts-syntax", message).hint(hint).into())
}

/// Takes the facts out of their envelope: `__payload__` in a cache, or `ansible_facts` in the output of `setup`.
fn unwrapped(value: &Value) -> Option<Map> {
    let map = value.as_map()?;
    if let Some(payload) = map.get(Key::new("__payload__")) {
        return unwrapped(&untagged(&json::parse(payload.as_str()?).ok()?));
    }
    map.get(Key::new("ansible_facts")).unwrap_or(value).as_map().cloned()
}

/// Turns each `{"__ansible_type": …, "value": 1}` into `1`. The cache wraps a value like this to store its origin.
fn untagged(value: &Value) -> Value {
    if let Some(map) = value.as_map() {
        return match map.get(Key::new("__ansible_type")).and(map.get(Key::new("value"))) {
            Some(inner) => untagged(inner),
            None => Value::map(map.map_values(|_, entry| untagged(&entry.value))),
        };
    }
    match value.as_seq() {
        Some(members) => Value::list(members.iter().map(untagged).collect::<Vec<_>>()),
        None => value.clone(),
    }
}
