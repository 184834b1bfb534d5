//! Typed views of nodes, one per grammar production.
//!
//! A view is a node reference whose kind has been checked. Accessors return `Option` for parts that
//! invalid source may lack. In a tree without errors, required parts are always present.

mod block;
mod body;
mod collection;
mod expression;
mod for_expression;
mod function_call;
mod operation;
mod segments;
mod template;
mod traversal;

pub use block::{Block, Label};
pub use body::{Attribute, Body, Item};
pub use collection::{Object, ObjectItem, Tuple};
pub use expression::{Expression, Literal, Parenthesised, Variable};
pub use for_expression::{For, ForNames};
pub use function_call::Call;
pub use operation::{Binary, BinaryOperator, Conditional, Unary, UnaryOperator};
pub use segments::Segment;
pub use template::{ForDirective, IfDirective, Interpolation, Part, Template, TextPart};
pub use traversal::{Step, Traversal};

/// Declares a view of nodes of the given kinds.
macro_rules! view {
    ($(#[$meta:meta])* $name:ident: $($kind:ident)|+) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub struct $name<'t>(crate::NodeRef<'t>);

        impl<'t> $name<'t> {
            /// Returns a view of `node` if it has the right kind.
            pub fn cast(node: crate::NodeRef<'t>) -> Option<Self> {
                matches!(node.kind(), $(crate::SyntaxKind::$kind)|+).then_some(Self(node))
            }

            /// Returns the underlying node.
            pub fn node(self) -> crate::NodeRef<'t> {
                self.0
            }

            /// Returns the byte range in the source.
            pub fn range(self) -> std::ops::Range<usize> {
                self.0.range()
            }
        }
    };
}
use view;

fn child_range(
    node: crate::NodeRef<'_>,
    kind: crate::SyntaxKind,
) -> Option<std::ops::Range<usize>> {
    node.child(kind).map(crate::NodeRef::range)
}
