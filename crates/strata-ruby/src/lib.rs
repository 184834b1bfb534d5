//! Runs the Ruby of templates and functions.
//!
//! The interpreter can do no I/O, and sees the world only through a [`Host`]. A result is exact, or it
//! is *opaque*: whatever needs the outside or is not supported ends in an [`Obstacle`], which `rescue` cannot catch.
//!
//! ```text
//! text ─► Prism ─► syntax::Code ─► Program ─► Vm ◄─► Host
//!                                             ▲▼
//!                                            Ruby: objects, classes, the budget
//! ```
//!
//! All threads share a [`Program`]. A [`Ruby`] has the state of one host's run, and a [`Vm`] joins it with the host for one call.
//! This crate serves the other crates of Strata, and its items may change with any release.

mod call;
mod classes;
mod core;
mod eval;
mod host;
mod library;
pub mod limits;
mod runtime;
mod stop;
#[doc(hidden)]
pub mod syntax;

pub use call::Call;
pub use classes::{Builtin, Class, MANY, Method, hosted, method};
pub use eval::{Isolation, Vm, changes_its_receiver};
pub use host::{Alone, Host, Program, Skipped};
pub use library::{escapes, paths, shellwords};
pub use runtime::{
    Encoding, Items, Native, Options, Piece, Ruby, Str, Table, Text, Type, Value, Version, View,
};
pub use stop::{Cause, Leap, Obstacle, Result, Stop};

pub use crate::core::errors;
pub use crate::core::object::OBJECT;
pub use crate::core::random::seeded_rand;

/// A value of the rest of Strata.
type Data = strata_value::Value;
