//! Reads the contents of files from the object store of one repository.

use std::collections::HashMap;
use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};

use sha1::{Digest as _, Sha1};
use strata_files::path::PathExt as _;
use strata_files::{Disk, Files};

use super::RevisionError;
use super::git;

/// The most bytes of blobs to keep.
const MAX_KEPT_BYTES: usize = 16 << 20;

/// The ids of the empty blob, with SHA-1 and with SHA-256.
const EMPTY_BLOBS: [&str; 2] = [
    "e69de29bb2d1d6434b8b29ae775ad8c2e48c5391",
    "473a0f4c3be8a93681a267e3b1e9a7dcda1185436fe141f7749120a303721813",
];

pub(super) struct Objects {
    root: PathBuf,
    /// Starts with the first read.
    batch: Mutex<Option<Batch>>,
    kept: Mutex<KeptBlobs>,
}

/// Both revisions have most blobs, and every host may read one again. Asking git takes a round trip.
#[derive(Default)]
struct KeptBlobs {
    by_id: HashMap<String, Vec<u8>>,
    bytes: usize,
}

/// One process that reads all files. See "Batch output" in git-cat-file(1).
struct Batch {
    process: Child,
    requests: ChildStdin,
    replies: BufReader<ChildStdout>,
}

impl Objects {
    pub(super) fn new(root: &Path) -> Self {
        Self { root: root.to_owned(), batch: Mutex::new(None), kept: Mutex::default() }
    }

    /// Returns up to `limit` bytes of a blob.
    pub(super) fn read(&self, id: &str, limit: u64) -> Result<Vec<u8>, RevisionError> {
        self.read_or_copy(id, limit, None)
    }

    /// Like [`Self::read`], for a blob that may be checked out at the path `copy`.
    pub(super) fn read_or_copy(
        &self,
        id: &str,
        limit: u64,
        copy: Option<&Path>,
    ) -> Result<Vec<u8>, RevisionError> {
        let is_whole = |bytes: &[u8]| (bytes.len() as u64) < limit;
        if let Some(bytes) = self.kept().by_id.get(id).filter(|it| is_whole(it)) {
            return Ok(bytes.clone());
        }
        let bytes = match copy.and_then(|path| read_copy(id, path, limit)) {
            Some(bytes) => bytes,
            None => self.ask(id, limit)?,
        };
        let mut kept = self.kept();
        if is_whole(&bytes) && kept.bytes + bytes.len() <= MAX_KEPT_BYTES {
            kept.bytes += bytes.len();
            kept.by_id.insert(id.to_owned(), bytes.clone());
        }
        Ok(bytes)
    }

    fn kept(&self) -> MutexGuard<'_, KeptBlobs> {
        self.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn ask(&self, id: &str, limit: u64) -> Result<Vec<u8>, RevisionError> {
        let mut guard = self.batch.lock().unwrap_or_else(PoisonError::into_inner);
        let batch = match &mut *guard {
            Some(batch) => batch,
            none => none.insert(Batch::start(&self.root)?),
        };
        batch.read(id, limit).map_err(|_| {
            *guard = None;
            self.failure(id)
        })
    }

    /// Returns a blob as git would check it out at `path`.
    ///
    /// This takes a process for each file, because a batch gives the size before the conversion.
    pub(super) fn read_converted(&self, id: &str, path: &Path) -> Result<Vec<u8>, RevisionError> {
        let mut option = std::ffi::OsString::from("--path=");
        option.push(path.trim_prefix(&self.root));
        git::output(git::command(&self.root, &["cat-file", "--filters"]).arg(option).arg(id))
    }

    /// Whether git would store a file with other bytes than the disk has.
    pub(super) fn converts(&self, path: &Path) -> Result<bool, RevisionError> {
        let name = path.trim_prefix(&self.root);
        let id = |arguments: &[&str]| git::output(git::command(&self.root, arguments).arg(name));
        Ok(id(&["hash-object", "--"])? != id(&["hash-object", "--no-filters", "--"])?)
    }

    /// Asks again for one object, to get git's reason.
    fn failure(&self, id: &str) -> RevisionError {
        let why = match git::run(&self.root, &["cat-file", "-s", id]) {
            Err(RevisionError::Git(why)) => why,
            _ => "git stopped answering".to_owned(),
        };
        let why = format!("cannot read the object {id}: {why}");
        match git::promisor(&self.root) {
            Ok(Some(_)) => RevisionError::Fetch(why),
            _ => RevisionError::Corrupt(why),
        }
    }
}

pub(super) fn is_empty_blob(id: &str) -> bool {
    EMPTY_BLOBS.contains(&id)
}

/// Reads a file if it is that blob, which takes a fraction of the time that git needs.
///
/// Only the id proves it, because the user may have edited the file by now. See "Object Storage" in Pro Git.
fn read_copy(id: &str, path: &Path, limit: u64) -> Option<Vec<u8>> {
    let bytes = Files::read(&Disk::unconfined(), &path.slashed(), limit).ok()??.into_vec();
    let digest = Sha1::new_with_prefix(format!("blob {}\0", bytes.len())).chain_update(&bytes);
    (hex::encode(digest.finalize()) == id).then_some(bytes)
}

impl Batch {
    fn start(root: &Path) -> io::Result<Self> {
        let mut process = git::command(root, &["cat-file", "--batch"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let requests = process.stdin.take().expect("it is piped");
        let replies = BufReader::new(process.stdout.take().expect("it is piped"));
        Ok(Self { process, requests, replies })
    }

    fn read(&mut self, id: &str, limit: u64) -> io::Result<Vec<u8>> {
        self.requests.write_all(format!("{id}\n").as_bytes())?;
        let mut header = String::new();
        self.replies.read_line(&mut header)?;
        let size = header.split_whitespace().nth(2).and_then(|size| size.parse().ok());
        let size: u64 = size.ok_or(io::ErrorKind::NotFound)?;
        // A newline follows the contents.
        let mut reply = self.replies.by_ref().take(size.saturating_add(1));
        let mut bytes = Vec::new();
        reply.by_ref().take(size.min(limit)).read_to_end(&mut bytes)?;
        io::copy(&mut reply, &mut io::sink())?;
        if reply.limit() == 0 { Ok(bytes) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
    }
}

impl Drop for Batch {
    fn drop(&mut self) {
        // This fails only if the process is already gone.
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_counts_only_while_it_is_the_blob() {
        // From `echo hello | git hash-object --stdin`.
        let id = "ce013625030ba8dba906f756967f9e9ca394464a";
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, "hello\n").unwrap();
        assert_eq!(read_copy(id, file.path(), 100).unwrap(), b"hello\n");
        std::fs::write(&file, "hallo\n").unwrap();
        assert_eq!(read_copy(id, file.path(), 100), None);
    }
}
