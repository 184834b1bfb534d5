//! Finds the names that the parser has skipped while it recovered from an error.

use crate::tree::{Expr, Kind};

/// Lists the variables and the quoted words that are not in the tree, or are there only as the rest of a statement.
pub(super) fn names<'t>(text: &'t str, root: &Expr<'_>) -> Vec<&'t str> {
    let mut is_kept = vec![false; text.len()];
    for parent in root.descendants() {
        for child in &parent.children {
            let is_whole = match child.kind {
                Kind::Variable | Kind::String => parent.kind != Kind::Block,
                kind => matches!(kind, Kind::Parameter | Kind::Rest),
            };
            if is_whole && let Some(flags) = is_kept.get_mut(child.range.clone()) {
                flags.fill(true);
            }
        }
    }
    let mut names = Vec::new();
    for (at, _) in text.match_indices(['$', '\'', '"']) {
        let rest = text[at + 1..].trim_start_matches(['{', ':']);
        let length = rest.find(|c: char| !c.is_alphanumeric() && !matches!(c, '_' | ':'));
        let name = rest[..length.unwrap_or(rest.len())].trim_end_matches(':');
        let line = text[..at].rsplit('\n').next().unwrap_or_default();
        let is_comment = line.trim_start().starts_with('#');
        if !name.is_empty() && !is_kept[text.len() - rest.len()] && !is_comment {
            names.push(name);
        }
    }
    names
}
