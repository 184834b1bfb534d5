//! The `post` commands of a scaffold.
//!
//! They run on a private copy before the file gets its name, so a killed run cannot lose them. If
//! they change the content, a digest on the file lets later runs recognize it without running them.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use globset::{Glob, GlobMatcher};
use rustix::fs::{OFlags, XattrFlags};
use sha2::{Digest as _, Sha256};
use strata_expr::value::{string_bytes, string_of_bytes};
use strata_value::Value;

use super::parts::declare;
use crate::Diffs;
use crate::change::{Change, Step};
use crate::host::disk::{self, Temporary};
use crate::host::{Attributes, Entry, FileKind, Host};
use crate::problem::{Context as _, Result};
use crate::properties::Properties;
use crate::schema::claims::{Claims, Declared};
use crate::schema::command::Command;
use crate::secret::Text;
use crate::types::{Desired, Refresh, WholePath, path};

const ATTRIBUTE: &str = "user.strata.post";

pub(super) struct Post(Vec<(GlobMatcher, Command)>);

impl Post {
    pub(super) fn read(p: &mut Properties<'_>) -> Self {
        let is_secret = p.is_secret("post");
        let step = |step: &Value| {
            let [entry] = step.as_map()?.entries() else { return None };
            let command =
                Command::parse(Text::new(entry.value.as_str()?, is_secret), false).ok()?;
            Some((Glob::new(entry.key.as_str()?).ok()?.compile_matcher(), command))
        };
        let expected = "a list of patterns with commands, such as `- \"*.sh\": chmod +x {}`";
        Self(
            p.parse("post", expected, |steps| steps.as_seq()?.iter().map(step).collect())
                .unwrap_or_default(),
        )
    }

    /// Returns a file with the commands whose patterns match its name.
    pub(super) fn file(&self, path: PathBuf, content: Value) -> Result<Box<dyn Desired>> {
        let matching =
            self.0.iter().filter(|(glob, _)| glob.is_match(path.file_name().unwrap_or_default()));
        let commands: Vec<_> = matching.map(|(_, command)| command.clone()).collect();
        if commands.is_empty() {
            return declare("file", &path, [("content", content)]);
        }
        Ok(Box::new(Processed { path, content, commands }))
    }
}

#[derive(Clone)]
struct Processed {
    path: PathBuf,
    content: Value,
    commands: Vec<Command>,
}

impl Declared for Processed {
    fn claims(&self) -> Claims {
        self.unprocessed().map_or_default(|file| file.claims())
    }
}

impl Desired for Processed {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let mut change = self.unprocessed()?.check(host, None)?;
        let entry = host.files.entry(&self.path)?;
        if change.steps.is_empty() || self.is_result(host, &entry)? {
            host.pending.require_known(&entry.path)?;
            return Ok(Change::none());
        }
        for command in &self.commands {
            host.locate(command)?;
        }
        // A command may make the file private.
        change.diff.take_if(|_| host.options.diffs != Diffs::All);
        let unprocessed = std::mem::take(&mut change.steps);
        Ok(change.action("runs `post`").step(Process { file: self.clone(), entry, unprocessed }))
    }

    fn whole_path(&self) -> Option<WholePath<'_>> {
        Some(WholePath::new(&self.path, crate::types::Shape::File))
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }
}

impl Processed {
    /// Returns the file as it would be without `post`.
    fn unprocessed(&self) -> Result<Box<dyn Desired>> {
        declare("file", &self.path, [("content", self.content.clone())])
    }

    fn input(&self) -> Vec<u8> {
        string_bytes(&self.content.unmark().0).unwrap_or_default().to_vec()
    }

    fn digest(&self, output: &[u8]) -> [u8; 32] {
        let input = self.input();
        let words = self.commands.iter().flat_map(|command| &command.words).map(String::as_bytes);
        let parts = words.chain([&*input, output]).map(Sha256::digest);
        parts.fold(Sha256::new(), Sha256::chain_update).finalize().into()
    }

    fn is_result(&self, host: &Host, entry: &Entry) -> Result<bool> {
        let mut recorded = [0; 32];
        Ok(entry.kind() == Some(&FileKind::File)
            && rustix::fs::lgetxattr(host.files.on_disk(&entry.path), ATTRIBUTE, &mut recorded)
                .is_ok()
            && recorded == self.digest(&host.files.read(&entry.path)?))
    }

    fn run(&self, host: &Host, copy: &Path, is_public: bool) -> Result<()> {
        for mut command in self.commands.iter().cloned() {
            if !command.words.iter().skip(1).any(|word| word.contains("{}")) {
                command = command.args(["{}"]);
            }
            for word in command.words.iter_mut().skip(1) {
                *word = word.replace("{}", &copy.to_string_lossy());
            }
            // Formatters quote the lines that they reject.
            command.hides_output |=
                self.content.contains_marks() || !is_public && host.options.diffs != Diffs::All;
            host.run(&command)?.success()?;
        }
        Ok(())
    }
}

struct Process {
    file: Processed,
    entry: Entry,
    /// The steps that would write the file without `post`.
    unprocessed: Vec<Box<dyn Step>>,
}

impl Process {
    /// Returns the content and attributes that the commands leave.
    fn stage(&self, host: &Host) -> Result<(Vec<u8>, Attributes)> {
        let (files, path) = (&host.files, &self.entry.path);
        let mode = if self.file.content.contains_marks() { 0o600 } else { 0o644 };
        let new = path::inherited(files.entry(self.entry.parent())?.attributes(), mode, false);
        let attributes =
            files.target(path)?.attributes().map_or(new, |old| self.entry.passes_on(old));
        let (directory, _) = Temporary::directory(files, path).or_cannot("write", path)?;
        let copy = directory.path().join(path.file_name().unwrap_or_default());
        let written = disk::open(files, &copy, OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL)
            .and_then(|mut file| {
                file.write_all(&self.file.input())?;
                disk::set_attributes(&file, attributes)
            });
        written.or_cannot("write", path)?;
        self.file.run(host, &copy, files.is_public(path))?;
        Ok((files.read(&copy)?, files.target(&copy)?.attributes().unwrap_or(attributes)))
    }
}

impl Step for Process {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let path = &self.entry.path;
        let (output, Attributes { uid, gid, mode }) = self.stage(host).map_err(|problem| {
            problem.prefixed(&format!("`post` failed for `{}`", path.display())).harmless()
        })?;
        let digest = (output != self.file.input()).then(|| self.file.digest(&output));
        let properties = [
            ("content", string_of_bytes(output).marked(self.file.content.marks())),
            ("owner", Value::int(uid.into())),
            ("group", Value::int(gid.into())),
            ("mode", Value::string(format!("{mode:04o}"))),
        ];
        let change = declare("file", path, properties)?.check(host, None)?;
        change.steps.iter().try_for_each(|step| step.perform(host))?;
        let Some(digest) = digest else { return Ok(()) };
        let file = disk::open(&host.files, path, OFlags::RDONLY).or_cannot("open", path)?;
        rustix::fs::fsetxattr(file, ATTRIBUTE, &digest, XattrFlags::empty())
            .or_cannot("set an extended attribute on", path)
            .map_err(|problem| {
                problem.help("write the template so that `post` leaves its content alone")
            })
    }

    fn assume(&self, host: &mut Host) {
        for step in &self.unprocessed {
            step.assume(host);
        }
        host.pending.may_change_anything();
        host.may_change(&self.entry.path);
    }
}
