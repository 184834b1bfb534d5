//! The bounds on all Ruby that runs for one host. Passing one is an error that names its constant,
//! unless its comment says otherwise.

/// The work. A step is a call, a turn of a loop, or about 2 elements or 32 bytes that a method
/// reads or makes.
///
/// This ends an endless loop in about two seconds. A loop takes longer if each turn searches a very
/// long string far past the match, as `index(/a*b|a/)` can.
pub const MAX_STEPS: u64 = 10_000_000;

/// The length of one file or template, in bytes. The result of a longer one is opaque.
pub const MAX_SOURCE_BYTES: usize = 1 << 20;

/// How deeply the syntax of one file may nest.
pub const MAX_SYNTAX_DEPTH: u32 = 500;

/// How deeply running expressions, calls and the values that they walk may nest.
pub const MAX_NESTING: u32 = 2000;

/// The elements of one array or hash.
pub const MAX_ELEMENTS: usize = 1_000_000;

/// The length of one string, in bytes.
pub const MAX_STRING_BYTES: usize = 16 << 20;

/// The size of one integer, in bits.
pub const MAX_INTEGER_BITS: usize = 1 << 16;
