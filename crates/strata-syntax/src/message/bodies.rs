//! Messages for bodies, attributes and blocks.

use super::{Context, Replacement, Wording};
use crate::error::ErrorKind as E;

pub(super) fn message(cx: &Context<'_>) -> Option<Wording> {
    Some(match cx.error.kind {
        E::ItemExpected => item_expected(cx),
        E::StrayBrace => Wording::new("unmatched closing brace")
            .hint("remove it, or check whether a block above closes too early"),
        E::QuotedName => quoted_name(cx),
        E::EqualsExpected => equals_expected(cx),
        E::ColonInBody => colon(cx),
        E::NewlineAfterAttribute => newline_expected(cx),
        E::CommaAfterAttribute => {
            Wording::new("attributes are separated by newlines, not by commas")
                .other("after this attribute")
                .hint("remove the comma and put each attribute on its own line")
                .fix("remove the comma", cx.replaced(""))
        }
        E::NewlineAfterBlock => {
            Wording::new(format!("expected a newline after the block, found {}", cx.found()))
                .other("the block begins here")
                .hint("move the rest to a new line")
        }
        E::DuplicateAttribute => Wording::new(format!("`{}` is set twice", cx.here()))
            .label("set again here")
            .other("first set here")
            .hint("remove one of them"),
        E::BlockHeaderEqual => Wording::new("unexpected `=` in a block header")
            .label("only attributes use `=`")
            .other("the labels make this a block")
            .hint("remove the `=` for a block, or the labels for an attribute"),
        E::BlockHeaderNewline => {
            Wording::new(format!("`{}` is neither an attribute nor a block", cx.related()))
                .label("the line ends before `{`")
                .other("this looks like a block type")
                .hint("put `{` on the same line as the block type, or write `name = value`")
        }
        E::BlockHeader => Wording::new(format!("expected a label or `{{`, found {}", cx.found()))
            .other("the block begins here")
            .hint("quote each label, then open the block with `{`"),
        E::UnclosedBlock => unclosed_block(cx),
        E::OneLineBlockNested => Wording::new("a single-line block cannot contain another block")
            .hint("put each item and the closing `}` on separate lines"),
        E::OneLineBlockComma => Wording::new("a single-line block can contain only one attribute")
            .other("the block begins here")
            .hint("put each attribute and the closing `}` on separate lines, without commas"),
        E::OneLineBlockNewline => Wording::new("a single-line block must close on the same line")
            .label("the line ends here")
            .other("the block begins here")
            .hint("add a newline after `{`, or close the block with `}` on the same line"),
        E::OneLineBlock => Wording::new(format!("expected `}}`, found {}", cx.found()))
            .other("the single-line block begins here")
            .hint("put each item and the closing `}` on separate lines"),
        E::TemplateInLabel => Wording::new("a label must be a literal string")
            .other("the label begins here")
            .hint(format!(
                "use a fixed string, or escape `{0}` as `{1}{0}`",
                cx.here(),
                &cx.here()[..1.min(cx.here().len())]
            )),
        _ => return None,
    })
}

fn item_expected(cx: &Context<'_>) -> Wording {
    let message = Wording::new(format!("expected an attribute or a block, found {}", cx.found()));
    if cx.here() == "{" && cx.before().trim().is_empty() {
        return message
            .hint("remove the outer braces, or use the `.json` extension if the file is JSON");
    }
    message.hint("begin with a name: `name = value` or `type \"label\" {`")
}

fn quoted_name(cx: &Context<'_>) -> Wording {
    let message = Wording::new("an attribute name cannot be quoted")
        .note("quotes are allowed on block labels and object keys");
    let line = cx.rest().lines().next().unwrap_or_default();
    let name = line.get(1..).and_then(|rest| rest.split_once('"'));
    match name.filter(|(name, _)| crate::is_identifier(name)) {
        Some((name, _)) => {
            let start = cx.error.start;
            let end = start + 1 + name.len() as u32;
            message.hint(format!("write `{name}` without the quotes")).fix(
                "remove the quotes",
                vec![Replacement(start, start + 1, ""), Replacement(end, end + 1, "")],
            )
        }
        None => message
            .hint("use an identifier, or move the pair into an object: `{ \"key\" = value }`"),
    }
}

fn equals_expected(cx: &Context<'_>) -> Wording {
    let name = cx.here();
    let message = Wording::new(format!(
        "expected `=` or a block after `{name}`, found {}",
        cx.found_related()
    ));
    match cx.related() {
        "==" => message
            .other("this is a comparison")
            .hint(format!("write `{name} =` to set it"))
            .fix("write `=`", vec![replacement(cx, "=")]),
        "." => message.hint("attribute names cannot contain dots; use an object with a quoted key"),
        "[" => message.hint("set the whole attribute instead of one element"),
        "(" => message.hint(format!("assign the result to an attribute: `name = {name}(…)`")),
        _ => message
            .hint(format!("write `{name} = value` for an attribute, or `{name} {{` for a block")),
    }
}

fn replacement(cx: &Context<'_>, text: &'static str) -> Replacement {
    let (start, end) = cx.error.other.unwrap_or_default();
    Replacement(start, end, text)
}

fn colon(cx: &Context<'_>) -> Wording {
    let after = cx.error.other.and_then(|(_, end)| cx.text.get(end as usize..));
    let sign = if after.is_some_and(|rest| rest.starts_with('=')) { "" } else { " =" };
    Wording::new(format!("expected `=` after `{}`, found `:`", cx.here()))
        .other("write `=` here")
        .note("`:` can replace `=` only inside objects")
        .hint(format!("write `{} = value`", cx.here()))
        .fix("write `=`", vec![replacement(cx, sign)])
}

fn newline_expected(cx: &Context<'_>) -> Wording {
    let message =
        Wording::new(format!("expected a newline after the attribute, found {}", cx.found()))
            .other("the attribute begins here");
    match cx.here() {
        "=" => message.hint("write `==` to compare; assignments cannot be chained"),
        "!" => message.hint("write `!=` to compare, or put `!` before its operand"),
        "and" => message.hint("write `&&`"),
        "or" => message.hint("write `||`"),
        "}" => message.hint("put `}` on its own line"),
        "'" | "\"" => message.hint("join strings with a template, such as `\"${a}${b}\"`"),
        "{" => message.hint("remove the `=` if this is a block"),
        _ => message.hint(match cx.before() {
            before if before.ends_with(|c: char| c.is_ascii_digit()) => {
                "use only decimal digits in a number, or quote it to make it a string"
            }
            before if before.ends_with('"') => "escape a quote inside a string as `\\\"`",
            before if ends_in_word(before, "if") => {
                "write a conditional as `condition ? value : other`"
            }
            before if ends_in_word(before, "not") => "write `!` for \"not\"",
            _ => "move the rest to a new line, or add an operator",
        }),
    }
}

/// Checks whether the attribute's value so far is exactly `word`.
fn ends_in_word(before: &str, word: &str) -> bool {
    let rest = before.trim_end().strip_suffix(word);
    rest.is_some_and(|rest| rest.trim_end().ends_with('='))
}

fn unclosed_block(cx: &Context<'_>) -> Wording {
    let message = Wording::new("this block is not closed").hint("close it with `}`");
    // After an earlier error, the primary location is the end of the file instead of the brace.
    if cx.here() == "{" {
        return message
            .label("`{` without `}`")
            .note("the missing `}` may belong to a nested block or object");
    }
    Wording::new("a block is not closed")
        .label("the file ends here")
        .other("the block is opened here")
        .hint("close it with `}`")
}
