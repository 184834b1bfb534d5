//! Writes a diff as a comment for a pull request, in GitHub Flavored Markdown.
//!
//! A comment has a limit of characters. To fit, the diff is laid out again with half as many lines, which only
//! counts the less important changes. If even the shortest layout is too long, its last lines are left out.
//!
//! Keys and values appear only in code blocks. No line there can end its block, because each starts
//! with a sign, a word or four spaces (section 4.5 of the specification).

use std::fmt::Write as _;

use strata_site::diff::layout::{Block, Layout};
use strata_site::diff::outline::{FittedNotes, Note};

use super::lines;
use crate::output::brief::{Brief, count, width};
use crate::output::host_names::HostNames;
use crate::output::junit::escape;
use crate::output::markdown::with_code;
use crate::report::one_line;
use crate::terminal;

const BLOCK_END: &str = "```\n\n</details>\n";

/// A longer comment is cut, even if it is within the limit.
const MAX_LINES: usize = 400;

/// The blocks after this many lines are folded.
const OPEN_LINES: usize = 20;

const CUT_NOTICE: &str = "\nSome changes are only counted; `strata diff --verbose` shows all.\n";

/// One attempt to write the comment.
struct Draft {
    text: String,
    /// Whether it has all lines of its layout.
    is_whole: bool,
}

/// The number of characters that a comment may still take.
struct Room(usize);

impl Room {
    /// Takes the room for `text` and returns `true`, unless it does not fit.
    fn try_take(&mut self, text: &str) -> bool {
        let Some(left) = self.0.checked_sub(length(text)) else { return false };
        self.0 = left;
        true
    }
}

/// Returns a comment of at most `limit` characters. `layout_within` gets the most lines that the layout may have.
pub(super) fn comment(
    layout_within: impl Fn(usize) -> Layout,
    notes: Vec<Note>,
    brief: Brief<'_>,
    limit: usize,
) -> String {
    let notes = notes_section(notes);
    let longest = draft(&layout_within(MAX_LINES), &notes, brief, limit);
    if longest.is_whole {
        return longest.text;
    }
    let shortest = layout_within(0);
    // If even the shortest layout cuts nothing, all layouts are the same.
    let mut max_lines = if shortest.is_cut { MAX_LINES / 2 } else { 0 };
    while max_lines > 0 {
        let draft = draft(&layout_within(max_lines), &notes, brief, limit);
        if draft.is_whole {
            return draft.text;
        }
        max_lines /= 2;
    }
    draft(&shortest, &notes, brief, limit).text
}

/// Writes one layout within `limit`. It leaves out the last lines to fit, and counts them.
fn draft(layout: &Layout, notes: &str, brief: Brief<'_>, limit: usize) -> Draft {
    let mut out = format!("**{}**\n", with_code(&layout.headline));
    let mut room = Room(limit.saturating_sub(length(&out) + length(CUT_NOTICE)));
    // The notes come last, but get their room first.
    let notes = if room.try_take(notes) { notes } else { "" };
    let mut lines_left_out = 0;
    let mut lines_above = 0;
    let mut names = HostNames::new(brief);
    for block in &layout.blocks {
        if lines_left_out > 0 {
            lines_left_out += block.lines.len();
            continue;
        }
        // The answer must not need a click.
        let open = if lines_above < OPEN_LINES { " open" } else { "" };
        lines_above += block.lines.len();
        let summary = summary(block, &mut names);
        let block_start = format!("\n<details{open}><summary>{summary}</summary>\n\n```diff\n");
        let mut body = String::new();
        for mut line in lines::for_markdown(block) {
            line.push('\n');
            // The first line also needs room for the markup around its block.
            let needed =
                if body.is_empty() { &format!("{block_start}{line}{BLOCK_END}") } else { &line };
            if lines_left_out == 0 && room.try_take(needed) {
                body += &line;
            } else {
                lines_left_out += 1;
            }
        }
        if !body.is_empty() {
            out.extend([&block_start, &body, BLOCK_END]);
        }
    }
    if lines_left_out > 0 {
        let more_lines = count(lines_left_out, "more line");
        let _ = writeln!(out, "\n{more_lines} left out; the text format has them.");
    } else if layout.is_cut {
        out += CUT_NOTICE;
    }
    let text = out.chars().chain(notes.chars()).take(limit).collect();
    Draft { text, is_whole: lines_left_out == 0 }
}

/// Returns the heading of a block, as HTML.
fn summary(block: &Block, names: &mut HostNames<'_>) -> String {
    let title = escape(block.title.trim_end_matches(':'));
    match lines::subject(block, names).as_str() {
        "" if title.is_empty() => "Changes".to_owned(),
        "" => title,
        subject => format!("{title}: <code>{}</code>", escape(subject)),
    }
}

/// Writes the most important notes, and folds the others.
fn notes_section(notes: Vec<Note>) -> String {
    // Each note counts as one line, however long it is.
    let FittedNotes { shown, rest, .. } = FittedNotes::new(notes, |_| 1);
    let shown = notes_block(&shown);
    if rest.is_empty() {
        return shown;
    }
    let summary = count(rest.len(), "more note");
    let folded = notes_block(&rest);
    format!("{shown}\n<details><summary>{summary}</summary>\n{folded}\n</details>\n")
}

/// Writes notes as a code block. Without notes, there is no block.
fn notes_block(notes: &[Note]) -> String {
    if notes.is_empty() {
        return String::new();
    }
    let mut text = String::new();
    for note in notes {
        let label = if note.diagnostic.is_some() { "note: " } else { "" };
        let line = one_line(&format!("{label}{}", note.text));
        let _ = writeln!(text, "{}", terminal::wrapped(&line, width()));
    }
    format!("\n```text\n{text}```\n")
}

fn length(text: &str) -> usize {
    text.chars().count()
}
