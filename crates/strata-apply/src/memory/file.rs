//! The file of a record, in the format `strata-managed/1`.
//!
//! Each line is JSON. The first names the format and the owner. Items and traces follow as the *body*, and then the
//! notes of a run that has not ended. The end of a run replaces the whole file. The first line has a checksum
//! of the body, because a file that has lost some lines would otherwise look whole.
//!
//! A record without leftovers ends with the fingerprint of its resources. The next run of the same resources
//! then has nothing to parse and nothing to write.

use std::collections::BTreeSet;
use std::fs::File;
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;
use serde::{Deserialize, Serialize};
use strata_manifest::FactDigests;

use super::item::{Item, ItemKey};
use super::record::Record;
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
    /// `None` if there is no file yet.
    header: Option<Header>,
    bytes: Vec<u8>,
}

#[derive(Serialize, Deserialize)]
struct Header {
    format: String,
    #[serde(flatten)]
    owner: OwnerName,
    /// See [`Record::release`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    release: Option<u64>,
    /// See [`Record::other_labels`].
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    other_labels: BTreeSet<String>,
    /// See [`Record::facts`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    facts: Option<FactDigests>,
    /// Earlier releases wrote none.
    #[serde(default)]
    body: Option<Checksum>,
}

#[derive(PartialEq, Eq, Serialize, Deserialize)]
struct Checksum {
    bytes: usize,
    sha256: String,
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
    /// `None` if there is no file.
    pub(super) owner: Option<OwnerName>,
    pub(super) record: Record,
    /// Whether a run has not ended. Its notes are in the record already.
    pub(super) has_notes: bool,
}

impl Checksum {
    fn of(body: &[u8]) -> Self {
        Self { bytes: body.len(), sha256: diff::sha256_of(body) }
    }
}

impl Header {
    /// Reads the first line of a file. Returns `None` if that line or the body is damaged.
    fn of(bytes: &[u8]) -> Option<Self> {
        let (line, rest) = bytes.split_at(bytes.iter().position(|byte| *byte == b'\n')? + 1);
        let header: Self = serde_json::from_slice(line).ok()?;
        if let Some(checksum) = &header.body
            && Checksum::of(rest.get(..checksum.bytes)?) != *checksum
        {
            return None;
        }
        (header.format == FORMAT).then_some(header)
    }
}

impl RecordFile {
    pub(super) fn of(owner: &OwnerName, host: &Host) -> Result<Self> {
        Self::read(host.state.join(DIRECTORY).join(file_name(owner)), host)
    }

    /// Reads the files of all owners, except for `own`.
    pub(super) fn all(host: &Host, own: &[OwnerName]) -> Result<Vec<Self>> {
        let directory = host.files.target(&host.state.join(DIRECTORY))?;
        let entries =
            if directory.exists() { host.files.list(&directory.path)? } else { Vec::new() };
        let own: Vec<_> = own.iter().map(|owner| directory.path.join(file_name(owner))).collect();
        let mut files = Vec::new();
        for entry in entries {
            if !own.contains(&entry.path) && entry.path.extension() == Some("jsonl".as_ref()) {
                files.push(Self::read(entry.path, host)?);
            }
        }
        Ok(files)
    }

    fn read(path: PathBuf, host: &Host) -> Result<Self> {
        let Some(bytes) = host.files.read_if_present(&path)? else {
            return Ok(Self { path, header: None, bytes: Vec::new() });
        };
        let header = Header::of(&bytes).ok_or_else(|| damaged(host, &path))?;
        Ok(Self { path, header: Some(header), bytes })
    }

    pub(super) const fn exists(&self) -> bool {
        self.header.is_some()
    }

    /// Returns the [release](Record::release) that the record had when the run began.
    pub(super) fn release(&self) -> Option<u64> {
        self.header.as_ref()?.release
    }

    pub(super) fn is_settled(&self, fingerprint: u64) -> bool {
        self.bytes.ends_with(&json_line(&Line::Settled(fingerprint)))
    }

    pub(super) fn parse(&self, host: &Host) -> Result<Parsed> {
        let Some(header) = &self.header else { return Ok(Parsed::default()) };
        let mut parsed = Parsed { owner: Some(header.owner.clone()), ..Parsed::default() };
        parsed.record.release = header.release;
        parsed.record.facts.clone_from(&header.facts);
        parsed.record.other_labels.clone_from(&header.other_labels);
        let mut notes = Vec::new();
        for line in self.bytes.split_inclusive(|byte| *byte == b'\n').skip(1) {
            match serde_json::from_slice(line) {
                Ok(Line::Item(key, item)) => _ = parsed.record.items.insert(key, item),
                Ok(Line::Trace(trace)) => parsed.record.traces.add(trace),
                Ok(Line::Settled(_)) => {}
                Ok(Line::Note(note)) => notes.push(note),
                // A full disk or a power cut can leave half a note.
                Err(_) if !line.ends_with(b"\n") && !line.starts_with(b"{\"item") => {
                    parsed.has_notes = true;
                }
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
        let mut body = Vec::new();
        for (key, item) in &record.items {
            body.extend(json_line(&Line::Item(key.clone(), item.clone())));
        }
        for trace in record.traces.iter() {
            body.extend(json_line(&Line::Trace(trace.clone())));
        }
        if let Some(fingerprint) = settled {
            body.extend(json_line(&Line::Settled(fingerprint)));
        }
        let header = Header {
            format: FORMAT.to_owned(),
            owner: owner.clone(),
            release: record.release,
            facts: record.facts.clone(),
            other_labels: record.other_labels.clone(),
            body: Some(Checksum::of(&body)),
        };
        [json_line(&header), body].concat()
    }

    pub(super) fn has(&self, text: &[u8]) -> bool {
        self.bytes == text
    }

    pub(super) fn replace(&mut self, host: &Host, text: Vec<u8>) -> Result<()> {
        write_state(host, &self.path, &text)?;
        self.bytes = text;
        Ok(())
    }

    pub(super) fn remove(&self, host: &Host) -> Result<()> {
        disk::remove(&host.files, &self.path, false).or_cannot("remove", &self.path)
    }

    pub(super) fn open_for_notes(&self, host: &Host) -> Result<File> {
        disk::open(&host.files, &self.path, OFlags::WRONLY | OFlags::APPEND)
            .or_cannot("open", &self.path)
    }
}

fn file_name(owner: &OwnerName) -> String {
    format!("{}.jsonl", &diff::sha256_of(json_line(owner))[..32])
}

/// It is empty for a path that is not UTF-8, which is then not remembered.
fn json_line(value: &impl Serialize) -> Vec<u8> {
    let Ok(mut line) = serde_json::to_vec(value) else { return Vec::new() };
    line.push(b'\n');
    line
}

fn damaged(host: &Host, path: &Path) -> Problem {
    Problem::certain(format!(
        "the record `{}` is damaged, or not in the format `{FORMAT}`",
        host.files.on_disk(path).display()
    ))
    .help("restore it, use the Strata that wrote it, or delete the file to forget its leftovers")
}
