//! Checks the name of a project against the names that a store has recorded.

use std::collections::BTreeSet;

use strata_apply::Owner;
use strata_diagnostics::{Diagnostic, Diagnostics, one_line};

use super::{Entry, Part, PublishOptions};
use crate::{ReleaseStore, Result};

/// Refuses a prune under a guessed name, and a release in the store of another project.
///
/// Projects that already share a store may each go on to publish for their own hosts.
pub(super) fn check_store(
    entries: &Part,
    options: &PublishOptions,
    store: &ReleaseStore,
) -> Result<()> {
    let Some(project) = &options.project else { return Ok(()) };
    let mut names: BTreeSet<_> = entries.values().filter_map(name_of).collect();
    let is_known = names.remove(project.name.as_str());
    if project.prunes && project.is_name_guessed {
        let other_name = names.first().filter(|_| !is_known);
        return Err(Owner::unnamed_prune(other_name.unwrap_or(&project.name.as_str())).into());
    }
    if is_known && options.keeps_other_hosts {
        return Ok(());
    }
    match names.into_iter().find(|name| is_foreign(name, options)) {
        Some(other) => Err(of_another_project(&format!("`{}`", store.name()), other, options)),
        None => Ok(()),
    }
}

/// Refuses to replace a bundle of another project.
pub(super) fn check_host(current: &Entry, options: &PublishOptions) -> Result<()> {
    match name_of(current).filter(|name| is_foreign(name, options)) {
        Some(other) => Err(of_another_project("the host's bundle", other, options)),
        None => Ok(()),
    }
}

/// Whether a rollback prunes for a host that knows its project as `name`.
///
/// A rollback must not fail for a name. So where a release would, it only takes what the undone releases created.
pub(super) fn prunes(name: Option<&str>, options: &PublishOptions) -> bool {
    options.project.as_ref().is_some_and(|project| {
        project.prunes && !project.is_name_guessed && name == Some(&project.name)
    })
}

/// Warns if a rollback is asked to prune, and does not for some host.
pub(super) fn dropped_prune(restored: &Part, options: &PublishOptions) -> Option<Diagnostic> {
    if !options.project.as_ref()?.prunes {
        return None;
    }
    let mut unpruned = restored.values().filter(|entry| !entry.ownership.prune);
    let name = one_line(unpruned.find_map(name_of)?);
    let message = "the rollback removes only what the undone releases created";
    let hint = format!("to prune other leftovers too, set `project = \"{name}\"` under `[site]`");
    Some(Diagnostic::info(Owner::NAME_ERROR, message).hint(hint))
}

/// Says that a decision does not reach the hosts outside of a selection. They may prune what it keeps.
pub(super) fn partial_forget(others: &Part, options: &PublishOptions) -> Option<Diagnostic> {
    if others.is_empty() || options.decisions.forget.is_empty() {
        return None;
    }
    let message = "`--forget` holds only for the selected hosts";
    Some(
        Diagnostic::info("site-selection", message)
            .hint("repeat it when you publish for the others"),
    )
}

fn name_of(entry: &Entry) -> Option<&str> {
    entry.ownership.project.as_deref()
}

fn is_foreign(name: &str, options: &PublishOptions) -> bool {
    let is_other = options.project.as_ref().is_some_and(|project| project.name != name);
    is_other && !options.decisions.take_over.iter().any(|taken| taken == name)
}

fn of_another_project(what: &str, other: &str, options: &PublishOptions) -> Diagnostics {
    let own = options.project.as_ref().map_or_default(|project| one_line(&project.name));
    let message =
        format!("{what} belongs to the project `{}`, and this is `{own}`", one_line(other));
    Diagnostic::error(Owner::NAME_ERROR, message).hint(Owner::rename_or_handover(other)).into()
}
