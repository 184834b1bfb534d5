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
mod inspect;
mod leftover;
mod record;
mod reshape;
mod survey;
mod trace;

use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::host::Host;
use crate::host::journal::{Author, Journal};
use crate::problem::Result;
use crate::run::selects;
use crate::source::{Owner, Resource};
use crate::types::Desired;
use declared::{Declared, Resolver};
use file::RecordFile;
pub use leftover::Leftover;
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
    /// The new text of the file, if that is outdated.
    unsaved: Option<Vec<u8>>,
    /// Whether the record has taken over `deployed.json`, which goes once the record is saved.
    has_import: bool,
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
    /// Reads the record. When applying, it also starts the host's journal.
    pub(crate) fn open(
        owner: &'a Owner,
        list: &'a [Resource<'a>],
        host: &mut Host,
    ) -> Result<Self> {
        let file = RecordFile::of(&owner.name, host)?;
        let fingerprint = declared::fingerprint(list, owner);
        let mut memory =
            Self { owner, list, file, fingerprint, record: None, unsaved: None, has_import: false };
        let mut is_ready = Ok(());
        if !memory.file.is_settled(fingerprint) {
            let mut parsed = memory.file.parse(host)?;
            memory.has_import =
                !memory.file.exists() && deployed::import(&mut parsed.record, owner, list, host)?;
            if !host.is_plan() && (parsed.has_notes || !memory.file.exists()) {
                memory.unsaved = Some(RecordFile::text(&owner.name, &parsed.record, None));
                is_ready = memory.save(host);
            }
            memory.record = Some(parsed.record);
        }
        if !host.is_plan() {
            // Saving at the end reports a file that cannot be written.
            let file = is_ready.and_then(|()| memory.file.open_for_notes(host)).ok();
            host.journal = Some(Rc::new(Journal::new(file)));
        }
        Ok(memory)
    }

    /// Drops the leftovers that match a pattern from the record, and returns them.
    pub(crate) fn forget(&mut self, pattern: &str, host: &Host) -> Vec<Leftover> {
        let Some(record) = &mut self.record else { return Vec::new() };
        let declared = Declared::new(self.list, host);
        let mut forgotten = Vec::new();
        // Who lets go of a directory means its contents too.
        let selects_path = |path: &str| {
            let mut above = Path::new(path).ancestors().filter_map(Path::to_str);
            above.any(|own| selects(pattern.trim_end_matches('/'), own))
        };
        let mut forgets = |resource: &str, subject: Option<String>, is_shown: bool| {
            let matches =
                selects(pattern, resource) || subject.as_deref().is_some_and(selects_path);
            if matches && is_shown {
                forgotten.push(Leftover {
                    resource: resource.to_owned(),
                    subject,
                    ..Leftover::default()
                });
            }
            matches
        };
        record.items.retain(|key, item| {
            let is_shown = item.is_created || !item.is_implied;
            declared.has(key) || !forgets(&item.resource, item.subject(key), is_shown)
        });
        record.traces.retain(|trace| {
            let subject = inspect::shown_path(&trace.path, trace.is_secret);
            !self.owner.has_undone(trace.release) || !forgets(&trace.resource, Some(subject), true)
        });
        forgotten.dedup();
        forgotten
    }

    /// Lists the leftovers that this run is to prune, as the host is now. A directory comes after its contents.
    pub(crate) fn doomed(&mut self, host: &Host) -> Result<Vec<Doomed>> {
        if self.record.is_none() || !self.owner.prunes && self.owner.undone.is_empty() {
            return Ok(Vec::new());
        }
        let record = self.take_record(host)?;
        let doomed = self.survey(&record, host).map(|survey| survey.doomed);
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
        let mut record = self.take_record(host)?;
        adopt_all(&mut record, reached, host);
        let survey = self.survey(&record, host)?;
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
        if std::mem::take(&mut self.has_import) { deployed::remove(host) } else { Ok(()) }
    }

    /// Returns the record with the changes of this run so far.
    fn take_record(&mut self, host: &Host) -> Result<Record> {
        let mut record = match self.record.take() {
            Some(record) => record,
            None => self.file.parse(host)?.record,
        };
        if let Some(journal) = &host.journal {
            record.replay(journal.take_notes());
        }
        Ok(record)
    }

    fn survey(&self, record: &Record, host: &Host) -> Result<Survey> {
        Survey::new(record, self.owner, self.list, &self.file, &mut inspector(host))
    }
}

/// Adds the items of resources that were as desired already, and gives all items their present ids.
fn adopt_all<'r>(record: &mut Record, reached: impl Iterator<Item = Reached<'r>>, host: &Host) {
    let mut resolver = Resolver::default();
    for Reached { resource, author } in reached {
        if let Some(whole) = resource.desired().and_then(Desired::whole_path) {
            record.adopt(ItemKey::Path(resolver.resolve(whole.path, host)), &author, false);
        } else {
            // These keep other owners from pruning a file that it edits or needs.
            for entry in resource.paths().iter().filter_map(|path| host.files.target(path).ok()) {
                if entry.exists() {
                    record.adopt(ItemKey::Path(entry.path), &author, true);
                }
            }
        }
        for thing in &resource.things {
            let key = ItemKey::Thing(thing.key.clone());
            if thing.is_present {
                record.adopt(key, &author, false).removal.clone_from(&thing.removal);
            } else {
                record.items.remove(&key);
            }
        }
    }
}
