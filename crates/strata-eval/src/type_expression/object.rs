//! Object types.

use std::borrow::Cow;
use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_syntax::ast::{Call, Expression};
use strata_value::{Attribute, Key, ObjectType, Type, Value, convert};
use unicode_normalization::{UnicodeNormalization, is_nfc};

use super::Defaults;
use super::message::ErrorKind;
use super::read::{Locate, Mode, Reader, TypeExpression, arguments_range};
use crate::message::relocate;
use crate::{Program, Scope};

impl Reader<'_> {
    pub(super) fn object(
        &mut self,
        argument: Expression<'_>,
    ) -> Result<TypeExpression, (ErrorKind, Range<usize>)> {
        let Expression::Object(object) = argument else {
            return Err((ErrorKind::NoAttributeTypes, argument.range()));
        };
        let mut attributes: Vec<(Key, Attribute)> = Vec::new();
        let mut values: Vec<(Key, Value)> = Vec::new();
        let mut children: Vec<(Key, Defaults)> = Vec::new();
        let mut places: HashMap<Key, Range<usize>> = HashMap::new();
        for item in object.items() {
            let (Some(key), Some(value)) = (item.key(), item.value()) else { continue };
            let Some(name) = item.key_name() else {
                self.report(ErrorKind::InvalidName, key.range());
                continue;
            };
            let name = Key::new(&normalize(name));
            if let Some(first) = places.get(&name) {
                let first = (self.locate)(first.clone());
                self.report(ErrorKind::Duplicate(name, first), key.range());
                continue;
            }
            let Some(attribute) = self.attribute(value) else { continue };
            places.insert(name, key.range());
            values.extend(attribute.default.map(|default| (name, default)));
            children.extend(attribute.inner.defaults.map(|defaults| (name, defaults)));
            let (ty, optional) = (attribute.inner.ty, attribute.optional);
            attributes.push((name, Attribute { ty, optional }));
        }
        let ty = Type::Object(Arc::new(ObjectType::new(attributes)));
        Ok(TypeExpression { ty, defaults: Defaults::of_attributes(values, children) })
    }

    /// Returns `None` if `optional` has no type argument.
    fn attribute(&mut self, value: Expression<'_>) -> Option<AttributeType> {
        let optional = match value {
            Expression::Call(call) if call.name() == "optional" => call,
            _ => return Some(AttributeType::required(self.expression(value))),
        };
        let arguments: Vec<Expression<'_>> = optional.arguments().collect();
        let Some(ty) = arguments.first() else {
            self.report(ErrorKind::OptionalWithoutType, arguments_range(optional));
            return None;
        };
        // Go HCL evaluates the default before it reads the type.
        let (is_optional, default) = self.modifier(optional, &arguments);
        let inner = self.expression(*ty);
        let default = default.and_then(|(range, default)| {
            let converted = convert(&default, &inner.ty);
            converted.map_err(|e| self.report(ErrorKind::Default(e), range)).ok()
        });
        Some(AttributeType { inner, optional: is_optional, default })
    }

    /// Returns whether the attribute is optional, and its default.
    fn modifier(
        &mut self,
        call: Call<'_>,
        arguments: &[Expression<'_>],
    ) -> (bool, Option<(Range<usize>, Value)>) {
        match (self.mode, arguments) {
            (Mode::Exact, _) => {
                self.report(ErrorKind::OptionalInExact, call.name_range());
                (false, None)
            }
            (_, [_]) => (true, None),
            (Mode::Defaults, [_, default]) => match constant(*default, self.locate) {
                Ok(value) => (true, Some((default.range(), value))),
                Err(wrong) => {
                    self.found.extend(wrong);
                    (false, None)
                }
            },
            (mode, _) => {
                let kind = if mode == Mode::Defaults {
                    ErrorKind::OptionalWithTooMany
                } else {
                    ErrorKind::DefaultInConstraint
                };
                self.report(kind, arguments_range(call));
                (false, None)
            }
        }
    }
}

struct AttributeType {
    inner: TypeExpression,
    optional: bool,
    default: Option<Value>,
}

impl AttributeType {
    const fn required(inner: TypeExpression) -> Self {
        Self { inner, optional: false, default: None }
    }
}

/// Normalizes a name to NFC.
fn normalize(name: &str) -> Cow<'_, str> {
    if is_nfc(name) { name.into() } else { name.nfc().collect::<String>().into() }
}

/// Evaluates an expression, such as a default, without variables or functions.
///
/// `locate` maps byte ranges in the expression's source to locations for errors.
pub fn constant(expression: Expression<'_>, locate: Locate<'_>) -> Result<Value, Vec<Diagnostic>> {
    let alone = SourceMap::default().add("", expression.node().tree().text().clone());
    let value = Program::of_native(expression, &alone).evaluate(&Scope::new());
    value
        .map_err(|errors| errors.into_iter().map(|error| relocate(error, &alone, locate)).collect())
}
