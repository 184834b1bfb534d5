//! The working directory, and the directories where Strata keeps files for its user.
//!
//! The latter follow the XDG Base Directory Specification, "Environment variables". On Windows, their
//! default is `%LOCALAPPDATA%`.

use std::env;
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;

use crate::report::usage;

/// Changes the working directory, for `-C`.
pub(crate) fn enter(directory: &Path) -> Result<(), Diagnostics> {
    env::set_current_dir(directory).map_err(|error| {
        let message = format!("cannot change to the directory `{}`: {error}", directory.display());
        usage(message, "check the path after `-C`")
    })
}

pub(crate) fn cache() -> Option<PathBuf> {
    own("XDG_CACHE_HOME", ".cache")
}

pub(crate) fn state() -> Option<PathBuf> {
    own("XDG_STATE_HOME", ".local/state")
}

pub(crate) fn home() -> Option<PathBuf> {
    absolute("HOME").or_else(|| absolute("USERPROFILE"))
}

fn own(variable: &str, below_home: &str) -> Option<PathBuf> {
    let base = absolute(variable)
        .or_else(|| absolute("LOCALAPPDATA").filter(|_| cfg!(windows)))
        .or_else(|| Some(home()?.join(below_home)))?;
    Some(base.join("strata"))
}

fn absolute(variable: &str) -> Option<PathBuf> {
    env::var_os(variable).map(PathBuf::from).filter(|path| path.is_absolute())
}
