//! Decides whether a string, which may have Jinja, can be the name of a file.
//!
//! Each expression is a *hole* that stands for any text. So `conf/{{ item }}.j2` fits `conf/a.j2`.

use strata_files::PathPattern;

use crate::jinja::is_template;

/// Lists the text around the holes. A string without Jinja is one piece.
pub(crate) fn pieces(text: &str) -> Vec<&str> {
    let mut pieces = Vec::new();
    let mut rest = text.trim();
    // A statement may repeat or drop any text, so nothing is known after its start.
    if let Some((before, _)) = rest.split_once("{%") {
        pieces = self::pieces(before);
        pieces.push("");
        return pieces;
    }
    while let Some((before, after)) = rest.split_once("{{") {
        pieces.push(before);
        rest = after.split_once("}}").map_or("", |(_, after)| after);
    }
    pieces.push(rest);
    pieces
}

/// Whether a string may give exactly this name.
pub(crate) fn fits(text: &str, name: &str) -> bool {
    PathPattern::of_pieces(pieces(text)).matches(name)
}

/// Whether a string says nothing about the last part of a path, as `{{ item }}` and `*` do.
pub(crate) fn is_any_name(text: &str) -> bool {
    let has_hole = is_template(text) || text.contains('*');
    has_hole && pieces(text).iter().all(|piece| piece.chars().all(|c| "./*".contains(c)))
}

/// Whether a string says nothing about a path but its extension, as `{{ item }}.conf.j2` does.
pub(crate) fn has_only_extension(text: &str) -> bool {
    let text = text.replace('*', "{{ }}");
    let pieces = pieces(&text);
    let [others @ .., last] = &pieces[..] else { return false };
    let is_separator = |piece: &&str| piece.chars().all(|c| "./-_".contains(c));
    !others.is_empty()
        && others.iter().all(is_separator)
        && last.starts_with('.')
        && !last.contains('/')
}

/// Whether a relative path may lead to a file, or to a directory above it, from anywhere.
pub(crate) fn may_name(text: &str, path: &str) -> bool {
    let text = text.replace('*', "{{ }}");
    let mut text = text.trim().trim_end_matches('/');
    // In `{{ playbook_dir }}/../files/a`, only the end is certain.
    if let Some((_, end)) = text.rsplit_once("../") {
        text = end;
    } else if let ["", second, ..] = pieces(text)[..]
        && second.starts_with('/')
        && let Some((_, end)) = text.split_once("}}/")
    {
        // The hole of `{{ playbook_dir }}/a` may be the top itself.
        text = end;
    }
    text = text.trim_start_matches("./");
    if text.is_empty() || text.starts_with('/') {
        return false;
    }
    let mut ends = path.match_indices('/').map(|(at, _)| at).chain([path.len()]);
    ends.any(|end| fits_end(text, &path[..end]))
}

/// Whether a string may give the last parts of a path.
fn fits_end(text: &str, path: &str) -> bool {
    let mut starts = path.match_indices('/').map(|(at, _)| at + 1).chain([0]);
    starts.any(|start| fits(text, &path[start..]))
}

/// Whether a template may call a lookup.
pub(crate) fn has_lookup(text: &str) -> bool {
    ["lookup", "query", "q("].iter().any(|word| text.contains(word))
}

fn is_of_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

/// Lists the words of a text, which may be names of variables.
pub(crate) fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c| !is_of_word(c)).filter(|word| !word.is_empty())
}

/// Whether a text has a name, and not only as a part of a longer one.
pub(crate) fn has_word(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(at, _)| {
        !text[..at].ends_with(is_of_word) && !text[at + word.len()..].starts_with(is_of_word)
    })
}
