//! Which hosts a change can reach.

use std::collections::BTreeSet;

use strata_puppet::NodeMatch;
use strata_puppet::catalog::forms;

use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::catalog::HostCatalog;
use crate::model::diff::{Differences, Gap};
use crate::model::{HostId, parallel};
use crate::questions::diff::names::Names;
use crate::questions::diff::tree_changes::TreeChanges;

/// The hosts whose catalogs may differ. Each of the others reads nothing that has changed.
pub(super) struct Reach {
    pub hosts: BTreeSet<HostId>,
    /// Whether one of the others has no catalog that could show which foreign files it reads.
    pub has_unknown_reader: bool,
}

impl Reach {
    pub(super) fn of(
        fleets: [&Fleet; 2],
        found: &Differences,
        files: Option<&TreeChanges<'_>>,
    ) -> Self {
        let all = 0..fleets[1].hosts().len() as HostId;
        // Only an evaluation can tell who runs a piece of code, or who has a variable that code sets.
        let files =
            files.filter(|it| !it.has_other_code && !found.gaps.contains_key(&Gap::Variable));
        let Some(files @ TreeChanges { readers: Some(readers), .. }) = files else {
            return Self { hosts: all.collect(), has_unknown_reader: false };
        };
        let mut reach = Self { hosts: readers.clone(), has_unknown_reader: false };
        reach.hosts.extend(found.groups.iter().flat_map(|group| &group.hosts));
        reach.hosts.extend(found.possible.values().flatten());
        if fleets[1].is_typical() && all.len() > super::typical::FEW_SAMPLES {
            reach.has_unknown_reader = true;
        } else if !files.foreign.is_empty() {
            let others: Vec<_> = all.filter(|id| !reach.hosts.contains(id)).collect();
            reach.add_readers(fleets, &others, &files.names);
        }
        reach
    }

    /// Adds the hosts for which code, Ruby or the server may read a file with one of these names.
    fn add_readers(&mut self, [old, new]: [&Fleet; 2], candidates: &[HostId], names: &Names) {
        new.prepare_catalogs();
        let answers = parallel::map_deep(candidates, |id| match new.catalog(*id) {
            Ok(catalog) if is_empty(&catalog) => None,
            Ok(catalog) => {
                let mut read = read_unseen(&catalog, names);
                for path in &catalog.catalog.files {
                    names.find_in(path, &mut read);
                }
                Some(!read.is_empty())
            }
            // It may fail because of such a file.
            Err(_) if old.catalog(*id).is_ok() => Some(true),
            Err(_) => None,
        });
        for (id, is_reader) in candidates.iter().zip(answers) {
            self.has_unknown_reader |= is_reader.is_none();
            if is_reader == Some(true) {
                self.hosts.insert(*id);
            }
        }
    }
}

/// Whether no code declares anything for a host. A node classifier that Strata does not know may do so.
pub(super) fn is_empty(HostCatalog { catalog, .. }: &HostCatalog) -> bool {
    catalog.resources.is_empty() && catalog.gaps.is_empty()
}

/// Whether the patterns that both sides have in their node definitions come in another order.
pub(super) fn has_reordered_nodes([old, new]: [&Fleet; 2]) -> bool {
    old.parts.iter().zip(&new.parts).any(|(old, new)| {
        let [old, new] = [old, new].map(|part| {
            let nodes = part.site.code.environment().nodes();
            nodes.filter_map(pattern_of).collect::<Vec<_>>()
        });
        let [in_old, in_new] = [&old, &new].map(BTreeSet::from_iter);
        !old.iter().filter(|it| in_new.contains(it)).eq(new.iter().filter(|it| in_old.contains(it)))
    })
}

fn pattern_of(node: &NodeMatch) -> Option<&str> {
    if let NodeMatch::Regex(source) = node { Some(source) } else { None }
}

/// Lists the changed files that a path on the server, or Ruby that reads files, may lead to.
pub(super) fn read_unseen<'n>(catalog: &HostCatalog, names: &'n Names) -> BTreeSet<&'n String> {
    let mut found = BTreeSet::new();
    for path in &catalog.catalog.unseen_paths {
        let plain = path.unmark().0;
        names.find_in(plain.as_str().unwrap_or_default(), &mut found);
        if forms::is_opaque(path) {
            names.find_in(&format!("{}*", forms::known_start(&plain)), &mut found);
        }
    }
    found
}
