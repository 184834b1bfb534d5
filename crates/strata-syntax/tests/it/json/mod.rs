//! Integration tests for the JSON parser.

mod laws;
mod messages;
