//! Recognizes the files of Terraform and Terragrunt in hidden directories, such as `.infra/main.tf`.
//!
//! The guess finds few stacks there, and most hidden files belong to other tools. But a diff must not pass over code.

use std::path::Path;

use strata_files::path::below;
use strata_site::diff::Gap;
use strata_terraform::stacks::{Listing, Repository};

use super::paths::{has_extension, is_in_any, is_incidental, is_terraform_file};
use super::revisions::DiffContext;
use crate::diff::gaps;

/// Returns the innermost hidden directory around a file, unless the file is in a tool's copy of code, such as `.terraform`.
pub(super) fn around(path: &str) -> Option<&str> {
    let mut innermost = None;
    for (end, _) in path.match_indices('/') {
        let name = path[..end].rsplit('/').next()?;
        if Listing::has_only_copies(name) {
            return None;
        }
        if name.starts_with('.') {
            innermost = Some(&path[..end]);
        }
    }
    innermost
}

/// Returns the gap for a file in the directory `hidden`, or `None` if it belongs to no module or unit there.
pub(super) fn gap_for(path: &str, hidden: &str, context: &DiffContext<'_>) -> Option<Gap> {
    let inner = below(hidden, path)?;
    if is_incidental(Path::new(inner)) {
        return None;
    }
    let directory = Repository::new(&context.site.repository.locate(hidden), ".", None);
    for files in context.revisions.files() {
        let Ok(listing) = Listing::read(&*files, &directory) else { continue };
        let is_hcl = has_extension(Path::new(inner), &["hcl"]);
        let units = &listing.terragrunt_units;
        if is_in_any(units, inner) || (is_hcl && !units.is_empty()) {
            return Some(gaps::TERRAGRUNT);
        }
        if is_in_any(&listing.modules, inner) || is_terraform_file(inner) {
            return Some(Gap::UNCALLED_MODULE);
        }
    }
    None
}
