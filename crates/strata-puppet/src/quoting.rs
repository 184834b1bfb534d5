//! Keeps messages from quoting a file of code that has a literal secret.
//!
//! This reads the text, not the tree. A file with a syntax error is the one that gets quoted, and a
//! secret in a comment is still a secret.

use std::sync::Arc;

use strata_diagnostics::{SourceFile, SourceMap};

/// How far after the word `Sensitive` its argument may start. This keeps the search linear.
const MAX_CHARACTERS: usize = 512;

/// Adds a file of code to a source map. One with a literal secret is never quoted, since any excerpt could show it.
pub fn add_source(sources: &SourceMap, name: &str, text: &str) -> Arc<SourceFile> {
    add_shared_source(sources, name, text.into())
}

pub(crate) fn add_shared_source(
    sources: &SourceMap,
    name: &str,
    text: Arc<str>,
) -> Arc<SourceFile> {
    if has_literal_secret(&text) {
        sources.add_private(name, text)
    } else {
        sources.add(name, text)
    }
}

fn has_literal_secret(text: &str) -> bool {
    const NAME: &str = "Sensitive";
    memchr::memmem::find_iter(text.as_bytes(), NAME).any(|at| {
        let is_in_call = text[..at].trim_end().ends_with("new(");
        let after = text[at + NAME.len()..].chars().take(MAX_CHARACTERS).collect::<String>();
        wraps_literal(&after, is_in_call)
    })
}

/// Takes the text after the type's name, and skips to the first thing that it may convert.
fn wraps_literal(mut rest: &str, mut is_in_call: bool) -> bool {
    let mut brackets = 0_usize;
    while let Some(next) = rest.chars().next() {
        let mut length = next.len_utf8();
        match next {
            '#' => length = rest.find('\n').unwrap_or(rest.len()),
            '/' if rest.starts_with("/*") => {
                length = rest.find("*/").map_or(rest.len(), |at| at + 2);
            }
            '\'' | '"' | '@' | '0'..='9' if is_in_call && brackets == 0 => return true,
            '[' => brackets += 1,
            ']' if brackets > 0 => brackets -= 1,
            _ if brackets > 0 || next.is_whitespace() => {}
            '(' => is_in_call = true,
            ',' if is_in_call => {}
            '.' if rest.starts_with(".new") => length = ".new".len(),
            _ => return false,
        }
        rest = &rest[length..];
    }
    false
}

#[cfg(test)]
mod tests {
    use super::has_literal_secret;

    #[test]
    fn a_literal_counts_in_any_spelling() {
        for code in [
            "Sensitive('a')",
            "Sensitive.new( # why\n \"a\")",
            "Sensitive[String[1]] (/* why */ ('a'",
            "new(Sensitive, 'a')",
            "Sensitive(@(END))",
            "Sensitive(1234)",
        ] {
            assert!(has_literal_secret(code), "{code}");
        }
        for code in ["Sensitive($a)", "lookup('a', Sensitive, 'first')", "Sensitive[Enum['a']] $b"]
        {
            assert!(!has_literal_secret(code), "{code}");
        }
    }
}
