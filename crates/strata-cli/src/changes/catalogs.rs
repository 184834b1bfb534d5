//! Puts each resource under the change of a key that causes it.

use std::collections::{BTreeMap, BTreeSet};

use strata_site::HostId;
use strata_site::diff::{Change, Diff, Edit, Kind, Role};

use super::lines::{self, Line};
use super::{Heading, Section, Sides};
use crate::output::brief::{Brief, count};
use crate::report::one_line;

/// All changes that reach exactly the same hosts.
#[derive(Default)]
struct Reached<'d> {
    keys: &'d [Change],
    resources: Vec<&'d Change>,
    has_failure: bool,
}

/// The changes of keys that take one line. Each is repeated above the resources that it causes.
struct ShortChanges<'d> {
    all: BTreeMap<&'d str, &'d Change>,
    /// The hosts for which a key is shown above a resource.
    shown: BTreeMap<&'d str, BTreeSet<HostId>>,
    possible: &'d BTreeMap<String, Vec<HostId>>,
}

impl<'d> ShortChanges<'d> {
    fn new(diff: &'d Diff) -> Self {
        let mut by_key: BTreeMap<&str, Vec<&Change>> = BTreeMap::new();
        for change in diff.groups.iter().flat_map(|group| &group.changes) {
            by_key.entry(&change.edit.key).or_default().push(change);
        }
        by_key.retain(|_, changes| changes.len() == 1);
        let all = by_key.into_iter().map(|(key, changes)| (key, changes[0])).collect();
        Self { all, shown: BTreeMap::new(), possible: &diff.possible }
    }

    fn add_causes(&mut self, hosts: &[HostId], resources: &[&'d Change]) {
        let visible = resources.iter().filter(|it| !repeats_its_cause(&it.edit));
        for key in visible.filter_map(|it| it.edit.cause.as_deref()).collect::<BTreeSet<_>>() {
            self.shown.entry(key).or_default().extend(hosts);
        }
    }

    /// Whether one of these samples does not have the change of a key itself.
    fn is_only_possible(&self, key: &str, hosts: &[HostId]) -> bool {
        self.possible.get(key).is_some_and(|all| hosts.iter().any(|it| all.contains(it)))
    }

    /// Whether a key is shown above resources for all of these hosts.
    fn is_shown(&self, key: &str, hosts: &[HostId]) -> bool {
        let shown = self.shown.get(key);
        self.all.contains_key(key)
            && shown.is_some_and(|shown| hosts.iter().all(|it| shown.contains(it)))
    }
}

/// Hosts that start or stop failing come first, and those that only may change last.
pub(super) fn sections(diff: &Diff, sides: Sides, brief: Brief<'_>) -> Vec<Section> {
    let mut by_hosts: BTreeMap<&[HostId], Reached<'_>> = BTreeMap::new();
    for group in &diff.groups {
        by_hosts.entry(&group.hosts).or_default().keys = &group.changes;
    }
    for group in &diff.resources {
        let reached = by_hosts.entry(&group.hosts).or_default();
        reached.resources.extend(group.changes.iter().filter(|it| it.edit.role != Role::Repeated));
        reached.has_failure |= group.has_failure();
    }
    let mut all = Vec::from_iter(by_hosts);
    all.sort_by_key(|(hosts, it)| {
        (!it.has_failure, it.is_doubtful(), it.is_vague(), std::cmp::Reverse(hosts.len()))
    });

    let mut short = ShortChanges::new(diff);
    for (hosts, reached) in &all {
        short.add_causes(hosts, &reached.resources);
    }
    let mut sections = Vec::new();
    for (hosts, reached) in all {
        let heading =
            Heading::new(hosts, if reached.is_doubtful() { " may change" } else { "" }, brief);
        sections.push(Section {
            heading: Some(heading),
            changes: reached.lines(hosts, &short, sides, brief),
        });
    }
    // The keys of a section may be shown in another one, for more hosts.
    sections.retain(|section| !section.changes.is_empty());
    if brief.is_verbose {
        for group in &diff.no_effect {
            let heading = Heading::new(&group.hosts, " without effect", brief);
            sections.push(Section {
                heading: Some(heading),
                changes: lines::of_changes(&group.changes, sides, brief),
            });
        }
    }
    sections
}

/// Returns a line for each of the first keys that change without effect.
pub(super) fn no_effect(diff: &Diff) -> Vec<String> {
    const MAX_KEYS: usize = 3;
    let mut hosts: BTreeMap<&str, BTreeSet<HostId>> = BTreeMap::new();
    for group in &diff.no_effect {
        for of_key in group.changes.chunk_by(|a, b| a.edit.key == b.edit.key) {
            hosts.entry(&of_key[0].edit.key).or_default().extend(&group.hosts);
        }
    }
    let mut lines = Vec::new();
    for (key, hosts) in hosts.iter().take(MAX_KEYS) {
        let (key, hosts) = (one_line(key), count(hosts.len(), "host"));
        lines
            .push(format!("no effect: `{key}` changes for {hosts}, but changes no resource there"));
    }
    if hosts.len() > MAX_KEYS {
        lines.push(format!(
            "no effect: {}; `--verbose` shows them",
            count(hosts.len() - MAX_KEYS, "more key")
        ));
    }
    lines
}

impl Reached<'_> {
    fn is_doubtful(&self) -> bool {
        if self.resources.is_empty() {
            return self.keys.iter().all(|it| it.edit.doubt.is_some());
        }
        self.resources.iter().all(|it| it.edit.doubt.is_some())
    }

    /// Whether it says only that something may change, but not how.
    fn is_vague(&self) -> bool {
        let has_values = |edit: &Edit| edit.old.value().is_some() || edit.new.value().is_some();
        let tells_how = |it: &&Change| it.edit.kind != Kind::Changed || has_values(&it.edit);
        self.is_doubtful() && self.keys.is_empty() && !self.resources.iter().any(tells_how)
    }

    fn lines(
        &self,
        hosts: &[HostId],
        short: &ShortChanges<'_>,
        sides: Sides,
        brief: Brief<'_>,
    ) -> Vec<Vec<Line>> {
        let mut by_cause: BTreeMap<Option<&str>, Vec<&Change>> = BTreeMap::new();
        for change in &self.resources {
            by_cause.entry(change.edit.cause.as_deref()).or_default().push(change);
        }
        let of_resources = |mut changes: Vec<&Change>| {
            // A long diff loses its last changes, and the lines of a file say the most.
            changes.sort_by_key(|it| it.edit.excerpt.hunks.is_empty());
            let shown =
                changes.into_iter().filter(|it| brief.is_verbose || !repeats_its_cause(&it.edit));
            lines::of_resources(&shown.collect::<Vec<_>>(), sides, brief)
        };
        let without_cause = of_resources(by_cause.remove(&None).unwrap_or_default());
        let (failures, others) = if self.has_failure {
            (without_cause, Vec::new())
        } else {
            (Vec::new(), without_cause)
        };

        let mut all = failures;
        for of_key in self.keys.chunk_by(|a, b| a.edit.key == b.edit.key) {
            let key = of_key[0].edit.key.as_str();
            let caused = of_resources(by_cause.remove(&Some(key)).unwrap_or_default());
            if !caused.is_empty() || !short.is_shown(key, hosts) {
                all.extend(lines::of_changes(of_key, sides, brief));
                all.extend(caused.into_iter().map(lines::indented));
            }
        }
        for (cause, changes) in by_cause {
            let caused = of_resources(changes);
            if !caused.is_empty() {
                let key = cause.unwrap_or_default();
                match short.all.get(key).filter(|_| !short.is_only_possible(key, hosts)) {
                    Some(change) => {
                        all.extend(lines::of_changes(std::slice::from_ref(change), sides, brief));
                    }
                    None => all.push(vec![Line::of_cause(key)]),
                }
                all.extend(caused.into_iter().map(lines::indented));
            }
        }
        all.extend(others);
        all
    }
}

/// Whether the edit is that of the class parameter which the changed key sets.
fn repeats_its_cause(edit: &Edit) -> bool {
    let Some(class) = edit.key.strip_prefix("Class[").and_then(|it| it.strip_suffix(']')) else {
        return false;
    };
    let parameter = edit.path[edit.key.len()..].split('.').nth(1).unwrap_or_default();
    edit.cause
        .as_deref()
        .is_some_and(|key| key.eq_ignore_ascii_case(&format!("{class}::{parameter}")))
}
