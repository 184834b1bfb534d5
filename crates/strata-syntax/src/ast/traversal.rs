//! Traversals.

use super::{Expression, view};
use crate::NodeRef;
use crate::SyntaxKind;

view! {
    /// An operand followed by steps: `a.b[0].*.c` (specification, "Index Operator", "Attribute
    /// Access Operator", "Splat Operators").
    ///
    /// The steps form a flat list. [`Step::FullSplat`] applies all remaining steps to each element.
    /// [`Step::AttributeSplat`] applies only the attributes and legacy indexes directly after it.
    Traversal: Traversal | TraversalRoot
}

/// One step of a traversal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step<'t> {
    /// `.name`, holding the name.
    Attribute(NodeRef<'t>),
    /// `.0`, holding the number.
    LegacyIndex(NodeRef<'t>),
    /// `[key]`, holding the key. In a standalone traversal, a quoted key is a `Label` node.
    Index(NodeRef<'t>),
    /// `.*`
    AttributeSplat,
    /// `[*]`
    FullSplat,
}

impl<'t> Step<'t> {
    /// Returns a view of `node` if it is a complete step.
    pub fn cast(node: NodeRef<'t>) -> Option<Self> {
        let inner = || node.significant().nth(1);
        Some(match node.kind() {
            SyntaxKind::AttributeStep => {
                Self::Attribute(inner().filter(|n| n.kind() == SyntaxKind::Ident)?)
            }
            SyntaxKind::LegacyIndexStep => {
                Self::LegacyIndex(inner().filter(|n| n.kind() == SyntaxKind::Number)?)
            }
            SyntaxKind::IndexStep => Self::Index(
                inner().filter(|n| n.kind().is_expression() || n.kind() == SyntaxKind::Label)?,
            ),
            SyntaxKind::AttributeSplat => Self::AttributeSplat,
            SyntaxKind::FullSplat => Self::FullSplat,
            _ => return None,
        })
    }
}

impl<'t> Traversal<'t> {
    /// Returns the operand before the first step.
    pub fn base(self) -> Option<Expression<'t>> {
        self.0.children().find_map(Expression::cast)
    }

    /// Iterates over the steps and their nodes.
    pub fn steps(self) -> impl Iterator<Item = (NodeRef<'t>, Step<'t>)> {
        self.0.children().filter_map(|node| Some((node, Step::cast(node)?)))
    }
}
