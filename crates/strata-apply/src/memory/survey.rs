//! Sorts the dropped items of a record into those that are gone, those that a prune takes, and those that stay.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::path::PathBuf;

use super::declared::{Declared, without_declared};
use super::file::RecordFile;
use super::inspect::shown_path;
use super::item::{Item, ItemKey};
use super::judge::{Judge, Verdict};
use super::one_off::OneOff;
use super::order::{self, Dropped};
use super::others::OtherOwners;
use super::record::Record;
use super::{Doomed, Leftover};
use crate::Mode;
use crate::host::{Host, Pending};
use crate::problem::Result;
use crate::source::{Owner, OwnerName, Resource};
use crate::types::script::NO_REMOVE;

#[derive(Default)]
pub(super) struct Survey {
    /// The leftovers that this run is to undo, each before all that it needs.
    pub(super) doomed: Vec<Doomed>,
    /// Whether any dropped item is still on the host, even one that is not reported.
    pub(super) has_dropped_items: bool,
    /// Whether the facts are those of the last run.
    has_same_facts: bool,
    /// The dropped items. Those that are `None` are not reported.
    dropped: BTreeMap<ItemKey, Option<Leftover>>,
    /// The dropped items that the record no longer needs.
    obsolete: BTreeSet<ItemKey>,
    /// The dropped lines whose file a declared resource sets.
    overwritten: HashSet<ItemKey>,
    /// The traces of undone releases that still show, by their paths and aspects.
    traces: BTreeMap<(PathBuf, &'static str), Leftover>,
}

/// How a dropped item stands, before any trial of its undo.
enum Standing {
    Present,
    /// It is not reported, but a later run may need it.
    Dormant,
    Obsolete,
}

/// Returns a copy of the host for checks that must leave no mark on the run.
pub(super) fn inspector(host: &Host) -> Host {
    let mut copy = host.clone();
    copy.options.mode = Mode::Plan;
    copy.options.diffs = crate::Diffs::None;
    // A leftover is there as far as the plan knows, whatever a command may do to it.
    copy.pending = Pending::default();
    copy
}

impl Survey {
    pub(super) fn new(
        record: &Record,
        owner: &Owner,
        list: &[Resource<'_>],
        declared: &Declared,
        host: &mut Host,
    ) -> Result<Self> {
        let has_same_facts = owner.has_facts(record.facts.as_ref());
        let mut survey = Self { has_same_facts, ..Self::default() };
        let mut present = Vec::new();
        for (key, item) in &record.items {
            if declared.has_item(key, item) {
                continue;
            }
            match standing(key, item, record, owner, declared, host) {
                Standing::Present => present.push((key, item)),
                Standing::Dormant => _ = survey.dropped.insert(key.clone(), None),
                Standing::Obsolete => _ = survey.obsolete.insert(key.clone()),
            }
        }
        if !present.is_empty() {
            survey.add_items(present.clone(), owner, list, host)?;
        }
        present.retain(|(key, _)| !survey.obsolete.contains(key));
        survey.has_dropped_items = !present.is_empty();
        survey.add_traces(record, owner, list, &present, host);
        Ok(survey)
    }

    fn add_items(
        &mut self,
        present: Vec<(&ItemKey, &Item)>,
        owner: &Owner,
        list: &[Resource<'_>],
        host: &mut Host,
    ) -> Result<()> {
        let others = OtherOwners::of(host)?;
        let mut judge = Judge::new(&present, owner, self.has_same_facts, list, host)?;
        let host = &mut host.clone();
        let mut staying = HashSet::new();
        for dropped in order::sort(present) {
            let Dropped { key, item, .. } = dropped;
            if let Some(other) = others.needing(item.thing(key)) {
                self.dropped.insert(key.clone(), found_file_of(other, key, item, host));
                continue;
            }
            let leftover = Leftover {
                resource: item.resource.clone(),
                subject: item.subject(key),
                removal: item.declaration(key, &owner.name, host),
                undone: item.first_undone(owner).is_some(),
                reason: None,
            };
            let is_unreported = is_incidental(key, item, &leftover, &staying, host);
            let reason = match judge.verdict(key, item, host) {
                Verdict::Obsolete => {
                    self.obsolete.insert(key.clone());
                    continue;
                }
                Verdict::Overwritten => {
                    self.overwritten.insert(key.clone());
                    self.dropped.insert(key.clone(), None);
                    continue;
                }
                Verdict::Covered => {
                    self.dropped.insert(key.clone(), None);
                    continue;
                }
                Verdict::Found if key.path().is_some() => {
                    Some("Strata did not create it".to_owned())
                }
                Verdict::Found => Some("Strata did not change it".to_owned()),
                Verdict::Unremovable => Some(NO_REMOVE.to_owned()),
                Verdict::Stays(reason) => {
                    judge.keep(&dropped, &leftover, host);
                    if key.path().is_none() {
                        staying.insert(&*item.resource);
                    }
                    Some(reason)
                }
                Verdict::Goes(undo) => judge.doom(dropped, undo, &leftover, &mut self.doomed),
            };
            self.dropped
                .insert(key.clone(), (!is_unreported).then_some(Leftover { reason, ..leftover }));
        }
        Ok(())
    }

    /// Finds what undone releases have changed, and no resource changes back.
    fn add_traces(
        &mut self,
        record: &Record,
        owner: &Owner,
        list: &[Resource<'_>],
        present: &[(&ItemKey, &Item)],
        host: &Host,
    ) {
        // Such a leftover is reported as a whole.
        let undone_items = present.iter().filter(|(_, item)| owner.has_undone(item.since));
        let reported: HashSet<_> =
            undone_items.filter_map(|(key, item)| item.thing(key).path()).collect();
        let mut open = Vec::new();
        for trace in record.traces.iter() {
            let has_earlier_state =
                !owner.has_undone(trace.created_in) && !reported.contains(&*trace.path);
            if owner.has_undone(trace.release) && has_earlier_state && trace.persists(host) {
                open.push(trace);
            }
        }
        for trace in without_declared(open, list, host) {
            let words = trace.aspect.in_words();
            let leftover = Leftover {
                resource: trace.resource.clone(),
                subject: Some(shown_path(&trace.path, trace.is_secret)),
                reason: Some(words.to_owned()),
                removal: None,
                undone: true,
            };
            self.traces.insert((trace.path.clone(), words), leftover);
        }
    }

    /// Writes the results into the record, and returns the leftovers. `hold` says why the doomed ones are still there.
    pub(super) fn enter(
        mut self,
        record: &mut Record,
        owner: &Owner,
        hold: Option<&str>,
        kept: &HashMap<ItemKey, String>,
    ) -> Vec<Leftover> {
        for doomed in self.doomed {
            let Some(Some(leftover)) = self.dropped.get_mut(&doomed.key) else { continue };
            if let Some(reason) = kept.get(&doomed.key) {
                leftover.reason = Some(reason.clone());
            } else {
                leftover.reason = hold.map(str::to_owned);
                leftover.removal = None;
            }
        }
        for (key, item) in record.items.iter_mut().filter(|(key, _)| !self.obsolete.contains(key)) {
            let dropped = self.dropped.remove(key);
            // The present release has taken it over.
            if dropped.is_none() {
                item.snapshots.renumber(owner.release, |since| owner.has_undone(since));
                if owner.has_undone(item.since) {
                    item.since = owner.release;
                }
            }
            if !item.is_dropped {
                item.is_dropped_by_edit = dropped.is_some() && self.has_same_facts;
            }
            item.is_overwritten |= self.overwritten.contains(key);
            item.is_dropped = dropped.is_some();
            item.left = dropped.flatten();
        }
        for key in &self.obsolete {
            match record.items.get(key) {
                Some(item) if !owner.has_undone(item.since) => record.bury(key),
                _ => _ = record.items.remove(key),
            }
        }
        record.traces.retain(|trace| {
            trace.left = self.traces.remove(&(trace.path.clone(), trace.aspect.in_words()));
            trace.left.is_some() || !owner.has_undone(trace.release)
        });
        record.traces.drop_oldest();
        let of_items = record.items.values().filter_map(|item| item.left.clone());
        of_items.chain(record.traces.iter().filter_map(|trace| trace.left.clone())).collect()
    }
}

fn standing(
    key: &ItemKey,
    item: &Item,
    record: &Record,
    owner: &Owner,
    declared: &Declared,
    host: &mut Host,
) -> Standing {
    if let Some(property) = &item.property {
        return match record.items.get(&property.of) {
            None => Standing::Obsolete,
            Some(_) if !declared.has(&property.of) => Standing::Dormant,
            Some(whole) if whole.has_held_secret && !item.is_content() => Standing::Obsolete,
            Some(_) => Standing::Present,
        };
    }
    if let Some(one_off) = &item.one_off {
        return match owner.has_undone(item.since) {
            true if !one_off.is_moot(owner, declared) => Standing::Present,
            false if OneOff::is_recent(item.since, owner) => Standing::Dormant,
            _ => Standing::Obsolete,
        };
    }
    let is_own = item.is_created || !item.is_implied;
    if item.has_originals() || is_own && item.is_there(key, host) {
        Standing::Present
    } else {
        Standing::Obsolete
    }
}

/// Whether nobody has declared a path, so that it needs no line of its own.
///
/// That holds for the file of a line that stays, whose id is among `staying`. Only a rollback has to name a parent directory.
fn is_incidental(
    key: &ItemKey,
    item: &Item,
    leftover: &Leftover,
    staying: &HashSet<&str>,
    host: &Host,
) -> bool {
    let Some(path) = key.path().filter(|_| item.is_implied && item.tree.is_none()) else {
        return false;
    };
    let is_directory = host.files.entry(path).is_ok_and(|entry| entry.is_directory());
    if is_directory { !leftover.undone } else { staying.contains(&*item.resource) }
}

/// Names a file that was there before this owner, and that another owner manages.
///
/// The other one may be this owner under an earlier name or path. It would then keep a withdrawn file in silence.
fn found_file_of(other: &OwnerName, key: &ItemKey, item: &Item, host: &Host) -> Option<Leftover> {
    let entry = host.files.entry(key.path()?).ok()?;
    if item.is_created || entry.is_directory() {
        return None;
    }
    let reason = Some(format!("{other} manages it"));
    Some(Leftover { reason, ..Leftover::of(&item.resource, item.subject(key)) })
}

/// Lists the leftovers that the last runs of all owners have reported, and that are still there.
pub(crate) fn leftovers_on(host: &Host) -> Result<Vec<Leftover>> {
    let host = &mut inspector(host);
    let mut leftovers = Vec::new();
    for file in RecordFile::all(host, &[])? {
        let record = file.parse(host)?.record;
        for (key, item) in &record.items {
            if item.left.is_some() && item.is_there(key, host) {
                leftovers.extend(item.left.clone());
            }
        }
        let reported =
            record.traces.iter().filter(|trace| trace.left.is_some() && trace.persists(host));
        leftovers.extend(reported.filter_map(|trace| trace.left.clone()));
    }
    Ok(leftovers)
}
