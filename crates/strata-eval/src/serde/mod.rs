//! Convert between HCL and Rust types with [serde](https://serde.rs).
//!
//! [`from_str`], [`from_json`] and [`from_file`] read HCL, and [`to_string`] writes it.
//! [`from_value`] and [`to_value`] work on values. The wrappers [`Verbatim`], [`Sensitive`] and
//! [`Block`] control how a field is converted.

mod error;
mod read_attribute;
mod read_blocks;
mod read_body;
mod read_json;
mod read_key;
mod read_parts;
mod read_scalar;
mod read_text;
mod read_value;
mod serialized;
mod wrapper;
mod write_parts;
mod write_text;
mod write_value;

pub use error::Error;
pub use read_text::{TextError, from_file, from_json, from_parsed, from_str};
pub use read_value::from_value;
pub use wrapper::{Block, Sensitive, Verbatim};
pub use write_text::to_string;
pub use write_value::to_value;

/// The field that holds a block's only label.
const LABEL: &str = "$label";

/// The field that holds all of a block's labels.
const LABELS: &str = "$labels";

#[cfg(test)]
mod tests {
    mod bodies;
    mod text;
    mod values;
}
