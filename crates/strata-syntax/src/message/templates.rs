//! Messages for templates.

use strata_diagnostics::did_you_mean;

use super::{Context, Wording};
use crate::error::ErrorKind as E;

const DIRECTIVES: [&str; 5] = ["if", "else", "endif", "for", "endfor"];

pub(super) fn message(cx: &Context<'_>) -> Option<Wording> {
    Some(match cx.error.kind {
        E::UnclosedQuote => Wording::new("this string is not closed")
            .label("expected a closing `\"`")
            .other("it begins here")
            .hint("close it with `\"`"),
        E::UnclosedHeredoc => unclosed_heredoc(cx),
        E::UnexpectedInTemplate => Wording::new(format!("{} is not allowed here", cx.found()))
            .hint("check whether an earlier `${` or `%{` closes too soon"),
        E::UnclosedInterpolation => Wording::new("an interpolation is not closed")
            .other("opened here")
            .hint("close it with `}`, or write `$${` for a literal `${`"),
        E::InterpolationColon => Wording::new("unexpected `:` in an interpolation")
            .other("the interpolation begins here")
            .note("`${name:…}` is shell syntax; HCL expects an expression")
            .hint("write `$${` to keep it as plain text"),
        E::InterpolationExtra => Wording::new(format!("expected `}}`, found {}", cx.found()))
            .other("the interpolation begins here")
            .hint("close the interpolation with `}`, or write `$${` to keep it as plain text"),
        E::DirectiveExpected => Wording::new(format!("expected a keyword, found {}", cx.found()))
            .other("the directive begins here")
            .hint(
                "use `if`, `else`, `endif`, `for` or `endfor`, or write `%%{` for a literal `%{`",
            ),
        E::UnknownDirective => unknown_directive(cx),
        E::DirectiveExtra => directive_extra(cx),
        E::UnclosedDirective => Wording::new("a directive is not closed")
            .label("the template ends here")
            .other("it begins here")
            .hint("close `if` with `%{ endif }` and `for` with `%{ endfor }`"),
        E::StrayDirective => Wording::new("this directive has no matching `if` or `for`")
            .hint("remove it, or add `%{ if … }` or `%{ for … }` before it"),
        E::UnexpectedDirective => Wording::new("this directive does not match the open one")
            .other("opened here")
            .note("`if` takes one `else` and ends with `endif`; `for` ends with `endfor`")
            .hint("close the inner directive before the outer one"),
        _ => return None,
    })
}

fn unclosed_heredoc(cx: &Context<'_>) -> Wording {
    let open = cx.related();
    let marker = open.trim_start_matches('<').trim_start_matches('-').trim_end();
    let message = Wording::new("this heredoc is not closed")
        .label("expected the closing marker")
        .other("it begins here");
    let (_, start) = cx.error.other.unwrap_or_default();
    let body = cx.text.get(start as usize..).unwrap_or_default();
    if body.lines().last().is_some_and(|line| line.trim() == marker) && !body.ends_with('\n') {
        return message
            .note("a newline must follow the closing marker")
            .hint(format!("add a newline after `{marker}`"));
    }
    if body.lines().any(|line| line.trim_start().starts_with(marker)) {
        return message
            .note("the closing marker must be alone on its line")
            .hint(format!("move everything after `{marker}` to the next line"));
    }
    message.hint(format!("close it with `{marker}` on its own line"))
}

fn unknown_directive(cx: &Context<'_>) -> Wording {
    let name = cx.here();
    let message = Wording::new(format!("unknown directive `{name}`"));
    match name {
        "elseif" | "elif" | "elsif" => message.hint(
            "write `%{ else }%{ if … }` and close both, or use a conditional: `${a ? b : c}`",
        ),
        "end" => message.hint("write `%{ endif }` or `%{ endfor }`"),
        _ => match did_you_mean(name, DIRECTIVES) {
            Some(close) => message.hint(format!("did you mean `{close}`?")),
            None => message.hint(
                "use `if`, `else`, `endif`, `for` or `endfor`, or write `%%{` for a literal `%{`",
            ),
        },
    }
}

fn directive_extra(cx: &Context<'_>) -> Wording {
    let message = Wording::new(format!("expected `}}`, found {}", cx.found()))
        .other("the directive begins here");
    if cx.here() == "if" {
        return message.hint("there is no `else if`: write `%{ else }%{ if … }` and close both");
    }
    message.hint("close the directive with `}`")
}
