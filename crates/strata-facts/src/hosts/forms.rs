//! Recognizes the supported forms of facts files.

use std::collections::{HashMap, HashSet};

use strata_codec::Document;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span};
use strata_value::{Entry, Key, Map, Seq, Value};

use super::Host;
use crate::code;

const FORMS: &str =
    "use a map of facts, or the output of `facter --json`, `puppet facts` or PuppetDB";

/// Returns the document's hosts, and whether they must be selected by name.
pub(super) fn hosts(
    document: &Document,
    file: &SourceFile,
) -> Result<(Vec<Host>, bool), Diagnostics> {
    let value = &document.value;
    if let Some(map) = value.as_map() {
        let entry = inventory_entry(map);
        let are_named = entry.is_some();
        let host = entry.or_else(|| found_by_puppet(map));
        let host = host.unwrap_or_else(|| Host { facts: map.clone(), ..Host::default() });
        return Ok((vec![host], are_named));
    }
    let Some(list) = value.as_seq() else {
        let message = format!("expected a map of facts, found {}", value.kind_phrase());
        // Plain `facter` prints `name => value`.
        let hint = document.mapping_hint(file).filter(|_| !file.text().contains(" => "));
        let error = Diagnostic::error(code::HOST, message).at(file.span(0..0), "");
        return Err(error.hint(hint.as_deref().unwrap_or(FORMS)).into());
    };
    let hosts = match list.iter().next() {
        None => return Err(invalid("the list of hosts is empty".to_owned(), file.span(0..0))),
        Some(first) if host(first).is_some() => of_hosts(list)?,
        Some(_) => of_facts(list)?,
    };
    let are_named = hosts.iter().any(|host| host.name.is_some());
    Ok((hosts, are_named))
}

#[cold]
fn invalid(message: String, at: Span) -> Diagnostics {
    Diagnostic::error(code::HOST, message).at(at, "").hint(FORMS).into()
}

#[cold]
fn invalid_element(message: &str, element: &Value) -> Diagnostics {
    invalid(message.to_owned(), element.origin().address().map_or(Span::NONE, Span::at))
}

/// Reads a list with one element per host.
fn of_hosts(list: &Seq) -> Result<Vec<Host>, Diagnostics> {
    let mut names = HashSet::new();
    let one = |element: &Value| {
        let host =
            host(element).ok_or_else(|| invalid_element("expected a host with facts", element))?;
        if names.insert(host.name.clone()) {
            Ok(host)
        } else {
            Err(invalid_element("duplicate host", element))
        }
    };
    list.iter().map(one).collect()
}

/// Reads a list with one element per fact.
fn of_facts(list: &Seq) -> Result<Vec<Host>, Diagnostics> {
    let mut hosts: Vec<(Host, Vec<Entry>)> = Vec::new();
    let mut positions = HashMap::new();
    for element in list {
        let fact = element.as_map().and_then(fact);
        let (host, entry) = fact
            .ok_or_else(|| invalid_element("expected a fact with `name` and `value`", element))?;
        let at = *positions.entry(host.name.clone()).or_insert_with(|| {
            hosts.push((host, Vec::new()));
            hosts.len() - 1
        });
        hosts[at].1.push(entry);
    }
    Ok(hosts.into_iter().map(|(host, facts)| Host { facts: Map::new(facts), ..host }).collect())
}

/// Reads a row from `PuppetDB`'s `facts` endpoint.
///
/// Rejects extra keys, which indicate another endpoint where `name` and `value` mean something
/// else.
fn fact(map: &Map) -> Option<(Host, Entry)> {
    let known = ["certname", "environment", "name", "value"].map(Key::new);
    if !map.iter().all(|entry| known.contains(&entry.key)) {
        return None;
    }
    let name = map.get(Key::new("name"))?;
    let value = map.get(Key::new("value"))?.clone();
    let entry = Entry { key: Key::new(name.as_str()?), key_origin: name.origin(), value };
    let host = Host {
        name: text(map, "certname"),
        environment: text(map, "environment"),
        ..Host::default()
    };
    Some((host, entry))
}

fn host(value: &Value) -> Option<Host> {
    let map = value.as_map()?;
    inventory_entry(map).or_else(|| found_by_puppet(map))
}

/// Reads a row from `PuppetDB`'s `inventory` or `factsets` endpoint. The latter wraps the facts as
/// `{href, data: [{name, value}]}`.
fn inventory_entry(map: &Map) -> Option<Host> {
    let name = text(map, "certname")?;
    let facts = map.get(Key::new("facts"))?.as_map()?;
    let facts = match facts.get(Key::new("data")).and_then(Value::as_seq) {
        Some(list) if facts.get(Key::new("href")).is_some() => {
            let facts = list.iter().map(|element| Some(fact(element.as_map()?)?.1));
            Map::new(facts.collect::<Option<Vec<Entry>>>()?)
        }
        _ => facts.clone(),
    };
    let trusted = map.get(Key::new("trusted")).and_then(Value::as_map).cloned();
    Some(Host { name: Some(name), facts, trusted, environment: text(map, "environment") })
}

/// Reads the output of `puppet facts find`, or a Puppet server's cached facts.
fn found_by_puppet(map: &Map) -> Option<Host> {
    let name = text(map, "name")?;
    let facts = map.get(Key::new("values"))?.as_map()?.clone();
    Some(Host { name: Some(name), facts, ..Host::default() })
}

fn text(map: &Map, name: &str) -> Option<String> {
    map.get(Key::new(name))?.as_str().map(str::to_owned)
}
