//! Operations and conditionals.

use super::{Expression, view};
use crate::NodeRef;
use crate::SyntaxKind;

view! {
    /// `-a` or `!a` (specification, "Operations").
    Unary: Unary
}

/// A prefix operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnaryOperator {
    /// `-`
    Negate,
    /// `!`
    Not,
}

impl<'t> Unary<'t> {
    /// Returns the operator token.
    pub fn operator_node(self) -> Option<NodeRef<'t>> {
        self.0.children().next()
    }

    /// Returns the operator.
    pub fn operator(self) -> Option<UnaryOperator> {
        match self.operator_node()?.kind() {
            SyntaxKind::Minus => Some(UnaryOperator::Negate),
            SyntaxKind::Bang => Some(UnaryOperator::Not),
            _ => None,
        }
    }

    /// Returns the operand.
    pub fn operand(self) -> Option<Expression<'t>> {
        self.0.children().find_map(Expression::cast)
    }
}

view! {
    /// A chain of operators with equal precedence: `a + b - c` (specification, "Operations").
    /// Chains are left-associative: `(a + b) - c`.
    Binary: Binary
}

/// An infix operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BinaryOperator {
    /// `||`
    Or,
    /// `&&`
    And,
    /// `==`
    Equal,
    /// `!=`
    NotEqual,
    /// `<`
    Less,
    /// `<=`
    LessOrEqual,
    /// `>`
    Greater,
    /// `>=`
    GreaterOrEqual,
    /// `+`
    Add,
    /// `-`
    Subtract,
    /// `*`
    Multiply,
    /// `/`
    Divide,
    /// `%`
    Modulo,
}

impl BinaryOperator {
    /// Returns the operator for a token kind.
    pub fn of(kind: SyntaxKind) -> Option<Self> {
        use SyntaxKind as K;
        Some(match kind {
            K::OrOr => Self::Or,
            K::AndAnd => Self::And,
            K::EqualEqual => Self::Equal,
            K::BangEqual => Self::NotEqual,
            K::Less => Self::Less,
            K::LessEqual => Self::LessOrEqual,
            K::Greater => Self::Greater,
            K::GreaterEqual => Self::GreaterOrEqual,
            K::Plus => Self::Add,
            K::Minus => Self::Subtract,
            K::Star => Self::Multiply,
            K::Slash => Self::Divide,
            K::Percent => Self::Modulo,
            _ => return None,
        })
    }
}

impl<'t> Binary<'t> {
    /// Returns the leftmost operand.
    pub fn first(self) -> Option<Expression<'t>> {
        self.0.children().next().and_then(Expression::cast)
    }

    /// Iterates from left to right over each operator, its token and its right operand.
    pub fn rest(self) -> impl Iterator<Item = (BinaryOperator, NodeRef<'t>, Expression<'t>)> {
        let mut children = self.0.significant();
        std::iter::from_fn(move || {
            loop {
                let node = children.next()?;
                if let Some(operator) = BinaryOperator::of(node.kind()) {
                    return Some((operator, node, Expression::cast(children.next()?)?));
                }
            }
        })
    }
}

view! {
    /// `a ? b : c` (specification, "Conditional Operator").
    Conditional: Conditional
}

impl<'t> Conditional<'t> {
    fn part(self, at: usize) -> Option<Expression<'t>> {
        self.0.expressions().nth(at).and_then(Expression::cast)
    }

    /// Returns the expression before `?`.
    pub fn condition(self) -> Option<Expression<'t>> {
        self.part(0)
    }

    /// Returns the expression between `?` and `:`.
    pub fn if_true(self) -> Option<Expression<'t>> {
        self.part(1)
    }

    /// Returns the expression after `:`.
    pub fn if_false(self) -> Option<Expression<'t>> {
        self.part(2)
    }
}
