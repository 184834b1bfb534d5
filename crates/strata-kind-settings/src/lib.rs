//! Plain settings, as a kind of site: files of YAML, JSON and TOML that merge with nothing to declare.

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

mod conventions;
mod diff;
mod encrypted_keys;
mod explain;
mod file;
mod fleet;
mod helm;
mod lint;
mod spelling;

pub use conventions::{Convention, SpringEnvironment, spring_environments};
pub use diff::diff;
pub use file::Utf16;
pub use fleet::{ABOUT, files_of_environment, fleet_of, host_of_environment, merge_settings};
pub use lint::lint;
