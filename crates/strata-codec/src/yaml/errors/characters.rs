//! Errors caused by look-alike and reserved characters.

use strata_diagnostics::Diagnostic;

use super::row::Row;
use super::{Context, error};
use crate::yaml::characters::is_invisible;

/// Reports a character near the error that looks like YAML syntax.
pub(super) fn look_alike(context: &Context<'_>) -> Option<Diagnostic> {
    let first = Row::at(context.text, context.before.last.start.min(context.at));
    let last = Row::at(context.text, context.at);
    let start = first.offset() - first.indent;
    let region = &context.text[start..last.offset() + last.text.len()];
    let mut before = '\n';
    for (at, c) in region.char_indices() {
        let span = context.span(start + at..start + at + c.len_utf8());
        if is_invisible(c) && matches!(before, '\n' | ':' | '-') {
            return Some(
                error(format!("the invisible character U+{:04X} is not a space", u32::from(c)))
                    .at(span, "")
                    .note("this often comes from pasting text from a document or web page")
                    .hint("delete it, or replace it with a regular space"),
            );
        }
        let intended = match c {
            '\u{ff1a}' | '\u{fe55}' | '\u{a789}' => ':',
            '\u{201c}'..='\u{201f}' if matches!(before, '\n' | ':' | '-') => '"',
            '\u{2018}'..='\u{201b}' if matches!(before, '\n' | ':' | '-') => '\'',
            _ => {
                if c != ' ' {
                    before = c;
                }
                continue;
            }
        };
        return Some(
            error(format!("found `{c}` (U+{:04X}) instead of `{intended}`", u32::from(c)))
                .at(span, "")
                .note("this often comes from pasting text from a document or web page")
                .hint(format!("replace it with `{intended}`")),
        );
    }
    None
}

/// Reports a character that cannot start an unquoted string.
pub(super) fn reserved(context: &Context<'_>, at: usize) -> Diagnostic {
    let c = context.text[at..].chars().next().unwrap_or('\n');
    if c == '%' && context.text[..at].ends_with('{') {
        return super::layout::template(context, at - 1);
    }
    if context.text[at..].starts_with("```") {
        return error("a Markdown code fence is not YAML")
            .at(context.span(at..at + 3), "")
            .hint("delete the lines that start with three backticks");
    }
    if !",[]{}#&*!|>'\"%@`?".contains(c) {
        return super::layout::column(context);
    }
    let shown = if c == '`' { "a backtick".to_owned() } else { format!("`{c}`") };
    error(format!("an unquoted string cannot start with {shown}"))
        .at(context.span(at..at), "")
        .hint(context.quote(at))
}
