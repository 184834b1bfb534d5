//! The phrases of a mismatch. They may quote the type, but never the value.

use std::fmt::Debug;

use super::branches::Branch;
use super::view::{View, type_name};
use super::{Aliases, Range, Type};

/// Longer types and lists are abbreviated, in bytes.
const MAX_SHOWN: usize = 120;

/// The type as written, followed by its alternatives if an alias or an abbreviation hides them.
pub(super) fn expected(ty: &Type, aliases: Option<&Aliases>) -> String {
    let written = brief(ty, MAX_SHOWN);
    let all: Vec<_> = Branch::new(ty).alternatives(aliases, false).collect();
    let is_short = all.iter().map(|branch| branch.ty.to_string().len()).sum::<usize>() <= MAX_SHOWN;
    let limit = if is_short { MAX_SHOWN } else { MAX_SHOWN / 3 };
    let mut meanings: Vec<String> = all.iter().map(|branch| brief(branch.ty, limit)).collect();
    meanings.dedup();
    let is_alias =
        Branch::new(ty).alternatives(None, false).any(|b| matches!(b.ty, Type::Unknown(_)));
    let is_cut = ty.to_string().len() > MAX_SHOWN && meanings != [written.as_str()];
    if is_alias && aliases.is_some() || is_cut {
        return format!("{written} ({})", listed(meanings, " or "));
    }
    written
}

fn brief(ty: &Type, limit: usize) -> String {
    let text = ty.to_string();
    match (ty, text.split_once('[')) {
        (Type::Enum { values, .. }, _) if text.len() > MAX_SHOWN => {
            format!("Enum[{}]", listed(values.iter().map(|v| Type::Literal(v.clone())), ", "))
        }
        (Type::Enum { .. }, _) => text,
        (_, Some((name, _))) if text.len() > limit => format!("{name}[…]"),
        _ => text,
    }
}

fn listed(items: impl IntoIterator<Item: ToString>, separator: &str) -> String {
    let mut items = items.into_iter();
    let mut text = items.next().map(|first| first.to_string()).unwrap_or_default();
    while let Some(item) = items.next() {
        text.push_str(separator);
        if text.len() > 2 * MAX_SHOWN {
            return format!("{text}… {} more", items.count() + 1);
        }
        text.push_str(&item.to_string());
    }
    text
}

/// Says how a value misses the alternatives of its own kind, or names its kind if there are none.
pub(super) fn found(near: &[Branch<'_>], value: &View<'_>) -> String {
    let name = type_name(value);
    let detail = match (near, value) {
        ([], _) => return name.to_owned(),
        (_, View::Text("")) => Some("that is empty".to_owned()),
        ([only], _) => detail(only.ty, value),
        _ => Some("that fits none of these".to_owned()),
    };
    let article = if name.starts_with(['A', 'I']) { "an" } else { "a" };
    format!("{article} {name} {}", detail.as_deref().unwrap_or("that does not match"))
}

fn detail(ty: &Type, value: &View<'_>) -> Option<String> {
    match (ty, value) {
        (Type::Integer(range), View::Int(n)) => beyond(*range, *n, ["below", "above"]),
        (Type::Float(range), View::Float(n)) => beyond(*range, *n, ["below", "above"]),
        (Type::String(size), View::Text(text)) => {
            let len = i64::try_from(text.chars().count()).ok()?;
            beyond(*size, len, ["with a length below", "with a length above"])
        }
        (Type::Enum { .. }, _) => Some("that is none of these".to_owned()),
        _ => None,
    }
}

fn beyond<T: PartialOrd + Copy + Debug>(range: Range<T>, n: T, words: [&str; 2]) -> Option<String> {
    match (range.min, range.max) {
        (Some(min), _) if n < min => Some(format!("{} {min:?}", words[0])),
        (_, Some(max)) if n > max => Some(format!("{} {max:?}", words[1])),
        _ => None,
    }
}

/// The expected and the actual size.
pub(super) fn size(ty: &Type, size: Range<i64>, found: usize) -> (String, String) {
    let words = match (size.min, size.max) {
        (min, Some(max)) if min.unwrap_or(0) == max => format!("of {max}"),
        (Some(min), Some(max)) => format!("of {min} to {max}"),
        (None, Some(max)) => format!("of at most {max}"),
        (min, None) => format!("of at least {}", min.unwrap_or(0)),
    };
    (format!("{} with a size {words}", brief(ty, MAX_SHOWN)), format!("a size of {found}"))
}

/// The keys that a `Struct` allows.
pub(super) fn keys(ty: &Type) -> String {
    match ty {
        Type::Struct(fields) if !fields.is_empty() => {
            format!("one of the keys {}", listed(fields.iter().map(|field| &field.name), ", "))
        }
        _ => "no keys".to_owned(),
    }
}
