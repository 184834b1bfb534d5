//! Integration tests for native syntax.
#![expect(clippy::disallowed_methods, reason = "tests read vectors from files")]

mod bodies;
mod laws;
mod messages;
mod shapes;
mod structure;
mod traversals;
mod vectors;
