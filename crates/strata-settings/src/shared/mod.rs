//! The rules of plain settings that this crate shares with the program `strata`.
//!
//! They are here so that both give the same result. This module does no I/O, and is not a stable API.

mod file;
mod merge;
pub mod sops;
mod toml;
mod written;

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::SourceFile;
use strata_value::Value;

pub use file::{Format, parse_yaml, read, settings_in};
pub use merge::overlay;
pub use written::AsWritten;

/// Parses a text as one value, without origins.
pub fn yaml_value(text: &str) -> Option<Value> {
    let file = SourceFile::without_place("", text.into());
    Some(yaml::read(&file, Flavor::Core, &Limits::default()).ok()?.value)
}
