//! Combines the fixes of one round, for every kind of site. A *step* is one fix with its intended effect.

use std::ops::Range;

use strata_diagnostics::{Edit, SourceMap};

/// Bounds the proofs by which one round singles out the harmful fixes. The fixes that are still untried
/// are left out of that round.
const MAX_PROOFS: usize = 200;

/// A range of a file's text, and what replaces it.
pub type TextEdit<'a> = (Range<usize>, &'a str);

/// The text edits of a step.
pub trait Edits {
    /// There is at least one, and they are sorted by position.
    fn edits(&self) -> &[TextEdit<'_>];
}

pub fn text_edits<'a>(edits: &'a [Edit], sources: &SourceMap) -> Option<Vec<TextEdit<'a>>> {
    edits.iter().map(|edit| Some((sources.resolve(edit.span)?.1, &*edit.text))).collect()
}

/// Leaves steps that overlap an earlier one to the next round.
pub fn disjoint<S: Edits>(mut steps: Vec<&S>) -> Vec<&S> {
    steps.sort_by_key(|step| step.edits()[0].0.start);
    steps.dedup_by(|step, earlier| {
        let earlier = earlier.edits();
        step.edits()[0].0.start < earlier[earlier.len() - 1].0.end
    });
    steps
}

pub fn apply<S: Edits>(old: &str, steps: &[&S]) -> Option<String> {
    let mut new = String::new();
    let mut done = 0;
    for (range, text) in steps.iter().flat_map(|step| step.edits()) {
        new.extend([old.get(done..range.start)?, text]);
        done = range.end;
    }
    Some(new + old.get(done..)?)
}

/// Tries all items together, and halves any group that `prove` refuses. Returns the last proof and its items.
///
/// If only `c` is harmful, it tries `abcd`, `ab`, `abcd`, `abc` and `abd`, and takes the last.
pub fn keep_harmless<T: Copy, Proof>(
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
