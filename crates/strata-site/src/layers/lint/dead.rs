//! `never-wins` and `redundant`, by the method of [`strata_kind_puppet::lint::dead`]: each value is tried in each merge that has it.

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostic;
use strata_merge::NoLog;
use strata_value::{Origin, Value};

use crate::layers::values::Link;
use crate::layers::{Keys, LayerId, LayeredFleet, RootKey};
use crate::lint::Rule;
use crate::lint::findings::{finding, is_replaced};
use crate::model::hosts::by_columns;
use crate::model::marks::has_leaf;
use crate::model::{HostId, parallel};

/// The effect of a value on one merge.
enum Effect {
    /// It matters, or may do so.
    Needed,
    ReplacedBy(Origin),
    /// A higher level has the same value.
    Repeated,
    /// A lower level gives the same result.
    SameAs(Origin),
}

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

    // A section that has lost its last key no longer matches, and then the next one applies.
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

fn of_key(fleet: &LayeredFleet, key: &RootKey, hosts: &[HostId]) -> Vec<(LayerId, Diagnostic)> {
    let name = key.name.root();
    let mut chains = HashSet::new();
    // A host that fails may need any of its layers, and a document does not even say which those are.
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
        let Some(entry) = own.values.entry(name).filter(|_| !fleet.is_code(own)) else {
            continue;
        };
        let Some((rule, others)) = trials.verdict(layer, &entry.value, &chains) else { continue };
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
    /// Returns `None` if some host needs the value, or if a higher level merely repeats it.
    fn verdict(
        &self,
        layer: LayerId,
        value: &Value,
        chains: &[&[Link]],
    ) -> Option<(Rule, Vec<Origin>)> {
        let mut lower = Vec::new();
        let mut higher = Vec::new();
        let mut is_repeated = false;
        for chain in chains {
            match self.effect(layer, value, chain) {
                Effect::Needed => return None,
                Effect::SameAs(other) => lower.push(other),
                Effect::ReplacedBy(other) => higher.push(other),
                Effect::Repeated => is_repeated = true,
            }
        }
        let (rule, mut others) = match (lower.is_empty(), is_repeated) {
            (false, _) => (Rule::Redundant, lower),
            (true, false) => (Rule::NeverWins, higher),
            (true, true) => return None,
        };
        // Addresses depend on the order in which threads have read the files.
        others.sort_by_cached_key(|it| self.fleet.place(*it));
        others.dedup();
        Some((rule, others))
    }

    fn effect(&self, layer: LayerId, value: &Value, chain: &[Link]) -> Effect {
        let is_deep = self.key.deep_merge.is_some();
        let merged = |chain: &[Link], is_without: bool| {
            let is_gone = |id| self.removed.contains(&id) || is_without && id == layer;
            self.fleet.merged(self.key, chain, is_gone, &mut NoLog)
        };
        let result = merged(chain, false);
        if result.is_none()
            || result != merged(chain, true)
            || is_deep && self.has_expressions(chain)
        {
            return Effect::Needed;
        }
        let own = chain.iter().rposition(|link| link.layer == layer).unwrap_or_default();
        let (up_to_here, above) = chain.split_at(own + 1);
        let mut below = up_to_here.iter().rev().filter(|link| link.layer != layer);
        let next = below.find_map(|link| self.place(*link));
        let mut above = above.iter().filter_map(|link| self.place(*link));
        // In a merge the nearest value replaces it, and otherwise the highest one.
        let winner = if is_deep { above.next() } else { above.next_back() };
        match (winner, next, &result) {
            (Some(winner), _, Some(result)) if !is_deep => {
                if result == value {
                    Effect::Repeated
                } else {
                    Effect::ReplacedBy(winner)
                }
            }
            (_, Some(next), _) if merged(up_to_here, false) == merged(up_to_here, true) => {
                Effect::SameAs(next)
            }
            (Some(winner), _, Some(result)) if is_replaced(value, result) => {
                Effect::ReplacedBy(winner)
            }
            _ => Effect::Repeated,
        }
    }

    /// Where a layer sets the key or removes a part of it.
    fn place(&self, link: Link) -> Option<Origin> {
        let name = self.key.name.root();
        let entry = self.fleet.entry(link, name).filter(|_| !self.removed.contains(&link.layer));
        entry.map(|it| it.key_origin).or_else(|| Some(self.fleet.removals(link, name).next()?.1))
    }

    /// An expression in a document may give a map or a list, which then merges with the others.
    fn has_expressions(&self, chain: &[Link]) -> bool {
        let is_expression =
            |leaf: &Value| leaf.as_str().is_some_and(|it| it.contains("{{") || it.contains("${"));
        let mut entries =
            chain.iter().filter_map(|link| self.fleet.entry(*link, self.key.name.root()));
        self.fleet.table.rules.has_expressions
            && entries.any(|entry| has_leaf(&entry.value, &is_expression))
    }
}
