//! Shows the change of a guessed base by itself.
//!
//! Production often runs on `values.yaml` alone, and no file's name tells of it. So if a base has
//! changed, a diff gets one more environment, `(base)`, which stands for whatever has no file of its
//! own. It is not among the hosts of the site, because nothing may run that way.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::{DiffSide, Files, OldAndNew};
use strata_lookup::Facts;

use super::PlainSite;
use super::guess::{Base, prefixes};
use crate::diff::pairing::{EnvironmentPair, layers_of};
use crate::{host_of_environment, probe};

const NAME: &str = "(base)";

impl PlainSite {
    /// Lists the bases as environments if `name`, the argument of `--environment`, ends in `(base)`.
    pub(crate) fn bases_named(
        &self,
        name: Option<&str>,
        files: &dyn Files,
    ) -> Result<Vec<Facts>, Diagnostics> {
        if name.is_some_and(|name| name.ends_with(NAME)) {
            Ok(self.bases_alone(&self.bases(files)?))
        } else {
            Ok(Vec::new())
        }
    }

    /// Returns each guessed base as an environment.
    fn bases_alone(&self, bases: &[Base]) -> Vec<Facts> {
        let mut hosts = Vec::new();
        let prefixed = bases.iter().zip(prefixes(bases));
        for (base, prefix) in prefixed.filter(|(base, _)| base.is_complete()) {
            let layers: Vec<_> = base.files.iter().map(|file| self.locate(file)).collect();
            let mut host = host_of_environment(&(prefix + NAME), &layers);
            if let Some(convention) = base.convention {
                convention.apply_to(&mut host);
            }
            hosts.push(host);
        }
        hosts
    }

    /// Lists the guessed bases that differ between two revisions, each as an environment.
    pub(crate) fn changed_bases(
        &self,
        bases: &OldAndNew<Vec<Base>>,
        pairs: &[EnvironmentPair],
        files: &OldAndNew<Arc<dyn Files>>,
    ) -> Vec<EnvironmentPair> {
        // Each base, with its files in either revision. Its name may differ between them, and the new one wins.
        let mut by_directory: BTreeMap<String, (Facts, BTreeSet<String>)> = BTreeMap::new();
        for side in [DiffSide::New, DiffSide::Old] {
            for host in self.bases_alone(&bases[side]) {
                let paths = layers_of(&host);
                let directory = strata_files::path::parent(&paths[0]).to_owned();
                let (_, all_paths) =
                    by_directory.entry(directory).or_insert((host, BTreeSet::new()));
                all_paths.extend(paths);
            }
        }

        let mut changed = Vec::new();
        for (host, paths) in by_directory.into_values() {
            if paths.iter().all(|path| probe::is_unchanged(files, path)) {
                continue;
            }
            let old = existing(&paths, &*files.old);
            let new = existing(&paths, &*files.new);
            // Skip a base that comes or goes with all its environments, because their changes already show it.
            let is_lasting = !old.is_empty() && !new.is_empty()
                || pairs.iter().any(|pair| reads_and_lasts(pair, &paths));
            let layers = OldAndNew { old: Some(old), new: Some(new) };
            let has_environment = pairs.iter().any(|pair| pair.layers == layers);
            if is_lasting && !has_environment {
                changed.push(EnvironmentPair { host, layers });
            }
        }
        changed
    }
}

/// Whether an environment is in both revisions, and has one of the paths in either.
fn reads_and_lasts(pair: &EnvironmentPair, paths: &BTreeSet<String>) -> bool {
    let OldAndNew { old: Some(old), new: Some(new) } = &pair.layers else { return false };
    old.iter().chain(new).any(|layer| paths.contains(layer))
}

fn existing(paths: &BTreeSet<String>, files: &dyn Files) -> Vec<String> {
    paths.iter().filter(|path| files.exists(path)).cloned().collect()
}
