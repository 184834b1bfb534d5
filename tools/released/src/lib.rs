//! Uses every public item of the released commits. If this does not compile, a program that somebody
//! wrote for a release does not compile either.
//!
//! `.ci/run api` checks it. `generate/main.py COMMIT` writes the file for a new release.

#![cfg(feature = "check")]
#![allow(warnings, clippy::all, reason = "nothing calls this code, and it uses deprecated names")]

/// Compiles only if the argument has exactly this type. The second `&` rules out coercions.
fn same<T: ?Sized>(_: &&T) {}

include!("844d0fb.rs");
include!("4890d416.rs");
include!("93c6e8b6.rs");
include!("f9231bda.rs");
include!("224b265e.rs");
