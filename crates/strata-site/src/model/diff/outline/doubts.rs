//! Joins the doubts that have one cause. All missing modules are one cause, and so are all unknown facts.

use std::collections::{BTreeMap, BTreeSet};

use super::listing::Listing;
use super::{Item, Weight};
use crate::model::HostId;
use crate::model::diff::{Change, Diff, MissingInput, WHOLE_HOST, listed};

/// One cause that puts several changes in doubt.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct SharedDoubt<'d> {
    /// The changes that have no values. No entry lists them.
    pub vague: Vec<&'d Change>,
    all: Vec<&'d Change>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Cause<'d> {
    Modules,
    Facts,
    Other(&'d str),
}

/// The shared doubts of a diff, each with the hosts of all its changes.
#[derive(Default)]
pub(super) struct SharedDoubts<'d>(BTreeMap<Cause<'d>, (BTreeSet<HostId>, SharedDoubt<'d>)>);

impl<'d> SharedDoubts<'d> {
    pub(super) fn of(diff: &'d Diff, listing: &Listing<'_>) -> Self {
        let mut all = Self::default();
        for group in diff.resources.iter().chain(&diff.groups) {
            for change in &group.changes {
                let Some(cause) = cause_of(change) else { continue };
                let listed = listing.hosts(group.hosts[..].into(), change);
                if listed.is_empty() {
                    continue;
                }
                let (hosts, doubt) = all.0.entry(cause).or_default();
                hosts.extend(&*listed);
                doubt.all.push(change);
                if Weight::of(change) == Weight::Vague {
                    doubt.vague.push(change);
                }
            }
        }
        all.0.retain(|_, (_, doubt)| doubt.all.len() > 1);
        all
    }

    /// Returns `None` if a shared doubt says all that is known about a change.
    pub(super) fn item(&self, change: &'d Change) -> Option<Item<'d>> {
        let shares_doubt = cause_of(change).is_some_and(|it| self.0.contains_key(&it));
        (!shares_doubt || Weight::of(change) != Weight::Vague)
            .then_some(Item { change, shares_doubt })
    }

    pub(super) fn into_list(self) -> impl Iterator<Item = (Vec<HostId>, SharedDoubt<'d>)> {
        self.0.into_values().map(|(hosts, doubt)| (Vec::from_iter(hosts), doubt))
    }
}

impl SharedDoubt<'_> {
    /// Names what is in doubt, as in "File[/a], 2 listed changes". The names take about `columns` characters at most.
    pub fn subjects(&self, columns: usize) -> String {
        let mut names = BTreeSet::new();
        for Change { edit, .. } in &self.vague {
            names.insert(if edit.is_of_resource() {
                edit.key.as_str()
            } else {
                edit.path.as_str()
            });
        }
        let has_unseen = names.remove(WHOLE_HOST);
        let mut parts = Vec::new();
        let mut used = 0;
        for name in &names {
            used += name.chars().count() + ", ".len();
            if used > columns && !parts.is_empty() {
                parts.push(format!("{} more", names.len() - parts.len()));
                break;
            }
            parts.push((*name).to_owned());
        }
        if self.all.len() > self.vague.len() {
            parts.push(strata_diagnostics::count(
                self.all.len() - self.vague.len(),
                "listed change",
            ));
        }
        // Alone, the reason says what may happen to the host.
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

fn cause_of(change: &Change) -> Option<Cause<'_>> {
    // An error needs its own line, and the indirect doubts of a section are only counted.
    if change.may_break || change.is_indirect {
        return None;
    }
    let reason = change.edit.doubt.as_deref()?;
    Some(match change.missing_input {
        Some(MissingInput::Module(_)) => Cause::Modules,
        Some(MissingInput::Fact(_)) => Cause::Facts,
        None => Cause::Other(reason),
    })
}

/// The changes must have one cause.
pub(super) fn explanation(changes: &[&Change]) -> String {
    let first = changes[0];
    let reason = first.edit.doubt.clone().unwrap_or_default();
    let Some(input) = &first.missing_input else { return reason };
    let inputs = changes.iter().filter_map(|it| it.missing_input.as_ref());
    let names: BTreeSet<_> =
        inputs.map(|(MissingInput::Module(it) | MissingInput::Fact(it))| it.clone()).collect();
    let reason = match (input, names.len()) {
        _ if changes.iter().all(|it| it.edit.doubt == first.edit.doubt) => reason,
        (MissingInput::Module(name), 1) => strata_puppet::opaque::not_installed(name),
        (MissingInput::Module(_), _) => format!("the modules {} are not installed", listed(&names)),
        (MissingInput::Fact(_), 1) => format!("{} is unknown", listed(&names)),
        (MissingInput::Fact(_), _) => format!("{} are unknown", listed(&names)),
    };
    format!("{reason}; run `{}`", input.command())
}
