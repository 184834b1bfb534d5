//! Makes samples for the changed data files and node definitions that no host of `strata-hosts.yaml` has.
//!
//! A commit may add `nodes/web9.yaml` and forget the list. A diff must still check that file, so `web9` gets a sample.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::{DiffSide, OldAndNew};
use strata_site::Sample;

use super::{of_node, of_variables, paths};
use crate::Site;

/// `sites` have the listed hosts. `changed` are the identities of the changed files.
pub(crate) fn of_change(
    sites: OldAndNew<&Site>,
    certnames: &[&str],
    changed: &[String],
) -> Vec<Sample> {
    let mut by_label = BTreeMap::new();
    for side in DiffSide::BOTH {
        let mut samples = of_nodes(sites, side, certnames);
        samples.extend(of_files(sites, side, changed));
        for sample in samples {
            by_label.insert(sample.label.clone(), sample);
        }
    }
    // A listed host may fail before it reads its file. It needs no second sample of the same name.
    by_label.retain(|label, _| !label.is_empty() && !certnames.contains(&label.as_str()));
    by_label.into_values().collect()
}

fn of_files(sites: OldAndNew<&Site>, side: DiffSide, changed: &[String]) -> Vec<Sample> {
    let Site { tree, code, .. } = sites[side];
    let mut samples = Vec::new();
    for (path, variables) in paths::matches(tree) {
        let identity = tree.files().identity(&path);
        if changed.contains(&identity) && !sites.iter().any(|site| is_read(site, &identity)) {
            samples.push(of_variables(&variables, code.environment()));
        }
    }
    samples
}

/// Whether some host reads a data file, whatever its unknown facts are.
fn is_read(site: &Site, identity: &str) -> bool {
    let hierarchy = &site.hierarchy;
    let names = site.paths_of(identity);
    let certain = hierarchy.sources.iter().filter(|source| source.slot.is_certain);
    let mut files = certain.filter_map(|source| source.file);
    files.any(|file| names.contains(&hierarchy.files[file].text.name()))
}

fn of_nodes(sites: OldAndNew<&Site>, side: DiffSide, certnames: &[&str]) -> Vec<Sample> {
    let code = sites[side].code.environment();
    let with_host: BTreeSet<_> =
        certnames.iter().filter_map(|name| code.node_of(Some(name))).collect();
    let bodies = sites.map(bodies_of);
    let mut samples = Vec::new();
    for (position, node) in code.nodes().enumerate() {
        let name = node.to_string();
        if !with_host.contains(&position) && bodies.old.get(&name) != bodies.new.get(&name) {
            samples.push(of_node(node));
        }
    }
    samples
}

/// Returns the text of each node definition, by its name or pattern.
fn bodies_of(site: &Site) -> BTreeMap<String, String> {
    let mut bodies = BTreeMap::new();
    for (node, span) in site.code.environment().node_bodies() {
        let resolved = site.sources().resolve(span);
        let text = resolved.and_then(|(file, range)| Some(file.text().get(range)?.to_owned()));
        bodies.insert(node.to_string(), text.unwrap_or_default());
    }
    bodies
}
