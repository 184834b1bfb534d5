//! The `file` type.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use super::path::{self, Absent, Access};
use super::{Desired, Refresh};
use crate::change::{Change, Context as _, Problem, Result, Step};
use crate::host::disk::{self, Temporary};
use crate::host::{Attributes, Command, Content, Entry, FileKind, Host, Metadata};
use crate::properties::{Properties, scalar};
use crate::{Diffs, Outcome, diff};

struct File {
    path: PathBuf,
    source: Option<Source>,
    access: Access,
    validate: Option<Command>,
    in_place: bool,
}

enum Source {
    Given(Content),
    /// Another file of the host.
    Copy(PathBuf),
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("posix", ())]);
    let file = File {
        path: p.managed_path(),
        source: read_source(p),
        access: Access::read(p),
        validate: Command::read(p, "validate", false),
        in_place: p.flag("in_place"),
    };
    if file.validate.as_ref().is_some_and(|command| !command.words.concat().contains('%')) {
        let help = "write `%` for its path, for example `visudo -cf %`";
        p.invalid("validate", "`validate` does not name the new file", help);
    }
    Absent::read(p, &file.path).unwrap_or_else(|| Box::new(file))
}

fn read_source(p: &mut Properties<'_>) -> Option<Source> {
    if p.has("content") && p.has("source") {
        p.invalid("source", "a file cannot have both `content` and `source`", "remove one of them");
    }
    let source = if p.is_manifest() {
        p.absolute_path("source").map(Source::Copy)
    } else {
        p.asset("source").map(Source::Given)
    };
    let bytes =
        p.parse("content", "a string", |value| match strata_expr::value::string_bytes(value) {
            Some(bytes) => Some(bytes.into()),
            None => Some(scalar(value)?.into_bytes().into()),
        });
    bytes
        .map(|bytes| Source::Given(Content { bytes, is_secret: p.is_secret("content") }))
        .or(source)
}

impl Desired for File {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let entry = host.files.entry(&self.path)?;
        let old = if entry.is_link() { host.files.target(&self.path)? } else { entry.clone() };
        if old.kind().is_some_and(|kind| *kind != FileKind::File) {
            return Err(path::in_the_way(&old, "a file"));
        }
        let content = self.content(host)?;
        let is_secret = content.as_ref().is_some_and(|content| content.is_secret);
        let attributes = self.attributes(host, &entry, &old, is_secret)?;
        let is_public =
            |host: &Host| attributes.mode & 0o444 == 0o444 && host.files.is_public(&entry.path);
        if is_secret {
            host.secret_files.insert(old.path.clone());
            host.secret_files.insert(entry.path.clone());
            if is_public(host) {
                host.note("warning: every user can read this sensitive content; set `mode`");
            }
        }
        let differs = match &content {
            Some(new) if old.exists() => {
                *host.files.read_start(&old, new.bytes.len() as u64 + 1)? != *new.bytes
            }
            _ => !old.exists(),
        };
        let replaces_link =
            entry.is_link() && content.is_some() && old.attributes() != Some(attributes);
        if !differs && !replaces_link {
            host.pending.require_known(&old.path)?;
            return path::check_attributes(host, &entry, &old, attributes);
        }
        // A directory that is still to come with a package may be private.
        let is_public = is_public(host)
            && host.files.is_public(&old.path)
            && self.has_public_source(host)?
            && host.files.entry(entry.parent())?.exists();
        let write = Write {
            in_place: self.in_place && entry.kind() == Some(&FileKind::File),
            validate: self.validate.clone(),
            content: content.unwrap_or_default(),
            attributes,
            entry,
        };
        write.require_possible(host)?;
        write.into_change(host, &old, is_public)
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }
}

impl File {
    fn content(&self, host: &Host) -> Result<Option<Content>> {
        Ok(match &self.source {
            None => None,
            Some(Source::Given(content)) => Some(content.clone()),
            Some(Source::Copy(path)) => {
                let path = host.files.target(path)?.path;
                host.pending.require_known(&path)?;
                let is_secret = host.secret_files.contains(&path);
                Some(Content { bytes: host.files.read(&path)?.into(), is_secret })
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
        let base = if let Some(old) = old.attributes() {
            old
        } else {
            let parent = host.files.entry(entry.parent())?.attributes();
            path::inherited(parent, if is_secret { 0o600 } else { 0o644 }, false)
        };
        let mut new = self.access.over(base, host)?;
        // As `chown` does: a program must not start to run as its new owner.
        if self.access.mode.is_none() && (new.uid, new.gid) != (base.uid, base.gid) {
            new.mode &= 0o1777;
        }
        Ok(new)
    }
}

/// Gives a path new content.
struct Write {
    entry: Entry,
    content: Content,
    attributes: Attributes,
    validate: Option<Command>,
    in_place: bool,
}

impl Write {
    fn require_possible(&self, host: &mut Host) -> Result<()> {
        let path = &self.entry.path;
        if let Some(validate) = self.validate.as_ref().filter(|command| command.words[0] != "%") {
            host.locate(validate)?;
        }
        if self.in_place {
            return host.files.require_writable(path);
        }
        if disk::is_mount_point(&host.files, path) {
            return Err(Problem::new(format!(
                "cannot replace the mount point `{}`",
                path.display()
            ))
            .help("set `in_place` to overwrite it"));
        }
        path::require_parent(host, &self.entry).map(drop)
    }

    fn into_change(mut self, host: &mut Host, old: &Entry, is_public: bool) -> Result<Change> {
        let mut change =
            Change::new(if self.entry.exists() { Outcome::Changed } else { Outcome::Created });
        change.actions = path::attribute_actions(host, old.attributes(), self.attributes)?;
        if let Some(FileKind::Link(target)) = self.entry.kind() {
            change = change.action(format!("replaces the link to {}", target.display()));
        }
        let is_secret = host.secret_files.contains(&old.path);
        let is_shown = !is_secret && (is_public || host.options.diffs == Diffs::All);
        // Validators quote the lines that they reject.
        if let Some(validate) = &mut self.validate {
            validate.hides_output |= !is_shown;
        }
        match host.options.diffs {
            _ if is_secret => change = change.action("content (sensitive)"),
            _ if !old.exists() && self.content.bytes.is_empty() => change = change.action("empty"),
            Diffs::None => change = change.action("content"),
            _ if !is_shown => change = change.action("content (not world-readable)"),
            _ => {
                let before =
                    if old.exists() { host.files.open(old)? } else { Box::new(io::empty()) };
                let diff = diff::describe(before, &self.content.bytes);
                change.diff = Some(host.secrets.hide_in_diff(&diff.or_cannot("read", &old.path)?));
            }
        }
        Ok(change.step(self))
    }

    /// Writes the complete file under a temporary name, and validates it.
    fn prepare(&self, host: &Host) -> Result<Temporary> {
        let path = &self.entry.path;
        let (new, mut file) = Temporary::file(&host.files, path).or_cannot("write", path)?;
        let replaces = self.entry.kind() == Some(&FileKind::File);
        if !replaces {
            path::label(host, &file, path, "file")?;
        }
        let mut write = || {
            file.write_all(&self.content.bytes)?;
            // The owner comes first, because `chown` drops capabilities.
            disk::set_attributes(&file, Attributes { mode: 0o600, ..self.attributes })?;
            if replaces {
                let old = disk::open(&host.files, path, OFlags::RDONLY)?;
                disk::copy_extended_attributes(&old, &file)?;
            }
            disk::set_attributes(&file, self.attributes)?;
            file.sync_all()
        };
        write().or_cannot("write", path)?;
        // A file that is open for writing cannot be executed.
        drop(file);
        self.validate
            .as_ref()
            .map_or(Ok(()), |command| self.validate(host, command, &new.path()))?;
        Ok(new)
    }

    fn validate(&self, host: &Host, command: &Command, new: &Path) -> Result<()> {
        let mut command = command.clone();
        // Next to a `%` that is a whole word, any other one is literal.
        let has_word = command.words.iter().any(|word| word == "%");
        for word in command.words.iter_mut().filter(|word| !has_word || *word == "%") {
            *word = word.replace('%', &new.to_string_lossy());
        }
        let Err(mut problem) = host.run(&command)?.success() else { return Ok(()) };
        problem.message = format!("`validate` rejected the new content: {}", problem.message);
        if command.hides_output && !command.is_secret() && !self.content.is_secret {
            problem = problem.help("the file is not world-readable; `--diff all` shows the output");
        }
        Err(problem)
    }

    fn overwrite(&self, host: &Host) -> io::Result<()> {
        let mut file = disk::open(&host.files, &self.entry.path, OFlags::WRONLY | OFlags::TRUNC)?;
        disk::set_attributes(&file, self.attributes)?;
        file.write_all(&self.content.bytes)?;
        match file.sync_all() {
            // Files in `/proc` cannot be synced.
            Err(error) if error.kind() == io::ErrorKind::InvalidInput => Ok(()),
            result => result,
        }
    }
}

impl Step for Write {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let prepare = || self.prepare(host).map_err(Problem::harmless);
        if !self.in_place {
            return prepare()?.commit().or_cannot("replace", &self.entry.path);
        }
        if self.validate.is_some() {
            prepare()?;
        }
        self.overwrite(host).or_cannot("overwrite", &self.entry.path)
    }

    fn assume(&self, host: &mut Host) {
        let metadata = Metadata { kind: FileKind::File, attributes: self.attributes };
        host.files.assume(&self.entry.path, Some(metadata), self.content.clone());
    }
}
