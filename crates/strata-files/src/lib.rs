//! How Strata's libraries get at files and secrets without doing I/O themselves.
//!
//! * [`Files`] reads and lists files, and fails with a [`FileError`].
//! * [`Memory`] serves files from memory. `Disk` (feature `disk`) serves the real file system.
//! * [`path`] handles their paths, which have `/` between names on every system.
//! * [`Decrypt`] and [`DecryptSops`] decrypt eyaml values and sops files.
//!
//! The traits live below both their users and their implementations, so neither depends on the other.
//! Users pull files one at a time because the data can decide which file is next, as in `%{lookup(…)}`.
//!
//! ```
//! use strata_files::{Files, Memory};
//!
//! let files = Memory::from_iter([("data/common.yaml", "port: 80"), ("README", "")]);
//! assert_eq!(files.glob("**/*.yaml")?, ["data/common.yaml"]);
//! assert_eq!(files.read("data/common.yaml", 1024)?.as_deref(), Some(&b"port: 80"[..]));
//! # Ok::<(), strata_files::FileError>(())
//! ```

mod changes;
mod decrypt;
#[cfg(feature = "disk")]
#[expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "this feature opts in to I/O"
)]
mod disk;
mod error;
mod files;
#[cfg(feature = "gitignore")]
pub mod gitignore;
mod glob;
pub mod limits;
mod memory;
mod old_and_new;
pub mod path;
mod path_pattern;
pub mod recent;
pub mod walk;

pub use changes::Changes;
pub use decrypt::{Decrypt, DecryptError, DecryptSops};
#[cfg(feature = "disk")]
pub use disk::Disk;
pub use error::{Cause, FileError, SourceError};
pub use files::{Contents, Entries, Files, glob_by_listing};
pub use glob::escape_glob;
pub use memory::Memory;
pub use old_and_new::{DiffSide, OldAndNew};
pub use path_pattern::PathPattern;
