//! Judges the comments of a data file, which often keep an old value.

use super::{content, suggests_secret};

/// Whether adjacent comments look as if they had a secret, as `# db::password: orchid` does.
pub(crate) fn may_have_secret(comments: &str, is_secret_key: impl Fn(&str) -> bool) -> bool {
    let mut keys = comments.split(['\r', '\n']).filter_map(key_of);
    // Every piece but the last is followed by a value.
    let mut names = comments.split([':', '=']).rev().skip(1);
    content::is_secret(comments) || keys.any(is_secret_key) || names.any(suggests_secret)
}

/// Returns the key of a line that is commented out.
fn key_of(comment: &str) -> Option<&str> {
    let word = comment.trim_start_matches(['#', '/', ' ', '\t']).split_whitespace().next()?;
    Some(word.strip_suffix(':')?.trim_matches(['"', '\'']))
}
