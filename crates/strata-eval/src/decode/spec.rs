//! Specs and their constructors.

use strata_value::{Key, Type, Value};

use super::{ExpressionSpec, Transform, Validation};

/// Describes a body's structure and the value to build from it.
///
/// Decoding recurses over the spec. The parser limits the depth of a spec file, but nothing limits
/// a spec built in code.
#[derive(Clone, Debug)]
pub enum Spec {
    /// An object built from other specs for the same body. The entries are sorted by name.
    Object(Vec<(Key, Self)>),
    /// A tuple built from other specs for the same body.
    Tuple(Vec<Self>),
    /// An attribute's value, or null if it is not set.
    Attribute {
        /// The attribute to read.
        name: String,
        /// The type to convert the value to.
        ty: Type,
        /// Whether a missing attribute is an error.
        required: bool,
    },
    /// A constant.
    Literal(Value),
    /// The value of an expression from outside the body.
    Expression(Box<ExpressionSpec>),
    /// The value of a single block, or null if it is absent.
    Block {
        /// The block type to read.
        block_type: String,
        /// The spec for the block's body.
        nested: Box<Self>,
        /// Whether a missing block is an error.
        required: bool,
    },
    /// A list with one element per block. The elements must have a common type.
    BlockList(BlockSpec),
    /// A tuple with one element per block.
    BlockTuple(BlockSpec),
    /// A set with one element per block. The elements must have a common type.
    BlockSet(BlockSpec),
    /// A map of blocks keyed by label, with one level of nesting per label.
    BlockMap(LabelledSpec),
    /// An object of blocks keyed by label, with one level of nesting per label.
    BlockObject(LabelledSpec),
    /// A map of a single block's attributes, or null if the block is absent.
    BlockAttributes {
        /// The block type to read.
        block_type: String,
        /// The type to convert each attribute to.
        element: Type,
        /// Whether a missing block is an error.
        required: bool,
    },
    /// A label of the enclosing block, or null if there is no such label.
    BlockLabel {
        /// The zero-based position, not counting labels used as map or object keys.
        index: usize,
        /// The label's name in messages.
        name: String,
    },
    /// A value with a fallback for null.
    Default {
        /// The spec to try first.
        primary: Box<Self>,
        /// The fallback, which must not read blocks.
        default: Box<Self>,
    },
    /// Transforms a value that decoded without errors.
    Transform(Box<Self>, Transform),
    /// Validates a value that decoded without errors.
    Validate(Box<Self>, Validation),
}

/// A spec for repeated blocks.
#[derive(Clone, Debug)]
pub struct BlockSpec {
    /// The block type to read.
    pub block_type: String,
    /// The spec for each block's body.
    pub nested: Box<Spec>,
    /// The minimum number of blocks.
    pub min: usize,
    /// The maximum number of blocks, or `None` for no limit.
    pub max: Option<usize>,
}

/// A spec for repeated blocks that are identified by their labels.
#[derive(Clone, Debug)]
pub struct LabelledSpec {
    /// The block type to read.
    pub block_type: String,
    /// The names of the labels used as keys, at least one. [`Spec::BlockLabel`] reads any later
    /// labels.
    pub labels: Vec<String>,
    /// The spec for each block's body.
    pub nested: Box<Spec>,
}

impl Spec {
    /// Builds an object from other specs. If a name repeats, the last spec wins.
    pub fn object<K: Into<Key>>(attributes: impl IntoIterator<Item = (K, Self)>) -> Self {
        let attributes = attributes.into_iter().map(|(name, spec)| (name.into(), spec));
        let mut sorted: Vec<(Key, Self)> = attributes.collect();
        // The sort must be stable for the last duplicate to win.
        sorted.sort_by(|(a, _), (b, _)| a.cmp_text(*b));
        sorted.dedup_by(|later, earlier| {
            let same = later.0 == earlier.0;
            if same {
                std::mem::swap(later, earlier);
            }
            same
        });
        Self::Object(sorted)
    }

    /// Reads an optional attribute.
    pub fn attribute(name: impl Into<String>, ty: Type) -> Self {
        Self::Attribute { name: name.into(), ty, required: false }
    }

    /// Reads a required attribute.
    pub fn required_attribute(name: impl Into<String>, ty: Type) -> Self {
        Self::Attribute { name: name.into(), ty, required: true }
    }

    /// Reads an optional single block.
    pub fn block(block_type: impl Into<String>, nested: Self) -> Self {
        Self::Block { block_type: block_type.into(), nested: Box::new(nested), required: false }
    }

    /// Reads a required single block.
    pub fn required_block(block_type: impl Into<String>, nested: Self) -> Self {
        Self::Block { block_type: block_type.into(), nested: Box::new(nested), required: true }
    }

    /// Reads all blocks of a type into a list.
    pub fn block_list(block_type: impl Into<String>, nested: Self) -> Self {
        Self::BlockList(BlockSpec::new(block_type, nested))
    }

    /// Reads all blocks of a type into a map keyed by label.
    pub fn block_map<L: Into<String>>(
        block_type: impl Into<String>,
        labels: impl IntoIterator<Item = L>,
        nested: Self,
    ) -> Self {
        Self::BlockMap(LabelledSpec::new(block_type, labels, nested))
    }

    /// Falls back to `default` if the value is null.
    #[must_use]
    pub fn or(self, default: Self) -> Self {
        Self::Default { primary: Box::new(self), default: Box::new(default) }
    }
}

impl BlockSpec {
    /// Creates a spec that accepts any number of blocks.
    pub fn new(block_type: impl Into<String>, nested: Spec) -> Self {
        Self { block_type: block_type.into(), nested: Box::new(nested), min: 0, max: None }
    }
}

impl LabelledSpec {
    /// Creates a spec that uses the named labels as keys.
    pub fn new<L: Into<String>>(
        block_type: impl Into<String>,
        labels: impl IntoIterator<Item = L>,
        nested: Spec,
    ) -> Self {
        let labels = labels.into_iter().map(Into::into).collect();
        Self { block_type: block_type.into(), labels, nested: Box::new(nested) }
    }
}
