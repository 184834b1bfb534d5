//! Limits on the work of modules and functions. Passing one is an error, unless its comment says
//! otherwise.

/// The number of directories of local modules. Further ones get a warning, and their outputs are unknown.
pub const MAX_MODULES: usize = 1_000;

/// The depth to which modules may call modules.
pub const MAX_MODULE_DEPTH: usize = 64;

/// The number of instances of all modules, resources and `dynamic` blocks together.
pub const MAX_INSTANCES: usize = 100_000;

/// The depth to which `templatefile` may call itself.
pub const MAX_TEMPLATE_DEPTH: u32 = 32;

/// The number of templates that one call of `templatefile` may render.
pub const MAX_TEMPLATES: u32 = 10_000;

/// The number of directory entries that one call of `fileset` may visit.
pub const MAX_ENTRIES: usize = 100_000;

/// The size of the result of `base64gunzip`, in bytes.
pub const MAX_UNZIPPED: u64 = 64 << 20;

/// The cost of `bcrypt`. Each step doubles the time, and this one takes seconds.
pub const MAX_BCRYPT_COST: i64 = 16;

/// The depth to which files of Terragrunt may read each other.
pub const MAX_READ_CONFIGS: usize = 16;

/// The depth to which files named `terragrunt.stack.hcl` may generate each other.
pub(crate) const MAX_STACK_DEPTH: usize = 8;

/// The number of units and stacks below one `terragrunt.stack.hcl`, after which no further stack is expanded.
pub(crate) const MAX_COMPONENTS: usize = 10_000;

/// The number of stacks that Strata guesses for one unit. A variable that would give more stays unset.
pub(crate) const MAX_VARIANTS: usize = 64;

/// The directories of a repository that the search for stacks enters.
pub const MAX_DIRECTORIES: usize = 200_000;
