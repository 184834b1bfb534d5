//! Chooses and reads the files of `edit` and `query`.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use globset::{GlobBuilder, GlobMatcher};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_edit::select::Outline;

use super::language::{
    has_hcl_extension, is_code, is_json, is_other_language, is_template, is_yaml,
};
use super::{Search, find};
use crate::output::brief::{count, first_of};

#[derive(clap::Args, Debug)]
pub(crate) struct FileOptions {
    /// Leave out the files and directories that match, for example `charts` or `'*.tfvars'`; repeatable
    #[arg(long, value_name = "GLOB", value_parser = glob)]
    exclude: Vec<GlobMatcher>,
    /// In a directory, also read the files that match, for example `'*.json'`; repeatable
    #[arg(long, value_name = "GLOB", value_parser = glob)]
    include: Vec<GlobMatcher>,
}

/// A pattern matches the end of a path, so `charts/*.yaml` also matches `k8s/charts/a.yaml`.
fn glob(text: &str) -> Result<GlobMatcher, String> {
    let text = text.trim_start_matches("./").trim_end_matches('/');
    let start = if text.starts_with('/') { "" } else { "**/" };
    let glob = GlobBuilder::new(&format!("{start}{text}")).literal_separator(true).build();
    glob.map(|glob| glob.compile_matcher()).map_err(|error| error.kind().to_string())
}

impl FileOptions {
    /// Returns the named files, and those of HCL and YAML in the named directories. `-` stays as it is.
    ///
    /// A directory's JSON needs `--include`, because most of it is generated, as `package-lock.json` is.
    pub(crate) fn find(&self, paths: &[PathBuf]) -> (Vec<PathBuf>, Vec<Diagnostic>) {
        if paths == [Path::new("-")] {
            return (paths.to_vec(), Vec::new());
        }
        let is_wanted = |path: &Path| {
            has_hcl_extension(path)
                || is_yaml(path)
                || self.include.iter().any(|it| it.is_match(path))
        };
        let (mut files, failures) =
            find(paths, Search { is_wanted: &is_wanted, is_recursive: true, code: "io" });
        let is_excluded = |path: &Path| self.exclude.iter().any(|it| it.is_match(path));
        files.retain(|file| !file.ancestors().any(is_excluded));
        (files, failures)
    }
}

/// Reads one of the files that were found for `named`. Returns `None` for a template in a directory.
pub(crate) fn outline(
    path: &Path,
    named: &[PathBuf],
    file: &Arc<SourceFile>,
) -> Result<Option<Outline>, Diagnostics> {
    let outline = read(path, Arc::clone(file));
    let may_be_template = !named.iter().any(|it| it == path) && is_template(file.text());
    if may_be_template && outline.as_ref().map_or(true, has_tag_as_value) {
        return Ok(None);
    }
    outline.map(Some)
}

/// `image: {{ .Values.image }}` is valid YAML by chance: a map whose key is a map.
fn has_tag_as_value(outline: &Outline) -> bool {
    let everything = "**".parse().expect("it is a valid path");
    outline.find(&everything).into_iter().any(|part| part.source().starts_with("{{"))
}

/// The name of a file decides its language, and HCL is the default. Standard input may have any.
fn read(path: &Path, file: Arc<SourceFile>) -> Result<Outline, Diagnostics> {
    if !is_code(path) {
        file.hide_values();
    }
    if is_yaml(path) {
        return Outline::yaml(file);
    }
    if is_json(path) {
        return Outline::json(file);
    }
    if is_other_language(path, file.text().as_bytes()) {
        let message = format!("`{}` is not HCL, YAML or JSON", file.name());
        return Err(Diagnostic::error("edit-language", message)
            .hint("name only such files, or their directory")
            .into());
    }
    Outline::hcl(Arc::clone(&file)).or_else(|tree| {
        if path != Path::new("-") || crate::evaluation::begins_body(&tree) {
            return Err(crate::input::syntax_errors(&tree, &file));
        }
        // JSON is YAML too, but must not get YAML's values.
        Outline::json(Arc::clone(&file)).or_else(|_| Outline::yaml(file))
    })
}

pub(crate) fn templates_note(names: &[String]) -> Option<Diagnostic> {
    let message = format!("skipped {}: {}", count(names.len(), "template"), first_of(names));
    let note = Diagnostic::info("edit-template", message)
        .note("they are valid only once they are rendered")
        .hint("check them by hand; `--exclude GLOB` leaves them out without this note");
    (!names.is_empty()).then_some(note)
}
