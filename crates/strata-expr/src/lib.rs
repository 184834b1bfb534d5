//! The [Expr](https://expr-lang.org) 1.17 language and [GJSON paths](gjson), evaluated over Strata
//! values.
//!
//! [`compile`] an expression once against the [`Names`] it may use, then evaluate it in any
//! [`Environment`]. Expr's own types, such as times, durations and bytes, are capsules; see
//! [`value`].
//!
//! ```
//! use strata_expr::{Names, compile};
//!
//! let program = compile("1..4 | filter(# % 2 == 0) | sum()", &Names::new())?;
//! assert_eq!(program.evaluate(&())?.as_int(), Some(6));
//! # Ok::<(), strata_expr::ExprError>(())
//! ```

mod builtins;
mod check;
mod element_reads;
mod environment;
mod error;
mod evaluate;
mod field_reads;
pub mod gjson;
mod lexer;
pub mod missing;
mod names;
mod parser;
mod program;
pub mod value;

pub use element_reads::ElementRead;
pub use environment::Environment;
pub use error::{ExprError, Stage};
pub use evaluate::limits;
pub use field_reads::{FieldRead, FieldReads, FieldSource};
pub use names::{Names, Signature, Type};
pub use program::{Program, Reference, compile};
pub use strata_diagnostics::messages::EXPR as PAGES;

/// What each error calls an unknown value. A host may pass one, and an expression fails as soon as it needs its content.
pub const UNKNOWN: &str = "an unknown value";
