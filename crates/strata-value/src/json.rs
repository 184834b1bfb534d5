//! Reading and writing JSON.
//!
//! [`write()`] produces all machine-readable output. Numbers are exact, each value has one
//! spelling, and secrets appear only if their marks are named. [`parse`] and [`Reader`] read it
//! back: `parse(write(v)) == v` for null, booleans, integers of any size, finite floats, strings,
//! lists, and maps with string keys.
//!
//! | value | JSON |
//! | --- | --- |
//! | integer | its digits, at any size |
//! | float | the shortest form that round-trips, with a point or exponent: `1.0`, `1e20` |
//! | big float | the same, but it reads back as an `f64` unless that overflows |
//! | list, tuple, set | array |
//! | map, object | object; other keys become strings: `1`, `1.5`, `true`, empty for null, JSON for the rest |
//! | capsule | its string form; bytes as Base64 (RFC 4648 §4, padded) |
//! | infinity, NaN, unknown, marked | an error that names the path, unless [`Options`] say otherwise |

pub mod grammar;
mod options;
mod printable;
mod read;
#[cfg(test)]
mod tests;
mod write;

pub use options::{JsonError, Options, Order};
pub use printable::{is_printable, printable};
pub use read::{ParseError, Read, Reader, RepeatedKey, is_valid, parse};
pub use write::{write, write_string, write_to};
