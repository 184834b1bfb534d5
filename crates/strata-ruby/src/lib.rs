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
//!
//! # What runs
//!
//! * Syntax: ERB with Puppet's trim mode; methods, blocks, classes, modules and `rescue`.
//! * Core classes: `String`, `Symbol`, `Integer`, `Float`, `Array`, `Hash`, `Range`, `Regexp`,
//!   `MatchData`, `Enumerator`, `Struct`, `Proc`, and `Random` with a seed.
//! * Libraries: `JSON`, `YAML`, `IPAddr`, `Shellwords`, `Digest`, `Base64`, `URI`, `Set`,
//!   `Gem::Version`, and the escapes of `CGI` and `ERB::Util`.
//! * In part: the paths of `File` and `Pathname`; the digests, HMAC and PBKDF2 of `OpenSSL`;
//!   `Zlib.crc32`; `StringIO`; `Math`.
//!
//! # What is an obstacle
//!
//! * Syntax: pattern matching, flip-flops, rational and complex numbers, `redo`, `undef`, and
//!   `eval` that uses its caller's local variables.
//! * Reflection: `hash`, `object_id`, lists of methods, `prepend`, subclasses of core classes, and
//!   redefining a core method.
//! * Strings: `crypt`, encodings other than UTF-8 and binary, and the wording of some errors.
//! * Numbers: results whose last digit depends on the C library, such as `Math.sin(1)`.
//! * Regular expressions: conditionals, recursion, a group name that is used twice, and a search
//!   that backtracks too much.
//! * YAML: dates, tags of Ruby other than `!ruby/regexp`, and writing an anchor after a host has
//!   copied more than 262,144 elements.
//! * Any other constant or method that real Ruby has, or may have. A method that Ruby lacks too is
//!   an error.

mod call;
mod classes;
mod core;
mod eval;
mod host;
mod library;
pub mod limits;
mod runtime;
mod stop;
#[expect(missing_docs, reason = "only other crates of Strata use the tree")]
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
