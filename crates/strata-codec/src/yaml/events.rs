//! The adapter for `granit-parser`: feeds its events to the builder and converts its errors.

use granit_parser::{BorrowedInput, Event, Options, Parser, ScalarStyle, StructureStyle};
use strata_value::Value;

use super::builder::{Builder, ScalarNode};
use super::loose::{LooseInput, needs_loose_input};
use super::tags::Tag;
use super::{Flavor, documents, errors, libyaml, unintended};
use crate::limits::Budget;
use crate::source::{ReadError, Source};
use crate::{Comments, Document, Limits};

pub(super) fn options(flavor: Flavor, limits: &Limits) -> Options {
    granit_parser::options! {
        emit_unresolved_aliases: true,
        emit_anchor_events: flavor.has_libyaml_errors(),
        block_scalar_eof_without_line_feed: flavor.is_libyaml(),
        max_buffered_comment_events: usize::MAX,
        flow_nesting_limit: limits.depth as usize,
        block_nesting_limit: limits.depth as usize,
    }
}

/// Reads the first document.
pub(super) fn read(
    source: Source<'_>,
    flavor: Flavor,
    limits: &Limits,
    budget: Budget,
) -> Result<Document, ReadError> {
    let (text, options) = (source.text(), options(flavor, limits));
    if flavor.is_libyaml() && needs_loose_input(text) {
        let parser = Parser::with_options(LooseInput::new(text), options);
        return document(parser, source, flavor, limits, budget);
    }
    let parser = Parser::new_from_str_with_options(text, options);
    document(parser, source, flavor, limits, budget)
}

fn document<'f>(
    mut parser: Parser<'f, impl BorrowedInput<'f>>,
    source: Source<'f>,
    flavor: Flavor,
    limits: &Limits,
    budget: Budget,
) -> Result<Document, ReadError> {
    let mut builder = Builder::new(source, flavor, budget);
    let mut rules = libyaml::Rules::new(source, flavor);
    let mut comments: Vec<(u32, u32)> = Vec::new();
    let mut count = 0;
    let mut previous = 0..0;
    let mut is_after_plain = false;
    while let Some(next) = parser.next_event() {
        let (event, span) = next.map_err(|error| {
            let before = errors::ParserState { last: previous.clone(), open: builder.open_at() };
            errors::of(&error, before, source, limits)
        })?;
        let at = span.byte_range().unwrap_or_default();
        match event {
            Event::Comment { .. } => {
                rules.comment(&at)?;
                comments.push((at.start as u32, at.end as u32));
                continue;
            }
            Event::Anchor { .. } => {
                rules.anchor_name(&at)?;
                continue;
            }
            Event::DocumentStart { .. } | Event::StreamEnd { .. } => {
                rules.prologue(at.start)?;
                continue;
            }
            Event::DocumentEnd { .. } => {
                rules.gap(previous.end..at.start, is_after_plain)?;
                count =
                    documents::end(at.start, previous, flavor, source, &mut builder.maps.warnings)?;
                break;
            }
            _ => rules.gap(previous.end..at.start, is_after_plain)?,
        }
        is_after_plain = false;
        match event {
            Event::Scalar { value: text, style, anchor_id: anchor, tag, .. } => {
                let is_plain = style.is_plain();
                let is_missing = is_plain && at.is_empty();
                // The parser reports an omitted scalar as `~`.
                let text = if is_missing { "" } else { &*text };
                let has_properties = anchor != 0 || tag.is_some();
                if !has_properties && builder.wants_key() {
                    rules.key(previous.end..at.start, &at, is_missing)?;
                }
                let sign: &[u8] = match style {
                    ScalarStyle::Literal { .. } | ScalarStyle::Folded { .. } => b"|>",
                    _ if is_missing && !has_properties && builder.pending_key().is_none() => b"-",
                    _ => b"",
                };
                let start = indicator_after(source.text(), previous.end..at.start, sign);
                let tag = tag.and_then(|tag| tag_of(&tag, &span, flavor));
                tag.iter().try_for_each(|tag| rules.tag(&tag.at))?;
                rules.scalar(&at, start, style)?;
                is_after_plain = is_plain;
                let key = builder.pending_key().filter(|_| is_missing && builder.is_in_braces());
                builder.maps.warnings.extend(unintended::of_scalar(&at, is_plain, key, source));
                let missing_at = start.unwrap_or(at.start);
                let at = if is_missing { at.clone() } else { missing_at..at.end };
                builder.scalar(ScalarNode { text, is_plain, at, missing_at, anchor, tag })?;
            }
            Event::SequenceStart { style, anchor_id: anchor, tag, .. } => {
                let tag = tag.and_then(|tag| tag_of(&tag, &span, flavor));
                tag.iter().try_for_each(|tag| rules.tag(&tag.at))?;
                let is_block = style == StructureStyle::Block;
                // For an unindented list, the parser reports the location of the first element.
                let sign: &[u8] =
                    if is_block && builder.pending_key().is_some() { b"-" } else { b"" };
                let start = indicator_after(source.text(), previous.end..at.start, sign)
                    .unwrap_or(at.start);
                rules.begin(style);
                builder.begin_list(start, anchor, tag.as_ref())?;
                previous = start..start;
                continue;
            }
            Event::MappingStart { style, anchor_id: anchor, tag, .. } => {
                let tag = tag.and_then(|tag| tag_of(&tag, &span, flavor));
                tag.iter().try_for_each(|tag| rules.tag(&tag.at))?;
                rules.begin(style);
                builder.begin_map(at.start, anchor, tag.as_ref())?;
            }
            Event::SequenceEnd { .. } | Event::MappingEnd { .. } => {
                rules.end();
                builder.end()?;
            }
            Event::Alias { anchor_id: anchor, .. } => {
                rules.anchor_name(&at)?;
                builder.alias(Some(anchor), at.clone())?;
            }
            Event::UnresolvedAlias { .. } => builder.alias(None, at.clone())?,
            _ => {}
        }
        previous = at;
    }
    // Anchors and lookahead can deliver comments out of order.
    comments.sort_unstable();
    let value = if count == 0 { Value::NULL } else { builder.finish() };
    Ok(Document {
        value,
        documents: count,
        warnings: builder.maps.warnings,
        comments: Comments::new(&comments, source),
    })
}

/// Returns `None` for a Ruby class tag if the flavor reads objects as plain data.
fn tag_of(tag: &granit_parser::Tag, span: &granit_parser::Span, flavor: Flavor) -> Option<Tag> {
    let name = format!("{}{}", tag.handle(), tag.suffix());
    let is_class = flavor == Flavor::PsychObjects && name.starts_with("!ruby/");
    let at = span.tag_span().and_then(|span| span.byte_range()).unwrap_or_default();
    (!is_class).then_some(Tag { name, at })
}

/// Finds the first of the given indicators between two nodes, where the parser reports no location.
///
/// Skips whitespace, other indicators, comments, anchors and tags.
pub(super) fn indicator_after(
    text: &str,
    range: std::ops::Range<usize>,
    signs: &[u8],
) -> Option<usize> {
    if signs.is_empty() {
        return None;
    }
    let bytes = text.as_bytes();
    let mut at = range.start;
    while at <= range.end {
        at += match bytes.get(at)? {
            b if signs.contains(b) => return Some(at),
            b' ' | b'\t' | b'\r' | b'\n' | b':' | b'?' | b'-' | b',' => 1,
            b'#' => memchr::memchr2(b'\n', b'\r', &bytes[at..])?,
            b'&' | b'!' => bytes[at..].iter().position(u8::is_ascii_whitespace)?,
            _ => return None,
        };
    }
    None
}
