//! What the Puppetfile of a tree says about its modules.

use std::collections::BTreeSet;

use strata_diagnostics::Diagnostic;
use strata_files::Entries;
use strata_hiera::Tree;
use strata_puppet::dependencies::{Dependencies, PUPPETFILE};

use super::file::lossy;
use super::layout::{join, own_module};
use crate::diff::listed;

/// How to get the modules that a tree lacks.
pub(crate) const INSTALL: &str = "run `strata fetch modules`, or set `--modulepath`";

/// Returns the path of a tree's Puppetfile, and its content if it is readable.
pub(crate) fn read(tree: &Tree) -> (String, Dependencies) {
    let path = join(&tree.layout().environment_directory(tree.files()), PUPPETFILE);
    let contents = tree.files().read(&path, u64::MAX).ok().flatten();
    (path, contents.map(|bytes| Dependencies::of_puppetfile(&lossy(&bytes))).unwrap_or_default())
}

/// Whether the Puppetfile may list modules whose names Strata does not see.
pub(crate) fn is_computed(tree: &Tree) -> bool {
    read(tree).1.may_list_more()
}

/// Returns the directory in which the Puppetfile has a module installed.
pub(crate) fn place_of(tree: &Tree, name: &str) -> Option<String> {
    let (_, listed) = read(tree);
    let root = tree.layout().environment_directory(tree.files());
    Some(join(&join(&root, &listed.module(name)?.directory), name))
}

/// Locates the statements that only one of two trees has, such as `Puppetfile:7 (stdlib)`.
///
/// It leaves out the modules in `compared`, whose files are compared instead.
pub(crate) fn changed_lines(trees: [&Tree; 2], compared: &[String]) -> Vec<String> {
    let [(_, old), (path, new)] = trees.map(read);
    let mut lines = Vec::new();
    for module in new.modules.iter().filter(|it| !compared.contains(&it.name)) {
        if !old.module(&module.name).is_some_and(|it| it.is_same(module)) {
            lines.push(format!("{path}:{} ({})", module.line, module.name));
        }
    }
    let has =
        |side: &Dependencies, identity: &str| side.unread.iter().any(|it| it.identity == identity);
    for added in new.unread.iter().filter(|it| !has(&old, it.identity.as_str())) {
        let module = added.module.as_ref().map(|name| format!(" ({name})")).unwrap_or_default();
        lines.push(format!("{path}:{}{module}", added.line));
    }
    for name in old.names() {
        if new.names().all(|it| it != name) && compared.iter().all(|it| it != name) {
            lines.push(format!("{path} ({name} removed)"));
        }
    }
    let removed = old.unread.iter().find(|it| !has(&new, it.identity.as_str()));
    if let Some(removed) = removed.filter(|_| lines.is_empty()) {
        lines.push(format!("{path} (line {} removed)", removed.line));
    }
    lines
}

/// Lists the modules that the Puppetfile names, but that are not in the module path.
///
/// Their data and `lookup_options` are unknown, so a value of one of their keys may be wrong.
pub fn missing_modules(tree: &Tree) -> BTreeSet<String> {
    // A git submodule is an empty directory until it is checked out.
    let is_installed = |name: &String| {
        tree.layout().module_path.iter().any(|base| {
            let entries = tree.files().list(&join(base, name), Entries::All);
            entries.is_ok_and(|entries| entries.is_some_and(|names| !names.is_empty()))
        })
    };
    modules(tree).into_iter().filter(|name| !is_installed(name)).collect()
}

pub(crate) fn modules(tree: &Tree) -> BTreeSet<String> {
    let root = tree.layout().environment_directory(tree.files());
    let listed = if own_module(tree.files(), &root).is_some() {
        let read =
            |name: &str| Some(lossy(&tree.files().read(&join(&root, name), u64::MAX).ok()??));
        Dependencies::find(read).unwrap_or_default()
    } else {
        read(tree).1
    };
    listed.names().map(str::to_owned).collect()
}

/// Warns that a result depends on these [missing modules](missing_modules), if there are any.
pub fn missing_modules_warning(modules: &BTreeSet<String>) -> Option<Diagnostic> {
    if modules.is_empty() {
        return None;
    }
    let names = listed(modules);
    let message = format!("the result lacks the data and options of uninstalled modules: {names}");
    Some(Diagnostic::warning("site-missing-module", message).hint(INSTALL))
}
