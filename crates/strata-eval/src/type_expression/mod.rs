//! Type expressions such as `object({ port = optional(number, 80) })` (Go: `ext/typeexpr`).
//!
//! [`read()`] turns an expression into a type without evaluating it, and [`type_string`] does the
//! reverse. [`Defaults`] fills in optional attributes.

mod defaults;
mod message;
mod object;
mod read;
#[cfg(test)]
mod tests;
mod text;

pub use defaults::Defaults;
pub use object::constant;
pub(crate) use read::read_native;
pub use read::{Mode, TypeExpression, read, with_native};
pub use strata_diagnostics::messages::HCL_TYPES as PAGES;
pub use text::type_string;
