//! Caches the files that expressions read.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use sha2::{Digest, Sha256};
use strata_eval::{FunctionError, Program};
use strata_value::{Key, Marks, Value, secret_content};

use super::file_set::{depth, matching};
use super::path::Candidates;
use crate::failure::file_code;
use crate::limits::MAX_FILES;
use crate::module::{ModuleFiles, joined};
use crate::{BY_CONTENT, Entries, FileError, Files as _};

/// Shared between hosts, so that each file is read once.
pub(crate) struct FileCache {
    pub(crate) files: ModuleFiles,
    known: Mutex<HashMap<String, Arc<Content>>>,
    /// The results of `fileset` by module directory, path and pattern.
    sets: Mutex<HashMap<[String; 3], Value>>,
}

/// A file's bytes and the values lazily derived from them.
pub(crate) struct Content {
    /// The path, as messages show it.
    pub(super) name: String,
    pub(super) bytes: Arc<[u8]>,
    digest: OnceLock<[u8; 32]>,
    is_secret: OnceLock<bool>,
    text: OnceLock<Option<Value>>,
    /// The compiled template, or its first syntax error.
    pub(super) template: OnceLock<Result<Program, FunctionError>>,
}

/// The files below a directory, sorted by their relative paths.
type Tree = Vec<(Key, Arc<Content>)>;

impl FileCache {
    pub(crate) fn new(files: ModuleFiles) -> Self {
        Self { files, known: Mutex::default(), sets: Mutex::default() }
    }

    /// Reads the file named by the first argument, relative to the module in `directory`.
    pub(super) fn file(
        &self,
        directory: &str,
        arguments: &[Value],
    ) -> Result<Arc<Content>, FunctionError> {
        let (content, path) = self.find(directory, arguments)?;
        content.ok_or_else(|| self.missing(&path))
    }

    /// Reads the files that `fileset(path, "**")` lists.
    pub(super) fn tree(&self, directory: &str, arguments: &[Value]) -> Result<Tree, FunctionError> {
        let path = text(arguments, 0);
        let names = self.set(directory, &[Value::text(path), Value::text("**")])?;
        let list = |path: &str| Ok(self.files.list(path, Entries::Files).ok().flatten());
        let (_, top) = Candidates::of_directory(directory, path)?.find(list)?;
        let mut tree = Vec::new();
        for (_, name) in names.elements().into_iter().flatten() {
            let name = name.as_str().unwrap_or_default();
            let path = joined(&top, name);
            tree.push((Key::new(name), self.content(&path)?.ok_or_else(|| self.missing(&path))?));
        }
        Ok(tree)
    }

    /// Like [`Self::file`], but allows a missing file. Also returns the resolved path.
    pub(super) fn find(
        &self,
        directory: &str,
        arguments: &[Value],
    ) -> Result<(Option<Arc<Content>>, String), FunctionError> {
        Candidates::new(directory, text(arguments, 0))?.find(|path| self.content(path))
    }

    fn content(&self, path: &str) -> Result<Option<Arc<Content>>, FunctionError> {
        if let Some(content) = self.known().get(path) {
            return Ok(Some(Arc::clone(content)));
        }
        let read = self
            .files
            .read(path, u64::MAX)
            .map_err(|error| self.unreadable("file", path, error))?;
        let Some(bytes) = read else { return Ok(None) };
        let content = Arc::new(Content {
            name: self.files.display(path),
            bytes: bytes.into_shared(),
            digest: OnceLock::new(),
            is_secret: OnceLock::new(),
            text: OnceLock::new(),
            template: OnceLock::new(),
        });
        Ok(Some(Arc::clone(self.known().entry(path.to_owned()).or_insert(content))))
    }

    /// The result of `fileset`, computed once for all hosts.
    ///
    /// Unlike in Terraform, a missing directory is an error: an empty set could purge a host's copy.
    pub(super) fn set(&self, directory: &str, arguments: &[Value]) -> Result<Value, FunctionError> {
        let (path, pattern) = (text(arguments, 0), text(arguments, 1));
        let key = [directory, path, pattern].map(str::to_owned);
        if let Some(set) = self.sets().get(&key) {
            return Ok(set.clone());
        }
        let candidates = Candidates::of_directory(directory, path)?;
        let (paths, top) = candidates.find(|path| self.paths(path, depth(pattern)))?;
        let Some(paths) = paths else {
            return Err(FunctionError::argument(0, "there is no such directory")
                .code("config-file-missing")
                .detail(format!("the path is `{}`", self.files.display(&top))));
        };
        let set = matching(pattern, paths)?;
        Ok(self.sets().entry(key).or_insert(set).clone())
    }

    /// Lists the files under `top`, descending `depth` levels. Returns `None` if `top` does not
    /// exist.
    fn paths(&self, top: &str, depth: usize) -> Result<Option<Vec<String>>, FunctionError> {
        let mut found = Vec::new();
        let mut open = vec![(String::new(), depth)];
        while let Some((below, depth)) = open.pop() {
            let directory = format!("{top}/{below}");
            let directory = directory.trim_end_matches('/').trim_start_matches("./");
            let unreadable = |error| self.unreadable("directory", directory, error);
            let Some(names) = self.files.list(directory, Entries::Files).map_err(unreadable)?
            else {
                if below.is_empty() {
                    return Ok(None);
                }
                continue;
            };
            found.extend(names.into_iter().map(|name| format!("{below}{name}")));
            if depth > 0 {
                let inner = self.files.list(directory, Entries::Directories).map_err(unreadable)?;
                let inner = inner.unwrap_or_default().into_iter();
                open.extend(inner.map(|name| (format!("{below}{name}/"), depth - 1)));
            }
            if found.len() + open.len() > MAX_FILES {
                let message = format!("the pattern scans more than {MAX_FILES} files");
                let error = FunctionError::argument(0, message).code("config-limit");
                return Err(error.hint("use a directory with fewer files"));
            }
        }
        Ok(Some(found))
    }

    fn missing(&self, path: &str) -> FunctionError {
        FunctionError::argument(0, "the file does not exist")
            .code("config-file-missing")
            .detail(format!("the file is `{}`", self.files.display(path)))
    }

    fn unreadable(&self, what: &str, path: &str, error: FileError) -> FunctionError {
        let message = format!("the {what} cannot be read: {}", error.message);
        let found = FunctionError::argument(0, message)
            .code(file_code(&error))
            .detail(format!("the {what} is `{}`", self.files.display(path)));
        match error.hint {
            Some(hint) => found.hint(hint),
            None => found,
        }
    }

    fn sets(&self) -> MutexGuard<'_, HashMap<[String; 3], Value>> {
        self.sets.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn known(&self) -> MutexGuard<'_, HashMap<String, Arc<Content>>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A string argument, whose type was checked before the call.
fn text(arguments: &[Value], at: usize) -> &str {
    arguments.get(at).and_then(Value::as_str).unwrap_or_default()
}

impl Content {
    pub(super) fn digest(&self) -> [u8; 32] {
        *self.digest.get_or_init(|| Sha256::digest(&self.bytes).into())
    }

    /// Returns the marks of a value that has this content.
    pub(super) fn marks(&self) -> Marks {
        let is_secret = self.is_secret.get_or_init(|| secret_content::is_in_file(&self.bytes));
        if *is_secret { BY_CONTENT } else { Marks::NONE }
    }

    pub(super) fn text(&self) -> Result<&Value, FunctionError> {
        let text = self.text.get_or_init(|| std::str::from_utf8(&self.bytes).ok().map(Value::text));
        text.as_ref().ok_or_else(|| {
            FunctionError::argument(0, "the file is not valid UTF-8")
                .code("config-file-encoding")
                .hint("use `asset(…)` for binary files")
        })
    }
}

impl std::fmt::Debug for FileCache {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Library").finish_non_exhaustive()
    }
}
