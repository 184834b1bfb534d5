//! Gives each host its turn: group by group, and within a group batch by batch.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::{AtomicUsize, Ordering};

use super::target::Risk;
use super::{Deployment, Stage, Target};
use crate::workers;

/// Hosts of one group that are about as likely to fail.
struct Queue {
    group: Option<usize>,
    /// Their positions among all.
    hosts: VecDeque<usize>,
    batch: usize,
}

impl Deployment<'_> {
    /// Gives each host its run, also those without changes. One with a reviewed plan gets exactly the changes of that.
    ///
    /// If a plan [is outdated](Target::is_outdated), this returns at the end of the batch, and leaves the
    /// rest due. Show the new plan, and call it again.
    pub fn apply(&self, targets: &mut [Target]) {
        self.survey(targets);
        for target in &mut *targets {
            target.is_outdated = false;
        }
        self.visited.store(0, Ordering::Relaxed);
        let failures = AtomicUsize::new(self.failures(targets));
        let is_stopped =
            || self.is_interrupted() || self.must_stop(failures.load(Ordering::Relaxed));
        for mut queue in self.queues(targets) {
            while !queue.hosts.is_empty() {
                let size = if is_stopped() { usize::MAX } else { self.next_size(&queue, targets) };
                let next: Vec<_> = queue.hosts.drain(..size.min(queue.hosts.len())).collect();
                let mut batch = pick(targets, &next);
                workers::for_each(&mut batch, self.options.jobs, |target| {
                    if is_stopped() {
                        target.spare();
                    } else {
                        self.take_turn(target);
                        failures.fetch_add(self.counts_as_failed(target).into(), Ordering::Relaxed);
                    }
                });
                if !is_stopped() && batch.iter().any(|it| it.is_outdated) {
                    return;
                }
            }
        }
    }

    fn take_turn(&self, target: &mut Target) {
        // `next_size` has just refused it if it is the last in service.
        if !target.has_turn() {
            return;
        }
        let watch = self.watch.unwrap_or(&|_, _| {});
        watch(target, false);
        self.visit(target, Stage::Applied);
        self.visited.fetch_add(1, Ordering::Relaxed);
        watch(target, true);
        if !target.has_turn() {
            target.compiled = None;
        }
    }

    /// In each group, broken hosts go first, so that they either recover or stop the rest. Idle ones go last, together.
    fn queues(&self, targets: &[Target]) -> Vec<Queue> {
        let mut groups: BTreeMap<_, BTreeMap<_, VecDeque<_>>> = BTreeMap::new();
        for (at, target) in targets.iter().enumerate().filter(|(_, it)| it.has_turn()) {
            let risk =
                if self.options.max_failures.is_some() { target.risk() } else { Risk::Healthy };
            let group = groups.entry(self.group_of(&target.name)).or_default();
            group.entry(risk).or_default().push_back(at);
        }
        let mut queues = Vec::new();
        for (group, by_risk) in groups {
            let active = by_risk.iter().filter(|(risk, _)| **risk != Risk::Idle);
            let count = active.map(|(_, hosts)| hosts.len()).sum();
            let size = self.batch_of(group).map_or(usize::MAX, |batch| batch.of(count));
            for (risk, hosts) in by_risk {
                let batch = if risk == Risk::Idle { usize::MAX } else { size };
                queues.push(Queue { group, hosts, batch });
            }
        }
        queues
    }

    /// A step that runs once must end before a second host starts, and one host must stay in service.
    fn next_size(&self, queue: &Queue, targets: &mut [Target]) -> usize {
        let has_steps = queue.hosts.iter().any(|at| targets[*at].takes_steps);
        let Some(group) = queue.group.filter(|_| has_steps) else { return queue.batch };
        let spare = self.spare_hosts(group, queue.hosts[0], targets);
        if self.awaits_single_step(group) { 1 } else { queue.batch.min(spare.max(1)) }
    }
}

/// The positions are in ascending order.
fn pick<'t>(targets: &'t mut [Target], positions: &[usize]) -> Vec<&'t mut Target> {
    let all = targets.iter_mut().enumerate();
    all.filter(|(at, _)| positions.binary_search(at).is_ok()).map(|(_, it)| it).collect()
}
