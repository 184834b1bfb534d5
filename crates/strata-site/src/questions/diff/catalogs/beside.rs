//! Finds the differences that neither the catalogs nor the changed files show.

use std::collections::{BTreeMap, BTreeSet};

use strata_files::{Changes, escape_glob};
use strata_hiera::Tree;

use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::code::{module_directories, puppetfile};
use crate::model::diff::{Gap, Ledger};

/// The code of a module that runs on the hosts.
const PLUGINS: [&str; 4] =
    ["facts.d/*", "lib/facter/**/*.rb", "lib/puppet/type/**/*.rb", "lib/puppet/provider/**/*.rb"];

pub(super) fn add_gaps([old, new]: [&Fleet; 2], ledger: &mut Ledger<'_>) {
    let changes = ledger.changes();
    let mut add = |gap, items: Vec<String>| {
        for item in items {
            ledger.add_gap(gap, item);
        }
    };
    for trees in old.trees().zip(new.trees()).map(<[_; 2]>::from) {
        if let Some(changes) = changes {
            add(Gap::Untracked, forgotten_modules(trees[1], changes));
        } else if !is_same_environment(trees) {
            add(Gap::Puppetfile, puppetfile::changed_lines(trees, &[]));
            add(Gap::Code, changed_plugins(trees));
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
        let is_installed =
            || listed.contains(&name) || files.exists(&format!("{directory}/metadata.json"));
        if changes.unignored.contains(&files.identity(&directory)) && !is_installed() {
            forgotten.push(strata_files::path::clean(&directory));
        }
    }
    forgotten
}

fn is_same_environment(trees: [&Tree; 2]) -> bool {
    let [old, new] = trees.map(|tree| tree.layout().environment_directory(tree.files()));
    old == new
}

fn changed_plugins(trees: [&Tree; 2]) -> Vec<String> {
    let sides = trees.map(plugins);
    let mut changed = Vec::new();
    for name in sides.iter().flat_map(BTreeMap::keys).collect::<BTreeSet<_>>() {
        let paths = sides.each_ref().map(|side| side.get(name));
        let read =
            |side: usize| Some(trees[side].files().read(paths[side]?, u64::MAX).ok()??.into_vec());
        if paths[0] != paths[1] && read(0).is_none_or(|old| Some(old) != read(1)) {
            changed.extend(paths[1].or(paths[0]).map(|it| strata_files::path::clean(it)));
        }
    }
    changed
}

/// Returns the path of each plugin, by the name of its module and the rest of its path.
fn plugins(tree: &Tree) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();
    for (module, directory) in module_directories(tree) {
        for pattern in PLUGINS {
            for path in tree
                .files()
                .glob(&format!("{}/{pattern}", escape_glob(&directory)))
                .unwrap_or_default()
            {
                all.insert(
                    format!("{module}{}", path.strip_prefix(&directory).unwrap_or(&path)),
                    path,
                );
            }
        }
    }
    all
}
