//! The lines that an edit has replaced. The rest of the file is not its business, and may change freely.
//!
//! ```text
//! before            after the edit      later, by hand      after the undo
//! Port 22           Port 2222           Port 2222           Port 22
//! Banner none       Banner none         Banner none         Banner none
//!                                       UseDNS no           UseDNS no
//! ```

use std::cmp::Reverse;
use std::ops::Range;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use similar::{Algorithm, DiffTag, capture_diff_slices};

use super::dialect::Dialect;
use super::{Lines, SaveOptions, TextFile};
use crate::change::Change;
use crate::host::Host;
use crate::original::{Writing, changed};
use crate::problem::Result;

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct LinesOriginal {
    /// Resolved.
    pub(crate) path: PathBuf,
    /// Tells the things of one resource apart.
    pub(crate) label: String,
    is_secret: bool,
    /// Whether the same line means something else in another section.
    pub(super) is_scoped: bool,
    /// The lines that the resource has written. There are none if it has only removed some.
    written: Passage,
    /// What it had written before that. A run that fails or is killed notes its lines, but never writes them.
    written_earlier: Vec<StoredLine>,
    replaced: Vec<StoredLine>,
    /// The lines that it has put before its own, such as the header of a new section.
    introduction: Vec<StoredLine>,
    /// The lines that it has removed elsewhere.
    removed: Vec<Passage>,
    /// Whether it has ended the last line of the file, to add its own.
    has_ended_file: bool,
}

/// Adjacent lines, and where they are.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Passage {
    section: Option<StoredLine>,
    above: Option<StoredLine>,
    below: Option<StoredLine>,
    start: usize,
    lines: Vec<StoredLine>,
}

/// A line in any encoding, with one character for each byte. A secret that is only compared is [`DIGEST`] and its SHA-256.
#[derive(Clone, Serialize, Deserialize)]
struct StoredLine(String);

/// No byte has this character.
const DIGEST: char = '≡';

/// Says which of the new lines are the resource's own.
#[derive(Clone, Copy)]
pub(crate) enum OwnLines<'o> {
    /// The added line that has this text in it.
    With(&'o str),
    /// Two markers, and all between them.
    Between(&'o [String; 2]),
    None,
}

impl LinesOriginal {
    /// Compares the content of a file before and after an edit.
    pub(crate) fn between(path: &Path, old: &[u8], new: &[u8], own: OwnLines<'_>) -> Self {
        let old_lines = Lines::parse(old);
        let new_lines = Lines::parse(new);
        let dialect = Dialect::of(path, &new_lines, None);
        let differences =
            capture_diff_slices(Algorithm::Myers, &old_lines.texts(), &new_lines.texts());
        let differences: Vec<_> = differences.iter().map(similar::DiffOp::as_tag_tuple).collect();
        let mut added =
            differences.iter().filter(|it| it.0 != DiffTag::Equal).flat_map(|it| it.2.clone());
        let is_marker =
            |marker: &String| new_lines.find(|line| line.trim_ascii() == marker.as_bytes());
        let own = match own {
            OwnLines::With(text) => {
                added.rfind(|at| contains(new_lines.get(*at), text)).map(|at| at..at + 1)
            }
            OwnLines::Between(markers) => match markers.each_ref().map(is_marker) {
                [begin, end] if begin.len() == 1 && end.len() == 1 => Some(begin[0]..end[0] + 1),
                _ => None,
            },
            OwnLines::None => None,
        };
        let own = own.unwrap_or_default();

        let mut original = Self { path: path.to_owned(), ..Self::default() };
        original.written = Passage::of(&new_lines, own.clone(), dialect);
        original.has_ended_file = !old.is_empty() && !old.ends_with(b"\n") && new.ends_with(b"\n");
        for (tag, old_range, new_range) in differences {
            let start = new_range.start.max(own.start);
            let end = new_range.end.min(own.end);
            let is_inside = own.start < new_range.start && new_range.end < own.end;
            if tag == DiffTag::Equal {
                original.replaced.extend(stored(&new_lines, start..end));
            } else if start < end || is_inside {
                original.replaced.extend(stored(&old_lines, old_range));
                original.introduction.extend(stored(&new_lines, new_range.start..start));
            } else if !old_range.is_empty() {
                original.removed.push(Passage::of(&old_lines, old_range, dialect));
            }
        }
        original
    }

    /// Keeps only digests of the lines that no undo writes. The record then has no secret that Strata has brought.
    pub(crate) fn make_secret(&mut self) {
        self.is_secret = true;
        let mut compared: Vec<_> = self.written.lines.iter_mut().collect();
        compared.extend(self.written.above.iter_mut().chain(&mut self.written.below));
        for passage in &mut self.removed {
            compared.extend(passage.above.iter_mut().chain(&mut passage.below));
        }
        for line in compared {
            *line = StoredLine(line.digest());
        }
    }

    /// Whether something is to come back, so that the edit matters even if its own line is gone.
    pub(crate) const fn has_replaced_lines(&self) -> bool {
        !self.replaced.is_empty()
    }

    pub(crate) const fn has_several_lines(&self) -> bool {
        self.written.lines.len() > 1
    }

    /// Whether a later edit has replaced just the lines that this one has written.
    pub(crate) fn is_replaced_by(&self, later: &Self) -> bool {
        self.path == later.path
            && self.written.lines == later.replaced
            && (!self.is_scoped || self.written.section == later.written.section)
    }

    /// Lists the lines that its undo may add or remove, unless it has only the digests of some.
    pub(crate) fn touched_lines(&self) -> Option<Vec<Vec<u8>>> {
        let removed = self.removed.iter().flat_map(|passage| &passage.lines);
        let own = self.written.lines.iter().chain(&self.replaced).chain(&self.introduction);
        (!self.is_secret).then(|| own.chain(removed).map(StoredLine::bytes).collect())
    }

    pub(crate) fn follow(&mut self, later: &Self, is_repair: bool) -> bool {
        if self.path != later.path || self.label != later.label {
            return false;
        }
        self.is_secret |= later.is_secret;
        if self.written.lines.is_empty() && !is_repair {
            *self = Self { removed: std::mem::take(&mut self.removed), ..later.clone() };
        } else if !self.written.lines.is_empty() && !later.written.lines.is_empty() {
            let earlier = std::mem::replace(&mut self.written, later.written.clone());
            if earlier.lines != self.written.lines {
                self.written_earlier = earlier.lines;
            }
            self.is_scoped = later.is_scoped;
        }
        if !is_repair {
            self.removed.extend(later.removed.iter().cloned());
        }
        true
    }

    pub(crate) fn check(&self, host: &mut Host, writing: &Writing) -> Result<Change> {
        let mut file = TextFile::open(host, &self.path)?;
        if !file.target.exists() {
            return Ok(Change::none());
        }
        let dialect = Dialect::of(&self.path, &file.lines, None);
        if !self.written.lines.is_empty() {
            self.restore_replaced(&mut file.lines, dialect)?;
        }
        for passage in &self.removed {
            passage.restore(&mut file.lines, dialect);
        }
        if self.is_secret {
            host.guessed_files.insert(file.target.path.clone());
        }
        let options = SaveOptions {
            validate: writing.validate(),
            in_place: writing.in_place,
            ..SaveOptions::default()
        };
        file.save(host, options)
    }

    fn restore_replaced(&self, lines: &mut Lines, dialect: Dialect) -> Result<()> {
        let find =
            |wanted: &[StoredLine]| self.written.find(wanted, lines, dialect, self.is_scoped);
        let Some(mut own) = find(&self.written.lines).or_else(|| find(&self.written_earlier))
        else {
            return find(&self.replaced).map(drop).ok_or_else(changed);
        };
        // A header stays for the settings that others have added below it.
        let mut rest = (own.end..lines.len()).map(|at| lines.get(at));
        let next = rest.find(|line| !line.trim_ascii().is_empty());
        if let Some(start) = own.start.checked_sub(self.introduction.len())
            && stored(lines, start..own.start) == self.introduction
            && next.is_none_or(|line| dialect.header(line).is_some())
        {
            own.start = start;
        }
        let is_at_end = own.end == lines.len();
        lines.splice(own, self.replaced.iter().map(StoredLine::bytes));
        if self.has_ended_file && is_at_end {
            lines.remove_last_ending();
        }
        Ok(())
    }
}

impl Passage {
    fn of(lines: &Lines, range: Range<usize>, dialect: Dialect) -> Self {
        Self {
            section: section_of(lines, range.start, dialect),
            above: line_above(lines, range.start),
            below: stored(lines, range.end..range.end + 1).pop(),
            start: range.start,
            lines: stored(lines, range),
        }
    }

    /// Finds the lines that are most likely to be in its place.
    fn find(
        &self,
        wanted: &[StoredLine],
        lines: &Lines,
        dialect: Dialect,
        is_scoped: bool,
    ) -> Option<Range<usize>> {
        let first = wanted.first()?;
        let bytes = (!first.is_digest()).then(|| first.bytes());
        let mut starts = lines.find(|line| bytes.as_ref().is_none_or(|bytes| bytes == line));
        starts.retain(|at| stored(lines, *at..at + wanted.len()) == wanted);
        let is_in_section = |at: &usize| section_of(lines, *at, dialect) == self.section;
        if is_scoped || starts.len() > 1 {
            starts.retain(is_in_section);
        }
        let start = starts.into_iter().max_by_key(|at| line_above(lines, *at) == self.above)?;
        Some(start..start + wanted.len())
    }

    /// Puts its lines back. Their order can decide who gets access, so it looks for the best place.
    fn restore(&self, lines: &mut Lines, dialect: Dialect) {
        if self.find(&self.lines, lines, dialect, true).is_some() {
            return;
        }
        let mut missing = Vec::new();
        let at = self.place(lines, dialect).unwrap_or_else(|| {
            missing.extend(self.section.as_ref().map(StoredLine::bytes));
            lines.len()
        });
        missing.extend(self.lines.iter().map(StoredLine::bytes));
        lines.splice(at..at, missing);
    }

    /// Returns the position in its section that has most of its neighbours, and is nearest to the old one.
    fn place(&self, lines: &Lines, dialect: Dialect) -> Option<usize> {
        let mut section = None;
        let mut places = Vec::new();
        for at in 0..=lines.len() {
            let above = line_above(lines, at);
            if at > 0 && dialect.header(lines.get(at - 1)).is_some() {
                section.clone_from(&above);
            }
            if section == self.section {
                let has_below = stored(lines, at..at + 1).pop() == self.below;
                let neighbours = u8::from(above == self.above) + u8::from(has_below);
                places.push((neighbours, Reverse(at.abs_diff(self.start)), at));
            }
        }
        places.into_iter().max().map(|(.., at)| at)
    }
}

impl StoredLine {
    fn of(bytes: &[u8]) -> Self {
        Self(bytes.iter().map(|byte| char::from(*byte)).collect())
    }

    fn bytes(&self) -> Vec<u8> {
        self.0.chars().filter_map(|c| u8::try_from(c).ok()).collect()
    }

    fn is_digest(&self) -> bool {
        self.0.starts_with(DIGEST)
    }

    fn digest(&self) -> String {
        if self.is_digest() {
            return self.0.clone();
        }
        format!("{DIGEST}{}", crate::diff::sha256_of(self.0.as_bytes()))
    }
}

impl PartialEq for StoredLine {
    fn eq(&self, other: &Self) -> bool {
        if self.is_digest() == other.is_digest() {
            self.0 == other.0
        } else {
            self.digest() == other.digest()
        }
    }
}

/// The range may go past the end.
fn stored(lines: &Lines, range: Range<usize>) -> Vec<StoredLine> {
    (range.start..range.end.min(lines.len())).map(|at| StoredLine::of(lines.get(at))).collect()
}

fn line_above(lines: &Lines, at: usize) -> Option<StoredLine> {
    Some(StoredLine::of(lines.get(at.checked_sub(1)?)))
}

/// Returns the last header before a position.
fn section_of(lines: &Lines, at: usize, dialect: Dialect) -> Option<StoredLine> {
    let header = (0..at).rev().find(|above| dialect.header(lines.get(*above)).is_some())?;
    Some(StoredLine::of(lines.get(header)))
}

/// Names of settings often ignore their case.
pub(crate) fn contains(line: &[u8], text: &str) -> bool {
    text.is_empty()
        || line.windows(text.len()).any(|part| part.eq_ignore_ascii_case(text.as_bytes()))
}
