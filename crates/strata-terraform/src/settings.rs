//! Shows the blocks that tell Terraform what to do, such as `lifecycle`, as data. References stay text.

use strata_diagnostics::SourceFile;
use strata_eval::static_analysis as read;
use strata_syntax::schema;
use strata_value::{Key, Map, Value};

use crate::blocks::{Member, members};
use crate::located::origin;
use crate::variable::constant;

/// These have commands or credentials, and no evaluation says which parts are secrets.
const UNSHOWN: [&str; 3] = ["provisioner", "connection", "check"];

/// Adds a member to the value of the earlier ones with its name.
pub(crate) fn add(all: &mut Option<Value>, member: &Member<'_>, file: &SourceFile) {
    if UNSHOWN.contains(&&*member.name) {
        return;
    }
    let value = of_member(member, file);
    let place = all.as_ref().map_or(value.origin(), Value::origin);
    *all = Some(match (&*member.name, all.take()) {
        ("moved" | "import" | "removed", earlier) => {
            let mut blocks = earlier.as_ref().map_or_default(elements);
            blocks.extend(elements(&value));
            Value::tuple(blocks).at(place)
        }
        (_, Some(earlier)) => merged(&earlier, &value).at(place),
        (_, None) => value,
    });
}

/// In JSON, several blocks are an array.
fn elements(value: &Value) -> Vec<Value> {
    value.as_seq().map_or_else(|| vec![value.clone()], |all| all.to_vec())
}

fn merged(earlier: &Value, later: &Value) -> Value {
    match (earlier.as_map(), later.as_map()) {
        (Some(first), Some(second)) => {
            let entries = first.iter().chain(second).map(|it| (it.key, it.value.clone()));
            Value::object(entries.collect::<Map>())
        }
        _ => later.clone(),
    }
}

/// The parser's limit on nesting bounds the recursion.
fn of_member(member: &Member<'_>, file: &SourceFile) -> Value {
    if let Some(expression) = member.expression {
        return of_expression(expression, file);
    }
    let place = origin(file.span(member.range.clone()));
    let mut entries: Vec<(Key, Value)> = Vec::new();
    for inner in member.body.iter().flat_map(members) {
        if UNSHOWN.contains(&&*inner.name) {
            continue;
        }
        let name = Key::new(&inner.name);
        let value = of_member(&inner, file);
        match entries.iter_mut().find(|(it, _)| *it == name) {
            Some((_, first)) => *first = Value::tuple([elements(first), vec![value]].concat()),
            None => entries.push((name, value)),
        }
    }
    let mut value = Value::object(Map::from_iter(entries)).at(place);
    for label in member.labels.iter().rev() {
        value = Value::object(Map::from_iter([(Key::new(label), value)])).at(place);
    }
    value
}

fn of_expression(expression: schema::Expression<'_>, file: &SourceFile) -> Value {
    if let Ok(assigned) = constant(expression, file) {
        return assigned.value;
    }
    let text = |range| file.text().get(range).unwrap_or_default();
    let value = if let Ok(all) = read::list(expression) {
        Value::tuple(all.into_iter().map(|it| of_expression(it, file)).collect::<Vec<_>>())
    } else if let Ok(pairs) = read::map(expression) {
        let entry = |it: read::Pair<'_>| {
            (Key::new(text(it.key.range()).trim_matches('"')), of_expression(it.value, file))
        };
        Value::object(pairs.into_iter().map(entry).collect::<Map>())
    } else {
        Value::text(text(expression.range()))
    };
    value.at(origin(file.span(expression.range())))
}
