//! Finds the new packages that can [share a transaction](crate::types::package::batch).

use super::remember::author_of;
use super::{Record, Run};
use crate::host::journal::Note;
use crate::schema::package::Package;
use crate::types::package::batch;
use crate::{Mode, Outcome};

impl<'a> Run<'a> {
    /// Before the turn of a new package, names the later ones that are ready too. A manifest keeps its order.
    pub(super) fn gather_packages(&mut self, index: usize) {
        if self.list[index].desired().is_none_or(|desired| desired.as_package().is_none()) {
            return;
        }
        let mut ready = Vec::new();
        if self.is_whole_host && self.ready_package(index).is_some() {
            for later in index + 1..self.list.len() {
                if let Some(package) = self.ready_package(later) {
                    self.note_package(later, package);
                    ready.push(package.clone());
                }
            }
        }
        batch::set_ready(&mut self.host, ready);
    }

    fn ready_package(&mut self, index: usize) -> Option<&'a Package> {
        let resource = &self.list[index];
        let package = resource.desired()?.as_package()?;
        let is_met = |earlier: usize| {
            !self.selected[earlier] || self.records[earlier].as_ref().is_some_and(Record::is_met)
        };
        let is_ready = self.selected[index]
            && self.records[index].is_none()
            && self.host.options.mode != Mode::Monitor
            && resource.mode == Mode::Apply
            && resource.gates.is_empty()
            && !self.pending_prune.as_ref().is_some_and(|prune| prune.waits[index])
            && resource.dependencies().all(is_met);
        (is_ready && package.is_missing(&mut self.host)).then_some(package)
    }

    /// Its own turn would come too late, if the run is killed in between.
    fn note_package(&self, index: usize, package: &Package) {
        let Some((journal, memory)) = self.host.journal.as_ref().zip(self.memory.as_ref()) else {
            return;
        };
        let resource = &self.list[index];
        let subscribers = self.subscriptions.subscribers_of(index);
        let author = author_of(resource, index, subscribers, memory.owner.release);
        for thing in &resource.things {
            journal.add(Note::Thing {
                author: author.clone(),
                key: thing.key.clone(),
                removal: thing.removal.clone(),
                creates: true,
                originals: vec![package.original(Outcome::Created)],
            });
        }
    }
}
