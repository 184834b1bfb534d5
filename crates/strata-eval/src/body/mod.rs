//! Read files and blocks with a schema, and evaluate their expressions.
//!
//! A [`Body`] adds a file to a [`strata_syntax::schema::Body`], so every item has a location. Bodies
//! can be [merged](Body::merged), and their `dynamic` blocks can be [expanded](Body::expanded).
//!
//! ```
//! use strata_eval::{Scope, body::Body};
//! use strata_syntax::{Parsed, SourceFile, schema::Schema};
//!
//! let file = SourceFile::new("main.hcl", "port = 8000 + 80\n");
//! let parsed = Parsed::body(file);
//! let (content, errors) = Body::from(&parsed).content(&Schema::new().required("port"));
//! assert!(errors.is_empty());
//! let port = content.attribute("port").expect("required by the schema");
//! assert_eq!(port.expression.evaluate(&Scope::new()).unwrap().as_int(), Some(8080));
//! ```

#[expect(clippy::module_inception, reason = "the file is named after its type")]
mod body;
mod content;
mod dynamic;
mod expression;
mod part;

pub use body::Body;
pub(crate) use body::sort;
pub use content::{Attribute, Block, Content, Label};
pub use dynamic::{PAGES, Unexpanded};
pub use expression::{Expression, Reference};
