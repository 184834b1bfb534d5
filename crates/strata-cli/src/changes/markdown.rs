//! A comment for a pull request, in GitHub Flavored Markdown.
//!
//! Keys and values appear only in code blocks. No line there can end its block, because each starts
//! with a sign, a word or four spaces (section 4.5 of the specification).

use std::fmt::Write as _;

use strata_site::diff::outline::{FittedNotes, Note};

use super::sections::{Heading, Section};
use crate::output::brief::count;
use crate::output::junit::escape;
use crate::report::one_line;

const END: &str = "```\n\n</details>\n";

/// Returns at most `limit` characters. Whole changes are left out to fit, and counted.
pub(super) fn comment(
    headline: &str,
    sections: Vec<Section>,
    notes: Vec<Note>,
    limit: usize,
) -> String {
    let mut out = format!("**{}**\n", plain(headline));
    let mut room = limit.saturating_sub(length(&out) + length(&rest(u32::MAX as usize)));
    let mut fits = |text: &str| room.checked_sub(length(text)).map(|left| room = left).is_some();
    let notes = closing(notes);
    let notes = if fits(&notes) { notes } else { String::new() };
    let mut left_out = 0;
    for (at, Section { heading, mut changes, doubts }) in sections.into_iter().enumerate() {
        changes.extend(doubts.into_iter().map(|line| vec![line]));
        let summary = heading.map_or_else(
            || count(changes.len(), "change"),
            |Heading { hosts, names }| {
                let hosts = escape(hosts.trim_end_matches(':'));
                if names.is_empty() {
                    return format!("{hosts}, {}", count(changes.len(), "change"));
                }
                format!(
                    "{hosts}, {}: <code>{}</code>",
                    count(changes.len(), "change"),
                    escape(&names)
                )
            },
        );
        // The first section has the answer, which must not need a click.
        let state = if at == 0 { " open" } else { "" };
        let start = format!("\n<details{state}><summary>{summary}</summary>\n\n```diff\n");
        let mut block = String::new();
        for lines in &changes {
            let text: String = lines.iter().map(|line| line.with_sign_first() + "\n").collect();
            let needed = if block.is_empty() { &format!("{start}{text}{END}") } else { &text };
            if left_out == 0 && fits(needed) {
                block += &text;
            } else {
                left_out += 1;
            }
        }
        if !block.is_empty() {
            out.extend([&start, &block, END]);
        }
    }
    if left_out > 0 {
        out += &rest(left_out);
    }
    out.chars().chain(notes.chars()).take(limit).collect()
}

fn rest(changes: usize) -> String {
    format!("\n{} left out; the text format shows all.\n", count(changes, "more change"))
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
        let _ = writeln!(text, "{start}{}", one_line(&note.text));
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
