//! The record of what an archive extracted, `archive-DIGEST.json` in the state directory.
//!
//! A record belongs to a resource's id, because the path of the archive often changes with its
//! version. Only its owner can read it, and it holds digests instead of the URL.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::os::unix::ffi::{OsStrExt as _, OsStringExt as _};
use std::path::{Component, Path, PathBuf};

use serde_json::{Value as Json, json};

use super::stage::Owner;
use crate::diff::sha256_of;
use crate::host::Host;
use crate::problem::Result;
use crate::types::download::Version;
use crate::types::record;

const FORMAT: &str = "strata-archive/1";

/// The member of the record that lists each kind.
const LISTS: [(&str, Kind); 3] = [
    ("files", Kind::File),
    ("own_directories", Kind::OwnDirectory),
    ("shared_directories", Kind::SharedDirectory),
];

pub(super) struct Record {
    /// The resolved `extract_parent`.
    pub(super) parent: PathBuf,
    /// `None` while an extraction is incomplete.
    pub(super) version: Option<Version>,
    pub(super) owner: Owner,
    pub(super) entries: Entries,
}

/// Resolved paths below `extract_parent`. A directory sorts before its contents.
pub(super) type Entries = BTreeSet<(PathBuf, Kind)>;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A file or a link.
    File,
    /// A directory that some version of the archive created.
    OwnDirectory,
    /// A directory in the archive that the host already had.
    SharedDirectory,
}

impl Record {
    /// Returns the path of the current resource's record.
    pub(super) fn path(host: &Host) -> PathBuf {
        host.state.join(format!("archive-{}.json", sha256_of(&*host.pending.current)))
    }

    pub(super) fn load(host: &Host) -> Result<Option<Self>> {
        let path = Self::path(host);
        if !host.files.entry(&path)?.exists() {
            return Ok(None);
        }
        let Some(record) = Self::parse(&host.files.read(&path)?) else {
            return Err(record::damaged(host, &path, FORMAT)
                .help("delete it, and also the path in `creates` to extract the archive again"));
        };
        Ok(Some(record))
    }

    pub(super) fn save(&self, host: &Host, own_paths: &[PathBuf]) -> Result<()> {
        let version = self.version.as_ref().map(Version::to_json);
        let mut record = json!({
            "format": FORMAT,
            "resource": &*host.pending.current,
            "parent": path_to_json(&self.parent),
            "version": version,
            "uid": self.owner.uid,
            "gid": self.owner.gid,
        });
        for (name, wanted) in LISTS {
            let paths = self.entries.iter().filter(|(_, kind)| *kind == wanted);
            let relative = paths.filter_map(|(path, _)| path.strip_prefix(&self.parent).ok());
            record[name] = relative.map(path_to_json).collect();
        }
        record::write(host, &Self::path(host), &record, own_paths)
    }

    fn parse(bytes: &[u8]) -> Option<Self> {
        let record =
            serde_json::from_slice::<Json>(bytes).ok().filter(|json| json["format"] == FORMAT)?;
        let parent = path_from_json(&record["parent"])?;
        let mut entries = Entries::new();
        for (name, kind) in LISTS {
            for relative in record[name].as_array()? {
                let relative = path_from_json(relative)?;
                if !relative.components().all(|part| matches!(part, Component::Normal(_))) {
                    return None;
                }
                entries.insert((parent.join(relative), kind));
            }
        }
        let version = Version::from_json(&record["version"]);
        let id = |name: &str| u32::try_from(record[name].as_u64()?).ok();
        Some(Self { parent, version, owner: Owner { uid: id("uid"), gid: id("gid") }, entries })
    }
}

/// A path that is not UTF-8 becomes a list of bytes.
fn path_to_json(path: &Path) -> Json {
    match path.to_str() {
        Some(text) => text.into(),
        None => path.as_os_str().as_bytes().into(),
    }
}

fn path_from_json(json: &Json) -> Option<PathBuf> {
    if let Some(text) = json.as_str() {
        return Some(text.into());
    }
    let bytes = json.as_array()?.iter().map(|byte| u8::try_from(byte.as_u64()?).ok());
    Some(OsString::from_vec(bytes.collect::<Option<_>>()?).into())
}
