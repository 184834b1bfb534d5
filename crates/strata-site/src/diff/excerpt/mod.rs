//! [`Excerpt`]: the changed lines of a text, such as the content of a file.
//!
//! An excerpt is a list of *hunks*. A hunk is one run of changed lines with its *context*, the unchanged
//! lines around it:
//!
//! ```text
//!   [server]        before
//! - port = 80       lost
//! + port = 443      gained
//!   workers = 4     after
//! ```
//!
//! Hosts share an edit if they lose and gain the same lines, whatever the rest of their files is. The context then
//! shrinks to the lines that all of them have.

pub mod compare;
mod hiding;

use std::hash::{Hash, Hasher};

use strata_files::OldAndNew;
use strata_value::Value;

use super::{Edit, Kind};

/// The places where two texts differ.
///
/// Its lines do not count for `==`, because the values of its edit already hold the changed ones.
#[derive(Clone, Debug, Default)]
pub struct Excerpt {
    /// The hunks, in the order of the text.
    pub hunks: Vec<Hunk>,
}

/// One run of changed lines. Each line has its line break, and no secret.
#[derive(Clone, Debug, Default)]
pub struct Hunk {
    /// Whether no line is left out between the previous hunk and this one.
    pub is_adjacent: bool,
    /// The lines further above that open the blocks around the change. They are not shown, but may name a secret.
    pub(crate) enclosing: Vec<String>,
    /// The unchanged lines above.
    pub before: Vec<String>,
    /// The lines that only the old text has.
    pub lost: Vec<String>,
    /// The lines that only the new text has.
    pub gained: Vec<String>,
    /// The unchanged lines below.
    pub after: Vec<String>,
    /// The position of the change among the new lines of the first host.
    pub start: usize,
    /// Whether both sides look the same, but may differ in a piece that Strata cannot compute.
    pub(crate) is_vague: bool,
}

impl Edit {
    /// If the values are texts, returns their changed lines with one line of context.
    pub fn lines(&self) -> Option<Excerpt> {
        self.lines_with_context(compare::CONTEXT_LINES).map(Excerpt::narrowed)
    }

    /// Like [`Self::lines`], with all the context that the edit has.
    pub(crate) fn all_lines(&self) -> Option<Excerpt> {
        self.lines_with_context(usize::MAX)
    }

    /// Returns the edit's own excerpt, or else compares its values and keeps `context_lines` around each change.
    fn lines_with_context(&self, context_lines: usize) -> Option<Excerpt> {
        if !self.excerpt.hunks.is_empty() {
            return Some(self.excerpt.clone());
        }
        let texts = self.texts()?;
        if self.is_excerpt {
            // The values are only the changed lines, so there is no context.
            let OldAndNew { old: lost, new: gained } = texts.map(split_lines);
            return Some(Excerpt { hunks: vec![Hunk { lost, gained, ..Hunk::default() }] });
        }
        Some(compare::plain_texts(texts, context_lines))
    }

    /// Whether it has [lines](Self::lines).
    pub fn has_lines(&self) -> bool {
        !self.excerpt.hunks.is_empty() || self.texts().is_some()
    }

    /// Returns the old and the new value, if they are strings to compare by line. A value that is not set is empty.
    pub(crate) fn texts(&self) -> Option<OldAndNew<&str>> {
        let old = self.old.value().and_then(Value::as_str);
        let new = self.new.value().and_then(Value::as_str);
        let (old, new) = match self.kind {
            Kind::Changed => (old?, new?),
            Kind::Added => ("", new?),
            Kind::Removed => (old?, ""),
            _ => return None,
        };
        let has_lines =
            self.is_excerpt || (old != new && (old.contains('\n') || new.contains('\n')));
        has_lines.then_some(OldAndNew { old, new })
    }
}

impl Excerpt {
    /// Whether it has hunks, and none shows what changes.
    pub(crate) fn is_vague(&self) -> bool {
        !self.hunks.is_empty() && self.hunks.iter().all(|hunk| hunk.is_vague)
    }

    /// Keeps only the wanted hunks.
    pub fn retain(&mut self, is_wanted: impl Fn(&Hunk) -> bool) {
        let mut is_previous_kept = true;
        self.hunks.retain_mut(|hunk| {
            hunk.is_adjacent &= is_previous_kept;
            let is_kept = is_wanted(hunk);
            is_previous_kept = is_kept;
            is_kept
        });
    }

    /// Keeps one line of context on each side of a change, and all lines between changes that are close.
    fn narrowed(mut self) -> Self {
        // Two lines of context and the mark of a gap would take as much room.
        const MAX_BETWEEN: usize = 3;
        let mut lines_after_previous = None;
        for hunk in &mut self.hunks {
            hunk.is_adjacent &= lines_after_previous
                .is_some_and(|count: usize| count + hunk.before.len() <= MAX_BETWEEN);
            lines_after_previous = Some(hunk.after.len());
        }
        let mut is_next_adjacent = false;
        for hunk in self.hunks.iter_mut().rev() {
            if !is_next_adjacent {
                hunk.after.truncate(1);
            }
            if !hunk.is_adjacent {
                hunk.before.drain(..hunk.before.len().saturating_sub(1));
            }
            is_next_adjacent = hunk.is_adjacent;
        }
        self
    }

    /// Returns all lost lines as one string, and all gained lines as another.
    pub(crate) fn texts(&self) -> OldAndNew<String> {
        let lost = self.hunks.iter().flat_map(|hunk| &hunk.lost);
        let gained = self.hunks.iter().flat_map(|hunk| &hunk.gained);
        OldAndNew {
            old: lost.map(String::as_str).collect(),
            new: gained.map(String::as_str).collect(),
        }
    }

    /// Keeps only the context that `other` has too. Both must have the same changed lines.
    pub(crate) fn intersect(&mut self, other: &Self) {
        let own_sizes = self.hunks.iter().map(Hunk::size);
        if !own_sizes.eq(other.hunks.iter().map(Hunk::size)) {
            // The changed lines fall into other hunks, so no context fits both.
            self.join_hunks();
            return;
        }
        let mut is_previous_after_equal = true;
        for (own, other) in self.hunks.iter_mut().zip(&other.hunks) {
            // Two hunks stay adjacent only if no line between them is dropped.
            own.is_adjacent &=
                other.is_adjacent && is_previous_after_equal && own.before == other.before;
            is_previous_after_equal = own.after == other.after;
            own.is_vague &= other.is_vague;
            let shared_before = count_equal(own.before.iter().rev(), other.before.iter().rev());
            own.enclosing.extend(own.before.drain(..own.before.len() - shared_before));
            let shared_after = count_equal(own.after.iter(), other.after.iter());
            own.after.truncate(shared_after);
        }
    }

    /// Replaces the hunks with a single one that has all changed lines, and no context.
    fn join_hunks(&mut self) {
        let start = self.hunks.first().map_or(0, |first| first.start);
        let mut joined = Hunk { start, ..Hunk::default() };
        for hunk in self.hunks.drain(..) {
            joined.enclosing.extend(hunk.enclosing.into_iter().chain(hunk.before));
            joined.lost.extend(hunk.lost);
            joined.gained.extend(hunk.gained);
        }
        self.hunks.push(joined);
    }

    /// Lists all lines, changed or not.
    pub(crate) fn lines_mut(&mut self) -> impl Iterator<Item = &mut String> {
        self.hunks.iter_mut().flat_map(Hunk::lines_mut)
    }
}

impl Hunk {
    /// Counts the lost lines, and the gained ones.
    const fn size(&self) -> OldAndNew<usize> {
        OldAndNew { old: self.lost.len(), new: self.gained.len() }
    }

    fn lines_mut(&mut self) -> impl Iterator<Item = &mut String> {
        [&mut self.before, &mut self.lost, &mut self.gained, &mut self.after].into_iter().flatten()
    }
}

impl PartialEq for Excerpt {
    fn eq(&self, other: &Self) -> bool {
        self.hunks.is_empty() == other.hunks.is_empty()
    }
}

impl Eq for Excerpt {}

impl Hash for Excerpt {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.hunks.is_empty().hash(state);
    }
}

/// Splits a text into lines that keep their line breaks.
fn split_lines(text: &str) -> Vec<String> {
    text.split_inclusive('\n').map(str::to_owned).collect()
}

/// Counts the lines that are equal at the start of two sequences.
fn count_equal<'l>(
    lines: impl Iterator<Item = &'l String>,
    others: impl Iterator<Item = &'l String>,
) -> usize {
    lines.zip(others).take_while(|(line, other)| line == other).count()
}
