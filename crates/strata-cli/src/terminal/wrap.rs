//! Breaks long lines without losing text.
//!
//! A line of a table breaks between its columns if it can, and else between words. Only a word that is
//! wider than the terminal is cut in two. The rest of a line is indented further than its start:
//!
//! ```text
//!   ~ profile::web::ensure  "running" → "stopped"
//!       data/roles/web.yaml:2, was data/common.yaml:7
//! ```

use unicode_width::UnicodeWidthChar as _;

const HANGING_INDENT: usize = 4;
const COLUMN_GAP: &str = "  ";

pub(crate) fn wrapped(text: &str, columns: usize) -> String {
    let mut out = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        let body = line.strip_suffix('\n').unwrap_or(line);
        let indent = body.len() - body.trim_start_matches(' ').len();
        push_wrapped(&mut out, body, columns, (indent + HANGING_INDENT).min(columns / 2));
        out.push_str(&line[body.len()..]);
    }
    out
}

/// Appends one line. Each further line that it needs starts with `indent` spaces.
pub(super) fn push_wrapped(out: &mut String, mut line: &str, columns: usize, indent: usize) {
    let mut room = columns;
    while let Some(end) = overflow(line, room) {
        let (head, rest) = line.split_at(break_before(line, end));
        out.push_str(head.trim_end_matches(' '));
        line = rest.trim_start_matches(' ');
        if line.is_empty() {
            return;
        }
        out.push('\n');
        out.push_str(&" ".repeat(indent));
        room = columns - indent;
    }
    out.push_str(line);
}

/// Returns the offset of the first character that does not fit. Escape codes take no room.
fn overflow(line: &str, room: usize) -> Option<usize> {
    let mut used = 0;
    let mut is_in_code = false;
    for (at, character) in line.char_indices() {
        if is_in_code || character == '\x1b' {
            is_in_code = character != 'm';
            continue;
        }
        used += character.width().unwrap_or(0);
        if used > room {
            return Some(at);
        }
    }
    None
}

/// Chooses the last gap up to `end` that has text before it. A gap between columns must not waste half the line.
fn break_before(line: &str, end: usize) -> usize {
    let start = line.len() - line.trim_start_matches(' ').len();
    let fitting = &line[..if line[end..].starts_with(' ') { end + 1 } else { end }];
    let column = fitting.rfind(COLUMN_GAP).filter(|at| *at > start && *at >= end / 3);
    // A command stays on one line, so that it can be copied.
    let is_in_quote = fitting.rsplit_once(' ').is_some_and(|it| it.0.matches('`').count() % 2 == 1);
    let quote = fitting.rfind(" `").filter(|at| is_in_quote && *at > start && *at >= end / 2);
    column.or(quote).or_else(|| fitting.rfind(' ').filter(|at| *at > start)).unwrap_or(end)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use unicode_width::UnicodeWidthStr as _;

    use super::wrapped;

    #[test]
    fn columns_stay_whole() {
        let line = "  ~ profile::port  80 → 443  data/roles/web.yaml:2, was data/common.yaml:7\n";
        let expected =
            "  ~ profile::port  80 → 443\n      data/roles/web.yaml:2, was data/common.yaml:7\n";
        assert_eq!(wrapped(line, 60), expected);
    }

    #[test]
    fn colors_take_no_room() {
        let line = format!("\x1b[1;31m{}\x1b[0m", "x".repeat(40));
        assert_eq!(wrapped(&line, 40), line);
    }

    proptest! {
        #[test]
        fn lines_fit_and_no_text_is_lost(text in "[ a-c漢é\n]{0,400}", columns in 40..90_usize) {
            let fitted = wrapped(&text, columns);
            prop_assert!(fitted.lines().all(|line| line.width() <= columns), "{fitted}");
            let letters = |text: &str| text.replace([' ', '\n'], "");
            prop_assert_eq!(letters(&fitted), letters(&text));
        }
    }
}
