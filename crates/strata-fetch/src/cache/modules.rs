//! The modules in the cache.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use strata_puppet::dependencies::{Reference, Release, Source};
use strata_terraform::Package;
use tempfile::TempDir;

use super::{Cache, checkout, create_private, key, replace};
use crate::{Result, cannot_write};

/// The start of the name of a directory in which a fetch is working.
const SCRATCH: &str = ".new-";

/// After this time, such a directory is taken to be left over from a fetch that was killed.
const ABANDONED_AFTER: Duration = Duration::from_hours(24);

/// A module as it was at the last fetch.
#[derive(Clone, Debug)]
pub struct CachedModule {
    /// Where its files are.
    pub directory: PathBuf,
    /// The release, or the abbreviated commit.
    pub version: String,
    /// Whether its source always gives the same files, so that no fetch has to ask again.
    pub is_pinned: bool,
}

#[derive(Deserialize, Serialize)]
struct Record {
    tree: String,
    version: String,
    pinned: bool,
    /// For a release in a registry of Terraform, the part of the tree that it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    directory: Option<String>,
}

/// A tree that is in the cache.
pub(crate) struct Resolved {
    pub tree: String,
    pub version: String,
    pub is_pinned: bool,
}

impl Cache {
    /// Whether any module was ever fetched.
    pub fn has_modules(&self) -> bool {
        self.records().is_dir()
    }

    /// The directory in which a fetch of modules adds or replaces a record. It may not exist yet.
    pub fn records(&self) -> PathBuf {
        self.directory.join("modules-1/sources")
    }

    /// Finds the module from a source. `home` is the directory of the file that lists it.
    pub fn module(&self, source: &Source, home: &Path) -> Option<CachedModule> {
        Some(self.read_record(&self.record_path(source, home)?)?.0)
    }

    /// Finds a package of Terraform, and the directory in its files at which it starts.
    pub fn package(&self, package: &Package) -> Option<(CachedModule, String)> {
        self.read_record(&self.package_path(package))
    }

    fn read_record(&self, path: &Path) -> Option<(CachedModule, String)> {
        let Record { tree, version, pinned, directory } =
            serde_json::from_slice(&fs::read(path).ok()?).ok()?;
        let module = CachedModule { directory: self.tree(&tree)?, version, is_pinned: pinned };
        Some((module, directory.unwrap_or_else(|| ".".to_owned())))
    }

    /// Returns the directory with the files of a commit or an archive, if the cache has it.
    pub fn tree(&self, id: &str) -> Option<PathBuf> {
        let is_id = !id.is_empty() && id.bytes().all(|it| it.is_ascii_hexdigit());
        Some(self.trees().join(id)).filter(|path| is_id && path.is_dir())
    }

    /// Makes a directory in which to prepare a tree.
    pub(crate) fn scratch(&self) -> Result<TempDir> {
        let trees = self.trees();
        create_private(&trees)?;
        let scratch = tempfile::Builder::new().prefix(SCRATCH).tempdir_in(&trees);
        scratch.map_err(|error| cannot_write(&trees, &error))
    }

    /// Moves a directory from [`Self::scratch`] into place.
    pub(crate) fn add_tree(&self, id: &str, prepared: &Path) -> Result<()> {
        let target = self.trees().join(id);
        match fs::rename(prepared, &target) {
            // Another fetch was faster, and has brought the same files.
            Err(error) if !target.is_dir() => Err(cannot_write(&target, &error)),
            _ => Ok(()),
        }
    }

    /// Notes that a source gives a tree which the cache has.
    pub(crate) fn add_source(
        &self,
        source: &Source,
        home: &Path,
        resolved: Resolved,
    ) -> Result<CachedModule> {
        self.write_record(self.record_path(source, home), resolved, None)
    }

    /// Likewise for a package, which is a directory in its tree.
    pub(crate) fn add_package(
        &self,
        package: &Package,
        resolved: Resolved,
        directory: String,
    ) -> Result<CachedModule> {
        self.write_record(Some(self.package_path(package)), resolved, Some(directory))
    }

    fn write_record(
        &self,
        path: Option<PathBuf>,
        resolved: Resolved,
        directory: Option<String>,
    ) -> Result<CachedModule> {
        let Resolved { tree, version, is_pinned } = resolved;
        let record = Record { tree, version, pinned: is_pinned, directory };
        if let Some(path) = path {
            replace(&path, &serde_json::to_vec(&record).expect("it has only strings"))?;
        }
        let directory = self.trees().join(record.tree);
        Ok(CachedModule { directory, version: record.version, is_pinned })
    }

    fn package_path(&self, package: &Package) -> PathBuf {
        self.records().join(match package {
            Package::Git { url, reference } => {
                key(&["terraform-git", url, reference.as_deref().unwrap_or_default()])
            }
            Package::Registry { host, name, constraint } => {
                key(&["terraform-registry", host, name, constraint])
            }
            Package::Archive { url, format } => key(&["terraform-archive", url, format]),
            Package::Page(url) => key(&["terraform-page", url]),
            Package::Other(_) => key(&["terraform-other"]),
        })
    }

    /// Removes what killed fetches have left. The next fetch tries again if this fails.
    pub(crate) fn remove_abandoned(&self) {
        for entry in fs::read_dir(self.trees()).into_iter().flatten().flatten() {
            let age = || entry.metadata().ok()?.modified().ok()?.elapsed().ok();
            if entry.file_name().to_string_lossy().starts_with(SCRATCH)
                && age().is_some_and(|age| age > ABANDONED_AFTER)
            {
                let _ = fs::remove_dir_all(entry.path());
            }
        }
    }

    fn trees(&self) -> PathBuf {
        self.directory.join("modules-1/trees")
    }

    /// Checkouts share a record, unless the source means something else in each.
    fn record_path(&self, source: &Source, home: &Path) -> Option<PathBuf> {
        let name = match source {
            Source::Forge { forge, slug, release } => {
                let release = match release {
                    Release::Exact(text) | Release::InRange(text) => text,
                    Release::Latest => "",
                };
                key(&["forge", forge.as_deref().unwrap_or_default(), slug, release])
            }
            Source::Git { url, reference, fallback } => {
                let name = match reference {
                    Reference::Named(name) => name.clone(),
                    Reference::ControlBranch => format!(":{}", head(home).unwrap_or_default()),
                    Reference::Default => String::new(),
                };
                let is_relative = !url.contains(':') && Path::new(url).is_relative();
                let is_own = is_relative || *reference == Reference::ControlBranch;
                let home = if is_own { checkout(home) } else { String::new() };
                key(&["git", url, &name, fallback.as_deref().unwrap_or_default(), &home])
            }
            Source::Local => return None,
        };
        Some(self.records().join(name))
    }
}

/// Returns the branch of a checkout, without starting git. See gitrepository-layout(5).
fn head(home: &Path) -> Option<String> {
    let home = PathBuf::from(checkout(home));
    let top = home.ancestors().find(|it| it.join(".git").exists())?;
    let directory = match fs::read_to_string(top.join(".git")) {
        Ok(link) => top.join(link.strip_prefix("gitdir:")?.trim()),
        Err(_) => top.join(".git"),
    };
    Some(fs::read_to_string(directory.join("HEAD")).ok()?.strip_prefix("ref:")?.trim().to_owned())
}
