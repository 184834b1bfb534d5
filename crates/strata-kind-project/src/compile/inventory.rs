//! Reads the saved facts of all hosts, for a configuration that calls the function `hosts`.

use std::path::Path;

use strata_diagnostics::SourceMap;
use strata_manifest::{Failure, Inventory, SavedHost};
use strata_repository::hosts::Place;
use strata_site::parallel;
use strata_value::Value;

use super::hosts::{HostFinder, ProjectHost, reader};

impl HostFinder {
    /// Reads all hosts in `from`. Fails if the facts of any are broken, because a list without that host would look right.
    pub(crate) fn inventory(
        &self,
        from: &Path,
        place: Place<'_>,
        sources: &SourceMap,
    ) -> Result<Inventory, Failure> {
        let hosts = self.listed_in(from, place, sources)?;
        let reader = reader(sources).in_place(place);
        let all_facts =
            parallel::map(&hosts, |host| host.facts_by(reader.without_locations()).ok());
        let mut saved = Vec::with_capacity(hosts.len());
        for (host, facts) in hosts.iter().zip(all_facts) {
            let facts = match facts {
                Some(facts) => facts,
                // Read the broken file again with locations, for the error.
                None => host.facts_by(reader).map_err(needed_by_lists)?,
            };
            saved.push(SavedHost::new(host.name.clone(), host.file().into_owned(), facts));
        }
        Ok(Inventory::new(saved))
    }
}

impl ProjectHost {
    /// Returns its facts from the inventory, if they are the same there.
    pub(super) fn facts_in(&self, inventory: &Inventory) -> Option<Value> {
        let saved = inventory.get(&self.name)?;
        (self.overrides.is_empty() && saved.file == self.file()).then(|| saved.facts.clone())
    }
}

fn needed_by_lists(mut failure: Failure) -> Failure {
    let note = "the configuration calls `hosts`, which reads the facts of all";
    for error in &mut failure.diagnostics {
        error.notes.push(note.to_owned());
    }
    failure
}
