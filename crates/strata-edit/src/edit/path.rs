//! Paths to bodies and items.

use strata_syntax::ast::{Attribute, Block, Body, Item, Label};
use strata_syntax::{NodeRef, Tree};

/// Selects the first block in a body with this type and exactly these labels.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct BlockStep {
    /// The block type, such as `resource`.
    pub block_type: String,
    /// The decoded labels.
    pub labels: Vec<String>,
}

impl BlockStep {
    /// Creates a step from a block type and labels.
    pub fn new<L: Into<String>>(
        block_type: impl Into<String>,
        labels: impl IntoIterator<Item = L>,
    ) -> Self {
        let labels = labels.into_iter().map(Into::into).collect();
        Self { block_type: block_type.into(), labels }
    }

    fn is(&self, block: Block<'_>) -> bool {
        block.block_type() == self.block_type
            && block.labels().map(Label::value).eq(self.labels.iter().map(String::as_str))
    }
}

/// The path from the top of a file to a block's body. An empty path selects the file itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct BlockPath(pub Vec<BlockStep>);

impl BlockPath {
    /// Returns the path to the file's top-level body.
    pub const fn root() -> Self {
        Self(Vec::new())
    }

    /// Extends the path into a nested block.
    #[must_use]
    pub fn block<L: Into<String>>(
        mut self,
        block_type: impl Into<String>,
        labels: impl IntoIterator<Item = L>,
    ) -> Self {
        self.0.push(BlockStep::new(block_type, labels));
        self
    }
}

/// Selects an attribute or block in a body.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ItemName {
    /// The attribute with this name.
    Attribute(String),
    /// The first block with this type and exactly these labels.
    Block(BlockStep),
}

impl ItemName {
    /// Selects an attribute by name.
    pub fn attribute(name: impl Into<String>) -> Self {
        Self::Attribute(name.into())
    }

    /// Selects the first block with this type and these labels.
    pub fn block<L: Into<String>>(
        block_type: impl Into<String>,
        labels: impl IntoIterator<Item = L>,
    ) -> Self {
        Self::Block(BlockStep::new(block_type, labels))
    }
}

/// The body that a path resolves to.
#[derive(Clone, Copy)]
pub(super) struct ResolvedBody<'t> {
    pub(super) body: Body<'t>,
    /// The enclosing block, or `None` at the top level.
    pub(super) block: Option<Block<'t>>,
}

impl<'t> ResolvedBody<'t> {
    pub(super) fn find(tree: &'t Tree, path: &BlockPath) -> Option<Self> {
        let mut resolved = Self { body: Body::cast(tree.root())?, block: None };
        for step in &path.0 {
            let block = resolved.block(step)?;
            // Without both braces, the extent of the body is unknown.
            block.close_range()?;
            resolved = Self { body: block.body()?, block: Some(block) };
        }
        Some(resolved)
    }

    pub(super) fn attribute(self, name: &str) -> Option<Attribute<'t>> {
        self.body.attribute(name)
    }

    pub(super) fn block(self, step: &BlockStep) -> Option<Block<'t>> {
        self.body.blocks().find(|block| step.is(*block))
    }

    pub(super) fn item(self, name: &ItemName) -> Option<NodeRef<'t>> {
        Some(match name {
            ItemName::Attribute(name) => Item::Attribute(self.attribute(name)?).node(),
            ItemName::Block(step) => Item::Block(self.block(step)?).node(),
        })
    }
}
