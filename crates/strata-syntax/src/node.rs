//! The eight-byte node representation.

use crate::SyntaxKind;

/// A node or token in the preorder array.
///
/// Tokens leave no gaps, so a node ends where the node after its subtree starts. Storing the end
/// too made a 10 MB parse spend half its time on page faults.
///
/// The subtree size normally fits in three bytes. A larger node stores its size in the start field
/// and takes its start from its first child.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PackedNode {
    start_or_size: u32,
    size: [u8; 3],
    kind: SyntaxKind,
}

/// Subtree sizes from here up go in the start field.
const LARGE: u32 = 0xFF_FFFF;

impl PackedNode {
    /// `size` includes the node itself. If it exceeds 1, the next node must be the first child and
    /// have the same start.
    #[inline]
    pub(crate) fn new(kind: SyntaxKind, size: u32, start: u32) -> Self {
        let start_or_size = if size < LARGE { start } else { size };
        let [a, b, c, _] = size.min(LARGE).to_le_bytes();
        Self { start_or_size, size: [a, b, c], kind }
    }

    /// Creates a leaf, or a placeholder for a node that is still open.
    #[inline]
    pub(crate) const fn leaf(kind: SyntaxKind, start: u32) -> Self {
        Self { start_or_size: start, size: [1, 0, 0], kind }
    }

    #[inline]
    pub(crate) const fn kind(self) -> SyntaxKind {
        self.kind
    }

    #[inline]
    pub(crate) const fn with_kind(self, kind: SyntaxKind) -> Self {
        Self { kind, ..self }
    }

    /// Returns `None` for a large node, which starts where the next node does.
    #[inline]
    pub(crate) fn start(self) -> Option<u32> {
        (self.stored_size() < LARGE).then_some(self.start_or_size)
    }

    /// Returns the number of nodes in the subtree, including this one.
    #[inline]
    pub(crate) fn size(self) -> u32 {
        let size = self.stored_size();
        if size < LARGE { size } else { self.start_or_size }
    }

    #[inline]
    fn stored_size(self) -> u32 {
        let [a, b, c] = self.size;
        u32::from_le_bytes([a, b, c, 0])
    }
}

#[cfg(test)]
mod tests {
    use super::{LARGE, PackedNode};
    use crate::SyntaxKind;

    #[test]
    fn a_node_takes_8_bytes() {
        assert_eq!(size_of::<PackedNode>(), 8);
    }

    #[test]
    fn sizes_and_starts_are_kept() {
        for size in [1, 255, 256, LARGE - 1, LARGE, LARGE + 1, u32::MAX] {
            let node = PackedNode::new(SyntaxKind::Tuple, size, 7);
            assert_eq!((node.kind(), node.size()), (SyntaxKind::Tuple, size));
            assert_eq!(node.start(), (size < LARGE).then_some(7));
        }
    }
}
