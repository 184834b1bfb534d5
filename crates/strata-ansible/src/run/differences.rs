//! Finds the suspects that do something else. Equal turns cancel each other, whichever task has them.

use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_files::{DiffSide, OldAndNew};

use super::compare::BothTasks;
use super::trace::{Trace, TracedTurn};
use crate::plays::{Action, Step, member};
use crate::stack::Mode;

/// A task that does something else, or may.
pub(super) struct Difference {
    pub side: DiffSide,
    pub position: usize,
    pub trace: Arc<Trace>,
    pub mode: Mode,
    /// `None` if it is certain.
    pub doubt: Option<String>,
}

/// One turn of a suspect.
struct SuspectTurn<'p> {
    step: &'p Step,
    turn: TracedTurn,
    position: usize,
    trace: Arc<Trace>,
}

/// Lists the suspects with a turn that the other side lacks, or has at another place. Those of the old side come first.
pub(super) fn differences(
    tasks: BothTasks<'_, '_>,
    suspects: &OldAndNew<Vec<usize>>,
    mode: Mode,
) -> Vec<Difference> {
    let turns = OldAndNew::from_fn(|side| {
        let mut turns = Vec::new();
        for &position in &suspects[side] {
            let trace = tasks[side].trace(position, mode);
            turns.extend(trace.turns.iter().map(|turn| SuspectTurn {
                step: tasks[side].steps[position].step,
                turn: *turn,
                position,
                trace: Arc::clone(&trace),
            }));
        }
        turns
    });
    let effect = |it: &SuspectTurn| (it.turn.digest, it.turn.symbol);
    if unmatched(&turns, effect).iter().all(Vec::is_empty) {
        let moved = turns.old.iter().zip(&turns.new).find(|(old, new)| effect(old) != effect(new));
        let doubt = || Some("tasks run in another order".to_owned());
        return Vec::from_iter(moved.map(|(_, new)| new.difference(DiffSide::New, mode, doubt())));
    }
    // One task may take the arguments of another, and then both differ.
    let others = unmatched(&turns, |it| (effect(it), member(&it.step.task, "name").cloned()));
    let mut found: Vec<Difference> = Vec::new();
    for side in DiffSide::BOTH {
        let digests: HashSet<_> = others[side.other()].iter().map(|it| it.turn.digest).collect();
        for own in &others[side] {
            let doubt =
                (own.turn.is_guess || digests.contains(&own.turn.digest)).then(|| {
                    match own.step.action {
                        Action::Unread => format!("Strata cannot read the {}", own.step.module),
                        _ => "a task may read it, but only a run can tell".to_owned(),
                    }
                });
            match found.last_mut().filter(|last| last.side == side && last.position == own.position)
            {
                Some(last) => last.doubt = last.doubt.take().and(doubt),
                None => found.push(own.difference(side, mode, doubt)),
            }
        }
    }
    found
}

/// Lists the turns of each side that are left after each has cancelled one with the same key.
fn unmatched<'t, 'p, K: Eq + std::hash::Hash>(
    turns: &'t OldAndNew<Vec<SuspectTurn<'p>>>,
    key: impl Fn(&SuspectTurn<'p>) -> K,
) -> OldAndNew<Vec<&'t SuspectTurn<'p>>> {
    OldAndNew::from_fn(|side| {
        let mut counts: HashMap<K, isize> = HashMap::new();
        for turn in &turns[side.other()] {
            *counts.entry(key(turn)).or_default() += 1;
        }
        let is_left = |turn: &&SuspectTurn<'p>| {
            let count = counts.entry(key(turn)).or_default();
            *count -= 1;
            *count < 0
        };
        turns[side].iter().filter(is_left).collect()
    })
}

impl SuspectTurn<'_> {
    fn difference(&self, side: DiffSide, mode: Mode, doubt: Option<String>) -> Difference {
        Difference { side, position: self.position, trace: Arc::clone(&self.trace), mode, doubt }
    }
}
