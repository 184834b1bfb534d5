//! Type conversion (go-cty: `convert`).
//!
//! [`convert`] handles function arguments, typed attributes and the `convert` function.
//! [`conversion`] predicts from the types alone whether it can succeed.

mod collection;
mod elements;
mod error;
#[cfg(test)]
mod laws;
mod possible;
mod structure;
mod target;
#[cfg(test)]
mod tests;
mod unknown;
mod value;

pub use error::{ConvertError, ConvertProblem};
pub(crate) use possible::Search;
pub use possible::{Safety, conversion};
pub use value::convert;
