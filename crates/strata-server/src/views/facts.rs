//! The facts that choose a host's files.

use maud::{Html, html};
use strata_kind_puppet::catalog::Source;
pub(super) use strata_site::model::hosts::short_name as fact_name;
use strata_site::{HostId, records};
use strata_value::Value;

use crate::Route;
use crate::html::brief;
use crate::snapshot::Snapshot;

/// Shows a variable of a host. A fact that is a string links to the hosts that have the same.
pub(super) fn fact(site: &Snapshot, host: HostId, variable: &str, value: Option<&Value>) -> Html {
    let Some(value) = value else { return html! { span.soft { "–" } } };
    if let Some(text) = value.as_str()
        && !text.is_empty()
        && is_fact(site, host, variable)
        && !is_only_of_new_host(site, variable, value)
        && let Some(condition) = condition(fact_name(variable), value)
    {
        return html! { a href=(Route::Hosts.with("where", condition)) { (text) } };
    }
    match strings(value) {
        Some(strings) if !strings.is_empty() => html! { (strings.join(", ")) },
        _ => brief(value),
    }
}

/// A condition cannot select by a variable that Puppet code or a classifier sets.
fn is_fact(site: &Snapshot, host: HostId, variable: &str) -> bool {
    let all = site.fleet.variables_of(host);
    all.iter().all(|it| it.name != variable || it.source == Source::Host)
}

fn is_only_of_new_host(site: &Snapshot, variable: &str, value: &Value) -> bool {
    let Some(new) = site.new_host else { return false };
    let mut others = site.hosts().filter(|host| *host != new);
    let has_value = |host| site.fleet.variable(host, variable).as_ref() == Some(value);
    !others.any(|host| has_value(host) && is_fact(site, host, variable))
}

/// Writes a `where` condition such as `facts.os?.family == "Debian"`, unless the name needs quotes.
fn condition(name: &str, value: &Value) -> Option<String> {
    if !name.split('.').all(is_identifier) {
        return None;
    }
    let scope = if name == "environment" || name.starts_with("trusted.") { "" } else { "facts." };
    // With a plain dot, a host without `os` would be an error.
    let path = name.replace('.', "?.");
    Some(format!("{scope}{path} == {}", records::json(value)))
}

fn is_identifier(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

/// Returns the elements of a list that has only strings.
fn strings(value: &Value) -> Option<Vec<&str>> {
    value.as_seq()?.iter().map(Value::as_str).collect()
}
