//! Joins edits that differ only by a string that belongs to the host, such as its name.
//!
//! Each such string is replaced with a *token*, such as `%{trusted.certname}`. Edits that become equal are joined; the others keep
//! their values. Putting a host's strings back always gives its exact edit.
//!
//! Suppose that `motd` becomes `"Hi web1"` on web1, `"Hi web2"` on web2 and `"Bye db1"` on db1. The
//! *templates* are `"Hi %{trusted.certname}"` twice, and `"Bye %{trusted.certname}"` once. So the first two
//! are joined, and the third stays `"Bye db1"`.

use std::cmp::Reverse;

use hashbrown::{HashMap, HashSet};
use strata_value::{Entry, Key, Map, Value};

use super::Edit;
use super::tally::{ChangeOfHosts, Tally};
use crate::model::{HostId, State};

/// The most variants of an edit that are shown one by one. Values that differ by a fact, such as
/// the role, are worth reading while they fit on a screen.
const MAX_VARIANTS: usize = 20;

/// The name of a variable as a token spells it, and its value for one host.
pub type Variable<'n> = (&'n str, String);

/// Joins edits that differ by the host's name.
pub fn by_name(tally: Tally, names: &[&str]) -> Tally {
    fold(tally, 2, |host| own_names(names[host as usize]))
}

/// Joins edits that differ by the host's name and variables, if there are too many to read.
pub fn by_variables<'n>(
    tally: Tally,
    names: &[&str],
    variables: impl Fn(HostId) -> Vec<Variable<'n>>,
) -> Tally {
    fold(tally, MAX_VARIANTS + 1, |host| {
        [variables(host), own_names(names[host as usize])].concat()
    })
}

/// Joins the edits of one attribute, and drops their values, if there are too many to read.
pub(crate) fn without_values(tally: Tally) -> Tally {
    const MAX_VALUES: usize = 5;
    let edits = tally.into_sorted();
    let templates: Vec<_> = edits.iter().map(template_without_values).collect();
    // One host may get many members of a list, but only different hosts make variants.
    let mut variants: HashMap<&Edit, HashSet<&[HostId]>> = HashMap::new();
    for (tallied, template) in edits.iter().zip(&templates) {
        if let Some(template) = template {
            variants.entry(template).or_default().insert(&tallied.hosts);
        }
    }
    let is_common = test_each(&templates, |template| variants[template].len() > MAX_VALUES);
    drop(variants);
    join_by_templates(edits, templates, &is_common)
}

/// Returns an edit without its values, or `None` if it has none or must keep them.
fn template_without_values(tallied: &ChangeOfHosts) -> Option<Edit> {
    let edit = &tallied.change.edit;
    let has_value = edit.old.value().is_some() || edit.new.value().is_some();
    // Only the value shows that a resource is taken off the host, so such an edit keeps it.
    if !has_value || edit.makes_absent() {
        return None;
    }
    Some(Edit { old: State::Missing, new: State::Missing, is_excerpt: false, ..edit.clone() })
}

/// Puts a host's name back in place of its tokens.
pub fn with_own_name(text: &str, name: &str) -> String {
    let mut text = text.to_owned();
    for (variable, value) in own_names(name) {
        text = text.replace(&format!("%{{{variable}}}"), &value);
    }
    text
}

/// Returns the variables for the full and the short name of a host.
fn own_names(name: &str) -> Vec<Variable<'static>> {
    let short = name.split('.').next().unwrap_or(name);
    vec![("trusted.certname", name.to_owned()), ("trusted.hostname", short.to_owned())]
}

/// Replaces each edit with its template, if `at_least` edits have the same one.
pub fn fold<'n>(
    tally: Tally,
    at_least: usize,
    variables: impl Fn(HostId) -> Vec<Variable<'n>>,
) -> Tally {
    if tally.len() < at_least {
        return tally;
    }
    let edits = tally.into_sorted();
    let templates: Vec<_> =
        edits.iter().map(|tallied| template_with_tokens(tallied, &variables)).collect();
    let mut counts: HashMap<&Edit, usize> = HashMap::new();
    for template in templates.iter().flatten() {
        *counts.entry(template).or_default() += 1;
    }
    let is_common = test_each(&templates, |template| counts[template] >= at_least);
    drop(counts);
    join_by_templates(edits, templates, &is_common)
}

/// Replaces each edit whose template is common with that template, and tallies the edits again.
///
/// `templates` and `is_common` have one item for each edit.
fn join_by_templates(
    edits: Vec<ChangeOfHosts>,
    templates: Vec<Option<Edit>>,
    is_common: &[bool],
) -> Tally {
    let mut joined = Tally::default();
    for (position, (mut tallied, template)) in edits.into_iter().zip(templates).enumerate() {
        if let Some(template) = template
            && is_common[position]
        {
            tallied.change.edit = template;
            tallied.change.is_per_host = true;
        }
        joined.merge(tallied);
    }
    joined
}

/// Returns an edit with tokens for the variables that it mentions, or `None` if there are none.
fn template_with_tokens<'n>(
    tallied: &ChangeOfHosts,
    variables: impl Fn(HostId) -> Vec<Variable<'n>>,
) -> Option<Edit> {
    let edit = &tallied.change.edit;
    let (first_host, other_hosts) = tallied.hosts.split_first()?;
    let mut shared = variables(*first_host);
    shared.retain(|(_, value)| mentions(edit, value));
    // A token must give the same string back for every host of the edit.
    shared.retain(|variable| other_hosts.iter().all(|host| variables(*host).contains(variable)));
    if shared.is_empty() {
        return None;
    }
    // Replace `web1.example.com` before `web1`.
    shared.sort_by_key(|(_, value)| Reverse(value.len()));
    Some(with_tokens(edit, &shared))
}

/// Says for each template whether it passes a test. An edit without a template does not pass.
fn test_each(templates: &[Option<Edit>], test: impl Fn(&Edit) -> bool) -> Vec<bool> {
    templates.iter().map(|template| template.as_ref().is_some_and(&test)).collect()
}

/// Whether `text` occurs in a part of the edit that can hold a token.
fn mentions(edit: &Edit, text: &str) -> bool {
    if text.is_empty() {
        return false;
    }
    // The title of a resource can hold a token, but a root key cannot.
    let path = if edit.is_of_resource { &edit.path } else { &edit.path[edit.key.len()..] };
    let names = edit.member_names.iter().map(|member| &member.name);
    let mut values = edit.old.value().into_iter().chain(edit.new.value()).chain(names);
    path.contains(text) || values.any(|value| contains(value, text))
}

/// Whether `text` occurs in a string or a key anywhere in a value.
fn contains(value: &Value, text: &str) -> bool {
    if let Some(list) = value.as_seq() {
        list.iter().any(|member| contains(member, text))
    } else if let Some(map) = value.as_map() {
        map.iter().any(|entry| is_in(entry.key.as_str(), text) || contains(&entry.value, text))
    } else {
        is_in(value.as_str(), text)
    }
}

fn is_in(string: Option<&str>, text: &str) -> bool {
    string.is_some_and(|string| string.contains(text))
}

/// Replaces the values of variables with their tokens, everywhere in an edit except in a root key.
///
/// The variables must be sorted by the length of their values, longest first.
fn with_tokens(edit: &Edit, variables: &[Variable<'_>]) -> Edit {
    let old = edit.old.map(|value| tokens_in_value(value, variables));
    let new = edit.new.map(|value| tokens_in_value(value, variables));
    let steps = tokens_in_text(&edit.path[edit.key.len()..], variables);
    let key =
        if edit.is_of_resource { tokens_in_text(&edit.key, variables) } else { edit.key.clone() };
    let mut edit = Edit { path: format!("{key}{steps}"), key, old, new, ..edit.clone() };
    for member in &mut edit.member_names {
        member.name = tokens_in_value(&member.name, variables);
    }
    for line in edit.excerpt.lines_mut() {
        *line = tokens_in_text(line, variables);
    }
    edit
}

/// Replaces the values of variables with their tokens, in all strings and keys of a value.
///
/// A collection without tokens is returned as it is, so that hosts keep sharing its memory.
fn tokens_in_value(value: &Value, variables: &[Variable<'_>]) -> Value {
    if let Some(text) = value.as_str() {
        Value::string(tokens_in_text(text, variables))
    } else if let Some(list) = value.as_seq() {
        let members: Vec<_> =
            list.iter().map(|member| tokens_in_value(member, variables)).collect();
        if members == **list { value.clone() } else { Value::list(members) }
    } else if let Some(map) = value.as_map() {
        let entries: Map = map.iter().map(|entry| tokens_in_entry(entry, variables)).collect();
        if entries == *map { value.clone() } else { Value::map(entries) }
    } else {
        value.clone()
    }
}

fn tokens_in_entry(entry: &Entry, variables: &[Variable<'_>]) -> (Key, Value) {
    let key = match entry.key.as_str() {
        Some(text) => Key::new(&tokens_in_text(text, variables)),
        None => entry.key,
    };
    (key, tokens_in_value(&entry.value, variables))
}

fn tokens_in_text(text: &str, variables: &[Variable<'_>]) -> String {
    let mut out = String::with_capacity(2 * text.len());
    append_with_tokens(text, variables, &mut out);
    out
}

/// Appends `text` to `out`, with tokens for the values of variables.
///
/// It splits the text at the first variable, and looks for the others only between its occurrences.
/// So a token is never changed again, even if another variable's value is `trusted`.
fn append_with_tokens(text: &str, variables: &[Variable<'_>], out: &mut String) {
    let Some(((name, value), shorter)) = variables.split_first() else {
        return out.push_str(text);
    };
    for (at, between) in text.split(value.as_str()).enumerate() {
        if at > 0 {
            out.extend(["%{", name, "}"]);
        }
        append_with_tokens(between, shorter, out);
    }
}
