//! Reports the new errors in changed files, even if no compared host uses those files.
//!
//! This is the last step of a diff between revisions. r10k deploys nothing if the Puppetfile is not valid Ruby.
//! A syntax error or an unknown type fails the first host that gets its class, which may be long after the change.

use std::path::Path;

use strata_diagnostics::Diagnostic;
use strata_files::OldAndNew;
use strata_puppet::dependencies::PUPPETFILE;
use strata_puppet::{Language, NameKind, UnknownName};
use strata_site::diff::change::host_fails;
use strata_site::diff::ledger::from_root;
use strata_site::diff::{Differences, Ledger, Remainder, RemainderKind};
use strata_site::model::parallel;
use strata_site::model::state::is_among;

use super::catalogs::changes::{is_failure, of_resources};
use super::tree_changes::TreeChanges;
use super::{is_manifest, remainder, site_pairs};
use crate::Site;
use crate::code::puppetfile;

/// Adds the new errors of the changed code and of the changed Puppetfiles to `found`.
pub(super) fn add_errors(files: &TreeChanges<'_>, found: &mut Differences, ledger: &Ledger<'_>) {
    // Skip the errors of code if a host fails: it has most likely met the same error, and says more about it.
    let has_failure =
        of_resources(found).any(is_failure) || found.remainders.iter().any(Remainder::is_error);
    // Skip them in a diff of selected hosts too, which is not about the classes of the other hosts.
    if !has_failure && !ledger.others_may_change() {
        add_syntax_errors(files, found);
        add_unknown_types(files, found);
    }
    add_puppetfiles(files, found);
}

/// Adds an error for each changed Puppetfile that Ruby could parse before, and now cannot.
fn add_puppetfiles(files: &TreeChanges<'_>, found: &mut Differences) {
    for path in &files.changes.changed {
        let file = Path::new(path);
        if !file.ends_with(PUPPETFILE) {
            continue;
        }
        // A Puppetfile that is not in or above an environment belongs to a test or an example.
        let mut pairs = site_pairs(files.fleets);
        let Some(sites) = pairs.find(|sites| is_beside_or_above(file, sites.new)) else { continue };
        let name = from_root(path, files.changes).to_string_lossy().replace('\\', "/");
        if let Some(error) = puppetfile::syntax_error(&sites.new.tree, path, &name)
            && puppetfile::syntax_error(&sites.old.tree, path, &name).is_none()
        {
            add_error(found, sites.new, &name, error);
        }
    }
}

/// Adds an error for each changed manifest or template that Puppet now refuses, unless it did so before.
fn add_syntax_errors(files: &TreeChanges<'_>, found: &mut Differences) {
    let names: Vec<_> = files.pending.values().map(|file| file.name.as_str()).collect();
    let mut reported = Vec::new();
    for sites in site_pairs(files.fleets) {
        let broken = parallel::map_deep(&names, |name| {
            let language = sites.new.code.language_of_own_file(name)?;
            let error = sites.new.code.syntax_error(name, language)?;
            let is_old = sites.old.code.syntax_error(name, language).is_some()
                || has_moved(sites, &names, language, &error);
            (!is_old).then_some(error)
        });
        for (name, error) in names.iter().zip(broken) {
            if let Some(error) = error
                && !reported.contains(name)
            {
                add_error(found, sites.new, name, error);
                reported.push(name);
            }
        }
    }
}

/// Whether a deleted file had the same syntax error, so that the broken code has only moved.
fn has_moved(
    sites: OldAndNew<&Site>,
    changed: &[&str],
    language: Language,
    error: &Diagnostic,
) -> bool {
    changed.iter().any(|name| {
        !sites.new.tree.files().exists(name)
            && is_among(error, &sites.old.code.syntax_error(name, language))
    })
}

/// Adds an error for each unknown type that is new in the changed manifests of the site's own modules.
fn add_unknown_types(files: &TreeChanges<'_>, found: &mut Differences) {
    let mut names = Vec::new();
    for (path, file) in &files.pending {
        if is_manifest(path) {
            names.push(file.name.as_str());
        }
    }
    let mut reported = Vec::new();
    for sites in site_pairs(files.fleets) {
        let new = unknown_types(sites.new, &names);
        if new.is_empty() {
            continue;
        }
        // An old error may have moved to another file, so compare only the messages, across all changed files.
        let old = unknown_types(sites.old, &names);
        for (file, unknown) in new {
            let message = unknown.error.message.clone();
            let is_known = reported.contains(&message)
                || old.iter().any(|(_, earlier)| earlier.error.message == message);
            if !is_known && !may_be_on_server(sites, &unknown) {
                add_error(found, sites.new, file, unknown.error);
                reported.push(message);
            }
        }
    }
}

/// Whether a file is in the directory of a site's environment, or in a directory above it.
fn is_beside_or_above(file: &Path, site: &Site) -> bool {
    let files = site.tree.files();
    let environment = files.identity(&site.tree.layout().environment_directory(files));
    file.parent().is_some_and(|directory| Path::new(&environment).starts_with(directory))
}

/// Lists the unknown types in some files, each with the name of its file.
fn unknown_types<'n>(site: &Site, files: &[&'n str]) -> Vec<(&'n str, UnknownName)> {
    let of_files = parallel::map_deep(files, |file| site.code.unknown_names_in_own_file(file));
    let mut types = Vec::new();
    for (file, names) in files.iter().zip(of_files) {
        for unknown in names {
            if unknown.is_type {
                types.push((*file, unknown));
            }
        }
    }
    types
}

/// Whether an unknown type may come from a module that only the Puppet server has.
fn may_be_on_server(sites: OldAndNew<&Site>, unknown: &UnknownName) -> bool {
    if unknown.kind == NameKind::OfUnlistedModule {
        return may_have_module(sites, &unknown.name);
    }
    if unknown.kind != NameKind::Global {
        return false;
    }
    if sites.new.may_lack_plugin(&unknown.name) {
        return true;
    }
    // If the old code uses the type although no module has it, the server has more modules than the repository.
    let old = sites.old.code.read().files.iter().map(|file| file.place.path.as_str());
    let mut users = Vec::new();
    for path in old {
        if let Ok(Some(file)) = sites.old.code.file(path, u64::MAX)
            && file.text().to_ascii_lowercase().contains(&unknown.name.to_ascii_lowercase())
        {
            users.push(path);
        }
    }
    let in_old_code = unknown_types(sites.old, &users);
    in_old_code.iter().any(|(_, earlier)| earlier.name.eq_ignore_ascii_case(&unknown.name))
}

/// Whether the server may have a module that the repository neither has nor lists.
fn may_have_module(sites: OldAndNew<&Site>, module: &str) -> bool {
    let tree = &sites.new.tree;
    let (path, listed) = puppetfile::read(tree);
    // With a lock, librarian-puppet also installs the dependencies of the listed modules.
    let installs_dependencies = tree.files().exists(&format!("{path}.lock"));
    let lists_all = !listed.modules.is_empty()
        && !installs_dependencies
        && !sites.new.code.environment().layout().may_lack_modules;
    let prefix = format!("{module}::");
    !lists_all
        || module == "stdlib"
        || sites.old.code.texts().any(|text| text.to_ascii_lowercase().contains(&prefix))
}

/// Adds an error under the heading of its file.
fn add_error(found: &mut Differences, site: &Site, file: &str, error: Diagnostic) {
    let change = host_fails(error, site.sources());
    if let Some(last) = found.remainders.last_mut()
        && last.is_error()
        && last.subject == file
    {
        return last.changes.push(change);
    }
    found.remainders.push(remainder::new(RemainderKind::Error, file.to_owned(), vec![change]));
}
