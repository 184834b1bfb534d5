//! Type expressions such as `object({ port = optional(number, 80) })` (Go: `ext/typeexpr`).
//!
//! [`read()`] turns an expression into a type without evaluating it, and [`type_string`] does the
//! reverse. [`Defaults`] fills in optional attributes. A [`Dialect`] reuses the grammar for other
//! type languages.

mod defaults;
mod dialect;
mod hcl;
mod message;
mod read;
#[cfg(test)]
mod tests;
mod text;

pub use defaults::Defaults;
pub use dialect::{Dialect, Field, Mode, Shape};
pub(crate) use hcl::read_native;
pub use hcl::{TypeExpression, read};
pub use read::read_dialect;
pub use strata_diagnostics::messages::HCL_TYPES as PAGES;
pub use text::type_string;
