//! The changes of a hierarchy that act only on the server, so that no lookup here can show them.

use strata_hiera::index::{Level, Reader};

use crate::kinds::puppet::Site;
use crate::kinds::puppet::hierarchy::absent;
use crate::model::diff::{Gap, Ledger};

/// The sites are the old and the new one.
pub(super) fn add_gaps(sites: [&Site; 2], ledger: &mut Ledger<'_>) {
    let [old, new] = sites.map(private_locations);
    if old != new {
        for location in old.iter().chain(&new) {
            ledger.add_gap(Gap::PrivateData, &location.path);
        }
    }

    let [old, new] = sites.map(encrypted_levels);
    for level in new {
        let has_same_files = |other: &Level| {
            other.paths().any(|(path, _)| level.paths().any(|(own, _)| own == path))
        };
        let earlier: Vec<_> = old.iter().filter(|it| has_same_files(it)).collect();
        if !earlier.is_empty() && !earlier.iter().any(|it| it.has_same_options(level)) {
            ledger.add_gap(Gap::Decryption, level.name());
        }
    }
}

/// How a level reads a file or a directory that the checkout lacks.
#[derive(PartialEq)]
struct PrivateLocation<'s> {
    path: String,
    template: &'s str,
    function: &'s str,
}

/// Lists them in the order of the search. A missing `datadir` is a gap in any case.
fn private_locations(site: &Site) -> Vec<PrivateLocation<'_>> {
    let mut all = Vec::new();
    for level in site.hierarchy.levels.iter() {
        for data in absent(&site.tree, level) {
            if let Some((template, _)) = level.paths().find(|(_, span)| *span == data.span) {
                all.push(PrivateLocation {
                    path: data.path,
                    template,
                    function: level.function().0,
                });
            }
        }
    }
    all
}

fn encrypted_levels(site: &Site) -> Vec<&Level> {
    site.hierarchy.levels.iter().filter(|it| it.reader() == Some(Reader::Eyaml)).collect()
}
