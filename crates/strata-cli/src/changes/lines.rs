//! Draws the headings and the lines of a layout as text.

use strata_site::diff::layout::{Block, Line, Piece, Style};

use super::hosts::HostNames;
use crate::output::brief::{painted, width};

/// Returns what follows the title of a block.
pub(super) fn subject(block: &Block, names: &mut HostNames<'_>) -> String {
    if block.hosts.is_empty() {
        return block.subject.clone();
    }
    names.of(&block.hosts, width().saturating_sub(block.title.len() + 2))
}

pub(super) fn for_terminal(block: &Block, color: bool) -> Vec<String> {
    let edge = right_edge(block);
    let mut all = Vec::new();
    for line in &block.lines {
        let of_sign = match line.sign {
            '+' => "32",
            '-' => "31",
            '~' | '?' => "33",
            '!' => "1;31",
            _ => "",
        };
        let mut text = " ".repeat(line.indent) + &painted(&line.sign.to_string(), of_sign, color);
        if !line.is_of_text {
            text.push(' ');
        }
        for piece in &line.pieces {
            let style = match (&piece.style, line.is_of_text) {
                (Style::Lost, true) => "7;31",
                (Style::Gained, true) => "7;32",
                (_, true) => of_sign,
                (Style::Lost, _) => "31",
                (Style::Gained, _) => "32",
                (Style::Alarm, _) => "1;31",
                (Style::Faint, _) => "2",
                _ => "",
            };
            text += &painted(&piece.text, style, color);
        }
        all.push(with_place(text, line, edge, color));
    }
    all
}

/// In Markdown, only a sign in the first column gets a colour.
pub(super) fn with_signs_first(block: &Block) -> Vec<String> {
    let edge = right_edge(block);
    let text = |line: &Line| {
        format!("{}{}{}", line.sign, " ".repeat(line.indent - 1), plain(&line.pieces))
    };
    block.lines.iter().map(|line| with_place(text(line), line, edge, false)).collect()
}

/// The column at which the locations of a block end.
fn right_edge(block: &Block) -> usize {
    let widths = block
        .lines
        .iter()
        .filter(|it| !it.place.is_empty())
        .map(|it| if it.pieces.is_empty() { width() } else { it.width() });
    widths.filter(|it| *it <= width()).max().unwrap_or(0)
}

fn with_place(mut text: String, line: &Line, edge: usize, color: bool) -> String {
    text += &" ".repeat(2 + edge.saturating_sub(line.width()));
    text += &painted(&plain(&line.place), "2", color);
    text.trim_end().to_owned()
}

fn plain(pieces: &[Piece]) -> String {
    pieces.iter().map(|it| it.text.as_str()).collect()
}
