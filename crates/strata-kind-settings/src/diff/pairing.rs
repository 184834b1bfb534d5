//! Matches each environment of the old revision with the same environment in the new one.
//!
//! The name alone is not enough. It changes from `live` to `config:live` when a second base is added. The base
//! file and the short name, `live`, stay the same, so they are the second way to match.
//! But `eu:shop` and `us:shop` share those too, and must not match.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_files::{DiffSide, Files, OldAndNew};
use strata_lookup::Facts;
use strata_repository::hosts::natural_order;
use strata_site::host_name;

use crate::files_of_environment;

/// One environment in both revisions.
pub(crate) struct EnvironmentPair {
    /// The environment in the new revision, or else in the old one.
    pub host: Facts,
    /// Its files in each revision, lowest first. A revision that lacks the environment has `None`.
    pub layers: OldAndNew<Option<Vec<String>>>,
}

/// Finds the position of an environment in a list, even if it has another name there.
pub(super) struct EnvironmentIndex<'h> {
    by_name: BTreeMap<&'h str, usize>,
    by_file: BTreeMap<FileAndShortName<'h>, (usize, &'h Facts)>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct FileAndShortName<'h> {
    file: Option<&'h str>,
    short_name: Option<&'h str>,
    /// The values of its variables, except for `environment`, which a guess lacks.
    values: Vec<&'h str>,
}

/// Lists the environments of both revisions, sorted by name.
pub(super) fn pair_environments(
    old_hosts: &[Facts],
    new_hosts: &[Facts],
    files: &OldAndNew<Arc<dyn Files>>,
) -> Vec<EnvironmentPair> {
    let mut pairs: Vec<_> =
        new_hosts.iter().map(|host| EnvironmentPair::only_in(DiffSide::New, host)).collect();
    let index = EnvironmentIndex::of(new_hosts.iter());
    // Match the environments that keep their name first, so that no other takes their partner.
    let (same_name, others): (Vec<_>, Vec<_>) =
        old_hosts.iter().partition(|host| index.by_name.contains_key(host_name(host)));
    for host in same_name.into_iter().chain(others) {
        if let Some(position) = index.find(host)
            && pairs[position].layers.old.is_none()
        {
            pairs[position].layers.old = Some(layers_of(host));
        } else {
            pairs.push(EnvironmentPair::only_in(DiffSide::Old, host));
        }
    }
    for pair in &mut pairs {
        pair.fill_missing_side(files);
    }
    pairs.sort_by_cached_key(|pair| natural_order(host_name(&pair.host)));
    pairs
}

pub(crate) fn layers_of(host: &Facts) -> Vec<String> {
    files_of_environment(host).into_iter().map(String::from).collect()
}

impl EnvironmentPair {
    fn only_in(side: DiffSide, host: &Facts) -> Self {
        let mut layers: OldAndNew<Option<Vec<String>>> = OldAndNew::default();
        layers[side] = Some(layers_of(host));
        Self { host: host.clone(), layers }
    }

    /// Adds the environment to the revision that lacks it, if all its files exist there.
    ///
    /// The guess skips a file that no longer sets a key of its base, but that environment is not gone.
    fn fill_missing_side(&mut self, files: &OldAndNew<Arc<dyn Files>>) {
        let (missing, layers) = match &self.layers {
            OldAndNew { old: None, new: Some(layers) } => (DiffSide::Old, layers),
            OldAndNew { old: Some(layers), new: None } => (DiffSide::New, layers),
            _ => return,
        };
        if layers.iter().all(|layer| files[missing].exists(layer)) {
            self.layers[missing] = Some(layers.clone());
        }
    }
}

impl<'h> EnvironmentIndex<'h> {
    pub(super) fn of(hosts: impl Iterator<Item = &'h Facts>) -> Self {
        let mut index = Self { by_name: BTreeMap::new(), by_file: BTreeMap::new() };
        for (position, host) in hosts.enumerate() {
            index.by_name.insert(host_name(host), position);
            for key in FileAndShortName::of(host) {
                index.by_file.insert(key, (position, host));
            }
        }
        index
    }

    pub(super) fn find(&self, host: &'h Facts) -> Option<usize> {
        if let Some(&position) = self.by_name.get(host_name(host)) {
            return Some(position);
        }
        let keys = FileAndShortName::of(host);
        let &(position, other) = keys.iter().find_map(|key| self.by_file.get(key))?;
        // `eu:shop` is not `us:shop`. So two names with prefixes match only if they have the same files.
        let has_prefix = |host: &Facts| host_name(host).contains(':');
        let is_same = !has_prefix(host)
            || !has_prefix(other)
            || files_of_environment(host) == files_of_environment(other);
        is_same.then_some(position)
    }
}

impl<'h> FileAndShortName<'h> {
    /// Returns a key with the base, and one with the last file, which stays if the base comes or goes.
    fn of(host: &'h Facts) -> [Self; 2] {
        let mut values = Vec::new();
        for entry in &host.values {
            if entry.key.as_str() != Some("environment") {
                values.extend(entry.value.as_str());
            }
        }
        let files = files_of_environment(host);
        [files.first(), files.last()].map(|file| Self {
            file: file.copied(),
            short_name: host.environment.as_deref(),
            values: values.clone(),
        })
    }
}
