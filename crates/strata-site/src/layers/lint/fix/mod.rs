//! Removes redundant values from layers, and proves that no host's value changes.
//!
//! A fix passes three checks. `doubt` looks for what Strata's own values do not show, such as a scalar that Helm
//! reads differently. Then the edited file must parse to the old data without the removed keys. Last, all hosts are
//! read again from the edited files, and must get the same values.

pub mod doubt;
mod syntax;

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_value::{Key, Map, Value};

use super::LayerLint;
use crate::layers::{LayerId, LayeredFleet};
use crate::lint::Rule;
use crate::lint::fix::note_no_fix;
use crate::lint::fix::steps::{self, Step, keep_harmless};
use crate::lint::{Change, location, withhold};
use crate::model::source::offset;
use doubt::Doubts;
use syntax::Syntax;

/// An entry of a layer, at any depth of its maps.
pub struct LayerEntry<'f> {
    pub layer: LayerId,
    /// The keys that lead to it, starting with its root key.
    pub path: Vec<Key>,
    pub value: &'f Value,
}

/// Gives each redundant value its fix, or a note that says why it has none.
pub(super) fn offer(lint: &LayerLint<'_>, findings: &mut [Diagnostic]) {
    let fleet = lint.fleet;
    let mut by_file: BTreeMap<String, Vec<&mut Diagnostic>> = BTreeMap::new();
    for finding in findings.iter_mut().filter(|finding| finding.code == Rule::Redundant.code()) {
        if let Some(file) = fleet.sources.file_at(location(finding).start) {
            by_file.entry(file.name().to_owned()).or_default().push(finding);
        }
    }
    if by_file.is_empty() {
        return;
    }
    let doubts = Doubts::new(lint);
    for (name, findings) in by_file {
        let entries = entries_of_file(fleet, &name);
        let is_encrypted = doubts.is_encrypted(&name);
        for finding in findings {
            let key = location(finding);
            let Some(file) = fleet.sources.file_at(key.start) else { continue };
            let Some(entry) = entries.get(&key.start) else { continue };
            let layout = doubts.layout(entry.layer);
            let at = offset(&file, key);
            if is_encrypted {
                note_no_fix(finding, "the file is encrypted");
            } else if let Some(reason) = doubts.of_entry(entry, at) {
                note_no_fix(finding, &reason);
            } else if let Some(fix) = layout.and_then(|layout| layout.remove(&file, at)) {
                finding.fix = Some(fix);
            } else {
                note_no_fix(finding, "Strata cannot remove a key that is written in this way");
            }
        }
    }
    confirm_for_links(fleet, findings);
}

/// Withholds the fixes that do not hold for all names of a file. A link makes one file two layers.
fn confirm_for_links(fleet: &LayeredFleet, findings: &mut [Diagnostic]) {
    let identities: BTreeMap<&str, String> =
        fleet.by_file.keys().map(|name| (name.as_str(), fleet.files.identity(name))).collect();
    let mut names: HashMap<&str, Vec<&str>> = HashMap::new();
    for (name, identity) in &identities {
        names.entry(identity).or_default().push(name);
    }
    let place_of_fix = |finding: &Diagnostic| {
        finding.fix.as_ref()?;
        let (file, key) = fleet.sources.resolve(location(finding))?;
        let (name, _) = identities.get_key_value(file.name())?;
        Some((*name, key.start))
    };
    let fixable: BTreeSet<_> = findings.iter().filter_map(place_of_fix).collect();
    for finding in findings {
        let Some((name, at)) = place_of_fix(finding) else { continue };
        let mut all_names = names[identities[name].as_str()].iter();
        if let Some(other) = all_names.find(|other| !fixable.contains(&(**other, at))) {
            withhold(finding, &format!("`{other}` is the same file, and may need it"));
        }
    }
}

/// Lists the entries of a file's layers by the address of their keys.
fn entries_of_file<'f>(fleet: &'f LayeredFleet, name: &str) -> HashMap<u32, LayerEntry<'f>> {
    let mut entries = HashMap::new();
    for &layer in fleet.by_file.get(name).into_iter().flatten() {
        let mut pending: Vec<(Vec<Key>, &Map)> =
            vec![(Vec::new(), &fleet.table.layers[layer].values)];
        while let Some((parents, map)) = pending.pop() {
            for entry in map {
                let path = [&parents[..], &[entry.key]].concat();
                if let Some(inner) = entry.value.as_map() {
                    pending.push((path.clone(), inner));
                }
                let address = span(entry.key_origin).start;
                entries.insert(address, LayerEntry { layer, path, value: &entry.value });
            }
        }
    }
    entries
}

impl LayeredFleet {
    /// Applies the fixes of findings in memory. Lint the result again until nothing changes.
    ///
    /// The fleet must have all hosts of the site. `read_with` reads the same hosts again, with some files changed.
    /// A fix that would change a host's value is left out, and its finding remains.
    pub fn changes(
        &self,
        findings: &[Diagnostic],
        read_with: &dyn Fn(&[&Change]) -> Option<Self>,
    ) -> Vec<Change> {
        let removals: Vec<_> =
            findings.iter().filter_map(|finding| self.removal(finding)).collect();
        let mut changes = steps::changes(&*self.files, &removals, |file, trial, text| {
            let removed = trial.iter().map(|removal| removal.intent).collect();
            Syntax::of(self, file).lacks_only(file, text, &removed)
        });
        // A link and its target are one file, which changes once in a round.
        let mut identities = BTreeSet::new();
        changes.retain(|change| identities.insert(self.files.identity(&change.path)));
        if changes.is_empty() {
            return changes;
        }

        let all: Vec<_> = changes.iter().collect();
        let prove = |trial: &[&Change]| self.has_same_values(&read_with(trial)?).then_some(());
        let Some(((), harmless)) = keep_harmless(&all, prove) else { return Vec::new() };
        let paths: BTreeSet<_> = harmless.iter().map(|change| change.path.clone()).collect();
        changes.retain(|change| paths.contains(&change.path));
        changes
    }

    /// Makes the step of a finding that has a fix. Its intent is the offset of the key to remove.
    fn removal<'a>(&self, finding: &'a Diagnostic) -> Option<Step<'a, usize>> {
        let fix = finding.fix.as_ref()?;
        let (file, key) = self.sources.resolve(location(finding))?;
        Step::new(file, fix, &self.sources, key.start)
    }

    /// Whether each host has the same values in another fleet, or fails in both.
    fn has_same_values(&self, other: &Self) -> bool {
        let mut hosts = self.all_hosts().into_iter();
        self.hosts.len() == other.hosts.len()
            && hosts.all(|host| self.result(host).as_ref().ok() == other.result(host).as_ref().ok())
    }
}
