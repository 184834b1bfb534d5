//! The result of applying a schema.

use std::borrow::Cow;
use std::ops::Range;

use super::Body;
use crate::{ast, json};

/// The items that matched a schema. All ranges are byte ranges in the source.
#[derive(Clone, Debug)]
pub struct Content<'t> {
    /// The attributes in source order, without duplicates.
    pub attributes: Vec<Attribute<'t>>,
    /// The blocks in source order.
    pub blocks: Vec<Block<'t>>,
    /// Where to report a missing item.
    pub missing_item_range: Range<usize>,
}

impl<'t> Content<'t> {
    /// Returns the attribute with this name.
    pub fn attribute(&self, name: &str) -> Option<&Attribute<'t>> {
        self.attributes.iter().find(|attribute| attribute.name == name)
    }

    /// Iterates over the blocks of one type, in source order.
    pub fn blocks_of<'c>(&'c self, block_type: &'c str) -> impl Iterator<Item = &'c Block<'t>> {
        self.blocks.iter().filter(move |block| block.block_type == block_type)
    }
}

/// An attribute in either syntax.
#[derive(Clone, Debug)]
pub struct Attribute<'t> {
    /// The attribute name.
    pub name: Cow<'t, str>,
    /// The range of the name, including the quotes in JSON.
    pub name_range: Range<usize>,
    /// The range from the name to the end of the expression.
    pub range: Range<usize>,
    /// The expression, or `None` if it failed to parse.
    pub expression: Option<Expression<'t>>,
}

/// An expression, not yet evaluated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expression<'t> {
    /// A native syntax expression.
    Native(ast::Expression<'t>),
    /// A JSON value, whose strings are templates.
    Json(json::Value<'t>),
}

impl Expression<'_> {
    /// Returns the byte range in the source.
    pub fn range(self) -> Range<usize> {
        match self {
            Self::Native(expression) => expression.range(),
            Self::Json(value) => value.range(),
        }
    }
}

/// A block in either syntax.
#[derive(Clone, Debug)]
pub struct Block<'t> {
    /// The block type, such as `resource`.
    pub block_type: Cow<'t, str>,
    /// One label for each label name in the schema.
    pub labels: Vec<Label<'t>>,
    /// The range of the type. In JSON, this is the quoted property name.
    pub type_range: Range<usize>,
    /// The range of the header. In JSON, this is the bracket that opens the body or array of
    /// bodies.
    pub def_range: Range<usize>,
    /// The block's contents, ready for another schema.
    pub body: Body<'t>,
}

/// A block label.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label<'t> {
    /// The decoded label.
    pub value: Cow<'t, str>,
    /// The range, including any quotes.
    pub range: Range<usize>,
}
