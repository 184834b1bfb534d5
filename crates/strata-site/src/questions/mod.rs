//! The top layer: what commands ask of a whole site.

pub mod diff;
pub mod lint;
pub mod search;
pub mod table;
pub mod test;
