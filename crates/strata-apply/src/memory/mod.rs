//! What a host remembers of an [`Owner`]'s resources, and the *leftovers* that follow from that.
//!
//! The *record* has an *item* for each path and each other thing that the owner has managed. An item that no
//! resource declares any more is *dropped*. It is a leftover while it is on the host, unless another owner manages it.
//!
//! Suppose that release 2 adds `/etc/app/b.conf` and changes a line of `/etc/app/app.conf`, and release 3 is a rollback:
//!
//! 1. Release 2 notes each change in the [journal](crate::host::journal) before it makes it, with its
//!    [original](crate::original). At its end, it saves the items.
//! 2. Release 3 finds both items dropped, and from an undone release. The `survey` puts them in `order`, and tries
//!    their undo against the `guards`. The run then [prunes](crate::run): it gives back the line, and removes the file.
//! 3. If somebody has edited the file, its digest differs. It then stays, and each run reports it.

mod declared;
mod deployed;
mod file;
mod forget;
mod guards;
mod identity;
mod inspect;
mod item;
mod judge;
mod leftover;
mod logins;
mod one_off;
mod order;
mod others;
mod property;
mod record;
mod replay;
mod reshape;
mod snapshot;
mod survey;
mod trace;

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;

use crate::host::Host;
use crate::host::journal::{Author, Journal};
use crate::original::{Original, store};
use crate::problem::Result;
use crate::source::{EarlierDecisions, Owner, Resource};
use crate::types::{Desired, Refresh};
use declared::{Declared, Resolver};
use file::RecordFile;
use forget::Forgetting;
pub(crate) use identity::Handover;
pub(crate) use item::ItemKey;
pub use leftover::Leftover;
pub(crate) use others::OtherOwners;
pub(crate) use property::CONTENT;
use record::Record;
pub(crate) use survey::leftovers_on;
use survey::{Survey, inspector};

/// The record of one owner during a run.
pub(crate) struct Memory<'a> {
    pub(crate) owner: &'a Owner,
    list: &'a [Resource<'a>],
    file: RecordFile,
    fingerprint: u64,
    /// `None` while the file is settled for these resources, and so need not be parsed.
    record: Option<Record>,
    /// Whether the file must get the record before the run's first change.
    is_changed: bool,
    /// The new text of the file, if that is outdated.
    unsaved: Option<Vec<u8>>,
    /// Whether the record has taken over `deployed.json`, which goes once the record is saved.
    has_import: bool,
    /// The files of the projects that this one has replaced. They too go once the record is saved.
    taken_over: Vec<RecordFile>,
    /// The doomed leftovers that the prune has left after all, with the reasons.
    pub(crate) kept: HashMap<ItemKey, String>,
    /// The files of the store that the finished record needs.
    stored: Option<HashSet<String>>,
}

/// A leftover that a run is to undo.
pub(crate) struct Doomed {
    pub(crate) key: ItemKey,
    pub(crate) undo: Undo,
    pub(crate) leftover: Leftover,
    pub(crate) author: Author,
    /// The leftovers that must stay if this one does.
    pub(crate) needs: Vec<ItemKey>,
    /// Whether it must be undone before the first resource.
    pub(crate) is_early: bool,
}

pub(crate) enum Undo {
    /// Strata has created the path.
    Remove { path: PathBuf, is_tree: bool },
    Restore {
        originals: Vec<Original>,
        /// Set for a service that goes on running, if the undo changes what it subscribed to.
        refresh: Option<Refresh>,
        /// How many snapshots stay.
        snapshots: usize,
    },
}

/// A resource that has reached its state.
pub(crate) struct Reached<'r> {
    pub(crate) resource: &'r Resource<'r>,
    pub(crate) author: Author,
}

impl<'a> Memory<'a> {
    /// Reads the record, and writes nothing.
    pub(crate) fn open(owner: &'a Owner, list: &'a [Resource<'a>], host: &Host) -> Result<Self> {
        let mut memory = Self {
            owner,
            list,
            file: RecordFile::of(&owner.name, host)?,
            fingerprint: declared::fingerprint(list, owner),
            record: None,
            is_changed: false,
            unsaved: None,
            has_import: false,
            taken_over: Vec::new(),
            kept: HashMap::new(),
            stored: None,
        };
        if !memory.file.is_settled(memory.fingerprint) {
            let mut parsed = memory.file.parse(host)?;
            memory.has_import =
                !memory.file.exists() && deployed::import(&mut parsed.record, owner, list, host)?;
            memory.is_changed = parsed.has_notes || !memory.file.exists();
            memory.record = Some(parsed.record);
        }
        Ok(memory)
    }

    /// Lets an application note its changes. It first saves the decisions, so that a kill loses none.
    pub(crate) fn start_journal(&mut self, host: &mut Host) {
        if host.is_plan() || host.journal.is_some() {
            return;
        }
        if let Some(record) = self.record.as_ref().filter(|_| self.is_changed) {
            self.unsaved = Some(RecordFile::text(&self.owner.name, record, None));
        }
        // Saving at the end reports a file that cannot be written.
        let file = self.save(host).and_then(|()| self.file.open_for_notes(host)).ok();
        host.journal = Some(Rc::new(Journal::new(file)));
    }

    /// Lists the decisions of the releases that this host has not applied.
    fn missed_decisions(&self) -> impl Iterator<Item = &'a EarlierDecisions> + use<'a> {
        let applied = self.file.release();
        self.owner.earlier_decisions.iter().filter(move |earlier| Some(earlier.release) > applied)
    }

    /// Drops the leftovers that match a pattern from the record, and returns them.
    pub(crate) fn forget(&mut self, pattern: &str, host: &Host) -> Result<Vec<Leftover>> {
        let declared = &Declared::new(self.list, host)?;
        self.apply(&Forgetting { pattern, declared, earlier_release: None }, host)
    }

    /// Forgets what the host would have forgotten in the releases that it has missed.
    pub(crate) fn forget_as_missed(&mut self, host: &Host) -> Result<Vec<Leftover>> {
        let mut forgotten = Vec::new();
        for missed in self.missed_decisions() {
            let declared = &match &missed.still_declared {
                Some(declared) => Declared::by_earlier_release(declared, host),
                None => Declared::new(self.list, host)?,
            };
            for pattern in &missed.decisions.forget {
                let earlier_release = Some(missed.release);
                forgotten
                    .extend(self.apply(&Forgetting { pattern, declared, earlier_release }, host)?);
            }
        }
        Ok(forgotten)
    }

    fn apply(&mut self, forgetting: &Forgetting<'_>, host: &Host) -> Result<Vec<Leftover>> {
        if self.record.is_none() {
            return Ok(Vec::new());
        }
        let mut record = self.take_record(&Declared::new(self.list, host)?, host)?;
        let forgotten = forgetting.apply_to(&mut record, self.owner, host);
        self.record = Some(record);
        self.is_changed |= !forgotten.is_empty();
        Ok(forgotten)
    }

    /// Lists the leftovers that this run is to prune, as the host is now. Each comes before all that it needs.
    pub(crate) fn doomed(&mut self, host: &Host) -> Result<Vec<Doomed>> {
        if self.record.is_none() || !self.owner.prunes && self.owner.undone.is_empty() {
            return Ok(Vec::new());
        }
        let declared = Declared::new(self.list, host)?;
        let record = self.take_record(&declared, host)?;
        let doomed = self.survey(&record, &declared, host).map(|survey| survey.doomed);
        self.record = Some(record);
        doomed
    }

    /// Brings the record up to date, and returns the leftovers. `is_whole` says whether all resources are `reached`.
    ///
    /// `hold` says why the run has pruned nothing.
    pub(crate) fn finish(
        &mut self,
        host: &Host,
        reached: impl Iterator<Item = Reached<'a>>,
        is_whole: bool,
        hold: Option<&str>,
    ) -> Result<Vec<Leftover>> {
        let has_notes = host.journal.as_ref().is_some_and(|journal| journal.has_notes());
        if self.record.is_none() && !has_notes {
            return Ok(Vec::new());
        }
        let declared = Declared::new(self.list, host)?;
        let mut record = self.take_record(&declared, host)?;
        adopt_all(&mut record, reached, host)?;
        note_needs(&mut record, self.list, host);
        record.other_labels = identity::labels_without_items(self.list);
        record.release = record.release.max(self.owner.release);
        let survey = self.survey(&record, &declared, host)?;
        let is_settled = is_whole && !survey.has_dropped_items;
        let leftovers = survey.enter(&mut record, self.owner, hold, &self.kept);
        record.facts.clone_from(&self.owner.facts);
        if !host.is_plan() {
            record.note_packages(&mut inspector(host));
        }
        self.stored = Some(record.stored_names());
        let settled = (is_settled && leftovers.is_empty()).then_some(self.fingerprint);
        let text = RecordFile::text(&self.owner.name, &record, settled);
        self.unsaved = (has_notes || !self.file.has(&text)).then_some(text);
        Ok(leftovers)
    }

    /// Whether the finished record differs from its file.
    pub(crate) const fn is_unsaved(&self) -> bool {
        self.unsaved.is_some()
    }

    pub(crate) fn save(&mut self, host: &Host) -> Result<()> {
        let Some(text) = self.unsaved.take() else { return Ok(()) };
        self.file.replace(host, text)?;
        for file in self.taken_over.drain(..) {
            file.remove(host)?;
        }
        self.clear_store(host)?;
        if std::mem::take(&mut self.has_import) { deployed::remove(host) } else { Ok(()) }
    }

    /// Removes the stored originals that no owner needs any more. They may be secrets.
    fn clear_store(&self, host: &Host) -> Result<()> {
        let Some(own) = &self.stored else { return Ok(()) };
        let mut unused = &store::list(host) - own;
        if unused.is_empty() {
            return Ok(());
        }
        // A damaged record may need any of them, and its own runs report it.
        let Ok(files) = RecordFile::all(host, std::slice::from_ref(&self.owner.name)) else {
            return Ok(());
        };
        for file in files {
            let Ok(parsed) = file.parse(host) else { return Ok(()) };
            unused = &unused - &parsed.record.stored_names();
        }
        unused.iter().try_for_each(|name| store::remove(host, name))
    }

    /// Whether a resource has a whole path that the record lacks.
    pub(crate) fn is_new(&self, resource: &Resource<'_>, host: &Host) -> bool {
        let Some(record) = &self.record else { return false };
        let whole = resource.desired().and_then(Desired::whole_path);
        let entry = whole.and_then(|whole| host.files.entry(whole.path).ok());
        entry.is_some_and(|entry| !record.items.contains_key(&ItemKey::Path(entry.path)))
    }

    /// Returns the record with the changes of this run so far.
    fn take_record(&mut self, declared: &Declared, host: &Host) -> Result<Record> {
        let mut record = match self.record.take() {
            Some(record) => record,
            None => self.file.parse(host)?.record,
        };
        if let Some(journal) = &host.journal {
            record.replay(journal.take_notes());
        }
        declared.follow_moves(&mut record, host);
        Ok(record)
    }

    fn survey(&self, record: &Record, declared: &Declared, host: &Host) -> Result<Survey> {
        Survey::new(record, self.owner, self.list, declared, &mut inspector(host))
    }
}

/// Adds the items of resources that were as desired already, and gives all items their present ids.
fn adopt_all<'r>(
    record: &mut Record,
    reached: impl Iterator<Item = Reached<'r>>,
    host: &Host,
) -> Result<()> {
    let mut resolver = Resolver::default();
    let mut inspector = inspector(host);
    for Reached { resource, author } in reached {
        let mut created_files = Vec::new();
        if let Some(whole) = resource.desired().and_then(Desired::whole_path) {
            let key = ItemKey::Path(resolver.resolve(whole.path, host));
            record.adopt(key, &author, false).reach(&author);
        } else {
            // These keep other owners from removing a file that it edits or needs.
            for path in resource.paths_on(&mut inspector)? {
                if let Ok(entry) = host.files.target(&path)
                    && entry.exists()
                    && record.adopt(ItemKey::Path(entry.path.clone()), &author, true).is_created
                    && !created_files.contains(&entry.path)
                {
                    created_files.push(entry.path);
                }
            }
        }
        for thing in &resource.things {
            let key = ItemKey::Thing(thing.key.clone());
            if thing.is_present {
                let item = record.adopt(key, &author, false);
                item.removal.clone_from(&thing.removal);
                item.reach(&author);
                item.files = Some(created_files.clone());
            } else {
                record.bury(&key);
            }
        }
    }
    Ok(())
}

/// Gives each declared item the items that its resource depends on. A command has none, and passes on its own needs.
fn note_needs(record: &mut Record, list: &[Resource<'_>], host: &Host) {
    let mut resolver = Resolver::default();
    let mut provided: Vec<Vec<ItemKey>> = Vec::with_capacity(list.len());
    for resource in list {
        let earlier = resource.dependencies().filter_map(|at| provided.get(at));
        let mut needs: Vec<_> = earlier.flatten().cloned().collect();
        needs.sort_unstable();
        needs.dedup();

        let mut keys: Vec<_> =
            resource.things.iter().map(|it| ItemKey::Thing(it.key.clone())).collect();
        if let Some(desired) = resource.desired() {
            let whole = desired.whole_path().map(|whole| whole.path.to_owned());
            let files = if desired.replaces_files() { desired.paths() } else { Vec::new() };
            keys.extend(
                whole.iter().chain(&files).map(|it| ItemKey::Path(resolver.resolve(it, host))),
            );
        }
        keys.retain(|key| record.items.contains_key(key));
        let files = keys.iter().filter_map(|key| record.items[key].files.as_ref()).flatten();
        let mut trees: Vec<_> = files.cloned().map(ItemKey::Path).collect();
        trees.retain(|key| record.items.get(key).is_some_and(|item| item.tree.is_some()));
        keys.extend(trees);
        for key in &keys {
            // The `directory` of a checkout keeps its own needs.
            if let Some(item) = record.items.get_mut(key).filter(|_| !needs.contains(key)) {
                item.needs.clone_from(&needs);
            }
        }
        provided.push(if keys.is_empty() { needs } else { keys });
    }
}
