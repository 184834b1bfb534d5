//! Compares two texts line by line, and builds their [`Excerpt`].
//!
//! A [`TextLine`] has two forms. Its *identity* stands for the real text on the host, and decides
//! whether lines are equal. Its *shown* form has placeholders for secrets and for *opaque* pieces,
//! which Strata cannot compute. Only the shown form goes into an excerpt.

use hashbrown::{HashMap, HashSet};
use similar::{Algorithm, DiffOp, DiffTag, capture_diff_slices};
use strata_files::OldAndNew;

use super::hiding::{HIDDEN_LINE, hide_all};
use super::{Excerpt, Hunk};

/// The usual number of unchanged lines on each side of a change.
pub(super) const CONTEXT_LINES: usize = 2;

/// One line of a text, with its line break.
pub struct TextLine<'t> {
    pub identity: &'t str,
    pub shown: &'t str,
    /// The text of its secret pieces, if it has any.
    pub secret: Option<&'t str>,
    /// Why a piece of it is unknown.
    pub doubt: Option<&'t str>,
}

impl Excerpt {
    /// Compares an old and a new text that have no secrets.
    pub fn of_strings(texts: OldAndNew<&str>) -> Self {
        plain_texts(texts, CONTEXT_LINES)
    }

    /// Compares an old and a new content. Also returns the doubt of a changed line with an opaque piece.
    pub fn between(lines: OldAndNew<&[TextLine<'_>]>) -> (Self, Option<String>) {
        let line_diff = LineDiff::new(lines);
        (line_diff.excerpt(CONTEXT_LINES), line_diff.first_doubt())
    }
}

/// Compares two texts that have no secrets, and keeps `context_lines` on each side of a change.
pub(super) fn plain_texts(texts: OldAndNew<&str>, context_lines: usize) -> Excerpt {
    let lines = texts.map(plain_lines);
    LineDiff::new(OldAndNew { old: &lines.old, new: &lines.new }).excerpt(context_lines)
}

fn plain_lines(text: &str) -> Vec<TextLine<'_>> {
    let plain = |line| TextLine { identity: line, shown: line, secret: None, doubt: None };
    text.split_inclusive('\n').map(plain).collect()
}

/// The lines of two contents, and which of them differ.
struct LineDiff<'c> {
    lines: OldAndNew<&'c [TextLine<'c>]>,
    /// The ranges of each run of changed lines. Each run becomes a hunk.
    runs: Vec<DiffOp>,
    /// The old lines of all runs.
    lost: Vec<&'c TextLine<'c>>,
    /// The new lines of all runs.
    gained: Vec<&'c TextLine<'c>>,
    /// The first line with a secret for each identity, from either side.
    secret_lines: HashMap<&'c str, &'c TextLine<'c>>,
}

impl<'c> LineDiff<'c> {
    fn new(lines: OldAndNew<&'c [TextLine<'c>]>) -> Self {
        let identities = lines.map(identities);
        let mut runs = capture_diff_slices(Algorithm::Myers, &identities.old, &identities.new);
        runs.retain(|run| run.tag() != DiffTag::Equal);

        let mut lost = Vec::new();
        let mut gained = Vec::new();
        for run in &runs {
            lost.extend(&lines.old[run.old_range()]);
            gained.extend(&lines.new[run.new_range()]);
        }
        let mut secret_lines = HashMap::new();
        for line in lines.old.iter().chain(lines.new) {
            if line.secret.is_some() {
                secret_lines.entry(line.identity).or_insert(line);
            }
        }
        Self { lines, runs, lost, gained, secret_lines }
    }

    /// Builds a hunk for each run. The context comes from the new lines, and no line is in two hunks.
    fn excerpt(&self, context_lines: usize) -> Excerpt {
        // A value that becomes a secret, or stops being one, may be the same secret. So an unmatched secret hides the other side.
        let hides_lost = has_unmatched_secret(&self.gained, &self.lost);
        let hides_gained = has_unmatched_secret(&self.lost, &self.gained);

        let new_lines = self.lines.new;
        let mut hunks = Vec::new();
        let mut previous_end = 0;
        let mut blocks = OpenBlocks::default();
        for (position, run) in self.runs.iter().enumerate() {
            let changed = run.new_range();
            let next_change = match self.runs.get(position + 1) {
                Some(next_run) => next_run.new_range().start,
                None => new_lines.len(),
            };
            let context_start = changed.start.saturating_sub(context_lines).max(previous_end);
            let context_end = next_change.min(changed.end.saturating_add(context_lines));
            let lost = &self.lines.old[run.old_range()];
            let gained = &new_lines[changed.clone()];
            let mut hunk = Hunk {
                is_adjacent: context_start == previous_end,
                start: changed.start,
                is_vague: is_vague(lost, gained),
                enclosing: blocks.above(&new_lines[..context_start.min(changed.start)]),
                before: self.shown(new_lines.get(context_start..changed.start).unwrap_or_default()),
                lost: self.shown(lost),
                gained: self.shown(gained),
                after: self.shown(new_lines.get(changed.end..context_end).unwrap_or_default()),
            };
            if hides_lost {
                hide_all(&mut hunk.lost);
            }
            if hides_gained {
                hide_all(&mut hunk.gained);
            }
            hunks.push(hunk);
            previous_end = context_end;
        }
        Excerpt { hunks }
    }

    fn shown(&self, lines: &[TextLine<'_>]) -> Vec<String> {
        let mut texts = Vec::with_capacity(lines.len());
        for line in lines {
            texts.push(match self.secret_lines.get(line.identity) {
                // The same text has a secret elsewhere, which this line would give away.
                Some(secret_line) if secret_line.shown != line.shown => HIDDEN_LINE.to_owned(),
                _ => line.shown.to_owned(),
            });
        }
        texts
    }

    /// Returns the doubt of the first gained line that has one, or else of the first lost line.
    fn first_doubt(&self) -> Option<String> {
        self.gained.iter().chain(&self.lost).find_map(|line| line.doubt).map(str::to_owned)
    }
}

/// Tracks the lines that enclose the current one, going by indentation. In YAML, those are its parent keys.
///
/// They are not shown, but a line such as `passwords:` tells that the lines below it are secrets.
#[derive(Default)]
struct OpenBlocks<'t> {
    openers: Vec<&'t str>,
    lines_read: usize,
}

impl<'t> OpenBlocks<'t> {
    /// Returns the last of `lines` and the lines that enclose it. Each call must pass a longer start of the same text.
    fn above(&mut self, lines: &[TextLine<'t>]) -> Vec<String> {
        // An element of a YAML list may be indented like its key, so the dash counts as indentation.
        let indentation = |line: &str| line.len() - line.trim_start_matches([' ', '\t', '-']).len();
        let unread = lines.iter().skip(self.lines_read);
        for line in unread.filter(|line| !line.shown.trim().is_empty()) {
            self.openers.retain(|opener| indentation(opener) < indentation(line.shown));
            self.openers.push(line.shown);
        }
        self.lines_read = lines.len();
        self.openers.iter().map(|line| (*line).to_owned()).collect()
    }
}

fn identities<'t>(lines: &[TextLine<'t>]) -> Vec<&'t str> {
    lines.iter().map(|line| line.identity).collect()
}

/// Whether a run looks the same on both sides, and each of its new lines has an opaque piece.
fn is_vague(lost: &[TextLine<'_>], gained: &[TextLine<'_>]) -> bool {
    lost.len() == gained.len()
        && lost.iter().zip(gained).all(|(old, new)| old.shown == new.shown && new.doubt.is_some())
}

/// Whether `lines` have a secret without a counterpart in `others`, which may then have it in plain text.
///
/// A counterpart is the same secret, or another secret in a line that looks the same.
fn has_unmatched_secret(lines: &[&TextLine<'_>], others: &[&TextLine<'_>]) -> bool {
    if count_secrets(lines) > count_secrets(others) {
        return true;
    }
    let other_secrets: HashSet<_> = others.iter().filter_map(|line| line.secret).collect();
    let other_texts: HashSet<_> = others.iter().map(|line| &line.shown).collect();
    for line in lines {
        let Some(secret) = line.secret else { continue };
        if !other_secrets.contains(secret) && !other_texts.contains(&line.shown) {
            return true;
        }
    }
    false
}

fn count_secrets(lines: &[&TextLine<'_>]) -> usize {
    lines.iter().filter_map(|line| line.secret).count()
}
