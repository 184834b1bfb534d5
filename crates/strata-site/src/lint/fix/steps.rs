//! Applies the fixes of one round of `--fix` to their files in memory, for every kind of site.
//!
//! The kind makes a [`Step`] of each fix, and supplies the proof that an edited text means what the steps intend.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use strata_diagnostics::{Fix, SourceFile, SourceMap};
use strata_files::Files;

use super::{Change, edit};

/// Bounds the proofs by which one round singles out the harmful fixes. The fixes that are still untried
/// are left out of that round.
const MAX_PROOFS: usize = 200;

/// One fix, with what it is meant to do to the data of its file.
pub struct Step<'a, Intent> {
    file: Arc<SourceFile>,
    /// Ranges of the file's text in ascending order, each with its replacement.
    edits: Vec<(Range<usize>, &'a str)>,
    /// From the start of the first edit to the end of the last.
    extent: Range<usize>,
    pub intent: Intent,
}

impl<'a, Intent> Step<'a, Intent> {
    /// Returns `None` if the fix has no edits.
    pub fn new(
        file: Arc<SourceFile>,
        fix: &'a Fix,
        sources: &SourceMap,
        intent: Intent,
    ) -> Option<Self> {
        let mut edits = Vec::new();
        for edit in &fix.edits {
            let (_, range) = sources.resolve(edit.span)?;
            edits.push((range, edit.text.as_str()));
        }
        let extent = edits.first()?.0.start..edits.last()?.0.end;
        Some(Self { file, edits, extent, intent })
    }
}

/// Returns the new contents of each file, with those of its steps that pass the proof.
///
/// `is_intended` gets a file, some of its steps, and its text after them. A file that has changed since it was
/// linted is left out.
pub fn changes<Intent>(
    files: &dyn Files,
    steps: &[Step<'_, Intent>],
    is_intended: impl Fn(&SourceFile, &[&Step<'_, Intent>], &str) -> bool,
) -> Vec<Change> {
    let mut by_file: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for step in steps {
        by_file.entry(step.file.name()).or_default().push(step);
    }
    let change_file = |mut steps: Vec<&Step<'_, Intent>>| {
        // A step that overlaps an earlier one waits for the next round.
        steps.sort_by_key(|step| step.extent.start);
        steps.dedup_by(|step, earlier| step.extent.start < earlier.extent.end);
        let file = &steps.first()?.file;
        let (text, taken) = keep_harmless(&steps, |trial| {
            apply(file.text(), trial).filter(|text| is_intended(file, trial, text))
        })?;
        let current = files.read(file.name(), u64::MAX).ok()??;
        let bytes = edit::with_new_text(&current, file.text(), &text)?;
        Some(Change { path: file.name().to_owned(), bytes, fixed: taken.len() })
    };
    by_file.into_values().filter_map(change_file).collect()
}

fn apply<Intent>(old: &str, steps: &[&Step<'_, Intent>]) -> Option<String> {
    let mut new = String::new();
    let mut done = 0;
    for (range, text) in steps.iter().flat_map(|step| &step.edits) {
        new.extend([old.get(done..range.start)?, text]);
        done = range.end;
    }
    Some(new + old.get(done..)?)
}

/// Tries all items together, and halves any group that `prove` refuses. Returns the last proof and its items.
///
/// If only `c` is harmful, it tries `abcd`, `ab`, `abcd`, `abc` and `abd`, and takes the last.
pub(crate) fn keep_harmless<T: Copy, Proof>(
    items: &[T],
    prove: impl Fn(&[T]) -> Option<Proof>,
) -> Option<(Proof, Vec<T>)> {
    let mut taken = Vec::new();
    let mut pending = vec![items];
    let mut result = None;
    for _ in 0..MAX_PROOFS {
        let Some(group) = pending.pop() else { break };
        let trial = [&taken, group].concat();
        if let Some(proof) = prove(&trial) {
            taken = trial;
            result = Some(proof);
        } else if group.len() > 1 {
            let (first, second) = group.split_at(group.len() / 2);
            pending.extend([second, first]);
        }
    }
    Some((result?, taken))
}
