//! Reads input files, with `-` for standard input.

use std::path::Path;

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
pub(crate) use strata_repository::input::{
    CHECK_PATH, MAX_BYTES, ReadError, at_most, bytes, file, files_in, name, read, source,
};
use strata_syntax::Tree;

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

/// Returns the extension in lower case.
pub(crate) fn extension(path: &Path) -> Option<String> {
    Some(path.extension()?.to_str()?.to_ascii_lowercase())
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
        match extension(path)?.as_str() {
            "json" => Some(Self::Json),
            "yaml" | "yml" | "eyaml" => Some(Self::Yaml),
            "hcl" | "tf" | "tfvars" | "tofu" | "nomad" | "pkr" => Some(Self::Hcl),
            _ => None,
        }
    }
}
