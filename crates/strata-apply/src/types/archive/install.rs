//! Fetches and extracts an archive, in an order that survives a kill at any moment.

use std::fs::File;
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use super::merge::Merge;
use super::obsolete;
use super::record::{Kind, Record};
use super::stage::{self, Owner, Stage};
use super::{Archive, marker};
use crate::change::Step;
use crate::host::disk::{self, Temporary};
use crate::host::journal::{Filling, Note, PathAction, Stamp};
use crate::host::{Attributes, Entry, FileKind, Host, Metadata};
use crate::original::{Original, PathOriginal, tree};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::path::Content;
use crate::types::Desired as _;
use crate::types::download::Receipt;
use crate::types::path::{self, PathStep};

pub(super) struct Install {
    pub(super) archive: Archive,
    pub(super) entry: Entry,
    /// A file that makes fetching unnecessary, and its SHA-256.
    pub(super) reused: Option<(PathBuf, String)>,
    pub(super) attributes: Attributes,
    pub(super) destination: Option<Destination>,
}

/// The resolved `extract_parent`.
pub(super) struct Destination {
    path: PathBuf,
    /// The path to put the stage next to, on the same file system.
    stage: PathBuf,
    creation: Vec<PathStep>,
    owner: Owner,
    /// The last extraction into this directory.
    pub(super) previous: Option<Record>,
}

/// The results of the work that needs only temporary names.
struct Prepared {
    /// The new archive, if it is to stay.
    new: Option<Temporary>,
    sha256: String,
    merge: Option<Merge>,
}

impl Destination {
    pub(super) fn check(
        host: &Host,
        path: &Path,
        owner: Owner,
        record: Option<Record>,
    ) -> Result<Self> {
        owner.require_allowed()?;
        let missing = path::missing_directories(host, path)?;
        let target = host.files.target(path)?;
        target.require_direct()?;
        let path = target.path;
        let stage = if let Some((highest, _)) = missing.first() {
            highest.clone()
        } else {
            host.files.require_writable(&path)?;
            path.join(stage::NAME)
        };
        let creation = missing.into_iter().map(|(path, new)| PathStep::CreateDirectory(path, new));
        // The files in another directory are a release of their own, and stay.
        let previous = record.filter(|record| record.parent == path);
        Ok(Self { path, stage, creation: creation.collect(), owner, previous })
    }
}

impl Step for Install {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let prepared = self.prepare(host).map_err(Problem::harmless)?;
        let archive = &self.archive;
        let version = archive.source.version().with_content(prepared.sha256.clone());
        let mut tops = Vec::new();
        // Without a record, the next run could not tell which files the resource still declares.
        if let Some(merge) = prepared.merge.as_ref().filter(|_| archive.keeps_record) {
            tops = merge.tops();
            self.note_replaced_files(host, merge).map_err(Problem::harmless)?;
        }
        tops.push(self.entry.path.clone());
        let put_in_place =
            |host: &mut Host| tree::writing(host, &tops, |host| self.put_in_place(host, prepared));
        Receipt::around(host, archive.evidence(), &archive.paths(), version, put_in_place)
    }

    fn assume(&self, host: &mut Host) {
        let path = &self.entry.path;
        if self.archive.cleanup {
            host.files.assume(path, None, Content::default());
        } else if self.reused.is_none() {
            let content = self.archive.source.content();
            if content.is_none() {
                host.pending.may_change(path.clone());
            }
            let metadata = Metadata { kind: FileKind::File, attributes: self.attributes };
            host.files.assume(path, Some(metadata), content.unwrap_or_default());
        }
        if let Some(destination) = &self.destination {
            for step in &destination.creation {
                step.assume(host);
            }
            host.files.assume(&marker(path), None, Content::default());
            host.pending.may_change_inside(destination.path.clone());
            host.pending.may_change_anything();
        }
    }
}

impl Install {
    fn prepare(&self, host: &Host) -> Result<Prepared> {
        if let Some((path, sha256)) = &self.reused {
            let file = disk::open(&host.files, path, OFlags::RDONLY).or_cannot("read", path)?;
            let merge = self.unpack(host, &file)?;
            return Ok(Prepared { new: None, sha256: sha256.clone(), merge });
        }
        let path = &self.entry.path;
        let (new, file) = Temporary::file(&host.files, path).or_cannot("write", path)?;
        let sha256 = self.archive.source.fetch(host, &file, path)?;
        // Before the file gets an owner who could change it.
        let merge = self.unpack(host, &file)?;
        if self.archive.cleanup {
            return Ok(Prepared { new: None, sha256, merge });
        }
        path::label(host, &file, path, "file")?;
        disk::set_attributes(&file, self.attributes)
            .and_then(|()| file.sync_all())
            .or_cannot("write", path)?;
        Ok(Prepared { new: Some(new), sha256, merge })
    }

    /// Keeps the originals of the files that it overwrites in the directories of others.
    fn note_replaced_files(&self, host: &Host, merge: &Merge) -> Result<()> {
        let Some(journal) = &host.journal else { return Ok(()) };
        let previous = self.destination.as_ref().and_then(|it| it.previous.as_ref());
        let was = |path: &Path, kind| {
            previous.is_some_and(|record| record.entries.contains(&(path.to_owned(), kind)))
        };
        let is_shared =
            |path: &Path| !path.parent().is_some_and(|parent| was(parent, Kind::OwnDirectory));

        let mut actions = Vec::new();
        for (path, kind) in &merge.obsolete {
            if *kind == Kind::File && is_shared(path) {
                actions.push((&**path, PathAction::Remove));
            }
        }
        for (path, staged) in merge.staged_files().filter(|(path, _)| is_shared(path)) {
            let Some(old) = host.files.entry(path)?.attributes() else { continue };
            let staged = host.files.entry(&staged)?;
            let found = Filling::of_entry(host, &staged)?.zip(staged.attributes());
            let Some((filling, attributes)) = found else { continue };
            let new = Stamp { filling, attributes };
            actions.push((path, PathAction::Replace { old, new, edited: None }));
        }
        for (path, action) in actions {
            let is_sequel = was(path, Kind::File);
            let keep = if is_sequel { PathOriginal::without_content } else { PathOriginal::keep };
            if let Some(original) = keep(host, path, &action).map(Original::Path) {
                journal.add(Note::Beside { author: journal.author(), original, is_sequel });
            }
        }
        Ok(())
    }

    fn put_in_place(&self, host: &mut Host, prepared: Prepared) -> Result<()> {
        let Prepared { new, sha256, merge } = prepared;
        let Some((merge, destination)) = merge.zip(self.destination.as_ref()) else {
            return self.settle(host, new);
        };
        let marker = marker(&self.entry.path);
        let written = Temporary::file(&host.files, &marker).and_then(|(new, _)| new.commit());
        written.or_cannot("create", &marker).map_err(Problem::harmless)?;

        // After a kill, any of the new and the obsolete entries may be on the host. The next run
        // has to know them all, because it may bring yet another version.
        let mut record = Record {
            parent: destination.path.clone(),
            version: None,
            owner: merge.previous_owner,
            entries: &merge.entries | &merge.obsolete,
        };
        self.save(host, &record).map_err(Problem::harmless)?;
        for (path, _) in &merge.entries {
            host.manage(path.clone(), false);
        }
        destination.creation.iter().try_for_each(|step| step.perform(host))?;
        let removals = obsolete::describe(&merge.obsolete);
        record.entries = merge.perform(&host.files)?;
        host.notes.extend(removals);
        self.settle(host, new)?;
        record.owner = destination.owner;
        record.version = Some(self.archive.source.version().with_content(sha256));
        self.save(host, &record)?;

        disk::remove(&host.files, &marker, false).or_cannot("remove", &marker)?;
        match &self.archive.creates {
            Some(creates) if !host.files.target(creates)?.exists() => {
                Err(Problem::new(format!("the archive did not create `{}`", creates.display()))
                    .help("set `creates` to `extract_parent` followed by a name in the archive"))
            }
            _ => Ok(()),
        }
    }

    fn unpack(&self, host: &Host, file: &File) -> Result<Option<Merge>> {
        let Some(Destination { path, stage, owner, previous, .. }) = &self.destination else {
            return Ok(None);
        };
        let mut stage = Stage::beside(&host.files, stage, *owner).or_cannot("write to", path)?;
        self.archive.format.unpack(file, &mut stage).map_err(|error| {
            let help = match error.raw_os_error() {
                Some(_) => "check the file system of `extract_parent` and its free space",
                None => "check that this is the right file, or repack it",
            };
            Problem::certain(format!("cannot extract the archive: {error}")).help(help)
        })?;
        stage.sync().or_cannot("write to", path)?;
        let creates = self.archive.creates.as_deref();
        Merge::check(host, stage, path, creates, previous.as_ref()).map(Some)
    }

    fn save(&self, host: &Host, record: &Record) -> Result<()> {
        if self.archive.keeps_record { record.save(host, &self.archive.paths()) } else { Ok(()) }
    }

    /// Gives the new archive its name, or cleans up an old one.
    fn settle(&self, host: &Host, new: Option<Temporary>) -> Result<()> {
        let path = &self.entry.path;
        if self.archive.cleanup && self.entry.exists() {
            return disk::remove(&host.files, path, false).or_cannot("remove", path);
        }
        new.map_or(Ok(()), Temporary::commit).or_cannot("replace", path)
    }
}
