//! Topological sorting with cycle detection.

use std::collections::HashSet;

use strata_diagnostics::Span;

use super::needs::Graph;
use crate::limits::MAX_ERRORS;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    New,
    Open,
    Done,
}

/// A depth-first search. It uses an explicit stack so that long chains cannot overflow the call
/// stack.
pub(super) struct Walk<'w, 'g> {
    graph: &'w Graph<'g>,
    states: Vec<State>,
    pub(super) order: Vec<usize>,
    pub(super) cycles: Vec<Vec<(usize, Span)>>,
    known: HashSet<Vec<usize>>,
}

struct Step {
    task: usize,
    needs: Vec<(usize, Span)>,
    next: usize,
}

impl<'w, 'g> Walk<'w, 'g> {
    pub(super) fn new(graph: &'w Graph<'g>) -> Self {
        let states = vec![State::New; graph.tasks.len()];
        Self { graph, states, order: Vec::new(), cycles: Vec::new(), known: HashSet::new() }
    }

    pub(super) fn visit(&mut self, start: usize) {
        if self.states[start] != State::New {
            return;
        }
        let mut stack = vec![self.open(start)];
        while let Some(step) = stack.last_mut() {
            let Some((needed, _)) = step.needs.get(step.next).copied() else {
                self.states[step.task] = State::Done;
                self.order.push(step.task);
                stack.pop();
                continue;
            };
            step.next += 1;
            match self.states[needed] {
                State::New => stack.push(self.open(needed)),
                State::Open => self.cycle(&stack, needed),
                State::Done => {}
            }
        }
    }

    fn open(&mut self, task: usize) -> Step {
        self.states[task] = State::Open;
        Step { task, needs: self.graph.needs(task), next: 0 }
    }

    fn cycle(&mut self, stack: &[Step], start: usize) {
        let from = stack.iter().position(|step| step.task == start).unwrap_or(0);
        let steps = stack[from..].iter().map(|step| (step.task, step.needs[step.next - 1].1));
        let mut cycle: Vec<(usize, Span)> = steps.collect();
        // Start at the first reference in source order, regardless of where the search entered.
        let first = (0..cycle.len()).min_by_key(|at| cycle[*at].1).unwrap_or(0);
        cycle.rotate_left(first);
        let tasks: Vec<usize> = cycle.iter().map(|(task, _)| *task).collect();
        if self.cycles.len() < MAX_ERRORS && self.known.insert(tasks) {
            self.cycles.push(cycle);
        }
    }
}
