//! Joins the doubts that have one cause, so that an outline explains the cause once.
//!
//! A *doubt* is the reason why a change is not certain. All missing modules count as one cause, and so
//! do all unknown facts, and all other stacks. Other doubts have one cause if their texts are equal.

use std::collections::{BTreeMap, BTreeSet};

use super::listing::Listing;
use super::{Item, Weight};
use crate::diff::{Change, Diff, DoubtSource, MissingInput, WHOLE_HOST, listed};
use crate::model::HostId;

/// One cause that puts several changes in doubt.
#[derive(Debug, Default)]
pub struct SharedDoubt<'d> {
    /// The changes that have no values. No entry lists them.
    pub vague: Vec<&'d Change>,
    /// All changes with this cause, including the vague ones.
    all: Vec<&'d Change>,
    /// The hosts for which any of the changes is listed.
    pub(super) hosts: BTreeSet<HostId>,
}

/// The cause of a doubt. Changes with equal causes share it.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Cause<'d> {
    MissingModules,
    UnknownFacts,
    OtherStacks,
    Other(&'d str),
}

/// The shared doubts of a diff.
#[derive(Default)]
pub(super) struct SharedDoubts<'d> {
    by_cause: BTreeMap<Cause<'d>, SharedDoubt<'d>>,
}

impl<'d> SharedDoubts<'d> {
    /// Finds the causes that put at least two listed changes in doubt.
    pub(super) fn of(diff: &'d Diff, listing: &Listing<'_>) -> Self {
        let mut by_cause: BTreeMap<Cause<'d>, SharedDoubt<'d>> = BTreeMap::new();
        for group in diff.effective_groups() {
            for change in &group.changes {
                let Some(cause) = cause_of(change) else { continue };
                let listed_hosts = listing.hosts(group.hosts[..].into(), change);
                if listed_hosts.is_empty() {
                    continue;
                }
                let doubt = by_cause.entry(cause).or_default();
                doubt.hosts.extend(&*listed_hosts);
                doubt.all.push(change);
                if Weight::of(change) == Weight::Vague {
                    doubt.vague.push(change);
                }
            }
        }
        by_cause.retain(|_, doubt| doubt.all.len() > 1);
        Self { by_cause }
    }

    /// Returns the item for a change, or `None` if a shared doubt says all that is known about it.
    pub(super) fn item(&self, change: &'d Change) -> Option<Item<'d>> {
        let shares_doubt = cause_of(change).is_some_and(|cause| self.by_cause.contains_key(&cause));
        if shares_doubt && Weight::of(change) == Weight::Vague {
            return None;
        }
        Some(Item { change, shares_doubt })
    }

    /// Lists the doubts in the order of their causes.
    pub(super) fn into_list(self) -> impl Iterator<Item = SharedDoubt<'d>> {
        self.by_cause.into_values()
    }
}

impl SharedDoubt<'_> {
    /// Names what is in doubt, as in "File[/a], 2 changes shown with `?`".
    ///
    /// The names take about `columns` characters at most.
    pub fn subjects(&self, columns: usize) -> String {
        let mut names = BTreeSet::new();
        for Change { edit, .. } in &self.vague {
            let name = if edit.is_of_resource { &edit.key } else { &edit.path };
            names.insert(name.as_str());
        }
        // A doubt about a whole host stands for resources that Strata has not seen.
        let has_unseen = names.remove(WHOLE_HOST);
        let mut parts = Vec::new();
        let mut used_columns = 0;
        for name in &names {
            used_columns += name.chars().count() + ", ".len();
            if used_columns > columns && !parts.is_empty() {
                parts.push(format!("{} more", names.len() - parts.len()));
                break;
            }
            parts.push((*name).to_owned());
        }
        let listed_changes = self.all.len() - self.vague.len();
        if listed_changes > 0 {
            let changes = strata_diagnostics::count(listed_changes, "change");
            parts.push(format!("{changes} shown with `?`"));
        }
        // If there is nothing else to name, the reason alone says what may happen to the host.
        if has_unseen && !parts.is_empty() {
            parts.push("unseen resources".to_owned());
        }
        parts.join(", ")
    }

    /// Names the cause, and what would remove it.
    pub fn explanation(&self) -> String {
        explanation(&self.all)
    }
}

/// Returns the cause of a change's doubt, or `None` if it has no doubt that can be shared.
fn cause_of(change: &Change) -> Option<Cause<'_>> {
    // An error needs its own line, and the indirect doubts of a section are only counted.
    if change.is_possible_failure() || change.doubt_details.source == DoubtSource::OtherDoubt {
        return None;
    }
    let reason = change.edit.doubt.as_deref()?;
    Some(match change.doubt_details.missing_input {
        Some(MissingInput::Module(_)) => Cause::MissingModules,
        Some(MissingInput::Fact(_)) => Cause::UnknownFacts,
        None if change.doubt_details.source == DoubtSource::OtherStack => Cause::OtherStacks,
        None => Cause::Other(reason),
    })
}

/// Says why some changes are in doubt, and which command would settle it.
///
/// There must be at least one change, and all must have the same cause.
pub(super) fn explanation(changes: &[&Change]) -> String {
    let first = changes[0];
    let mut reason = first.edit.doubt.clone().unwrap_or_default();
    let have_one_reason = changes.iter().all(|change| change.edit.doubt == first.edit.doubt);
    if first.doubt_details.source == DoubtSource::OtherStack && !have_one_reason {
        return "each reads an output of another stack that may change".to_owned();
    }
    let Some(first_input) = &first.doubt_details.missing_input else { return reason };
    if !have_one_reason {
        reason = missing_inputs_in_words(first_input, changes);
    }
    format!("{reason}; run `{}`", first_input.command())
}

/// Names all inputs that some changes lack. They are of the same kind as `first_input`.
fn missing_inputs_in_words(first_input: &MissingInput, changes: &[&Change]) -> String {
    let mut names = BTreeSet::new();
    for change in changes {
        if let Some(MissingInput::Module(name) | MissingInput::Fact(name)) =
            &change.doubt_details.missing_input
        {
            names.insert(name.clone());
        }
    }
    match (first_input, names.len()) {
        (MissingInput::Module(name), 1) => format!("the module `{name}` is not installed"),
        (MissingInput::Module(_), _) => format!("the modules {} are not installed", listed(&names)),
        (MissingInput::Fact(_), 1) => format!("{} is unknown", listed(&names)),
        (MissingInput::Fact(_), _) => format!("{} are unknown", listed(&names)),
    }
}
