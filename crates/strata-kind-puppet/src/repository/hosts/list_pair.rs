//! Gives two revisions the hosts of their [lists](super::list).
//!
//! A comparison needs the same hosts in the same order on both sides. So each side gets the hosts of both lists,
//! with its own facts for them, and the ledger learns which side really has a host.
//!
//! The commit that adds the list adds no hosts. So an old revision without a list takes that of the new one.
//! If neither has a list, both take that of the working tree.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{DiffSide, OldAndNew};
use strata_hiera::Facts;
use strata_repository::hosts::natural_order;
use strata_site::DEFAULT_ENVIRONMENT;
use strata_site::diff::Ledger;

use super::list::{CODE, ListedHost};
use crate::repository::{PuppetSite, Version};
use crate::samples::HOST_LIST;

/// The selected hosts of two lists.
pub(crate) struct ListPair {
    pub hosts: OldAndNew<Arc<[Facts]>>,
    /// For each of the hosts, its entry in each list.
    entries: Vec<OldAndNew<Option<ListedHost>>>,
}

impl PuppetSite<'_> {
    /// Returns `None` if the hosts are not listed, or if the change removes the list.
    pub(crate) fn list_pair(
        &self,
        versions: OldAndNew<&Version>,
    ) -> Result<Option<ListPair>, Diagnostics> {
        let Some(lists) = self.lists_to_compare(versions)? else { return Ok(None) };
        let mut by_name: BTreeMap<_, OldAndNew<Option<ListedHost>>> = BTreeMap::new();
        for side in DiffSide::BOTH {
            for host in &lists[side] {
                // A host must have the same tree on both sides. So one that moves is retired in one, and new in another.
                let environment = host.environment().unwrap_or(DEFAULT_ENVIRONMENT);
                let tree = self.setup.has_several_trees().then_some(environment);
                let entries = by_name.entry((natural_order(&host.name), tree)).or_default();
                entries[side] = Some(host.clone());
            }
        }
        let entries: Vec<_> = by_name.into_values().collect();
        let all = OldAndNew {
            old: self.hosts_on_side(&entries, DiffSide::Old)?,
            new: self.hosts_on_side(&entries, DiffSide::New)?,
        };

        let mut hosts = OldAndNew::<Vec<Facts>>::default();
        let mut selected_entries = Vec::new();
        for position in self.selected_on_either_side(&all)? {
            hosts.old.push(all.old[position].clone());
            hosts.new.push(all.new[position].clone());
            selected_entries.push(entries[position].clone());
        }
        Ok(Some(ListPair { hosts: hosts.map(Arc::from), entries: selected_entries }))
    }

    fn lists_to_compare(
        &self,
        versions: OldAndNew<&Version>,
    ) -> Result<Option<OldAndNew<Vec<ListedHost>>>, Diagnostics> {
        let new = self.host_list(versions.new)?;
        let list = match (self.host_list(versions.old), new) {
            (Ok(Some(old)), Some(new)) => return Ok(Some(OldAndNew { old, new })),
            (Ok(None), None) => self.host_list(self.version)?,
            (_, None) => None,
            // An invalid old list counts as none, so that the change which repairs it can be compared.
            (_, Some(new)) => {
                let message = format!(
                    "the old side has no valid `{HOST_LIST}`, so both sides have the hosts of the new one"
                );
                self.warn(Diagnostic::info(CODE, message).into());
                Some(new)
            }
        };
        Ok(list.map(|new| OldAndNew { old: new.clone(), new }))
    }

    fn hosts_on_side(
        &self,
        entries: &[OldAndNew<Option<ListedHost>>],
        side: DiffSide,
    ) -> Result<Arc<[Facts]>, Diagnostics> {
        let mut samples = Vec::new();
        for entry in entries {
            let listed = entry[side].as_ref().or(entry[side.other()].as_ref());
            samples.extend(listed.map(ListedHost::sample));
        }
        // Both sides would give the same warnings, so only those of the new side are shown.
        let mut warnings = Diagnostics::new();
        let hosts = self.hosts_of_list(&samples, &mut warnings)?;
        if side == DiffSide::New {
            self.warn(warnings);
        }
        Ok(hosts)
    }
}

impl ListPair {
    /// Tells a ledger of these hosts what each list says about them.
    pub(crate) fn enter_in(&self, ledger: &mut Ledger<'_>) {
        for (id, entries) in (0..).zip(&self.entries) {
            let facts = entries.as_ref().map(|entry| Some(entry.as_ref()?.facts.clone()));
            ledger.set_listed_facts(id, facts);
        }
    }
}
