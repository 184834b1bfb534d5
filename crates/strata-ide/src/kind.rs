//! Tells the language of a file by its name.

use std::path::{Path, PathBuf};

use strata_edit::format::EXTENSIONS;
use strata_puppet::Language;
use strata_repository::real;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FileKind {
    Puppet(Language),
    /// YAML, JSON or HOCON.
    Data,
    /// The code of a Terraform module.
    Terraform,
    /// `.tfvars`
    TerraformVariables,
    /// That of a layered project, or of any other program.
    Hcl,
    Other,
}

impl FileKind {
    pub(crate) fn of(path: &Path) -> Self {
        let name = path.file_name().unwrap_or_default().to_string_lossy().to_ascii_lowercase();
        let mut extensions = name.rsplit('.').take(name.matches('.').count());
        match (extensions.next().unwrap_or_default(), extensions.next()) {
            ("pp", _) if is_plan(path) => Self::Puppet(Language::Plan),
            ("pp", _) => Self::Puppet(Language::Manifest),
            ("epp", _) => Self::Puppet(Language::Epp),
            ("erb", _) => Self::Puppet(Language::Erb),
            ("tf" | "tofu", _) | ("json", Some("tf" | "tofu")) => Self::Terraform,
            ("tfvars", _) | ("json", Some("tfvars")) => Self::TerraformVariables,
            ("json", Some("hcl")) => Self::Hcl,
            ("yaml" | "yml" | "eyaml" | "json" | "conf", _) => Self::Data,
            (extension, _) if EXTENSIONS.contains(&extension) => Self::Hcl,
            _ => Self::Other,
        }
    }

    pub(crate) const fn is_hcl(self) -> bool {
        matches!(self, Self::Terraform | Self::TerraformVariables | Self::Hcl)
    }
}

/// Returns the [real] path of a file. But a link to a file of HCL keeps its name, as it is part of the module that has it.
pub fn path_in_module(path: &Path) -> PathBuf {
    match path.parent().zip(path.file_name()) {
        Some((directory, name)) if FileKind::of(path).is_hcl() => real(directory).join(name),
        _ => real(path),
    }
}

pub(crate) fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension().is_some_and(|own| extensions.iter().any(|it| own.eq_ignore_ascii_case(it)))
}

pub(crate) fn is_json(path: &Path) -> bool {
    has_extension(path, &["json"])
}

pub(crate) fn is_yaml(path: &Path) -> bool {
    has_extension(path, &["yaml", "yml", "eyaml"])
}

fn is_plan(path: &Path) -> bool {
    path.iter()
        .rev()
        .find(|it| *it == "plans" || *it == "manifests")
        .is_some_and(|it| it == "plans")
}
