//! Sets aside the part of a YAML or HCL file that is half typed, so that the rest still counts.
//!
//! The part becomes spaces, so all offsets stay. In YAML it is the root entry, because half of a value would
//! fail its type. In HCL it is one line if that is enough, and else the root entry:
//!
//! ```text
//! port: 80            port: 80
//! profile::web::wo ─►
//! user: www           user: www
//! ```
//!
//! An error often shows only after its cause. So the candidates go backwards from the error, and the one wins
//! that moves the first error furthest down the file.

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use crate::disclosure::SetAside;
use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostic, SourceFile, SourceMap};
use strata_syntax::Parsed;

use crate::kind::{FileKind, is_json, is_yaml};

/// The attempts to parse a file, each without one more half-typed part. After the last, the file is
/// not repaired.
const MAX_PARTS: usize = 10;
/// How many lines and entries before an error may have its cause.
const MAX_LINES: usize = 20;
const MAX_ENTRIES: usize = 3;

/// A text without its syntax errors.
#[derive(Default)]
pub(crate) struct Repair {
    pub text: String,
    /// The parts that have become spaces.
    pub set_aside: SetAside,
    /// One for each part. Their locations refer to `sources`.
    pub errors: Vec<Diagnostic>,
    pub sources: SourceMap,
}

#[derive(Clone, Copy)]
pub(crate) enum Syntax {
    Yaml(Flavor),
    Hcl,
}

impl Syntax {
    pub(crate) fn of(path: &Path, flavor: Flavor) -> Option<Self> {
        if is_yaml(path) {
            return Some(Self::Yaml(flavor));
        }
        (FileKind::of(path).is_hcl() && !is_json(path)).then_some(Self::Hcl)
    }

    /// Returns the first error with its offset.
    fn first_error(self, file: &Arc<SourceFile>) -> Option<(usize, Diagnostic)> {
        let errors = match self {
            Self::Yaml(flavor) => yaml::read(file, flavor, &Limits::default()).err()?,
            Self::Hcl => Parsed::body(Arc::clone(file)).diagnostics(),
        };
        let error = errors.into_iter().next()?;
        let start =
            error.primary.as_ref().map_or(0, |it| it.span.start.saturating_sub(file.base()));
        Some(((start as usize).min(file.text().len()), error))
    }
}

impl Repair {
    /// Returns `None` if the text has no error, or if no part explains one.
    pub(crate) fn new(name: &str, text: &str, syntax: Syntax) -> Option<Self> {
        let mut repair = Self { text: text.to_owned(), ..Self::default() };
        for _ in 0..MAX_PARTS {
            let file = repair.sources.add(name, repair.text.as_str().into());
            let Some((offset, error)) = syntax.first_error(&file) else {
                return (!repair.errors.is_empty()).then_some(repair);
            };
            let part = culprit(&repair.text, offset, syntax)?;
            let written = &repair.text[part.clone()];
            let lacks_its_anchor = repair.set_aside.may_have_anchor() && written.contains('*');
            if !repair.set_aside.try_add(written) {
                return None;
            }
            if !lacks_its_anchor {
                repair.errors.push(error);
            }
            repair.text = blanked(&repair.text, part);
        }
        None
    }
}

fn culprit(text: &str, offset: usize, syntax: Syntax) -> Option<Range<usize>> {
    let lines: Vec<_> =
        lines_of(text).filter(|line| !text[line.clone()].trim().is_empty()).collect();
    let mut starts: Vec<_> =
        lines.iter().map(|it| it.start).filter(|it| starts_entry(&text[*it..])).collect();
    starts.push(text.len());
    let mut entries: Vec<_> = starts.windows(2).map(|pair| pair[0]..pair[1]).collect();
    entries.retain(|it| it.start <= offset);
    let end_of_entry = entries.last().map_or(text.len(), |it| it.end);

    let mut candidates = Vec::new();
    if matches!(syntax, Syntax::Hcl) {
        // An inner block that is still open takes the brace of the outer one, and so the error shows there.
        let after = (0..lines.len()).filter(|at| lines[*at].start > offset);
        let unclosed = after.filter(|at| is_unclosed(text, &lines[*at], &lines[at + 1..]));
        candidates.extend(unclosed.take(MAX_LINES).map(|at| lines[at].clone()));

        let before = lines.into_iter().filter(|line| line.start <= offset);
        candidates.extend(before.rev().take(MAX_LINES));
    }
    entries.reverse();
    entries.truncate(MAX_ENTRIES);
    candidates.extend(entries);
    let error_without = |part: &Range<usize>| {
        let file = SourceMap::default().add("", blanked(text, part.clone()).into());
        syntax.first_error(&file).map(|(at, _)| at)
    };
    let results: Vec<_> = candidates.iter().map(error_without).collect();
    // Without the entry that only shows the error, the next one shows it.
    let best = (0..candidates.len()).rev().max_by_key(|at| results[*at].unwrap_or(usize::MAX))?;
    results[best].is_none_or(|next| next >= end_of_entry).then(|| candidates[best].clone())
}

/// Whether a line opens a brace that none of the following lines closes at the same indentation.
fn is_unclosed(text: &str, line: &Range<usize>, following: &[Range<usize>]) -> bool {
    let line = &text[line.clone()];
    if line.matches('{').count() <= line.matches('}').count() {
        return false;
    }
    let indent = |line: &str| line.len() - line.trim_start().len();
    let end = following.iter().map(|it| &text[it.clone()]).find(|it| indent(it) <= indent(line));
    end.is_none_or(|end| indent(end) < indent(line) || !end.trim_start().starts_with('}'))
}

fn lines_of(text: &str) -> impl Iterator<Item = Range<usize>> {
    text.split_inclusive('\n').scan(0, |start, line| {
        *start += line.len();
        Some(*start - line.len()..*start)
    })
}

/// A list in YAML need not be indented below its key.
fn starts_entry(line: &str) -> bool {
    line.starts_with(|c: char| !c.is_whitespace() && !"#-}])/".contains(c))
}

fn blanked(text: &str, part: Range<usize>) -> String {
    let blank = |byte| if matches!(byte, b'\n' | b'\r') { char::from(byte) } else { ' ' };
    let spaces: String = text[part.clone()].bytes().map(blank).collect();
    [&text[..part.start], &spaces, &text[part.end..]].concat()
}
