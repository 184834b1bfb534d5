//! The types of values (HCL information model, "Types").

mod object;
mod of_value;
#[cfg(test)]
mod tests;

use std::sync::Arc;

pub use object::{Attribute, ObjectType};
pub(crate) use of_value::distinct_types;

/// The type of a value, or a type constraint.
///
/// Comparing, displaying and dropping a type is recursive. Code that builds types from input must
/// limit their depth to [`Value::MAX_DEPTH`](crate::Value::MAX_DEPTH).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Type {
    /// Any type, not known yet.
    Dynamic,
    /// `true` and `false`.
    Bool,
    /// Numbers of any size.
    Number,
    /// Unicode strings.
    String,
    /// An ordered sequence of values of one type.
    List(Arc<Type>),
    /// A collection of distinct values of one type.
    Set(Arc<Type>),
    /// A map from strings to values of one type.
    Map(Arc<Type>),
    /// A sequence of fixed length, each element with its own type.
    Tuple(Arc<[Type]>),
    /// Attributes, each with its own type.
    Object(Arc<ObjectType>),
    /// A dialect-specific type.
    Capsule(&'static str),
}

impl Type {
    /// The depth limit for inferred types. Deeper parts become [`Type::Dynamic`]. Converting a
    /// deeper value is an error.
    ///
    /// It exceeds [`Value::MAX_DEPTH`](crate::Value::MAX_DEPTH), so that parsed data keeps its
    /// exact type when wrapped in more collections.
    pub const MAX_DEPTH: u32 = 256;

    /// Creates a list type.
    pub fn list(element: impl Into<Arc<Self>>) -> Self {
        Self::List(element.into())
    }

    /// Creates a set type.
    pub fn set(element: impl Into<Arc<Self>>) -> Self {
        Self::Set(element.into())
    }

    /// Creates a map type.
    pub fn map(element: impl Into<Arc<Self>>) -> Self {
        Self::Map(element.into())
    }

    /// Creates a tuple type.
    pub fn tuple(elements: impl Into<Arc<[Self]>>) -> Self {
        Self::Tuple(elements.into())
    }

    /// Creates an object type whose attributes are all required.
    pub fn object<K: Into<crate::Key>>(attributes: impl IntoIterator<Item = (K, Self)>) -> Self {
        let required = |(name, ty): (K, Self)| (name.into(), Attribute { ty, optional: false });
        Self::Object(Arc::new(ObjectType::new(attributes.into_iter().map(required))))
    }

    /// Whether this is `bool`, `number` or `string`.
    pub const fn is_primitive(&self) -> bool {
        matches!(self, Self::Bool | Self::Number | Self::String)
    }

    /// Returns the element type of a list, set or map.
    pub const fn element(&self) -> Option<&Arc<Self>> {
        match self {
            Self::List(element) | Self::Set(element) | Self::Map(element) => Some(element),
            _ => None,
        }
    }

    /// Whether the type is dynamic or has a dynamic part.
    ///
    /// Object types cache the answer, so only the collections and tuples around them are traversed.
    pub fn has_dynamic(&self) -> bool {
        match self {
            Self::Dynamic => true,
            Self::Bool | Self::Number | Self::String | Self::Capsule(_) => false,
            Self::List(element) | Self::Set(element) | Self::Map(element) => element.has_dynamic(),
            Self::Tuple(elements) => elements.iter().any(Self::has_dynamic),
            Self::Object(object) => object.has_dynamic(),
        }
    }

    /// Whether any part has optional attributes. Cached like [`Type::has_dynamic`].
    pub fn has_optional(&self) -> bool {
        match self {
            Self::Dynamic | Self::Bool | Self::Number | Self::String | Self::Capsule(_) => false,
            Self::List(element) | Self::Set(element) | Self::Map(element) => element.has_optional(),
            Self::Tuple(elements) => elements.iter().any(Self::has_optional),
            Self::Object(object) => object.has_optional(),
        }
    }

    /// Returns the nesting depth, which is 0 for a primitive. Cached like [`Type::has_dynamic`].
    pub fn depth(&self) -> u32 {
        match self {
            Self::Dynamic | Self::Bool | Self::Number | Self::String | Self::Capsule(_) => 0,
            Self::List(element) | Self::Set(element) | Self::Map(element) => 1 + element.depth(),
            Self::Tuple(elements) => 1 + elements.iter().map(Self::depth).max().unwrap_or(0),
            Self::Object(object) => 1 + object.depth(),
        }
    }

    /// Makes every attribute required at every depth, sharing unchanged parts. The types of values
    /// always have this form.
    #[must_use]
    pub fn without_optional(&self) -> Self {
        if !self.has_optional() {
            return self.clone();
        }
        match self {
            Self::List(element) => Self::list(element.without_optional()),
            Self::Set(element) => Self::set(element.without_optional()),
            Self::Map(element) => Self::map(element.without_optional()),
            Self::Tuple(elements) => {
                Self::Tuple(elements.iter().map(Self::without_optional).collect())
            }
            Self::Object(object) => {
                Self::object(object.iter().map(|(name, a)| (name, a.ty.without_optional())))
            }
            _ => self.clone(),
        }
    }

    /// Whether this type equals `constraint`, ignoring the constraint's dynamic parts (go-cty:
    /// `TestConformance`).
    pub fn conforms_to(&self, constraint: &Self) -> bool {
        match (self, constraint) {
            (_, Self::Dynamic) => true,
            (Self::List(own), Self::List(wanted))
            | (Self::Set(own), Self::Set(wanted))
            | (Self::Map(own), Self::Map(wanted)) => own.conforms_to(wanted),
            (Self::Tuple(own), Self::Tuple(wanted)) => {
                own.len() == wanted.len()
                    && own.iter().zip(&**wanted).all(|(o, w)| o.conforms_to(w))
            }
            (Self::Object(own), Self::Object(wanted)) => {
                let mut pairs = own.iter().zip(wanted.iter());
                own.len() == wanted.len()
                    && pairs.all(|((a, own), (b, wanted))| a == b && own.ty.conforms_to(&wanted.ty))
            }
            _ => self == constraint,
        }
    }

    /// Returns a short name for messages: `string`, `list of number`, `object`.
    ///
    /// Object attributes and tuple elements are omitted (go-cty: `FriendlyName`).
    pub fn friendly_name(&self) -> String {
        self.name(Usage::Type)
    }

    /// Returns a short name for the type as a constraint (go-cty: `FriendlyNameForConstraint`).
    ///
    /// A dynamic type is `any type`, or `any single type` inside a collection.
    pub fn constraint_name(&self) -> String {
        self.name(Usage::Constraint)
    }

    fn name(&self, usage: Usage) -> String {
        match self {
            Self::Dynamic if usage == Usage::Constraint => "any type".to_owned(),
            Self::Dynamic => "dynamic".to_owned(),
            Self::Bool => "bool".to_owned(),
            Self::Number => "number".to_owned(),
            Self::String => "string".to_owned(),
            Self::List(element) => format!("list of {}", element.element_name(usage)),
            Self::Set(element) => format!("set of {}", element.element_name(usage)),
            Self::Map(element) => format!("map of {}", element.element_name(usage)),
            Self::Tuple(_) => "tuple".to_owned(),
            Self::Object(_) => "object".to_owned(),
            Self::Capsule(name) => (*name).to_owned(),
        }
    }

    fn element_name(&self, usage: Usage) -> String {
        match (self, usage) {
            (Self::Dynamic, Usage::Constraint) => "any single type".to_owned(),
            _ => self.name(usage),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Usage {
    Type,
    Constraint,
}
