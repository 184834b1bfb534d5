//! The API of Hiera Data Manager (HDM), version 1, as `doc/06_OpenAPI.yaml` in its repository describes it.
//!
//! Foreman's plug-in asks for the keys of a node, and shows a key's value in each file. *Node* is
//! HDM's word for a host.

use std::collections::BTreeSet;

use http::StatusCode;
use strata_files::path::{clean, is_absolute};
use strata_hiera::Layer;
use strata_hiera::index::{LOOKUP_OPTIONS, Section};
use strata_kind_puppet::{Fleet, HostLevel};
use strata_site::records::{self, SENSITIVE, list, record};
use strata_site::{AnyFleet as _, Error, HostId};
use strata_value::{Marks, Value};

use crate::problem::Problem;
use crate::snapshot::Snapshot;

/// Whether a site has the data that Foreman asks for.
pub(crate) fn answers_for(site: &Snapshot) -> bool {
    site.fleet.about().has_classes
}

/// `segments` are those after `/api/v1`.
pub(crate) fn answer(site: &Snapshot, segments: &[String]) -> Result<Value, Problem> {
    let Some(fleet) = site.fleet.downcast::<Fleet>() else {
        let problem = Problem::not_found("page", "/api/v1", None);
        return Err(
            problem.with_hint("HDM's API is only for a Hiera tree; see `/api/openapi.json`")
        );
    };
    let segments: Vec<_> = segments.iter().map(String::as_str).collect();
    match segments[..] {
        ["environments"] => {
            let names = environments(site).into_iter();
            Ok(list(names.map(|name| environment_record(site, name))))
        }
        ["nodes"] => Ok(nodes(site)),
        ["nodes", node, "keys", ref key @ ..] => {
            keys_or_values(fleet, fleet, site.host(node)?, &key.join("/"))
        }
        ["environments", environment, "nodes", node, "keys", ref key @ ..] => {
            in_environment(site, fleet, environment, node, &key.join("/"))
        }
        _ => {
            let path = format!("/api/v1/{}", segments.join("/"));
            Err(Problem::not_found("page", &path, None))
        }
    }
}

fn environments(site: &Snapshot) -> BTreeSet<&str> {
    site.environments.iter().chain(&site.checkout.environments).map(String::as_str).collect()
}

fn environment_record(site: &Snapshot, name: &str) -> Value {
    record([
        ("name", Value::string(name)),
        ("in_use", Value::bool(site.environments.contains(name))),
    ])
}

fn nodes(site: &Snapshot) -> Value {
    let mut nodes = Vec::new();
    // A site without facts has no nodes, although it has a host.
    for (host, facts) in site.hosts().zip(site.checkout.hosts.iter()) {
        nodes.push(record([
            ("hostname", Value::string(strata_site::host_name(facts))),
            ("environment", environment_record(site, site.environment(host))),
        ]));
    }
    list(nodes)
}

/// HDM answers as if the node were in the environment that the path names.
fn in_environment(
    site: &Snapshot,
    fleet: &Fleet,
    environment: &str,
    node: &str,
    key: &str,
) -> Result<Value, Problem> {
    let host = match site.find_host(&format!("{node}@{environment}")) {
        Some(host) => host,
        None => site.host(node)?,
    };
    if site.environment(host) == environment {
        return keys_or_values(fleet, fleet, host, key);
    }
    if !environments(site).contains(environment) {
        return Err(Problem::not_found("environment", environment, None));
    }
    let facts = site.fleet.hosts()[host as usize].clone();
    let fleet_of_one = site.checkout.fleet_in(environment, facts)?;
    keys_or_values(fleet, &fleet_of_one, 0, key)
}

/// Lists a host's keys if `key` is empty, and otherwise that key's values.
///
/// `host` is one of `fleet`. `whole` has all hosts, and so knows all secrets.
fn keys_or_values(whole: &Fleet, fleet: &Fleet, host: HostId, key: &str) -> Result<Value, Problem> {
    // HDM fails too if a file is broken, rather than leave out its keys.
    if let Some(error) = fleet.failure(host) {
        return Err(broken_file(&error));
    }
    let mut levels = fleet.levels_of(host);
    if key.is_empty() {
        levels.retain(|it| !it.level.layer().is_module());
        return Ok(keys(fleet, &levels));
    }
    levels.retain(|it| {
        *it.level.layer() == Layer::Environment && it.level.section() == Section::Main
    });
    Ok(list(levels.iter().map(|level| values(whole, fleet, level, key))))
}

fn broken_file(error: &Error) -> Problem {
    let message = match &error.location {
        Some(location) => format!("{location}: {}", error.message),
        None => error.message.clone(),
    };
    let hint = error.hint.as_deref().unwrap_or("run `strata lint`");
    Problem::new(StatusCode::INTERNAL_SERVER_ERROR, error.code, message, hint)
}

/// `lookup_options` comes first, and the others follow in alphabetical order.
fn keys(fleet: &Fleet, levels: &[HostLevel<'_>]) -> Value {
    let mut sorted = BTreeSet::new();
    let mut has_options = false;
    for path in levels.iter().flat_map(|level| &level.paths) {
        let Some(file) = fleet.file(path) else { continue };
        sorted.extend(file.keys().map(|(name, _)| name));
        has_options |= file.written(LOOKUP_OPTIONS).is_some();
    }
    let mut names = Vec::from_iter(sorted);
    if has_options {
        names.insert(0, LOOKUP_OPTIONS);
    }
    list(names.into_iter().map(|name| record([("name", Value::string(name))])))
}

fn values(whole: &Fleet, fleet: &Fleet, level: &HostLevel<'_>, key: &str) -> Value {
    let mut files = Vec::new();
    for path in &level.paths {
        let value = fleet.file(path).and_then(|file| whole.written_in(&file, key));
        files.push(record([
            ("path", Value::string(without_datadir(level, path))),
            ("value", value.as_ref().map_or(Value::NULL, text)),
        ]));
    }
    record([("hierarchy_name", Value::string(level.level.name())), ("files", list(files))])
}

/// HDM gives a path as the level writes it, with its tokens filled in.
///
/// From the directory `data/fra`, `data/fra/web.yaml` is `web.yaml`, and `data/all.yaml` is `../all.yaml`.
fn without_datadir(level: &HostLevel<'_>, path: &str) -> String {
    // An empty token leaves an empty name in the directory, but not in the path.
    let datadir = clean(&level.datadir);
    let from: Vec<_> = datadir.split_terminator('/').filter(|name| *name != ".").collect();
    let to: Vec<_> = path.split('/').collect();
    let shared = from.iter().zip(&to).take_while(|(a, b)| a == b).count();

    // A path leaves its directory either through `..`, or because it is written as an absolute one.
    let is_outside = shared < from.len() || from.is_empty();
    let has_dots = level.level.paths().any(|(template, _)| template.starts_with(".."));
    let may_have_climbed = has_dots && is_absolute(&datadir);
    if is_absolute(path) && is_outside && !may_have_climbed {
        return path.to_owned();
    }
    "../".repeat(from.len() - shared) + &to[shared..].join("/")
}

/// HDM gives a string as it is, and anything else as YAML.
fn text(value: &Value) -> Value {
    let value = records::redacted_as(value, Marks::NONE, SENSITIVE);
    if value.as_str().is_some() {
        return value;
    }
    let lines = strata_codec::yaml::write_value_lines(&value);
    let lines: Vec<_> = lines.into_iter().map(|(line, _)| line).collect();
    Value::string(lines.join("\n"))
}
