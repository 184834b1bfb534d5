//! Static lists and maps (Go: `hcl.ExprList`, `hcl.ExprMap`).

use std::borrow::Cow;
use std::ops::Range;

use strata_syntax::json::{Property, ValueKind};
use strata_syntax::{ast, schema::Expression};

use super::traversal::{JsonString, of_text, single_name};
use super::{NotStatic, Wanted, start_range};

/// An entry in a static map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pair<'t> {
    /// The unevaluated key.
    pub key: MapKey<'t>,
    /// The unevaluated value.
    pub value: Expression<'t>,
}

/// The key of a [`Pair`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MapKey<'t> {
    /// An expression. A bare name is a literal string.
    Native(ast::ObjectItem<'t>),
    /// A property name, which is a template.
    Json(Property<'t>),
}

/// Returns the elements of a `[…]` literal or JSON array.
pub fn list(expression: Expression<'_>) -> Result<Vec<Expression<'_>>, NotStatic> {
    match expression {
        Expression::Native(ast::Expression::Tuple(tuple)) => {
            Ok(tuple.elements().map(Expression::Native).collect())
        }
        Expression::Json(value) if value.kind() == ValueKind::Array => {
            Ok(value.elements().map(Expression::Json).collect())
        }
        _ => Err(NotStatic { wanted: Wanted::List, range: start_range(expression) }),
    }
}

/// Returns the entries of a `{…}` literal or JSON object. Keys may repeat.
pub fn map(expression: Expression<'_>) -> Result<Vec<Pair<'_>>, NotStatic> {
    match expression {
        Expression::Native(ast::Expression::Object(object)) => {
            Ok(object.items().filter_map(native_pair).collect())
        }
        Expression::Json(value) if value.kind() == ValueKind::Object => {
            Ok(value.properties().map(json_pair).collect())
        }
        _ => Err(NotStatic { wanted: Wanted::Map, range: start_range(expression) }),
    }
}

/// Returns `None` if a syntax error left the item incomplete.
fn native_pair(item: ast::ObjectItem<'_>) -> Option<Pair<'_>> {
    item.key()?;
    Some(Pair { key: MapKey::Native(item), value: Expression::Native(item.value()?) })
}

fn json_pair(property: Property<'_>) -> Pair<'_> {
    Pair { key: MapKey::Json(property), value: Expression::Json(property.value()) }
}

impl<'t> MapKey<'t> {
    /// Returns the key's byte range, including its quotes in JSON.
    pub fn range(self) -> Range<usize> {
        match self {
            Self::Native(item) => item.key().map_or_else(|| item.range(), ast::Expression::range),
            Self::Json(property) => property.name_range(),
        }
    }

    /// Returns the key if it is a single identifier.
    pub fn keyword(self) -> Option<String> {
        match self {
            Self::Native(item) => item.key_name().map(str::to_owned),
            Self::Json(property) => single_name(&of_text(&JsonString::of_name(property))?),
        }
    }

    /// Returns the key if it is a bare name or a literal string. A JSON property name is returned
    /// verbatim.
    pub fn text(self) -> Option<Cow<'t, str>> {
        match self {
            Self::Native(item) => match item.key()? {
                ast::Expression::Template(template) => template.literal(),
                _ => item.key_name().map(Cow::Borrowed),
            },
            Self::Json(property) => Some(property.name()),
        }
    }
}
