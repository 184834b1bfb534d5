//! Reads the Puppetfile ("Puppetfile" in r10k's documentation). It is Ruby, which Strata does not run.

use std::collections::BTreeSet;

use strata_diagnostics::Diagnostic;
use strata_files::Entries;
use strata_hiera::Tree;

use super::file::lossy;
use super::layout::join;
use super::settings::without_author;
use crate::diff::listed;

pub(super) struct Statement {
    /// The first line.
    line: usize,
    /// Without blanks and comments. It may contain a password.
    text: String,
}

impl Statement {
    /// The module that a `mod` statement names literally.
    pub(super) fn module(&self) -> Option<String> {
        let (title, _) = self.text.strip_prefix("mod'")?.split_once('\'')?;
        if title.contains("#{") { None } else { Some(without_author(title)) }
    }

    /// Whether the module is part of the repository.
    pub(super) fn is_local(&self) -> bool {
        self.text.contains(":local=>true") || self.text.contains("local:true")
    }

    /// Whether it may list modules whose names Strata does not see, as a loop does.
    pub(super) fn is_computed(&self) -> bool {
        let is_setting = ["forge", "moduledir"].iter().any(|name| self.text.starts_with(name));
        !is_setting && self.module().is_none()
    }
}

/// Splits the text into statements, in a form that ignores their layout.
///
/// `mod("puppetlabs/ntp",` and a next line `'9.0.0')` become `mod'puppetlabs/ntp','9.0.0'`.
pub(super) fn statements(text: &str) -> Vec<Statement> {
    let mut all: Vec<Statement> = Vec::new();
    for (at, line) in text.replace("\r\n", "\n").split(['\n', '\r']).enumerate() {
        let text = without_comment(line).replace([' ', '\t', '(', ')'], "").replace('"', "'");
        if text.is_empty() {
            continue;
        }
        match all.last_mut() {
            Some(open) if open.text.ends_with([',', '\\', '>']) && !text.starts_with("mod'") => {
                open.text += &text;
            }
            Some(open) if open.text == "mod" => open.text += &text,
            _ => all.push(Statement { line: at + 1, text }),
        }
    }
    all
}

fn without_comment(line: &str) -> &str {
    let mut quote = None;
    for (at, character) in line.char_indices() {
        match (quote, character) {
            (None, '#') => return &line[..at],
            (None, '\'' | '"') => quote = Some(character),
            (Some(open), _) if open == character => quote = None,
            _ => {}
        }
    }
    line
}

/// Returns the path of a tree's Puppetfile, and its statements if it is readable.
fn read(tree: &Tree) -> (String, Vec<Statement>) {
    let path = join(&tree.layout().environment_directory(tree.files()), "Puppetfile");
    let contents = tree.files().read(&path, u64::MAX).ok().flatten();
    (path, contents.map(|bytes| statements(&lossy(&bytes))).unwrap_or_default())
}

/// Whether the Puppetfile may list modules whose names Strata does not see.
pub(crate) fn is_computed(tree: &Tree) -> bool {
    read(tree).1.iter().any(Statement::is_computed)
}

/// Locates the statements that only one of two trees has, such as `Puppetfile:7 (stdlib)`.
pub(crate) fn changed_lines(trees: [&Tree; 2]) -> Vec<String> {
    let [(_, old), (path, new)] = trees.map(read);
    let is_in =
        |all: &[Statement], statement: &Statement| all.iter().any(|it| it.text == statement.text);
    let mut lines = Vec::new();
    for added in new.iter().filter(|it| !is_in(&old, it)) {
        let module = added.module().map(|name| format!(" ({name})")).unwrap_or_default();
        lines.push(format!("{path}:{}{module}", added.line));
    }
    for removed in old.iter().filter(|it| !is_in(&new, it)) {
        match removed.module() {
            Some(name) if new.iter().any(|it| it.module().as_ref() == Some(&name)) => {}
            Some(name) => lines.push(format!("{path} ({name} removed)")),
            None if lines.is_empty() => {
                lines.push(format!("{path} (line {} removed)", removed.line));
            }
            None => {}
        }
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
    let (_, statements) = read(tree);
    statements.iter().filter_map(Statement::module).collect()
}

/// Warns that a result depends on these [missing modules](missing_modules), if there are any.
pub fn missing_modules_warning(modules: &BTreeSet<String>) -> Option<Diagnostic> {
    if modules.is_empty() {
        return None;
    }
    let names = listed(modules);
    let message = format!("the result lacks the data and options of uninstalled modules: {names}");
    let hint = "install them, for example with `r10k puppetfile install`, or set `--modulepath`";
    Some(Diagnostic::warning("site-missing-module", message).hint(hint))
}
