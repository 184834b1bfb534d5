//! Unpacks the archive of a release. It makes only files and directories, so no entry can lead another astray.

use std::fs::{self, OpenOptions};
use std::io::{self, Read};
use std::path::{Component, Path, PathBuf};

use flate2::read::{DeflateDecoder, MultiGzDecoder};
use lzma_rust2::XzReader;
use rawzip::{CompressionMethod, ZipArchive};
use strata_diagnostics::{Diagnostic, one_line};
use tar::{Entry, EntryType};

use crate::{Result, failure};

/// The entries in a module's archive. More are an error.
const MAX_ENTRIES: usize = 100_000;
/// The size of a module's archive, unpacked. A larger one is an error.
const MAX_UNPACKED_BYTES: u64 = 1 << 30;
/// The memory of the decoder for xz. `xz -9` needs half of it.
const MAX_XZ_KIBIBYTES: u32 = 128 << 10;

/// Returns the module's directory in `target`. As in r10k, it is that of the topmost `metadata.json`.
pub(super) fn unpack(bytes: &[u8], target: &Path) -> Result<PathBuf> {
    let target = target.join("files");
    let root = untar(MultiGzDecoder::new(bytes), &target).and_then(|roots| {
        let root = roots.into_iter().min_by_key(|it| it.as_os_str().len());
        root.ok_or_else(|| io::Error::other("it has no `metadata.json`"))
    });
    Ok(target.join(root.map_err(|error| cannot_unpack(&error))?))
}

/// Returns the directory in `target` that has all files of the archive.
pub(super) fn unpack_whole(bytes: &[u8], format: &str, target: &Path) -> Result<PathBuf> {
    let target = target.join("files");
    let unpacked = fs::create_dir(&target).and_then(|()| match format {
        "zip" => unzip(bytes, &target),
        "tar.gz" | "tgz" => untar(MultiGzDecoder::new(bytes), &target).map(drop),
        "tar.xz" | "txz" => {
            untar(XzReader::new_mem_limit(bytes, true, MAX_XZ_KIBIBYTES), &target).map(drop)
        }
        _ => Err(io::Error::other("Strata reads only `zip`, `tar.gz` and `tar.xz`")),
    });
    unpacked.map(|()| target).map_err(|error| cannot_unpack(&error))
}

/// Returns the format of an archive by its first bytes.
pub(super) const fn format_of(bytes: &[u8]) -> &'static str {
    match bytes {
        [b'P', b'K', ..] => "zip",
        [0x1f, 0x8b, ..] => "tar.gz",
        [0xfd, b'7', b'z', ..] => "tar.xz",
        _ => "",
    }
}

fn cannot_unpack(error: &io::Error) -> Box<Diagnostic> {
    let help = match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => "free some disk space",
        _ => "tell the author of the module",
    };
    failure(format!("cannot unpack its archive: {}", one_line(&error.to_string())), help)
}

fn check_size(count: usize, size: u64) -> io::Result<()> {
    if count < MAX_ENTRIES && size <= MAX_UNPACKED_BYTES {
        return Ok(());
    }
    Err(io::Error::other(format!(
        "it has more than {MAX_ENTRIES} files or {MAX_UNPACKED_BYTES} bytes"
    )))
}

/// A symbolic link becomes a file with the name of its target, as it does for Terraform.
fn unzip(bytes: &[u8], target: &Path) -> io::Result<()> {
    let archive = ZipArchive::from_slice(bytes).map_err(io::Error::other)?;
    let mut size = 0;
    for (count, record) in archive.entries().enumerate() {
        let record = record.map_err(io::Error::other)?;
        let name = String::from_utf8_lossy(record.file_path().as_ref()).replace('\\', "/");
        let path = target.join(inside(Path::new(&name))?);
        if name.ends_with('/') {
            fs::create_dir_all(path)?;
        } else {
            let entry = archive.get_entry(record.wayfinder()).map_err(io::Error::other)?;
            let content: &mut dyn Read = match record.compression_method() {
                CompressionMethod::DEFLATE => &mut DeflateDecoder::new(entry.data()),
                _ => &mut entry.data(),
            };
            let mut content = entry.verifying_reader(content).take(MAX_UNPACKED_BYTES + 1 - size);
            size += io::copy(&mut content, &mut fs::File::create(with_parent(path)?)?)?;
        }
        check_size(count, size)?;
    }
    Ok(())
}

/// Returns the directories that have a `metadata.json`.
fn untar(content: impl Read, target: &Path) -> io::Result<Vec<PathBuf>> {
    let mut archive = tar::Archive::new(content.take(2 * MAX_UNPACKED_BYTES));
    let mut roots = Vec::new();
    let mut size = 0_u64;
    for (count, entry) in archive.entries()?.enumerate() {
        let mut entry = entry?;
        let path = inside(&entry.path()?)?;
        // A hard link becomes a copy.
        let original = match (entry.header().entry_type(), entry.link_name()?) {
            (EntryType::Link, Some(name)) => Some(target.join(inside(&name)?)),
            _ => None,
        };
        let own_size = original
            .as_ref()
            .map_or(Ok(entry.size()), |it| Ok::<_, io::Error>(it.metadata()?.len()))?;
        size = size.saturating_add(own_size);
        check_size(count, size)?;
        match (entry.header().entry_type(), original) {
            (EntryType::Directory, _) => fs::create_dir_all(target.join(&path))?,
            (EntryType::Regular | EntryType::Continuous, _) => {
                write(&mut entry, &with_parent(target.join(&path))?)?;
                if path.ends_with("metadata.json") {
                    roots.extend(path.parent().map(Path::to_owned));
                }
            }
            (_, Some(original)) => drop(fs::copy(original, with_parent(target.join(&path))?)?),
            // r10k leaves out symbolic links too.
            (EntryType::Symlink | EntryType::XGlobalHeader, _) => {}
            _ => {
                let why = format!("`{}` is neither a file nor a directory", path.display());
                return Err(io::Error::other(why));
            }
        }
    }
    Ok(roots)
}

fn inside(path: &Path) -> io::Result<PathBuf> {
    if path.components().all(|it| matches!(it, Component::Normal(_) | Component::CurDir)) {
        return Ok(path.components().filter(|it| *it != Component::CurDir).collect());
    }
    Err(io::Error::other(format!("`{}` is outside the module", path.display())))
}

fn with_parent(path: PathBuf) -> io::Result<PathBuf> {
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    Ok(path)
}

fn write(entry: &mut Entry<'_, impl Read>, path: &Path) -> io::Result<()> {
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(
        &mut options,
        if entry.header().mode()? & 0o100 == 0 { 0o644 } else { 0o755 },
    );
    if io::copy(entry, &mut options.open(path)?)? < entry.size() {
        return Err(io::Error::other("it is cut off"));
    }
    Ok(())
}
