//! The stacks of Terraform and Terragrunt, as a kind of site.

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

mod diff;
pub mod fleet;
mod lint;
mod test;

pub use diff::join::{StackChanges, settle_stacks};
pub use fleet::{ABOUT, fleet_of, host_of_stack, stack_of_host};
pub use lint::lint;
