//! Finds a Helmfile. It gives each release its own list of files, which no guess can follow.

use std::collections::BTreeMap;

use strata_files::{Files, path};

use crate::probe::{directories_above, has_files};

const NAMES: [&str; 4] =
    ["helmfile.yaml", "helmfile.yml", "helmfile.yaml.gotmpl", "helmfile.yml.gotmpl"];

/// Says what to do instead of a guess.
pub(crate) const HINT: &str = "Strata guesses nothing beside a Helmfile; name the files of each release, as in \
    `strata init chart/values.yaml '{environment}.yaml'`, or use the manual's script for Helmfile";

/// Remembers each directory that it has looked into, because many charts have the same directories above them.
pub(super) struct HelmfileSearch<'f> {
    files: &'f dyn Files,
    /// Whether each directory has a Helmfile, by its absolute path.
    known: BTreeMap<String, bool>,
}

impl<'f> HelmfileSearch<'f> {
    pub(super) fn new(files: &'f dyn Files) -> Self {
        Self { files, known: BTreeMap::new() }
    }

    /// Whether a directory, or one above it in the repository, has a Helmfile.
    pub(super) fn finds_around(&mut self, directory: &str) -> bool {
        for above in directories_above(self.files, directory) {
            if *self.known.entry(above).or_insert_with_key(|above| has_helmfile(self.files, above))
            {
                return true;
            }
        }
        false
    }
}

fn has_helmfile(files: &dyn Files, directory: &str) -> bool {
    NAMES.iter().any(|name| files.exists(&path::join(directory, name)))
        || has_files(files, &path::join(directory, "helmfile.d"))
}
