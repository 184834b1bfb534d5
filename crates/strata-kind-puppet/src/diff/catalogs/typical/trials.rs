//! Tries further hosts for the changed lines that no sample reaches. Each such host is a *trial*.
//!
//! Suppose that a line of `web::tls` is not reached. If a sample has that class, or code that declares it, the sample
//! is tried on the other operating systems that those classes name. Otherwise the class is tried on its own. A trial
//! is shown only if it reaches more.
//!
//! A sample with [another name](super::name_branches) is a trial too. Real hosts have such names, so its new errors
//! count like those of a sample.

use std::sync::Arc;

use hashbrown::HashSet;
use strata_site::diff::{Change, Differences, Group, RemainderKind, Role, WHOLE_HOST};
use strata_site::host_label;
use strata_site::model::parallel;

use super::TypicalComparison;
use super::lines::{ChangedCode, ChangedLine};
use super::name_branches::RenamedSample;
use crate::Fleet;
use crate::diff::catalogs::causes::CauseSearch;
use crate::diff::catalogs::changes::{is_failure, of_resources};
use crate::diff::catalogs::comparison::{CatalogComparison, HostToCompare};
use crate::diff::catalogs::host::HostPair;
use crate::diff::catalogs::{lock, templates};
use crate::diff::remainder;
use crate::samples::{System, TypicalHost};

/// The most trials. A line that none of them reaches is reported as not reached.
const MAX_TRIALS: usize = 16;

/// The most systems to try for one file, besides the systems of the fleet.
const MAX_SYSTEMS: usize = 3;

struct Trial {
    host: TypicalHost,
    /// Says what is tried, as in "on Debian".
    title: String,
    /// The name of the sample, or the reason why there is none.
    subject: String,
    /// The files that the trial is for, as positions in [`TypicalComparison::changed_code`].
    files: Vec<usize>,
    /// Whether the host is a sample with another name. It then has no files.
    is_renamed: bool,
}

impl TypicalComparison<'_> {
    /// Plans the trials for all files, runs them, and adds their changes as remainders.
    pub(super) fn add_trials(&self, found: &mut Differences) {
        let mut trials: Vec<Trial> = Vec::new();
        for file in 0..self.changed_code.len() {
            for trial in self.plan_trials(file) {
                let is_same =
                    |other: &Trial| other.title == trial.title && other.subject == trial.subject;
                match trials.iter_mut().find(|planned| is_same(planned)) {
                    Some(planned) => planned.files.extend(trial.files),
                    None => trials.push(trial),
                }
            }
        }
        trials.truncate(MAX_TRIALS);
        let mut renamed = Vec::new();
        for RenamedSample { sample, host } in self.rename_samples(found) {
            let title = format!("with the name `{}`", host.name());
            let subject = host_label(self.fleets.new.names()[sample as usize]).to_owned();
            renamed.push(Trial { host, title, subject, files: Vec::new(), is_renamed: true });
        }
        // The renamed samples come first, because they may reach the lines for which the other trials are planned.
        trials.splice(..0, renamed);
        if !trials.is_empty() && self.has_budget_left() {
            self.run_trials(trials, found);
        }
    }

    fn run_trials(&self, trials: Vec<Trial>, found: &mut Differences) {
        let hosts: Arc<[_]> = trials.iter().map(|trial| trial.host.clone()).collect();
        // Each fleet owns the fleet of its trials, which has the same trees.
        let fleets = self
            .fleets
            .map(|fleet| &**fleet.trials.get_or_init(|| Box::new(fleet.of_typical_hosts(&hosts))));
        let comparison = CatalogComparison::new(fleets, Some(self.files), Some(self));
        for (id, trial) in (0..).zip(trials) {
            let unreached_before = self.count_unreached(&trial);
            if !trial.is_renamed && (unreached_before == 0 || !self.has_budget_left()) {
                continue;
            }
            let hosts = [HostToCompare::on_both_sides(id)];
            // The comparison also marks the lines that the host reaches.
            let compare = |host: &HostToCompare| {
                let search = CauseSearch::WithoutExplaining;
                HostPair::compare(&comparison, host.ids, &HashSet::new(), search).changes
            };
            let mut changes = parallel::map_deep(&hosts, compare).concat();
            if trial.is_renamed && changes.iter().any(is_failure) {
                // Report only the errors, because the other changes mostly follow from them.
                self.add_errors(&trial, changes, found);
                continue;
            }
            if !trial.is_renamed && self.count_unreached(&trial) == unreached_before {
                continue;
            }
            drop_known_changes(&mut changes, found);
            let mut groups = [Group { hosts: vec![id], changes }];
            templates::add_templates(fleets.new, &hosts, &mut groups);
            let [Group { changes, .. }] = groups;
            if !changes.is_empty() {
                let kind = RemainderKind::Trial(trial.title);
                found.remainders.push(remainder::new(kind, trial.subject, changes));
            }
        }
        found.secret_inputs.extend(&comparison.secret_inputs.take());
    }

    /// Adds the errors among the changes of a renamed sample, unless they are excused or shown already.
    fn add_errors(&self, trial: &Trial, changes: Vec<Change>, found: &mut Differences) {
        let mut errors = Vec::new();
        for change in changes.into_iter().filter(is_failure) {
            let doubt = &change.edit.doubt;
            let is_shown =
                doubt.is_some() && shown_changes(found).any(|other| other.edit.doubt == *doubt);
            if !is_shown && !lock(&self.old_errors).is_excused(&change, false) {
                errors.push(change);
            }
        }
        if !errors.is_empty() {
            let subject = format!("{} {}", trial.subject, trial.title);
            found.remainders.push(remainder::new(RemainderKind::Error, subject, errors));
        }
    }

    fn count_unreached(&self, trial: &Trial) -> usize {
        trial.files.iter().map(|file| self.changed_code[*file].unreached().count()).sum()
    }

    /// Lists the trials that may reach the first unreached line of a file.
    fn plan_trials(&self, file: usize) -> Vec<Trial> {
        let code = &self.changed_code[file];
        let mut trials = Vec::new();
        let Some(line) = code.first_unreached() else { return trials };
        let fleet = self.fleets.new;
        let mut owners = vec![code.owner_of(line)];
        for user in self.chain_of_users(code, line) {
            owners.push(&user.owner);
        }
        let named_systems = self.systems_named_near(code, line);
        let mut add = |host, title, subject| {
            trials.push(Trial { host, title, subject, files: vec![file], is_renamed: false });
        };

        // Try a sample that has one of the owners on other systems.
        if let Some(id) = owners.iter().find_map(|owner| self.first_host(owner)) {
            let name = host_label(fleet.names()[id as usize]);
            let sample = &fleet.typical_hosts[id as usize];
            for (host, system) in on_other_systems(sample, fleet, &named_systems) {
                add(host, format!("on {system}"), name.to_owned());
            }
        }

        // Try the nearest class on its own, unless a sample has it.
        let class = owners.iter().find(|owner| self.site(code.part).code.may_define(owner));
        if let Some(class) = class
            && self.first_host(class).is_none()
            && let Some(model) = model_host(fleet, code.part)
        {
            let alone = model.with_only(class);
            let user = self.uses(code.part).of(class).next();
            let way = self.describe_user(code.part, user, "declared");
            let subject = format!("not reached by any sample{way}");
            add(alone.clone(), format!("`{class}` on its own"), subject.clone());
            for (host, system) in on_other_systems(&alone, fleet, &named_systems) {
                add(host, format!("`{class}` on its own, on {system}"), subject.clone());
            }
        }
        trials
    }

    /// Lists the systems that are named in the condition of a line, in its file, or in the files of its users.
    fn systems_named_near(&self, code: &ChangedCode<'_>, line: &ChangedLine) -> Vec<System> {
        let site = self.site(code.part);
        let texts = self.files.texts(code.identity).map(Option::unwrap_or_default);
        let mut text = texts.old + &texts.new;
        for user in self.chain_of_users(code, line) {
            if let Some(file) = site.sources().file_at(user.extent.start) {
                text.push_str(file.text());
            }
        }
        // If the code names systems, add two common ones, because an `else` needs a system that the code does not name.
        if !System::named_in(&text).is_empty() {
            text += " Debian RedHat";
        }
        // The condition comes first, so that its systems are tried first.
        let condition = line.condition(site);
        System::named_in(&format!("{} {text}", condition.unwrap_or_default()))
    }
}

/// Lists the changes of resources and of remainders that the diff has so far.
fn shown_changes(found: &Differences) -> impl Iterator<Item = &Change> {
    of_resources(found).chain(found.remainders.iter().flat_map(|remainder| &remainder.changes))
}

/// Picks the host of a tree on which a class is tried on its own. A host with a free system is best.
fn model_host(fleet: &Fleet, part: usize) -> Option<&TypicalHost> {
    let hosts = fleet.typical_hosts.iter().filter(|host| host.part == part);
    hosts.min_by_key(|host| !host.has_free_system())
}

/// Returns copies of a host on the other systems of the fleet, and then on the `named` ones.
fn on_other_systems<'s>(
    host: &TypicalHost,
    fleet: &'s Fleet,
    named: &'s [System],
) -> Vec<(TypicalHost, &'s System)> {
    let mut copies = Vec::new();
    for system in fleet.systems.iter().chain(named) {
        if copies.len() == fleet.systems.len() + MAX_SYSTEMS {
            break;
        }
        if let Some(copy) = host.on_system(system) {
            copies.push((copy, system));
        }
    }
    copies
}

/// Drops the changes of a trial that the diff shows already, and its doubts about the whole host that break nothing.
fn drop_known_changes(trial_changes: &mut Vec<Change>, found: &Differences) {
    let mut shown = HashSet::new();
    for Change { edit, .. } in shown_changes(found) {
        shown.insert((&edit.path, &edit.old, &edit.new));
    }
    trial_changes.retain(|change| {
        let edit = &change.edit;
        let is_mere_caveat = edit.key == WHOLE_HOST && !change.may_break();
        !is_mere_caveat
            && edit.role != Role::Repeated
            && !shown.contains(&(&edit.path, &edit.old, &edit.new))
    });
}
