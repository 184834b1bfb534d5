//! Fetches the modules that a layered project takes from git, and pins their commits, for `strata fetch modules`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceMap, Span};
use strata_fetch::modules::{self, GitRepository, Servers};
use strata_fetch::{Cache, FETCH};
use strata_files::Memory;
use strata_files::path::{PathExt as _, join};
use strata_manifest::{Failure, GitSource, Lock};
use strata_sources::publish;

use crate::OpenProject;
use crate::compile::OnDisk;
use crate::outside::Outside;

/// Brings the modules of one root module into the cache, and keeps its lock file.
pub struct ModuleLocker<'l> {
    /// Whether each branch or tag gets its present commit, instead of the pinned one.
    pub updates: bool,
    /// Whether it may change the lock file. Otherwise, one that does not fit the configuration is an error.
    pub may_write: bool,
    root_module: PathBuf,
    cache: &'l Cache,
    servers: &'l Servers,
}

/// The result of [`ModuleLocker::update`].
#[derive(Default)]
pub struct LockUpdate {
    /// The commit of each repository, and whether it is new in the cache or in the lock file.
    pub commits: BTreeMap<GitSource, (String, bool)>,
    /// Whether the lock file was written or removed. After an error, it stays as it is.
    pub has_written: bool,
    /// The errors, and the names that have left their pinned commits.
    pub messages: Diagnostics,
}

impl<'l> ModuleLocker<'l> {
    /// Creates a locker that may write the lock file, but keeps the pinned commits.
    pub fn new(root_module: &Path, cache: &'l Cache, servers: &'l Servers) -> Self {
        let root_module = root_module.to_owned();
        Self { updates: false, may_write: true, root_module, cache, servers }
    }

    /// Fetches all modules, and brings the lock file up to date. Fails if the configuration or that file cannot be read.
    pub fn update(&self, sources: &Arc<SourceMap>) -> Result<LockUpdate, Failure> {
        let path = PathBuf::from(join(&self.root_module.slashed(), Lock::FILE_NAME));
        let before = match fs::read(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            read => Some(read.map_err(|error| cannot("read", &path, &error))?),
        };
        let outside = Outside::new(Some(self.cache.clone()), None, None);
        let files = OnDisk::without_layers(sources, &outside);
        let old = OpenProject::lock(&files, &self.root_module)?;

        // Each round may bring modules that name further repositories.
        let mut update = LockUpdate::default();
        let mut new = Lock::default();
        while !update.messages.has_errors() {
            let mut wanted = OpenProject::repositories(&files, &self.root_module, &new, sources)?;
            wanted.retain(|source, _| !new.commits.contains_key(source));
            if wanted.is_empty() {
                update.has_written = new != old;
                break;
            }
            for (source, span) in wanted {
                if let Some(commit) =
                    self.fetch(&source, old.commits.get(&source), span, &mut update)
                {
                    new.commits.insert(source, commit);
                }
            }
        }
        if update.has_written && !self.may_write {
            let message = format!("`{}` does not fit the sources of the modules", path.slashed());
            let hint = "run `strata fetch modules` without `--locked`, and commit the file";
            let error = Diagnostic::error("config-lock", message).hint(hint);
            return Err(Failure::of_operation(error));
        }
        if update.has_written {
            write(&path, before.as_deref(), &new)?;
        }
        Ok(update)
    }

    /// Fetches the commits that a revision pins, so that a diff can start from it.
    pub fn fetch_revision(&self, revision: &str) -> strata_fetch::Result<()> {
        let Some(text) = modules::file_at(&self.root_module, revision, Lock::FILE_NAME)? else {
            return Ok(());
        };
        let lock = Lock::read(&Memory::from_iter([(Lock::FILE_NAME, &*text)]));
        let lock = lock.map_err(|mut failure| failure.diagnostics.swap_remove(0))?;
        for (source, commit) in &lock.commits {
            self.repository(source).fetch_commit(commit)?;
        }
        Ok(())
    }

    /// Returns the commit to pin, unless there is an error.
    fn fetch(
        &self,
        source: &GitSource,
        pinned: Option<&String>,
        span: Span,
        update: &mut LockUpdate,
    ) -> Option<String> {
        let name = source.reference.as_deref().unwrap_or("HEAD");
        let was_cached = pinned.is_some_and(|commit| self.cache.tree(commit).is_some());
        let repository = self.repository(source);
        let fetched = match pinned {
            Some(commit) if !self.updates => repository.fetch_pinned(name, commit).map(|remark| {
                update.messages.extend(remark);
                commit.clone()
            }),
            _ => repository.fetch(name),
        };
        match fetched {
            Ok(commit) => {
                let is_new = !was_cached || pinned != Some(&commit);
                update.commits.insert(source.clone(), (commit.clone(), is_new));
                Some(commit)
            }
            Err(error) => {
                let error = error.at(span, "");
                update.messages.push(Diagnostic { severity: Severity::Error, ..error });
                None
            }
        }
    }

    fn repository<'r>(&'r self, source: &'r GitSource) -> GitRepository<'r> {
        GitRepository::new(&source.url, &self.root_module, self.cache, self.servers)
    }
}

/// Writes the lock file, or removes it if it pins nothing. `before` is the content that the file must still have.
fn write(path: &Path, before: Option<&[u8]>, lock: &Lock) -> Result<(), Failure> {
    if lock.commits.is_empty() {
        return fs::remove_file(path).map_err(|error| cannot("remove", path, &error));
    }
    let text = lock.to_text();
    let written = match before {
        Some(before) => publish::replace(path, before, text.as_bytes()),
        None => publish::create(path, text.as_bytes()),
    };
    written.map_err(|error| {
        let error = Diagnostic::error(FETCH, error.to_string());
        Failure::of_operation(error.hint("check its permissions, and run the command again"))
    })
}

fn cannot(verb: &str, path: &Path, error: &io::Error) -> Failure {
    let error = Diagnostic::error("io", format!("cannot {verb} `{}`: {error}", path.slashed()));
    Failure::of_operation(error.hint("check its permissions"))
}
