//! Type checking of operators.

use strata_value::Kind;

use super::{Checker, error};
use crate::evaluate::Pattern;
use crate::parser::{Binary, ExprKind, ExprNode, Tree, Unary};
use crate::{ExprError, Type};

impl Checker<'_> {
    pub(super) fn unary(node: &ExprNode, operator: Unary, of: &Type) -> Result<Type, ExprError> {
        match operator {
            Unary::Not if matches!(of, Type::Bool | Type::Any) => Ok(Type::Bool),
            Unary::Minus | Unary::Plus if of.is_number() || of.is_any() => Ok(of.clone()),
            _ => Err(error(node, format!("cannot apply `{}` to {of}", operator.text()))),
        }
    }

    pub(super) fn binary(
        node: &ExprNode,
        operator: Binary,
        a: &Type,
        b: &Type,
    ) -> Result<Type, ExprError> {
        binary(operator, a, b).ok_or_else(|| {
            let message = format!("cannot apply `{}` to {a} and {b}", operator.text());
            let error = error(node, message);
            match hint(operator, a, b) {
                Some(hint) => error.hint(hint),
                None => error,
            }
        })
    }
}

/// Suggests a fix for common type errors.
fn hint(operator: Binary, a: &Type, b: &Type) -> Option<&'static str> {
    match operator {
        Binary::Add if *a == Type::String || *b == Type::String => {
            Some("convert one operand with `string(…)` or `int(…)`")
        }
        Binary::In if *b == Type::String => Some("use `text contains part` to search a string"),
        Binary::Or | Binary::And => Some("use a comparison, for example `x != nil` or `x > 0`"),
        Binary::Modulo | Binary::Range => Some("convert the float with `int(…)`"),
        _ => None,
    }
}

/// Returns the result type, or `None` if the operand types are invalid.
fn binary(operator: Binary, a: &Type, b: &Type) -> Option<Type> {
    let both = |ty: &Type| a == ty && b == ty;
    let numbers = a.is_number() && b.is_number();
    let number = || if both(&Type::Int) { Type::Int } else { Type::Float };
    let ordered =
        |ty: &Type| ty.is_number() || matches!(ty, Type::String | Type::Time | Type::Duration);
    match operator {
        Binary::Equal | Binary::NotEqual => a.comparable_to(b).then_some(Type::Bool),
        Binary::Or | Binary::And => {
            (both(&Type::Bool) || a.may_agree(b, |ty| *ty == Type::Bool)).then_some(Type::Bool)
        }
        Binary::Less | Binary::More | Binary::LessOrEqual | Binary::MoreOrEqual => {
            let deep_equal = numbers || a == b && ordered(a);
            (deep_equal || a.may_agree(b, ordered)).then_some(Type::Bool)
        }
        Binary::Add => match (a, b) {
            _ if numbers => Some(number()),
            (Type::String, Type::String) => Some(Type::String),
            (Type::Time, Type::Duration) | (Type::Duration, Type::Time) => Some(Type::Time),
            (Type::Duration, Type::Duration) => Some(Type::Duration),
            _ => a.may_agree(b, ordered).then_some(Type::Any),
        },
        Binary::Subtract => match (a, b) {
            _ if numbers => Some(number()),
            (Type::Time, Type::Time) | (Type::Duration, Type::Duration) => Some(Type::Duration),
            (Type::Time, Type::Duration) => Some(Type::Time),
            _ => {
                let may = |ty: &Type| ordered(ty) && *ty != Type::String;
                a.may_agree(b, may).then_some(Type::Any)
            }
        },
        Binary::Multiply => match (a, b) {
            _ if numbers => Some(number()),
            (Type::Duration, Type::Duration) => Some(Type::Duration),
            (Type::Duration, n) | (n, Type::Duration) if n.is_number() => Some(Type::Duration),
            _ => {
                let may = |ty: &Type| ty.is_number() || *ty == Type::Duration;
                a.may_agree(b, may).then_some(Type::Any)
            }
        },
        Binary::Divide | Binary::Power => {
            (numbers || a.may_agree(b, Type::is_number)).then_some(Type::Float)
        }
        Binary::Modulo => {
            (both(&Type::Int) || a.may_agree(b, |ty| *ty == Type::Int)).then_some(Type::Int)
        }
        Binary::Range => (both(&Type::Int) || a.may_agree(b, |ty| *ty == Type::Int))
            .then(|| Type::List(Box::new(Type::Int))),
        Binary::In => is_in(a, b).then_some(Type::Bool),
        Binary::Matches => {
            let text = matches!(a, Type::String | Type::Bytes) && *b == Type::String;
            (text || a.may_agree(b, |ty| *ty == Type::String)).then_some(Type::Bool)
        }
        Binary::Contains | Binary::StartsWith | Binary::EndsWith => {
            let text = both(&Type::String);
            (text || a.may_agree(b, |ty| *ty == Type::String)).then_some(Type::Bool)
        }
        Binary::Coalesce => Some(match (a, b) {
            (Type::Null, other) | (other, Type::Null) => other.clone(),
            _ if b.assignable_to(a) => a.clone(),
            _ => Type::Any,
        }),
    }
}

fn is_in(a: &Type, b: &Type) -> bool {
    match b {
        Type::AnyMap | Type::Any => true,
        Type::Map(_) => matches!(a, Type::String | Type::Any),
        Type::List(_) | Type::Bytes => a.comparable_to(&b.element()),
        Type::String => a.is_any(),
        _ => false,
    }
}

/// Precompiles the pattern of `matches` if it is a constant.
pub(super) fn with_pattern(tree: &Tree, id: usize) -> Result<Option<ExprKind>, ExprError> {
    let node = &tree.nodes[id];
    let ExprKind::Binary(Binary::Matches, text, pattern) = node.kind else { return Ok(None) };
    let ExprKind::Constant(value) = &tree.node(pattern).kind else { return Ok(None) };
    let Kind::String(source) = value.kind() else { return Ok(None) };
    let pattern = Pattern::new(source).map_err(|reason| error(tree.node(pattern), reason))?;
    Ok(Some(ExprKind::Match(text, pattern)))
}
