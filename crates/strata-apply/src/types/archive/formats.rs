//! Reads tar and zip files.
//!
//! The references are "ustar Interchange Format" and "pax Extended Header" in POSIX's `pax`, and
//! PKWARE's APPNOTE.TXT.

use std::cell::Cell;
use std::fs::File;
use std::io::{self, BufReader, ErrorKind, Read, Seek as _};

use flate2::read::DeflateDecoder;
use rawzip::time::UtcDateTime;
use rawzip::{CompressionMethod, CreatorSystem, ZipArchive, ZipFileHeaderRecord};
use tar::EntryType;

use super::compression;
use super::stage::{MAX_PATH_BYTES, Member};
use crate::schema::archive::Format;

/// Limits the headers of one tar entry, which are read into memory, and the padding at the end.
/// More fail the resource.
const MAX_HEADER_BYTES: u64 = 16 << 20;

/// Takes the entries of an archive, in their order.
pub(super) trait Receiver {
    /// Adds an entry. As in `tar`, it replaces an earlier one with the same name.
    fn add(
        &mut self,
        name: &[u8],
        member: Member<'_>,
        mode: u32,
        modified: Option<i64>,
    ) -> io::Result<()>;
}

impl Format {
    pub(super) fn unpack(self, mut file: &File, receiver: &mut dyn Receiver) -> io::Result<()> {
        if self == Self::Zip {
            return unzip(file.try_clone()?, receiver);
        }
        file.rewind()?;
        untar(&mut compression::decoder(BufReader::new(file))?, receiver)
    }
}

fn untar(input: &mut dyn Read, receiver: &mut dyn Receiver) -> io::Result<()> {
    let budget = Cell::new(MAX_HEADER_BYTES);
    let mut archive = tar::Archive::new(Metered { input, budget: &budget, has_ended: false });
    for entry in archive.entries()? {
        let mut entry = entry.map_err(bad_header)?;
        // `git archive` writes a global header, and `tar --label` a volume header.
        if !matches!(entry.header().entry_type().as_byte(), b'g' | b'V' | b'x') {
            // The receiver limits the content.
            budget.set(u64::MAX);
            add_tar_entry(&mut entry, receiver)?;
            budget.set(MAX_HEADER_BYTES);
        }
    }
    let mut rest = archive.into_inner();
    // A complete archive ends with blocks of zeros, and the reader stops at the first one.
    if rest.has_ended {
        return Err(io::Error::other("it is truncated"));
    }
    // The checksum of the compression comes last.
    io::copy(&mut rest, &mut io::sink()).map(drop)
}

fn add_tar_entry(
    entry: &mut tar::Entry<'_, impl Read>,
    receiver: &mut dyn Receiver,
) -> io::Result<()> {
    let mode = entry.header().mode().map_err(bad_header)?;
    let mut modified = entry.header().mtime().ok().map(u64::cast_signed);
    let mut is_sparse = false;
    // Binary extended attributes do not always parse, and are not needed.
    for record in entry.pax_extensions()?.into_iter().flatten().flatten() {
        is_sparse |= record.key_bytes().starts_with(b"GNU.sparse.");
        if record.key_bytes() == b"mtime" {
            modified = record.value().ok().and_then(|time| time.split('.').next()?.parse().ok());
        }
    }
    let (name, size) = (entry.path_bytes().into_owned(), entry.size());
    let target = entry.link_name_bytes().unwrap_or_default().into_owned();
    let member = match entry.header().entry_type() {
        _ if is_sparse => Member::Refused("is a sparse file in pax format, which is not supported"),
        EntryType::Symlink => Member::Symlink(&target),
        EntryType::Link => Member::HardLink(&target),
        kind if kind.is_dir() || name.ends_with(b"/") => Member::Directory,
        EntryType::Regular | EntryType::Continuous | EntryType::GNUSparse => {
            Member::File(entry, size)
        }
        _ => Member::Refused("is not a file, directory or link"),
    };
    receiver.add(&name, member, mode, modified)
}

/// The parser's own errors quote the file, which may be an error page that repeats a secret.
fn bad_header(error: io::Error) -> io::Error {
    match error.kind() {
        ErrorKind::Other => io::Error::other("it is not a tar file, or it is damaged"),
        _ => error,
    }
}

fn unzip(file: File, receiver: &mut dyn Receiver) -> io::Result<()> {
    let damaged =
        |error| io::Error::other(format!("it is not a zip file, or it is damaged ({error})"));
    let mut buffer = vec![0; rawzip::RECOMMENDED_BUFFER_SIZE];
    let archive = ZipArchive::from_file(file, &mut buffer).map_err(damaged)?;
    let (mut records, mut count) = (archive.entries(&mut buffer), 0);
    while let Some(record) = records.next_entry().map_err(damaged)? {
        let entry = archive.get_entry(record.wayfinder()).map_err(damaged)?;
        let content: &mut dyn Read = match record.compression_method() {
            CompressionMethod::DEFLATE => &mut DeflateDecoder::new(entry.reader()),
            _ => &mut entry.reader(),
        };
        add_zip_entry(&record, &mut entry.verifying_reader(content), receiver)?;
        count += 1;
    }
    if count < archive.entries_hint() { Err(io::Error::other("it is truncated")) } else { Ok(()) }
}

fn add_zip_entry(
    record: &ZipFileHeaderRecord<'_>,
    content: &mut dyn Read,
    receiver: &mut dyn Receiver,
) -> io::Result<()> {
    // The meaning of the attributes depends on the system (APPNOTE, sections 4.4.2 and 4.4.15).
    let system = record.version_made_by().creator_system();
    let is_unix = matches!(system, CreatorSystem::UNIX | CreatorSystem::MACOS);
    // Some Windows programs write backslashes, although section 4.4.17 forbids them.
    let separate = |&byte| if byte == b'\\' && !is_unix { b'/' } else { byte };
    let name: Vec<u8> = record.file_path().as_ref().iter().map(separate).collect();
    let is_directory = name.ends_with(b"/");
    let mode = match record.external_attributes() >> 16 {
        mode @ 1.. if is_unix => mode,
        _ if is_directory => 0o755,
        _ => 0o644,
    };
    let mut target = Vec::new();
    let member = if is_directory {
        Member::Directory
    } else if record.flags().is_encrypted() {
        Member::Refused("is encrypted")
    } else if ![CompressionMethod::STORE, CompressionMethod::DEFLATE]
        .contains(&record.compression_method())
    {
        Member::Refused("uses a compression method other than deflate")
    } else if record.mode().is_symlink() {
        content.take(MAX_PATH_BYTES as u64).read_to_end(&mut target)?;
        Member::Symlink(&target)
    } else {
        Member::File(content, record.uncompressed_size_hint())
    };
    // A time without a zone (section 4.4.6) counts as UTC, so that all hosts agree.
    let t = record.last_modified();
    let time = UtcDateTime::from_components(
        t.year(),
        t.month(),
        t.day(),
        t.hour(),
        t.minute(),
        t.second(),
        0,
    );
    receiver.add(&name, member, mode, time.map(|time| time.to_unix()))
}

/// Limits how much the tar parser reads, and notices when it reaches the end of the input.
struct Metered<'a> {
    input: &'a mut dyn Read,
    budget: &'a Cell<u64>,
    has_ended: bool,
}

impl Read for Metered<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.input.read(buffer)?;
        self.has_ended |= length == 0 && !buffer.is_empty();
        let Some(rest) = self.budget.get().checked_sub(length as u64) else {
            let message = format!("a header or trailer exceeds {} MiB", MAX_HEADER_BYTES >> 20);
            return Err(io::Error::new(ErrorKind::InvalidData, message));
        };
        self.budget.set(rest);
        Ok(length)
    }
}
