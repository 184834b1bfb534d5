//! Finds the differences that neither the catalogs nor the changed files show.
//!
//! Between two revisions, these are modules that someone forgot to add to git. Between two
//! environments, they are the Puppetfile and the *plugins*: the code of modules that runs on the hosts.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::path::clean;
use strata_files::{Changes, OldAndNew, escape_glob};
use strata_hiera::Tree;
use strata_site::diff::{Gap, Ledger};

use super::served::read;
use crate::code::puppetfile;
use crate::diff::gaps;
use crate::{Fleet, module_directories};

/// The patterns of the plugins in a module.
const PLUGINS: [&str; 4] =
    ["facts.d/*", "lib/facter/**/*.rb", "lib/puppet/type/**/*.rb", "lib/puppet/provider/**/*.rb"];

/// Lists each such difference in the ledger as not compared.
pub(super) fn add_gaps(fleets: OldAndNew<&Fleet>, ledger: &mut Ledger<'_>) {
    let changes = ledger.changes();
    for (old, new) in fleets.old.trees().zip(fleets.new.trees()) {
        let trees = OldAndNew { old, new };
        let directory = |tree: &Tree| tree.layout().environment_directory(tree.files());
        if let Some(changes) = changes {
            for module in forgotten_modules(new, changes) {
                ledger.add_gap(Gap::UNTRACKED, module);
            }
        } else if directory(old) != directory(new) {
            for line in puppetfile::changed_lines(trees, &[]) {
                ledger.add_gap(gaps::PUPPETFILE, line);
            }
            for plugin in changed_plugins(trees) {
                ledger.add_gap(gaps::CODE, plugin);
            }
        }
    }
}

/// Lists the modules that git neither tracks nor ignores, and that no installer has put there.
fn forgotten_modules(tree: &Tree, changes: &Changes) -> Vec<String> {
    if changes.unignored.is_empty() {
        return Vec::new();
    }
    let files = tree.files();
    let listed = puppetfile::modules(tree);
    let mut forgotten = Vec::new();
    for (name, directory) in module_directories(tree) {
        if !changes.unignored.contains(&files.identity(&directory)) {
            continue;
        }
        let is_installed =
            listed.contains(&name) || files.exists(&format!("{directory}/metadata.json"));
        if !is_installed {
            forgotten.push(clean(&directory));
        }
    }
    forgotten
}

/// Lists the paths of the plugins that differ, or that only one side has.
fn changed_plugins(trees: OldAndNew<&Tree>) -> Vec<String> {
    let plugins = trees.map(plugins);
    let names: BTreeSet<_> = plugins.old.keys().chain(plugins.new.keys()).collect();
    let mut changed = Vec::new();
    for name in names {
        let old_path = plugins.old.get(name);
        let new_path = plugins.new.get(name);
        // Two environments may share a directory of modules, so equal paths are one and the same file.
        if old_path == new_path {
            continue;
        }
        let old_bytes = old_path.and_then(|path| read(trees.old, path));
        let is_same =
            old_bytes.is_some() && old_bytes == new_path.and_then(|path| read(trees.new, path));
        if !is_same && let Some(path) = new_path.or(old_path) {
            changed.push(clean(path));
        }
    }
    changed
}

/// Returns the path of each plugin, by the name of its module and the rest of its path.
fn plugins(tree: &Tree) -> BTreeMap<String, String> {
    let mut plugins = BTreeMap::new();
    for (module, directory) in module_directories(tree) {
        for pattern in PLUGINS {
            let pattern = format!("{}/{pattern}", escape_glob(&directory));
            for path in tree.files().glob(&pattern).unwrap_or_default() {
                let path_in_module = path.strip_prefix(&directory).unwrap_or(&path);
                plugins.insert(format!("{module}{path_in_module}"), path);
            }
        }
    }
    plugins
}
