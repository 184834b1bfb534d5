//! Development tasks that compare Strata with the reference implementations, and package it.

#[cfg(unix)]
pub mod compare;
#[cfg(unix)]
pub mod conformance;
pub mod dist;
pub mod guard;

use std::fmt::Write as _;

use sha2::{Digest as _, Sha256};

/// Returns the digest in hexadecimal.
fn sha256(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().fold(String::new(), |mut text, byte| {
        // Writing to a `String` cannot fail.
        let _ = write!(text, "{byte:02x}");
        text
    })
}

/// Compiles and runs the examples in the library manual.
#[cfg(doctest)]
#[doc = include_str!("../../docs/library.md")]
struct LibraryManual;
