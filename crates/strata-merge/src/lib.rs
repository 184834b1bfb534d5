//! Merges layers of values, and optionally logs each decision.
//!
//! A [`Strategy`] defines how two values combine. [`merge`] takes all values at once. [`Fold`]
//! takes them one by one, so callers can nest merges: files within a level, levels within a layer.
//! The first value is the highest and wins. This crate knows no file format or dialect.
//!
//! Values are shared, not copied: a merge that changes nothing returns its input. A **marked**
//! value is opaque. It wins or loses as a whole and never matches a knockout prefix.
//!
//! A newly built collection and its keys take their origins from the highest collection involved.
//! Everything else keeps its origin.

mod deep;
mod distinct;
mod error;
mod fold;
mod hash;
mod join;
mod knockout;
mod log;
mod order;
mod overlay;
mod remove;
mod strategy;
mod unique;

pub use error::{Cause, MergeError, Role};
pub use fold::{Fold, Progress, merge};
pub use knockout::Knockout;
pub use log::{Decision, DecisionLog, Log, NoLog};
pub use remove::remove;
pub use strata_diagnostics::messages::MERGE as PAGES;
pub use strategy::{DeepOptions, Lists, MAX_DEPTH, Strategy};
