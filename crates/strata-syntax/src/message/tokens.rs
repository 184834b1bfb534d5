//! Messages for tokens, escapes and limits.

use strata_diagnostics::is_invisible;

use super::{Context, Replacement, Wording};
use crate::error::ErrorKind as E;

pub(super) fn message(cx: &Context<'_>) -> Option<Wording> {
    Some(match cx.error.kind {
        E::InvalidCharacter => invalid_character(cx),
        E::InvalidEncoding => Wording::new("invalid UTF-8")
            .note("HCL supports no other encoding")
            .hint("save the file as UTF-8"),
        E::CurlyQuote => Wording::new(format!("`{}` is a typographic quote", cx.here()))
            .note("word processors and chat apps often replace straight quotes with these")
            .hint("write `\"`")
            .fix("use a straight quote", cx.replaced("\"")),
        E::SingleQuote => single_quote(cx),
        E::Backtick => Wording::new("strings cannot use backticks")
            .hint("use double quotes, or a heredoc (`<<EOT` … `EOT`) for multiple lines"),
        E::Semicolon => Wording::new("HCL does not use `;` as a separator")
            .hint("separate attributes and blocks with newlines, and list or object items with commas"),
        E::BitwiseOperator => bitwise(cx),
        E::NewlineInQuotes => Wording::new("a quoted string cannot span multiple lines")
            .label("the line ends inside the string")
            .hint("close it with `\"`, write `\\n` for a line break, or use a heredoc"),
        E::TooLarge => Wording::new("the input is too large")
            .note("it must be smaller than 4 GiB")
            .hint("split it into several files"),
        E::TooDeep => Wording::new(format!("nested deeper than {} levels", crate::MAX_DEPTH))
            .hint("move some parts into separate attributes and refer to them"),
        E::EscapeUnknown => escape(cx),
        E::EscapeUnicodeShort => Wording::new("`\\u` needs four hexadecimal digits")
            .hint("pad it with zeros, as in `\\u00e9`"),
        E::EscapeUnicodeLong => Wording::new("`\\U` needs eight hexadecimal digits")
            .hint("pad it with zeros, as in `\\U0001f600`"),
        E::EscapeNoCharacter => Wording::new(format!("`{}` is not a valid character", cx.here()))
            .note("surrogates (D800 to DFFF) and values above 10FFFF are not Unicode characters")
            .hint("write the character itself, or `\\U` with its code point"),
        E::InvalidNumber => Wording::new("invalid number")
            .note("a number is decimal, with at most one `.` and one exponent, as in `12`, `0.5`, `1e-3`")
            .hint("if it is a version or an address, put it in quotes"),
        E::HeredocMarker => heredoc_marker(cx),
        E::UnclosedComment => Wording::new("this comment is not closed")
            .label("`/*` without `*/`")
            .hint("close it with `*/`"),
        _ => return None,
    })
}

fn invalid_character(cx: &Context<'_>) -> Wording {
    let character = cx.here().chars().next().unwrap_or('\0');
    match character {
        '$' => Wording::new("`$` is not allowed outside a string")
            .hint("write `var.name` in an expression, or `${var.name}` inside a string"),
        '@' | '?' | '\\' => Wording::new(format!("`{character}` is not allowed here"))
            .hint("if it is part of a string, put the string in quotes"),
        '\r' => Wording::new("a lone carriage return is not a valid line ending")
            .hint("save the file with LF or CRLF line endings"),
        _ if character.is_control() || character.is_whitespace() || is_invisible(character) => {
            Wording::new(format!(
                "the invisible character U+{:04X} is not allowed",
                character as u32
            ))
            .note("it was probably pasted from a document or web page")
            .hint("remove it or use a regular space")
            .fix("replace it with a space", cx.replaced(" "))
        }
        _ if cx.here().chars().count() > 1 => {
            Wording::new("invalid characters").hint("close the preceding string")
        }
        _ => Wording::new(format!("invalid character `{character}`"))
            .hint("if it is part of a string, put the string in quotes"),
    }
}

fn single_quote(cx: &Context<'_>) -> Wording {
    let message =
        Wording::new("strings cannot use single quotes").hint("enclose the string in `\"`");
    let line = cx.rest().lines().next().unwrap_or_default();
    let closing = line.get(1..).and_then(|rest| rest.find('\''));
    match closing {
        Some(len) if !line[1..=len].contains(['"', '\\']) => {
            let closing = cx.error.start + 1 + len as u32;
            let edits = vec![
                Replacement(cx.error.start, cx.error.start + 1, "\""),
                Replacement(closing, closing + 1, "\""),
            ];
            message.fix("use double quotes", edits)
        }
        _ => message,
    }
}

fn bitwise(cx: &Context<'_>) -> Wording {
    let message = Wording::new(format!("unsupported operator `{}`", cx.here()));
    match cx.here() {
        "&" => message.hint("write `&&` for \"and\"").fix("write `&&`", cx.replaced("&&")),
        "|" => message.hint("write `||` for \"or\"").fix("write `||`", cx.replaced("||")),
        "~" => message.hint("write `!` for \"not\"").fix("write `!`", cx.replaced("!")),
        _ => message.note("HCL has no bitwise operators").hint("use a function"),
    }
}

fn escape(cx: &Context<'_>) -> Wording {
    let message = Wording::new(format!("`{}` is not a valid escape", cx.here()))
        .note("the escapes are `\\n`, `\\r`, `\\t`, `\\\"`, `\\\\`, `\\uXXXX` and `\\UXXXXXXXX`");
    match cx.here() {
        "\\$" => message.hint("write `$${` for a literal `${`; a lone `$` needs no escape"),
        "\\%" => message.hint("write `%%{` for a literal `%{`; a lone `%` needs no escape"),
        "\\'" => message.hint("remove the backslash; `'` needs no escape"),
        _ => message.hint("write `\\\\` for a backslash"),
    }
}

fn heredoc_marker(cx: &Context<'_>) -> Wording {
    let message = Wording::new("invalid heredoc marker");
    let line = cx.rest().lines().next().unwrap_or_default();
    let marker = line.trim_start_matches('<').trim_start_matches('-');
    if marker.starts_with(['"', '\'']) {
        return message
            .note("the marker must be an identifier")
            .hint("write the marker without quotes, as in `<<EOT`");
    }
    if marker.trim_end() != marker && crate::is_identifier(marker.trim_end()) {
        return message
            .note("the line must end directly after the marker")
            .hint("remove the spaces after the marker");
    }
    message
        .note("a heredoc begins with `<<` or `<<-`, a name and a newline")
        .hint("end the line with a marker such as `<<EOT`")
}
