//! The stacks of Terraform and Terragrunt, as a kind of site.
//!
//! A *stack* is a root module with the options that set its variables. A *unit* is a stack that Terragrunt defines.
//! `site` makes a whole repository a site, whose hosts `stacks` finds. `module` makes one [`Stack`] a site.

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

mod diff;
mod editor;
mod fetched;
mod find;
pub mod fleet;
mod lint;
mod module;
mod resources;
mod settings;
mod site;
mod stack;
mod stacks;
mod test;

pub use diff::gaps;
pub use diff::join::{StackChanges, settle_stacks};
pub use fetched::{registries_of_units, remote_packages};
pub use find::TerraformKind;
pub use fleet::ABOUT;
use fleet::{host_of_stack, stack_of_host};
use lint::lint;
pub use module::is_one_module;
pub use stack::{Stack, VariableOption, no_module};
