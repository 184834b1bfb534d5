//! Compares long texts in nearly linear time.
//!
//! Myers' algorithm finds the fewest changes, but is quadratic in their number. So it gets only short
//! pieces. The texts are cut at *anchors*: lines that each text has exactly once, as many as are in the
//! same order in both. In `a x b c` and `c a y b`, the anchors are `a` and `b`, and the pieces to compare
//! are nothing with `c`, `x` with `y`, and `c` with nothing.
//!
//! A piece that is still long is cut into windows. The steps are then correct, but may not be the fewest.

use std::collections::HashMap;
use std::ops::Range;

use similar::DiffOp;
use similar::algorithms::{Capture, DiffHook as _, NoFinishHook, Replace, myers};

/// The most lines of each text that are compared at once.
pub(super) const WINDOW: usize = 256;

pub(super) fn steps(old: &[&str], new: &[&str]) -> Vec<DiffOp> {
    // `Replace` joins the steps of adjacent pieces.
    let mut steps = Replace::new(Capture::new());
    let mut old_start = 0;
    let mut new_start = 0;
    let end = (old.len(), new.len());
    for (old_end, new_end) in anchors(old, new).into_iter().chain([end]) {
        // A piece starts with the anchor that ended the one before it.
        while old_start < old_end || new_start < new_end {
            let old_window = window(old_start, old_end);
            let new_window = window(new_start, new_end);
            old_start = old_window.end;
            new_start = new_window.end;
            let hook = &mut NoFinishHook::new(&mut steps);
            let Ok(()) = myers::diff(hook, old, old_window, new, new_window);
        }
    }
    let Ok(()) = steps.finish();
    steps.into_inner().into_ops()
}

fn window(start: usize, end: usize) -> Range<usize> {
    start..end.min(start + WINDOW)
}

/// Returns the positions of the anchors in the old and the new text.
fn anchors(old: &[&str], new: &[&str]) -> Vec<(usize, usize)> {
    let in_old = single_lines(old);
    let in_new = single_lines(new);
    let mut pairs = Vec::new();
    for line in old {
        if let (Some(Some(old_at)), Some(Some(new_at))) = (in_old.get(line), in_new.get(line)) {
            pairs.push((*old_at, *new_at));
        }
    }

    // Patience sorting finds the longest chain of pairs that also ascends in the new text.
    // `ends[n]` is the pair that ends the best chain of `n + 1` pairs so far.
    let mut ends: Vec<usize> = Vec::new();
    let mut predecessors = Vec::new();
    for (at, (_, new_at)) in pairs.iter().enumerate() {
        let length = ends.partition_point(|end| pairs[*end].1 < *new_at);
        predecessors.push(ends[..length].last().copied());
        match ends.get_mut(length) {
            Some(end) => *end = at,
            None => ends.push(at),
        }
    }
    let backwards = std::iter::successors(ends.last().copied(), |at| predecessors[*at]);
    let mut chain: Vec<_> = backwards.map(|at| pairs[at]).collect();
    chain.reverse();
    chain
}

/// Maps each line to its position, or to `None` if the text repeats it.
fn single_lines<'t>(lines: &[&'t str]) -> HashMap<&'t str, Option<usize>> {
    let mut positions = HashMap::new();
    for (at, line) in lines.iter().enumerate() {
        positions.entry(*line).and_modify(|position| *position = None).or_insert(Some(at));
    }
    positions
}
