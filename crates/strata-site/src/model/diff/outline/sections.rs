//! Sorts changes into sections, and puts each resource under the key that causes it.
//!
//! The resources come first. Each entry of theirs then takes the changes of its key that all of its hosts have. A key
//! gets an entry of its own only for the hosts that are left.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BTreeMap;

use hashbrown::{HashMap, HashSet};

use super::doubts::SharedDoubts;
use super::listing::Listing;
use super::{Entry, Item, Outlook, Section, Weight};
use crate::model::HostId;
use crate::model::diff::{Change, Diff, Effect, Gap, Kind, Remainder};

type Hosts<'d> = Cow<'d, [HostId]>;

struct Builder<'d> {
    diff: &'d Diff,
    listing: Listing<'d>,
    doubts: SharedDoubts<'d>,
    /// That of each host as a whole.
    outlooks: Vec<Outlook>,
    sections: BTreeMap<(Outlook, Hosts<'d>), Section<'d>>,
    /// For the position of a group and a key in it, the hosts that have the key above a resource.
    shown: HashMap<(usize, &'d str), HashSet<HostId>>,
}

pub(super) fn of(diff: &Diff, is_verbose: bool) -> Vec<Section<'_>> {
    let listing = Listing::new(diff, is_verbose);
    let doubts =
        if is_verbose { SharedDoubts::default() } else { SharedDoubts::of(diff, &listing) };
    let mut builder = Builder {
        diff,
        listing,
        doubts,
        outlooks: outlooks(diff),
        sections: BTreeMap::new(),
        shown: HashMap::new(),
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
    builder.finish()
}

fn outlooks(diff: &Diff) -> Vec<Outlook> {
    let of_certainty =
        |it: &Option<bool>| if *it == Some(true) { Outlook::Changes } else { Outlook::MayChange };
    let mut outlooks: Vec<_> = diff.certainty.iter().map(of_certainty).collect();
    // With these gaps, a key may have an effect that the catalogs do not show.
    let has_seen_all =
        [Gap::Module, Gap::Facts, Gap::PrivateData].iter().all(|it| !diff.gaps.contains_key(it));
    for group in &diff.resources {
        let breaks = group.changes.iter().any(|it| own_outlook(it) == Outlook::Breaks);
        for host in group.hosts.iter().map(|it| *it as usize) {
            if breaks {
                outlooks[host] = Outlook::Breaks;
            } else if has_seen_all && diff.certainty[host].is_none() {
                outlooks[host] = Outlook::NoEffect;
            }
        }
    }
    outlooks
}

const fn own_outlook(Change { edit, may_break, .. }: &Change) -> Outlook {
    match edit.kind {
        _ if *may_break => Outlook::MayBreak,
        _ if edit.doubt.is_some() => Outlook::MayChange,
        Kind::StillFails => Outlook::MayChange,
        Kind::Fails => Outlook::Breaks,
        _ => Outlook::Changes,
    }
}

impl<'d> Builder<'d> {
    fn section(&mut self, outlook: Outlook, hosts: Hosts<'d>) -> &mut Section<'d> {
        let entry = self.sections.entry((outlook, hosts));
        entry.or_insert_with_key(|(_, hosts)| Section::new(outlook, hosts.clone()))
    }

    /// Splits the hosts of a change by its outlook for them.
    ///
    /// A key or a class parameter does nothing by itself, so it takes the outlook of each host. So does a doubt
    /// in a stack, where the question is whether it needs a plan.
    fn split(&self, hosts: Hosts<'d>, change: &Change) -> Vec<(Outlook, Hosts<'d>)> {
        let hosts = self.listing.hosts(hosts, change);
        if hosts.is_empty() {
            return Vec::new();
        }
        let own = own_outlook(change);
        let is_input = change.effect != Effect::Direct
            || self.diff.has_catalogs && !change.edit.is_of_resource();
        let is_doubt_of_stack = self.diff.about.has_plans && own == Outlook::MayChange;
        if !(is_input && own == Outlook::Changes || is_doubt_of_stack) {
            return vec![(own, hosts)];
        }
        let mut parts: BTreeMap<Outlook, Hosts<'d>> = BTreeMap::new();
        for host in &*hosts {
            parts.entry(self.outlooks[*host as usize]).or_default().to_mut().push(*host);
        }
        parts.into_iter().collect()
    }

    fn add_resource(&mut self, hosts: &'d [HostId], change: &'d Change) {
        let Some(item) = self.doubts.item(change) else { return };
        let cause = change.edit.cause.as_deref();
        for (outlook, hosts) in self.split(Cow::Borrowed(hosts), change) {
            let entries = &mut self.section(outlook, hosts).entries;
            match entries.iter_mut().find(|it| cause.is_some() && it.cause == cause) {
                Some(entry) => entry.resources.push(item),
                None => entries.push(Entry { cause, resources: vec![item], keys: Vec::new() }),
            }
        }
    }

    fn add_causes(&mut self) {
        let groups = &self.diff.groups;
        let mut groups_of_host = vec![Vec::new(); self.diff.hosts];
        for (at, group) in groups.iter().enumerate() {
            for host in &group.hosts {
                groups_of_host[*host as usize].push(at);
            }
        }
        for Section { hosts, entries, .. } in self.sections.values_mut() {
            for &at in &groups_of_host[hosts[0] as usize] {
                if hosts.iter().any(|host| groups[at].hosts.binary_search(host).is_err()) {
                    continue;
                }
                for entry in &mut *entries {
                    let Some(key) = entry.cause else { continue };
                    let changes = groups[at].changes.iter().filter(|it| it.edit.key == key);
                    entry.keys.extend(changes.filter_map(|it| self.doubts.item(it)));
                    self.shown.entry((at, key)).or_default().extend(hosts.iter());
                }
            }
        }
    }

    fn add_other_keys(&mut self) {
        for (at, group) in self.diff.groups.iter().enumerate() {
            // Many keys may reach many hosts, so a run of keys looks for its sections only once.
            let has_catalogs = self.diff.has_catalogs;
            let is_alike = |a: &Change, b: &Change| {
                own_outlook(a) == own_outlook(b)
                    && a.edit.role == b.edit.role
                    && (!has_catalogs || a.edit.key == b.edit.key)
            };
            for run in group.changes.chunk_by(is_alike) {
                let mut hosts = Cow::Borrowed(&group.hosts[..]);
                if let Some(shown) = self.shown.get(&(at, run[0].edit.key.as_str())) {
                    hosts.to_mut().retain(|host| !shown.contains(host));
                }
                self.add_keys(hosts, run);
            }
        }
    }

    fn add_keys(&mut self, hosts: Hosts<'d>, changes: &'d [Change]) {
        let items: Vec<_> = changes.iter().filter_map(|it| self.doubts.item(it)).collect();
        if hosts.is_empty() || items.is_empty() {
            return;
        }
        for (outlook, hosts) in self.split(hosts, &changes[0]) {
            let entries = &mut self.section(outlook, hosts).entries;
            match entries.last_mut().filter(|it| it.resources.is_empty()) {
                Some(entry) => entry.keys.extend(&items),
                None => entries.push(Entry { keys: items.clone(), ..Entry::default() }),
            }
        }
    }

    fn finish(mut self) -> Vec<Section<'d>> {
        for (hosts, doubt) in std::mem::take(&mut self.doubts).into_list() {
            let changes = |host: &HostId| self.outlooks[*host as usize] == Outlook::Changes;
            let is_settled = self.diff.about.has_plans && hosts.iter().all(changes);
            let outlook = if is_settled { Outlook::Changes } else { Outlook::MayChange };
            self.section(outlook, Cow::Owned(hosts)).doubts.push(doubt);
        }
        let mut sections: Vec<_> = self.sections.into_values().collect();
        for section in &mut sections {
            for entry in &mut section.entries {
                entry.resources.sort_by_key(|it| Weight::of(it.change));
            }
            section.entries.sort_by_cached_key(|it| (it.weight(), it.cause.is_none(), it.cause));
        }
        sections.sort_by_cached_key(|it| (it.outlook, it.weight(), Reverse(it.hosts.len())));
        // The changed text says more than a doubt without values.
        let says_more = |it: &&Section<'_>| {
            it.outlook < Outlook::MayChange
                || it.outlook == Outlook::MayChange && it.weight() < Weight::Vague
        };
        let at = sections.iter().take_while(says_more).count();
        sections
            .splice(at..at, self.diff.remainders.iter().map(|it| of_remainder(it, &self.listing)));
        sections
    }
}

fn of_remainder<'d>(remainder: &'d Remainder, listing: &Listing<'_>) -> Section<'d> {
    let items = listing.of_remainder(remainder).map(Item::new);
    let (mut resources, keys): (Vec<_>, _) = items.partition(|it| it.change.edit.is_of_resource());
    resources.sort_by_key(|it| Weight::of(it.change));
    Section {
        remainder: Some(remainder),
        entries: vec![Entry { cause: None, keys, resources }],
        ..Section::new(Outlook::MayChange, Cow::Borrowed(&remainder.readers))
    }
}
