#![doc = include_str!("../README.md")]

mod deserialize;
mod mismatch;
mod settings;
#[doc(hidden)]
pub mod shared;
mod variables;

pub use settings::{Origin, Settings};
/// One or more errors, each with its location and a stable code.
pub use strata_diagnostics::Report as Error;
