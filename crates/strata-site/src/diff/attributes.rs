//! Compares one attribute of a resource, such as the `mode` of a file, for the kinds that have catalogs.
//!
//! The edits show no secret, and have as little context as possible, so that many hosts can share them.

use strata_files::OldAndNew;
use strata_value::{Key, Map, Step, Value};

use super::change::edit_without_values;
use super::compare::compare;
use super::declared::Declared;
use super::subject::is_metaparameter;
use super::{Edit, Excerpt, Kind};
use crate::model::State;
use crate::model::marks::{hidden_if, redacted};

/// The functions that read the values of a kind's catalogs. Each kind has its own types and secrets.
#[derive(Clone, Copy)]
pub struct Forms {
    /// Whether any part of a value is a secret.
    pub has_secret: fn(&Value) -> bool,
    /// Turns a value without secrets into plain data, with only the types of JSON.
    pub plain: fn(&Value) -> Value,
}

/// Returns the edits between two values that differ, or may. An attribute that is not set is `None`.
pub fn edits(
    resource: &str,
    name: Key,
    values: OldAndNew<Option<&Value>>,
    forms: Forms,
) -> Vec<Edit> {
    let kind = match (values.old, values.new) {
        (None, _) => Kind::Added,
        (_, None) => Kind::Removed,
        _ => Kind::Changed,
    };
    let path = attribute_path(resource, name);
    let single_edit = |shown: OldAndNew<Option<Value>>| {
        let old = shown.old.map_or(State::Missing, State::Value);
        let new = shown.new.map_or(State::Missing, State::Value);
        vec![Edit { path: path.clone(), ..Edit::whole(resource, kind, old, new) }]
    };
    let has_secret = values.into_iter().flatten().any(forms.has_secret);
    let shown = if !has_secret {
        values.map(|value| value.map(forms.plain))
    } else if let Some(lists) = lists_with_same_secrets(values, forms) {
        lists.map(Some)
    } else {
        // Hide both sides. A value that becomes a secret, or stops being one, may be the same secret.
        return single_edit(values.map(|value| value.is_some().then(hidden_secret)));
    };
    let (Some(old), Some(new)) = (&shown.old, &shown.new) else { return single_edit(shown) };
    if old == new {
        // The values differ only in parts that Strata cannot compute, so there is nothing to show.
        return single_edit(OldAndNew { old: None, new: None });
    }
    if let (Some(old), Some(new)) = (old.as_str(), new.as_str())
        && (has_several_lines(old) || has_several_lines(new))
    {
        return vec![Edit { path, ..of_lines(resource, OldAndNew { old, new }) }];
    }
    // With each value in a map of its own, the paths of the edits start with the attribute.
    compare(resource, OldAndNew { old: &in_map(name, old), new: &in_map(name, new) })
}

fn in_map(name: Key, value: &Value) -> State {
    State::Value(Value::map(Map::from_iter([(name, value.clone())])))
}

pub fn attribute_path(resource: &str, name: Key) -> String {
    format!("{resource}.{}", Step::Key(name))
}

fn has_several_lines(text: &str) -> bool {
    text.trim_end().contains('\n')
}

/// Returns both lists with their secret members hidden, unless one of those members changes.
fn lists_with_same_secrets(
    values: OldAndNew<Option<&Value>>,
    forms: Forms,
) -> Option<OldAndNew<Value>> {
    let lists = OldAndNew { old: values.old?.as_seq()?, new: values.new?.as_seq()? };
    let old_secrets = lists.old.iter().filter(|member| (forms.has_secret)(member));
    let new_secrets = lists.new.iter().filter(|member| (forms.has_secret)(member));
    if !old_secrets.eq(new_secrets) {
        return None;
    }
    Some(lists.map(|list| {
        Value::list(list.iter().map(|member| shown_member(member, forms)).collect::<Vec<_>>())
    }))
}

fn shown_member(member: &Value, forms: Forms) -> Value {
    if (forms.has_secret)(member) { hidden_secret() } else { (forms.plain)(member) }
}

/// Returns the edit of a new resource. It leaves out metaparameters and nested values.
pub fn of_new(resource: &str, attributes: &Map, forms: Forms) -> Edit {
    let mut shown = Vec::new();
    for entry in attributes {
        if (forms.has_secret)(&entry.value) {
            shown.push((entry.key, hidden_secret()));
        } else if entry.value.depth() <= 1 && !entry.key.as_str().is_some_and(is_metaparameter) {
            shown.push((entry.key, (forms.plain)(&entry.value)));
        }
    }
    let declared = Declared::new(Map::from_iter(shown));
    Edit { declared, ..edit_without_values(resource, Kind::Added) }
}

/// Returns the edit between two texts without secrets, which it compares line by line.
pub fn of_lines(resource: &str, texts: OldAndNew<&str>) -> Edit {
    of_excerpt(resource, Excerpt::of_strings(texts))
}

/// Returns an edit whose values are only the lines that differ, so that hosts with different texts share it.
pub fn of_excerpt(resource: &str, excerpt: Excerpt) -> Edit {
    let whole = edit_without_values(resource, Kind::Changed);
    let mut edit = Edit { is_excerpt: true, excerpt, ..whole };
    edit.take_lines();
    edit
}

/// Returns the marked null that an edit shows instead of a secret.
pub fn hidden_secret() -> Value {
    redacted(&hidden_if(true, &Value::NULL))
}
