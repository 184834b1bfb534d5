//! A store in a directory, which may be on a shared file system or behind a web server.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::PathBuf;
use std::time::Duration;

use rustix::fs::{AtFlags, Mode, OFlags};
use rustix::io::Errno;
use strata_files::{Disk, SourceError};

use super::{
    Attempt, Backend, INDEX, MAX_INDEX_BYTES, MAX_REPORT_BYTES, MAX_REPORTS, REPORTS, StoreFailure,
    Versioned,
};

/// Publishers lock it while they compare and replace the index.
const LOCK: &str = ".lock";

pub(super) struct Directory {
    pub path: PathBuf,
}

impl Directory {
    /// Writes a file under another name, and then renames it. The umask decides who may read it.
    ///
    /// An agent runs as root, so it follows no link that another writer has put in the store.
    fn write(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let (directory, name) = self.parent_of(name)?;
        let temporary = format!(".new-{:016x}", fastrand::u64(..));
        let flags = OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL | OFlags::CLOEXEC;
        let mut file = File::from(rustix::fs::openat(&directory, &temporary, flags, ANYONE)?);
        let written = file
            .write_all(bytes)
            .and_then(|()| file.sync_all())
            .and_then(|()| Ok(rustix::fs::renameat(&directory, &temporary, &directory, name)?));
        if written.is_err() {
            // The first error is the one to report.
            let _ = rustix::fs::unlinkat(&directory, &temporary, AtFlags::empty());
        }
        written.and_then(|()| directory.sync_all())
    }

    /// Opens the directory of a name. Returns it with the rest of the name.
    fn parent_of<'n>(&self, name: &'n str) -> io::Result<(File, &'n str)> {
        let (inner, name) = name.split_once('/').unwrap_or((".", name));
        Ok((self.open(inner, OFlags::DIRECTORY)?, name))
    }

    fn open(&self, name: &str, flags: OFlags) -> io::Result<File> {
        let flags = flags | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
        Ok(rustix::fs::openat(File::open(&self.path)?, name, flags, ANYONE)?.into())
    }
}

const ANYONE: Mode = Mode::from_bits_truncate(0o666);

impl Backend for Directory {
    fn get(&self, name: &str, limit: u64) -> Attempt<Option<Vec<u8>>> {
        let disk = Disk::unconfined().with_max_file_bytes(limit);
        let bytes = match disk.read(&self.path.join(name).to_string_lossy()) {
            Err(SourceError::TooLarge { .. }) => return Err(StoreFailure::too_large(name, limit)),
            result => result?,
        };
        if bytes.is_none() {
            // A file system that is not mounted yet must not pass for an empty store.
            fs::metadata(&self.path)?;
        }
        Ok(bytes)
    }

    fn put(&self, name: &str, bytes: &[u8]) -> Attempt<()> {
        Ok(self.write(name, bytes)?)
    }

    fn list(&self, directory: &str) -> Attempt<Vec<String>> {
        let entries = match fs::read_dir(self.path.join(directory)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            entries => entries?,
        };
        let mut names = Vec::new();
        for entry in entries {
            names.push(entry?.file_name().to_string_lossy().into_owned());
        }
        Ok(names)
    }

    fn delete(&self, name: &str) -> Attempt<()> {
        let (directory, name) = self.parent_of(name)?;
        match rustix::fs::unlinkat(&directory, name, AtFlags::empty()) {
            Ok(()) | Err(Errno::NOENT) => Ok(()),
            Err(error) => Err(io::Error::from(error).into()),
        }
    }

    fn index(&self) -> Attempt<Option<Versioned>> {
        let bytes = self.get(INDEX, MAX_INDEX_BYTES)?;
        Ok(bytes.map(|bytes| Versioned { version: crate::sha256(&bytes), bytes }))
    }

    fn replace_index(&self, bytes: &[u8], version: Option<&str>) -> Attempt<bool> {
        let lock = self.open(LOCK, OFlags::RDWR | OFlags::CREATE)?;
        lock.lock()?;
        if self.index()?.map(|index| index.version).as_deref() != version {
            return Ok(false);
        }
        self.write(INDEX, bytes)?;
        Ok(true)
    }

    fn reports(&self) -> Attempt<Vec<(String, Vec<u8>)>> {
        let mut reports = Vec::new();
        for name in self.list(REPORTS)? {
            let Some(host) = name.strip_suffix(".json") else { continue };
            if reports.len() == MAX_REPORTS {
                return Err(StoreFailure::too_many_reports());
            }
            // An empty report shows as one that cannot be read, for this host alone.
            let bytes = self.get(&format!("{REPORTS}/{name}"), MAX_REPORT_BYTES);
            reports.push((host.to_owned(), bytes.ok().flatten().unwrap_or_default()));
        }
        Ok(reports)
    }

    fn prepare(&self) -> Attempt<()> {
        // Without its parent, the path is a mistake, or the file system is not mounted.
        for name in ["", "objects", "releases", REPORTS] {
            match fs::create_dir(self.path.join(name)) {
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
                result => result?,
            }
        }
        Ok(File::open(&self.path)?.sync_all()?)
    }

    fn poll_time(&self) -> Duration {
        Duration::from_secs(2)
    }
}

impl From<io::Error> for StoreFailure {
    fn from(error: io::Error) -> Self {
        Self::new(error.to_string(), "check the path, its permissions and the free space")
    }
}

impl From<SourceError> for StoreFailure {
    fn from(error: SourceError) -> Self {
        Self::new(error.message(), error.help())
    }
}
