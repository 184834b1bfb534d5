//! Finds a Helmfile. It gives each release its own list of files, which no guess can follow.

use strata_files::{Files, path};

use super::repository::{directories_above, has_files};

const NAMES: [&str; 4] =
    ["helmfile.yaml", "helmfile.yml", "helmfile.yaml.gotmpl", "helmfile.yml.gotmpl"];

/// Says what to do instead of a guess.
pub(crate) const HINT: &str = "Strata guesses nothing beside a Helmfile; name the files of each release, as in \
    `strata init chart/values.yaml '{environment}.yaml'`, or use the manual's script for Helmfile";

/// Whether a directory, or one above it in the repository, has a Helmfile.
pub(crate) fn is_around(files: &dyn Files, directory: &str) -> bool {
    directories_above(files, directory).iter().any(|above| {
        NAMES.iter().any(|name| files.exists(&path::join(above, name)))
            || has_files(files, &path::join(above, "helmfile.d"))
    })
}
