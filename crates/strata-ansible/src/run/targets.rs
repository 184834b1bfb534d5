//! Finds the files and the roles that the computed names in plays lead to, by evaluating each for its hosts.

use std::sync::Arc;

use hashbrown::HashSet;
use strata_files::{Entries, path};

use super::{CAUTIOUS, Tasks};
use crate::plays::{Action, Certainty, Step, Targets};
use crate::project::Project;
use crate::search::Search;
use crate::shape::{self, HOLE, OR};
use crate::stack::{Mode, Stack};

impl Project {
    /// Returns whether there are more targets now, so that the plays must be read again.
    pub(crate) fn add_targets(&self, targets: &mut Targets) -> bool {
        let mut has_grown = false;
        for (position, play) in self.plays.all.iter().enumerate() {
            let mut steps: Vec<&Step> = play.effects.steps.iter().map(Arc::as_ref).collect();
            steps.retain(|step| matches!(step.action, Action::Choice { .. } | Action::Load { .. }));
            if steps.iter().all(|step| matches!(step.action, Action::Load { .. })) {
                continue;
            }
            let mut seen = HashSet::new();
            for stack in self.stacks_of_play(position) {
                let modes = [CAUTIOUS, Mode::default()];
                let modes = &modes[..=usize::from(stack.has_unseen_files())];
                let mut tasks = Tasks::new(self);
                tasks.add_play(position, stack, steps.iter().copied());
                for (at, step) in steps.iter().enumerate() {
                    let Action::Choice { search, .. } = &step.action else { continue };
                    let traces: Vec<_> = modes.iter().map(|mode| tasks.trace(at, *mode)).collect();
                    let names = traces.iter().flat_map(|trace| &trace.names);
                    for name in names.filter(|name| seen.insert((at, (*name).clone()))) {
                        let known = targets.entry((position, step.arguments.origin())).or_default();
                        for (target, certainty) in self.targets_of(search, name) {
                            if known.get(&target).is_none_or(|earlier| *earlier < certainty) {
                                known.insert(target, certainty);
                                has_grown = true;
                            }
                        }
                    }
                }
            }
        }
        has_grown
    }

    /// Lists the variables of each host of a play. One more stands for the hosts that only a run can tell.
    pub(crate) fn stacks_of_play(&self, position: usize) -> Vec<Stack<'_>> {
        let mut stacks = Vec::new();
        for fleet in &self.fleets {
            let placement = &fleet.placements[position];
            let hosts =
                placement.hosts.iter().flatten().map(|id| &self.hosts()[fleet.first_host + id]);
            stacks.extend(hosts.map(|host| Stack::of_play(self, host, position)));
            if placement.is_incomplete() {
                stacks.push(Stack::of_any_host(self, fleet, position));
            }
        }
        stacks
    }

    fn targets_of(&self, search: &Search, name: &str) -> Vec<(String, Certainty)> {
        let is_exact = shape::is_exact(name);
        let mut targets = Vec::new();
        if search.folder != "roles" {
            targets.clone_from(&self.find(search, name).files);
            if targets.is_empty() && is_exact && !name.contains(OR) {
                return vec![(name.to_owned(), Certainty::Missing)];
            }
        } else if is_exact {
            targets.push(name.to_owned());
        } else if shape::is_blank(name) {
            // The variables of all roles would make each value ambiguous, so this stays unread.
            targets.push(HOLE.to_owned());
        } else {
            let start = shape::known_start(name);
            let start = &start[..start.rfind('/').map_or(0, |at| at + 1)];
            for directory in search.places(start, &self.layers.store) {
                let roles =
                    self.layers.store.files.list(&directory, Entries::Directories).ok().flatten();
                targets.extend(
                    roles.iter().flatten().map(|role| path::clean(&format!("{start}{role}"))),
                );
            }
            targets.retain(|role| shape::fits(name, role));
            targets.extend(targets.is_empty().then(|| HOLE.to_owned()));
        }
        let certainty = if is_exact { Certainty::Exact } else { Certainty::Possible };
        targets.into_iter().map(|target| (target, certainty)).collect()
    }
}
