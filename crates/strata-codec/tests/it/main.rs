//! Integration tests for the codec.
#![expect(clippy::disallowed_methods, reason = "tests measure time and read the environment")]

mod comments;
mod errors;
mod hocon;
mod json;
mod laws;
mod outline;
mod plain;
mod plain_law;
mod psych;
mod pyyaml;
mod ruby;
mod strict;
mod support;
mod syntax_errors;
mod vectors;
mod words_law;
mod write;
