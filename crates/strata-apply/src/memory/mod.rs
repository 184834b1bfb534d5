//! What a host remembers of an [`Owner`]'s resources, and the *leftovers* that follow from that.
//!
//! The *record* has an *item* for each path and each other thing that the owner has managed. An item that no
//! resource declares any more is *dropped*. It is a leftover while it is on the host, unless another owner manages it.
//!
//! Suppose that release 2 adds `/etc/app/b.conf`, and release 3 is a rollback to release 1:
//!
//! 1. Release 2 notes the file in the [journal](crate::host::journal) and creates it. At its end, it saves the item.
//! 2. Release 3 finds that item dropped, and from an undone release. So it [prunes](crate::run) the file.
//! 3. If somebody has edited the file, its digest differs. It then stays, and each run reports it.

mod declared;
mod deployed;
mod file;
mod forget;
mod identity;
mod inspect;
mod leftover;
mod others;
mod record;
mod reshape;
mod survey;
mod trace;

use std::path::PathBuf;
use std::rc::Rc;

use crate::host::Host;
use crate::host::journal::{Author, Journal};
use crate::problem::Result;
use crate::source::{EarlierDecisions, Owner, Resource};
use crate::types::Desired;
use declared::{Declared, Resolver};
use file::RecordFile;
use forget::Forgetting;
pub(crate) use identity::Handover;
pub use leftover::Leftover;
pub(crate) use others::OtherOwners;
use record::{ItemKey, Record};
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
}

/// A leftover that a run is to remove.
pub(crate) struct Doomed {
    pub(crate) path: PathBuf,
    pub(crate) leftover: Leftover,
    pub(crate) author: Author,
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

    /// Lists the leftovers that this run is to prune, as the host is now. A directory comes after its contents.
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
        record.other_labels = identity::labels_without_items(self.list);
        record.release = record.release.max(self.owner.release);
        let survey = self.survey(&record, &declared, host)?;
        let is_settled = is_whole && !survey.has_dropped_items;
        let leftovers = survey.enter(&mut record, self.owner, hold);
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
        if std::mem::take(&mut self.has_import) { deployed::remove(host) } else { Ok(()) }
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
            record.adopt(ItemKey::Path(resolver.resolve(whole.path, host)), &author, false);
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
                item.files = Some(created_files.clone());
            } else {
                record.items.remove(&key);
            }
        }
    }
    Ok(())
}
