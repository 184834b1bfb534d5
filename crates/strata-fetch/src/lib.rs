//! Fetches the hosts and the modules of a Puppet site, or those of Terraform stacks, into a [`Cache`], which all other commands read.
//! It also reads [`vault`], whose secrets go to no cache.
//!
//! A checkout is not trusted. It names modules and a filter for hosts, but never a command to run, or a
//! server that gets credentials. Those come from the user's options, environment and settings.
//!
//! An archive cannot write outside its module. Its symbolic links are left out, as are those in a
//! git module that lead out of it. A password in the URL of a git module reaches neither arguments
//! nor the cache.

mod bounded;
mod cache;
pub mod hosts;
pub mod modules;
mod plain;
pub mod vault;
mod workers;

use std::io;
use std::path::Path;

use strata_diagnostics::{Code, Diagnostic};

pub use cache::{Cache, CachedHost, CachedHosts, CachedModule};

/// The code of all errors.
pub const FETCH: Code = "fetch";

/// Boxed, because a diagnostic is large.
pub type Result<T> = std::result::Result<T, Box<Diagnostic>>;

fn failure(message: impl Into<String>, help: impl Into<String>) -> Box<Diagnostic> {
    Box::new(Diagnostic::error(FETCH, message).hint(help))
}

fn cannot_write(path: &Path, error: &io::Error) -> Box<Diagnostic> {
    let message = format!("cannot write to `{}`: {error}", path.display());
    failure(message, "check the permissions and the free space")
}
