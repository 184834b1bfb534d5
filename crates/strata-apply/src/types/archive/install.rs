//! Fetches and extracts an archive, in an order that survives a kill at any moment.

use std::fs::File;
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use super::merge::Merge;
use super::stage::{self, Stage};
use super::{Archive, marker};
use crate::change::Step;
use crate::host::disk::{self, Temporary};
use crate::host::{Attributes, Entry, FileKind, Host, Metadata};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::path::Content;
use crate::types::path::{self, PathStep};

pub(super) struct Install {
    pub(super) archive: Archive,
    pub(super) entry: Entry,
    /// A file that already has the right checksum, and makes fetching unnecessary.
    pub(super) reused: Option<PathBuf>,
    pub(super) attributes: Attributes,
    pub(super) destination: Option<Destination>,
}

/// The resolved `extract_parent`.
pub(super) struct Destination {
    path: PathBuf,
    /// The path to put the stage next to, on the same file system.
    stage: PathBuf,
    creation: Vec<PathStep>,
}

impl Destination {
    pub(super) fn check(host: &Host, path: &Path) -> Result<Self> {
        let missing = path::missing_directories(host, path)?;
        let path = host.files.target(path)?.path;
        let stage = if let Some((highest, _)) = missing.first() {
            highest.clone()
        } else {
            host.files.require_writable(&path)?;
            path.join(stage::NAME)
        };
        let creation = missing.into_iter().map(|(path, new)| PathStep::CreateDirectory(path, new));
        Ok(Self { path, stage, creation: creation.collect() })
    }
}

impl Step for Install {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let (new, merge) = self.prepare(host).map_err(Problem::harmless)?;
        let Some((merge, destination)) = merge.zip(self.destination.as_ref()) else {
            return self.settle(host, new);
        };
        let marker = marker(&self.entry.path);
        let written = Temporary::file(&host.files, &marker).and_then(|(new, _)| new.commit());
        written.or_cannot("create", &marker).map_err(Problem::harmless)?;
        destination.creation.iter().try_for_each(|step| step.perform(host))?;
        merge.perform(&host.files)?;
        self.settle(host, new)?;
        disk::remove(&host.files, &marker, false).or_cannot("remove", &marker)?;
        match &self.archive.creates {
            Some(creates) if !host.files.target(creates)?.exists() => {
                Err(Problem::new(format!("the archive did not create `{}`", creates.display()))
                    .help("set `creates` to `extract_parent` followed by a name in the archive"))
            }
            _ => Ok(()),
        }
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
    /// Does all the work that needs only temporary names. Returns the new archive, if it is to stay.
    fn prepare(&self, host: &Host) -> Result<(Option<Temporary>, Option<Merge>)> {
        if let Some(path) = &self.reused {
            let file = disk::open(&host.files, path, OFlags::RDONLY).or_cannot("read", path)?;
            return Ok((None, self.unpack(host, &file)?));
        }
        let path = &self.entry.path;
        let (new, file) = Temporary::file(&host.files, path).or_cannot("write", path)?;
        self.archive.source.fetch(host, &file, path)?;
        // Before the file gets an owner who could change it.
        let merge = self.unpack(host, &file)?;
        if self.archive.cleanup {
            return Ok((None, merge));
        }
        path::label(host, &file, path, "file")?;
        disk::set_attributes(&file, self.attributes)
            .and_then(|()| file.sync_all())
            .or_cannot("write", path)?;
        Ok((Some(new), merge))
    }

    fn unpack(&self, host: &Host, file: &File) -> Result<Option<Merge>> {
        let Some(Destination { path, stage, .. }) = &self.destination else { return Ok(None) };
        let mut stage = Stage::beside(&host.files, stage).or_cannot("write to", path)?;
        self.archive.format.unpack(file, &mut stage).map_err(|error| {
            let help = match error.raw_os_error() {
                Some(_) => "check the file system of `extract_parent` and its free space",
                None => "check that this is the right file, or repack it",
            };
            Problem::certain(format!("cannot extract the archive: {error}")).help(help)
        })?;
        stage.sync().or_cannot("write to", path)?;
        Merge::check(&host.files, stage, path, self.archive.creates.as_deref()).map(Some)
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
