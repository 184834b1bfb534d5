//! Constant folding.

use strata_value::{Kind, Value};

use super::error;
use crate::ExprError;
use crate::evaluate::constant;
use crate::parser::{Binary, ExprKind, Tree};

/// Evaluates operators, lists and maps whose operands are all constants.
///
/// Errors are deferred to run time, except for modulo by zero.
pub(crate) fn fold(tree: &mut Tree) -> Result<(), ExprError> {
    for id in 0..tree.nodes.len() {
        let node = &tree.nodes[id];
        let pure = match &node.kind {
            ExprKind::Binary(Binary::Modulo, a, b)
                if is_zero(tree, *b) && is_constant(tree, *a) =>
            {
                return Err(error(node, "modulo by zero"));
            }
            // Ranges may be large.
            ExprKind::Binary(Binary::Range, ..) => false,
            ExprKind::Unary(..)
            | ExprKind::Binary(..)
            | ExprKind::Match(..)
            | ExprKind::List(_)
            | ExprKind::Map(_) => true,
            _ => false,
        };
        if !pure {
            continue;
        }
        let mut constants = true;
        tree.children(&node.kind, |child| constants &= is_constant(tree, child));
        if constants && let Some(value) = constant(tree, id as u32) {
            tree.nodes[id].kind = ExprKind::Constant(value);
        }
    }
    Ok(())
}

fn value(tree: &Tree, id: u32) -> Option<&Value> {
    match &tree.node(id).kind {
        ExprKind::Constant(value) => Some(value),
        _ => None,
    }
}

fn is_constant(tree: &Tree, id: u32) -> bool {
    value(tree, id).is_some()
}

fn is_zero(tree: &Tree, id: u32) -> bool {
    value(tree, id).is_some_and(|value| matches!(value.kind(), Kind::Int(0)))
}
