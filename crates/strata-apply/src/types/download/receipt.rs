//! The record of where a download came from, `download-DIGEST.json` in the state directory.
//!
//! A receipt belongs to the path that shows that the work is done: the file, or the `creates` of an archive.
//! So it outlasts a new name of the resource. It holds digests instead of the URL, which may have a token.
//!
//! A host that has the path but no receipt *adopts* the declared version: it writes the receipt, and changes
//! nothing else. So each later change of the URL is noticed.

use std::path::{Path, PathBuf};

use serde_json::{Value as Json, json};

use super::version::Version;
use crate::change::{Change, Step};
use crate::diff::sha256_of;
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::types::record;

const FORMAT: &str = "strata-download/1";

pub(in crate::types) struct Receipt {
    /// The path that the receipt belongs to, as the resource has it.
    pub subject: PathBuf,
    /// `None` while a download replaces another.
    pub version: Option<Version>,
}

impl Receipt {
    pub(in crate::types) fn load(host: &Host, subject: &Path) -> Result<Option<Self>> {
        let path = location(host, subject);
        if !host.files.entry(&path)?.exists() {
            return Ok(None);
        }
        match serde_json::from_slice::<Json>(&host.files.read(&path)?) {
            Ok(json) if json["format"] == FORMAT => {
                let version = Version::from_json(&json["version"]);
                Ok(Some(Self { subject: subject.to_owned(), version }))
            }
            _ => Err(record::damaged(host, &path, FORMAT)
                .help(format!("delete it, and also `{}` to download it again", subject.display()))),
        }
    }

    pub(in crate::types) fn satisfies(&self, declared: &Version) -> bool {
        self.version.as_ref().is_some_and(|version| version.satisfies(declared))
    }

    /// Runs `replace`, which puts `version` on the host. If that is cut short, the next run downloads again.
    pub(in crate::types) fn around(
        host: &mut Host,
        subject: &Path,
        own_paths: &[PathBuf],
        version: Version,
        replace: impl FnOnce(&mut Host) -> Result<()>,
    ) -> Result<()> {
        let mut receipt = Self { subject: subject.to_owned(), version: None };
        receipt.save(host, own_paths).map_err(Problem::harmless)?;
        replace(host)?;
        receipt.version = Some(version);
        receipt.save(host, own_paths)
    }

    /// Adds the step that adopts `declared`, unless the host's `receipt` has that already.
    pub(in crate::types) fn adopt(
        mut change: Change,
        subject: &Path,
        receipt: Option<Self>,
        declared: Version,
    ) -> Change {
        if receipt.and_then(|it| it.version).is_some_and(|recorded| recorded.covers(&declared)) {
            return change;
        }
        change.is_upkeep = change.steps.is_empty();
        change.step(Self { subject: subject.to_owned(), version: Some(declared) })
    }

    fn save(&self, host: &Host, own_paths: &[PathBuf]) -> Result<()> {
        let version = self.version.as_ref().map(Version::to_json);
        let receipt = json!({"format": FORMAT, "version": version});
        record::write(host, &location(host, &self.subject), &receipt, own_paths)
    }
}

impl Step for Receipt {
    fn perform(&self, host: &mut Host) -> Result<()> {
        self.save(host, &[])
    }

    fn assume(&self, _: &mut Host) {}
}

fn location(host: &Host, subject: &Path) -> PathBuf {
    let name = sha256_of(subject.as_os_str().as_encoded_bytes());
    host.state.join(format!("download-{name}.json"))
}
