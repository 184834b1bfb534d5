//! The terms of a lookup, for every kind of site: a host's [`Facts`], a [`LookupKey`], a [`Query`] and an [`Explanation`].

#![expect(missing_docs, reason = "the parts that only other crates of Strata use")]

mod dialect;
pub mod dig;
pub mod dotted_key;
pub mod explain;
mod fact_source;
pub mod facts;
mod layer;
mod query;
mod unknown_level;

pub use dialect::Dialect;
pub use dotted_key::{LookupKey, Segment};
pub use explain::{
    Detail, Explanation, Leaf, LevelReport, Outcome, PlaceRow, Reference, Standing, StrategySource,
    Terms, TextOptions,
};
pub use fact_source::{FactSource, UnknownFact};
pub use facts::Facts;
pub use layer::Layer;
pub use query::{Answer, DECRYPTED, FoundIn, Query};
pub use unknown_level::UnknownLevel;
