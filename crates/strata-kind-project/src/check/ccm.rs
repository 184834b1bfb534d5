//! Checks a CCM manifest as `plan` and `render` do, with nothing but the files of the site.
//!
//! A template may read things that only a host has, such as `/etc/passwd` or a key-value store. The check then skips
//! that part of the manifest, and adds a note.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

#[cfg(unix)]
use std::path::{Path, PathBuf};
use strata_ccm::environment::World;
use strata_ccm::manifest::{Inputs, Manifest};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_expr::value::string_of_bytes;
use strata_files::Files;
use strata_files::path::{join, parent};
use strata_site::layers::Reading;
use strata_value::{Map, Value};

const HOST_FILE: &str = "a file of the host";

/// Serves the files that come with a manifest, and records each request for anything else.
struct SiteWorld<'w> {
    files: &'w dyn Files,
    /// The directory of the manifest.
    directory: &'w str,
    /// The things that were requested and are not available, in words for the notes.
    lacking: RefCell<BTreeSet<&'static str>>,
    /// Set by each such request, and cleared when the check has skipped the part that made it.
    has_guessed: Cell<bool>,
}

/// Returns the errors for a host, and notes about what was not checked.
pub(super) fn check(file: &SourceFile, facts: &Map, reading: &Reading) -> Diagnostics {
    let world = SiteWorld {
        files: &*reading.files,
        directory: parent(file.name()),
        lacking: RefCell::default(),
        has_guessed: Cell::new(false),
    };
    let has_guessed = || world.has_guessed.take();
    let mut inputs =
        Inputs::new(facts, &reading.sources, &world).built_in_facts(strata_facts::built_in_names());
    if let Some(now) = reading.now {
        inputs = inputs.at_time(now);
    }

    let mut found = Diagnostics::new();
    #[cfg(unix)]
    found.extend(strata_apply::ManifestSource::new(inputs, &world).check(file, &has_guessed));
    // Run the check of `render` only if that of `plan` finds nothing, because it has most of the same errors in other words.
    if found.is_empty() {
        found = match Manifest::read(file) {
            Ok(manifest) => manifest.check(&inputs, &has_guessed),
            Err(errors) => errors,
        };
    }
    for what in world.lacking.take() {
        let message = format!("did not fully check the manifest, because it reads {what}");
        let hint = "run `strata plan` on a host";
        found.push(Diagnostic::info("catalog-incomplete", message).hint(hint));
    }
    found
}

impl SiteWorld<'_> {
    /// Records a request for something that only a host has. Returns the error for the template.
    fn lack(&self, what: &'static str) -> String {
        self.lacking.borrow_mut().insert(what);
        self.has_guessed.set(true);
        format!("lint does not read {what}")
    }
}

impl World for SiteWorld<'_> {
    fn read_file(&self, path: &str) -> Result<Value, String> {
        if path.starts_with('/') {
            return Err(self.lack(HOST_FILE));
        }
        let path = join(self.directory, path);
        if self.files.is_secret(&path) {
            return Err(self.lack("an encrypted file"));
        }
        match self.files.read(&path, u64::MAX) {
            Ok(Some(contents)) => Ok(string_of_bytes(contents.into_vec())),
            Ok(None) => Err(format!("cannot read `{path}`: it does not exist")),
            // A run has a higher size limit than Strata has for a site, so this file is only unchecked, and no error.
            Err(error) if error.too_large => Err(self.lack("a very large file")),
            Err(error) => Err(format!("cannot read `{path}`: {}", error.message)),
        }
    }

    fn kv_get(&self, _: &str, _: &str) -> Result<Value, String> {
        Err(self.lack("a key-value store"))
    }

    fn registrations(&self, _: &str, _: &str, _: &str, _: &str) -> Result<Value, String> {
        Err(self.lack("registrations"))
    }

    fn note_environ(&self) {
        self.lack("environment variables");
    }
}

#[cfg(unix)]
impl strata_apply::ManifestFiles for SiteWorld<'_> {
    fn list(&self, directory: &Path) -> Result<Vec<(PathBuf, bool)>, String> {
        use strata_files::Entries;

        if directory.is_absolute() {
            return Err(self.lack(HOST_FILE));
        }
        let directory = join(self.directory, &directory.to_string_lossy());
        let cannot = |why: &str| format!("cannot list `{directory}`: {why}");
        let mut all = Vec::new();
        for kind in [Entries::Files, Entries::Directories] {
            let names =
                self.files.list(&directory, kind).map_err(|error| cannot(&error.message))?;
            for name in names.ok_or_else(|| cannot("it does not exist"))? {
                all.push((name.into(), kind == Entries::Directories));
            }
        }
        Ok(all)
    }
}
