//! Fetches modules from a Forge, from a registry of Terraform, and from git.

mod archive;
mod checksum;
mod forge;
mod git;
mod page;
mod pin;
mod registry;
mod terraform;
mod web;

use std::collections::BTreeMap;
use std::path::Path;

pub use git::{dependencies_at, file_at, usual_revisions};
pub use pin::GitRepository;
use strata_puppet::dependencies::{Module, Source};
use strata_sources::Options;
pub use terraform::fetch_packages;

use crate::cache::Resolved;
use crate::{Cache, CachedModule, Result, failure, plain, workers};

/// What the user, and not the checkout, says about servers.
#[derive(Default)]
pub struct Servers {
    /// Timeouts, proxies and certificates.
    pub http: Options,
    /// A Forge to ask instead of the one that the checkout names.
    pub forge: Option<String>,
    /// The `Authorization` header for that Forge. No other gets it.
    pub forge_authorization: Option<String>,
    /// The tokens for registries of Terraform, by their hosts in lower case.
    pub registry_tokens: BTreeMap<String, String>,
    /// The addresses of registries that need no discovery, by the hosts that sources name.
    pub registry_addresses: BTreeMap<String, String>,
    /// The user and the password for downloads of Terraform modules, by host.
    pub logins: BTreeMap<String, (String, String)>,
}

/// A module that is now in the cache.
#[derive(Debug)]
pub struct Fetched {
    /// Its files and its version.
    pub module: CachedModule,
    /// Whether the cache had something else for its source, or nothing.
    pub is_new: bool,
}

/// Fetches modules side by side, and calls `finished` after each. `home` is the directory of the file that lists them.
///
/// The results have the order of the modules. After an error, the cache has what it had for that module.
pub fn fetch(
    modules: &[Module],
    home: &Path,
    cache: &Cache,
    servers: &Servers,
    finished: &(dyn Fn() + Sync),
) -> Vec<Result<Fetched>> {
    cache.remove_abandoned();
    workers::map(modules, |module| {
        let result = Job { home, cache, servers }.fetch_source(&module.source);
        finished();
        result.map_err(|mut error| {
            error.message = format!("cannot fetch `{}`: {}", module.name, error.message);
            error
        })
    })
}

/// Copies a module to a directory. It fails if that has a file which no earlier call has written.
pub fn copy_to(module: &CachedModule, directory: &Path) -> Result<()> {
    plain::replace_directory(directory, |new| plain::copy_tree(&module.directory, new))
}

#[derive(Clone, Copy)]
struct Job<'j> {
    home: &'j Path,
    cache: &'j Cache,
    servers: &'j Servers,
}

impl Job<'_> {
    fn fetch_source(self, source: &Source) -> Result<Fetched> {
        let old = match self.cache.module(source, self.home) {
            Some(module) if module.is_pinned => return Ok(Fetched { module, is_new: false }),
            old => old,
        };
        let resolved = match source {
            Source::Forge { forge, slug, release } => {
                forge::fetch(self, forge.as_deref(), slug, release)?
            }
            Source::Git { url, reference, fallback } => {
                git::fetch(self, url, reference, fallback.as_deref())?
            }
            Source::Local => {
                return Err(failure("it has no source", "commit it to the repository"));
            }
        };
        let module = self.cache.add_source(source, self.home, resolved)?;
        Ok(Fetched { is_new: old.is_none_or(|it| it.directory != module.directory), module })
    }
}
