//! Reads a file that several resources share, and turns an edit of it into a change.

use std::collections::HashSet;
use std::io::Read as _;
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use super::Lines;
use super::original::{LinesOriginal, OwnLines};
use crate::change::{Change, Step};
use crate::host::{Attributes, Entry, FileKind, Host, disk};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::command::Command;
use crate::schema::path::{Access, Content, File};
use crate::types::file::{check_after, require_private};
use crate::types::path::PathStep;

/// The size of a file that is edited. A larger one fails the resource.
const MAX_BYTES: u64 = 64 << 20;

pub(crate) struct TextFile {
    /// Where the declared path leads.
    pub(crate) target: Entry,
    pub(crate) lines: Lines,
    old: Vec<u8>,
    /// The content at the last call of [`Self::take_original`].
    noted: Option<Vec<u8>>,
}

#[derive(Default)]
pub(crate) struct SaveOptions {
    /// Whether the edit involves a secret.
    pub(crate) is_secret: bool,
    pub(crate) validate: Option<Command>,
    pub(crate) in_place: bool,
    /// For a new file. An existing one keeps its attributes.
    pub(crate) access: Access,
    /// The directories to create first, from the top down.
    pub(crate) directories: Vec<(PathBuf, Attributes)>,
}

/// A step that first notes a path in the lock, so that the run after a kill finds its temporary
/// file. The engine only notes declared paths, not the target of a link or a path in a home.
struct Noted {
    path: PathBuf,
    step: Box<dyn Step>,
}

impl TextFile {
    /// A missing file has no lines.
    pub(crate) fn open(host: &Host, path: &Path) -> Result<Self> {
        let target = host.files.target(path)?;
        host.pending.require_known(&target.path)?;
        // Even before reading, because the content would end up in the new file.
        target.require_direct()?;
        let old = match target.kind() {
            None => Vec::new(),
            Some(FileKind::File) => read(host, &target)?,
            Some(_) => return Err(target.is_not("a file")),
        };
        let refuse = |reason| {
            let message = format!("cannot edit `{}`: {reason}", target.path.display());
            Err(Problem::new(message).help("manage its whole content with a `file`"))
        };
        if old.len() as u64 > MAX_BYTES {
            return refuse("it is larger than 64 MiB");
        }
        if old.starts_with(b"\xff\xfe") || old.starts_with(b"\xfe\xff") {
            return refuse("it is in UTF-16");
        }
        Ok(Self { target, lines: Lines::parse(&old), old, noted: None })
    }

    pub(crate) fn is_edited(&self) -> bool {
        self.lines.may_be_edited && self.lines.to_bytes() != self.old
    }

    /// Returns what the edits so far replace, if the host keeps a record. Each call covers only those since the last one.
    pub(crate) fn take_original(
        &mut self,
        host: &Host,
        own: OwnLines<'_>,
    ) -> Option<LinesOriginal> {
        host.journal.as_ref().filter(|_| !host.is_plan() && self.lines.may_be_edited)?;
        let new = self.lines.to_bytes();
        let old = self.noted.as_ref().unwrap_or(&self.old);
        if new == *old {
            return None;
        }
        let path = &self.target.path;
        let mut original = LinesOriginal::between(path, old, &new, own);
        if host.has_secret(path) {
            original.make_secret();
        }
        self.noted = Some(new);
        Some(original)
    }

    fn has_new_line(&self) -> bool {
        let old: HashSet<_> = self.old.split(|byte| *byte == b'\n').collect();
        let new = self.lines.to_bytes();
        new.split(|byte| *byte == b'\n').any(|line| !line.is_empty() && !old.contains(line))
    }

    /// Returns the change that writes the lines, which has no steps if they are as before.
    pub(crate) fn save(self, host: &mut Host, options: SaveOptions) -> Result<Change> {
        let path = &self.target.path;
        if options.is_secret {
            host.secret_files.insert(path.clone());
        }
        if !self.is_edited() {
            return Ok(Change::none());
        }
        if options.is_secret
            && let Some(attributes) = self.target.attributes()
            && self.has_new_line()
        {
            require_private(host, &self.target, attributes)?;
        }
        let access = match self.target.attributes() {
            // Spelled out, so that the content keeps its readers even if the file is swapped now.
            Some(attributes) => Access::of(attributes),
            // The secret may come from a later editor.
            None if host.secret_files.contains(path) => {
                Access { mode: Some(0o600), ..options.access }
            }
            None => options.access,
        };
        let content = Content { bytes: self.lines.to_bytes().into(), is_secret: options.is_secret };
        let mut file = File::with_content(path.clone(), content, access);
        file.validate = options.validate;
        file.in_place = options.in_place;

        let mut steps: Vec<Box<dyn Step>> = Vec::new();
        for (directory, attributes) in options.directories {
            steps.push(Box::new(PathStep::CreateDirectory(directory, attributes)));
        }
        let mut change = check_after(host, &steps, &file)?;
        for step in steps.into_iter().chain(std::mem::take(&mut change.steps)) {
            change = change.step(Noted { path: path.clone(), step });
        }
        Ok(change)
    }
}

/// Hides every diff of a file that will hold a secret, also those of earlier resources.
pub(crate) fn declare_secret(host: &mut Host, path: &Path) {
    // The resource's own check reports a path that cannot be read.
    if let Ok(target) = host.files.target(path) {
        host.secret_files.insert(target.path);
    }
}

/// Returns where a path leads, so that `purge` spares the file behind a link too.
pub(crate) fn edited_paths(host: &Host, path: &Path) -> Vec<PathBuf> {
    host.files.target(path).into_iter().map(|target| target.path).collect()
}

fn read(host: &Host, file: &Entry) -> Result<Vec<u8>> {
    if host.is_plan() {
        return host.files.read_start(file, MAX_BYTES + 1);
    }
    let path = &file.path;
    let opened = disk::open(&host.files, path, OFlags::RDONLY).or_cannot("read", path)?;
    // The owner of the directory can put a file that they may not read in place of their own.
    if Some(Attributes::of(&opened.metadata().or_cannot("read", path)?)) != file.attributes() {
        let message = format!("`{}` changed while Strata read it", path.display());
        return Err(Problem::new(message).help("apply again"));
    }
    let mut bytes = Vec::new();
    opened.take(MAX_BYTES + 1).read_to_end(&mut bytes).or_cannot("read", path)?;
    Ok(bytes)
}

impl Step for Noted {
    fn perform(&self, host: &mut Host) -> Result<()> {
        if let Some(lock) = &host.lock {
            lock.note_paths(std::slice::from_ref(&self.path));
        }
        self.step.perform(host)
    }

    fn assume(&self, host: &mut Host) {
        self.step.assume(host);
    }
}
