//! Decides whether a change may leave out a template, which Strata cannot read.

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_edit::select::Selector;

/// Fails if a template has each name of a path as a key, and the first one at the start of a line.
pub(super) fn check_lacks_path(file: &SourceFile, path: &Selector) -> Result<(), Diagnostics> {
    let lines = || file.text().lines();
    let has_key =
        |name| lines().any(|line| starts_with_key(line.trim_start_matches([' ', '\t', '-']), name));
    let has_start = path
        .leading_names(1)
        .is_none_or(|names| lines().any(|line| starts_with_key(line, names[0])));
    if !has_start || !path.names().all(has_key) {
        return Ok(());
    }
    let message = format!("`{}` is a template, and seems to have `{path}`", file.name());
    let hint = "change it by hand, and leave it out with `--exclude`";
    Err(Diagnostic::error("edit-skipped", message).hint(hint).into())
}

fn starts_with_key(line: &str, name: &str) -> bool {
    let rest = line.trim_start_matches(['"', '\'']).strip_prefix(name);
    rest.is_some_and(|rest| rest.trim_start_matches(['"', '\'', ' ']).starts_with([':', '=', '{']))
}
