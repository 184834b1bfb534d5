//! The properties of each resource type.
//!
//! Reading them needs no host, so `strata validate` checks them on every system.

pub(crate) mod account;
pub(crate) mod archive;
pub(crate) mod command;
pub(crate) mod package;
pub(crate) mod path;
pub(crate) mod service;

use crate::properties::Properties;
#[cfg(unix)]
pub(crate) use crate::types::Desired;

/// Reads a resource. If it records an error, its result is discarded.
pub(crate) type Reader = fn(&mut Properties<'_>) -> Box<dyn Desired>;

pub(crate) const TYPES: [(&str, Reader); 9] = [
    ("archive", archive::read),
    ("directory", path::read_directory),
    ("exec", command::read_exec),
    ("file", path::read_file),
    ("group", account::read_group),
    ("package", package::read),
    ("service", service::read),
    ("symlink", path::read_symlink),
    ("user", account::read_user),
];

pub(crate) fn reader(ty: &str) -> Option<Reader> {
    TYPES.iter().find(|(name, _)| *name == ty).map(|(_, read)| *read)
}

/// Without the engine, nothing is asked of a resource once it is valid.
#[cfg(not(unix))]
pub(crate) trait Desired {}

#[cfg(not(unix))]
impl<T> Desired for T {}
