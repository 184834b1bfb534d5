//! Tries further hosts for the changed lines that no sample reaches.
//!
//! Suppose that a line of `web::tls` is not reached. If a sample has that class, or code that declares it, the sample
//! is tried on the other systems that those classes name. Otherwise the class is tried on its own. A trial is shown
//! only if it reaches more.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, PoisonError};

use hashbrown::HashSet;
use strata_puppet::Passage;

use super::Examples;
use super::lines::{ChangedCode, ChangedLine};
use crate::kinds::puppet::samples::{System, TypicalHost};
use crate::model::diff::{
    Differences, Gap, Group, Ledger, Remainder, RemainderKind, Role, WHOLE_HOST,
};
use crate::model::hosts::label;
use crate::model::{HostId, parallel};
use crate::questions::diff::catalogs::host::HostPair;
use crate::questions::diff::catalogs::{Sides, templates};
use crate::questions::diff::remainder::{self};

/// The further hosts that are tried. A line that none of them reaches is reported as not reached.
const MAX_TRIALS: usize = 16;

/// The most definitions between a line and the host that is tried for it.
const MAX_STEPS: usize = 3;

/// The most systems to try for one file.
const MAX_SYSTEMS: usize = 3;

struct Trial {
    host: TypicalHost,
    title: String,
    subject: String,
    /// The positions of the files that it is for.
    files: Vec<usize>,
}

impl Examples<'_> {
    pub(in crate::questions::diff::catalogs) fn add_remainders(
        &self,
        found: &mut Differences,
        ledger: &mut Ledger<'_>,
    ) {
        self.excuse_old_errors(found);
        let mut trials: Vec<Trial> = Vec::new();
        for trial in (0..self.code.len()).flat_map(|at| self.trials_for(at)) {
            match trials
                .iter_mut()
                .find(|it| (&it.title, &it.subject) == (&trial.title, &trial.subject))
            {
                Some(same) => same.files.extend(trial.files),
                None => trials.push(trial),
            }
        }
        trials.truncate(MAX_TRIALS);
        if !trials.is_empty() && self.has_room_for(0) {
            self.run(trials, found);
        }
        for code in &self.code {
            ledger.close_despite(code.identity, &[Gap::Code, Gap::Template, Gap::File]);
            let Some(first) = first_unreached(code) else { continue };
            ledger.leave_open(code.identity, Gap::Unreached);
            let hunks: HashSet<_> = code.unreached().map(|it| it.hunk).collect();
            let change = remainder::of_lines(self.files, code.identity, code.shown, |it| {
                hunks.contains(&it)
            });
            let owner = quoted(code.owner_of(first));
            let subject =
                format!("{owner} ({}:{}){}", code.shown, first.number, self.way_to(code, first));
            found.remainders.push(Remainder {
                kind: if self.has_skipped.load(Relaxed) {
                    RemainderKind::Text
                } else {
                    RemainderKind::Unreached
                },
                subject,
                readers: Vec::new(),
                changes: vec![change],
            });
        }
    }

    fn run(&self, trials: Vec<Trial>, found: &mut Differences) {
        let hosts: Arc<[_]> = trials.iter().map(|it| it.host.clone()).collect();
        let fleets = self
            .files
            .fleets
            .map(|it| &**it.trials.get_or_init(|| Box::new(it.of_typical_hosts(&hosts))));
        let sides = Sides::new(fleets, Some(self.files), Some(self));
        let unreached = |trial: &Trial| {
            trial.files.iter().map(|at| self.code[*at].unreached().count()).sum::<usize>()
        };
        for (id, trial) in (0..).zip(trials) {
            let before = unreached(&trial);
            if before == 0 || !self.has_room_for(0) {
                continue;
            }
            let compare =
                |id: &HostId| HostPair::compare(&sides, [*id; 2], &HashSet::new(), false).1;
            let mut changes = parallel::map_deep(&[id], compare).concat();
            if unreached(&trial) == before {
                continue;
            }
            let earlier = found.resources.iter().flatten().flat_map(|it| &it.changes);
            let earlier = earlier.chain(found.remainders.iter().flat_map(|it| &it.changes));
            let earlier: HashSet<_> =
                earlier.map(|it| (&it.edit.path, &it.edit.old, &it.edit.new)).collect();
            changes.retain(|it| {
                let edit = &it.edit;
                (it.may_break || edit.key != WHOLE_HOST)
                    && edit.role != Role::Repeated
                    && !earlier.contains(&(&edit.path, &edit.old, &edit.new))
            });
            drop(earlier);
            let mut groups = [Group { hosts: vec![id], changes }];
            templates::add_templates(fleets[1], &[(id, [id; 2])], &mut groups);
            let [Group { changes, .. }] = groups;
            if !changes.is_empty() {
                found.remainders.push(Remainder {
                    kind: RemainderKind::Trial(trial.title),
                    subject: trial.subject,
                    readers: Vec::new(),
                    changes,
                });
            }
        }
        found.secret_inputs.extend(&sides.secret_inputs.take());
    }

    fn trials_for(&self, at: usize) -> Vec<Trial> {
        let code = &self.code[at];
        let mut trials = Vec::new();
        let Some(line) = first_unreached(code) else { return trials };
        let fleet = self.fleet();
        let site = &fleet.parts[code.part].site;
        let mut owners = vec![code.owner_of(line)];
        owners.extend(self.users(code, line).iter().map(|it| it.owner.as_str()));

        let mut text = self.files.texts(code.identity).map(Option::unwrap_or_default).concat();
        for user in self.users(code, line) {
            text.extend(site.sources().file_at(user.extent.start).iter().map(|it| &**it.text()));
        }
        // An `else` needs some system that the code does not name.
        if !System::named_in(&text).is_empty() {
            text += " Debian RedHat";
        }
        let guard = line.passage.as_ref().and_then(|it| site.code.environment().condition_of(it));
        let named = System::named_in(&format!("{} {text}", guard.unwrap_or_default()));
        let on_others = |host: &TypicalHost| {
            let systems = fleet.systems.iter().chain(&named);
            systems
                .filter_map(|it| Some((host.on_system(it)?, it)))
                .take(fleet.systems.len() + MAX_SYSTEMS)
                .collect::<Vec<_>>()
        };
        let mut add =
            |host, title, subject| trials.push(Trial { host, title, subject, files: vec![at] });

        if let Some(id) = owners.iter().find_map(|it| self.first_host(it)) {
            let name = label(fleet.names()[id as usize]);
            for (host, system) in on_others(&fleet.typical_hosts[id as usize]) {
                add(host, format!("on {system}"), name.to_owned());
            }
        }
        let class = owners.iter().find(|it| site.code.may_define(it));
        let hosts = fleet.typical_hosts.iter().filter(|it| it.part == code.part);
        if let Some(class) = class.filter(|it| self.first_host(it).is_none())
            && let Some(model) = hosts.min_by_key(|it| !it.has_free_system())
        {
            let alone = model.with_only(class);
            let user = self.uses(code.part).of(class).next();
            let subject = format!("not reached by any sample{}", self.step(code, user, "declared"));
            add(alone.clone(), format!("`{class}` on its own"), subject.clone());
            for (host, system) in on_others(&alone) {
                add(host, format!("`{class}` on its own, on {system}"), subject.clone());
            }
        }
        trials
    }

    fn first_host(&self, definition: &str) -> Option<HostId> {
        self.first_hosts.lock().unwrap_or_else(PoisonError::into_inner).get(definition).copied()
    }

    /// Lists the code that uses the owner of a line, the code that uses that, and so on until some host has it.
    fn users<'s>(&'s self, code: &'s ChangedCode<'_>, line: &'s ChangedLine) -> Vec<&'s Passage> {
        let mut all = Vec::new();
        let mut name = code.owner_of(line);
        while all.len() < MAX_STEPS && self.first_host(name).is_none() {
            let users = self.uses(code.part).of(name);
            let Some(user) = users.min_by_key(|it| self.first_host(&it.owner).is_none()) else {
                break;
            };
            name = &user.owner;
            all.push(user);
        }
        all
    }

    /// Says how a line can be reached, as in ``, declared by `queue` if `$gpu` ``.
    fn way_to(&self, code: &ChangedCode<'_>, line: &ChangedLine) -> String {
        let site = &self.fleet().parts[code.part].site;
        let environment = self.files.fleets[line.side].parts[code.part].site.code.environment();
        let condition = line.passage.as_ref().and_then(|it| environment.condition_of(it));
        let mut way = condition.map(|it| format!(", {it}")).unwrap_or_default();
        let owner = code.owner_of(line);
        if self.first_host(owner).is_none() && !owner.contains(' ') {
            let verb = if site.code.class(owner).is_some() { "declared" } else { "used" };
            way += &self.step(code, self.users(code, line).first().copied(), verb);
        }
        way
    }

    fn step(&self, code: &ChangedCode<'_>, user: Option<&Passage>, verb: &str) -> String {
        let Some(user) = user else { return ", and no manifest names it".to_owned() };
        let condition = self.fleet().parts[code.part].site.code.environment().condition_of(user);
        format!(", {verb} by {} {}", quoted(&user.owner), condition.unwrap_or_default())
            .trim_end()
            .to_owned()
    }
}

/// A line of the new side says more.
fn first_unreached<'c>(code: &'c ChangedCode<'_>) -> Option<&'c ChangedLine> {
    code.unreached().min_by_key(|it| it.side == 0)
}

pub(super) fn quoted(owner: &str) -> String {
    if owner.is_empty() { "the main manifest".to_owned() } else { format!("`{owner}`") }
}
