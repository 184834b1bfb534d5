//! Finds the [dead values](strata_site::lint::dead) of one Hiera key: `never-wins` and `redundant`.
//!
//! Each value is tried in each lookup that has it. There is one lookup for each cohort (the hosts that read the
//! same values of the key) and each merge strategy that the options or the code give the key.

use hashbrown::{HashMap, HashSet};
use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_hiera::index::{Outcome, merge_strategy};
use strata_hiera::types::UNKNOWN;
use strata_merge::Strategy;
use strata_puppet::Merge;
use strata_site::lint::dead::{self, Effect, Verdict, is_replaced};
use strata_site::lint::{Report, Rule};
use strata_site::model::HostId;
use strata_value::{Key, Value};

use super::{Focus, fix};
use crate::Site;
use crate::data_file::FileId;
use crate::keys::{Definition, IndexedKey, Link};
use crate::question::Cohort;

/// Bounds the values that are tried in one merge, because each try repeats the whole merge. The
/// others are not checked, and a notice names the key.
const MAX_TRIED: usize = 50;

/// A value in a file, as in [`Link::entry`]. Several levels can read the same one.
type ValueId = Option<(FileId, usize)>;

/// One way in which a cohort looks up the key.
struct Lookup<'a> {
    site: &'a Site,
    cohort: &'a Cohort<'a>,
    strategy: Strategy,
    /// In a merge of more than [`MAX_TRIED`] values, those that may be dead. The others count as needed.
    candidates: Option<Vec<Link>>,
}

/// One value in one lookup.
struct Trial<'a> {
    lookup: &'a Lookup<'a>,
    link: Link,
    value: &'a Value,
    /// The values that count as gone.
    removed: &'a HashSet<ValueId>,
}

pub(super) fn check(
    site: &Site,
    focus: Focus<'_>,
    key: &IndexedKey,
    cohorts: &[Cohort<'_>],
    report: &mut Report,
) {
    // A key that chooses levels is also looked up without those levels, so a value that they replace may still be needed.
    if key.values.len() < 2 || site.chooses_levels(key.name.root()) {
        return;
    }
    // The verdict on a value depends only on the verdicts above it, so the last value in focus is the last to judge.
    let Some(last) = key.values.iter().rposition(|link| focus.has_link(site, *link)) else {
        return;
    };
    let Some(merges) = merges_in_code(site, key.name.as_str()) else { return };

    // For each cohort, its lookups. There are none if its options are unknown.
    let lookups: Vec<_> = cohorts.iter().map(|cohort| Lookup::all(site, cohort, &merges)).collect();
    if lookups.iter().flatten().any(Lookup::skips_candidates) {
        report.notices.push(too_many_values(site, key));
    }
    let mut uses: HashMap<ValueId, Vec<_>> = HashMap::new();
    for (cohort, lookups) in cohorts.iter().zip(&lookups) {
        for link in &cohort.chain {
            uses.entry(link.entry).or_default().push((&lookups[..], *link));
        }
    }

    let mut removed = HashSet::new();
    for link in &key.values[..=last] {
        let Some(definition) = site.definition(*link) else { continue };
        // The values of a module are defaults that sites are meant to replace, so they do not count as dead.
        if definition.file.layer.is_module() {
            continue;
        }
        let Some(uses) = uses.remove(&link.entry) else { continue };
        let value = &definition.entry.value;
        let Some(verdict) = judge(value, &uses, &removed) else { continue };
        // Skip a value that is dead only once the redundant values above it are removed. The findings about those are enough.
        if !removed.is_empty() && judge(value, &uses, &HashSet::new()).is_none() {
            continue;
        }
        if verdict.rule == Rule::Redundant {
            removed.insert(link.entry);
        }
        if focus.has_file(definition.file) {
            report.findings.push(finding(site, verdict, definition).path(key.name.as_str()));
        }
    }
}

/// Returns the strategies that calls use for a key, or `None` if one of them is unknown.
fn merges_in_code(site: &Site, key: &str) -> Option<Vec<Strategy>> {
    if site.lacks_module_of(key) || site.code.may_hide(key) {
        return None;
    }
    let mut merges: Vec<&Value> = Vec::new();
    for (call, _) in site.code.lookups(key) {
        match &call.merge {
            Merge::Literal(merge) if !merges.contains(&merge) => merges.push(merge),
            Merge::Literal(_) | Merge::Unspecified => {}
            Merge::Computed => return None,
        }
    }
    merges.into_iter().map(|merge| merge_strategy(merge).ok()).collect()
}

fn too_many_values(site: &Site, key: &IndexedKey) -> Diagnostic {
    let first = site.definitions(key).next().map(|first| span(first.entry.key_origin));
    let message = format!("some values of `{}` are not checked for being dead", key.name.as_str());
    Diagnostic::info("site-long-merge", message)
        .at(first.unwrap_or_default(), "")
        .note(format!("a host merges more than {MAX_TRIED} values that may have no effect"))
        .hint("remove the values that are reported, and run again")
        .hide_source()
}

impl<'a> Lookup<'a> {
    /// Lists the lookup by `lookup_options`, and one for each merge that the code asks for.
    fn all(site: &'a Site, cohort: &'a Cohort<'a>, merges: &[Strategy]) -> Vec<Self> {
        let Some(by_options) = cohort.strategy(None) else { return Vec::new() };
        let certain = cohort.chain.iter().filter(|link| site.is_certain(**link)).count();
        let mut lookups = Vec::new();
        for strategy in [by_options].into_iter().chain(merges.iter().cloned()) {
            let mut lookup = Self { site, cohort, strategy, candidates: None };
            if lookup.is_merge() && certain > MAX_TRIED {
                lookup.candidates = Some(lookup.find_candidates());
            }
            lookups.push(lookup);
        }
        lookups
    }

    const fn is_merge(&self) -> bool {
        !matches!(self.strategy, Strategy::First)
    }

    fn skips_candidates(&self) -> bool {
        self.candidates.as_ref().is_some_and(|candidates| candidates.len() > MAX_TRIED)
    }

    fn is_tried(&self, link: Link) -> bool {
        let Some(candidates) = &self.candidates else { return true };
        candidates.iter().take(MAX_TRIED).any(|candidate| *candidate == link)
    }

    /// Lists the values that may be dead, with only one merge.
    ///
    /// A value is needed if the result has a leaf that no other value has. `{a: 1}`, `{a: 2, b: 3}` and
    /// `{b: 3}` give `{a: 1, b: 3}`. Only the first has `a: 1`, so the other two are the candidates.
    fn find_candidates(&self) -> Vec<Link> {
        let chain = &self.cohort.chain;
        let mut owners: HashMap<_, Vec<Link>> = HashMap::new();
        for &link in chain {
            let Some(definition) = self.site.definition(link) else { continue };
            for leaf in leaves_by_keys(&definition.entry.value) {
                owners.entry(leaf).or_default().push(link);
            }
        }
        let resolved = self.cohort.resolve(chain, Some(&self.strategy), Some(self.cohort.hosts[0]));
        // If the result is unknown or the lookup fails, no value can be proved dead.
        let Outcome::Value(result) = resolved.outcome else { return Vec::new() };
        let mut needed = HashSet::new();
        for leaf in leaves_by_keys(&result) {
            if let Some([only]) = owners.get(&leaf).map(Vec::as_slice) {
                needed.insert(only.entry);
            }
        }
        chain.iter().copied().filter(|link| !needed.contains(&link.entry)).collect()
    }

    /// Whether two chains give the same value for each host.
    fn agree(&self, one: &[Link], other: &[Link]) -> bool {
        let agree_for = |host| {
            self.result(one, host).is_some_and(|value| self.result(other, host) == Some(value))
        };
        if agree_for(None) {
            return true;
        }
        // Trying one host first usually saves grouping them all.
        self.cohort.depends_on_facts()
            && agree_for(Some(self.cohort.hosts[0]))
            && self.cohort.groups().iter().all(|hosts| agree_for(Some(hosts[0])))
    }

    /// Returns the value that a chain gives, unless the lookup fails or the value is in doubt. With `None`, variables stay unknown.
    fn result(&self, chain: &[Link], host: Option<HostId>) -> Option<Value> {
        let resolved = self.cohort.resolve(chain, Some(&self.strategy), host);
        let Outcome::Value(value) = resolved.outcome else { return None };
        // An unknown string may turn out to be a duplicate or a knockout, which changes a merge.
        let may_merge = self.is_merge() || !resolved.references.is_empty();
        if may_merge && value.all_marks().contains(UNKNOWN) {
            return None;
        }
        if resolved.references.iter().any(|reference| reference.found_at.is_none()) {
            return None;
        }
        Some(value)
    }
}

/// Lists each leaf with the keys that lead to it. Positions in lists are left out, as merges change them.
fn leaves_by_keys(value: &Value) -> Vec<(Vec<Key>, &Value)> {
    let mut leaves = Vec::new();
    let mut pending = vec![(Vec::new(), value)];
    while let Some((keys, part)) = pending.pop() {
        if let Some(map) = part.as_map() {
            for entry in map {
                pending.push(([&keys[..], &[entry.key]].concat(), &entry.value));
            }
        } else if let Some(list) = part.as_seq() {
            pending.extend(list.iter().map(|element| (keys.clone(), element)));
        } else {
            leaves.push((keys, part));
        }
    }
    leaves
}

impl Trial<'_> {
    fn effect(&self) -> Effect<Link> {
        if self.lookup.is_merge() { self.in_merge() } else { self.in_first() }
    }

    /// Lists the other values of higher rank, highest first.
    fn above(&self) -> impl Iterator<Item = Link> {
        let hierarchy = &self.lookup.site.hierarchy;
        let chain = &self.lookup.cohort.chain;
        let own = hierarchy.rank(self.link.source);
        let end = chain.partition_point(|other| hierarchy.rank(other.source) < own);
        self.remaining(&chain[..end])
    }

    /// Lists the other values of the same or a lower rank that a host can read together with this one.
    fn below(&self) -> impl Iterator<Item = Link> {
        let hierarchy = &self.lookup.site.hierarchy;
        let chain = &self.lookup.cohort.chain;
        let own = hierarchy.rank(self.link.source);
        // A plain path names one file for a host, so its other matches are for other hosts.
        let is_plain = hierarchy.level_of(self.link.source).has_plain_paths();
        let start = chain.partition_point(|other| {
            let rank = hierarchy.rank(other.source);
            rank < own || rank == own && is_plain
        });
        self.remaining(&chain[start..])
    }

    fn remaining(&self, links: &[Link]) -> impl Iterator<Item = Link> {
        let is_gone = |id: ValueId| id == self.link.entry || self.removed.contains(&id);
        links.iter().copied().filter(move |link| !is_gone(link.entry))
    }

    /// Judges the value in a lookup that takes the first value it finds.
    fn in_first(&self) -> Effect<Link> {
        let site = self.lookup.site;
        let is_equal = |other: Link| self.lookup.agree(&[self.link], &[other]);
        if let Some(winner) = self.above().find(|link| site.is_certain(*link)) {
            return if is_equal(winner) { Effect::Repeated } else { Effect::ReplacedBy(winner) };
        }
        // Without this value, a host gets any of the next ones, down to the first that it surely reads.
        for next in self.below() {
            if !is_equal(next) {
                break;
            }
            if site.is_certain(next) {
                return Effect::SameAs(next);
            }
        }
        Effect::Needed
    }

    /// Judges the value by merging the chain with and without it.
    fn in_merge(&self) -> Effect<Link> {
        let lookup = self.lookup;
        if !lookup.is_tried(self.link)
            || !self.above().chain(self.below()).all(|link| lookup.site.is_certain(link))
        {
            return Effect::Needed;
        }
        let above: Vec<_> = self.above().collect();
        let below: Vec<_> = self.below().collect();
        let with = [&above[..], &[self.link], &below].concat();
        let without = [&above[..], &below].concat();
        if !lookup.agree(&with, &without) {
            return Effect::Needed;
        }
        let from_here = &with[above.len()..];
        if let Some(next) = below.first()
            && lookup.agree(from_here, &below)
        {
            return Effect::SameAs(*next);
        }
        if let Some(winner) = above.last()
            && lookup.result(&with, None).is_some_and(|result| is_replaced(self.value, &result))
        {
            return Effect::ReplacedBy(*winner);
        }
        Effect::Repeated
    }
}

/// Tries a value in all its `uses`: for each cohort that reads it, the lookups and the link to the value.
fn judge(
    value: &Value,
    uses: &[(&[Lookup<'_>], Link)],
    removed: &HashSet<ValueId>,
) -> Option<Verdict<Link>> {
    let has_unknown_options = uses.iter().any(|(lookups, _)| lookups.is_empty());
    if has_unknown_options {
        return None;
    }
    Verdict::of(uses.iter().flat_map(|&(lookups, link)| {
        lookups.iter().map(move |lookup| Trial { lookup, link, value, removed }.effect())
    }))
}

fn finding(site: &Site, verdict: Verdict<Link>, definition: Definition<'_>) -> Diagnostic {
    let Verdict { rule, mut others } = verdict;
    others.sort_unstable_by_key(|link| link.entry);
    others.dedup_by_key(|link| link.entry);
    let others = others.iter().filter_map(|link| site.definition(*link));
    let others: Vec<_> = others.map(|other| other.entry.key_origin).collect();
    let mut finding = dead::finding(rule, definition.entry, &others);
    if rule == Rule::Redundant {
        finding.fix = fix::remove(definition.file, definition.entry);
    }
    finding
}
