//! Finds the hosts of a play.
//!
//! In `hosts: app_{{ stage | default('test') }}`, a run chooses the stage with `-e`. So each group that fits gives one
//! more value: the hosts of `app_live` are in the play too, and there `stage` is `live`.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_files::path;
use strata_value::{Entry, Key, Map, Value};

use crate::discover::is_inside;
use crate::inventory::{HostId, terms_of};
use crate::jinja::is_template;
use crate::layers::{Level, Rank, Segment};
use crate::plays::{Play, members};
use crate::project::{Fleet, Project};
use crate::shape::{self, HOLE};
use crate::stack::Stack;

/// In a pattern, these name the machine that Ansible runs on, even if no inventory has it.
pub(crate) const LOCAL_NAMES: [&str; 2] = ["localhost", "127.0.0.1"];

/// The hosts of a play in one inventory.
#[derive(Default)]
pub(crate) struct Placement {
    /// `None` if only a run can tell.
    pub hosts: Option<Vec<HostId>>,
    /// Whether a group that only a run makes may add hosts, or take some away.
    pub is_open: bool,
    /// For the hosts that only `-e` selects, the variable that it passes.
    pub extra_variables: HashMap<HostId, Arc<Segment>>,
}

impl Placement {
    /// Whether the play may have hosts that Strata cannot name.
    pub(crate) const fn is_incomplete(&self) -> bool {
        self.hosts.is_none() || self.is_open
    }
}

impl Project {
    /// Returns the nearest directory around a file that has an `ansible.cfg` of its own.
    ///
    /// Such directories may share roles, but nobody runs the playbook of one on the inventory of another.
    fn inner_project_of<'f>(&self, file: &'f str) -> Option<&'f str> {
        let directories = file.rmatch_indices('/').map(|(end, _)| &file[..end]);
        let mut inner = directories.take_while(|directory| !is_inside(&self.directory, directory));
        inner.find(|directory| self.layers.store.exists(&path::join(directory, "ansible.cfg")))
    }

    pub(crate) fn place(&self, play: &Play, fleet: &Fleet) -> Placement {
        if let Some(own) = self.inner_project_of(&play.playbook)
            && let Some(other) =
                fleet.sources.first().and_then(|source| self.inner_project_of(source))
            && own != other
        {
            return Placement { hosts: Some(Vec::new()), ..Placement::default() };
        }
        let mut placement = Placement {
            hosts: self.hosts_of(play, fleet, None),
            is_open: self
                .terms_of(play, fleet, None)
                .into_iter()
                .flatten()
                .any(|term| self.is_of_run(&term, fleet)),
            ..Placement::default()
        };
        let mut placed: BTreeSet<_> = placement.hosts.iter().flatten().copied().collect();
        for extra in self.extra_variables_for(play, fleet) {
            for host in self.hosts_of(play, fleet, Some(&extra)).into_iter().flatten() {
                if placed.insert(host) {
                    placement.hosts.get_or_insert_default().push(host);
                    placement.extra_variables.insert(host, Arc::clone(&extra));
                }
            }
        }
        placement
    }

    /// Returns `None` if only a run can tell.
    fn hosts_of(
        &self,
        play: &Play,
        fleet: &Fleet,
        extra: Option<&Arc<Segment>>,
    ) -> Option<Vec<HostId>> {
        let mut terms = self.terms_of(play, fleet, extra)?;
        let count = terms.len();
        terms.retain(|term| !self.is_of_run(term, fleet));
        let is_open = terms.len() < count;
        if is_open && terms.iter().all(|term| term.starts_with(['&', '!'])) {
            return None;
        }
        let inventory = &fleet.inventory;
        let mut hosts = inventory.matching(&terms.join(",")).ok()?;
        let is_local = terms.iter().any(|term| LOCAL_NAMES.contains(&term.as_str()));
        if is_local && LOCAL_NAMES.iter().all(|name| inventory.host(name).is_none()) {
            hosts.push(fleet.implicit_host());
        }
        if hosts.is_empty() && (fleet.is_dynamic || is_local || is_open) {
            None
        } else {
            Some(hosts)
        }
    }

    /// Whether a term names a group that only a task makes.
    fn is_of_run(&self, term: &str, fleet: &Fleet) -> bool {
        let name = term.trim_start_matches(['&', '!']);
        fleet.inventory.group(name).is_none()
            && fleet.inventory.host(name).is_none()
            && !LOCAL_NAMES.contains(&name)
            && !name.contains(['*', '[', '~', '?'])
            && self.may_make_group(name)
    }

    /// Evaluates the `hosts` of a play.
    fn terms_of(
        &self,
        play: &Play,
        fleet: &Fleet,
        extra: Option<&Arc<Segment>>,
    ) -> Option<Vec<String>> {
        let mut pattern = play.pattern.clone();
        if pattern.leaves().any(|(_, leaf)| leaf.as_str().is_some_and(is_template)) {
            let stack = Stack::of_pattern(self, fleet, play, extra);
            pattern = stack.evaluator().evaluate(&pattern).ok()?;
        }
        let mut terms = Vec::new();
        for member in members(Some(&pattern)) {
            terms.extend(terms_of(member.as_str()?));
        }
        Some(terms)
    }

    /// Lists the values that the groups suggest, if a pattern has one variable as a part of a name. Short ones are first.
    fn extra_variables_for(&self, play: &Play, fleet: &Fleet) -> Vec<Arc<Segment>> {
        let mut names = BTreeSet::new();
        let mut values = BTreeSet::new();
        for member in members(Some(&play.pattern)) {
            let Some(text) = member.as_str().filter(|text| is_template(text)) else { continue };
            names.extend(self.layers.templates.mentions(text).variables.iter().cloned());
            let shape = shape::of_written(text);
            for around in shape.split(HOLE).collect::<Vec<_>>().windows(2) {
                let start = around[0].rsplit(SEPARATORS).next().unwrap_or_default();
                let end = around[1].split(SEPARATORS).next().unwrap_or_default();
                // In `web:&{{ stage }}`, any group may be the stage. But `{{ target }}` alone says nothing.
                let is_whole_term = start.is_empty() && end.is_empty();
                if is_whole_term && !around[0].ends_with('&') {
                    continue;
                }
                for group in fleet.inventory.groups.iter().filter(|group| !group.hosts.is_empty()) {
                    let value =
                        group.name.strip_prefix(start).and_then(|rest| rest.strip_suffix(end));
                    // `app_workers_live` belongs to another play.
                    values.extend(
                        value
                            .filter(|value| {
                                !value.is_empty() && (is_whole_term || !value.contains('_'))
                            })
                            .map(|value| {
                                (
                                    is_whole_term.then(|| self.rank_as_stage(value)),
                                    value.len(),
                                    value,
                                )
                            }),
                    );
                }
            }
        }
        names.retain(|name| self.extra_variables.get(Key::new(name)).is_none());
        let Some(name) = names.first().filter(|_| names.len() == 1) else { return Vec::new() };
        let origin = play.pattern.origin();
        let mut segments = Vec::new();
        for (.., value) in values {
            let entry = Entry {
                key: Key::new(name),
                key_origin: origin,
                value: Value::string(value).at(origin),
            };
            let layer = self.layers.of_section(&play.file, &Map::new(vec![entry]));
            let level = layer
                .map(|layer| Level::new(Rank::Extra, &format!("-e {name}={value}").into(), layer));
            segments.push(self.layers.segment(Vec::from_iter(level)));
        }
        segments
    }

    /// Says how little a group looks like a stage. A play names the groups for what hosts do.
    fn rank_as_stage(&self, group: &str) -> u8 {
        let has_group = |play: &Play| {
            let patterns = members(Some(&play.pattern));
            let mut shapes = patterns.iter().filter_map(Value::as_str).map(shape::of_written);
            shapes
                .any(|shape| shape::known_start(&shape).split(SEPARATORS).any(|term| term == group))
        };
        if STAGES.iter().any(|start| group.starts_with(start)) {
            0
        } else if matches!(group, "all" | "ungrouped") {
            3
        } else {
            1 + u8::from(self.plays.all.iter().any(has_group))
        }
    }
}

/// The starts of the usual names of stages.
const STAGES: [&str; 7] = ["dev", "live", "prod", "qa", "stag", "test", "uat"];

/// These end a name in a pattern.
const SEPARATORS: [char; 5] = [':', ',', '&', '!', ' '];
