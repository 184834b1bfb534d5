//! Guesses the layouts of Helm that lack the base or the environments.
//!
//! | a directory has | environments |
//! | --- | --- |
//! | `Chart.yaml` and only `values.yaml` | `default` |
//! | `Chart.yaml` and `values-live.yaml`, or several such files | `live`, on an empty base |

use std::collections::{BTreeMap, BTreeSet};

use strata_files::path;

use super::SiteFiles;
use super::guess::{Base, EnvironmentFile, has_name};
use crate::conventions::helm::{BASE_FILE, CHART_FILE};

/// Returns the incomplete layout that the files of a directory suggest. [`add_unclaimed`] decides whether it counts.
pub(super) fn candidate(site: SiteFiles<'_>, directory: &str, names: &[String]) -> Option<Base> {
    let is_chart = has_name(names, CHART_FILE);
    let mut base = Base { directory: directory.to_owned(), ..Base::default() };
    if has_name(names, BASE_FILE) {
        // A chart inside another is a dependency, and is not installed by itself.
        if !is_chart || exists_above(site, directory, CHART_FILE) {
            return None;
        }
        base.files.push(path::join(directory, BASE_FILE));
        base.environments.insert("default".to_owned(), Vec::new());
        return Some(base);
    }

    for file in names.iter().filter_map(|name| EnvironmentFile::of_helm(directory, name)) {
        base.add_override(file);
    }
    let needed = if is_chart { 1 } else { 2 };
    // Give up if there is a `values.yaml` further up: it may be the base, and an empty base would then give wrong values.
    let is_likely = base.environments.len() >= needed && !exists_above(site, directory, BASE_FILE);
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

/// Whether a directory of the site above this one has a file of some name.
fn exists_above(site: SiteFiles<'_>, mut directory: &str, name: &str) -> bool {
    while directory != "." {
        directory = path::parent(directory);
        if site.exists(&path::join(directory, name)) {
            return true;
        }
    }
    false
}
