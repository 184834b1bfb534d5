//! Turns two values of an attribute into edits that hosts can share, and that show no secret.

use strata_puppet::catalog::{Content, forms};
use strata_value::{Key, Map, Step, Value};

use crate::model::State;
use crate::model::diff::compare::compare;
use crate::model::diff::declared::Declared;
use crate::model::diff::subject::is_metaparameter;
use crate::model::diff::{Edit, Excerpt, Kind};
use crate::model::marks::{hidden_if, redacted};
use crate::secrets::content;

/// Returns the edits between two values that differ, or may. An attribute that is not set is `None`.
pub(in crate::questions::diff) fn edits(
    resource: &str,
    name: Key,
    values: [Option<&Value>; 2],
) -> Vec<Edit> {
    let kind = match values {
        [None, _] => Kind::Added,
        [_, None] => Kind::Removed,
        _ => Kind::Changed,
    };
    let path = format!("{resource}.{}", Step::Key(name));
    let whole = |[old, new]: [Option<Value>; 2]| {
        let [old, new] = [old, new].map(|it| it.map_or(State::Missing, State::Value));
        vec![Edit { path: path.clone(), ..Edit::whole(resource, kind, old, new) }]
    };
    let plain = if !values.into_iter().flatten().any(forms::has_secret) {
        values.map(|it| it.map(forms::plain))
    } else if let Some(lists) = lists_with_same_secrets(values) {
        lists.map(Some)
    } else {
        // A value that becomes a secret, or stops being one, may be the same secret.
        return whole(values.map(|it| it.map(|_| secret())));
    };
    let [Some(old), Some(new)] = &plain else { return whole(plain) };
    if old == new {
        // Only opaque parts differ.
        return whole([None, None]);
    }
    if let (Some(old), Some(new)) = (old.as_str(), new.as_str())
        && [old, new].iter().any(|text| text.trim_end().contains('\n'))
    {
        let mut edit = Edit { path, ..of_lines(resource, [old, new]) };
        edit.excerpt.has_untraced_lines = true;
        return vec![edit];
    }
    let states =
        [old, new].map(|it| State::Value(Value::map(Map::from_iter([(name, it.clone())]))));
    compare(resource, states.each_ref())
}

/// If no member with a secret changes, returns both lists with only those hidden.
fn lists_with_same_secrets([old, new]: [Option<&Value>; 2]) -> Option<[Value; 2]> {
    let lists = [old?.as_seq()?, new?.as_seq()?];
    let [before, after] = lists.map(|list| list.iter().filter(|it| forms::has_secret(it)));
    let shown =
        |member: &Value| if forms::has_secret(member) { secret() } else { forms::plain(member) };
    before
        .eq(after)
        .then(|| lists.map(|list| Value::list(list.iter().map(shown).collect::<Vec<_>>())))
}

/// Returns the edit of a new resource.
pub(in crate::questions::diff) fn of_new(resource: &str, attributes: &Map) -> Edit {
    let mut shown = Vec::new();
    for entry in attributes {
        if forms::has_secret(&entry.value) {
            shown.push((entry.key, secret()));
        } else if entry.value.depth() <= 1 && !entry.key.as_str().is_some_and(is_metaparameter) {
            shown.push((entry.key, forms::plain(&entry.value)));
        }
    }
    Edit {
        declared: Declared::new(Map::from_iter(shown)),
        ..Edit::whole(resource, Kind::Added, State::Missing, State::Missing)
    }
}

/// Returns the edit of a file that a resource gets through `source`.
pub(super) fn of_file(resource: &str, contents: &[Option<Vec<u8>>; 2], is_hidden: bool) -> Edit {
    let texts =
        contents.each_ref().map(|it| std::str::from_utf8(it.as_deref().unwrap_or_default()).ok());
    let edit = match texts {
        [Some(old), Some(new)] if is_hidden || [old, new].into_iter().any(content::is_secret) => {
            let secret = State::Value(secret());
            Edit::whole(resource, Kind::Changed, secret.clone(), secret)
        }
        [Some(old), Some(new)] if old != new => of_lines(resource, [old, new]),
        _ => Edit::whole(resource, Kind::Changed, State::Missing, State::Missing),
    };
    Edit { path: format!("{resource}.source"), ..edit }
}

/// Returns the edit of two texts, unless they are equal. It is in doubt if opaque pieces decide that.
pub(super) fn of_contents(resource: &str, name: Key, contents: [&Content; 2]) -> Option<Edit> {
    let answer = contents[0].differs(contents[1]);
    if answer == Some(false) {
        return None;
    }
    let (excerpt, mut doubt) = Excerpt::between(contents);
    if answer.is_some() {
        doubt = None;
    } else if doubt.is_none() {
        doubt = contents[1].lines.iter().find_map(|it| it.doubt.clone());
    }
    let path = format!("{resource}.{}", Step::Key(name));
    Some(Edit { path, doubt, ..of_excerpt(resource, excerpt) })
}

fn of_lines(resource: &str, texts: [&str; 2]) -> Edit {
    of_excerpt(resource, Excerpt::of_strings(texts))
}

/// The values are only the lines that differ, so that hosts with different texts share the edit.
fn of_excerpt(resource: &str, excerpt: Excerpt) -> Edit {
    let whole = Edit::whole(resource, Kind::Changed, State::Missing, State::Missing);
    let mut edit = Edit { is_excerpt: true, excerpt, ..whole };
    edit.take_lines();
    edit
}

fn secret() -> Value {
    redacted(&hidden_if(true, &Value::NULL))
}
