//! Draws the headings and the lines of a diff's layout as text, for a terminal or for Markdown.
//!
//! A line has a sign such as `+`, its pieces of text, and at the right edge the locations of the change.

use strata_site::diff::layout::{Block, Line, Piece, Style};

use crate::output::brief::{BOLD_RED, FAINT, GREEN, RED, YELLOW, painted, width};
use crate::output::host_names::HostNames;

// The ANSI codes of further styles.
const UNSTYLED: &str = "";
const REVERSED_RED: &str = "7;31";
const REVERSED_GREEN: &str = "7;32";

/// Returns the text that follows the title of a block: its hosts, or else its subject.
pub(super) fn subject(block: &Block, names: &mut HostNames<'_>) -> String {
    if block.hosts.is_empty() {
        return block.subject.clone();
    }
    names.list(&block.hosts, width().saturating_sub(block.title.len() + 2))
}

/// Draws the lines of a block with their signs indented.
pub(super) fn for_terminal(block: &Block, color: bool) -> Vec<String> {
    let edge = right_edge(block);
    let mut drawn = Vec::new();
    for line in &block.lines {
        let mut text = " ".repeat(line.indent);
        text += &painted(&line.sign.to_string(), style_of_sign(line.sign), color);
        if !line.is_of_text {
            text.push(' ');
        }
        for piece in &line.pieces {
            text += &painted(&piece.text, style_of_piece(piece, line), color);
        }
        drawn.push(with_locations(text, line, edge, color));
    }
    drawn
}

/// Draws the lines of a block with their signs in the first column. Markdown colours them only there.
pub(super) fn for_markdown(block: &Block) -> Vec<String> {
    let edge = right_edge(block);
    let color = false;
    let mut drawn = Vec::new();
    for line in &block.lines {
        let indent = " ".repeat(line.indent - 1);
        let text = format!("{}{indent}{}", line.sign, unstyled(&line.pieces));
        drawn.push(with_locations(text, line, edge, color));
    }
    drawn
}

const fn style_of_sign(sign: char) -> &'static str {
    match sign {
        '+' => GREEN,
        '-' => RED,
        '~' | '?' => YELLOW,
        '!' => BOLD_RED,
        _ => UNSTYLED,
    }
}

const fn style_of_piece(piece: &Piece, line: &Line) -> &'static str {
    if line.is_of_text {
        // A line of a file has the colour of its sign, so its changed words need more to stand out.
        return match piece.style {
            Style::Lost => REVERSED_RED,
            Style::Gained => REVERSED_GREEN,
            _ => style_of_sign(line.sign),
        };
    }
    match piece.style {
        Style::Lost => RED,
        Style::Gained => GREEN,
        Style::Alarm => BOLD_RED,
        Style::Faint => FAINT,
        _ => UNSTYLED,
    }
}

/// Returns the column at which the locations of a block end: the widest line with locations that fits.
fn right_edge(block: &Block) -> usize {
    let mut edge = 0;
    for line in &block.lines {
        if line.place.is_empty() {
            continue;
        }
        // Locations on a line of their own end at the edge of the screen.
        let line_width = if line.pieces.is_empty() { width() } else { line.width() };
        if line_width <= width() {
            edge = edge.max(line_width);
        }
    }
    edge
}

/// Appends the locations of a line to its text, so that they end at the column `edge`.
fn with_locations(mut text: String, line: &Line, edge: usize, color: bool) -> String {
    text += &" ".repeat(2 + edge.saturating_sub(line.width()));
    text += &painted(&unstyled(&line.place), FAINT, color);
    text.trim_end().to_owned()
}

fn unstyled(pieces: &[Piece]) -> String {
    pieces.iter().map(|piece| piece.text.as_str()).collect()
}
