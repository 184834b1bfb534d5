//! The changed lines of a content, with a little context.
//!
//! Hosts share an edit if they lose and gain the same lines, whatever the rest of their files is. The context then
//! shrinks to the lines that all of them have.

use std::hash::{Hash, Hasher};

use hashbrown::{HashMap, HashSet};
use similar::{Algorithm, DiffTag, capture_diff_slices};
use strata_puppet::catalog::{Content, Line};

use super::{Edit, Kind};
use crate::model::text::visible_line;

/// The unchanged lines on each side of a change.
const CONTEXT: usize = 2;

const HIDDEN_LINE: &str = "(sensitive)\n";

/// The places where two texts differ. Its lines do not count for `==`: the values of its edit have the changed ones.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Excerpt {
    /// In the order of the text.
    pub hunks: Vec<Hunk>,
    /// Whether the inputs of each line are unknown. A publication then judges the changed lines together, and shows no others.
    pub(crate) has_untraced_lines: bool,
}

/// One run of changed lines. Each line has its line break, and no secret.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Hunk {
    /// Whether no line is left out between the previous hunk and this one.
    pub is_adjacent: bool,
    /// The unchanged lines above.
    pub before: Vec<String>,
    /// The lines that only the old text has.
    pub lost: Vec<String>,
    /// The lines that only the new text has.
    pub gained: Vec<String>,
    /// The unchanged lines below.
    pub after: Vec<String>,
    /// The position of the change among the new lines of the first host.
    pub(crate) start: usize,
    /// Whether both sides look the same, and an opaque piece leaves open if they are.
    pub(crate) is_vague: bool,
}

impl Edit {
    /// If the values are texts, returns their changed lines with one line of context.
    pub fn lines(&self) -> Option<Excerpt> {
        if !self.excerpt.hunks.is_empty() {
            return Some(self.excerpt.clone().narrowed());
        }
        let texts = self.texts()?;
        if self.is_excerpt {
            let [lost, gained] =
                texts.map(|it| it.split_inclusive('\n').map(str::to_owned).collect());
            return Some(Excerpt {
                hunks: vec![Hunk { lost, gained, ..Hunk::default() }],
                ..Excerpt::default()
            });
        }
        Some(Excerpt::of_strings(texts).narrowed())
    }

    /// Like [`Self::lines`], with all the context that it has.
    pub(crate) fn all_lines(&self) -> Option<Excerpt> {
        if !self.excerpt.hunks.is_empty() {
            return Some(self.excerpt.clone());
        }
        if self.is_excerpt {
            return self.lines();
        }
        let texts = self.texts()?;
        Some(Excerpt::with_context(contents_of(texts).each_ref(), texts[1].len()).0)
    }

    /// Whether it has [lines](Self::lines).
    pub fn has_lines(&self) -> bool {
        !self.excerpt.hunks.is_empty() || self.texts().is_some()
    }

    /// Returns the values if they are strings, and one has a line break. A value that is not set is empty.
    pub(crate) fn texts(&self) -> Option<[&str; 2]> {
        let [old, new] = [&self.old, &self.new].map(|it| it.value()?.as_str());
        let texts = match self.kind {
            Kind::Changed => [old?, new?],
            Kind::Added => ["", new?],
            Kind::Removed => [old?, ""],
            _ => return None,
        };
        (self.is_excerpt || texts[0] != texts[1] && texts.iter().any(|it| it.contains('\n')))
            .then_some(texts)
    }
}

impl Excerpt {
    /// Compares two texts that have no secrets.
    pub(crate) fn of_strings(texts: [&str; 2]) -> Self {
        Self::between(contents_of(texts).each_ref()).0
    }

    /// Whether it has hunks, and none shows what changes.
    pub(crate) fn is_vague(&self) -> bool {
        !self.hunks.is_empty() && self.hunks.iter().all(|it| it.is_vague)
    }

    pub(crate) fn retain(&mut self, is_wanted: impl Fn(&Hunk) -> bool) {
        let mut has_previous = true;
        self.hunks.retain_mut(|hunk| {
            hunk.is_adjacent &= has_previous;
            has_previous = is_wanted(hunk);
            has_previous
        });
    }

    /// Keeps one line of context on each side of a change.
    fn narrowed(mut self) -> Self {
        // Two lines of context and the mark of a gap would take as much room.
        const MAX_BETWEEN: usize = 3;
        let mut lines_above = None;
        for hunk in &mut self.hunks {
            hunk.is_adjacent &=
                lines_above.is_some_and(|it: usize| it + hunk.before.len() <= MAX_BETWEEN);
            lines_above = Some(hunk.after.len());
        }
        let mut is_continued = false;
        for hunk in self.hunks.iter_mut().rev() {
            if !is_continued {
                hunk.after.truncate(1);
            }
            if !hunk.is_adjacent {
                hunk.before.drain(..hunk.before.len().saturating_sub(1));
            }
            is_continued = hunk.is_adjacent;
        }
        self
    }

    /// Also returns the reason of an opaque piece in a changed line.
    pub(crate) fn between(contents: [&Content; 2]) -> (Self, Option<String>) {
        Self::with_context(contents, CONTEXT)
    }

    fn with_context(contents: [&Content; 2], unchanged: usize) -> (Self, Option<String>) {
        let [old, new] = contents.map(|it| &it.lines);
        let [from, to] = [old, new].map(|it| it.iter().map(Line::identity).collect::<Vec<_>>());
        let mut steps = capture_diff_slices(Algorithm::Myers, &from, &to);
        steps.retain(|step| step.tag() != DiffTag::Equal);
        let lost: Vec<_> = steps.iter().flat_map(|it| &old[it.old_range()]).collect();
        let gained: Vec<_> = steps.iter().flat_map(|it| &new[it.new_range()]).collect();
        // A value that becomes a secret, or stops being one, may be the same secret.
        let hides_lost = has_other_secret(&gained, &lost);
        let hides_gained = has_other_secret(&lost, &gained);
        let secret_lines = old.iter().chain(new).filter(|it| it.secret().is_some());
        let secret_lines: HashMap<_, _> =
            secret_lines.rev().map(|it| (it.identity(), it)).collect();
        let context = |lines: &[Line]| -> Vec<_> {
            let shown = |line: &Line| match secret_lines.get(line.identity()) {
                Some(other) if other.shown != line.shown => HIDDEN_LINE.to_owned(),
                _ => line.shown.clone(),
            };
            lines.iter().map(shown).collect()
        };
        let changed = |lines: &[Line], is_hidden: bool| {
            let mut shown = context(lines);
            if is_hidden {
                hide_all(&mut shown);
            }
            shown
        };

        let mut hunks = Vec::new();
        let mut end = 0;
        for (at, step) in steps.iter().enumerate() {
            let range = step.new_range();
            let start = range.start.saturating_sub(unchanged).max(end);
            let is_adjacent = start == end;
            let next = steps.get(at + 1).map_or(new.len(), |it| it.new_range().start);
            end = next.min(range.end + unchanged);
            let sides = [&old[step.old_range()], &new[range.clone()]];
            let [shown_before, shown_after] = sides.map(|it| it.iter().map(|line| &line.shown));
            hunks.push(Hunk {
                is_adjacent,
                start: range.start,
                is_vague: shown_before.eq(shown_after)
                    && sides[1].iter().all(|it| it.doubt.is_some()),
                before: context(new.get(start..range.start).unwrap_or_default()),
                lost: changed(sides[0], hides_lost),
                gained: changed(sides[1], hides_gained),
                after: context(new.get(range.end..end).unwrap_or_default()),
            });
        }
        (
            Self { hunks, has_untraced_lines: false },
            gained.iter().chain(&lost).find_map(|it| it.doubt.clone()),
        )
    }

    /// Lays the lines out for people. The sign is `-`, `+` or a space, `…` for a gap, and `\` for a remark.
    ///
    /// It is `~` for a line in which only a secret or opaque piece changes.
    pub fn rows(&self) -> Vec<(char, String)> {
        let mut rows = Vec::new();
        let context = |line: &String| (' ', visible_line(line));
        let lacks_break = |lines: &[String]| lines.last().is_some_and(|it| !it.ends_with('\n'));
        for hunk in &self.hunks {
            if !hunk.is_adjacent && !rows.is_empty() {
                rows.push(('…', String::new()));
            }
            rows.extend(hunk.before.iter().map(context));
            if hunk.lost == hunk.gained {
                rows.extend(hunk.gained.iter().map(|it| ('~', visible_line(it))));
            } else {
                for (sign, own, other) in
                    [('-', &hunk.lost, &hunk.gained), ('+', &hunk.gained, &hunk.lost)]
                {
                    rows.extend(own.iter().map(|it| (sign, with_visible_end(&visible_line(it)))));
                    if lacks_break(own) && !lacks_break(other) {
                        rows.push(('\\', "no line break at the end".to_owned()));
                    }
                }
            }
            rows.extend(hunk.after.iter().map(context));
        }
        rows
    }

    /// Joins all lost lines, and all gained ones.
    pub(crate) fn texts(&self) -> [String; 2] {
        let lost = self.hunks.iter().flat_map(|it| &it.lost);
        let gained = self.hunks.iter().flat_map(|it| &it.gained);
        [lost.map(String::as_str).collect(), gained.map(String::as_str).collect()]
    }

    /// Whether a changed line shows the placeholder of a secret.
    pub(crate) fn has_secret(&self) -> bool {
        self.texts().iter().any(|text| text.contains(HIDDEN_LINE.trim_end()))
    }

    /// Keeps the context that another excerpt with the same changed lines has too.
    pub(crate) fn intersect(&mut self, other: &Self) {
        let shape = |it: &Hunk| (it.lost.len(), it.gained.len());
        if !self.hunks.iter().map(shape).eq(other.hunks.iter().map(shape)) {
            let start = self.hunks.first().map_or(0, |it| it.start);
            let mut all = Hunk { start, ..Hunk::default() };
            for hunk in self.hunks.drain(..) {
                all.lost.extend(hunk.lost);
                all.gained.extend(hunk.gained);
            }
            return self.hunks.push(all);
        }
        let mut has_same_end = true;
        for (own, other) in self.hunks.iter_mut().zip(&other.hunks) {
            own.is_adjacent &= other.is_adjacent && has_same_end && own.before == other.before;
            has_same_end = own.after == other.after;
            own.is_vague &= other.is_vague;
            let above = own.before.iter().rev().zip(other.before.iter().rev());
            let shared = above.take_while(|(a, b)| a == b).count();
            own.before.drain(..own.before.len() - shared);
            let shared = own.after.iter().zip(&other.after).take_while(|(a, b)| a == b).count();
            own.after.truncate(shared);
        }
    }

    pub(crate) fn lines_mut(&mut self) -> impl Iterator<Item = &mut String> {
        let hunks = self.hunks.iter_mut();
        hunks.flat_map(|it| [&mut it.before, &mut it.lost, &mut it.gained, &mut it.after]).flatten()
    }

    /// Hides each line that `is_secret` selects, which also gets the line above it.
    pub(crate) fn hide(&mut self, is_secret: impl Fn(&str, &str) -> bool) {
        let hide = |lines: &mut Vec<String>, above: &mut String| {
            let mut count = 0;
            for line in lines {
                let is_hidden = is_secret(line, above);
                above.clone_from(line);
                if is_hidden {
                    HIDDEN_LINE.clone_into(line);
                    count += 1;
                }
            }
            count
        };
        let mut above = String::new();
        for hunk in &mut self.hunks {
            hide(&mut hunk.before, &mut above);
            let lost = hide(&mut hunk.lost, &mut above.clone());
            let gained = hide(&mut hunk.gained, &mut above);
            hide(&mut hunk.after, &mut above);
            // The other side of a hidden line is often nearly the same, or is the secret that it replaces.
            if lost != gained {
                hide_all(if lost < gained { &mut hunk.lost } else { &mut hunk.gained });
            }
        }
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

fn contents_of(texts: [&str; 2]) -> [Content; 2] {
    texts.map(|text| {
        let mut content = Content::default();
        content.push_plain(text, None);
        content
    })
}

fn with_visible_end(line: &str) -> String {
    let (text, blanks) = line.split_at(line.trim_end_matches([' ', '\t']).len());
    text.to_owned() + &blanks.replace(' ', "·").replace('\t', "\\t")
}

fn hide_all(lines: &mut Vec<String>) {
    lines.truncate(1);
    lines.fill(HIDDEN_LINE.to_owned());
}

/// Whether some lines have a secret that the others neither have too, nor have another one in the place of.
fn has_other_secret(lines: &[&Line], others: &[&Line]) -> bool {
    let count = |lines: &[&Line]| lines.iter().filter(|it| it.secret().is_some()).count();
    let secrets: HashSet<_> = others.iter().filter_map(|it| it.secret()).collect();
    let places: HashSet<_> = others.iter().map(|it| &it.shown).collect();
    count(lines) > count(others)
        || lines.iter().any(|line| {
            line.secret().is_some_and(|it| !secrets.contains(it)) && !places.contains(&line.shown)
        })
}
