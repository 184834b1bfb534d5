//! Errors in flow collections.

use strata_diagnostics::Diagnostic;

use super::quotes::quoted;
use super::row::Row;
use super::{Context, error};

const fn closing(open: u8) -> char {
    if open == b'[' { ']' } else { '}' }
}

pub(super) fn never_closed(context: &Context<'_>, open: usize) -> Diagnostic {
    let sign = context.text.as_bytes()[open];
    let what = if sign == b'[' { "list" } else { "map" };
    error(format!("`{}` is never closed", char::from(sign)))
        .at(context.span(open..open + 1), "opened here")
        .hint(format!("add `{}` where the {what} ends", closing(sign)))
}

/// Reports a missing comma, or a line that was read as an entry because a bracket is unclosed.
pub(super) fn missing_comma(context: &Context<'_>) -> Diagnostic {
    let Some(open) = context.open_bracket() else { return super::layout::second_colon(context) };
    let (first, row) = (Row::at(context.text, open), Row::at(context.text, context.at));
    if row.offset() > first.offset() && row.indent <= first.indent {
        return never_closed(context, open)
            .label(context.span(row.offset()..row.offset()), "still inside the brackets");
    }
    error("missing comma between the entries")
        .label(context.span(open..open + 1), "opened here")
        .hint(format!(
            "add `,` after each entry, or `{}` after the last",
            closing(context.text.as_bytes()[open])
        ))
}

pub(super) fn mismatch(context: &Context<'_>, open: char, close: char) -> Diagnostic {
    error(format!("`{open}` is closed by `{close}`"))
        .at(context.span(context.at..context.at + 1), "opened here")
        .hint(format!("close it with `{}`", closing(open as u8)))
}

pub(super) fn not_opened(context: &Context<'_>) -> Diagnostic {
    let sign = context.text[context.at..].chars().next().unwrap_or_default();
    error(format!("`{sign}` without an opening bracket"))
        .at(context.span(context.at..context.at + 1), "")
        .hint("remove it; if it is part of a string, put the string in quotes")
}

/// Reports text after a complete value, as in `[INFO] started` or `{{ name }}/bin`.
pub(super) fn text_after_value(context: &Context<'_>) -> Option<Diagnostic> {
    let row = Row::at(context.text, context.at);
    if context.at <= row.content() {
        return None;
    }
    let error = error("unexpected text after the value");
    let close = context.before.last.end.saturating_sub(1);
    let error = match context.text.as_bytes()[close] {
        b']' | b'}' => error.label(context.span(close..close + 1), "the value ends here"),
        _ => error,
    };
    Some(error.hint(context.source.advise(super::QUOTE, row.with_value(&quoted(row.value())))))
}
