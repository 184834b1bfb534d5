//! Decides for each leftover whether a prune can take it, and whether this run does.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use super::guards::{Guards, Trial};
use super::item::{Item, ItemKey};
use super::one_off::OneOff;
use super::order::Dropped;
use super::{Doomed, Leftover, Undo};
use crate::change::Step as _;
use crate::host::Host;
use crate::host::journal::Author;
use crate::original::{Original, tree};
use crate::problem::Result;
use crate::schema::service::Name;
use crate::source::{Owner, Resource};
use crate::types::Refresh;
use crate::types::path::PathStep;
use crate::types::service::UNIT;

/// Judges the dropped items in the order of their undo, on a host on which the earlier ones are undone.
pub(super) struct Judge<'j> {
    owner: &'j Owner,
    guards: Guards<'j>,
    /// Whether the facts are those of the last run.
    has_same_facts: bool,
    /// The created paths that nobody has changed.
    as_written: HashSet<&'j Path>,
    /// The items that a leftover needs which no prune can take, with the reasons.
    kept: HashMap<ItemKey, String>,
    /// The accounts and the mounts.
    holders: HashSet<&'j ItemKey>,
    /// The items that a leftover needs for more than its data.
    in_use: HashSet<ItemKey>,
    /// The same as `kept`, for the leftovers that only this run does not take.
    kept_for_now: HashMap<ItemKey, String>,
    /// The units of the services that stay.
    units_in_use: HashSet<Name>,
    /// The subscribers of the leftovers so far.
    refreshed: HashSet<&'j str>,
}

/// What a prune would do about a dropped item.
pub(super) enum Verdict {
    /// The record no longer needs it.
    Obsolete,
    /// A declared resource has taken its place. Its original waits until that one leaves too.
    Covered,
    /// The same for lines, if that resource sets all of their file.
    Overwritten,
    /// Strata has found it as it is, so nothing has depended on its change.
    Found,
    /// It is data that no undo deletes. It keeps nothing, so that its service can stop.
    Unremovable,
    Stays(String),
    Goes(Undo),
}

impl<'j> Judge<'j> {
    pub(super) fn new(
        present: &[(&'j ItemKey, &'j Item)],
        owner: &'j Owner,
        has_same_facts: bool,
        list: &'j [Resource<'j>],
        host: &mut Host,
    ) -> Result<Self> {
        let mut as_written = HashSet::new();
        for (key, item) in present.iter().filter(|(_, item)| item.is_created) {
            if let Some(path) = key.path()
                && let Ok(entry) = host.files.entry(path)
                && item.is_as_written(&entry, host).unwrap_or(false)
            {
                as_written.insert(path);
            }
        }
        // The record of an earlier Strata does not say what its services need.
        let unknown = present.iter().filter(|(_, item)| !item.has_originals());
        let units = unknown.filter_map(|(_, item)| item.service()).flat_map(|name| name.definers());
        let holders = present.iter().filter(|(_, item)| item.may_hold_data());
        Ok(Self {
            owner,
            guards: Guards::new(list, host)?,
            has_same_facts,
            as_written,
            kept: HashMap::new(),
            holders: holders.map(|(key, _)| *key).collect(),
            in_use: HashSet::new(),
            kept_for_now: HashMap::new(),
            units_in_use: units.collect(),
            refreshed: HashSet::new(),
        })
    }

    /// Assumes the undo of an item if it [goes](Verdict::Goes).
    pub(super) fn verdict(&self, key: &ItemKey, item: &Item, host: &mut Host) -> Verdict {
        if item.serves_forgotten {
            return Verdict::Stays("something that was forgotten needs it".to_owned());
        }
        let is_whole = self.owner.prunes && self.may_take(item);
        let start = item.first_undone(self.owner).filter(|_| !is_whole).unwrap_or(0);
        match key.path() {
            Some(path) if item.is_created && start == 0 => {
                self.verdict_of_created(key, path, item, host)
            }
            _ if item.is_in_its_paths() => Verdict::Obsolete,
            _ if item.has_originals() => self.verdict_of_originals(key, item, start, host),
            Some(_) if !item.snapshots.are_complete() => {
                Verdict::Stays("Strata did not create it".to_owned())
            }
            _ if !item.snapshots.are_complete() => {
                Verdict::Stays("the record does not say what was there before".to_owned())
            }
            _ if item.first_undone(self.owner).is_some() => Verdict::Obsolete,
            _ => Verdict::Found,
        }
    }

    fn verdict_of_created(
        &self,
        key: &ItemKey,
        path: &Path,
        item: &Item,
        host: &mut Host,
    ) -> Verdict {
        if !item.is_there(key, host) {
            return Verdict::Obsolete;
        }
        let is_tree = item.tree.is_some();
        if is_tree
            && item.first_undone(self.owner).is_none()
            && self.is_of_archive(path, item, host)
        {
            return Verdict::Covered;
        }
        let is_as_written = match &item.tree {
            Some(digest) => tree::has_digest(host, path, digest),
            None => self.as_written.contains(path),
        };
        let mut reason = item.reason_to_stay(path, is_as_written, host);
        // Without its unit file, systemd would not know how to stop the service.
        if let Some(unit) = Name::of_file(path).filter(|unit| self.units_in_use.contains(unit)) {
            reason.get_or_insert_with(|| format!("the service `{unit}` still runs or is enabled"));
        }
        if let Some(reason) = reason.or_else(|| self.reason_to_keep(key)) {
            return Verdict::Stays(reason);
        }
        PathStep::Remove { path: path.to_owned(), with_contents: is_tree }.assume(host);
        Verdict::Goes(Undo::Remove { path: path.to_owned(), is_tree })
    }

    /// The directory of an earlier version stays while its archive is declared, because a service may still run from it.
    fn is_of_archive(&self, path: &Path, item: &Item, host: &Host) -> bool {
        let is_directory = host.files.entry(path).is_ok_and(|entry| entry.is_directory());
        is_directory && self.guards.is_archive(&item.resource)
            || self.guards.may_have_extracted(path)
    }

    fn verdict_of_originals(
        &self,
        key: &ItemKey,
        item: &Item,
        start: usize,
        host: &mut Host,
    ) -> Verdict {
        let originals = item.snapshots.back_to(start);
        let is_overwritten = |original: &Original| match original {
            Original::Lines(lines) => self.guards.sets_content_of(&lines.path),
            _ => false,
        };
        let is_lasting = |original: &Original| matches!(original, Original::Lasting(_));
        let is_declared_again = item.one_off.is_some()
            && originals.iter().any(is_lasting)
            && self.guards.has_id(&item.resource);
        if is_declared_again {
            return Verdict::Obsolete;
        }
        if originals.iter().any(is_overwritten) {
            // The file of a restored release has never had the lines of a later one.
            let may_return = item.one_off.is_none() && item.first_undone(self.owner).is_none();
            return if may_return { Verdict::Overwritten } else { Verdict::Obsolete };
        }
        if key.path().is_some_and(|path| self.guards.may_have_extracted(path)) {
            return Verdict::Covered;
        }
        if matches!(&originals[..], [Original::Script(it)] if it.lacks_remove(&item.writing)) {
            return Verdict::Unremovable;
        }
        let service = item.service().map(|name| format!("{UNIT}{name}"));
        let is_refreshed = service.is_some_and(|name| self.refreshed.contains(&*name));
        let refresh = is_refreshed.then_some(Refresh { changed_at: None });

        // Files that stay need only the id of an account, and must not let its user log in.
        let keeps_id = |original: &Original| match original {
            Original::Account(account) => account.keeps_id(host),
            _ => false,
        };
        let is_harmless = self.guards.needing(key).is_none() && originals.iter().all(keeps_id);
        let reason = self.reason_to_keep(key).filter(|_| !is_harmless);
        let trial = match reason {
            Some(_) => self.guards.try_undo(item, &originals, refresh, &mut host.clone()),
            None => self.guards.try_undo(item, &originals, refresh, host),
        };
        match (trial, reason) {
            (Trial::Needless, _) if item.snapshots.are_complete() => Verdict::Obsolete,
            (Trial::Managed, _) if item.one_off.is_some() => Verdict::Obsolete,
            (Trial::Refused(_), _) if matches!(item.one_off, Some(OneOff::Addition)) => {
                Verdict::Obsolete
            }
            // The other lines of a block are nobody's.
            (Trial::Managed, _) if originals.iter().any(Original::has_several_lines) => {
                Verdict::Stays("a declared resource needs one of its lines".to_owned())
            }
            (Trial::Managed, _) => Verdict::Covered,
            (Trial::Needless | Trial::Refused(_), _) if !item.is_there(key, host) => {
                Verdict::Obsolete
            }
            (Trial::Needless, _) => {
                Verdict::Stays("the record does not say what was there before".to_owned())
            }
            (Trial::Refused(_), _) if item.is_secret => {
                Verdict::Stays("Strata cannot undo it".to_owned())
            }
            (Trial::Refused(reason), _) | (Trial::Possible, Some(reason)) => Verdict::Stays(reason),
            (Trial::Possible, None) => {
                Verdict::Goes(Undo::Restore { originals, refresh, snapshots: start })
            }
        }
    }

    fn reason_to_keep(&self, key: &ItemKey) -> Option<String> {
        let of_declared = self.guards.needing(key).map(|id| format!("{id} needs it"));
        of_declared.or_else(|| self.kept.get(key).cloned())
    }

    /// `prune = true` takes nothing down if a wrong fact may be all that has made a resource leave.
    fn may_take(&self, item: &Item) -> bool {
        let is_by_edit =
            if item.is_dropped { item.is_dropped_by_edit } else { self.has_same_facts };
        self.owner.decisions.prunes_all
            || is_by_edit
            || !item.snapshots.originals().any(Original::is_disruptive)
    }

    /// Keeps all that an item needs which no prune can take.
    ///
    /// A directory only holds data, and so does an account that stays as its owner. They need their parents, owners and
    /// mounts, but no service or job that merely came before them.
    pub(super) fn keep(&mut self, dropped: &Dropped<'_>, leftover: &Leftover, host: &Host) {
        let Dropped { key, needs, .. } = dropped;
        let directory =
            key.path().filter(|it| host.files.entry(it).is_ok_and(|it| it.is_directory()));
        let is_for_data = self.kept.contains_key(*key) && !self.in_use.contains(*key);
        let holds_data = directory.is_some() || is_for_data;
        for needed in needs {
            let is_parent =
                needed.path().zip(directory).is_some_and(|(top, it)| it.starts_with(top));
            if !holds_data {
                self.in_use.insert(needed.clone());
            } else if !is_parent && !self.holders.contains(needed) {
                continue;
            }
            self.kept.entry(needed.clone()).or_insert_with(|| leftover.reason_to_keep());
        }
        self.units_in_use.extend(dropped.item.service().map_or_default(|name| name.definers()));
    }

    /// Adds an item that a prune can take to those of this run. Returns the reason if it must wait, although the run is to take it.
    pub(super) fn doom(
        &mut self,
        Dropped { key, item, needs }: Dropped<'j>,
        undo: Undo,
        leftover: &Leftover,
        doomed: &mut Vec<Doomed>,
    ) -> Option<String> {
        self.refreshed.extend(item.subscribers.iter().map(String::as_str));
        let is_due = leftover.undone || self.owner.prunes && self.may_take(item);
        let reason = self.kept_for_now.get(key).filter(|_| is_due).cloned();
        if !is_due || reason.is_some() {
            for needed in needs {
                self.kept_for_now.entry(needed).or_insert_with(|| leftover.reason_to_keep());
            }
            return reason;
        }
        let author = Author { is_undo: true, ..item.author_in(self.owner.release) };
        doomed.push(Doomed {
            key: key.clone(),
            undo,
            leftover: leftover.clone(),
            author,
            needs,
            is_early: item.is_content(),
        });
        None
    }
}
