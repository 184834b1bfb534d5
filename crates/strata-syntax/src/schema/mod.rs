//! Reads bodies with a schema, in either native syntax or JSON.
//!
//! JSON does not distinguish attributes from blocks, so a [`Schema`] has to say which is which.
//! [`Body::content`] rejects anything outside the schema. [`Body::partial_content`] leaves the rest
//! for another schema. [`Body::just_attributes`] accepts attributes with any name.
//!
//! ```
//! use strata_syntax::schema::{Body, Schema};
//! use strata_syntax::{json, parse_body};
//!
//! let schema = Schema::new().required("region").block("service", ["name"]);
//!
//! let tree = parse_body("region = \"eu\"\nservice \"web\" {\n}\n");
//! let (content, errors) = Body::of_tree(&tree).content(&schema);
//! assert!(errors.is_empty());
//! assert_eq!(content.blocks[0].labels[0].value, "web");
//!
//! let document = json::parse(r#"{"region": "eu", "service": {"web": {}}}"#);
//! let (same, errors) = Body::of_json(&document).content(&schema);
//! assert!(errors.is_empty());
//! assert_eq!(same.blocks[0].labels[0].value, "web");
//! ```

mod body;
mod content;
mod error;
mod from_json;
mod from_native;
mod message;
mod suggestion;

pub use body::Body;
pub use content::{Attribute, Block, Content, Expression, Label};
pub use error::{ErrorKind, SchemaError, Suggestion};

/// The attributes and blocks that a body may contain.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Schema {
    /// The allowed attributes. Suggestions prefer earlier entries.
    pub attributes: Vec<AttributeSchema>,
    /// The allowed block types. If a type is listed twice, the last entry wins.
    pub blocks: Vec<BlockSchema>,
}

/// An attribute in a [`Schema`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AttributeSchema {
    /// The attribute name.
    pub name: String,
    /// Whether omitting the attribute is an error.
    pub required: bool,
}

/// A block type in a [`Schema`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockSchema {
    /// The block type, such as `resource`.
    pub block_type: String,
    /// The label names, such as `["type", "name"]`. A block must have exactly this many labels.
    pub labels: Vec<String>,
}

impl Schema {
    /// Creates an empty schema.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a required attribute.
    #[must_use]
    pub fn required(mut self, name: impl Into<String>) -> Self {
        self.attributes.push(AttributeSchema { name: name.into(), required: true });
        self
    }

    /// Adds an optional attribute.
    #[must_use]
    pub fn optional(mut self, name: impl Into<String>) -> Self {
        self.attributes.push(AttributeSchema { name: name.into(), required: false });
        self
    }

    /// Adds a block type, which may occur any number of times.
    #[must_use]
    pub fn block<L: Into<String>>(
        mut self,
        block_type: impl Into<String>,
        labels: impl IntoIterator<Item = L>,
    ) -> Self {
        let labels = labels.into_iter().map(Into::into).collect();
        self.blocks.push(BlockSchema { block_type: block_type.into(), labels });
        self
    }
}
