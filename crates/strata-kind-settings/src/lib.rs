//! Plain settings, as a kind of site: files of YAML, JSON and TOML that merge with nothing to declare.

#![allow(missing_docs, reason = "only other crates of Strata use most items")]

mod conventions;
mod diff;
mod encrypted_keys;
mod environments;
mod explain;
mod file;
mod file_layers;
mod find;
mod fleet;
mod lint;
mod parsed;
mod probe;
mod refusals;
mod settings;
mod site;
mod spelling;
mod stacking;
mod table;
mod uncertain;

use conventions::{Convention, spring_environments};
pub use environments::table_of_patterns;
pub use file::Utf16;
pub use find::SettingsKind;
use fleet::{ABOUT, fleet_of, host_of_environment};
pub use fleet::{files_of_environment, merge_settings};
use lint::lint;
pub use refusals::sops::{new_sops_errors, read_encrypted};
pub use settings::EnvironmentTables;
