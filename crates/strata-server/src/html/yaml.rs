//! Colors one line of YAML or JSON.
//!
//! It knows nothing of the lines around, so a line inside a block of text may get the colors of an entry.

use maud::{Html, html};

pub(crate) fn colored(line: &str) -> Html {
    let (data, comment) = line.split_at(
        unquoted(line, |before, rest| {
            rest.starts_with('#') && before.chars().next_back().is_none_or(char::is_whitespace)
        })
        .unwrap_or(line.len()),
    );
    let (start, entry) = data.split_at(data.len() - without_bullets(data).len());
    let colon = unquoted(entry, |_, rest| rest == ":" || rest.starts_with(": "));
    let (key, value) = match colon {
        Some(colon) if !entry.starts_with(['{', '[']) => (&entry[..colon], &entry[colon + 1..]),
        _ => ("", entry),
    };
    html! {
        (start)
        @if !key.is_empty() { span.key { (key) } }
        (&entry[key.len()..entry.len() - value.len()])
        @if let Some(class) = class_of(value.trim()) { span class=(class) { (value) } } @else { (value) }
        @if !comment.is_empty() { span.soft { (comment) } }
    }
}

fn without_bullets(line: &str) -> &str {
    let mut rest = line.trim_start();
    while let Some(element) = rest.strip_prefix("- ") {
        rest = element.trim_start();
    }
    rest
}

/// Finds the first place outside quotes that passes a test of the text before it and from it on.
fn unquoted(line: &str, is_wanted: impl Fn(&str, &str) -> bool) -> Option<usize> {
    let mut quote = None;
    let mut is_escaped = false;
    for (at, character) in line.char_indices() {
        let (before, rest) = line.split_at(at);
        match (quote, character) {
            (Some('"'), _) if is_escaped => is_escaped = false,
            (Some('"'), '\\') => is_escaped = true,
            (Some(open), _) if character == open => quote = None,
            // Inside a word, it is an apostrophe.
            (None, '"' | '\'') if !before.ends_with(char::is_alphanumeric) => {
                quote = Some(character);
            }
            (None, _) if is_wanted(before, rest) => return Some(at),
            _ => {}
        }
    }
    None
}

fn class_of(value: &str) -> Option<&'static str> {
    let value = value.trim_end_matches(',');
    if value == strata_site::records::SENSITIVE {
        Some("soft")
    } else if matches!(value, "true" | "false" | "null" | "~") || is_number(value) {
        Some("literal")
    } else if value.is_empty()
        || value.starts_with(['{', '[', '}', ']', '|', '>', '&', '*'])
        || value == "---"
    {
        None
    } else {
        Some("string")
    }
}

fn is_number(value: &str) -> bool {
    value.ends_with(|last: char| last.is_ascii_digit()) && value.parse::<f64>().is_ok()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::colored;

    #[test]
    fn keys_values_and_comments_are_told_apart() {
        assert_eq!(
            colored("  - a::b: 'x: #y' # z").into_string(),
            r#"  - <span class="key">a::b</span>:<span class="string"> 'x: #y' </span><span class="soft"># z</span>"#
        );
        assert!(colored("port: 80").into_string().contains(r#"<span class="literal"> 80<"#));
    }

    proptest! {
        #[test]
        fn the_text_stays_as_it_is(line in "[-a: #'\"\\\\{é1]{0,30}") {
            let markup = colored(&line).into_string();
            let text: String = markup.split(['<', '>']).step_by(2).collect();
            prop_assert_eq!(text.replace("&quot;", "\""), line);
        }
    }
}
