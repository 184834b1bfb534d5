//! Finds the errors that need no run, and the values and the files that have no effect.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_codec::span;
use strata_diagnostics::{Diagnostic, did_you_mean};
use strata_files::path;
use strata_value::{Entry, Origin, Value};

use crate::inventory::terms_of;
use crate::jinja::is_template;
use crate::layers::Rank;
use crate::placement::Placement;
use crate::plays::members;
use crate::project::{Fleet, Project};
use crate::stack::Stack;
use crate::values::Values;

/// What is wrong with a project, by kind.
#[derive(Default)]
pub struct Findings {
    /// Files and templates that Ansible cannot parse.
    pub errors: Vec<Diagnostic>,
    /// Duplicate keys, and values that YAML or INI reads in a surprising way.
    pub warnings: Vec<Diagnostic>,
    /// Files of variables for no host or group.
    pub unread_files: Vec<Diagnostic>,
    /// Plays that match no host.
    pub idle_plays: Vec<Diagnostic>,
    /// Conditions that are not booleans, which Ansible refuses since 2.19.
    pub conditions: Vec<Diagnostic>,
    /// The variables that win for no host, each with the definitions that replace it.
    pub dead_values: Vec<(Entry, Vec<Origin>)>,
}

impl Project {
    /// `hosts` are the values of all hosts that do not fail. If any is missing, no value counts as dead.
    pub fn findings(&self, hosts: &[&Values]) -> Findings {
        let mut findings = Findings::default();
        findings.errors.extend(self.plays.errors.values().flatten().cloned());
        findings
            .errors
            .extend(self.templates().iter().filter_map(|file| self.error_in_template(file)));
        findings.errors.extend(self.plays.files.iter().flat_map(|file| self.errors_in_tasks(file)));

        let mut seen = HashSet::new();
        let mut layers = self.layers.files();
        layers.extend(
            hosts.iter().flat_map(|values| &values.levels).map(|level| Arc::clone(&level.layer)),
        );
        layers.retain(|layer| seen.insert(Arc::as_ptr(layer)));
        let mut files = self.plays.files.clone();
        for layer in &layers {
            if !self.plays.files.contains(&layer.file) {
                findings.errors.extend(self.errors_in_values(layer));
            }
            if layer.is_whole_file {
                files.insert(layer.file.clone());
            }
        }
        for document in files.iter().filter_map(|file| self.layers.store.document(file)) {
            findings.warnings.extend(document.warnings.iter().cloned());
        }
        findings.warnings.extend(self.inventories().flat_map(|it| &it.warnings).cloned());
        findings.unread_files = self.unread_files();
        findings.idle_plays = self.idle_plays();
        findings.conditions = self.conditions_without_boolean(hosts);
        if hosts.len() == self.hosts().len() {
            findings.dead_values = self.dead_values(hosts);
        }
        findings
    }

    fn unread_files(&self) -> Vec<Diagnostic> {
        let located = |(file, finding): (String, Diagnostic)| {
            finding.at(self.layers.store.sources.add_private(file, "".into()).span(0..0), "")
        };
        self.files_without_owner().into_iter().map(located).collect()
    }

    /// Lists the files of variables for a group or a host that no inventory has, each with a finding that says so.
    pub fn files_without_owner(&self) -> Vec<(String, Diagnostic)> {
        let store = &self.layers.store;
        let mut findings = Vec::new();
        let directories: BTreeSet<_> =
            self.inventories().flat_map(|it| self.variable_directories(it)).collect();
        for directory in directories {
            let is_reader =
                |fleet: &&Fleet| self.variable_directories(&fleet.inventory).contains(directory);
            let readers: Vec<_> = self.fleets.iter().filter(is_reader).collect();
            if readers.iter().any(|fleet| fleet.real_hosts < fleet.inventory.hosts.len()) {
                continue;
            }
            let inventories = readers.iter().map(|fleet| &fleet.inventory);
            let groups = inventories
                .clone()
                .flat_map(|inventory| &inventory.groups)
                .map(|group| group.name.as_str());
            let hosts =
                inventories.flat_map(|inventory| &inventory.hosts).map(|host| host.name.as_str());
            for (noun, known) in
                [("group", groups.collect::<BTreeSet<_>>()), ("host", hosts.collect())]
            {
                let folder = path::join(directory, &format!("{noun}_vars"));
                for name in self.names_in(&folder) {
                    let is_of_run = name == "localhost" || self.may_make_group(&name);
                    if known.contains(name.as_str()) || is_of_run {
                        continue;
                    }
                    let files = store.variable_files(&folder, &name);
                    let Some(file) = files.first() else { continue };
                    if files.iter().any(|file| self.may_load_by_name(file)) {
                        continue;
                    }
                    let hint = match did_you_mean(&name, known.iter().copied()) {
                        Some(close) => format!("did you mean `{close}`?"),
                        None => format!("remove the file, or add the {noun} to an inventory"),
                    };
                    let message = format!("there is no {noun} `{name}`");
                    let finding = Diagnostic::warning("ansible-unread", message).hint(hint);
                    findings.push((store.files.display(file), finding));
                }
            }
        }
        findings
    }

    /// A group that exists may be empty on purpose, so only an unknown name counts.
    fn idle_plays(&self) -> Vec<Diagnostic> {
        let mut seen = HashSet::new();
        let mut findings = Vec::new();
        for (position, play) in self.plays.all.iter().enumerate() {
            let is_idle = self
                .fleets
                .iter()
                .all(|fleet| fleet.placements[position].hosts.as_ref().is_some_and(Vec::is_empty));
            let patterns = members(Some(&play.pattern));
            let texts = patterns.iter().filter_map(Value::as_str).filter(|text| !is_template(text));
            let mut names =
                texts.flat_map(terms_of).map(|term| term.trim_start_matches('&').to_owned());
            let is_unknown = |name: &String| {
                let group = name.split('[').next().unwrap_or(name);
                !name.starts_with('!')
                    && self.inventories().all(|inventory| {
                        inventory.group(group).is_none() && inventory.host(name).is_none()
                    })
            };
            if is_idle
                && let Some(name) = names.find(is_unknown)
                && seen.insert(play.pattern.origin())
            {
                let groups = self
                    .inventories()
                    .flat_map(|inventory| &inventory.groups)
                    .map(|group| group.name.as_str());
                let hint = match did_you_mean(&name, groups) {
                    Some(close) => format!("did you mean `{close}`?"),
                    None => format!("add `{name}` to an inventory, or remove the play"),
                };
                findings.push(
                    Diagnostic::warning("ansible-unread", "the play matches no host")
                        .at(span(play.pattern.origin()), "")
                        .hint(hint),
                );
            }
        }
        findings
    }

    /// Hosts with the same files have the same types, so the first of them stands for all.
    fn conditions_without_boolean(&self, hosts: &[&Values]) -> Vec<Diagnostic> {
        let mut seen = HashSet::new();
        let mut reported = HashSet::new();
        let mut findings = Vec::new();
        for values in hosts {
            let layers: Vec<_> =
                values.levels.iter().map(|level| Arc::as_ptr(&level.layer)).collect();
            let host = &self.hosts()[values.host];
            if !seen.insert((layers, &host.plays)) {
                continue;
            }
            for &position in &host.plays {
                let stack = Stack::of_play(self, host, position);
                for (expression, scope) in &self.plays.all[position].effects.conditions {
                    let stack = stack.for_condition(*scope);
                    let result = || match expression.as_str() {
                        Some(text) => stack.evaluator().expression(text, expression.origin()).ok(),
                        None => Some(expression.clone()),
                    };
                    if !reported.contains(&expression.origin())
                        && result().is_some_and(|result| result.as_bool().is_none())
                    {
                        reported.insert(expression.origin());
                        let message = format!("the condition is not a boolean for `{}`", host.name);
                        let finding = Diagnostic::warning("ansible-jinja", message)
                            .at(span(expression.origin()), "")
                            .hint("ansible-core 2.19 refuses that; compare the value, or add `| bool` or `| length > 0`");
                        findings.push(finding);
                    }
                }
            }
        }
        findings
    }

    /// The defaults of a role are meant to be replaced, and a play without known hosts may need any value.
    fn dead_values(&self, hosts: &[&Values]) -> Vec<(Entry, Vec<Origin>)> {
        let has_unplaced_play =
            self.fleets.iter().any(|fleet| fleet.placements.iter().any(Placement::is_incomplete));
        let mut needed = HashSet::new();
        let mut dead: HashMap<Origin, (Entry, Vec<Origin>)> = HashMap::new();
        let mut order = Vec::new();
        for values in hosts {
            let is_stand_in = self.hosts()[values.host].is_stand_in;
            let levels = values
                .levels
                .iter()
                .filter(|level| !level.is_of_role() && level.rank < Rank::Extra);
            for level in levels {
                for entry in
                    level.layer.values.iter().filter(|entry| entry.key_origin != Origin::NONE)
                {
                    if needed.contains(&entry.key_origin) {
                        continue;
                    }
                    let winners = values.winners(entry.key);
                    let winning = || {
                        let entries = values.levels.iter().filter_map(|level| {
                            Some((level.rank, level.layer.values.entry(entry.key)?))
                        });
                        entries.filter(|(_, other)| winners.contains(&other.key_origin))
                    };
                    // The same value further up is a repetition, and no surprise.
                    let is_needed = is_stand_in
                        || self.layers.merges_maps && entry.value.as_map().is_some()
                        || winning().any(|(_, other)| {
                            other.key_origin == entry.key_origin || other.value == entry.value
                        })
                        || has_unplaced_play
                            && (level.rank <= Rank::AllFile
                                || winning().any(|(rank, _)| rank >= Rank::Play));
                    if is_needed {
                        needed.insert(entry.key_origin);
                        continue;
                    }
                    let (_, others) = dead.entry(entry.key_origin).or_insert_with(|| {
                        order.push(entry.key_origin);
                        (entry.clone(), Vec::new())
                    });
                    for winner in winners {
                        if !others.contains(&winner) {
                            others.push(winner);
                        }
                    }
                }
            }
        }
        // A run with `-e` may load a file higher up.
        let mut verdicts = HashMap::new();
        order.retain(|origin| {
            let file =
                origin.address().and_then(|address| self.layers.store.sources.file_at(address));
            let name = file.map_or_default(|file| file.name().to_owned());
            !needed.contains(origin)
                && !*verdicts.entry(name).or_insert_with_key(|name| self.may_load_by_name(name))
        });
        order.iter().filter_map(|origin| dead.remove(origin)).collect()
    }
}
