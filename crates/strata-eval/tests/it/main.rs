//! Tests of the public API.

mod allocations;
mod bodies;
mod decoding;
mod dynamic;
mod evaluation_law;
mod files;
mod laws;
mod limits;
mod messages;
mod pages;
mod secrets;
mod spec_files;
mod support;
mod terraform;
mod unknown;
mod user_functions;
