//! Recognizes the supported forms of facts files.

use std::collections::{HashMap, HashSet};

use strata_codec::{Document, span};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span};
use strata_value::{Entry, Key, Map, Seq, Value};

use super::{Host, wrappers};
use crate::code;

const FORMS: &str =
    "use a map of facts, or the output of `facter --json`, `puppet facts` or PuppetDB";

/// Returns the document's hosts, and whether they must be selected by name.
pub(super) fn hosts(
    document: &Document,
    file: &SourceFile,
) -> Result<(Vec<Host>, bool), Diagnostics> {
    let mut value = &document.value;
    if let Some(map) = value.as_map() {
        match wrappers::bolt_results(map) {
            Some(results) => value = results,
            None => return of_map(map, file),
        }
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
        Some(first) if is_about_a_host(first) => of_hosts(list)?,
        Some(_) => of_facts(list)?,
    };
    let are_named = hosts.iter().any(|host| host.name.is_some());
    Ok((hosts, are_named))
}

fn of_map(map: &Map, file: &SourceFile) -> Result<(Vec<Host>, bool), Diagnostics> {
    if let Some(host) = wrappers::from_puppetdb(map).or_else(|| wrappers::from_bolt(map)) {
        return Ok((vec![host], true));
    }
    if let Some(host) = wrappers::from_puppet(map).or_else(|| wrappers::from_ansible(map)) {
        return Ok((vec![host], false));
    }
    if let Some(other) = wrappers::other_than_facts(map) {
        return Err(invalid(format!("expected facts, found {other}"), file.span(0..0)));
    }
    Ok((vec![Host { facts: map.clone(), ..Host::default() }], false))
}

#[cold]
fn invalid(message: String, at: Span) -> Diagnostics {
    Diagnostic::error(code::HOST, message).at(at, "").hint(FORMS).into()
}

#[cold]
fn invalid_element(message: &str, element: &Value) -> Diagnostics {
    invalid(message.to_owned(), span(element.origin()))
}

/// Reads a list with one element per host.
fn of_hosts(list: &Seq) -> Result<Vec<Host>, Diagnostics> {
    let mut names = HashSet::new();
    let one = |element: &Value| {
        let host = host(element).ok_or_else(|| without_facts(element))?;
        if names.insert(host.name.clone()) {
            return Ok(host);
        }
        let error = Diagnostic::error(code::HOST, "duplicate host");
        Err(error.at(span(element.origin()), "").hint("keep only its newest entry").into())
    };
    list.iter().map(one).collect()
}

fn without_facts(element: &Value) -> Diagnostics {
    if element.as_map().and_then(wrappers::bolt_target).is_none() {
        return invalid_element("expected a host with facts", element);
    }
    Diagnostic::error(code::HOST, "Bolt got no facts from this target")
        .at(span(element.origin()), "")
        .hint("run the task again, or leave that target out")
        .into()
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
pub(super) fn fact(map: &Map) -> Option<(Host, Entry)> {
    let known = ["certname", "environment", "name", "value"].map(Key::new);
    if !map.iter().all(|entry| known.contains(&entry.key)) {
        return None;
    }
    let name = map.get(Key::new("name"))?;
    let value = map.get(Key::new("value"))?.clone();
    let entry = Entry { key: Key::new(name.as_str()?), key_origin: name.origin(), value };
    let host = Host {
        name: wrappers::text(map, "certname"),
        environment: wrappers::environment(map),
        ..Host::default()
    };
    Some((host, entry))
}

/// Whether a list with this element has one per host, even if this one has no facts.
fn is_about_a_host(element: &Value) -> bool {
    let Some(map) = element.as_map() else { return false };
    fact(map).is_none() && (host(element).is_some() || wrappers::other_than_facts(map).is_some())
}

fn host(value: &Value) -> Option<Host> {
    let map = value.as_map()?;
    wrappers::from_puppetdb(map)
        .or_else(|| wrappers::from_puppet(map))
        .or_else(|| wrappers::from_bolt(map))
}
