//! The released names for file access and decryption.

pub use strata_files::compat::{FilesError, HieraFiles as Files};
pub use strata_files::{Decrypt, DecryptError};
