//! Converts templates between their quoted and JSON forms.

use strata_syntax::SyntaxKind::{
    ElseMarker, EndForMarker, EndIfMarker, ForDirective, ForMarker, IfDirective, IfMarker,
    Interpolation, PlainText, QuotedText, SequenceClose,
};
use strata_syntax::ast::{Template, TextPart};
use strata_syntax::{NodeRef, SyntaxKind};
use unicode_segmentation::UnicodeSegmentation as _;

use crate::quote::escape_into;

/// A template part, after strip markers and heredoc indentation are applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Piece<'t> {
    /// Decoded literal text.
    Text(String),
    /// `${ … }` or one `%{ … }`.
    Sequence(NodeRef<'t>),
}

pub(super) fn pieces(template: Template<'_>) -> Vec<Piece<'_>> {
    let mut pieces = Vec::new();
    let mut strip = false;
    for node in sequence_nodes(template.node()) {
        if let Some(text) = TextPart::cast(node) {
            let value = text.value();
            let text = if strip { value.trim_start() } else { &value };
            pieces.push(Piece::Text(text.to_owned()));
            strip = false;
        } else {
            if let Some(text) = escaped_literal(node) {
                pieces.push(Piece::Text(text.to_owned()));
                strip = false;
                continue;
            }
            let (before, after) = strips(node);
            if before && let Some(Piece::Text(text)) = pieces.last_mut() {
                text.truncate(text.trim_end().len());
            }
            pieces.push(Piece::Sequence(node));
            strip = after;
        }
    }
    if template.is_flush() {
        flush(&mut pieces);
    }
    pieces
}

/// Decodes the interpolations that [`source`] writes for literals that have no other escape.
fn escaped_literal(node: NodeRef<'_>) -> Option<&'static str> {
    match node.text() {
        "${\"$\"}" => Some("$"),
        "${\"%\"}" => Some("%"),
        "${\"\\r\"}" => Some("\r"),
        "${\"\"}" => Some(""),
        _ => None,
    }
}

/// Joins the pieces if they are all literal.
pub(super) fn literal(pieces: &[Piece<'_>]) -> Option<String> {
    pieces
        .iter()
        .map(|piece| if let Piece::Text(text) = piece { Some(&**text) } else { None })
        .collect()
}

/// Writes an unquoted template, as used in HCL JSON strings.
pub(super) fn bare_source(pieces: &[Piece<'_>]) -> String {
    source(pieces, Signs { dollar: "${\"$\"}", percent: "${\"%\"}" }, |text, signs, out| {
        let mut chars = text.chars().peekable();
        while let Some(c) = chars.next() {
            match (c, chars.peek()) {
                ('$' | '%', Some('{')) => out.extend([c, c]),
                // The lexer treats everything after a lone carriage return as literal.
                ('\r', next) if next != Some(&'\n') => signs.push_sequence("${\"\\r\"}", out),
                _ => out.push(c),
            }
        }
    })
}

pub(super) fn quoted_source(pieces: &[Piece<'_>]) -> String {
    let signs = Signs { dollar: "\\u0024", percent: "\\u0025" };
    format!("\"{}\"", source(pieces, signs, |text, _, out| escape_into(text, out)))
}

/// Replacements for a `$` or `%` that would otherwise escape the sequence after it.
#[derive(Clone, Copy)]
struct Signs {
    dollar: &'static str,
    percent: &'static str,
}

impl Signs {
    fn push_sequence(self, sequence: &str, out: &mut String) {
        let rest = out.trim_end_matches(['$', '%']).len();
        let signs = out.split_off(rest);
        out.extend(signs.chars().map(|sign| if sign == '$' { self.dollar } else { self.percent }));
        out.push_str(sequence);
    }
}

/// Writes literals with `write` and copies sequences from the source.
fn source(pieces: &[Piece<'_>], signs: Signs, write: impl Fn(&str, Signs, &mut String)) -> String {
    let mut out = String::new();
    let mut text = String::new();
    for piece in pieces {
        match piece {
            Piece::Text(part) => text.push_str(part),
            Piece::Sequence(node) => {
                write(&text, signs, &mut out);
                signs.push_sequence(&sequence(*node), &mut out);
                text.clear();
            }
        }
    }
    write(&text, signs, &mut out);
    if let Some(Piece::Sequence(only)) = pieces.iter().find(|p| matches!(p, Piece::Sequence(_)))
        && pieces.len() > 1
        && sequence(*only) == out
    {
        // A lone interpolation would not be converted to a string.
        out.push_str("${\"\"}");
    }
    out
}

/// Returns a sequence's source without its strip markers, which are already applied.
fn sequence(node: NodeRef<'_>) -> String {
    let leaves = node.children().filter(|child| child.is_leaf());
    let open = leaves.clone().next().map_or("", NodeRef::text);
    let close = leaves.filter(|leaf| leaf.kind() == SequenceClose).last();
    let close = close.map_or("", NodeRef::text);
    let text = node.text();
    let inner = text.get(open.len()..text.len().saturating_sub(close.len())).unwrap_or_default();
    format!("{}{inner}{}", open.trim_end_matches('~'), close.trim_start_matches('~'))
}

/// Flattens a template into literals, interpolations and directive markers.
fn sequence_nodes(template: NodeRef<'_>) -> Vec<NodeRef<'_>> {
    let mut found = Vec::new();
    let mut open = vec![template.children()];
    while let Some(children) = open.last_mut() {
        let Some(node) = children.next() else {
            open.pop();
            continue;
        };
        match node.kind() {
            IfDirective | ForDirective => open.push(node.children()),
            kind if is_piece(kind) => found.push(node),
            _ => {}
        }
    }
    found
}

fn is_piece(kind: SyntaxKind) -> bool {
    matches!(
        kind,
        QuotedText
            | PlainText
            | Interpolation
            | IfMarker
            | ElseMarker
            | EndIfMarker
            | ForMarker
            | EndForMarker
    )
}

/// Returns whether a sequence strips whitespace before and after itself.
fn strips(node: NodeRef<'_>) -> (bool, bool) {
    let leaf = |found: Option<NodeRef<'_>>| found.map_or("", NodeRef::text).to_owned();
    let open = leaf(node.children().next());
    let close = leaf(node.children().filter(|c| c.kind() == SequenceClose).last());
    (open.ends_with('~'), close.starts_with('~'))
}

/// Removes the common indentation of a `<<-` heredoc (specification, "Template Expressions"). Blank
/// lines are ignored and left unchanged.
fn flush(pieces: &mut [Piece<'_>]) {
    let mut least = usize::MAX;
    let mut starts = Vec::new();
    let mut line_start = true;
    for (at, piece) in pieces.iter().enumerate() {
        let Piece::Text(text) = piece else {
            least = if line_start { 0 } else { least };
            line_start = false;
            continue;
        };
        if line_start {
            let trimmed = text.trim_start();
            if !(trimmed.is_empty() && text.ends_with('\n')) {
                let space = text.get(..text.len() - trimmed.len()).unwrap_or_default();
                least = least.min(space.graphemes(true).count());
                starts.push(at);
            }
        }
        line_start = text.ends_with('\n');
    }
    for at in starts {
        if let Some(Piece::Text(text)) = pieces.get_mut(at) {
            let cut: usize = text.graphemes(true).take(least).map(str::len).sum();
            text.drain(..cut);
        }
    }
}
