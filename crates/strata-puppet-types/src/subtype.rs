//! Compares types, for `Integer[1, 2] < Numeric`.

use super::{Range, Type};

impl Type {
    /// Whether each instance of `other` is one of this type. It is `None` for the pairs that Strata does not compare.
    pub fn includes(&self, other: &Self) -> Option<bool> {
        match (self, other) {
            _ if self == other => Some(true),
            (Self::Any, _) | (Self::Optional(_), Self::Undef) => Some(true),
            (_, Self::Variant(types)) if !types.is_empty() => {
                all(types.iter().map(|ty| self.includes(ty)))
            }
            (_, Self::Optional(Some(ty))) => all([self.includes(&Self::Undef), self.includes(ty)]),
            (Self::Optional(Some(ty)), _) => ty.includes(other),
            // Several alternatives may cover a type together.
            (Self::Variant(types), _) => {
                types.iter().any(|ty| ty.includes(other) == Some(true)).then_some(true)
            }
            (Self::Integer(own), Self::Integer(of_other))
            | (Self::String(own), Self::String(of_other)) => Some(covers(*own, *of_other)),
            (Self::Float(own), Self::Float(of_other)) => Some(covers(*own, *of_other)),
            (Self::Array(own, size), Self::Array(ty, other_size)) if other_size.max != Some(0) => {
                all([Some(covers(*size, *other_size)), own.includes(ty)])
            }
            _ => includes_family(self, other),
        }
    }
}

/// Decides by the kinds of value that two types have, if their content cannot matter.
fn includes_family(own: &Type, other: &Type) -> Option<bool> {
    let own_kinds = kinds(own)?;
    let other_kinds = kinds(other)?;
    if !other_kinds.iter().all(|kind| own_kinds.contains(kind)) {
        return Some(false);
    }
    let is_unrestricted = match own {
        Type::Numeric | Type::Scalar | Type::ScalarData | Type::Boolean(None) => true,
        Type::Data => !other_kinds.contains(&"array") && !other_kinds.contains(&"hash"),
        Type::String(size) | Type::Collection(size) => size.is_open(),
        Type::Array(ty, size) => **ty == Type::Any && size.is_open(),
        Type::Hash(key, value, size) => {
            [key, value].iter().all(|ty| ***ty == Type::Any) && size.is_open()
        }
        _ => false,
    };
    is_unrestricted.then_some(true)
}

fn kinds(ty: &Type) -> Option<&'static [&'static str]> {
    Some(match ty {
        Type::Undef => &["undef"],
        Type::Boolean(_) => &["boolean"],
        Type::Integer(_) => &["integer"],
        Type::Float(_) => &["float"],
        Type::Numeric => &["integer", "float"],
        Type::String(_) | Type::Enum { .. } | Type::Pattern(_) | Type::Literal(_) => &["string"],
        Type::Array(..) | Type::Tuple(..) => &["array"],
        Type::Hash(..) | Type::Struct(_) => &["hash"],
        Type::Collection(_) => &["array", "hash"],
        Type::ScalarData => &["boolean", "integer", "float", "string"],
        Type::Scalar => &["boolean", "integer", "float", "string", "other"],
        Type::Data => &["undef", "boolean", "integer", "float", "string", "array", "hash"],
        Type::Any => &["any"],
        _ => return None,
    })
}

fn covers<T: PartialOrd + Copy>(outer: Range<T>, inner: Range<T>) -> bool {
    let has_min = outer.min.is_none_or(|min| inner.min.is_some_and(|own| min <= own));
    has_min && outer.max.is_none_or(|max| inner.max.is_some_and(|own| own <= max))
}

fn all(answers: impl IntoIterator<Item = Option<bool>>) -> Option<bool> {
    let mut result = Some(true);
    for answer in answers {
        match answer {
            Some(false) => return Some(false),
            Some(true) => {}
            None => result = None,
        }
    }
    result
}
