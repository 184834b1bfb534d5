//! Files in memory, and archives that depend on nothing else.

use std::collections::BTreeSet;
use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::rc::Rc;

use flate2::Compression;
use flate2::write::{DeflateEncoder, GzEncoder};
use rawzip::time::UtcDateTime;
use rawzip::{CompressionMethod, ZipArchiveWriter};
use tar::{EntryType, Header};

use super::{Result, cannot};

#[derive(Clone)]
pub(super) struct File {
    /// Relative, with `/` between names.
    pub(super) path: String,
    pub(super) bytes: Rc<[u8]>,
    pub(super) mode: u32,
}

impl File {
    pub(super) fn new(path: impl Into<String>, bytes: impl AsRef<[u8]>) -> Self {
        Self { path: path.into(), bytes: bytes.as_ref().into(), mode: 0o644 }
    }

    pub(super) fn below(&self, directory: &str) -> Self {
        Self { path: format!("{directory}/{}", self.path), ..self.clone() }
    }

    pub(super) fn write(&self, directory: &Path) -> Result<()> {
        let path = directory.join(&self.path);
        Ok(fs::write(&path, &self.bytes).map_err(cannot("write", &path))?)
    }
}

/// Adds the directories above the files. Everything belongs to root.
pub(super) fn tar(files: &[File], time: u64) -> Result<Vec<u8>> {
    let mut archive = tar::Builder::new(Vec::new());
    let mut add = |path: &str, kind, mode, bytes: &[u8]| {
        let mut header = Header::new_gnu();
        header.set_entry_type(kind);
        header.set_mode(mode);
        header.set_uid(0);
        header.set_gid(0);
        header.set_mtime(time);
        header.set_size(bytes.len() as u64);
        archive.append_data(&mut header, path, bytes)
    };
    let mut directories = BTreeSet::new();
    for file in files {
        for (end, _) in file.path.match_indices('/') {
            if directories.insert(&file.path[..=end]) {
                add(&file.path[..=end], EntryType::Directory, 0o755, &[])?;
            }
        }
        add(&file.path, EntryType::Regular, file.mode, &file.bytes)?;
    }
    Ok(archive.into_inner()?)
}

pub(super) fn gzip(bytes: &[u8]) -> Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes)?;
    Ok(encoder.finish()?)
}

pub(super) fn tar_gz(files: &[File], time: u64) -> Result<Vec<u8>> {
    gzip(&tar(files, time)?)
}

pub(super) fn zip(files: &[File], time: u64) -> Result<Vec<u8>> {
    /// `S_IFREG`. Without it, pip ignores the mode.
    const REGULAR: u32 = 0o100_000;
    let mut archive = ZipArchiveWriter::new(Vec::new());
    for file in files {
        let (mut entry, config) = archive
            .new_file(file.path.as_str())
            .compression_method(CompressionMethod::DEFLATE)
            .last_modified(UtcDateTime::from_unix(time.try_into()?))
            .unix_permissions(REGULAR | file.mode)
            .start()?;
        let mut writer = config.wrap(DeflateEncoder::new(&mut entry, Compression::best()));
        writer.write_all(&file.bytes)?;
        let (encoder, descriptor) = writer.finish()?;
        encoder.finish()?;
        entry.finish(descriptor)?;
    }
    Ok(archive.finish()?)
}
