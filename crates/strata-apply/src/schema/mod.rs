//! The properties of each resource type.
//!
//! Reading them needs no host, so `strata validate` checks them on every system.

pub(crate) mod account;
pub(crate) mod archive;
pub(crate) mod block;
pub(crate) mod claims;
pub(crate) mod command;
pub(crate) mod defaults;
pub(crate) mod directory;
pub(crate) mod download;
pub(crate) mod git;
pub(crate) mod line;
pub(crate) mod mount;
pub(crate) mod package;
pub(crate) mod path;
pub(crate) mod reboot;
pub(crate) mod repository;
pub(crate) mod script;
pub(crate) mod service;
pub(crate) mod ssh_key;
pub(crate) mod sysctl;

use crate::properties::Properties;
#[cfg(unix)]
pub(crate) use crate::types::Desired;

/// Reads a resource. If it records an error, its result is discarded.
pub(crate) type Reader = fn(&mut Properties<'_>) -> Box<dyn Desired>;

pub(crate) const TYPES: [(&str, Reader); 19] = [
    ("archive", archive::read),
    ("block", block::read),
    ("directory", directory::read),
    ("exec", command::read_exec),
    ("file", path::read_file),
    ("git", git::read),
    ("group", account::read_group),
    ("ini_setting", line::read_ini_setting),
    ("line", line::read_line),
    ("mount", mount::read),
    ("package", package::read),
    ("reboot", reboot::read),
    ("repository", repository::read),
    ("script", script::read),
    ("service", service::read),
    ("ssh_key", ssh_key::read),
    ("symlink", path::read_symlink),
    ("sysctl", sysctl::read),
    ("user", account::read_user),
];

/// Lists the resource types of a layered project.
pub fn type_names() -> impl Iterator<Item = &'static str> {
    TYPES.iter().map(|(name, _)| *name)
}

pub(crate) fn reader(ty: &str) -> Option<Reader> {
    TYPES.iter().find(|(name, _)| *name == ty).map(|(_, read)| *read)
}

/// Without the engine, only the claims of a resource are of use.
#[cfg(not(unix))]
pub(crate) use claims::Declared as Desired;
