//! Finds the input of Terragrunt that a path means.

use std::path::Path;

use strata_edit::select::{Outline, Selector};
use strata_terraform::is_terragrunt_setting;

use super::has;

/// A path into the `inputs` of a file.
pub(super) struct Input {
    pub path: Selector,
    /// Whether the file has the input, if not all of the path.
    pub exists: bool,
}

/// Translates `var.size` and `size` to `inputs.size`.
pub(super) fn input(file: &Path, outline: &Outline, selector: &Selector) -> Option<Input> {
    let first = selector.leading_names(1)?[0];
    let has_inputs = has(outline, "inputs");
    let is_terragrunt = file.ends_with("terragrunt.hcl")
        || has_inputs && file.extension().is_some_and(|extension| extension == "hcl");
    // An input can have the name of a setting, as `engine` does for a database.
    let is_own = (is_terragrunt_setting(first) || first == "local")
        && !has(outline, &format!("inputs.{first}"));
    let text = selector.to_string();
    let inside = match text.strip_prefix("var.") {
        _ if has(outline, first) => return None,
        Some(rest) if has_inputs => rest,
        None if is_terragrunt && !is_own => &text,
        _ => return None,
    };
    let path: Selector = format!("inputs.{inside}").parse().ok()?;
    let name = path.leading_names(2).map(|names| names[1]);
    let exists = name.is_some_and(|name| has(outline, &format!("inputs.{name}")));
    Some(Input { path, exists })
}
