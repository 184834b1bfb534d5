//! The `sysctl` type.

mod boot;

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use rustix::fs::OFlags;
use serde::{Deserialize, Serialize};

use super::line::{OwnLines, SaveOptions, TextFile, declare_secret};
use super::{Desired, Refresh, path};
use crate::Outcome;
use crate::change::{Change, Step};
use crate::host::{Entry, FileKind, Host, disk};
use crate::original::{Original, changed};
use crate::problem::{Context as _, Problem, Result};
use crate::schema::path::Content;
use crate::schema::sysctl::{FILE, Sysctl, key_path, normalize};
use crate::secret::Text;

/// The latest resource in a plan that may load a kernel module, besides commands and packages.
#[derive(Clone, Default)]
struct ModuleLoader(Option<Rc<str>>);

/// The value that a key had in the running kernel.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct KernelOriginal {
    name: String,
    old: String,
    written: String,
    is_secret: bool,
}

/// Gives a key of the running kernel a value.
struct SetKey {
    key: Entry,
    value: Text,
}

/// Records that the current resource may add keys to the kernel.
pub(super) fn may_load_modules(host: &mut Host) {
    host.caches.get::<ModuleLoader>().0 = Some(host.pending.current.clone());
}

impl Desired for Sysctl {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let key = key_path(&self.name);
        let mut file = TextFile::open(host, Path::new(FILE))?;
        let found = file.lines.find(|line| boot::value_in(line, &key).is_some());
        let Some(value) = &self.value else {
            if found.is_empty() {
                return Ok(Change::none());
            }
            file.lines.remove(&found);
            let actions = vec!["no longer set at boot".to_owned()];
            let original = file.take_original(host, OwnLines::None).map(Original::Lines);
            let saved = file.save(host, SaveOptions::default())?.replacing(original);
            return Ok(Change { outcome: Outcome::Removed, actions, ..saved });
        };
        if let Some(other) = boot::overriding_file(host, &key, value.reveal()) {
            host.warn(format!("`{}` sets another value at boot", other.display()));
        }

        // The kernel comes first, so that a value that it rejects is not saved.
        let mut change = self.check_kernel(host, &key, value)?;
        let is_current =
            |line: &[u8]| boot::value_in(line, &key).as_deref() == Some(value.reveal());
        let line = format!("{} = {}", self.name, value.reveal());
        if file.lines.replace(&found, is_current, line.trim_end()) {
            let options = SaveOptions {
                is_secret: value.is_secret,
                directories: path::missing_directories(host, file.target.parent())?,
                ..SaveOptions::default()
            };
            let original = file.take_original(host, OwnLines::With(&self.name));
            change.originals.extend(original.map(Original::Lines));
            let saved = file.save(host, options)?;
            change.outcome = Outcome::Changed;
            change.diff = saved.diff;
            change.steps.extend(saved.steps);
            change = change.action(format!("{value} at boot"));
        }
        Ok(change)
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        if self.value.as_ref().is_some_and(|value| value.is_secret) {
            declare_secret(host, Path::new(FILE));
        }
        Ok(())
    }

    /// Other keys do not depend on this one, although they share its file.
    fn assume_unknown(&self, _host: &mut Host) {}

    fn subject(&self) -> Option<String> {
        Some(self.name.clone())
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![FILE.into()]
    }
}

impl Sysctl {
    fn check_kernel(&self, host: &mut Host, key: &str, value: &Text) -> Result<Change> {
        if host.is_image() {
            host.note("not set in the kernel, because of `--root`");
            return Ok(Change::none());
        }
        let key = host.files.entry(&Path::new("/proc/sys").join(key))?;
        host.pending.require_known(&key.path)?;
        if key.kind() != Some(&FileKind::File) {
            let message = format!("the kernel has no parameter `{}`", self.name);
            return Err(match &host.caches.get::<ModuleLoader>().0 {
                Some(id) => Problem::unknown(format!("{message}, but {id} may load its module")),
                None => Problem::new(message).help("check the name, or load its module first"),
            });
        }
        let old = value_of(host, &key.path)?;
        if old == value.reveal() {
            return Ok(Change::none());
        }
        host.files.require_writable(&key.path)?;
        let original = KernelOriginal {
            name: self.name.clone(),
            old: old.clone(),
            written: value.reveal().to_owned(),
            is_secret: value.is_secret,
        };
        let is_public = key.attributes().is_some_and(|it| it.mode & 0o004 != 0);
        let old = Text::new(old, value.is_secret || !is_public);
        let change = Change::new(Outcome::Changed).action(format!("{old} -> {value}"));
        Ok(change
            .step(SetKey { key, value: value.clone() })
            .replacing([Original::Kernel(original)]))
    }
}

impl KernelOriginal {
    pub(crate) fn follow(&mut self, later: &Self) -> bool {
        self.written.clone_from(&later.written);
        self.is_secret |= later.is_secret;
        true
    }

    pub(crate) fn check(&self, host: &mut Host) -> Result<Change> {
        let key = key_path(&self.name);
        let path = Path::new("/proc/sys").join(&key);
        // Its module may have gone.
        if host.is_image() || !host.files.entry(&path)?.exists() {
            return Ok(Change::none());
        }
        if ![&self.old, &self.written].contains(&&value_of(host, &path)?) {
            return Err(changed());
        }
        let value = Text::new(&*self.old, self.is_secret);
        Sysctl { name: self.name.clone(), value: None }.check_kernel(host, &key, &value)
    }
}

fn value_of(host: &Host, key: &Path) -> Result<String> {
    Ok(normalize(&String::from_utf8_lossy(&host.files.read(key)?)))
}

impl Step for SetKey {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let path = &self.key.path;
        let mut file = disk::open(&host.files, path, OFlags::WRONLY).or_cannot("open", path)?;
        // The kernel wants the whole value in one write. The newline lets an empty one through.
        let written = file.write_all(format!("{}\n", self.value.reveal()).as_bytes());
        written
            .or_cannot("set", path)
            .map_err(|it| it.help("check that the kernel allows this value"))
    }

    fn assume(&self, host: &mut Host) {
        let bytes = self.value.reveal().as_bytes().into();
        let content = Content { bytes, is_secret: self.value.is_secret };
        host.files.assume(&self.key.path, self.key.metadata.clone(), content);
    }
}
