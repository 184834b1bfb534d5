//! The directories where Strata keeps files for its user.
//!
//! They follow the XDG Base Directory Specification, "Environment variables". On Windows, their
//! default is `%LOCALAPPDATA%`.

use std::env;
use std::path::PathBuf;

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
