//! The steps that give a path new content.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;
use strata_guess::LineJudge;
use strata_value::secret_content;

use crate::change::{Change, Step};
use crate::host::disk::{self, Temporary};
use crate::host::journal::{Filling, Stamp};
use crate::host::{Attributes, Entry, FileKind, Host, Metadata};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::command::Command;
use crate::schema::download::Remote;
use crate::schema::path::{Content, File};
use crate::secret::HIDDEN;
use crate::types::download::Receipt;
use crate::types::path;
use crate::{Diffs, Outcome, diff};

pub(super) struct Write {
    pub(super) entry: Entry,
    pub(super) content: Content,
    pub(super) attributes: Attributes,
    pub(super) validate: Option<Command>,
    pub(super) in_place: bool,
}

/// A [`Write`] whose content comes from a web server.
struct Download {
    write: Write,
    remote: Remote,
    /// The path as the resource has it.
    declared_path: PathBuf,
}

impl Write {
    pub(super) fn require_possible(&self, host: &mut Host) -> Result<()> {
        let path = &self.entry.path;
        // The validator usually comes with the package that the file depends on.
        if let Some(validate) = self.validate.as_ref().filter(|command| command.words[0] != "%")
            && host.pending.package.is_none()
        {
            host.locate(validate)?;
        }
        if self.in_place {
            self.entry.require_direct()?;
            return host.files.require_writable(path);
        }
        if disk::is_mount_point(&host.files, path) {
            return Err(Problem::new(format!(
                "cannot replace the mount point `{}`",
                path.display()
            ))
            .help("set `in_place` to overwrite it"));
        }
        let parent = path::require_parent(host, &self.entry)?;
        // The new file starts out as this user's, whoever owns the old one.
        path::require_allowed(path::inherited(parent.attributes(), 0o600, false), self.attributes)
    }

    pub(super) fn into_change(
        mut self,
        host: &mut Host,
        old: &Entry,
        is_public: bool,
    ) -> Result<Change> {
        let mut change = self.describe_entry(host, old)?;
        let is_secret = host.has_secret(&old.path);
        change.writes_secret = is_secret;
        let is_shown = !is_secret && (is_public || host.options.diffs == Diffs::All);
        // Validators quote the lines that they reject.
        if let Some(validate) = &mut self.validate {
            validate.hides_output |= !is_shown;
        }
        match host.options.diffs {
            _ if is_secret => change = change.action("content (sensitive)"),
            _ if !old.exists() && self.content.bytes.is_empty() => change = change.action("empty"),
            Diffs::None => change = change.action("content"),
            // An earlier resource decides who can read it.
            _ if !is_shown && host.pending.require_known(&old.path).is_err() => {
                change = change.action("content");
            }
            _ if !is_shown && !host.files.entry(self.entry.parent())?.exists() => {
                change = change.action("content (its directory is still to come)");
            }
            _ if !is_shown => change = change.action("content (not world-readable)"),
            _ => {
                let before =
                    if old.exists() { host.files.open(old)? } else { Box::new(io::empty()) };
                let diff = diff::describe(before, &self.content.bytes, &|text| {
                    shown_lines(host, &old.path, text)
                });
                let diff = diff.or_cannot("read", &old.path)?;
                match diff {
                    Some(diff) => change.diff = Some(diff),
                    None => change = change.action("content (sensitive)"),
                }
            }
        }
        if self.validate.is_some() && host.is_plan() {
            change = change.action("if `validate` accepts it");
        }
        Ok(change.step(self))
    }

    /// Starts a change with everything but the content.
    fn describe_entry(&self, host: &mut Host, old: &Entry) -> Result<Change> {
        let mut change =
            Change::new(if self.entry.exists() { Outcome::Changed } else { Outcome::Created });
        change.actions = path::attribute_actions(host, old.attributes(), self.attributes)?;
        if let Some(FileKind::Link(target)) = self.entry.kind() {
            change = change.action(format!("replaces the link to {}", target.display()));
        }
        Ok(change)
    }

    /// Completes the file under a temporary name, and validates it.
    fn prepare(
        &self,
        host: &Host,
        write_content: impl FnOnce(&fs::File) -> Result<()>,
    ) -> Result<Temporary> {
        let path = &self.entry.path;
        let (new, file) = Temporary::file(&host.files, path).or_cannot("write", path)?;
        let replaces = self.entry.kind() == Some(&FileKind::File);
        if !replaces {
            path::label(host, &file, path, "file")?;
        }
        write_content(&file)?;
        let finish = || {
            // The owner comes first, because `chown` drops capabilities.
            disk::set_attributes(&file, Attributes { mode: 0o600, ..self.attributes })?;
            if replaces {
                let old = disk::open(&host.files, path, OFlags::RDONLY)?;
                strata_sources::publish::copy_extended_attributes(&old, &file)?;
            }
            disk::set_attributes(&file, self.attributes)?;
            file.sync_all()
        };
        finish().or_cannot("write", path)?;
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
        let Err(problem) = host.run(&command)?.success() else { return Ok(()) };
        let mut problem = problem.prefixed("`validate` rejected the new content");
        if command.hides_output && !command.is_secret() && !self.content.is_secret {
            problem =
                problem.help("the file is not world-readable; `--show-diff all` shows the output");
        }
        Err(problem)
    }

    fn overwrite(&self, host: &Host) -> io::Result<()> {
        let mut file = disk::open_in_place(&host.files, &self.entry.path, OFlags::WRONLY)?;
        file.set_len(0)?;
        disk::set_attributes(&file, self.attributes)?;
        file.write_all(&self.content.bytes)?;
        // A write by a user other than root clears setuid and setgid (`chmod(2)`).
        disk::set_attributes(&file, self.attributes)?;
        match file.sync_all() {
            // Files in `/proc` cannot be synced.
            Err(error) if error.kind() == io::ErrorKind::InvalidInput => Ok(()),
            result => result,
        }
    }
}

/// Returns the lines of a file without its secrets, or `None` if it has a private key. Old content has no marks.
pub(crate) fn shown_lines(host: &Host, path: &Path, text: &str) -> Option<Vec<String>> {
    if secret_content::has_private_key(text) {
        return None;
    }
    let mut judge = host.options.secrets.as_ref().map(|secrets| {
        let resource = secrets.of_resource("", &path.to_string_lossy());
        LineJudge::new(secrets, &secrets.below(&resource, "content"))
    });
    let mut lines = Vec::new();
    for line in text.split_inclusive('\n') {
        let guessed = judge.as_mut().and_then(|judge| judge.secret_start(line));
        let mut shown = match guessed.into_iter().chain(secret_content::secrets_in(line)).min() {
            Some(start) => format!("{}{HIDDEN}\n", &line[..start]),
            None => line.to_owned(),
        };
        host.secrets.hide(&mut shown);
        lines.push(shown);
    }
    Some(lines)
}

impl Step for Write {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let path = &self.entry.path;
        let fill =
            |mut file: &fs::File| file.write_all(&self.content.bytes).or_cannot("write", path);
        let filling = || Filling::of_bytes(&self.content.bytes);
        let prepare = || self.prepare(host, fill).map_err(Problem::harmless);
        if !self.in_place {
            return host.commit(prepare()?, path, filling).or_cannot("replace", path);
        }
        if self.validate.is_some() {
            prepare()?;
        }
        let action =
            host.action_of_write(path, Stamp { filling: filling(), attributes: self.attributes });
        let written = host.noting(path, action, None, || self.overwrite(host));
        written.or_cannot("overwrite", path).map_err(|problem| {
            problem.help("the file may be incomplete; fix the cause and apply again")
        })
    }

    fn assume(&self, host: &mut Host) {
        let metadata = Metadata { kind: FileKind::File, attributes: self.attributes };
        host.files.assume(&self.entry.path, Some(metadata), self.content.clone());
    }
}

impl File {
    /// Returns the change that replaces `entry`, which leads to `old`, with a download.
    pub(in crate::types) fn download(
        &self,
        host: &mut Host,
        remote: &Remote,
        entry: Entry,
        old: &Entry,
    ) -> Result<Change> {
        let mut attributes = self.attributes(host, &entry, old, false)?;
        if self.access.mode.is_none() {
            attributes = entry.passes_on(attributes);
        }
        let mut validate = self.validate.clone();
        if let Some(validate) = &mut validate {
            // Validators quote the lines that they reject.
            let is_public = super::is_public(host, &entry, attributes)
                && !host.is_declared_private(&entry.path);
            validate.hides_output |= !is_public && host.options.diffs != Diffs::All;
        }
        // Only a plan sees this stand-in. An empty file would be a script without `#!` to a later
        // `exec`, while a NUL byte makes it a binary, about which nothing is assumed.
        let content = Content { bytes: [0].into(), is_secret: false };
        let write = Write { entry, content, attributes, validate, in_place: false };
        write.require_possible(host)?;
        let mut change = write.describe_entry(host, old)?.action(remote.announce(host)?);
        if write.validate.is_some() && host.is_plan() {
            change = change.action("if `validate` accepts it");
        }
        Ok(change.step(Download {
            write,
            remote: remote.clone(),
            declared_path: self.path.clone(),
        }))
    }
}

impl Step for Download {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let path = &self.write.entry.path;
        let mut sha256 = String::new();
        let fill = |file: &fs::File| {
            sha256 = self.remote.fetch(host, file, path)?;
            Ok(())
        };
        let new = self.write.prepare(host, fill).map_err(Problem::harmless)?;
        let version = self.remote.version().with_content(sha256.clone());
        let commit = |host: &mut Host| {
            host.commit(new, path, || Filling::File(sha256)).or_cannot("replace", path)
        };
        Receipt::around(host, &self.declared_path, std::slice::from_ref(path), version, commit)
    }

    fn assume(&self, host: &mut Host) {
        self.write.assume(host);
        host.pending.may_change(self.write.entry.path.clone());
    }
}
