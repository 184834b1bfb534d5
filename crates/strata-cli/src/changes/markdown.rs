//! A comment for a pull request, in GitHub Flavored Markdown.
//!
//! Keys and values appear only in code blocks. No line there can end its block, because each starts
//! with a sign, a word or four spaces (section 4.5 of the specification).

use std::fmt::Write as _;

use strata_site::diff::layout::{Block, Layout};
use strata_site::diff::outline::{FittedNotes, Note};

use super::hosts::HostNames;
use super::lines;
use crate::output::brief::{Brief, count, width};
use crate::output::junit::escape;
use crate::report::one_line;

const END: &str = "```\n\n</details>\n";

/// A longer comment is cut, even if it is within the limit.
const MAX_LINES: usize = 400;

/// The blocks after this many lines are folded.
const OPEN_LINES: usize = 20;

const CUT: &str = "\nSome changes are only counted; `strata diff --verbose` shows all.\n";

/// Returns at most `limit` characters. `layout` takes the most lines.
pub(super) fn comment(
    layout: impl Fn(usize) -> Layout,
    notes: Vec<Note>,
    brief: Brief<'_>,
    limit: usize,
) -> String {
    let notes = closing(notes);
    let mut max_lines = MAX_LINES;
    loop {
        let (text, is_whole) = within(&layout(max_lines), &notes, brief, limit);
        if is_whole || max_lines == 0 {
            return text;
        }
        max_lines /= 2;
    }
}

/// Leaves out the last lines to fit, and counts them. Also returns whether it has all.
fn within(layout: &Layout, notes: &str, brief: Brief<'_>, limit: usize) -> (String, bool) {
    let mut out = format!("**{}**\n", plain(&layout.headline));
    let mut room = limit.saturating_sub(length(&out) + length(CUT));
    let mut fits = |text: &str| room.checked_sub(length(text)).map(|left| room = left).is_some();
    let notes = if fits(notes) { notes } else { "" };
    let mut left_out = 0;
    let mut above = 0;
    let mut names = HostNames::new(brief);
    for block in &layout.blocks {
        if left_out > 0 {
            left_out += block.lines.len();
            continue;
        }
        // The answer must not need a click.
        let state = if above < OPEN_LINES { " open" } else { "" };
        above += block.lines.len();
        let start = format!(
            "\n<details{state}><summary>{}</summary>\n\n```diff\n",
            summary(block, &mut names)
        );
        let mut body = String::new();
        for line in lines::with_signs_first(block) {
            let text = line + "\n";
            let needed = if body.is_empty() { &format!("{start}{text}{END}") } else { &text };
            if left_out == 0 && fits(needed) {
                body += &text;
            } else {
                left_out += 1;
            }
        }
        if !body.is_empty() {
            out.extend([&start, &body, END]);
        }
    }
    if left_out > 0 {
        let _ =
            writeln!(out, "\n{} left out; the text format has them.", count(left_out, "more line"));
    } else if layout.is_cut {
        out += CUT;
    }
    (out.chars().chain(notes.chars()).take(limit).collect(), left_out == 0)
}

fn summary(block: &Block, names: &mut HostNames<'_>) -> String {
    let title = escape(block.title.trim_end_matches(':'));
    match &*lines::subject(block, names) {
        "" if title.is_empty() => "Changes".to_owned(),
        "" => title,
        subject => format!("{title}: <code>{}</code>", escape(subject)),
    }
}

fn closing(notes: Vec<Note>) -> String {
    let FittedNotes { shown, rest, .. } = FittedNotes::new(notes, |_| 1);
    if rest.is_empty() {
        return block_of(&shown);
    }
    let summary = count(rest.len(), "more note");
    format!(
        "{}\n<details><summary>{summary}</summary>\n{}\n</details>\n",
        block_of(&shown),
        block_of(&rest)
    )
}

fn block_of(notes: &[Note]) -> String {
    let mut text = String::new();
    for note in notes {
        let start = if note.diagnostic.is_some() { "note: " } else { "" };
        let _ = writeln!(
            text,
            "{}",
            crate::terminal::wrapped(&one_line(&format!("{start}{}", note.text)), width())
        );
    }
    if text.is_empty() { text } else { format!("\n```text\n{text}```\n") }
}

/// Escapes the characters that could start markup in a name (section 6.1).
fn plain(text: &str) -> String {
    let escaped = |c| "\\`*_[]<>&~@#$".contains(c).then_some('\\').into_iter().chain([c]);
    text.chars().flat_map(escaped).collect()
}

fn length(text: &str) -> usize {
    text.chars().count()
}
