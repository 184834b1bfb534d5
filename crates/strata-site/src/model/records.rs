//! The JSON forms of results, which the program and the explorer share. They show no secret.

use std::collections::BTreeSet;

use strata_value::{Key, Kind, Map, Marks, Value, json};

use super::{Error, HostId, Location, State};
use crate::AnyFleet;
use crate::diff::{self, Change, Diff, ResourceFate};

/// The placeholder for a secret.
pub const SENSITIVE: &str = "(sensitive)";

/// A named member of a [`record`].
pub type Field = (&'static str, Value);

/// Returns the `name` and the `environment` of a host, and its `facts` among the `variables`.
pub fn host(fleet: &dyn AnyFleet, host: HostId, name: &str, variables: &[&str]) -> [Field; 3] {
    let fact = |variable: &&str| {
        let value = fleet.variable(host, variable);
        (Key::new(variable), value.as_ref().map_or(Value::NULL, writable))
    };
    [
        ("name", Value::string(name)),
        ("environment", fleet.host_environment(host).map_or(Value::NULL, Value::string)),
        ("facts", Value::map(variables.iter().map(fact).collect::<Map>())),
    ]
}

/// Creates a map that keeps the order of its fields.
pub fn record(fields: impl IntoIterator<Item = Field>) -> Value {
    Value::map(fields.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>())
}

pub fn list(values: impl IntoIterator<Item = Value>) -> Value {
    Value::list(Vec::from_iter(values))
}

/// Converts a count, saturating at the largest integer.
pub fn number(number: usize) -> Value {
    Value::int(i64::try_from(number).unwrap_or(i64::MAX))
}

/// Lists hosts by name.
pub fn hosts(hosts: &[HostId], names: &[&str]) -> Value {
    list(hosts.iter().map(|host| Value::string(names[*host as usize])))
}

/// Returns `{file, line}`.
pub fn location(location: &Location) -> Value {
    record([("file", Value::string(&location.file)), ("line", number(location.line))])
}

pub fn locations<'l>(all: impl IntoIterator<Item = &'l Location>) -> Value {
    list(all.into_iter().map(location))
}

/// Returns `{code, message, help, location}`.
pub fn error(error: &Error) -> Value {
    record([
        ("code", Value::string(error.code)),
        ("message", Value::string(&error.message)),
        ("help", error.hint.as_ref().map_or(Value::NULL, Value::string)),
        ("location", error.location.as_ref().map_or(Value::NULL, location)),
    ])
}

/// Returns `value` and perhaps `sensitive`, or one of `missing`, `unknown` and `error`.
pub fn state(state: &State) -> Vec<Field> {
    match state {
        State::Value(value) if value.contains_marks() => {
            vec![("value", writable(value)), flag("sensitive")]
        }
        State::Value(value) => vec![("value", writable(value))],
        State::Missing => vec![flag("missing")],
        State::Unknown => vec![flag("unknown")],
        State::Failed(failure) => vec![("error", error(failure))],
    }
}

/// Returns the fields of a change. It leaves out the fields that do not apply.
pub fn change(change: &Change) -> Vec<Field> {
    let edit = &change.edit;
    let mut fields = vec![
        ("key", Value::string(&edit.key)),
        ("path", Value::string(&edit.path)),
        ("change", kind(edit.kind)),
    ];
    push_sides(&mut fields, change);
    if let Some(cause) = &edit.cause {
        fields.push(("cause", Value::string(cause)));
    }
    if let Some(reason) = reason_for_doubt(change) {
        fields.push(("reason", Value::string(reason)));
    }
    if edit.is_excerpt {
        fields.push(flag("excerpt"));
    }
    if !edit.excerpt.hunks.is_empty() {
        fields.push(("hunks", list(edit.excerpt.hunks.iter().map(hunk))));
    }
    if edit.declared.is_absent {
        fields.push(flag("absent"));
    }
    if let Some(fate) = &edit.fate {
        fields.push(fate_field(fate));
    }
    match edit.role {
        diff::Role::Own => {}
        diff::Role::Repeated => fields.push(flag("repeated")),
        diff::Role::Assembled => fields.push(flag("assembled")),
    }
    fields.extend(unless_empty("templates", &change.templates));
    fields.extend(unless_empty("scopes", &change.scopes));
    if change.is_conditional {
        fields.push(flag("conditional"));
    }
    fields.extend(unless_empty("refreshes", &change.refreshes.certain));
    fields.extend(unless_empty("may_refresh", &change.refreshes.possible));
    if let Some(field) = assumes(&change.assumes) {
        fields.extend([("certain", Value::bool(false)), field]);
    }
    if change.is_per_host {
        fields.push(flag("per_host"));
    }
    fields
}

/// Adds the values, the errors and the locations of both sides of a change.
fn push_sides(fields: &mut Vec<Field>, change: &Change) {
    let edit = &change.edit;
    for (name, state) in [("old", &edit.old), ("new", &edit.new)] {
        if let Some(value) = state.value() {
            fields.push((name, writable(value)));
        }
    }
    for (name, state) in [("old_error", &edit.old), ("new_error", &edit.new)] {
        if let Some(failure) = state.error() {
            fields.push((name, error(failure)));
        }
    }
    fields.push(("old_locations", locations(&change.old_locations)));
    fields.push(("new_locations", locations(&change.new_locations)));
    if edit.old.has_secret() || edit.new.has_secret() || edit.excerpt.has_secret() {
        fields.push(flag("sensitive"));
    }
}

/// Says why a change is not certain, if it is not.
fn reason_for_doubt(change: &Change) -> Option<&str> {
    if let Some(doubt) = &change.edit.doubt {
        return Some(doubt);
    }
    if change.assumes.is_empty() {
        return None;
    }
    // Give a reason anyway: a script that does not read `assumes` takes a change without one as certain.
    Some("it holds for a typical host, and may not for all")
}

/// Says what becomes of a resource.
pub fn fate_field(fate: &ResourceFate) -> Field {
    match fate {
        ResourceFate::Destroyed => flag("destroyed"),
        ResourceFate::Purged(directory) => ("purged_by", Value::string(directory)),
        ResourceFate::MovedFrom(from) => ("moved_from", Value::string(from)),
        ResourceFate::MovedTo(to) => ("moved_to", Value::string(to)),
        ResourceFate::Pruned => flag("undone_by_prune"),
        ResourceFate::MayBePruned => flag("may_be_undone_by_prune"),
        ResourceFate::Imported => flag("imported"),
        ResourceFate::Forgotten => flag("forgotten"),
    }
}

fn flag(name: &'static str) -> Field {
    (name, Value::bool(true))
}

fn strings<'s>(items: impl IntoIterator<Item = &'s String>) -> Value {
    list(items.into_iter().map(Value::string))
}

/// Returns a field with a list of strings, if there are any.
fn unless_empty(name: &'static str, items: &BTreeSet<String>) -> Option<Field> {
    if items.is_empty() { None } else { Some((name, strings(items))) }
}

/// Returns `assumes` for the result of a typical host, if it has any assumption.
pub fn assumes(all: &BTreeSet<crate::model::Assumption>) -> Option<Field> {
    if all.is_empty() {
        return None;
    }
    Some(("assumes", list(all.iter().map(ToString::to_string).map(Value::string))))
}

fn remainder(remainder: &diff::Remainder) -> Value {
    let kind = match remainder.kind {
        diff::RemainderKind::Trial(_) => "trial",
        diff::RemainderKind::Unreached => "unreached",
        diff::RemainderKind::Text => "text",
        diff::RemainderKind::Error => "error",
    };
    record([
        ("kind", Value::string(kind)),
        ("title", Value::string(remainder.title())),
        ("subject", Value::string(&remainder.subject)),
        ("changes", list(remainder.changes.iter().map(change).map(record))),
    ])
}

fn hunk(hunk: &diff::Hunk) -> Value {
    record([
        ("before", strings(&hunk.before)),
        ("old", strings(&hunk.lost)),
        ("new", strings(&hunk.gained)),
        ("after", strings(&hunk.after)),
    ])
}

pub fn kind(kind: diff::Kind) -> Value {
    Value::string(match kind {
        diff::Kind::Added => "added",
        diff::Kind::Removed => "removed",
        diff::Kind::Changed => "changed",
        diff::Kind::MemberAdded => "member-added",
        diff::Kind::MemberRemoved => "member-removed",
        diff::Kind::Reordered => "reordered",
        diff::Kind::Fails => "failed",
        diff::Kind::Recovers => "recovered",
        diff::Kind::StillFails => "still-failing",
    })
}

/// Returns compact JSON with secrets redacted. A value that JSON cannot hold becomes a description.
pub fn json(value: &Value) -> String {
    let text = to_json(value).unwrap_or_else(|| format!("\"{}\"", description(value)));
    json::printable(&text).into_owned()
}

/// Redacts secrets. A value that JSON cannot hold becomes a description, so that its record stays whole.
pub fn writable(value: &Value) -> Value {
    match to_json(value) {
        Some(_) => redacted_as(value, Marks::NONE, SENSITIVE),
        None => Value::string(description(value)),
    }
}

/// Removes the `revealed` marks, and replaces values that have other marks with a placeholder.
pub fn redacted_as(value: &Value, revealed: Marks, placeholder: &str) -> Value {
    if !value.contains_marks() {
        return value.clone();
    }
    let value = value.reveal(revealed);
    let redact = |value: &Value| redacted_as(value, revealed, placeholder);
    match value.kind() {
        Kind::Marked(_) => Value::string(placeholder).at(value.origin()),
        Kind::List(elements) => Value::list(elements.iter().map(redact).collect::<Vec<_>>()),
        Kind::Tuple(elements) => Value::tuple(elements.iter().map(redact).collect::<Vec<_>>()),
        Kind::Map(map) => Value::map(map.map_values(|_, entry| redact(&entry.value))),
        Kind::Object(map) => Value::object(map.map_values(|_, entry| redact(&entry.value))),
        _ => value,
    }
}

/// Writes JSON with secrets redacted. Returns `None` for a value that JSON cannot hold.
fn to_json(value: &Value) -> Option<String> {
    let redact = Some(SENSITIVE.to_owned());
    let options = json::Options { redact, non_finite_as_text: true, ..json::Options::default() };
    json::write(value, &options).ok()
}

/// Names the kind of a value in parentheses, to stand in for the value.
fn description(value: &Value) -> String {
    format!("({})", value.kind_phrase())
}

/// Returns the numbers of hosts in a diff, and all that it has not compared.
pub fn summary(diff: &Diff, names: &[&str]) -> Vec<Field> {
    let mut fields = vec![
        ("hosts", number(diff.hosts)),
        ("changed", number(diff.changed)),
        ("unknown", strings(&diff.unknown)),
    ];
    fields.extend(omissions(diff));
    if diff.has_samples() {
        let possible = diff.possible.iter().map(|(key, samples)| {
            record([("key", Value::string(key)), ("hosts", hosts(samples, names))])
        });
        fields.extend([flag("samples"), ("possible", list(possible))]);
    }
    if diff.has_catalogs || diff.has_samples() {
        fields.push(("may_change", number(diff.may_change)));
    }
    fields
}

/// Returns `certain` for a group of resources, and `assumes` for one of typical hosts.
pub fn certainty(group: &diff::Group) -> Vec<Field> {
    let mut fields = Vec::new();
    if group.changes.iter().any(|change| change.edit.is_of_resource) {
        fields.push(("certain", Value::bool(group.is_certain())));
    }
    // All changes of a group have the same assumptions, so the first one stands for all.
    fields.extend(assumes(&group.changes[0].assumes));
    fields
}

/// Returns `depends_on` for the result of a sample that is in doubt.
pub fn depends_on(variables: &BTreeSet<String>) -> Option<Field> {
    unless_empty("depends_on", variables)
}

/// Returns the fields that say what a diff leaves out. Each is there only if it has something to say.
fn omissions(diff: &Diff) -> Vec<Field> {
    let mut fields = Vec::new();
    if !diff.gaps.is_empty() {
        let gaps = diff.gaps.iter().map(|(gap, items)| {
            record([("reason", Value::string(gap.name)), ("items", strings(items))])
        });
        fields.push(("not_compared", list(gaps)));
    }
    if !diff.remainders.is_empty() {
        fields.push(("remainders", list(diff.remainders.iter().map(remainder))));
    }
    let strays = diff.unread.strays.values().cloned().collect();
    fields.extend(unless_empty("unread", &(&diff.unread.by_hosts - &strays)));
    fields.extend(unless_empty("not_read", &diff.unread.by_strata));
    fields
}
