//! Finds the errors in the parts of a manifest that `render` prints as written, and only a run evaluates.

use std::cell::Cell;
use std::path::{Path, PathBuf};

use strata_apply::{ManifestFiles, ManifestSource};
use strata_ccm::environment::World;
use strata_ccm::manifest::Inputs;
use strata_diagnostics::{Diagnostics, SourceFile};
use strata_value::Value;

use super::Outside;

/// Fails for what `plan` finds in conditions, deferred properties, sources, scaffolds and children.
pub(super) fn check(
    file: &SourceFile,
    inputs: Inputs<'_>,
    outside: &Outside,
) -> Result<(), Diagnostics> {
    let files = OwnFiles { outside, has_guessed: Cell::new(false) };
    let has_guessed = || files.has_guessed.take();
    let found = ManifestSource::new(inputs, &files).check(file, &has_guessed);
    // `render` checks the properties by the rules of `ccm`, and not by those of Strata's types.
    let mut errors = Diagnostics::new();
    errors.extend(found.into_iter().filter(|error| !error.code.starts_with("resource-")));
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

/// Serves the files that come with the manifest. Whatever needs the host or a server is not checked.
struct OwnFiles<'o> {
    outside: &'o Outside,
    has_guessed: Cell<bool>,
}

impl OwnFiles<'_> {
    fn lack<T>(&self) -> Result<T, String> {
        self.has_guessed.set(true);
        Err("only a run can read this".to_owned())
    }
}

impl World for OwnFiles<'_> {
    fn read_file(&self, path: &str) -> Result<Value, String> {
        if path.starts_with('/') { self.lack() } else { self.outside.read_file(path) }
    }

    fn kv_get(&self, _: &str, _: &str) -> Result<Value, String> {
        self.lack()
    }

    fn registrations(&self, _: &str, _: &str, _: &str, _: &str) -> Result<Value, String> {
        self.lack()
    }
}

impl ManifestFiles for OwnFiles<'_> {
    fn list(&self, directory: &Path) -> Result<Vec<(PathBuf, bool)>, String> {
        if directory.is_absolute() { self.lack() } else { self.outside.list(directory) }
    }
}
