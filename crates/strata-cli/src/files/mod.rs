//! What `fmt`, `edit` and `query` share: many files of HCL or YAML.

mod language;
mod search;
mod write;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_edit::select::Outline;

pub(crate) use language::{has_hcl_extension, is_code, is_other_language, is_terraform};
pub(crate) use search::{Search, find};
pub(crate) use write::{Draft, replace_all, write};

/// Finds the HCL and YAML files among paths. `-` stays as it is.
pub(crate) fn hcl_and_yaml(paths: &[PathBuf]) -> (Vec<PathBuf>, Vec<Diagnostic>) {
    if paths == [Path::new("-")] {
        return (paths.to_vec(), Vec::new());
    }
    let is_wanted = |path: &Path| has_hcl_extension(path) || language::is_yaml(path);
    find(paths, Search { is_wanted, is_recursive: true, code: "io" })
}

/// Reads a file as YAML if its name says so, and otherwise as HCL. Standard input may be either.
pub(crate) fn outline(path: &Path, file: Arc<SourceFile>) -> Result<Outline, Diagnostics> {
    if !is_code(path) {
        file.hide_values();
    }
    if language::is_yaml(path) {
        return Outline::yaml(file);
    }
    if is_other_language(path, file.text().as_bytes()) {
        let message = format!("`{}` is neither HCL nor YAML", file.name());
        return Err(Diagnostic::error("edit-language", message)
            .hint("name only such files, or their directory")
            .into());
    }
    Outline::hcl(Arc::clone(&file)).or_else(|tree| {
        if path == Path::new("-") && !crate::evaluation::begins_body(&tree) {
            return Outline::yaml(file);
        }
        Err(crate::input::syntax_errors(&tree, &file))
    })
}
