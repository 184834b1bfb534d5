//! Sorts the dropped items of a record into those that are gone, those that a prune takes, and those that stay.

use std::collections::{BTreeMap, HashSet};
use std::path::{Path, PathBuf};

use super::declared::{Declared, without_declared};
use super::file::RecordFile;
use super::inspect::shown_path;
use super::others::OtherOwners;
use super::record::{Item, ItemKey, Record};
use super::{Doomed, Leftover};
use crate::Mode;
use crate::change::Step as _;
use crate::host::journal::Author;
use crate::host::{Host, Pending};
use crate::problem::Result;
use crate::schema::service::Name;
use crate::source::{Owner, OwnerName, Resource};
use crate::types::path::PathStep;

#[derive(Default)]
pub(super) struct Survey {
    /// The leftovers that this run is to prune, with a directory after its contents.
    pub(super) doomed: Vec<Doomed>,
    /// Whether any dropped item is still on the host, even one that is not reported.
    pub(super) has_dropped_items: bool,
    /// The dropped items. Those that are `None` are not reported.
    dropped: BTreeMap<ItemKey, Option<Leftover>>,
    /// The dropped items that the record no longer needs.
    obsolete: HashSet<ItemKey>,
    /// The traces of undone releases that still show, by their paths and aspects.
    traces: BTreeMap<(PathBuf, &'static str), Leftover>,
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
        let mut survey = Self::default();
        let mut present = Vec::new();
        for (key, item) in record.items.iter().filter(|(key, _)| !declared.has(key)) {
            if (item.is_created || !item.is_implied) && item.is_there(key, host) {
                present.push((key, item));
            } else {
                survey.obsolete.insert(key.clone());
            }
        }
        survey.add_traces(record, owner, list, &present, host);
        if present.is_empty() {
            return Ok(survey);
        }
        survey.has_dropped_items = true;

        let others = OtherOwners::of(host)?;
        let services = present.iter().filter_map(|(_, item)| item.service());
        let units_in_use: Vec<_> = services.flat_map(|name| name.definers()).collect();
        // Paths sort before their contents, so this order empties each directory before its turn.
        for (key, item) in present.into_iter().rev() {
            let leftover = match others.needing(key) {
                Some(other) => found_file_of(other, key, item, host),
                None => survey.judge(key, item, owner, &units_in_use, host),
            };
            survey.dropped.insert(key.clone(), leftover);
        }
        Ok(survey)
    }

    /// Decides about one dropped item, and assumes its removal if a prune can take it.
    fn judge(
        &mut self,
        key: &ItemKey,
        item: &Item,
        owner: &Owner,
        units_in_use: &[Name],
        host: &mut Host,
    ) -> Option<Leftover> {
        let mut reason = item.reason_to_stay(key, host);
        // Without its unit file, systemd would not know how to stop the service.
        if let Some(unit) = key.path().and_then(Name::of_file)
            && units_in_use.contains(&unit)
        {
            reason.get_or_insert_with(|| format!("the service `{unit}` still runs or is enabled"));
        }
        let is_directory =
            key.path().is_some_and(|path| host.files.entry(path).is_ok_and(|it| it.is_directory()));
        let leftover = Leftover {
            resource: item.resource.clone(),
            subject: item.subject(key),
            removal: item.declaration(key, &owner.name, host),
            undone: owner.has_undone(item.since),
            reason,
        };
        if let Some(path) = key.path().filter(|_| leftover.reason.is_none()) {
            if (owner.prunes || leftover.undone) && self.is_emptied(path, is_directory, host) {
                let author = Author {
                    resource: item.resource.clone(),
                    release: owner.release,
                    subscribers: item.subscribers.clone(),
                    is_secret: item.is_secret,
                };
                self.doomed.push(Doomed {
                    path: path.to_owned(),
                    leftover: leftover.clone(),
                    author,
                });
            }
            PathStep::Remove { path: path.to_owned(), with_contents: false }.assume(host);
        }
        // Nobody has declared a parent directory, so only a rollback has to name it.
        let is_parent = item.is_implied && is_directory && !leftover.undone;
        (!is_parent).then_some(leftover)
    }

    /// Whether this run removes all that a prune would remove from a directory. A rollback may take less.
    fn is_emptied(&self, path: &Path, is_directory: bool, host: &Host) -> bool {
        let is_doomed = |inner: &Path| self.doomed.iter().rev().any(|doomed| doomed.path == inner);
        let is_dropped = |inner: &&Path| self.dropped.contains_key(&ItemKey::Path(inner.into()));
        !is_directory || host.files.planned_in(path).filter(is_dropped).all(is_doomed)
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
        let reported: HashSet<_> = undone_items.filter_map(|(key, _)| key.path()).collect();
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
    ) -> Vec<Leftover> {
        for doomed in self.doomed {
            if let Some(Some(leftover)) = self.dropped.get_mut(&ItemKey::Path(doomed.path)) {
                leftover.reason = hold.map(str::to_owned);
                leftover.removal = None;
            }
        }
        record.items.retain(|key, _| !self.obsolete.contains(key));
        for (key, item) in &mut record.items {
            let dropped = self.dropped.remove(key);
            // The present release has taken it over.
            if dropped.is_none() && owner.has_undone(item.since) {
                item.since = owner.release;
            }
            item.is_dropped = dropped.is_some();
            item.left = dropped.flatten();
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
