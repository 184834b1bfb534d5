//! Reads input files, with `-` for standard input.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_syntax::Tree;
pub(crate) use strata_workspace::input::{
    CHECK_PATH, MAX_BYTES, ReadError, at_most, file, name, open,
};

/// Errors have the code `io` or `limit-bytes`.
pub(crate) fn bytes(path: &Path) -> Result<Vec<u8>, Box<Diagnostic>> {
    read(path).map_err(|error| Box::new(error.diagnostic(&name(path), "io", CHECK_PATH)))
}

pub(crate) fn source(path: &Path, sources: &SourceMap) -> Result<Arc<SourceFile>, Diagnostics> {
    let name = name(path);
    let bytes = bytes(path).map_err(|failure| Diagnostics::from(*failure))?;
    let text = strata_codec::decode(&name, bytes)?;
    Ok(sources.add(name, text))
}

/// Returns the syntax errors of an HCL file, and says if they come from its version.
pub(crate) fn syntax_errors(tree: &Tree, file: &SourceFile) -> Diagnostics {
    let mut errors = tree.diagnostics(file);
    if tree.is_hcl_1() {
        errors.push(
            Diagnostic::info(
                "hcl-version-1",
                format!("`{}` is valid HCL 1, but not HCL 2", file.name()),
            )
            .note("Terraform 0.11, Vault and Consul read HCL 1, and Strata reads only HCL 2")
            .hint("leave the file as it is for such a program, or fix the errors to upgrade it"),
        );
    }
    errors
}

pub(crate) fn read(path: &Path) -> Result<Vec<u8>, ReadError> {
    at_most(path, MAX_BYTES)
}

/// Lists the visible entries of a directory that have one of these extensions, sorted.
pub(crate) fn files_in(directory: &Path, extensions: &[&str]) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory)? {
        let (path, name) = entry.map(|entry| (entry.path(), entry.file_name()))?;
        let extension = path.extension().unwrap_or_default();
        if !name.as_encoded_bytes().starts_with(b".")
            && extensions.iter().any(|it| extension.eq_ignore_ascii_case(it))
        {
            paths.push(path);
        }
    }
    paths.sort_unstable();
    Ok(paths)
}

pub(crate) fn standard() -> Result<Vec<u8>, ReadError> {
    at_most(Path::new("-"), MAX_BYTES)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Notation {
    /// JSON; to or from HCL this is HCL JSON, unless `--plain` is given
    Json,
    /// YAML
    Yaml,
    /// HCL in native syntax
    Hcl,
}

impl Notation {
    pub(crate) fn of_path(path: &Path) -> Option<Self> {
        let extension = path.extension()?.to_str()?.to_ascii_lowercase();
        match extension.as_str() {
            "json" => Some(Self::Json),
            "yaml" | "yml" | "eyaml" => Some(Self::Yaml),
            "hcl" | "tf" | "tfvars" | "tofu" | "nomad" | "pkr" => Some(Self::Hcl),
            _ => None,
        }
    }
}
