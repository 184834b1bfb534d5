//! Reads module directories.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use strata_diagnostics::{Code, Diagnostic, SourceMap, Span, did_you_mean};
use strata_syntax::{json, parse_body};

use super::source::{Source, split};
use super::{GitSource, Lock, ModuleFiles, SharedModules, library};
use crate::credentials::is_in_git_url;
use crate::declaration::Module;
use crate::expression::{ModuleFile, Syntax};
use crate::failure::file_code;
use crate::{Entries, Failure, FileError, Files};

const SOURCE: Code = "config-module-source";

/// The code for a repository that is not pinned, or whose commit is missing.
pub(crate) const NOT_FETCHED: Code = "config-module-not-fetched";

/// The result of [`load`].
pub(crate) struct Loaded {
    /// The root module comes first.
    pub modules: Vec<Module>,
    /// It is `false` if something could not be read or parsed, so that declarations may be missing.
    pub is_complete: bool,
    pub files: ModuleFiles,
    /// The repositories that the modules name, fetched or not, each with its first `source`.
    pub repositories: BTreeMap<GitSource, Span>,
}

/// Loads the root module, then the modules it calls, reading each directory once.
///
/// Without a `lock`, it reads the lock file when a module needs that.
pub(crate) fn load(
    sources: &SourceMap,
    root: Arc<dyn Files>,
    shared: &dyn SharedModules,
    lock: Option<&Lock>,
    errors: &mut Vec<Diagnostic>,
) -> Loaded {
    let mut loader = Loader {
        sources,
        files: ModuleFiles::new(root),
        shared,
        lock: lock.cloned().map(Ok),
        repositories: BTreeMap::new(),
        errors,
        modules: Vec::new(),
        is_complete: true,
    };
    let mut known = HashMap::new();
    let root = loader.list(".");
    if let Listed::Missing = root {
        let message = format!("the directory `{}` does not exist", loader.files.display("."));
        let error = Diagnostic::error("config-directory-missing", message);
        let hint = "pass the directory that contains the `*.hcl` files";
        loader.errors.push(error.hint(hint));
    } else {
        loader.module(".", &root);
    }
    known.insert(".".to_owned(), 0);
    let mut at = 0;
    while at < loader.modules.len() {
        for call in 0..loader.modules[at].calls.len() {
            loader.follow(at, call, &mut known);
        }
        at += 1;
    }
    let Loader { modules, is_complete, files, repositories, .. } = loader;
    Loaded { modules, is_complete, files, repositories }
}

enum Listed {
    Files(Vec<String>),
    Missing,
    /// The error was already reported.
    Unreadable,
}

struct Loader<'l> {
    sources: &'l SourceMap,
    files: ModuleFiles,
    shared: &'l dyn SharedModules,
    lock: Option<Result<Lock, Failure>>,
    repositories: BTreeMap<GitSource, Span>,
    errors: &'l mut Vec<Diagnostic>,
    modules: Vec<Module>,
    is_complete: bool,
}

impl Loader<'_> {
    /// Loads the target of a call, unless it is already loaded.
    fn follow(&mut self, at: usize, call: usize, known: &mut HashMap<String, usize>) {
        let called = &self.modules[at].calls[call];
        let Some((source, span)) = called.source.clone() else { return self.is_complete = false };
        let directory = match self.open(&source, span, at) {
            Ok(directory) => directory,
            Err(failure) => {
                for error in failure.diagnostics {
                    // Each call may meet the same broken lock file.
                    if !self.errors.contains(&error) {
                        self.errors.push(error);
                    }
                }
                return self.is_complete = false;
            }
        };
        if let Some(module) = known.get(&directory) {
            return self.modules[at].calls[call].module = *module;
        }
        let module = self.modules.len();
        let listed = self.list(&directory);
        if let Listed::Missing = listed {
            let message = format!("the module directory `{directory}` does not exist");
            let hint = match self.close_directory(&directory, &source) {
                Some(close) => format!("did you mean `{close}`?"),
                None => "correct the source, or create the directory".to_owned(),
            };
            self.errors.push(refused(message, span).hint(hint));
            return self.is_complete = false;
        }
        self.module(&directory, &listed);
        self.modules[at].calls[call].module = module;
        known.insert(directory, module);
    }

    /// Makes the files of a source readable, and returns their directory.
    fn open(&mut self, source: &str, span: Span, caller: usize) -> Result<String, Failure> {
        let invalid = |why: &str| {
            Failure::of_configuration(refused(
                format!("the source `{source}` is invalid: {why}"),
                span,
            ))
        };
        if is_in_git_url(source) {
            return Err(Failure::of_configuration(self.with_credentials(span)));
        }
        match Source::parse(source, &self.modules[caller].directory).map_err(invalid)? {
            Source::Git(repository, inner) => {
                self.repositories.entry(repository.clone()).or_insert(span);
                let base = self.open_repository(&repository, span)?;
                Ok(if inner == "." { base } else { joined(&base, &inner) })
            }
            Source::Library(name) => {
                let files = library::open(&name).ok_or_else(|| not_in_library(&name, span))?;
                self.files.add(source, files);
                Ok(source.to_owned())
            }
            Source::Directory(directory) => {
                let (base, _) = split(&directory);
                if !self.files.has(base) {
                    let files = self.shared.above(base.split('/').count())?;
                    self.files
                        .add(base, files.ok_or_else(|| invalid("it is outside the repository"))?);
                }
                Ok(directory)
            }
        }
    }

    /// Returns the base of its files.
    fn open_repository(&mut self, repository: &GitSource, span: Span) -> Result<String, Failure> {
        if let Some((base, _)) = self.files.fetched.get(repository) {
            return Ok(base.clone());
        }
        let missing = |message: String, hint: &str| {
            Failure::of_operation(Diagnostic::error(NOT_FETCHED, message).at(span, "").hint(hint))
        };
        let lock = self.lock.get_or_insert_with(|| Lock::read(&self.files));
        let Some(commit) = lock.as_ref().map_err(Clone::clone)?.commits.get(repository) else {
            let message = format!("`{}` has no commit for `{repository}`", Lock::FILE_NAME);
            return Err(missing(message, "run `strata fetch modules`, and commit the lock file"));
        };
        let Some(files) = self.shared.commit(commit)? else {
            let message = format!("the commit {commit:.7} of `{repository}` was not fetched");
            return Err(missing(message, "run `strata fetch modules`"));
        };
        Ok(self.files.add_commit(repository, commit, files))
    }

    /// The error quotes neither the source nor its line.
    fn with_credentials(&self, span: Span) -> Diagnostic {
        let mut error =
            Diagnostic::error(SOURCE, "the source of a module has a password or a token");
        if let Some(it) = self.sources.locate(span.start) {
            error = error.note(format!("it is in {}:{}", it.file.name(), it.line));
        }
        error.hint("remove it from the address; git's credential helpers and SSH keys work")
    }

    /// Suggests a `source` that names a similar existing directory.
    fn close_directory(&self, directory: &str, source: &str) -> Option<String> {
        let (above, name) = directory.rsplit_once('/').unwrap_or((".", directory));
        let names = self.files.list(above, Entries::Directories).ok()??;
        let close = did_you_mean(name, names.iter().map(String::as_str))?;
        Some(format!("{}{close}", source.strip_suffix(name)?))
    }

    fn list(&mut self, directory: &str) -> Listed {
        match self.files.list(directory, Entries::Files) {
            Ok(Some(names)) => {
                let of_module = |name: &String| !name.starts_with('.') && is_configuration(name);
                Listed::Files(names.into_iter().filter(of_module).collect())
            }
            Ok(None) => Listed::Missing,
            Err(error) => {
                self.unreadable(directory, &error);
                Listed::Unreadable
            }
        }
    }

    fn module(&mut self, directory: &str, listed: &Listed) {
        let before = self.errors.len();
        let names: &[String] = if let Listed::Files(names) = listed { names } else { &[] };
        let parsed: Vec<ModuleFile> =
            names.iter().filter_map(|name| self.parse(directory, name)).collect();
        self.is_complete &= self.errors.len() == before;
        if let Listed::Files(names) = listed
            && names.is_empty()
        {
            let shown = self.files.display(directory);
            let message = format!("the directory `{shown}` contains no configuration");
            let error = Diagnostic::error("config-module-empty", message).note(
                "a module consists of the `.hcl` and `.hcl.json` files directly in its directory",
            );
            let names =
                self.files.list(directory, Entries::Files).ok().flatten().unwrap_or_default();
            let terraform = names.iter().find_map(|name| Some((name, name.strip_suffix(".tf")?)));
            self.errors.push(match terraform {
                Some((name, stem)) => error.hint(format!("rename `{name}` to `{stem}.hcl`")),
                None => error.hint("use the directory that contains the configuration files"),
            });
        }
        let module = Module::read(directory, &parsed, self.errors);
        self.modules.push(Module { files: parsed, ..module });
    }

    fn parse(&mut self, directory: &str, name: &str) -> Option<ModuleFile> {
        let path = joined(directory, name);
        let bytes = match self.files.read(&path, u64::MAX) {
            Ok(bytes) => bytes?,
            Err(error) => {
                self.unreadable(&path, &error);
                return None;
            }
        };
        let shown = self.files.display(&path);
        let text = match strata_codec::decode(&shown, bytes.into_vec()) {
            Ok(text) => text,
            Err(error) => {
                self.errors.push(error);
                return None;
            }
        };
        if is_json(name) {
            let document = json::parse(text);
            let file = self.sources.add(shown, document.text().clone());
            self.errors.extend(document.diagnostics(&file).iter().cloned());
            // Invalid parts are missing from the document and would cause follow-up errors.
            let is_whole = document.errors().is_empty();
            return is_whole.then_some(ModuleFile { file, syntax: Syntax::Json(document) });
        }
        let tree = parse_body(text);
        let file = self.sources.add(shown, tree.text().clone());
        self.errors.extend(tree.diagnostics(&file).iter().cloned());
        Some(ModuleFile { file, syntax: Syntax::Native(tree) })
    }

    fn unreadable(&mut self, path: &str, error: &FileError) {
        let message = format!("`{}` cannot be read: {}", self.files.display(path), error.message);
        let mut found = Diagnostic::error(file_code(error), message);
        found.hint.clone_from(&error.hint);
        self.errors.push(found);
        self.is_complete = false;
    }
}

fn not_in_library(name: &str, span: Span) -> Failure {
    let hint = match did_you_mean(name, library::names()) {
        Some(close) => format!("did you mean `{}{close}`?", library::PREFIX),
        None => format!("it has {}", library::names().collect::<Vec<_>>().join(", ")),
    };
    let message = format!("the library has no module `{name}`");
    Failure::of_configuration(Diagnostic::error(SOURCE, message).at(span, "").hint(hint))
}

fn refused(message: String, span: Span) -> Diagnostic {
    Diagnostic::error(SOURCE, message).at(span, "").note(
        "`source` is a directory in the repository, relative to the calling module, or `git::ADDRESS//DIRECTORY?ref=TAG`",
    )
}

/// Ignores case, because some programs write uppercase extensions.
pub(crate) fn is_configuration(name: &str) -> bool {
    ends_with(name, ".hcl") || ends_with(name, ".hcl.json")
}

fn is_json(name: &str) -> bool {
    ends_with(name, ".json")
}

fn ends_with(name: &str, ending: &str) -> bool {
    let end = name.len().checked_sub(ending.len()).and_then(|at| name.get(at..));
    end.is_some_and(|end| end.eq_ignore_ascii_case(ending))
}

pub(crate) fn joined(directory: &str, name: &str) -> String {
    if directory == "." { name.to_owned() } else { format!("{directory}/{name}") }
}
