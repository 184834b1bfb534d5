//! Type checking of fields, indexes, slices and methods.

use strata_value::Key;

use super::{Checker, error};
use crate::parser::{ExprId, ExprKind, ExprNode, Keys, Tree};
use crate::value::methods;
use crate::{ExprError, Type};

/// Records a map's static key and value types in the node, for the evaluator.
pub(super) fn annotate_keys(tree: &mut Tree, id: usize, types: &[Type]) {
    if let ExprKind::Field { of, keys, .. } | ExprKind::Index { of, keys, .. } =
        &mut tree.nodes[id].kind
    {
        *keys = match &types[*of as usize] {
            Type::AnyMap => Keys::Any,
            Type::Map(element) if **element == Type::String => Keys::TextToText,
            _ => Keys::Text,
        };
    }
}

impl Checker<'_> {
    pub(super) fn field(
        &self,
        tree: &Tree,
        node: &ExprNode,
        of: ExprId,
        name: Key,
        optional: bool,
    ) -> Result<Type, ExprError> {
        if matches!(tree.node(of).kind, ExprKind::Environment) {
            // `$env?.name` may refer to an undeclared name.
            let known = self.names.type_of(name.as_str().unwrap_or_default());
            return match known {
                None if optional => Ok(Type::Any),
                _ => self.variable(node, name),
            };
        }
        let of = self.of(of);
        match of {
            Type::Any | Type::AnyMap => Ok(Type::Any),
            Type::Map(element) => Ok((**element).clone()),
            Type::List(_) | Type::Bytes => {
                let message = format!("an array has no field `{name}`");
                Err(error(node, message).hint("select an element first: `[0]`, `find(…)`"))
            }
            _ => Err(error(node, format!("{of} has no field `{name}`"))),
        }
    }

    pub(super) fn index(node: &ExprNode, of: &Type, by: &Type) -> Result<Type, ExprError> {
        match of {
            Type::Any | Type::AnyMap => Ok(Type::Any),
            Type::Map(element) if matches!(by, Type::String | Type::Any) => Ok((**element).clone()),
            Type::List(_) | Type::Bytes if matches!(by, Type::Int | Type::Any) => Ok(of.element()),
            _ => Err(error(node, format!("cannot index {of} with {by}"))),
        }
    }

    pub(super) fn slice<'t>(
        node: &ExprNode,
        of: &Type,
        mut bounds: impl Iterator<Item = &'t Type>,
    ) -> Result<Type, ExprError> {
        if of.is_any() {
            return Ok(Type::Any);
        }
        if !(of.is_list() || *of == Type::String) {
            return Err(error(node, format!("cannot slice {of}")));
        }
        match bounds.find(|ty| !matches!(ty, Type::Int | Type::Any)) {
            Some(bound) => Err(error(node, format!("slice bounds must be integers, not {bound}"))),
            None => Ok(of.clone()),
        }
    }

    pub(super) fn method(node: &ExprNode, of: &Type, name: Key) -> Result<Type, ExprError> {
        let text = name.as_str().unwrap_or_default();
        match of {
            Type::Any | Type::AnyMap => Ok(Type::Any),
            Type::Map(element) if element.is_any() => Ok(Type::Any),
            Type::Time | Type::Duration | Type::Location | Type::Named(_) => {
                let unknown = || error(node, format!("{of} has no method `{text}`"));
                methods::result(of, text).ok_or_else(unknown)
            }
            _ => {
                let hint = "pass the value to a function instead: `upper(x)` or `x | upper()`";
                Err(error(node, format!("{of} has no method `{text}`")).hint(hint))
            }
        }
    }
}
