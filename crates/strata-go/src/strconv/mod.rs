//! Floats and quoted strings, as in Go's [`strconv`](https://pkg.go.dev/strconv) package.
//!
//! `strconv.Atoi` needs no counterpart: `str::parse::<i64>` accepts exactly the same strings.

mod format_float;
mod parse_float;
mod unquote;

pub(crate) use format_float::write_scientific;
pub use format_float::{FloatFormat, format_float, write_float};
pub use parse_float::parse_float;
pub use unquote::{UnquoteError, Unquoted, unquote, unquote_char};
