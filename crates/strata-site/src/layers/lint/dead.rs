//! Finds the [dead values](crate::lint::dead) in a table of layers: `never-wins` and `redundant`.
//!
//! A *chain* lists the layers that give one host a key, lowest first. Each value is tried in each chain that has it.

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostic;
use strata_merge::NoLog;
use strata_value::{Origin, Value};

use crate::layers::values::Link;
use crate::layers::{Keys, LayerId, LayeredFleet, RootKey};
use crate::lint::Rule;
use crate::lint::dead::{Effect, Verdict, finding, is_replaced};
use crate::model::hosts::by_columns;
use crate::model::marks::has_leaf;
use crate::model::{HostId, parallel};

/// Tries the values of one root key.
struct Trials<'f> {
    fleet: &'f LayeredFleet,
    key: &'f RootKey,
    /// The layers whose value is redundant. Those below are judged as if it were gone.
    removed: HashSet<LayerId>,
}

pub(super) fn check(fleet: &LayeredFleet) -> Vec<Diagnostic> {
    let sharing = by_columns(&fleet.all_hosts(), [fleet.table.result_of.clone()]);
    let hosts: Vec<_> = sharing.iter().map(|hosts| hosts[0]).collect();
    let keys: Vec<_> = fleet.keys.values().collect();
    let mut found: Vec<_> =
        parallel::map(&keys, |key| of_key(fleet, key, &hosts)).into_iter().flatten().collect();

    // A section without keys no longer matches, and the next one applies. So report none if all are dead, except in `data`, layer 0.
    if fleet.table.rules.needs_a_key_in_each_layer {
        let mut counts: HashMap<LayerId, usize> = HashMap::new();
        for (layer, _) in &found {
            *counts.entry(*layer).or_default() += 1;
        }
        found.retain(|(layer, _)| {
            *layer == 0 || counts[layer] < fleet.table.layers[*layer].values.len()
        });
    }
    found.into_iter().map(|(_, finding)| finding).collect()
}

/// Finds the dead values of one root key, each with its layer. `hosts` has one host for each distinct result.
fn of_key(fleet: &LayeredFleet, key: &RootKey, hosts: &[HostId]) -> Vec<(LayerId, Diagnostic)> {
    let name = key.name.root();
    let mut chains = HashSet::new();
    // A host that fails may need any of its layers. A document does not even say which those are, so then nothing is dead.
    let mut needed = HashSet::new();
    for host in hosts {
        let chain = fleet.chain(*host, name);
        if fleet.result(*host).is_ok() {
            chains.insert(chain);
        } else if fleet.table.rules.keys == Keys::Declared {
            needed.extend(chain.iter().map(|link| link.layer));
        } else {
            return Vec::new();
        }
    }
    // In a CCM document, a comment can give the key a rule. The key must then stay in `data`, which is layer 0.
    if key.has_rule {
        needed.insert(0);
    }
    // For each layer, its highest level and the chains that have it.
    let mut uses: HashMap<LayerId, (usize, Vec<&[Link]>)> = HashMap::new();
    for chain in &chains {
        for link in chain.iter().filter(|link| !needed.contains(&link.layer)) {
            let (level, chains) = uses.entry(link.layer).or_default();
            *level = link.level.max(*level);
            chains.push(chain);
        }
    }
    let mut uses = Vec::from_iter(uses);
    uses.sort_unstable_by_key(|(layer, (level, _))| (std::cmp::Reverse(*level), *layer));

    let mut trials = Trials { fleet, key, removed: HashSet::new() };
    let mut findings = Vec::new();
    for (layer, (_, chains)) in uses {
        let own = &fleet.table.layers[layer];
        if fleet.is_code(own) {
            continue;
        }
        let Some(entry) = own.values.entry(name) else { continue };
        let effects = chains.iter().map(|chain| trials.effect(layer, &entry.value, chain));
        let Some(Verdict { rule, mut others }) = Verdict::of(effects) else { continue };
        // Sort by location, because addresses depend on the order in which threads have read the files.
        others.sort_by_cached_key(|other| fleet.place(*other));
        others.dedup();
        if rule == Rule::Redundant {
            trials.removed.insert(layer);
        }
        let mut finding = finding(rule, entry, &others).path(key.name.as_str());
        finding.hide_source |= key.is_secret;
        findings.push((layer, finding));
    }
    findings
}

impl Trials<'_> {
    /// Merges a chain with and without the `value` of a layer, and says what difference that makes.
    fn effect(&self, layer: LayerId, value: &Value, chain: &[Link]) -> Effect<Origin> {
        let is_deep = self.key.deep_merge.is_some();
        let is_removed = |id| self.removed.contains(&id);
        let with = |chain: &[Link]| self.fleet.merged(self.key, chain, is_removed, &mut NoLog);
        let without = |chain: &[Link]| {
            self.fleet.merged(self.key, chain, |id| id == layer || is_removed(id), &mut NoLog)
        };
        let Some(result) = with(chain) else { return Effect::Needed };
        if without(chain).as_ref() != Some(&result) || is_deep && self.has_expressions(chain) {
            return Effect::Needed;
        }
        let own = chain.iter().rposition(|link| link.layer == layer).unwrap_or_default();
        let (up_to_here, above) = chain.split_at(own + 1);
        let mut below = up_to_here.iter().rev().filter(|link| link.layer != layer);
        let next = below.find_map(|link| self.place(*link));
        let mut above = above.iter().filter_map(|link| self.place(*link));
        // In a merge the nearest value replaces it, and otherwise the highest one.
        let winner = if is_deep { above.next() } else { above.next_back() };
        match (winner, next) {
            (Some(_), _) if !is_deep && result == *value => Effect::Repeated,
            (Some(winner), _) if !is_deep => Effect::ReplacedBy(winner),
            (_, Some(next)) if with(up_to_here) == without(up_to_here) => Effect::SameAs(next),
            (Some(winner), _) if is_replaced(value, &result) => Effect::ReplacedBy(winner),
            _ => Effect::Repeated,
        }
    }

    /// Returns where a layer sets the key, or removes a part of it.
    fn place(&self, link: Link) -> Option<Origin> {
        let name = self.key.name.root();
        let entry = self.fleet.entry(link, name).filter(|_| !self.removed.contains(&link.layer));
        entry
            .map(|entry| entry.key_origin)
            .or_else(|| Some(self.fleet.removals(link, name).next()?.1))
    }

    /// Whether a value of the chain has an expression. It may give a map or a list, which then merges with the others.
    fn has_expressions(&self, chain: &[Link]) -> bool {
        let is_expression = |leaf: &Value| {
            leaf.as_str().is_some_and(|text| text.contains("{{") || text.contains("${"))
        };
        let mut entries =
            chain.iter().filter_map(|link| self.fleet.entry(*link, self.key.name.root()));
        self.fleet.table.rules.has_expressions
            && entries.any(|entry| has_leaf(&entry.value, &is_expression))
    }
}
