//! Fetches the packages that Terraform modules come in: commits, archives, and the releases of a registry.

use std::path::Path;

use sha2::{Digest as _, Sha256};
use strata_diagnostics::one_line;
use strata_files::path;
use strata_terraform::{Package, RemoteSource};

use super::git::{Remote, Target};
use super::registry::{self, Location};
use super::web::{self, Credentials};
use super::{Fetched, Job, Resolved, Servers, archive, checksum, page};
use crate::{Cache, Result, failure, workers};

/// Fetches packages side by side. Git runs in `home`. The results have the order of the packages.
pub fn fetch_packages(
    packages: &[Package],
    home: &Path,
    cache: &Cache,
    servers: &Servers,
) -> Vec<Result<Fetched>> {
    cache.remove_abandoned();
    workers::map(packages, |package| {
        Job { home, cache, servers }.fetch_package(package).map_err(|mut error| {
            error.message =
                format!("cannot fetch `{}`: {}", one_line(&package.to_string()), error.message);
            error
        })
    })
}

impl Job<'_> {
    fn fetch_package(self, package: &Package) -> Result<Fetched> {
        let old = match self.cache.package(package) {
            Some((module, _)) if module.is_pinned => return Ok(Fetched { module, is_new: false }),
            old => old.map(|(module, _)| module.directory),
        };
        let (resolved, directory) = match package {
            Package::Registry { .. } => {
                let release = registry::find(package, self.servers)?;
                let (Resolved { tree, .. }, directory) = match &release.location {
                    Location::Source(source) => self.follow(source)?,
                    Location::Archive(url, credentials) => {
                        let bytes = web::download(url, *credentials, self.servers)?;
                        (self.unpack(&bytes, archive::format_of(&bytes))?, ".".to_owned())
                    }
                };
                (
                    Resolved { tree, version: release.version, is_pinned: release.is_pinned },
                    directory,
                )
            }
            Package::Page(url) => {
                let (resolved, directory) = self.follow(&page::source_at(url, self.servers)?)?;
                // The page may name another source tomorrow.
                (Resolved { is_pinned: false, ..resolved }, directory)
            }
            _ => (self.files(package)?, ".".to_owned()),
        };
        let module = self.cache.add_package(package, resolved, directory)?;
        Ok(Fetched { is_new: old.as_ref() != Some(&module.directory), module })
    }

    /// Fetches a source that a server has named, which may be a page that names another. Also returns the module's directory.
    fn follow(self, source: &RemoteSource) -> Result<(Resolved, String)> {
        let mut package = source.package.clone();
        let mut directory = source.directory.clone();
        let mut pages = 0;
        while let Package::Page(url) = &package {
            if pages == web::MAX_DETOURS {
                return Err(web::too_many_detours(url));
            }
            pages += 1;
            let next = page::source_at(url, self.servers)?;
            directory = path::join(&next.directory, &directory);
            package = next.package;
        }
        if directory.split('/').next() == Some("..") {
            return Err(failure(
                "its directory is outside its package",
                "tell the author of the module",
            ));
        }
        let resolved = self.files(&package)?;
        let directory = self.expanded(&resolved.tree, &directory)?;
        Ok((resolved, directory))
    }

    fn files(self, package: &Package) -> Result<Resolved> {
        match package {
            Package::Git { url, reference } => {
                self.commit(url, reference.as_deref().unwrap_or("HEAD"))
            }
            Package::Archive { url, format } => self.archive(url, format),
            _ => Err(failure(
                "Strata fetches only from git, from a registry, and archives from the web",
                "`tofu init` installs it, and a diff then reads that copy if both sides fit it",
            )),
        }
    }

    fn commit(self, url: &str, name: &str) -> Result<Resolved> {
        let remote = Remote::new(url, self);
        if let Some(target) = Target::of(name, &remote.references()?)
            && let Some(commit) = remote.install(&target)?
        {
            let version = if target.is_pinned && name.len() < 40 { name } else { &commit[..7] };
            return Ok(Resolved {
                version: version.to_owned(),
                tree: commit,
                is_pinned: target.is_pinned,
            });
        }
        let message = format!("the repository has no `{}`", one_line(name));
        Err(failure(message, "check the name of the tag, the branch or the commit"))
    }

    /// The file at an address may change, so it is never pinned.
    fn archive(self, url: &str, format: &str) -> Result<Resolved> {
        let (url, checksum) = checksum::split_off(url);
        let bytes = web::download(&url, Credentials::Login, self.servers)?;
        if let Some(checksum) = checksum {
            checksum::verify(&bytes, &checksum)?;
        }
        self.unpack(&bytes, format)
    }

    fn unpack(self, bytes: &[u8], format: &str) -> Result<Resolved> {
        let tree = hex::encode(Sha256::digest([b"whole\0", bytes].concat()));
        if self.cache.tree(&tree).is_none() {
            let scratch = self.cache.scratch()?;
            self.cache.add_tree(&tree, &archive::unpack_whole(bytes, format, scratch.path())?)?;
        }
        Ok(Resolved { version: tree[..7].to_owned(), tree, is_pinned: false })
    }

    /// A registry may name the only directory of an archive as `*`.
    fn expanded(self, tree: &str, directory: &str) -> Result<String> {
        let Some(rest) = directory.strip_prefix('*') else { return Ok(directory.to_owned()) };
        let entries = self.cache.tree(tree).and_then(|it| it.read_dir().ok()).into_iter().flatten();
        match &entries.flatten().collect::<Vec<_>>()[..] {
            [only] => Ok(path::clean(&format!("{}{rest}", only.file_name().to_string_lossy()))),
            _ => Err(failure("its archive has more than one directory", "tell the registry")),
        }
    }
}
