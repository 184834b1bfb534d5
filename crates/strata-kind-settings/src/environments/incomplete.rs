//! Guesses the layouts of Helm that lack the base or the environments.
//!
//! | a directory has | environments |
//! | --- | --- |
//! | `Chart.yaml` and only `values.yaml` | `default` |
//! | `Chart.yaml` and `values-live.yaml`, or several such files | `live`, on an empty base |

use std::collections::{BTreeMap, BTreeSet};

use strata_files::{Files, path};

use super::guess::{Base, EnvironmentFile};
use crate::conventions::helm::{BASE_FILE, CHART_FILE};

/// Returns the layout that the files of a directory would have, if no complete layout has any of them.
pub(super) fn candidate(
    files: &dyn Files,
    top: &str,
    directory: &str,
    names: &[String],
) -> Option<Base> {
    let has = |wanted: &str| names.iter().any(|name| name == wanted);
    let mut base = Base { directory: directory.to_owned(), ..Base::default() };
    if has(BASE_FILE) {
        // A chart inside another is a dependency, and is not installed by itself.
        if !has(CHART_FILE) || is_below(CHART_FILE, files, top, directory) {
            return None;
        }
        base.files.push(path::join(directory, BASE_FILE));
        base.environments.insert("default".to_owned(), Vec::new());
        return Some(base);
    }

    for file in names.iter().filter_map(|name| EnvironmentFile::of_helm(directory, name)) {
        base.environments.entry(file.environment.clone()).or_default().push(file.path());
        base.patterns.insert(file.pattern);
    }
    let needed = if has(CHART_FILE) { 1 } else { 2 };
    // A `values.yaml` further up may be the base, so an empty one would give wrong values.
    let is_likely =
        base.environments.len() >= needed && !is_below(BASE_FILE, files, top, directory);
    is_likely.then_some(base)
}

/// Adds the candidates whose directory and files no complete layout has. The bases are by directory.
pub(super) fn add_unclaimed(bases: &mut BTreeMap<String, Base>, candidates: Vec<Base>) {
    let claimed: BTreeSet<_> = bases.values().flat_map(Base::all_files).cloned().collect();
    for candidate in candidates {
        if !candidate.all_files().any(|file| claimed.contains(file)) {
            bases.entry(candidate.directory.clone()).or_insert(candidate);
        }
    }
}

/// Whether a directory above this one, up to `top`, has a file of some name.
fn is_below(name: &str, files: &dyn Files, top: &str, mut directory: &str) -> bool {
    while directory != "." {
        directory = path::parent(directory);
        if files.exists(&path::join(top, &path::join(directory, name))) {
            return true;
        }
    }
    false
}

impl Base {
    /// Whether it has shared values, and files on top of them.
    pub(crate) fn is_complete(&self) -> bool {
        !self.files.is_empty() && self.environments.values().any(|files| !files.is_empty())
    }
}
