//! Inspect expressions without evaluating them.
//!
//! Some arguments hold a list of references, a type or a keyword instead of a value. These
//! functions read such an expression and return its parts with their byte ranges. In JSON,
//! references and calls are strings in native syntax, lists are arrays, and maps are objects. No
//! other form is accepted, not even parentheses.
//!
//! ```
//! use strata_eval::static_analysis as read;
//! use strata_syntax::{parse_body, schema::{Body, Schema}};
//!
//! let tree = parse_body("depends_on = [module.network, module.dns[0]]\n");
//! let (content, _) = Body::of_tree(&tree).content(&Schema::new().required("depends_on"));
//! let expression = content.attributes[0].expression.unwrap();
//!
//! let elements = read::list(expression).unwrap();
//! let reference = read::absolute_traversal(elements[1]).unwrap();
//! assert_eq!(reference.root(), Some("module"));
//! assert_eq!(reference.to_string(), "module.dns[0]");
//!
//! let error = read::call(expression).unwrap_err();
//! assert_eq!(error.code(), "hcl-static-call");
//! ```

mod call;
mod collection;
mod error;
mod start_range;
#[cfg(test)]
mod tests;
mod traversal;
mod variables;

pub use call::{Call, call};
pub use collection::{MapKey, Pair, list, map};
pub use error::{NotStatic, Wanted};
pub use start_range::start_range;
pub use strata_diagnostics::messages::HCL_STATIC as PAGES;
pub use traversal::{Step, StepKind, Traversal};
pub use traversal::{absolute_traversal, keyword, relative_traversal};
pub use variables::{variables, variables_and_calls};
