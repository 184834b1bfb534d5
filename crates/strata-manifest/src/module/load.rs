//! Reads module directories.

use std::collections::HashMap;

use strata_diagnostics::{Diagnostic, SourceMap, did_you_mean};
use strata_syntax::{json, parse_body};

use super::source::directory;
use crate::declaration::Module;
use crate::expression::{ModuleFile, Syntax};
use crate::failure::file_code;
use crate::{Entries, FileError, Files};

/// Loads the root module, then the modules it calls, reading each directory once.
///
/// The flag is `false` if something could not be read or parsed, so that declarations may be
/// missing.
pub(crate) fn load(
    sources: &SourceMap,
    files: &dyn Files,
    errors: &mut Vec<Diagnostic>,
) -> (Vec<Module>, bool) {
    let mut loader = Loader { sources, files, errors, modules: Vec::new(), is_complete: true };
    let mut known = HashMap::new();
    let root = loader.list(".");
    if let Listed::Missing = root {
        let message = format!("the directory `{}` does not exist", files.display("."));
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
    let Loader { modules, is_complete, .. } = loader;
    (modules, is_complete)
}

enum Listed {
    Files(Vec<String>),
    Missing,
    /// The error was already reported.
    Unreadable,
}

struct Loader<'l> {
    sources: &'l SourceMap,
    files: &'l dyn Files,
    errors: &'l mut Vec<Diagnostic>,
    modules: Vec<Module>,
    is_complete: bool,
}

impl Loader<'_> {
    /// Loads the target of a call, unless it is already loaded.
    fn follow(&mut self, at: usize, call: usize, known: &mut HashMap<String, usize>) {
        let called = &self.modules[at].calls[call];
        let Some((source, span)) = called.source.clone() else { return self.is_complete = false };
        let refused = |why: String| {
            Diagnostic::error("config-module-source", why)
                .at(span, "")
                .note("`source` is relative to the calling module and must stay inside the root module's directory")
        };
        let directory = match directory(&source, &self.modules[at].directory) {
            Ok(directory) => directory,
            Err(why) => {
                self.errors.push(refused(format!("the source `{source}` is invalid: {why}")));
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
            self.errors.push(refused(message).hint(hint));
            return self.is_complete = false;
        }
        self.module(&directory, &listed);
        self.modules[at].calls[call].module = module;
        known.insert(directory, module);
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

/// Ignores case, because some programs write uppercase extensions.
fn is_configuration(name: &str) -> bool {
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
