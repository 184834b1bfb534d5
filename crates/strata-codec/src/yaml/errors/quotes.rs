//! Errors in quoted and block scalars.

use strata_diagnostics::Diagnostic;

use super::row::Row;
use super::{Context, error};

/// Quotes a string in the style that needs the fewest escapes.
pub(super) fn quoted(text: &str) -> String {
    if !text.contains(['"', '\\']) {
        format!("\"{text}\"")
    } else if !text.contains('\'') {
        format!("'{text}'")
    } else {
        format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
    }
}

pub(super) fn never_closed(context: &Context<'_>, open: usize) -> Diagnostic {
    let quote = if context.text[open..].starts_with('"') { '"' } else { '\'' };
    let error = error("the string is never closed")
        .at(context.span(open..open + 1), "opened here")
        .hint(format!("add `{quote}` where the string ends"));
    if quote == '\'' {
        error.note("in single quotes, an apostrophe is written `''`")
    } else {
        error
    }
}

/// Reports text after a closing quote. The quote was meant to be part of the string or to open
/// another one.
pub(super) fn text_after(context: &Context<'_>) -> Diagnostic {
    let close = context.text[..context.at].trim_ascii_end().len().saturating_sub(1);
    let quote = context.text.as_bytes()[close];
    let open = next_quote(&context.text[..close], context.before.last.end, quote).unwrap_or(close);
    let rest = context.value_at(context.at);
    let closing = context.span(close..close + 1);
    if context.text[open..close].contains('\n') {
        return error("the string is not closed on its line")
            .at(context.span(open..open + 1), "opened here")
            .label(closing, "closed here")
            .hint(format!("add `{}` where the string ends", char::from(quote)));
    }
    if context.open_bracket().is_some() {
        return error("missing comma between the entries").hint("add `,` after the string");
    }
    if rest == "," {
        return error("unexpected comma after the value")
            .note("YAML only uses commas between entries in brackets")
            .hint("remove the comma");
    }
    let value = context.value_at(open);
    let is_inner = close + 1 == context.at || rest.contains(char::from(quote));
    if !is_inner {
        return error("unexpected text after the string")
            .label(closing, "the string ends here")
            .hint(context.source.advise("put the whole value in quotes", quoted(value)));
    }
    let inner = value.trim_end_matches(char::from(quote)).get(1..).unwrap_or_default();
    let error = error("a quote inside the string ends it").at(closing, "the string ends here");
    if quote == b'"' {
        return error.hint(context.source.advise(
            "write `\\\"` for a quote inside the string",
            format_args!("\"{}\"", inner.replace('"', "\\\"")),
        ));
    }
    let inner = inner.replace("\\'", "'");
    error.hint(
        context.source.advise(
            "write `''` for an apostrophe",
            format_args!("'{}'", inner.replace('\'', "''")),
        ),
    )
}

pub(super) fn escape(context: &Context<'_>) -> Diagnostic {
    let string = &context.text[context.at..];
    let mut from = 0;
    let escape = loop {
        let Some(found) = string[from..].find('\\') else { break 0 };
        let at = from + found;
        let digits = match string.as_bytes().get(at + 1) {
            Some(b'x') => 2,
            Some(b'u') => 4,
            Some(b'U') => 8,
            Some(
                b'0' | b'a' | b'b' | b't' | b'\t' | b'n' | b'v' | b'f' | b'r' | b'e' | b' ' | b'"'
                | b'/' | b'\\' | b'N' | b'_' | b'L' | b'P' | b'\n' | b'\r',
            ) => 0,
            _ => break at,
        };
        let end = at + 2 + digits;
        if !string
            .as_bytes()
            .get(at + 2..end)
            .is_some_and(|digits| digits.iter().all(u8::is_ascii_hexdigit))
        {
            break at;
        }
        from = end;
    };
    let at = context.at + escape;
    let sign = context.text[at..].chars().nth(1).unwrap_or_default();
    let digits = match sign {
        'x' => 2,
        'u' => 4,
        _ => 8,
    };
    let message = match sign {
        'x' | 'u' | 'U' => format!("`\\{sign}` needs {digits} hexadecimal digits"),
        _ => "unknown escape".to_owned(),
    };
    error(message)
        .at(context.span(at..at + 1 + sign.len_utf8()), "")
        .note("in double quotes, a backslash starts an escape")
        .hint("use single quotes, which have no escapes, or write `\\\\` for a backslash")
}

/// Reports text on the same line as a block indicator, as in `>=1.2` or `| text`.
pub(super) fn text_after_block_indicator(context: &Context<'_>) -> Diagnostic {
    let sign = context.text[context.at..].chars().next().unwrap_or_default();
    error(format!("unexpected text after `{sign}`"))
        .note(format!("`{sign}` starts a string on the lines below it"))
        .hint(context.quote(context.at))
}

/// Reports a leading blank line that has more spaces than the block scalar's indentation.
pub(super) fn blank_line_too_long(context: &Context<'_>) -> Diagnostic {
    let row = Row::at(context.text, context.at);
    let blank = row.blank_above().find(|blank| blank.indent > row.indent);
    let Some(blank) = blank else { return super::layout::column(context) };
    let (start, end) = (blank.offset() - blank.indent, blank.offset());
    error("the blank line has more spaces than the text below it")
        .at(context.span(start..end), "")
        .hint("delete the spaces")
}

/// Finds the next quote that opens a string.
fn next_quote(text: &str, from: usize, quote: u8) -> Option<usize> {
    let bytes = text.as_bytes();
    let mut at = from;
    loop {
        match *bytes.get(at)? {
            b if b == quote => return Some(at),
            b'#' => at += memchr::memchr2(b'\n', b'\r', &bytes[at..])?,
            _ => at += 1,
        }
    }
}
