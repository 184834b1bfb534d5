//! Finds the data and the modules of a checkout, if its own files name only their places on a server.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use strata_files::path::{PathExt as _, clean, is_absolute, join};
use strata_files::{Files, escape_glob};
use strata_hiera::{EnvironmentConf, Layer, Tree};
use strata_puppet::dependencies::{Dependencies, PUPPETFILE};
use strata_repository::real;

use super::{Found, candidates};
use crate::repository::{TreeSetup, layout};

/// How many entries of a directory are checked for a module.
const MAX_ENTRIES: usize = 50;

/// Adds the `datadir` and the module path to a found tree, where its own files lead nowhere in the checkout.
pub(super) fn complete(found: &mut Found, directory: &Path) {
    let mut options = TreeSetup { directory: directory.to_owned(), ..TreeSetup::default() };
    found.add_to(&mut options);
    // The command that opens the tree reports the error.
    let Ok(tree) = layout::open(&options, None, layout::disk()) else { return };
    if found.environmentpath.is_some() {
        return;
    }
    let root = PathBuf::from(tree.layout().environment_directory(tree.files()));
    found.datadir = datadir(&tree, &root);
    if found.is_named && found.datadir.is_none() {
        return;
    }

    let usual = &tree.layout().module_path;
    let is_own = |path: &String| !is_absolute(path) || real(path).starts_with(real(&root));
    let is_configured = root.join("environment.conf").is_file()
        && usual.iter().any(is_own)
        && has_modulepath(&root);
    if is_configured || candidates::is_module(&real(&root)) {
        return;
    }
    found.more_modules = module_directories(&root);
    found.unconfigured = Some(root.clone());
    found.more_modules.retain(|directory| usual.iter().all(|other| real(other) != real(directory)));
    if !found.more_modules.is_empty() {
        let existing =
            usual.iter().filter(|directory| is_own(directory) || Path::new(directory).is_dir());
        found.modulepath =
            existing.map(|directory| clean(directory)).chain(found.more_modules.clone()).collect();
    }
}

fn has_modulepath(root: &Path) -> bool {
    let text = fs::read(root.join("environment.conf")).unwrap_or_default();
    EnvironmentConf::parse(&String::from_utf8_lossy(&text)).get("modulepath").is_some()
}

/// If no `datadir` exists, finds the data in the checkout: at the longest end of the most common `datadir` that exists.
///
/// So `/etc/puppet/environments/%{environment}/hieradata` gives `hieradata`. With some data in place, a
/// missing `datadir` is another repository, such as one of secrets.
fn datadir(tree: &Tree, root: &Path) -> Option<PathBuf> {
    let layer =
        if tree.layout().environment.is_some() { Layer::Environment } else { Layer::Global };
    let (levels, _) = tree.levels(&layer).ok()?;
    let with_files = levels.iter().filter(|level| level.reader().is_some());
    let written: Vec<_> = with_files.map(|level| level.datadir().0).collect();
    let exists =
        |datadir: &&str| layout::fixed_directory(datadir).is_dir() && !has_dead_token(datadir);
    if written.iter().any(exists) {
        return None;
    }
    let uses = |datadir: &&&str| written.iter().filter(|other| other == datadir).count();
    let main = written.iter().rev().max_by_key(uses)?;
    let names: Vec<_> = main.split('/').filter(|name| !name.is_empty()).collect();
    let ends =
        (0..names.len()).filter(|at| !names[*at].contains("%{") && !names[*at].starts_with('.'));
    let mut ends = ends.map(|at| names[at..].join("/")).filter(|end| !has_dead_token(end));
    let is_there = |end: &String| layout::fixed_directory(&root.join(end).slashed()).is_dir();
    let end = ends.find(is_there)?;
    Some(clean(&root.join(end).slashed()).into()).filter(|path: &PathBuf| real(path) != real(main))
}

/// Whether a `datadir` goes on after a token, as `environments/%{environment}/data` does, and no directory matches it.
fn has_dead_token(datadir: &str) -> bool {
    let Some((_, after)) = datadir.rsplit_once('}') else { return false };
    let below = after.trim_matches('/');
    let parents = fs::read_dir(layout::fixed_directory(datadir)).into_iter().flatten().flatten();
    !below.is_empty() && !parents.into_iter().any(|parent| parent.path().join(below).is_dir())
}

/// Lists the directories that have modules, or will once the Puppetfile is installed.
fn module_directories(root: &Path) -> Vec<String> {
    let mut all = vec![root.to_owned(), root.join("vendor/modules")];
    all.extend(subdirectories(root, usize::MAX));
    let is_module = |module: &PathBuf| {
        module.join("manifests").is_dir()
            && !super::is_environment(module)
            && !candidates::has_test_word(Path::new(module.file_name().unwrap_or_default()))
    };
    all.retain(|directory| {
        !candidates::has_test_word(directory.strip_prefix(root).unwrap_or(directory))
            && subdirectories(directory, MAX_ENTRIES).iter().any(is_module)
    });
    let puppetfile = fs::read_to_string(root.join(PUPPETFILE)).unwrap_or_default();
    let listed = Dependencies::of_puppetfile(&puppetfile).modules;
    all.extend(listed.iter().map(|module| root.join(&module.directory)));
    let mut names: Vec<_> = all.iter().map(|directory| clean(&directory.slashed())).collect();
    names.sort();
    names.dedup();
    names
}

/// Lists the directories that have modules in a revision, and none in the working tree.
pub(super) fn vanished_module_directories(root: &Path, files: &dyn Files) -> BTreeSet<String> {
    let root = root.slashed();
    let manifests =
        files.glob(&join(&escape_glob(&root), "*/*/manifests/**/*.pp")).unwrap_or_default();
    let directory = |path: &String| {
        let (module, _) = path.rsplit_once("/manifests/")?;
        Some(clean(module.rsplit_once('/')?.0))
    };
    let mut all: BTreeSet<_> = manifests.iter().filter_map(directory).collect();
    all.retain(|directory| subdirectories(Path::new(directory), MAX_ENTRIES).is_empty());
    all
}

fn subdirectories(directory: &Path, most: usize) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten().take(most);
    let visible = entries.filter(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."));
    let directories = visible.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
    directories.map(|entry| entry.path()).collect()
}
