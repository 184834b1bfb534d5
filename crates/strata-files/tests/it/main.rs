//! Tests against real directory trees and their in-memory equivalents.

#![expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the tests create real files"
)]

mod confined;
mod contract;
mod glob_order;
mod glob_ruby;
mod limits;
mod read;
mod tree;
