//! Tells whether a missing file is one that the job which plans supplies.

use strata_files::{Files, gitignore, path};

/// The directories with copies of modules. Git ignores them, but a file that such a copy lacks is really missing.
const COPIES: [&str; 3] = [".terraform", ".terragrunt-cache", ".terragrunt-stack"];

/// Whether a path is missing, and git would ignore it. The path and the repository's `top` are absolute.
pub fn is_ignored_and_absent(files: &dyn Files, top: &str, absolute: &str) -> bool {
    let absolute = path::clean(absolute);
    let mut names = path::below(top, &absolute).unwrap_or_default().split('/');
    !names.any(|name| COPIES.contains(&name))
        && gitignore::is_ignored_and_absent(files, top, &absolute)
}
