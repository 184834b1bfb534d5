//! Finds the `values` files of Helm that a guessed environment may have besides its own.
//!
//! `values-west.yaml` and `values-batch.yaml` may be layers below `values-west-batch.yaml`, and `values-common.yaml`
//! one below all others. Or each is an environment that stands alone. A *stray* such as `extra-values.yaml` is in no
//! environment, and may go on top of any nearby. Only the deployment knows, so a guess *cannot place* such files.
//! It leaves them out, and doubts each value that they would change.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::{Entries, Files, path};
use strata_lookup::Facts;

use crate::conventions::helm;
use crate::environments::guess::{USUAL_ENVIRONMENTS, stem};
use crate::environments::ignored::WithoutIgnored;
use crate::{files_of_environment, probe};

/// The names of the files that may be below all others, lowest first.
const SHARED: [&str; 4] = ["global", "base", "shared", "common"];

/// The help for a file that a guess cannot place.
pub(crate) const SETTLING: &str =
    "run `strata init --stacked` if such files are layers below the others, or else `strata init`";

/// The files around the guessed environments of Helm.
pub(crate) struct Neighbors<'h> {
    files: &'h dyn Files,
    /// The files that each environment has on top of its base, by the directory of its own file and by its name.
    named: BTreeMap<(&'h str, &'h str), Vec<&'h str>>,
    /// The files of all environments.
    placed: BTreeSet<String>,
    /// The strays of each directory that was searched so far.
    strays: BTreeMap<String, Vec<String>>,
}

/// Some files that an environment may have too.
pub(crate) struct PossibleLayers {
    pub files: Vec<String>,
    /// Where they go among the files of the environment.
    pub position: usize,
    pub is_stray: bool,
}

pub(crate) fn is_shared(name: &str) -> bool {
    SHARED.contains(&name)
}

/// Lists the names of the environments that may be below one, lowest first.
///
/// For `eu-west-batch`, those are the [`SHARED`] names, then `eu`, `west`, `batch`, `eu-west` and `west-batch`.
pub(crate) fn names_below(name: &str) -> Vec<&str> {
    let mut names: Vec<_> = SHARED.into_iter().take_while(|shared| *shared != name).collect();
    let mut starts = vec![0];
    let mut ends = Vec::new();
    for (separator, _) in name.match_indices(['-', '.', '_']) {
        ends.push(separator);
        starts.push(separator + 1);
    }
    ends.push(name.len());
    for word_count in 1..ends.len() {
        for (&start, &end) in starts.iter().zip(&ends[word_count - 1..]) {
            if !names.contains(&&name[start..end]) {
                names.push(&name[start..end]);
            }
        }
    }
    names
}

/// Returns `west` for `chart/values-west.yaml`, and `live` for `live.values.yaml`.
pub(crate) fn name_in(file: &str) -> Option<&str> {
    let stem = stem(probe::file_name(file), &["yaml", "yml"])?;
    if let Some(rest) = stem.strip_prefix("values") {
        return rest.strip_prefix(['-', '.']).filter(|name| !name.is_empty() && rest != ".schema");
    }
    // Other names of this form are mostly those of separate charts, as in `grafana-values.yaml`.
    let name = stem.strip_suffix("values")?.strip_suffix(['-', '.'])?;
    (USUAL_ENVIRONMENTS.contains(&name) || is_shared(name)).then_some(name)
}

/// Returns the position of an environment's own file among its files, and the name in it.
pub(crate) fn own_file<'f>(files: &[&'f str]) -> Option<(usize, &'f str)> {
    files.iter().enumerate().find_map(|(position, file)| Some((position, name_in(file)?)))
}

impl<'h> Neighbors<'h> {
    pub(crate) fn among(hosts: impl Iterator<Item = &'h Facts>, files: &'h dyn Files) -> Self {
        let mut named = BTreeMap::new();
        let mut placed = BTreeSet::new();
        for host in hosts {
            let paths = files_of_environment(host);
            if let Some((position, name)) = own_file(&paths) {
                named.insert((path::parent(paths[position]), name), paths[position..].to_vec());
            }
            placed.extend(paths.into_iter().map(path::clean));
        }
        Self { files, named, placed, strays: BTreeMap::new() }
    }

    /// Lists the additions to try for the environment with these files.
    ///
    /// First comes each neighbor that may be right below its own file, then all of those together, and then each stray.
    pub(crate) fn possible_layers(&mut self, paths: &[&'h str]) -> Vec<PossibleLayers> {
        let mut all = Vec::new();
        if let Some((position, name)) = own_file(paths) {
            let directory = path::parent(paths[position]);
            let mut sets = Vec::new();
            for lower in names_below(name) {
                sets.extend(self.named.get(&(directory, lower)).cloned());
            }
            if sets.len() > 1 {
                sets.push(sets.concat());
            }
            for set in sets {
                let files = set.into_iter().map(str::to_owned).collect();
                all.push(PossibleLayers { files, position, is_stray: false });
            }
        }

        let mut directories: BTreeSet<_> = paths.iter().map(|file| path::parent(file)).collect();
        directories.extend(paths.last().map(|own| path::parent(path::parent(own))));
        for directory in directories {
            for file in self.strays_in(directory) {
                let files = vec![file.clone()];
                all.push(PossibleLayers { files, position: paths.len(), is_stray: true });
            }
        }
        all
    }

    fn strays_in(&mut self, directory: &str) -> &[String] {
        self.strays.entry(directory.to_owned()).or_insert_with(|| {
            let mut strays = Vec::new();
            for name in probe::list(self.files, directory, Entries::Files) {
                let file = path::join(directory, &name);
                let is_placed = self.placed.contains(&path::clean(&file))
                    || helm::chart_of(&file, self.files).is_some();
                if helm::is_values_file(&name) && !name.starts_with('.') && !is_placed {
                    strays.push(file);
                }
            }
            // Ask git only if there are strays. Most directories have none, and need not wait for it.
            if !strays.is_empty() {
                let visible = WithoutIgnored::new(self.files, directory);
                strays.retain(|file| visible.exists(file));
            }
            strays
        })
    }
}
