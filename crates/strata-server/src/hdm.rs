//! The API of Hiera Data Manager (HDM), version 1, as `doc/06_OpenAPI.yaml` in its repository describes it.
//!
//! Foreman's plug-in asks for the keys of a node, and shows a key's value in each file.

use std::collections::BTreeSet;

use strata_hiera::index::{LOOKUP_OPTIONS, Section};
use strata_hiera::{Layer, LookupKey};
use strata_site::records::{self, SENSITIVE, list, record};
use strata_site::{Fleet, HostId, HostLevel};
use strata_value::{Marks, Value};

use crate::problem::Problem;
use crate::snapshot::Snapshot;

pub(crate) fn answer(site: &Snapshot, segments: &[String]) -> Result<Value, Problem> {
    let (environment, node, key) = match segments.iter().map(String::as_str).collect::<Vec<_>>()[..]
    {
        ["environments"] => {
            return Ok(list(environments(site).into_iter().map(|name| environment(site, name))));
        }
        ["nodes"] => return Ok(nodes(site)),
        ["nodes", node, "keys", ref key @ ..] => (None, node, key.join("/")),
        ["environments", name, "nodes", node, "keys", ref key @ ..] => {
            (Some(name), node, key.join("/"))
        }
        _ => {
            return Err(Problem::not_found(
                "page",
                &format!("/api/v1/{}", segments.join("/")),
                None,
            ));
        }
    };
    let in_environment = environment.and_then(|name| site.find_host(&format!("{node}@{name}")));
    let host = in_environment.map_or_else(|| site.host(node), Ok)?;
    let moved = environment.filter(|name| *name != site.environment(host));
    let moved = moved.map(|name| in_other_environment(site, host, name)).transpose()?;
    let (fleet, host) = moved.as_ref().map_or((&*site.fleet, host), |fleet| (fleet, 0));
    // HDM fails too if a file is broken, rather than leave out its keys.
    if let Some(error) = fleet.failure(host) {
        let (status, hint) = (http::StatusCode::INTERNAL_SERVER_ERROR, error.hint.as_deref());
        let place = error.location.as_ref().map(|at| format!("{at}: ")).unwrap_or_default();
        let message = place + &error.message;
        return Err(Problem::new(status, error.code, message, hint.unwrap_or("run `strata lint`")));
    }
    let mut levels = fleet.levels_of(host);
    if key.is_empty() {
        levels.retain(|it| !it.level.layer().is_module());
        return Ok(keys(fleet, &levels));
    }
    levels.retain(|it| {
        *it.level.layer() == Layer::Environment && it.level.section() == Section::Main
    });
    Ok(list(levels.iter().map(|level| values(site, fleet, level, &key))))
}

fn environments(site: &Snapshot) -> BTreeSet<&str> {
    site.environments.iter().chain(&site.checkout.environments).map(String::as_str).collect()
}

fn environment(site: &Snapshot, name: &str) -> Value {
    record([
        ("name", Value::string(name)),
        ("in_use", Value::bool(site.environments.contains(name))),
    ])
}

fn nodes(site: &Snapshot) -> Value {
    let node = |(host, facts)| {
        let name = Value::string(strata_site::host_name(facts));
        record([("hostname", name), ("environment", environment(site, site.environment(host)))])
    };
    list(site.hosts().zip(site.checkout.hosts.iter()).map(node))
}

/// HDM answers as if the node were in the environment that the path names.
fn in_other_environment(site: &Snapshot, host: HostId, name: &str) -> Result<Fleet, Problem> {
    if !environments(site).contains(name) {
        return Err(Problem::not_found("environment", name, None));
    }
    Ok(site.checkout.fleet_in(name, site.fleet.hosts()[host as usize].clone())?)
}

/// `lookup_options` comes first, and the others follow in alphabetical order.
fn keys(fleet: &Fleet, levels: &[HostLevel<'_>]) -> Value {
    let paths = levels.iter().flat_map(|level| &level.paths);
    let files: Vec<_> = paths.filter_map(|path| fleet.file(path)).collect();
    let names: BTreeSet<_> =
        files.iter().flat_map(strata_site::File::keys).map(|it| it.0).collect();
    let has_options = files.iter().any(|file| file.written(LOOKUP_OPTIONS).is_some());
    let names = has_options.then_some(LOOKUP_OPTIONS).into_iter().chain(names);
    list(names.map(|name| record([("name", Value::string(name))])))
}

fn values(site: &Snapshot, fleet: &Fleet, level: &HostLevel<'_>, key: &str) -> Value {
    // The directory may have tokens, so only its depth is the same in the paths.
    let is_step = |part: &&str| !matches!(*part, "" | ".");
    let depth = level.level.datadir().0.split('/').filter(is_step).count();
    let file = |path: &String| {
        let value = fleet.file(path).and_then(|file| file.written(key)).map(|value| {
            // A fleet of one host does not know what is secret for the others.
            site.fleet.with_secrets_marked(&LookupKey::root_only(key), &value)
        });
        let relative = path.split('/').filter(is_step).skip(depth).collect::<Vec<_>>().join("/");
        record([
            ("path", Value::string(relative)),
            ("value", value.as_ref().map_or(Value::NULL, text)),
        ])
    };
    let name = Value::string(level.level.name());
    record([("hierarchy_name", name), ("files", list(level.paths.iter().map(file)))])
}

/// HDM gives a string as it is, and anything else as YAML.
fn text(value: &Value) -> Value {
    let value = records::redacted_as(value, Marks::NONE, SENSITIVE);
    if value.as_str().is_some() {
        return value;
    }
    let lines = strata_codec::yaml::write_value_lines(&value);
    Value::string(lines.into_iter().map(|(line, _)| line).collect::<Vec<_>>().join("\n"))
}
