//! The record of what an archive extracted, `archive-DIGEST.json` in the state directory.
//!
//! A record belongs to a resource's id, because the path of the archive often changes with its
//! version. Only its owner can read it, and it holds digests instead of the URL.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io::Write as _;
use std::os::unix::ffi::{OsStrExt as _, OsStringExt as _};
use std::path::{Component, Path, PathBuf};

use serde_json::{Value as Json, json};
use sha2::{Digest as _, Sha256};

use super::stage::Owner;
use crate::diff;
use crate::host::Host;
use crate::host::disk::Temporary;
use crate::problem::{Context as _, Problem, Result};
use crate::schema::archive::Source;
use crate::schema::download::Remote;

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

/// Identifies an archive by SHA-256 digests.
pub(super) struct Version {
    content: String,
    /// Of the URL without its query. An asset has neither.
    url: Option<String>,
    query: Option<String>,
}

impl Version {
    pub(super) fn new(source: &Source, content: String) -> Self {
        let parts = source.remote().map(Remote::split_url);
        let url = parts.map(|(url, _)| digest(url));
        let query = parts.map(|(_, query)| digest(query));
        Self { content, url, query }
    }

    pub(super) fn has_other_checksum(&self, source: &Source) -> bool {
        source.checksum().is_some_and(|checksum| checksum.reveal() != self.content)
    }

    pub(super) fn has_other_url(&self, source: &Source) -> bool {
        let Some(remote) = source.remote() else { return false };
        let (url, query) = remote.split_url();
        // A signed URL has a new query each time. With a checksum, that cannot mean a new version.
        let has_other_query = remote.checksum.is_none() && self.query != Some(digest(query));
        self.url != Some(digest(url)) || has_other_query
    }
}

impl Record {
    /// Returns the path of the current resource's record.
    pub(super) fn path(host: &Host) -> PathBuf {
        host.state.join(format!("archive-{}.json", digest(&host.pending.current)))
    }

    pub(super) fn load(host: &Host) -> Result<Option<Self>> {
        let path = Self::path(host);
        if !host.files.entry(&path)?.exists() {
            return Ok(None);
        }
        let Some(record) = Self::parse(&host.files.read(&path)?) else {
            let path = host.files.on_disk(&path);
            let message = format!("`{}` is not in the format `{FORMAT}`", path.display());
            return Err(Problem::certain(message)
                .help("delete it, and also the path in `creates` to extract the archive again"));
        };
        Ok(Some(record))
    }

    pub(super) fn save(&self, host: &Host) -> Result<()> {
        let version = self.version.as_ref().map(|version| {
            json!({"sha256": version.content, "url": version.url, "query": version.query})
        });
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
        let path = Self::path(host);
        let written = Temporary::file(&host.files, &path).and_then(|(new, mut file)| {
            file.write_all(format!("{record:#}\n").as_bytes())?;
            file.sync_all()?;
            new.commit()
        });
        written.or_cannot("write", &path)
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
        let text = |name: &str| record["version"][name].as_str().map(str::to_owned);
        let version = text("sha256").map(|content| Version {
            content,
            url: text("url"),
            query: text("query"),
        });
        let id = |name: &str| u32::try_from(record[name].as_u64()?).ok();
        Some(Self { parent, version, owner: Owner { uid: id("uid"), gid: id("gid") }, entries })
    }
}

fn digest(text: &str) -> String {
    diff::hex(&Sha256::digest(text))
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
