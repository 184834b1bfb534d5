//! The behavior of Go's standard library that Strata's languages and formats inherit.
//!
//! The reference implementations of HCL, Expr, Jet and Choria CCM are written in Go, so Go decides how
//! they print a float or parse a duration. Modules are named after Go's packages, and each function
//! names its counterpart in <https://pkg.go.dev/std>. The tests compare them with a real Go toolchain.
//!
//! ```
//! use strata_go::{fmt, path, time};
//!
//! assert_eq!(fmt::float(1_000_000.0), "1e+06");
//! assert_eq!(path::clean("a//b/../c/"), "a/c");
//! assert_eq!(time::format_duration(time::parse_duration("1.5h")?), "1h30m0s");
//! # Ok::<(), time::DurationError>(())
//! ```
//!
//! This crate has no value type. For lists and maps it writes the punctuation and calls a closure for
//! each element, so every language keeps its own types, limits and handling of secrets.

pub mod calendar;
pub mod fmt;
pub mod json;
pub mod path;
#[cfg(feature = "regexp")]
pub mod regexp;
pub mod strconv;
pub mod time;
pub mod unicode;
pub mod url;

/// Converts a float to an integer, discarding the fraction (`int64(n)`).
///
/// Go's [specification](https://go.dev/ref/spec#Conversions) leaves NaN and out-of-range values to the
/// platform. This follows amd64, where they become `i64::MIN`.
pub const fn int64(n: f64) -> i64 {
    // The cast already saturates at the low end.
    if n < 9_223_372_036_854_775_808.0 { n as i64 } else { i64::MIN }
}
