//! The phrases of a mismatch. They may quote the type, but never the value.

use std::fmt::Debug;

use super::branches::Branch;
use super::view::{View, type_name};
use super::{Aliases, Range, Type};

/// The length of a type that is easy to read, in bytes. Twice as much is always abbreviated.
const MAX_SHOWN: usize = 120;

/// The type as written, followed by its alternatives if an alias or an abbreviation hides them.
pub(super) fn expected(ty: &Type, aliases: Option<&Aliases>) -> String {
    let written = brief(ty, 2 * MAX_SHOWN);
    let own = alternatives(ty, None);
    let mut meanings = alternatives(ty, aliases);
    if meanings == [ty] || meanings == own && length(&[ty]) <= 2 * MAX_SHOWN {
        return written;
    }
    if meanings.len() > 1 && length(&meanings) > MAX_SHOWN {
        // The names of the inner aliases say more than their abbreviated definitions.
        let defined = own.into_iter().map(|ty| match (ty, aliases) {
            (Type::Unknown(name), Some(aliases)) => aliases.resolve(name).unwrap_or(ty),
            _ => ty,
        });
        meanings = defined.flat_map(|ty| alternatives(ty, None)).collect();
    }
    let limit = 2 * MAX_SHOWN / meanings.len().max(1);
    format!("{written} ({})", either(meanings.iter().map(|ty| brief(ty, limit)), " or "))
}

/// Joins alternatives, without repeating neighbors.
pub(super) fn either(texts: impl Iterator<Item = String>, separator: &str) -> String {
    let mut texts: Vec<String> = texts.collect();
    texts.dedup();
    listed(texts, separator)
}

fn alternatives<'t>(ty: &'t Type, aliases: Option<&'t Aliases>) -> Vec<&'t Type> {
    Branch::new(ty).alternatives(aliases, false).map(|branch| branch.ty).collect()
}

fn length(types: &[&Type]) -> usize {
    types.iter().map(|ty| ty.to_string().len()).sum()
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
    let mut text = items.next().map_or_default(|first| first.to_string());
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
