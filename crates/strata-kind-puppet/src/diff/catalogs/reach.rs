//! Finds the hosts that a change can reach, so that the others need no comparison.
//!
//! Changed code may reach any host. Changed data reaches the hosts that read its file. A *foreign*
//! file, which is neither code nor data, reaches the hosts whose catalogs may read it.

use std::collections::BTreeSet;
use std::ops::Range;

use strata_files::OldAndNew;
use strata_puppet::catalog::forms;
use strata_site::diff::Differences;
use strata_site::model::{HostId, parallel};

use super::typical::FEW_SAMPLES;
use crate::Fleet;
use crate::catalog::HostCatalog;
use crate::diff::gaps;
use crate::diff::names::ChangedFileNames;
use crate::diff::tree_changes::TreeChanges;

/// The hosts whose catalogs may differ. Each of the others reads nothing that has changed.
pub(super) struct ReachedHosts {
    pub hosts: BTreeSet<HostId>,
    /// Whether some host outside `hosts` has no catalog that could show which foreign files it reads.
    pub has_unknown_reader: bool,
}

enum ReadsChange {
    Possibly,
    No,
    /// The host has no catalog that could tell.
    Unknown,
}

impl ReachedHosts {
    pub(super) fn find(
        fleets: OldAndNew<&Fleet>,
        found: &Differences,
        files: Option<&TreeChanges<'_>>,
        is_gate: bool,
    ) -> Self {
        let all = 0..fleets.new.hosts().len() as HostId;
        let Some(files) = files else { return Self::all(all) };
        let Some(data_readers) = &files.readers else { return Self::all(all) };
        // Only an evaluation can tell who runs a piece of code, or who has a variable that code sets.
        if files.code_may_differ || found.gaps.contains_key(&gaps::VARIABLE) {
            return Self::all(all);
        }

        let mut reached = Self { hosts: data_readers.clone(), has_unknown_reader: false };
        for group in &found.groups {
            reached.hosts.extend(&group.hosts);
        }
        reached.hosts.extend(found.possible.values().flatten());
        let has_many_samples = fleets.new.is_typical() && all.len() > FEW_SAMPLES;
        if has_many_samples && !(is_gate && files.may_name_foreign_file()) {
            // There are too many samples to evaluate them all. Only a gate does so, if a text may name a changed foreign file.
            reached.has_unknown_reader = true;
        } else if !files.foreign.is_empty() {
            let others: Vec<_> = all.filter(|id| !reached.hosts.contains(id)).collect();
            reached.add_readers(fleets, &others, &files.names);
        }
        reached
    }

    fn all(hosts: Range<HostId>) -> Self {
        Self { hosts: hosts.collect(), has_unknown_reader: false }
    }

    /// Adds the hosts for which code, Ruby or the server may read a file with one of these names.
    fn add_readers(
        &mut self,
        fleets: OldAndNew<&Fleet>,
        candidates: &[HostId],
        names: &ChangedFileNames,
    ) {
        fleets.new.prepare_catalogs();
        let answers = parallel::map_deep(candidates, |id| reads_change(fleets, *id, names));
        for (id, answer) in candidates.iter().zip(answers) {
            match answer {
                ReadsChange::Possibly => {
                    self.hosts.insert(*id);
                }
                ReadsChange::No => {}
                ReadsChange::Unknown => self.has_unknown_reader = true,
            }
        }
    }
}

fn reads_change(fleets: OldAndNew<&Fleet>, host: HostId, names: &ChangedFileNames) -> ReadsChange {
    match fleets.new.catalog(host) {
        Ok(catalog) if is_empty(&catalog) => ReadsChange::Unknown,
        Ok(catalog) if reads_any_of(&catalog, names) => ReadsChange::Possibly,
        Ok(_) => ReadsChange::No,
        // The host may start failing because of a changed file.
        Err(_) if fleets.old.catalog(host).is_ok() => ReadsChange::Possibly,
        Err(_) => ReadsChange::Unknown,
    }
}

/// Whether code, Ruby or the server may read a file with one of these names for a catalog.
pub(super) fn reads_any_of(catalog: &HostCatalog, names: &ChangedFileNames) -> bool {
    if names.is_empty() {
        return false;
    }
    let mut read = read_unseen(catalog, names);
    for path in &catalog.catalog.files {
        names.find_in(path, &mut read);
    }
    !read.is_empty()
}

/// Whether no code declares anything for a host. A node classifier that Strata does not know may do so.
pub(super) fn is_empty(HostCatalog { catalog, .. }: &HostCatalog) -> bool {
    catalog.resources.is_empty() && catalog.gaps.is_empty()
}

/// Lists the changed files that a path on the server, or Ruby that reads files, may lead to.
pub(super) fn read_unseen<'n>(
    catalog: &HostCatalog,
    names: &'n ChangedFileNames,
) -> BTreeSet<&'n String> {
    let mut found = BTreeSet::new();
    for path in &catalog.catalog.unseen_paths {
        let (plain, _) = path.unmark();
        names.find_in(plain.as_str().unwrap_or_default(), &mut found);
        if forms::is_opaque(path) {
            names.find_in(&format!("{}*", forms::known_start(&plain)), &mut found);
        }
    }
    found
}
