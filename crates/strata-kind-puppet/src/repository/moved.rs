//! Finds the changes of a layout that a diff cannot see, because options or a guess say where things are.
//!
//! With `--datadir`, both sides read the same directory, whatever a commit does to `datadir`. A guessed module path
//! finds a module that has moved to `attic`, while the server does not.

use std::collections::BTreeSet;

use strata_files::OldAndNew;
use strata_hiera::Tree;

use super::TreeSetup;
use crate::hierarchy::own_levels;
use crate::module_directories;
use crate::repository::Version;

/// Names the settings and the modules that have moved in one environment. The caller has opened both trees.
pub(crate) fn between(
    versions: OldAndNew<&Version>,
    trees: OldAndNew<&Tree>,
    options: &TreeSetup,
) -> BTreeSet<String> {
    let mut moved = BTreeSet::new();
    // Open both sides without the overrides, to see what their own files say.
    let mut plain = options.clone();
    let has_datadir = plain.datadir.take().is_some();
    let has_modulepath = plain.modulepath.take().is_some();
    if has_datadir || has_modulepath {
        let written = versions.map(|version| version.tree(&plain, trees.new.environment()).ok());
        let OldAndNew { old, new } = written.as_ref().map(Option::as_ref);
        if has_datadir && old.map(datadirs) != new.map(datadirs) {
            moved.insert("datadir".to_owned());
        }
        if has_modulepath
            && old.map(|tree| &tree.layout().module_path)
                != new.map(|tree| &tree.layout().module_path)
        {
            moved.insert("modulepath".to_owned());
        }
    }
    if let Some(Ok(found)) = &options.search
        && found.guessed_root(options).is_some()
    {
        let OldAndNew { old, new } = trees.map(module_directories);
        for (name, directory) in new {
            if old.get(&name).is_some_and(|earlier| *earlier != directory) {
                moved.insert(directory);
            }
        }
    }
    moved
}

fn datadirs(tree: &Tree) -> BTreeSet<String> {
    own_levels(tree).map(|level| level.datadir().0.to_owned()).collect()
}
