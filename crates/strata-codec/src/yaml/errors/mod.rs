//! Turns parser errors into actionable diagnostics.
//!
//! The parser reports where it got stuck, which is often a line or more after the cause. This
//! module inspects the surrounding lines to find the cause.

mod characters;
mod flow;
mod layout;
mod quotes;
mod row;

pub(super) use row::single_colon;

use std::ops::Range;

use granit_parser::{ErrorKind, ScanError};
use strata_diagnostics::{Diagnostic, Span};

use crate::Limits;
use crate::limits::too_deep;
use crate::source::{ReadError, Source};

const SYNTAX: &str = "yaml-syntax";

/// The parser's state before an error.
pub(super) struct ParserState {
    /// The last event.
    pub(super) last: Range<usize>,
    /// The start of the innermost open collection.
    pub(super) open: Option<usize>,
}

fn error(message: impl Into<String>) -> Diagnostic {
    Diagnostic::error(SYNTAX, message)
}

#[cold]
pub(super) fn of(
    found: &ScanError,
    before: ParserState,
    source: Source<'_>,
    limits: &Limits,
) -> ReadError {
    let text = source.text();
    let at = text.floor_char_boundary(found.marker().byte_offset().unwrap_or(text.len()));
    if *found.kind() == ErrorKind::RecursionLimitExceeded {
        return too_deep(limits.depth, at, source);
    }
    let context = Context { source, text, at, before };
    let diagnostic = layout::merge_conflict(&context)
        .or_else(|| layout::go_template(&context))
        .or_else(|| characters::look_alike(&context))
        .unwrap_or_else(|| explain(found.kind(), &context));
    match diagnostic.primary {
        Some(_) => diagnostic,
        None => diagnostic.at(context.span(at..at), ""),
    }
    .into()
}

/// Suggests a fix if the line is one typo away from `key: value`.
pub(crate) fn key_value_hint(at: usize, source: Source<'_>) -> Option<String> {
    let (message, advice, corrected) = row::Row::at(source.text(), at).typo()?;
    Some(format!("{message}; {}", source.advise(advice, corrected)))
}

/// An error's location and the source around it.
struct Context<'f> {
    source: Source<'f>,
    text: &'f str,
    /// Where the parser gave up.
    at: usize,
    before: ParserState,
}

impl<'f> Context<'f> {
    fn span(&self, range: Range<usize>) -> Span {
        self.source.span(range)
    }

    /// Returns the offset of the bracket or brace that encloses the error.
    fn open_bracket(&self) -> Option<usize> {
        self.before.open.filter(|open| self.text[*open..].starts_with(['[', '{']))
    }

    /// Returns the rest of the line without its trailing comment.
    fn value_at(&self, at: usize) -> &'f str {
        let line = self.text[at..].lines().next().unwrap_or_default();
        line[..line.find(" #").unwrap_or(line.len())].trim_ascii_end()
    }

    /// Suggests quoting the key or value at an offset.
    fn quote(&self, at: usize) -> String {
        if self.open_bracket().is_some() {
            return QUOTE.to_owned();
        }
        let row = row::Row::at(self.text, at);
        match row.key().filter(|_| row.content() == at) {
            Some(key) => self.source.advise("put the key in quotes", quotes::quoted(key)),
            None => self.source.advise(QUOTE, quotes::quoted(self.value_at(at))),
        }
    }
}

const QUOTE: &str = "put the value in quotes";

fn explain(kind: &ErrorKind, context: &Context<'_>) -> Diagnostic {
    use ErrorKind as E;
    let at = context.at;
    match kind {
        E::TabNotAllowed
        | E::TabInBlockIndentation
        | E::TabInIndentation
        | E::TabAtBlockScalarStart
        | E::InvalidBlockEntryWhitespace
        | E::TabInPlainScalar => layout::tab(context),
        E::MappingValueNotAllowed => layout::second_colon(context),
        E::SimpleKeyExpected | E::InvalidSimpleKey => layout::expected_key_value(context, at),
        E::BlockSequenceEntryNotAllowed => layout::entry_after_key(context),
        E::ExpectedBlockMappingKey | E::ExpectedBlockSequenceEntry | E::InvalidIndentation => {
            flow::text_after_value(context).unwrap_or_else(|| layout::column(context))
        }
        E::UnclosedFlowCollection { .. } => flow::never_closed(context, at),
        E::ExpectedFlowSequenceSeparator
        | E::ExpectedFlowMappingSeparator
        | E::InvalidColonPlacement => flow::missing_comma(context),
        E::MismatchedFlowCollectionEnd { open, close } => flow::mismatch(context, *open, *close),
        E::MisplacedFlowCollectionEnd => flow::not_opened(context),
        E::BlockEntryInFlowCollection => error("a `-` entry is not allowed in brackets")
            .hint("separate the entries with commas, or remove the brackets"),
        E::UnclosedQuotedScalar => quotes::never_closed(context, at),
        E::InvalidTrailingSingleQuotedScalar | E::InvalidTrailingDoubleQuotedScalar => {
            quotes::text_after(context)
        }
        E::UnknownQuotedScalarEscape | E::InvalidQuotedScalarHexEscape => quotes::escape(context),
        E::InvalidBlockScalarHeader => quotes::text_after_block_indicator(context),
        E::InvalidBlockScalarIndent => quotes::blank_line_too_long(context),
        E::UnexpectedCharacter { .. }
        | E::MappingKeyNotAllowed
        | E::MissingAnchorOrAliasName
        | E::MissingDocumentEndBeforeDirective
        | E::UnexpectedEofBlockMapping
        | E::UnexpectedEofBlockSequence => characters::reserved(context, at),
        E::MissingDirectiveName | E::InvalidDirectiveName | E::InvalidDirectiveTerminator => {
            characters::reserved(context, row::Row::at(context.text, at).offset())
        }
        E::FlowMappingValueAdjacentCollection => {
            error("missing space after the colon").hint("add a space after the colon")
        }
        E::UnexpectedEofImplicitFlowMapping | E::UnexpectedEofFlowSequence => {
            error("missing value before the comma").hint("remove the comma, or add the value")
        }
        E::CommentInterceptedScalar => error("a comment interrupts an unquoted value")
            .hint("move the comment above the key, or put the value in quotes"),
        E::DocumentIndicatorInQuotedScalar => {
            error("the string is not closed before the end of the document")
                .hint("close the string; if the line is part of it, indent the line")
        }
        E::BomInsideDocument => error("unexpected byte order mark inside the file")
            .hint("remove it; it often comes from concatenating files"),
        E::InvalidTagTerminator
        | E::MissingTagUri
        | E::UnclosedVerbatimTag
        | E::InvalidTagEscape
        | E::InvalidGlobalTagCharacter => Diagnostic::error("yaml-tag", "the tag is not valid")
            .hint("if it is a string, put it in quotes"),
        E::CommentNotSeparated => error("missing space before the comment")
            .hint("add a space before `#`, or put the string in quotes"),
        E::ExpectedDocumentStart => error("missing `---` after the directives")
            .note("a line that starts with `%` is a directive")
            .hint("add a `---` line above this one, or remove the directives"),
        E::InvalidDocumentEnd => {
            error("unexpected text after `...`").hint("start the text on a new line")
        }
        E::UndeclaredTagHandle => {
            Diagnostic::error("yaml-tag", "the tag's prefix is not declared by a `%TAG` line")
                .hint("put the value in quotes if it is not a tag")
        }
        other => {
            error(other.to_string()).hint("if this is part of a string, put the string in quotes")
        }
    }
}
