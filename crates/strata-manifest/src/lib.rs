//! From a configuration and the facts of a host to a catalog of resources, and to a bundle.
//!
//! A [`Configuration`] is read and lowered once and evaluated for any number of hosts. The crate does no
//! I/O: files come in through [`ModuleFiles`].

pub mod bundle;
mod catalog;
mod compat;
mod configuration;
mod declaration;
mod evaluate;
mod expression;
mod failure;
mod files;
mod functions;
mod graph;
pub mod layers;
pub mod limits;
mod module;
mod reference;
pub mod types;
mod variable;

pub use catalog::{Asset, Catalog, InstanceKey, Output, Resource};
pub use configuration::Configuration;
pub use failure::{Cause, Failure};
pub use files::{FileError, LayerFiles, ModuleFiles};
pub use layers::{Explanation, Inputs, Resolved, check_facts, read_facts};
pub use strata_diagnostics::messages::CONFIGURATIONS as PAGES;
pub use variable::{DefaultValue, Variable, Variables};
