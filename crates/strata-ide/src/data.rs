//! Finds what an offset in a YAML or JSON file is on.

use std::ops::Range;

use strata_codec::yaml::Outline;

use crate::request::{Request, line_after, line_before};

const KEY_FUNCTIONS: [&str; 3] = ["lookup(", "alias(", "hiera("];

/// What the text at an offset may name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// A root key: as such, under `lookup_options`, or in a token.
    Key,
    /// The path after `%{facts.`.
    Fact,
    /// A word in a value, such as the name of a class.
    Word,
}

/// Returns the name around an offset.
pub(crate) fn name_at(request: &Request<'_>, offset: usize) -> Option<(Role, Range<usize>)> {
    let text = &**request.text;
    let outline = Outline::new(request.valid_text());
    if outline.comments.iter().any(|comment| comment.contains(&offset)) {
        return None;
    }
    let on_key = outline.entries.iter().find(|it| it.key.start <= offset && offset <= it.key.end);
    if let Some(entry) = on_key {
        let parent = entry.parent.map(|at| &outline.entries[at]);
        let is_options = |it: &strata_codec::yaml::WrittenEntry| {
            it.parent.is_none()
                && it.name.is_some_and(|name| name.as_str() == Some("lookup_options"))
        };
        if parent.is_none_or(is_options) {
            let quote = usize::from(text[entry.key.clone()].starts_with(['"', '\'']));
            return Some((Role::Key, entry.key.start + quote..entry.key.end - quote));
        }
    }
    let (role, typed) = typed_at(text, offset)?;
    let after = line_after(text, offset);
    let rest = after.split(|c: char| !is_in_name(c) || c == '.' && role != Role::Word).next()?;
    let name = format!("{typed}{rest}");
    Some((role, offset - typed.len()..offset - typed.len() + name.trim_end_matches(':').len()))
}

/// Finds the key at an offset at any depth, with the names from its root key down to it. Positions in lists are left out.
pub(crate) fn nested_key_at(
    request: &Request<'_>,
    offset: usize,
) -> Option<(Range<usize>, Vec<String>)> {
    let entries = Outline::new(request.valid_text()).entries;
    let entry = entries.iter().find(|it| it.key.start <= offset && offset <= it.key.end)?;
    let mut names = Vec::new();
    for above in std::iter::successors(Some(entry), |it| Some(&entries[it.parent?])) {
        names.push(above.name?.to_string());
    }
    names.reverse();
    Some((entry.key.clone(), names))
}

/// Returns the part of a name that ends at an offset. It looks only at that line, which may be half typed.
pub(crate) fn typed_at(text: &str, offset: usize) -> Option<(Role, &str)> {
    let line = line_before(text, offset);
    let lead = line.trim_end_matches(is_in_name);
    let typed = &line[lead.len()..];
    if line.trim_start().starts_with('#') {
        return None;
    }
    let before_quote = lead.strip_suffix(['"', '\'']);
    if before_quote.unwrap_or(lead).is_empty()
        || before_quote.is_some_and(|it| KEY_FUNCTIONS.iter().any(|name| it.ends_with(name)))
    {
        return Some((Role::Key, typed));
    }
    if lead.ends_with("%{") {
        return Some((Role::Fact, typed.trim_start_matches("::").strip_prefix("facts.")?));
    }
    let start = offset - line.len();
    let root_line =
        text[..start].lines().rev().find(|it| it.starts_with(|c: char| !" \t#".contains(c)));
    let is_option = root_line.is_some_and(|it| it.starts_with("lookup_options"))
        && before_quote.unwrap_or(lead).trim().is_empty();
    Some((if is_option { Role::Key } else { Role::Word }, typed))
}

/// Returns what to insert after a key that is completed at an offset.
pub(crate) fn suffix_of_key(text: &str, offset: usize) -> &'static str {
    let is_alone = line_before(text, offset).chars().all(is_in_name);
    if is_alone && line_after(text, offset).trim().is_empty() { ": " } else { "" }
}

fn is_in_name(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '_' | ':' | '-' | '.' | '/')
}
