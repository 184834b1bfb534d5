//! The five-byte node representation.

use crate::SyntaxKind;

/// A node or token in the preorder array.
///
/// Tokens leave no gaps, so a node starts at its first token, and ends where the node after its
/// subtree starts. A token therefore stores only its start, and an inner node only its size. On a
/// large file, page faults for this array are a third of the time to parse.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C, packed)]
pub(crate) struct PackedNode {
    start_or_size: u32,
    kind: SyntaxKind,
}

impl PackedNode {
    #[inline]
    pub(crate) const fn leaf(kind: SyntaxKind, start: u32) -> Self {
        debug_assert!(kind.is_leaf());
        Self { start_or_size: start, kind }
    }

    /// `size` includes the node itself.
    #[inline]
    pub(crate) const fn inner(kind: SyntaxKind, size: u32) -> Self {
        debug_assert!(!kind.is_leaf());
        Self { start_or_size: size, kind }
    }

    #[inline]
    pub(crate) const fn kind(self) -> SyntaxKind {
        self.kind
    }

    /// Changes the kind of a token.
    #[inline]
    pub(crate) const fn with_kind(self, kind: SyntaxKind) -> Self {
        Self { kind, ..self }
    }

    /// Returns `None` for an inner node.
    #[inline]
    pub(crate) fn start(self) -> Option<u32> {
        self.kind.is_leaf().then_some(self.start_or_size)
    }

    /// Returns the number of nodes in the subtree, including this one.
    #[inline]
    pub(crate) const fn size(self) -> u32 {
        if self.kind.is_leaf() { 1 } else { self.start_or_size }
    }
}

const _: () = assert!(size_of::<PackedNode>() == 5);
