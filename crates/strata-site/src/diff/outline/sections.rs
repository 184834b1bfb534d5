//! Sorts changes into sections, and puts each resource under the key that causes it.
//!
//! Suppose that the key `port` changes for web1, web2 and db1, and makes `File[/a]` change on the first two:
//!
//! 1. The resources come first. `File[/a]` gets an entry in the section of web1 and web2.
//! 2. Each such entry takes the changes of its key that all of its hosts have. So `port` goes above the file.
//! 3. A key gets an entry of its own only for the hosts that are left. Here that is db1.
//! 4. The shared doubts and the remainders are added, and all is sorted by importance.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;

use hashbrown::{HashMap, HashSet};

use super::doubts::SharedDoubts;
use super::listing::Listing;
use super::{Entry, Item, Outlook, Section, Weight};
use crate::diff::{Certainty, Change, Diff, Effect, Gap, Kind, Remainder};
use crate::model::HostId;

type Hosts<'d> = Cow<'d, [HostId]>;

/// Identifies a section. Changes with the same outlook and the same hosts share one.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SectionId<'d> {
    outlook: Outlook,
    hosts: Hosts<'d>,
}

/// Identifies the changes of one root key in one group.
#[derive(PartialEq, Eq, Hash)]
struct KeyInGroup<'d> {
    /// The position in [`Diff::groups`].
    group: usize,
    key: &'d str,
}

struct SectionBuilder<'d> {
    diff: &'d Diff,
    listing: Listing<'d>,
    doubts: SharedDoubts<'d>,
    /// The outlook of each host as a whole, by its id.
    host_outlooks: Vec<Outlook>,
    sections: BTreeMap<SectionId<'d>, Section<'d>>,
    /// For a key, the hosts that already show it above a resource.
    shown_as_cause: HashMap<KeyInGroup<'d>, HashSet<HostId>>,
}

/// Returns the sections of a diff, the most important first.
pub(super) fn build(diff: &Diff, is_verbose: bool) -> Vec<Section<'_>> {
    let listing = Listing::new(diff, is_verbose);
    let doubts =
        if is_verbose { SharedDoubts::default() } else { SharedDoubts::of(diff, &listing) };
    let mut builder = SectionBuilder {
        diff,
        listing,
        doubts,
        host_outlooks: host_outlooks(diff),
        sections: BTreeMap::new(),
        shown_as_cause: HashMap::new(),
    };
    for group in &diff.resources {
        for change in &group.changes {
            builder.add_resource(&group.hosts, change);
        }
    }
    if diff.has_catalogs {
        builder.add_causes();
    }
    builder.add_other_keys();
    builder.add_shared_doubts();
    builder.finish()
}

/// Returns the outlook of each host, given all its changes.
fn host_outlooks(diff: &Diff) -> Vec<Outlook> {
    let mut outlooks = Vec::with_capacity(diff.certainty.len());
    for &certainty in &diff.certainty {
        let is_certain = certainty == Some(Certainty::Changes);
        outlooks.push(if is_certain { Outlook::Changes } else { Outlook::MayChange });
    }
    // With these gaps, a key may have an effect that the catalogs do not show.
    let may_have_unseen_effects =
        [Gap::MODULE, Gap::FACTS, Gap::PRIVATE_DATA].iter().any(|gap| diff.gaps.contains_key(gap));
    for group in &diff.resources {
        let breaks = group.changes.iter().any(|change| own_outlook(change) == Outlook::Breaks);
        for &host in &group.hosts {
            let is_unaffected = diff.certainty[host as usize].is_none();
            if breaks {
                outlooks[host as usize] = Outlook::Breaks;
            } else if is_unaffected && !may_have_unseen_effects {
                outlooks[host as usize] = Outlook::NoEffect;
            }
        }
    }
    outlooks
}

/// Returns the outlook of a change by itself, whatever else happens to its hosts.
fn own_outlook(change: &Change) -> Outlook {
    if change.is_possible_failure() {
        return Outlook::MayBreak;
    }
    if change.edit.doubt.is_some() {
        return Outlook::MayChange;
    }
    match change.edit.kind {
        Kind::StillFails => Outlook::MayChange,
        Kind::Fails => Outlook::Breaks,
        _ => Outlook::Changes,
    }
}

impl<'d> SectionBuilder<'d> {
    /// Returns a section, and creates it if it is new.
    fn section(&mut self, id: SectionId<'d>) -> &mut Section<'d> {
        let entry = self.sections.entry(id);
        entry.or_insert_with_key(|id| Section::new(id.outlook, id.hosts.clone()))
    }

    /// Lists the sections that show a change of some hosts. There is one for each outlook.
    fn sections_for(&self, hosts: Hosts<'d>, change: &Change) -> Vec<SectionId<'d>> {
        let hosts = self.listing.hosts(hosts, change);
        if hosts.is_empty() {
            return Vec::new();
        }
        if self.listing.is_input_of_new_stacks(&hosts, change) {
            // Give each stack its own section. Grouped by equal values, its inputs would be all over the diff.
            let alone =
                |&host| SectionId { outlook: Outlook::Changes, hosts: Cow::Owned(vec![host]) };
            return hosts.iter().map(alone).collect();
        }
        if !self.takes_outlook_of_host(change) {
            return vec![SectionId { outlook: own_outlook(change), hosts }];
        }
        let mut by_outlook: BTreeMap<Outlook, Hosts<'d>> = BTreeMap::new();
        for &host in &*hosts {
            by_outlook.entry(self.host_outlooks[host as usize]).or_default().to_mut().push(host);
        }
        by_outlook.into_iter().map(|(outlook, hosts)| SectionId { outlook, hosts }).collect()
    }

    /// Whether a change is shown with the outlook of each host, instead of its own.
    fn takes_outlook_of_host(&self, change: &Change) -> bool {
        match own_outlook(change) {
            // A key or a class parameter does nothing by itself, so the rest of the host decides.
            Outlook::Changes => {
                let is_input_of_catalog = self.diff.has_catalogs && !change.edit.is_of_resource;
                is_input_of_catalog || change.effect != Effect::Direct
            }
            // For a doubt in a stack, the question is whether the stack needs a plan.
            Outlook::MayChange => self.diff.has_stacks(),
            Outlook::Breaks | Outlook::MayBreak | Outlook::NoEffect => false,
        }
    }

    /// Adds the change of a resource. Resources with the same cause share an entry.
    fn add_resource(&mut self, hosts: &'d [HostId], change: &'d Change) {
        let Some(item) = self.doubts.item(change) else { return };
        let cause = change.edit.cause.as_deref();
        for id in self.sections_for(Cow::Borrowed(hosts), change) {
            let entries = &mut self.section(id).entries;
            if cause.is_some()
                && let Some(entry) = entries.iter_mut().find(|entry| entry.cause == cause)
            {
                entry.resources.push(item);
            } else {
                entries.push(Entry { cause, resources: vec![item], keys: Vec::new() });
            }
        }
    }

    /// Adds to each entry the changes of its cause that all hosts of its section have.
    fn add_causes(&mut self) {
        let groups_by_host = groups_by_host(self.diff);
        for Section { hosts, entries, .. } in self.sections.values_mut() {
            // A group that has all hosts of the section has the first one too, so only that host's groups need a look.
            for &position in &groups_by_host[hosts[0] as usize] {
                let group = &self.diff.groups[position];
                if !hosts.iter().all(|&host| group.has_host(host)) {
                    continue;
                }
                for entry in &mut *entries {
                    let Some(key) = entry.cause else { continue };
                    for change in &group.changes {
                        if change.edit.key == key {
                            entry.keys.extend(self.doubts.item(change));
                        }
                    }
                    let shown = KeyInGroup { group: position, key };
                    self.shown_as_cause.entry(shown).or_default().extend(hosts.iter());
                }
            }
        }
    }

    /// Adds each change of a key, for the hosts that do not show it above a resource.
    fn add_other_keys(&mut self) {
        let diff = self.diff;
        for (position, group) in diff.groups.iter().enumerate() {
            // Many keys may reach many hosts, so a run of keys looks for its sections only once.
            for run in group.changes.chunk_by(|a, b| have_same_sections(diff, a, b)) {
                let mut hosts = Cow::Borrowed(&group.hosts[..]);
                let key = KeyInGroup { group: position, key: &run[0].edit.key };
                if let Some(shown_hosts) = self.shown_as_cause.get(&key) {
                    hosts.to_mut().retain(|host| !shown_hosts.contains(host));
                }
                self.add_keys(hosts, run);
            }
        }
    }

    /// Adds changes of keys that belong in the same sections. A section has one entry for all such keys.
    fn add_keys(&mut self, hosts: Hosts<'d>, changes: &'d [Change]) {
        let items: Vec<_> = changes.iter().filter_map(|change| self.doubts.item(change)).collect();
        if hosts.is_empty() || items.is_empty() {
            return;
        }
        for id in self.sections_for(hosts, &changes[0]) {
            let entries = &mut self.section(id).entries;
            match entries.last_mut() {
                Some(last) if last.resources.is_empty() => last.keys.extend(&items),
                _ => entries.push(Entry { keys: items.clone(), ..Entry::default() }),
            }
        }
    }

    /// Moves each shared doubt to the section of exactly its hosts.
    fn add_shared_doubts(&mut self) {
        for doubt in std::mem::take(&mut self.doubts).into_list() {
            let hosts: Hosts<'_> = doubt.hosts.iter().copied().collect();
            // Stacks that change anyway need a plan, however the doubt turns out.
            let all_need_plans = self.diff.has_stacks()
                && hosts.iter().all(|&host| self.host_outlooks[host as usize] == Outlook::Changes);
            let outlook = if all_need_plans { Outlook::Changes } else { Outlook::MayChange };
            self.section(SectionId { outlook, hosts }).doubts.push(doubt);
        }
    }

    /// Sorts the sections and their contents, and inserts the remainders.
    fn finish(self) -> Vec<Section<'d>> {
        let mut sections: Vec<_> = self.sections.into_values().collect();
        for section in &mut sections {
            for entry in &mut section.entries {
                sort_by_weight(&mut entry.resources);
            }
            section
                .entries
                .sort_by_cached_key(|entry| (entry.weight(), entry.cause.is_none(), entry.cause));
        }
        sections.sort_by_cached_key(|section| {
            (section.outlook, section.weight(), Reverse(section.hosts.len()))
        });

        let position = sections.iter().position(follows_remainders).unwrap_or(sections.len());
        let remainders = self.diff.remainders.iter();
        let remainder_sections =
            remainders.map(|remainder| remainder_section(remainder, &self.listing));
        sections.splice(position..position, remainder_sections);
        // An error comes first, whether or not a host has it.
        sections.sort_by_key(|section| !section.remainder.is_some_and(Remainder::is_error));
        sections
    }
}

/// Lists for each host the positions of its groups in [`Diff::groups`].
fn groups_by_host(diff: &Diff) -> Vec<Vec<usize>> {
    let mut positions = vec![Vec::new(); diff.hosts];
    for (position, group) in diff.groups.iter().enumerate() {
        for &host in &group.hosts {
            positions[host as usize].push(position);
        }
    }
    positions
}

/// Whether two changes of keys in one group belong in the same sections.
fn have_same_sections(diff: &Diff, a: &Change, b: &Change) -> bool {
    own_outlook(a) == own_outlook(b)
        && a.edit.role == b.edit.role
        // With catalogs, each key may be shown above the resources of other hosts.
        && (!diff.has_catalogs || a.edit.key == b.edit.key)
}

/// Whether a section comes after the remainders. Their changed text says more than a doubt without values.
fn follows_remainders(section: &Section<'_>) -> bool {
    match section.outlook {
        Outlook::Breaks | Outlook::MayBreak | Outlook::Changes => false,
        Outlook::MayChange => section.weight() == Weight::Vague,
        Outlook::NoEffect => true,
    }
}

/// Returns the section of a remainder, which has all its listed changes in one entry.
fn remainder_section<'d>(remainder: &'d Remainder, listing: &Listing<'_>) -> Section<'d> {
    let mut entry = Entry::default();
    for change in listing.of_remainder(remainder) {
        if change.edit.is_of_resource {
            entry.resources.push(Item::new(change));
        } else {
            entry.keys.push(Item::new(change));
        }
    }
    sort_by_weight(&mut entry.resources);
    Section {
        remainder: Some(remainder),
        entries: vec![entry],
        ..Section::new(Outlook::MayChange, Cow::Borrowed(&remainder.readers))
    }
}

fn sort_by_weight(items: &mut [Item<'_>]) {
    items.sort_by_key(|item| Weight::of(item.change));
}
