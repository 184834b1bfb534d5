//! Reports the changes of a hierarchy that act only on the Puppet server.
//!
//! The server has private data and decryption keys that the checkout lacks. No lookup here can show a
//! change in how a level uses them, so each such change is a *gap*: something that was not compared.

use strata_files::OldAndNew;
use strata_hiera::index::{Level, Reader};
use strata_site::diff::{Gap, Ledger};

use crate::Site;
use crate::diff::gaps;
use crate::hierarchy::absent;

/// Adds a gap for each change in how the levels find private data, or decrypt their files.
pub(super) fn add_gaps(sites: OldAndNew<&Site>, ledger: &mut Ledger<'_>) {
    let locations = sites.map(private_locations);
    if locations.old != locations.new {
        for location in locations.iter().flatten() {
            ledger.add_gap(Gap::PRIVATE_DATA, &location.path);
        }
    }

    let encrypted = sites.map(encrypted_levels);
    for level in encrypted.new {
        if has_new_options(level, &encrypted.old) {
            ledger.add_gap(gaps::DECRYPTION, level.name());
        }
    }
}

/// How a level reads a file or a directory that the checkout lacks.
#[derive(PartialEq)]
struct PrivateLocation<'s> {
    path: String,
    /// The path as `hiera.yaml` has it, with its tokens.
    template: &'s str,
    /// The name of the function that reads it.
    function: &'s str,
}

/// Lists the private locations in search order. It skips a missing `datadir`, which is a gap in any case.
fn private_locations(site: &Site) -> Vec<PrivateLocation<'_>> {
    let mut locations = Vec::new();
    for level in site.hierarchy.levels.iter() {
        for data in absent(&site.tree, level) {
            if let Some((template, _)) = level.paths().find(|(_, span)| *span == data.span) {
                let (function, _) = level.function();
                locations.push(PrivateLocation { path: data.path, template, function });
            }
        }
    }
    locations
}

fn encrypted_levels(site: &Site) -> Vec<&Level> {
    site.hierarchy.levels.iter().filter(|level| level.reader() == Some(Reader::Eyaml)).collect()
}

/// Whether some old levels read files of `level`, but none of them with the same options.
fn has_new_options(level: &Level, old_levels: &[&Level]) -> bool {
    let earlier: Vec<_> = old_levels.iter().filter(|old| share_a_path(old, level)).collect();
    !earlier.is_empty() && !earlier.iter().any(|old| old.has_same_options(level))
}

fn share_a_path(old: &Level, new: &Level) -> bool {
    let old_paths: Vec<_> = old.paths().map(|(path, _)| path).collect();
    new.paths().any(|(path, _)| old_paths.contains(&path))
}
