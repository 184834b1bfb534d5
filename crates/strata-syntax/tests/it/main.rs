//! Integration tests.
#![expect(clippy::disallowed_methods, reason = "tests read vectors from files")]

mod bodies;
mod json;
mod laws;
mod messages;
mod schema;
mod shapes;
mod structure;
mod traversals;
mod vectors;
