//! The `file` type.

mod write;

use std::hash::BuildHasher as _;
use std::path::PathBuf;

use strata_value::secret_content;

use super::path;
use super::{Desired, Refresh, WholePath};
use crate::change::{Change, Step};
use crate::host::{Attributes, Entry, FileKind, Host};
use crate::original::Writing;
use crate::problem::{Problem, Result};
use crate::schema::path::{Content, File, Source};
use crate::types::declared_edits::{self, Edit};

use write::Write;
pub(super) use write::shown_lines;

impl Desired for File {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let entry = host.files.entry(&self.path)?;
        let old = if entry.is_link() { host.files.target(&self.path)? } else { entry.clone() };
        if old.kind().is_some_and(|kind| *kind != FileKind::File) {
            return Err(path::in_the_way(&entry, "a file"));
        }
        let content = self.content(host)?;
        let is_secret = content.as_ref().is_some_and(|content| content.is_secret);
        let attributes = self.attributes(host, &entry, &old, is_secret)?;
        if is_secret {
            host.secret_files.insert(old.path.clone());
            host.secret_files.insert(entry.path.clone());
        }
        let content = content.filter(|_| self.replaces || !old.exists());
        if !self.replaces && !old.exists() {
            host.pending.require_known(&old.path)?;
        }
        let differs = match &content {
            Some(new) if old.exists() => {
                *host.files.read_start(&old, new.bytes.len() as u64 + 1)? != *new.bytes
            }
            _ => !old.exists(),
        };
        let replaces_link =
            entry.is_link() && content.is_some() && old.attributes() != Some(attributes);
        if let Some(Content { bytes, .. }) = &content
            && self.replaces
        {
            let digest = host.writers.hasher().hash_one(bytes);
            let earlier =
                host.writers.insert(entry.path.clone(), (host.pending.current.clone(), digest));
            if let Some((id, _)) = earlier.filter(|(_, other)| *other != digest) {
                host.warn(format!("{id} gives this file other content in every run"));
            }
        }
        if !differs && !replaces_link {
            host.pending.require_known(&old.path)?;
            return path::check_attributes(host, &entry, &old, attributes);
        }
        if is_secret && self.access.mode.is_none() {
            require_private(host, &entry, attributes)?;
        }
        // Any file that a command leaves here is likely to do.
        if content.is_none() && attributes == Attributes::own(0o644) {
            host.pending.require_known(&old.path)?;
        }
        self.replace(host, entry, &old, content.unwrap_or_default(), attributes)
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        let edit =
            if self.source.is_some() && self.replaces { Edit::Whole } else { Edit::Attributes };
        declared_edits::declare(host, &self.path, edit);
        match self.access.mode {
            Some(mode) if mode & 0o444 == 0o444 => host.declare_public(&self.path),
            Some(_) => host.declare_private(&self.path),
            None => {}
        }
        Ok(())
    }

    fn whole_path(&self) -> Option<WholePath<'_>> {
        Some(WholePath {
            path: &self.path,
            shape: super::Shape::File,
            access: Some(&self.access),
            sets_content: self.source.is_some() && self.replaces,
            is_validated: self.validate.is_some(),
        })
    }

    fn writing(&self) -> Writing {
        Writing::new(self.validate.as_ref(), self.in_place)
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }
}

impl File {
    fn replace(
        &self,
        host: &mut Host,
        entry: Entry,
        old: &Entry,
        content: Content,
        attributes: Attributes,
    ) -> Result<Change> {
        // Still a change, not `?` (vector `file/file-then-attributes`).
        let doubt = host.pending.require_known(&old.path).err();
        host.notes.extend(doubt.iter().map(|doubt| format!("{} first", doubt.message)));
        // A directory that is still to come with a package may be private.
        let is_public = is_public(host, &entry, attributes)
            && host.files.is_public(&old.path)
            && !host.is_declared_private(&entry.path)
            && doubt.is_none()
            && self.has_public_source(host)?
            && host.files.entry(entry.parent())?.exists();
        let write = Write {
            in_place: self.in_place && entry.kind() == Some(&FileKind::File),
            validate: self.validate.clone(),
            content,
            attributes: if self.access.mode.is_some() {
                attributes
            } else {
                entry.passes_on(attributes)
            },
            entry,
        };
        write.require_possible(host)?;
        write.into_change(host, old, is_public)
    }

    fn content(&self, host: &Host) -> Result<Option<Content>> {
        Ok(match &self.source {
            None => None,
            Some(Source::Given(content)) => Some(content.clone()),
            Some(Source::Copy(path)) => {
                let path = host.files.target(path)?.path;
                host.pending.require_known(&path)?;
                let bytes = host.files.read(&path)?;
                let is_secret =
                    host.secret_files.contains(&path) || secret_content::is_in_file(&bytes);
                Some(Content { bytes: bytes.into(), is_secret })
            }
        })
    }

    fn has_public_source(&self, host: &Host) -> Result<bool> {
        let Some(Source::Copy(path)) = &self.source else { return Ok(true) };
        Ok(host.files.is_public(&host.files.target(path)?.path))
    }

    fn attributes(
        &self,
        host: &mut Host,
        entry: &Entry,
        old: &Entry,
        is_secret: bool,
    ) -> Result<Attributes> {
        let parent = || host.files.entry(entry.parent()).map(|parent| parent.attributes());
        // In `/tmp`, anyone can put a file or link in wait for a secret. It must not pass on its owner.
        let is_planted = is_secret
            && entry.attributes().is_some_and(|own| host.files.is_other_user(own.uid))
            && rustix::process::geteuid().is_root()
            && parent()?.is_some_and(|parent| parent.mode & 0o002 != 0);
        let base = if let Some(old) = old.attributes().filter(|_| !is_planted) {
            old
        } else {
            path::inherited(parent()?, if is_secret { 0o600 } else { 0o644 }, false)
        };
        let mut new = self.access.over(base, host)?;
        // As `chown` does: a program must not start to run as its new owner.
        if self.access.mode.is_none() && (new.uid, new.gid) != (base.uid, base.gid) {
            new.mode &= 0o1777;
        }
        Ok(new)
    }
}

/// Fails if every user could read a secret in a file, and no resource asks for that.
///
/// Strata does not narrow the mode itself, because a service may need it.
pub(super) fn require_private(host: &Host, entry: &Entry, attributes: Attributes) -> Result<()> {
    if !is_public(host, entry, attributes) || host.is_declared_public(&entry.path) {
        return Ok(());
    }
    Err(Problem::new("every user can read this file, and it would get a secret").help(
        "set `mode` in a `file` resource: \"0600\" to hide it, or the present mode to accept that",
    ))
}

fn is_public(host: &Host, entry: &Entry, new: Attributes) -> bool {
    new.mode & 0o444 == 0o444 && host.files.is_public(&entry.path)
}

/// Checks a file as if `steps` were done, and leaves no trace of that on the host.
pub(crate) fn check_after(host: &mut Host, steps: &[Box<dyn Step>], file: &File) -> Result<Change> {
    let files = (!steps.is_empty()).then(|| host.files.clone());
    for step in steps {
        step.assume(host);
    }
    // Editors do not count as writers, since they leave each other's lines alone.
    let writer = host.writers.remove(&file.path);
    let change = file.check(host, None);
    host.writers.remove(&file.path);
    if let Some(writer) = writer {
        host.warn(format!("{} undoes this edit in every run", writer.0));
        host.writers.insert(file.path.clone(), writer);
    }
    if let Some(files) = files {
        host.files = files;
    }
    change
}
