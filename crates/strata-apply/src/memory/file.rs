//! The file of a record, in the format `strata-managed/1`.
//!
//! Each line is JSON. The first names the format and the owner. Items and traces follow, and then the
//! notes of a run that has not ended. The end of a run replaces the whole file.
//!
//! A record without leftovers ends with the fingerprint of its resources. The next run of the same resources
//! then has nothing to parse and nothing to write.

use std::fs::File;
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;
use serde::{Deserialize, Serialize};

use super::record::{Item, ItemKey, Record};
use super::trace::Trace;
use crate::diff;
use crate::host::journal::Note;
use crate::host::{Host, disk};
use crate::problem::{Context as _, Problem, Result};
use crate::run::write_state;
use crate::source::OwnerName;

const FORMAT: &str = "strata-managed/1";
const DIRECTORY: &str = "managed";

pub(super) struct RecordFile {
    path: PathBuf,
    /// Empty if there is no file yet.
    bytes: Vec<u8>,
}

#[derive(Serialize, Deserialize)]
struct Header {
    format: String,
    #[serde(flatten)]
    owner: OwnerName,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    Item(ItemKey, Item),
    Trace(Trace),
    Settled(u64),
    Note(Note),
}

/// The contents of a [`RecordFile`].
#[derive(Default)]
pub(super) struct Parsed {
    pub(super) record: Record,
    /// Whether a run has not ended. Its notes are in the record already.
    pub(super) has_notes: bool,
}

impl RecordFile {
    pub(super) fn of(owner: &OwnerName, host: &Host) -> Result<Self> {
        let digest = diff::sha256_of(&json_line(owner));
        Self::read(host.state.join(DIRECTORY).join(format!("{}.jsonl", &digest[..32])), host)
    }

    /// Reads the files of all owners, except for `own`.
    pub(super) fn all(host: &Host, own: Option<&Self>) -> Result<Vec<Self>> {
        let directory = host.files.target(&host.state.join(DIRECTORY))?;
        let entries =
            if directory.exists() { host.files.list(&directory.path)? } else { Vec::new() };
        let mut files = Vec::new();
        for entry in entries {
            let is_own = own.is_some_and(|own| own.path.file_name() == entry.path.file_name());
            if !is_own && entry.path.extension() == Some("jsonl".as_ref()) {
                files.push(Self::read(entry.path, host)?);
            }
        }
        Ok(files)
    }

    fn read(path: PathBuf, host: &Host) -> Result<Self> {
        let exists = host.files.target(&path)?.exists();
        let bytes = if exists { host.files.read(&path)? } else { Vec::new() };
        Ok(Self { path, bytes })
    }

    pub(super) fn exists(&self) -> bool {
        !self.bytes.is_empty()
    }

    pub(super) fn is_settled(&self, fingerprint: u64) -> bool {
        self.bytes.ends_with(&json_line(&Line::Settled(fingerprint)))
    }

    pub(super) fn parse(&self, host: &Host) -> Result<Parsed> {
        let mut lines = self.bytes.split_inclusive(|byte| *byte == b'\n');
        let Some(first) = lines.next() else { return Ok(Parsed::default()) };
        if !serde_json::from_slice::<Header>(first).is_ok_and(|header| header.format == FORMAT) {
            return Err(damaged(host, &self.path));
        }
        let mut parsed = Parsed::default();
        let mut notes = Vec::new();
        for line in lines {
            match serde_json::from_slice(line) {
                Ok(Line::Item(key, item)) => _ = parsed.record.items.insert(key, item),
                Ok(Line::Trace(trace)) => parsed.record.traces.add(trace),
                Ok(Line::Settled(_)) => {}
                Ok(Line::Note(note)) => notes.push(note),
                // A full disk or a power cut can leave half a note.
                Err(_) if !line.ends_with(b"\n") => parsed.has_notes = true,
                Err(_) => return Err(damaged(host, &self.path)),
            }
        }
        parsed.has_notes |= !notes.is_empty();
        notes.pop_if(|last| matches!(last, Note::Path(change) if !change.has_happened(host)));
        parsed.record.replay(notes);
        Ok(parsed)
    }

    /// Returns the text for a record. `settled` is the fingerprint of its resources, if it has no leftovers.
    pub(super) fn text(owner: &OwnerName, record: &Record, settled: Option<u64>) -> Vec<u8> {
        let mut text = json_line(&Header { format: FORMAT.to_owned(), owner: owner.clone() });
        for (key, item) in &record.items {
            text.extend(json_line(&Line::Item(key.clone(), item.clone())));
        }
        for trace in record.traces.iter() {
            text.extend(json_line(&Line::Trace(trace.clone())));
        }
        if let Some(fingerprint) = settled {
            text.extend(json_line(&Line::Settled(fingerprint)));
        }
        text
    }

    pub(super) fn has(&self, text: &[u8]) -> bool {
        self.bytes == text
    }

    pub(super) fn replace(&mut self, host: &Host, text: Vec<u8>) -> Result<()> {
        write_state(host, &self.path, &text)?;
        self.bytes = text;
        Ok(())
    }

    pub(super) fn open_for_notes(&self, host: &Host) -> Result<File> {
        disk::open(&host.files, &self.path, OFlags::WRONLY | OFlags::APPEND)
            .or_cannot("open", &self.path)
    }
}

/// It is empty for a path that is not UTF-8, which is then not remembered.
fn json_line(value: &impl Serialize) -> Vec<u8> {
    let Ok(mut line) = serde_json::to_vec(value) else { return Vec::new() };
    line.push(b'\n');
    line
}

fn damaged(host: &Host, path: &Path) -> Problem {
    Problem::certain(format!(
        "`{}` is not in the format `{FORMAT}`",
        host.files.on_disk(path).display()
    ))
    .help("use the Strata that wrote it, or delete the file to forget its leftovers")
}
