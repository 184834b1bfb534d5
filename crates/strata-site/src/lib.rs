//! What all kinds of site share. This crate knows no kind, and no engine of one.
//!
//! A *fleet* is the hosts of a site with what they get, and [`AnyFleet`] is what every kind answers about it.
//! On top of that are [`search`], the [`table`] of all values and [`test`](mod@test)s. A kind compares two states
//! into a [`diff`], reports with the rules of [`lint`], and hides its [`secrets`] by one rule.
//! Each kind but Puppet keeps its values in a table of [`layers`].

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

pub mod diff;
pub mod fleet;
pub mod layers;
pub mod lint;
pub mod model;
pub mod search;
pub mod secrets;
pub mod table;
pub mod test;

pub use fleet::code::{Call, Parameter};
pub use fleet::file::{AnyFile, Fate, LevelName, LevelOfHost, Place};
pub use fleet::listing::Line;
pub use fleet::{AnyFleet, Caveats};
pub use model::{
    About, Ciphertext, DEFAULT_ENVIRONMENT, Doubt, Error, HostId, Location, ResourceGlob, Row,
    Sample, Selection, State, host_label, host_name, parallel, paths, records, unknown_fact,
};
