//! Gives templates access to files and NATS.

use std::cell::{Cell, RefCell};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_ccm::environment::World;
use strata_diagnostics::{Diagnostics, SourceFile, SourceMap};
use strata_expr::value::string_of_bytes;
use strata_files::path::PathExt as _;
use strata_sources::{Archive, Fetcher};
use strata_value::Value;

use super::registrations::{filter, registrations};
use crate::input::{self, ReadError};
use crate::remote;

/// The stream that `ccm` keeps registrations in.
pub(super) const STREAM: &str = "REGISTRATION";

/// Relative paths start at the main file's directory, on disk or in its archive.
pub(in crate::commands) struct Outside {
    dir: PathBuf,
    archive: Option<Archive>,
    pub(super) fetcher: Fetcher,
    /// The NATS stream with the registrations.
    stream: String,
    warnings: RefCell<Diagnostics>,
    has_failed: Cell<bool>,
    has_server_failed: Cell<bool>,
}

impl Outside {
    /// For standard input, relative paths start at the working directory.
    pub(super) fn of(file: &Path, fetcher: Fetcher, stream: &str) -> Self {
        Self {
            dir: file.parent().unwrap_or(Path::new("")).to_owned(),
            archive: None,
            fetcher,
            stream: stream.to_owned(),
            warnings: RefCell::default(),
            has_failed: Cell::new(false),
            has_server_failed: Cell::new(false),
        }
    }

    /// For a manifest that the caller has read, in this directory of the disk or of its archive.
    pub(in crate::commands) fn within(
        dir: &Path,
        archive: Option<Archive>,
        fetcher: Fetcher,
    ) -> Self {
        Self { dir: dir.to_owned(), archive, ..Self::of(dir, fetcher, STREAM) }
    }

    /// Reads or fetches the main file. The returned path's extension decides how to render it.
    pub(in crate::commands) fn main(
        &mut self,
        file: &Path,
        sources: &SourceMap,
    ) -> Result<(Arc<SourceFile>, PathBuf), Diagnostics> {
        let Some(address) = file.to_str().filter(|path| path.contains("://")) else {
            return Ok((input::source(file, sources)?, file.to_owned()));
        };
        let archive = self
            .fetcher
            .archive(address)
            .map_err(|error| remote::diagnostic(&error, &self.fetcher))?;
        self.warnings.get_mut().extend(archive.not_kept.as_deref().map(remote::not_kept));
        let path = PathBuf::from(&archive.main);
        let bytes = archive.read(&archive.main).unwrap_or_default().to_vec();
        let text = strata_codec::decode(&archive.main_name, bytes)?;
        let source = sources.add(&*archive.main_name, text);
        path.parent().unwrap_or(Path::new("")).clone_into(&mut self.dir);
        self.archive = Some(archive);
        Ok((source, path))
    }

    /// Whether a file or service was unavailable.
    pub(super) fn has_failed(&self) -> bool {
        self.has_failed.get()
    }

    pub(in crate::commands) fn has_server_failed(&self) -> bool {
        self.has_server_failed.get()
    }

    fn server_failed<T>(&self, why: String) -> Result<T, String> {
        self.has_server_failed.set(true);
        self.failed(why)
    }

    fn failed<T>(&self, why: String) -> Result<T, String> {
        self.has_failed.set(true);
        Err(why)
    }

    pub(in crate::commands) fn warnings(&self) -> Diagnostics {
        self.warnings.take()
    }
}

#[cfg(unix)]
impl strata_apply::ManifestFiles for Outside {
    fn list(&self, directory: &Path) -> Result<Vec<(PathBuf, bool)>, String> {
        use std::fs::DirEntry;
        use std::io::ErrorKind;

        let directory: PathBuf = Path::new(".").join(&self.dir).join(directory).iter().collect();
        let failed = |why| format!("cannot list `{}`: {why}", directory.slashed());
        let Some(archive) = &self.archive else {
            let entry =
                |entry: DirEntry| Ok((entry.file_name().into(), entry.file_type()?.is_dir()));
            let entries = directory.read_dir().and_then(|all| all.map(|e| entry(e?)).collect());
            return entries.map_err(failed);
        };
        let first_name = |path: &Path| {
            let mut names = path.iter();
            Some((names.next()?.into(), names.next().is_some()))
        };
        let paths = archive.paths(&directory.to_string_lossy());
        let mut entries: Vec<_> = paths.into_iter().filter_map(first_name).collect();
        entries.dedup();
        if entries.is_empty() { Err(failed(ErrorKind::NotFound.into())) } else { Ok(entries) }
    }
}

impl World for Outside {
    fn read_file(&self, path: &str) -> Result<Value, String> {
        let path = self.dir.join(path);
        if let Some(archive) = self.archive.as_ref().filter(|_| path.is_relative()) {
            let path = path.to_string_lossy();
            return match archive.read(&path) {
                Some(bytes) => Ok(string_of_bytes(bytes.to_vec())),
                None => self.failed(format!("`{}` has no file `{path}`", archive.name)),
            };
        }
        match input::file(&path) {
            Ok(bytes) => Ok(string_of_bytes(bytes)),
            Err(ReadError::Failed(why)) => {
                self.failed(format!("cannot read `{}`: {why}", path.slashed()))
            }
            Err(ReadError::TooLarge(_)) => {
                let limit = input::MAX_BYTES;
                Err(format!("`{}` is larger than {limit} bytes", path.slashed()))
            }
        }
    }

    fn kv_get(&self, bucket: &str, key: &str) -> Result<Value, String> {
        let document = match self.fetcher.key_value(bucket, key) {
            Ok(document) => document,
            Err(error) => return self.server_failed(error.to_string()),
        };
        self.warnings.borrow_mut().extend(document.not_kept.as_deref().map(remote::not_kept));
        Ok(Value::text(&document.text))
    }

    fn registrations(
        &self,
        cluster: &str,
        protocol: &str,
        service: &str,
        ip: &str,
    ) -> Result<Value, String> {
        let filter = filter([cluster, protocol, service, ip])?;
        registrations(&self.fetcher, &self.stream, &filter).or_else(|why| self.server_failed(why))
    }
}
