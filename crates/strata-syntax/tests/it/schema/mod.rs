//! Integration tests for schemas.

mod content_law;
mod laws;
mod messages;
