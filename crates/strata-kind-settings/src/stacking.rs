//! The files of Helm that a guess cannot place.
//!
//! `values-west.yaml` may be a layer below `values-west-canary.yaml`, and `values-common.yaml` one below all others.
//! Or each is an environment that stands alone. Only the deployment knows, so a guess takes the second reading, and
//! doubts each value on which the first one differs.

use std::collections::BTreeMap;

use strata_files::path;
use strata_lookup::Facts;

use crate::environments::guess::{USUAL_ENVIRONMENTS, stem};
use crate::files_of_environment;

/// The names of the files that may be below all others, lowest first.
const SHARED: [&str; 4] = ["global", "base", "shared", "common"];

/// Says how to choose a reading.
pub(crate) const SETTLING: &str =
    "run `strata init --stacked` if such files are layers below the others, or else `strata init`";

/// The guessed environments of Helm, by the directory and the name of their own file. Each has its files from that on.
#[derive(Default)]
pub(crate) struct Neighbors<'h>(BTreeMap<(&'h str, &'h str), Vec<&'h str>>);

pub(crate) fn is_shared(name: &str) -> bool {
    SHARED.contains(&name)
}

/// Lists the names of the environments that may be below one, lowest first.
pub(crate) fn names_below(name: &str) -> Vec<&str> {
    let mut names: Vec<_> = SHARED.into_iter().take_while(|shared| *shared != name).collect();
    for (end, _) in name.match_indices(['-', '.', '_']) {
        if !is_shared(&name[..end]) {
            names.push(&name[..end]);
        }
    }
    names
}

/// Returns `west` for `chart/values-west.yaml`, and `live` for `live.values.yaml`.
pub(crate) fn name_in(file: &str) -> Option<&str> {
    let stem = stem(file.rsplit('/').next()?, &["yaml", "yml"])?;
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
    pub(crate) fn among(hosts: impl Iterator<Item = &'h Facts>) -> Self {
        let mut neighbors = Self::default();
        for host in hosts {
            let files = files_of_environment(host);
            if let Some((position, name)) = own_file(&files) {
                neighbors
                    .0
                    .insert((path::parent(files[position]), name), files[position..].to_vec());
            }
        }
        neighbors
    }

    /// Lists the sets of files that may be right below an environment's own: those of each neighbor, and all together.
    pub(crate) fn sets_below(&self, files: &[&'h str]) -> Vec<Vec<&'h str>> {
        let Some((position, name)) = own_file(files) else { return Vec::new() };
        let directory = path::parent(files[position]);
        let mut sets = Vec::new();
        for lower in names_below(name) {
            sets.extend(self.0.get(&(directory, lower)).cloned());
        }
        if sets.len() > 1 {
            sets.push(sets.concat());
        }
        sets
    }
}
