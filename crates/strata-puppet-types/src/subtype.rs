//! Compares types, for `Integer[1, 2] < Numeric`.
//!
//! Puppet compares types by their form and not by their instances. For example,
//! `Variant[Integer[1, 1], Integer[2, 2]]` does not include `Integer[1, 2]`.

use strata_value::Value;

use super::logic::{all, any};
use super::{Aliases, Field, Range, Type, parse};

impl Type {
    /// Whether each instance of `other` is one of this type. It is `None` for the pairs that Strata does not compare.
    pub fn includes(&self, other: &Self) -> Option<bool> {
        match (self, other) {
            // In Puppet, `NotUndef[Data]` does not even include itself.
            (Self::NotUndef(Some(ty)), _) if self == other && ty.accepts(&Value::NULL) => None,
            _ if self == other => Some(true),
            (Self::Any, _) | (Self::Optional(_), Self::Undef) | (Self::RichData, Self::Data) => {
                Some(true)
            }
            _ if !self.is_comparable() || !other.is_comparable() => None,
            (_, Self::Variant(types)) => all(types.iter().map(|ty| self.includes(ty))),
            (_, Self::Optional(Some(ty))) => all([self.includes(&Self::Undef), self.includes(ty)]),
            (_, Self::NotUndef(Some(ty))) if !ty.includes(&Self::Undef)? => self.includes(ty),
            // These two contain themselves, so only a refusal of their scalars is certain.
            (_, Self::Data | Self::RichData) => {
                all([self.includes(&Self::Undef), self.includes(&Self::ScalarData), None])
            }
            (Self::Optional(Some(ty)), _) => ty.includes(other),
            (Self::Variant(types), _) => any(types.iter().map(|ty| ty.includes(other))),
            (Self::NotUndef(ty), _) => {
                let lacks_undef = other.includes(&Self::Undef).map(|it| !it);
                all([lacks_undef, ty.as_deref().unwrap_or(&Self::Any).includes(other)])
            }
            (Self::Data | Self::RichData, _) => data_includes(self, other),
            (Self::Foreign(_), Self::Foreign(text)) if text == "Type" => None,
            (Self::Foreign(_), Self::Foreign(_)) => self.described()?.includes(&other.described()?),
            (Self::Struct(own), Self::Struct(fields)) => includes_fields(own, fields),
            (Self::Struct(_), Self::Hash(_, _, size)) if size.max.is_some() => None,
            (Self::Sensitive(None), Self::Sensitive(_)) => Some(true),
            (Self::Sensitive(own), Self::Sensitive(ty)) => own.as_ref()?.includes(ty.as_ref()?),
            _ => match (self.size(), other.size()) {
                (Some(own), Some(size)) => {
                    all([Some(covers(own, size)), includes_elements(self, other)])
                }
                _ => includes_scalar(self, other),
            },
        }
    }

    /// Like [`Self::includes`], where each `String` in `other` stands for one string that is not known.
    pub fn includes_inferred(&self, other: &Self) -> Option<bool> {
        let reads_strings = self.descendants().any(|ty| match ty {
            Self::String(size) => !size.is_open(),
            Self::Literal(_) | Self::Enum { .. } | Self::Pattern(_) => true,
            _ => false,
        });
        self.includes(other).filter(|answer| *answer || !reads_strings)
    }

    /// Makes `Type[T]` from the text of `T`.
    pub(super) fn describing(text: &str) -> Self {
        Self::Foreign(format!("Type[{text}]").into())
    }

    /// Returns the `T` of `Type[T]`.
    pub(super) fn described(&self) -> Option<Self> {
        match self {
            Self::Foreign(text) if text == "Type" => Some(Self::Any),
            Self::Foreign(text) => parse(text.strip_circumfix("Type[", ']')?).ok(),
            _ => None,
        }
    }

    /// Puppet has special rules for several types without parameters.
    fn is_comparable(&self) -> bool {
        match self {
            Self::Unknown(_) | Self::Init(..) | Self::Iterable(_) | Self::Optional(None) => false,
            Self::Foreign(text) => text == "Type" || text.starts_with("Type["),
            Self::Variant(types) | Self::Tuple(types, _) => !types.is_empty(),
            Self::Enum { values, .. } => !values.is_empty(),
            _ => true,
        }
    }

    /// Returns the sizes that a type of collections allows.
    fn size(&self) -> Option<Range<i64>> {
        match self {
            Self::Collection(size)
            | Self::Array(_, size)
            | Self::Hash(_, _, size)
            | Self::Tuple(_, Some(size)) => Some(*size),
            Self::Tuple(types, None) => Some(Range::of_len(types.len())),
            Self::Struct(fields) => Some(Range::of_len(fields.len())),
            _ => None,
        }
    }
}

/// `data` is `Data` or `RichData`.
fn data_includes(data: &Type, other: &Type) -> Option<bool> {
    let is_rich = *data == Type::RichData;
    match other {
        Type::Array(..) | Type::Tuple(..) => {
            Type::Array(data.clone().into(), Range::ALL).includes(other)
        }
        Type::Hash(..) | Type::Struct(_) => {
            let key = super::build::plain(if is_rich { "RichDataKey" } else { "String" });
            Type::Hash(key.into(), data.clone().into(), Range::ALL).includes(other)
        }
        Type::Undef => Some(true),
        Type::Any | Type::NotUndef(_) | Type::Collection(_) => Some(false),
        _ if is_rich => Some(true),
        _ => Type::ScalarData.includes(other),
    }
}

/// Compares two types of collections, apart from their sizes.
fn includes_elements(own: &Type, other: &Type) -> Option<bool> {
    match (own, other) {
        (Type::Collection(_), _)
        | (Type::Array(..) | Type::Tuple(..), Type::Array(_, Range { max: Some(0), .. }))
        | (Type::Hash(..), Type::Hash(_, _, Range { max: Some(0), .. })) => Some(true),
        (Type::Array(own, _), Type::Array(ty, _)) => own.includes(ty),
        (Type::Array(own, _), Type::Tuple(types, _)) => {
            all(types.iter().map(|ty| own.includes(ty)))
        }
        (Type::Tuple(own, _), Type::Tuple(types, _)) => {
            let repeated = own.iter().chain(std::iter::repeat(own.last()?));
            all(repeated.zip(types).map(|(own, ty)| own.includes(ty)))
        }
        (Type::Tuple(own, None), Type::Array(ty, _)) => all(own.iter().map(|own| own.includes(ty))),
        (Type::Tuple(..), Type::Array(..)) => None,
        (Type::Hash(own_key, own, _), Type::Hash(key, ty, _)) => {
            all([own_key.includes(key), own.includes(ty)])
        }
        (Type::Hash(key, own, _), Type::Struct(fields)) => {
            all(fields.iter().flat_map(|it| [takes_string(key, &it.name), own.includes(&it.ty)]))
        }
        _ => Some(false),
    }
}

fn includes_fields(own: &[Field], fields: &[Field]) -> Option<bool> {
    if !fields.iter().all(|field| own.iter().any(|it| it.name == field.name)) {
        return Some(false);
    }
    all(own.iter().map(|own| match fields.iter().find(|it| it.name == own.name) {
        Some(field) if field.optional && !own.optional => Some(false),
        Some(field) => own.ty.includes(&field.ty),
        None => Some(own.optional),
    }))
}

/// The two types differ, and `own` has no alternatives.
fn includes_scalar(own: &Type, other: &Type) -> Option<bool> {
    use Type::{
        Boolean, Enum, Float, Integer, Literal, Numeric, Pattern, Regexp, Scalar, ScalarData,
        SemVer, SemVerRange, String, Timespan, Timestamp,
    };
    let is_string = matches!(other, String(_) | Literal(_) | Enum { .. } | Pattern(_));
    let is_data =
        is_string || matches!(other, Integer(_) | Float(_) | Numeric | Boolean(_) | ScalarData);
    Some(match (own, other) {
        (Scalar, Regexp(_) | SemVer(_) | SemVerRange | Timespan(_) | Timestamp(_))
        | (Numeric, Integer(_) | Float(_))
        | (Boolean(None), Boolean(_))
        | (Regexp(None), Regexp(_)) => true,
        (Scalar | ScalarData, _) => is_data,
        (Integer(own), Integer(range)) | (String(own), String(range)) => covers(*own, *range),
        (Float(own), Float(range)) => covers(*own, *range),
        (Timespan(own), Timespan(range)) | (Timestamp(own), Timestamp(range)) => {
            covers(*own, *range)
        }
        (String(size), _) if size.is_open() => is_string,
        (Pattern(patterns), _) if patterns.is_empty() => is_string,
        (Enum { ignore_case: false, .. }, Enum { ignore_case: true, .. }) => false,
        (String(_) | Enum { .. } | Pattern(_), Literal(text)) => takes_string(own, text)?,
        (String(_) | Enum { .. } | Pattern(_), Enum { values, .. }) => {
            all(values.iter().map(|text| takes_string(own, text)))?
        }
        (Literal(_), Enum { values, .. }) if values.len() == 1 => return None,
        (Pattern(_), Pattern(_)) | (SemVer(_), SemVer(_)) => return None,
        _ => false,
    })
}

fn takes_string(ty: &Type, text: &str) -> Option<bool> {
    ty.test(&Value::string(text), &Aliases::default())
}

fn covers<T: PartialOrd + Copy>(outer: Range<T>, inner: Range<T>) -> bool {
    let has_min = outer.min.is_none_or(|min| inner.min.is_some_and(|own| min <= own));
    has_min && outer.max.is_none_or(|max| inner.max.is_some_and(|own| own <= max))
}
