//! Joins edits that differ only by a string that belongs to the host, such as its name.
//!
//! Each such string is replaced with a token. Edits that become equal are joined; the others keep
//! their values. Putting a host's strings back always gives its exact edit.

use std::cmp::Reverse;

use hashbrown::HashMap;
use strata_value::{Entry, Key, Map, Value};

use super::Edit;
use super::tally::{Tallied, Tally};
use crate::HostId;

/// Values that differ by a fact, such as the role, are worth reading while they fit on a screen.
const MAX_VARIANTS: usize = 20;

/// A variable, as in a token, and its value for one host.
pub(super) type Variable<'n> = (&'n str, String);

/// Joins edits that differ by the host's name.
pub(super) fn by_name(tally: Tally, names: &[&str]) -> Tally {
    fold(tally, 2, |host| own_names(names[host as usize]))
}

/// Joins edits that differ by the host's name and variables, if there are too many to read.
pub(super) fn by_variables<'n>(
    tally: Tally,
    names: &[&str],
    variables: impl Fn(HostId) -> Vec<Variable<'n>>,
) -> Tally {
    fold(tally, MAX_VARIANTS + 1, |host| {
        [variables(host), own_names(names[host as usize])].concat()
    })
}

fn own_names(name: &str) -> Vec<Variable<'static>> {
    let short = name.split('.').next().unwrap_or(name);
    vec![("trusted.certname", name.to_owned()), ("trusted.hostname", short.to_owned())]
}

fn fold<'n>(
    tally: Tally,
    at_least: usize,
    variables: impl Fn(HostId) -> Vec<Variable<'n>>,
) -> Tally {
    if tally.len() < at_least {
        return tally;
    }
    let all = tally.into_sorted();
    let template = |tallied: &Tallied| {
        let mut shared = variables(tallied.hosts[0]);
        shared.retain(|variable| {
            mentions(&tallied.change.edit, &variable.1)
                && tallied.hosts[1..].iter().all(|host| variables(*host).contains(variable))
        });
        shared.sort_by_key(|(_, text)| Reverse(text.len()));
        (!shared.is_empty()).then(|| with_tokens(&tallied.change.edit, &shared))
    };
    let templates: Vec<_> = all.iter().map(template).collect();
    let mut counts: HashMap<&Edit, usize> = HashMap::new();
    for template in templates.iter().flatten() {
        *counts.entry(template).or_default() += 1;
    }
    let is_common: Vec<_> =
        templates.iter().map(|it| it.as_ref().is_some_and(|it| counts[it] >= at_least)).collect();
    drop(counts);
    let mut folded = Tally::default();
    for ((mut tallied, template), is_common) in all.into_iter().zip(templates).zip(is_common) {
        if let Some(template) = template.filter(|_| is_common) {
            (tallied.change.edit, tallied.change.is_per_host) = (template, true);
        }
        folded.merge(tallied);
    }
    folded
}

fn mentions(edit: &Edit, text: &str) -> bool {
    fn has(value: &Value, text: &str) -> bool {
        let in_entry = |it: &Entry| {
            it.key.as_str().is_some_and(|key| key.contains(text)) || has(&it.value, text)
        };
        value.as_str().is_some_and(|string| string.contains(text))
            || value.as_seq().is_some_and(|list| list.iter().any(|member| has(member, text)))
            || value.as_map().is_some_and(|map| map.iter().any(in_entry))
    }
    let mut values = edit.old.value().into_iter().chain(edit.new.value());
    !text.is_empty()
        && (edit.path[edit.key.len()..].contains(text) || values.any(|it| has(it, text)))
}

/// The variables must be sorted by length, longest first. The root key is never a template.
fn with_tokens(edit: &Edit, variables: &[Variable<'_>]) -> Edit {
    let [old, new] = [&edit.old, &edit.new].map(|state| state.map(|it| in_value(it, variables)));
    let path = edit.key.clone() + &in_text(&edit.path[edit.key.len()..], variables);
    Edit { key: edit.key.clone(), path, old, new, ..*edit }
}

fn in_value(value: &Value, variables: &[Variable<'_>]) -> Value {
    if let Some(text) = value.as_str() {
        Value::string(in_text(text, variables))
    } else if let Some(list) = value.as_seq() {
        let members: Vec<_> = list.iter().map(|member| in_value(member, variables)).collect();
        if members == **list { value.clone() } else { Value::list(members) }
    } else if let Some(map) = value.as_map() {
        let key = |key: Key| key.as_str().map_or(key, |text| Key::new(&in_text(text, variables)));
        let entries: Map =
            map.iter().map(|it| (key(it.key), in_value(&it.value, variables))).collect();
        if entries == *map { value.clone() } else { Value::map(entries) }
    } else {
        value.clone()
    }
}

fn in_text(text: &str, variables: &[Variable<'_>]) -> String {
    fn append(text: &str, variables: &[Variable<'_>], out: &mut String) {
        let Some(((name, value), shorter)) = variables.split_first() else {
            return out.push_str(text);
        };
        for (at, part) in text.split(value.as_str()).enumerate() {
            if at > 0 {
                out.extend(["%{", name, "}"]);
            }
            append(part, shorter, out);
        }
    }
    let mut out = String::with_capacity(2 * text.len());
    append(text, variables, &mut out);
    out
}
