//! Reads YAML, JSON and HOCON into values with origins.
//!
//! Every key and value records where it was written. Duplicate keys are reported with both
//! locations, and [`Limits`] bounds the cost of a file. This crate never opens a file, follows an
//! `include` or reads the environment.
//!
//! Data may contain secrets, so every reader marks its file as data. Diagnostics then quote its
//! structure but show `…` for its values.

mod comments;
mod decode;
mod document;
mod duplicates;
pub mod hocon;
pub mod json;
mod limits;
mod number;
mod source;
pub mod yaml;

pub use comments::{Comment, Comments};
pub use decode::{as_text, decode, decode_borrowed, decode_lossy, text_start};
pub use document::Document;
pub use limits::Limits;
pub use source::span;
pub use strata_diagnostics::messages::DATA as PAGES;
