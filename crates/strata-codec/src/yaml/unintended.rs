//! Warnings for valid YAML that does not mean what it appears to.

use std::ops::Range;

use strata_diagnostics::Diagnostic;

use super::errors::single_colon;
use crate::source::Source;

const CODE: &str = "yaml-unintended";

/// Checks one scalar. If it is an omitted value in braces, `key` is the offset of its key.
pub(super) fn of_scalar(
    at: &Range<usize>,
    is_plain: bool,
    key: Option<usize>,
    source: Source<'_>,
) -> Option<Diagnostic> {
    match key {
        Some(key) => pair_as_key(key..at.start, source),
        None if is_plain => entry_in_value(at.clone(), source),
        None => None,
    }
}

/// Detects a `- y` line that is indented so far that it continues the value above.
fn entry_in_value(value: Range<usize>, source: Source<'_>) -> Option<Diagnostic> {
    let text = source.text().get(value)?;
    let entry =
        text.lines().skip(1).map(str::trim_ascii_start).find(|line| line.starts_with("- "))?;
    let at = entry.as_ptr().addr() - source.text().as_ptr().addr();
    Some(
        Diagnostic::warning(CODE, "this is part of the value above, not a list entry")
            .at(source.span(at..at + 1), "")
            .note("a more indented line continues an unquoted value")
            .hint("indent it like the entry above, or put the whole value in quotes"),
    )
}

/// Detects `{port:80}`, which is the key `port:80` without a value.
fn pair_as_key(key: Range<usize>, source: Source<'_>) -> Option<Diagnostic> {
    let text = source.text().get(key.clone())?.trim_ascii_end();
    let is_pair = |colon: &usize| {
        let value = &text[colon + 1..];
        let begins_value = |c: char| !c.is_ascii_whitespace() && !matches!(c, '/' | ':');
        value.starts_with(begins_value) && !text.starts_with(['"', '\''])
    };
    let colon = single_colon(text).filter(is_pair)?;
    let at = key.start + colon;
    Some(
        Diagnostic::warning(
            CODE,
            "missing space after the colon: this is read as a key without a value",
        )
        .at(source.span(at..at + 1), "")
        .hint("add a space after the colon"),
    )
}
