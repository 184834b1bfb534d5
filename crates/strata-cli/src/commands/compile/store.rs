//! Writes bundles, and decides what happens to those that already exist.

use std::ffi::OsStr;
use std::fs;
use std::io::{self, Write as _};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use strata_diagnostics::Diagnostic;
use strata_files::path::PathExt as _;
use strata_manifest::Failure;
use strata_manifest::bundle::{Bundle, Encoded, Project};
use strata_sources::publish::{self, PublishError, Publisher};

use crate::input;

/// A directory of bundles.
pub(super) struct BundleDirectory<'a> {
    directory: &'a Path,
    publisher: Publisher,
    may_replace: bool,
    kept: AtomicUsize,
    nameless: AtomicUsize,
    replaced: AtomicUsize,
}

impl<'a> BundleDirectory<'a> {
    /// Opens a directory, creating its last component if needed.
    pub(super) fn create(directory: &'a Path, may_replace: bool) -> Result<Self, Failure> {
        if let Err(error) = fs::create_dir(directory)
            && error.kind() != io::ErrorKind::AlreadyExists
        {
            let message = format!("cannot create the directory `{}`: {error}", directory.slashed());
            let hint = "check that its parent exists and is writable";
            return Err(Failure::of_operation(Diagnostic::error("io", message).hint(hint)));
        }
        Self::open(directory, may_replace)
    }

    fn open(directory: &'a Path, may_replace: bool) -> Result<Self, Failure> {
        let publisher = Publisher::open(directory).map_err(write_error)?;
        let [kept, nameless, replaced] = Default::default();
        Ok(Self { directory, publisher, may_replace, kept, nameless, replaced })
    }

    /// Writes a bundle, unless an equal one is there.
    pub(super) fn put(&self, name: &OsStr, new: &Encoded) -> Result<(), Failure> {
        let path = self.directory.join(name);
        let Some(bytes) = existing(&path)? else {
            return self.publisher.create_new(name, &new.bytes).map_err(write_error);
        };
        if bytes == new.bytes {
            self.kept.fetch_add(1, Ordering::Relaxed);
            return Ok(());
        }
        // A damaged bundle can be replaced, but a slip such as `--out main.hcl` must do no harm.
        if path.extension() != Some("bundle".as_ref()) && Bundle::read(&bytes).is_err() {
            return Err(in_the_way(&path, "a bundle"));
        }
        if self.may_replace {
            self.publisher.replace(name, &bytes, &new.bytes).map_err(write_error)?;
            self.replaced.fetch_add(1, Ordering::Relaxed);
        } else if only_lacks_names(&bytes, new) {
            self.nameless.fetch_add(1, Ordering::Relaxed);
        } else {
            // Without the file's name, all hosts share one error.
            let message =
                format!("a different bundle already exists in `{}`", self.directory.slashed());
            return Err(refusal(message, "pass `--replace` to replace it"));
        }
        Ok(())
    }

    pub(super) fn sync(&self) -> Result<(), Failure> {
        self.publisher.sync().map_err(write_error)
    }

    /// Says what happened to the existing bundles.
    pub(super) fn notes(&self) -> Vec<String> {
        let counts = [
            (&self.replaced, "replaced"),
            (&self.kept, "unchanged"),
            (
                &self.nameless,
                "unchanged, but without the name of the host or the project; `--replace` adds it",
            ),
        ];
        let counts = counts.map(|(count, what)| (count.load(Ordering::Relaxed), what)).into_iter();
        counts
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| format!("{count} {what}"))
            .collect()
    }
}

/// Whether an existing bundle is the same as a new one, apart from the names that it lacks.
fn only_lacks_names(existing: &[u8], new: &Encoded) -> bool {
    let (Ok(old), Ok(new)) = (Bundle::read(existing), Bundle::read(&new.bytes)) else {
        return false;
    };
    // Version 3 does not say whether the name is a guess.
    let is_same_project = |own: &Project| {
        new.project().is_some_and(|new| {
            new.is_name_guessed && new.name == own.name && new.prunes == own.prunes
        })
    };
    old.digest() == new.digest()
        && old.project().is_none_or(is_same_project)
        && old.host().is_none_or(|host| new.host() == Some(host))
}

/// Writes the bundle of `--out`. Without `may_replace`, even an equal bundle is in the way.
pub(super) fn write_one(path: &Path, bundle: &Encoded, may_replace: bool) -> Result<(), Failure> {
    if path == Path::new("-") {
        return write_out(&bundle.bytes);
    }
    let Some((directory, name)) = path.parent().zip(path.file_name()).filter(|_| may_replace)
    else {
        return publish::create_new(path, &bundle.bytes).map_err(write_error);
    };
    let store = BundleDirectory::open(directory, may_replace)?;
    store.put(name, bundle)?;
    store.sync()
}

/// Unlike for other output, a closed pipe is an error: half a bundle is useless.
fn write_out(bundle: &[u8]) -> Result<(), Failure> {
    let mut output = io::stdout().lock();
    output.write_all(bundle).and_then(|()| output.flush()).map_err(|error| {
        let message = format!("cannot write the bundle to standard output: {error}");
        Failure::of_operation(Diagnostic::error("bundle-write", message))
    })
}

fn existing(path: &Path) -> Result<Option<Vec<u8>>, Failure> {
    match path.symlink_metadata() {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Ok(found) if !found.is_file() => Err(in_the_way(path, "a regular file")),
        _ => input::file(path).map(Some).map_err(|error| {
            Failure::of_operation(error.diagnostic(&input::name(path), "io", input::CHECK_PATH))
        }),
    }
}

fn in_the_way(path: &Path, wanted: &str) -> Failure {
    let message = format!("`{}` already exists and is not {wanted}", path.slashed());
    refusal(message, "remove it, or choose another name")
}

fn write_error(error: PublishError) -> Failure {
    match error {
        PublishError::Exists { path } => refusal(
            format!("`{}` already exists", path.slashed()),
            "choose another name, or pass `--replace` if it is a bundle",
        ),
        PublishError::Io { path, source } => refusal(
            format!("cannot write `{}`: {source}", path.slashed()),
            "check that its directory exists, is writable and has free space",
        ),
        other @ PublishError::Changed { .. } => refusal(other.message(), "run the command again"),
    }
}

fn refusal(message: String, hint: &str) -> Failure {
    Failure::of_operation(Diagnostic::error("bundle-write", message).hint(hint))
}
