//! Lays out a hover. Text from files must not become a link, an image or HTML.

use gen_lsp_types::{Contents, MarkupContent, MarkupKind};
use strata_ide::Hover;

use crate::lines::Lines;

pub(crate) fn convert(lines: &Lines<'_>, hover: &Hover, is_markdown: bool) -> gen_lsp_types::Hover {
    let values = hover.values.join("\n");
    // The documentation comes last, because it may be long, or leave a code block open.
    let (kind, mut parts) = if is_markdown {
        let declaration = fenced(hover.language, &hover.declaration);
        (
            MarkupKind::Markdown,
            vec![declaration, fenced("text", &values), inert(&hover.documentation)],
        )
    } else {
        (
            MarkupKind::PlainText,
            vec![hover.declaration.clone(), values, hover.documentation.clone()],
        )
    };
    parts.retain(|part| !part.is_empty());
    gen_lsp_types::Hover {
        contents: Contents::MarkupContent(MarkupContent { kind, value: parts.join("\n\n") }),
        range: Some(lines.range(&hover.range)),
    }
}

/// VS Code finds Markdown links even in a plain message, and they can run commands.
pub(crate) fn without_links(message: &str) -> String {
    message.replace("](", "] (")
}

fn fenced(language: &str, code: &str) -> String {
    if code.is_empty() {
        return String::new();
    }
    let longest_run = code.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat((longest_run + 1).max(3));
    format!("{fence}{language}\n{code}\n{fence}")
}

/// Comments in Puppet modules are Markdown, and some editors show each backslash. So this escapes little.
fn inert(markdown: &str) -> String {
    let mut text = String::new();
    let mut characters = markdown.chars().peekable();
    while let Some(character) = characters.next() {
        let next = characters.peek().copied().unwrap_or(' ');
        let needs_escape = match character {
            '<' => next.is_ascii_alphabetic() || "/!?".contains(next),
            '(' | ':' => text.ends_with(']'),
            '\\' => matches!(next, '<' | '\\'),
            _ => false,
        };
        if needs_escape {
            text.push('\\');
        }
        text.push(character);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_stays_text() {
        assert_eq!(inert("a < b, `Array[String]`"), "a < b, `Array[String]`");
        assert_eq!(inert(r"![x](u) [y]: u <img> \<b>"), r"![x]\(u) [y]\: u \<img> \\\<b>");
        assert_eq!(fenced("text", "```\n![x](u)"), "````text\n```\n![x](u)\n````");
    }
}
