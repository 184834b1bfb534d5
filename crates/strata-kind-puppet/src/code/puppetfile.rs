//! Reads the Puppetfile of a tree: the modules that it lists, those that are missing, and for a diff its changed lines.

use std::collections::BTreeSet;

use strata_diagnostics::Diagnostic;
use strata_files::{Entries, OldAndNew};
use strata_hiera::Tree;
use strata_puppet::dependencies::{Dependencies, PUPPETFILE, puppetfile_error};
pub(crate) use strata_site::diff::gaps::INSTALL;
use strata_site::diff::listed;

use super::file::lossy;
use super::layout::{has_manifests, join, needed_by_module, own_module};

/// Returns the path of a tree's Puppetfile, and its content if it is readable.
pub(crate) fn read(tree: &Tree) -> (String, Dependencies) {
    read_with(tree, lossy)
}

/// Returns the path that the Puppetfile of a tree has, if there is one.
pub(crate) fn path(tree: &Tree) -> String {
    join(&tree.layout().environment_directory(tree.files()), PUPPETFILE)
}

/// Returns the error with which Ruby refuses the Puppetfile at `path`. Its location is in a file called `name`.
pub(crate) fn syntax_error(tree: &Tree, path: &str, name: &str) -> Option<Diagnostic> {
    let bytes = tree.files().read(path, u64::MAX).ok()??;
    let flaw = puppetfile_error(&bytes)?;
    // An address may have a password, so no message quotes the file.
    let file = tree.sources().add_private(name, String::from_utf8_lossy(&bytes).into());
    let start = file.line_start(flaw.line).unwrap_or_default();
    let message = format!("the Puppetfile is not valid Ruby: {}", flaw.reason);
    let error = Diagnostic::error("puppet-syntax", message).at(file.span(start..start), "");
    let hint = "check the spelling, quotes and commas on this line and above it";
    Some(error.note("r10k cannot deploy the environment").hint(hint).hide_source())
}

fn read_with(tree: &Tree, decode: fn(&[u8]) -> String) -> (String, Dependencies) {
    let path = path(tree);
    let contents = tree.files().read(&path, u64::MAX).ok().flatten();
    (path, contents.map_or_default(|bytes| Dependencies::of_puppetfile(&decode(&bytes))))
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
/// It leaves out the modules in `compared`, whose files are compared instead. A change that r10k
/// may refuse, or that Strata does not understand, always counts. One of comments or layout does not.
pub(crate) fn changed_lines(trees: OldAndNew<&Tree>, compared: &[String]) -> Vec<String> {
    // Unlike `lossy`, keep a trace of invalid bytes. Ruby fails at them, so they are a change.
    let decode = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let OldAndNew { old: (_, old), new: (path, new) } = trees.map(|tree| read_with(tree, decode));
    let mut lines = Vec::new();
    for module in &new.modules {
        let name = &module.name;
        let before = old.module(name);
        let is_changed = if before.is_some_and(|earlier| earlier.is_same(module)) {
            old.unversioned.contains(name) != new.unversioned.contains(name)
        } else {
            !compared.contains(name)
        };
        if is_changed {
            lines.push(format!("{path}:{} ({name})", module.line));
        }
    }
    // A flaw is a line that r10k may refuse. An unread statement is one that Strata does not understand.
    for flaw in unmatched(&new.flaws, &old.flaws, |flaw| &flaw.identity) {
        lines.push(format!("{path}:{} ({})", flaw.line, flaw.reason));
    }
    for added in unmatched(&new.unread, &old.unread, |statement| &statement.identity) {
        let module = added.module.as_ref().map_or_default(|name| format!(" ({name})"));
        lines.push(format!("{path}:{}{module}", added.line));
    }
    for name in old.names() {
        if new.names().all(|other| other != name) && compared.iter().all(|other| other != name) {
            lines.push(format!("{path} ({name} removed)"));
        }
    }
    if lines.is_empty() {
        let repaired = unmatched(&old.flaws, &new.flaws, |flaw| &flaw.identity);
        let removed = unmatched(&old.unread, &new.unread, |statement| &statement.identity);
        if let Some(flaw) = repaired.first() {
            lines.push(format!("{path} (line {} repaired)", flaw.line));
        } else if let Some(gone) = removed.first() {
            lines.push(format!("{path} (line {} removed)", gone.line));
        }
    }
    lines
}

/// Lists the items that `others` does not have in the same order. So a second `end` counts, and so
/// does a `mod` that moves to the other side of an `else`.
fn unmatched<'i, T>(items: &'i [T], mut others: &[T], identity: fn(&T) -> &String) -> Vec<&'i T> {
    let mut found = Vec::new();
    for item in items {
        match others.iter().position(|other| identity(other) == identity(item)) {
            Some(at) => others = &others[at + 1..],
            None => found.push(item),
        }
    }
    found
}

/// Lists the modules that the Puppetfile names, but that are not in the module path.
///
/// Their data and `lookup_options` are unknown, so a value of one of their keys may be wrong.
pub fn missing_modules(tree: &Tree) -> BTreeSet<String> {
    // A git submodule is an empty directory until it is checked out.
    let is_installed = |name: &String| {
        tree.layout().module_path.iter().any(|base| {
            let directory = join(base, name);
            if has_manifests(tree.files(), &directory) {
                return true;
            }
            let entries = tree.files().list(&directory, Entries::All);
            entries.is_ok_and(|entries| entries.is_some_and(|names| !names.is_empty()))
        })
    };
    modules(tree).into_iter().filter(|name| !is_installed(name)).collect()
}

/// Lists the modules that a tree needs: by its Puppetfile, or by its dependencies if it is a module itself.
pub(crate) fn modules(tree: &Tree) -> BTreeSet<String> {
    let root = tree.layout().environment_directory(tree.files());
    let listed = if own_module(tree.files(), &root).is_some() {
        needed_by_module(tree.files(), &root)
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

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use strata_files::Memory;

    use super::*;

    const VALID: &str = "mod 'a', git: 'u', tag: 'v1'\nmod 'x/b'\n";
    const CHOICE: &str = "if ENV['A']\nmod 'x/a'\nelse\nmod 'x/b'\nend\n";

    fn changes(old: &str, new: &str) -> Vec<String> {
        let trees = [old, new].map(|text| {
            let files = Memory::from_iter([("hiera.yaml", "version: 5"), (PUPPETFILE, text)]);
            Tree::open_in("hiera.yaml", Arc::new(files)).unwrap()
        });
        changed_lines(trees.each_ref().into(), &["a".to_owned(), "b".to_owned()])
    }

    #[test]
    fn a_refused_or_unknown_change_and_its_repair_count() {
        for (old, from, to) in [
            (VALID, "'v1'", "'v1',"),
            (VALID, "'x/b'", "'x/b',"),
            (VALID, "'u',", "'u',,"),
            (VALID, "'u',", "'u',;"),
            (VALID, "'u',", "'u'"),
            (VALID, "'x/b'", "'x/b"),
            (VALID, "'x/b'", "'x/b', {}"),
            (VALID, "'x/b'", "'x/b', {nil}"),
            (VALID, "'x/b'", "('x/b', nil)"),
            (VALID, " 'x/b'", "('x/b'\n, nil)"),
            (VALID, "\n", "\r"),
            (VALID, "", "\0"),
            (VALID, "\n", "\n\u{feff}"),
            (VALID, "'x/b'", "'x/b'\nmod 'x/b'"),
            (VALID, "'x/b'", "'x/b'\n=begin"),
            (VALID, "'x/b'", "'x/b'\n=begin\n=ended"),
            (VALID, "'x/b'", "'x/b'\nmodule = 'c'"),
            (VALID, "'x/b'", "'x/b'\n>>>>>>> main"),
            (VALID, "mod 'a'", "# coding: none\nmod 'a'"),
            (VALID, "'v1'", "'v1', install_path: '../up'"),
            (VALID, "'v1'", "'v1', brnach: 'main'"),
            (VALID, "'v1'", "'v1', default_branch_override: 'main'"),
            (VALID, "'x/b'", "'x/b', :latest"),
            (CHOICE, "end", "end\nend"),
            (CHOICE, "else\nmod 'x/b'", "mod 'x/b'\nelse"),
            ("mod %Q(x/#{a})", "{a}", "{b}"),
        ] {
            let new = old.replace(from, to);
            assert!(!changes(old, &new).is_empty(), "{new}");
            assert!(!changes(&new, old).is_empty(), "{new}");
        }
    }

    #[test]
    fn comments_and_layout_do_not_count() {
        for old in [VALID, CHOICE, "mod('a',\ngit: 'u', shallow: true\n)\n", "mod 'x/a',\n"] {
            for (from, to) in [
                ("\n", " # it's why,\n"),
                ("\n", "\n\n  # mod 'c'\n"),
                ("\n", "\n=begin\nmod 'c'\n=end\n"),
                ("\n", "\r\n"),
                ("'", "\""),
            ] {
                let new = old.replace(from, to);
                assert_eq!(changes(old, &new), [""; 0], "{new}");
            }
        }
    }
}
