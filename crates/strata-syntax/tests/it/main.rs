//! Integration tests for native syntax.
#![expect(
    clippy::disallowed_methods,
    clippy::print_stderr,
    reason = "tests read vectors from files and report missing ones"
)]

mod bodies;
mod laws;
mod messages;
mod shapes;
mod structure;
mod traversals;
mod vectors;
