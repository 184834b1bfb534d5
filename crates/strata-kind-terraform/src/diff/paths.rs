//! Tells from its path what a changed file is for, and lists the other paths that links give it.

use std::path::{Path, PathBuf};

use strata_files::Changes;
use strata_files::path::{PathExt as _, below};
use strata_site::diff::is_document;

use strata_repository::Settings;

/// The number of paths to one file that are tried. A link to a directory above itself gives endless ones.
const MAX_ALIASES: usize = 1000;

pub(super) const LOCK_FILE: &str = ".terraform.lock.hcl";

pub(super) const CODE_SUFFIXES: [&str; 4] = [".tf", ".tofu", ".tf.json", ".tofu.json"];
pub(super) const TEST_SUFFIXES: [&str; 5] =
    [".tftest.hcl", ".tofutest.hcl", ".tfmock.hcl", ".tftest.json", ".tofutest.json"];
const VARIABLE_SUFFIXES: [&str; 2] = [".tfvars", ".tfvars.json"];

/// Lists the aliases of a file: first its own path, and then each path that leads to it through links.
///
/// For example, if `live/common` links to `shared`, then `shared/a.tf` has the alias `live/common/a.tf`.
pub(super) fn aliases(path: &Path, changes: &Changes) -> Vec<PathBuf> {
    let mut aliases = vec![path.to_owned()];
    // The list is also the queue, because a link may lead to another link.
    let mut next = 0;
    while next < aliases.len() && aliases.len() < MAX_ALIASES {
        for (link, target) in &changes.links {
            if !aliases[next].starts_with(link)
                && let Ok(below_target) = aliases[next].strip_prefix(target)
            {
                aliases.push(Path::new(link).iter().chain(below_target).collect());
            }
        }
        next += 1;
    }
    aliases
}

/// Whether a file is a document, an example or a test in Go, or belongs to another tool, given its relative path.
///
/// Hidden files belong to other tools, except `.terraform` and the lock file, which chooses the providers.
pub(super) fn is_incidental(path: &Path) -> bool {
    let is_hidden = path.iter().any(|name| {
        name.as_encoded_bytes().starts_with(b".") && name != ".terraform" && name != LOCK_FILE
    });
    is_hidden
        || is_document(path)
        || path.ends_with(Settings::FILE_NAME)
        || has_extension(path, &["md", "example", "sample"])
        || path.to_string_lossy().ends_with("_test.go")
}

pub(super) fn is_variable_file(path: &str) -> bool {
    has_suffix(path, &VARIABLE_SUFFIXES)
}

/// Whether a file has code or variables of Terraform.
pub(super) fn is_terraform_file(path: &str) -> bool {
    has_suffix(path, &CODE_SUFFIXES) || is_variable_file(path)
}

pub(crate) fn is_terraform_or_terragrunt_file(path: &Path) -> bool {
    is_terraform_file(&path.slashed()) || has_extension(path, &["hcl"])
}

/// Whether a file makes its directory a unit of Terragrunt, or generates units.
pub(super) fn defines_units(path: &str) -> bool {
    let name = last_name(path);
    name.starts_with("terragrunt.") && name.contains(".hcl")
}

/// Whether an absolute path is a git submodule whose files are unknown.
pub(super) fn is_absent_submodule(path: &str, changes: &Changes) -> bool {
    changes.absent.iter().any(|submodule| submodule == path)
}

/// Whether a path is one of some directories, or is below one.
pub(crate) fn is_in_any<'d>(directories: impl IntoIterator<Item = &'d String>, path: &str) -> bool {
    directories.into_iter().any(|directory| below(directory, path).is_some())
}

pub(super) fn has_suffix(path: &str, suffixes: &[&str]) -> bool {
    suffixes.iter().any(|suffix| path.ends_with(suffix))
}

pub(super) fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    let Some(extension) = path.extension() else { return false };
    extensions.iter().any(|known| extension == *known)
}

/// Returns the part of a path after its last slash.
pub(super) fn last_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
