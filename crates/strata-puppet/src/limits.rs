//! The bounds on one evaluation. Passing one is the error `puppet-limit`.

/// The work of one catalog. A step is an expression, or about 16 elements or 64 bytes that an operation reads.
pub const MAX_STEPS: u64 = 20_000_000;

/// How deeply expressions, calls and classes may nest. Evaluation needs a stack of 8 MiB.
pub const MAX_NESTING: u32 = 1000;

/// The elements of one value, at all depths.
pub const MAX_ELEMENTS: u32 = 1_000_000;

/// The length of one string, in bytes.
pub const MAX_STRING_BYTES: usize = 16 << 20;

/// The resources of one catalog.
pub const MAX_RESOURCES: usize = 100_000;

/// The memory of all attributes in one catalog, and of all results of one loop, in bytes.
pub(crate) const MAX_KEPT_BYTES: u64 = 256 << 20;

/// How often defined types may declare further ones. This is Puppet's own limit.
pub const MAX_ROUNDS: u32 = 1000;

/// The size of a manifest, a template or a file that code reads, in bytes.
pub const MAX_FILE_BYTES: u64 = 16 << 20;
