//! Help for common errors in data and in type names.

use strata_diagnostics::did_you_mean;
use strata_value::{Marks, Value};

use super::branches::Branch;
use super::check::{Checker, Grade};
use super::names::nearest;
use super::view::{View, view};
use super::{Type, UNKNOWN};

/// Suggests a change to a rejected value, after checking that the type could take the result.
pub(super) fn fix<'t>(
    checker: &mut Checker<'t>,
    branch: Branch<'t>,
    value: &Value,
    is_secret: bool,
) -> Option<String> {
    let aliases = checker.aliases;
    let mut fits = |value: Value| checker.fit(branch, &value, 0).grade < Grade::Incomplete;
    let is_plain = value.marks().is_empty() && !is_secret;
    let is_unknown = value.marks().contains(UNKNOWN);
    let hint = match view(value) {
        View::Undef => "an empty value or `~` is undef; set a value or remove it",
        View::Sensitive(_) if fits(value.reveal(Marks::SENSITIVE)) => {
            "remove `convert_to: Sensitive` from `lookup_options`, or allow Sensitive in the type"
        }
        View::Text(text) if is_plain && unquoted(text).is_some_and(&mut fits) => {
            "remove the quotes"
        }
        View::Text(text) if is_plain && fits(Value::string(text.trim())) => {
            "remove the spaces or line breaks around the string"
        }
        View::Int(n) if unquoted(&format!("{n}.0")).is_some_and(&mut fits) => {
            "add `.0` to make it a Float"
        }
        seen if spellings(&seen).into_iter().map(Value::string).any(&mut fits) => {
            "put it in quotes to make it a string"
        }
        View::Array(list) if list.len() == 1 && fits(list[0].clone()) => {
            "write the element by itself, without the list"
        }
        _ if !is_secret && needs_sensitive(branch.alternatives(aliases, false), value) => {
            "set `convert_to: Sensitive` in `lookup_options`; it converts the whole value of a key"
        }
        View::Text(text) if is_unknown && text.contains("%{") => {
            if fits(Value::list(vec![value.clone()])) {
                "a `%{…}` token always gives a string; put it in a list, or use `%{alias('key')}`"
            } else {
                "a `%{…}` token always gives a string; use `%{alias('key')}`, or `convert_to` in `lookup_options`"
            }
        }
        _ if fits(Value::list(vec![value.clone()])) => "make it a list, as in `[…]`",
        View::Text(_) if is_unknown => {
            "an encrypted value is always a string; use `convert_to` in `lookup_options`"
        }
        View::Text(text) if is_plain => {
            return close_value(branch.alternatives(aliases, false), text);
        }
        _ => return None,
    };
    Some(hint.to_owned())
}

/// Whether the value lacks a Sensitive that the type offers no way around.
fn needs_sensitive<'t>(all: impl Iterator<Item = Branch<'t>>, value: &Value) -> bool {
    let mut all = all.filter(|branch| !matches!(branch.ty, Type::Undef | Type::Foreign(_)));
    let is_sensitive = |branch: Branch<'t>| matches!(branch.ty, Type::Sensitive(_));
    !value.marks().contains(Marks::SENSITIVE)
        && all.next().is_some_and(is_sensitive)
        && all.all(is_sensitive)
}

fn close_value<'t>(all: impl Iterator<Item = Branch<'t>>, text: &str) -> Option<String> {
    let values = all.flat_map(|branch| match branch.ty {
        Type::Enum { values, .. } => values.as_slice(),
        _ => &[],
    });
    let close = did_you_mean(text, values.map(arcstr::ArcStr::as_str))?;
    Some(format!("did you mean `{close}`?"))
}

/// The number or boolean that YAML reads without quotes.
fn unquoted(text: &str) -> Option<Value> {
    match text.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" => Some(Value::bool(true)),
        "false" | "no" | "off" => Some(Value::bool(false)),
        _ if text.contains('.') => text.parse().ok().map(Value::float),
        // A leading zero would make it octal.
        _ => text.parse().ok().filter(|n: &i64| n.to_string() == text).map(Value::int),
    }
}

/// The ways in which a YAML file may have spelled a number or boolean.
fn spellings(value: &View<'_>) -> Vec<String> {
    let words = |all: &str| all.split(' ').map(str::to_owned).collect();
    match value {
        View::Bool(true) => words("true True yes Yes YES on On ON"),
        View::Bool(false) => words("false False no No NO off Off OFF"),
        View::Int(n) => vec![n.to_string(), format!("0{n:03o}")],
        View::BigInt(n) => vec![n.to_string()],
        View::Float(n) => vec![format!("{n:?}")],
        _ => vec![],
    }
}

/// Returns help if the type contains an unknown or non-data type.
pub(super) fn unusable_type(ty: &Type) -> Option<String> {
    ty.descendants().find_map(|ty| match ty {
        Type::Unknown(name) => Some(match nearest(name) {
            Some(near) => format!("`{name}` is not a known type; did you mean `{near}`?"),
            None => format!("`{name}` is not a known data type"),
        }),
        Type::Foreign(name) => Some(format!("data cannot have the type `{name}`")),
        _ => None,
    })
}
