//! Dynamic blocks: `dynamic "type" { … }` generates one block for each element of a collection.
//!
//! ```hcl
//! dynamic "port" {
//!   for_each = var.ports      # a list, set, map, tuple or object
//!   iterator = it             # defaults to the block type
//!   labels   = [it.key]       # only if the block type has labels
//!   content {
//!     number = it.value
//!   }
//! }
//! ```

mod expansion;
mod generate;
mod settings;
mod variables;

pub(super) use expansion::{DYNAMIC, Expansion};
pub(super) use generate::Generator;
pub use strata_diagnostics::messages::HCL_DYNAMIC as PAGES;
pub use variables::Unexpanded;
