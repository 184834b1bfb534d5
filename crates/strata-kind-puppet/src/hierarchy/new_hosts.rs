//! Updates the table of hosts and files after the facts of a few hosts have changed.
//!
//! The table already has every file that a level can name, so only its readers change. Suppose that `web1`
//! gets the role `db`, and `web2` stays as it is. Then `web2` keeps its sources without any work, the levels
//! are resolved for `web1` alone, and `web1` joins the readers of `roles/db.yaml`.

use strata_hiera::Tree;
use strata_hiera::index::Reader;
use strata_site::model::HostId;

use super::build::Readers;
use super::locate::Locator;
use super::{Hierarchy, Reach};
use crate::data_file::FileId;
use crate::hosts::Hosts;

impl Hierarchy {
    /// Returns the table for other hosts, or `None` if it must be built again.
    ///
    /// `old_ids` has an entry for each host: its id in this table, if its facts are the same. `changed` are the
    /// other hosts, in their order, or `None` if there are none.
    pub(crate) fn with_hosts(
        &self,
        tree: &Tree,
        old_ids: &[Option<HostId>],
        changed: Option<&Hosts>,
    ) -> Option<Self> {
        // This updates only the sources. So give up if there are failures, which list hosts too, or files of an unknown backend,
        // which are in no source.
        let has_failures = !self.layer_failures.is_empty() || !self.path_failures.is_empty();
        if has_failures || self.files.iter().any(|file| file.reader.is_none()) {
            return None;
        }
        let mut new_ids = vec![None; self.sources_of.len()];
        let mut changed_ids = Vec::new();
        for (id, old_id) in (0..).zip(old_ids) {
            match old_id {
                Some(old_id) => new_ids[*old_id as usize] = Some(id),
                None => changed_ids.push(id),
            }
        }
        let mut readers = Readers::new();
        for source in self.sources.iter() {
            let hosts = source.hosts.iter().filter_map(|old_id| new_ids[*old_id as usize]);
            readers.insert((source.level, source.slot, source.file), hosts.collect());
        }
        if let Some(changed) = changed {
            self.add_readers(tree, changed, &changed_ids, &mut readers)?;
        }
        let mut next = self.clone();
        for file in &mut next.files {
            file.is_read = false;
        }
        next.set_sources(readers, old_ids.len());
        next.finish(tree);
        Some(next)
    }

    /// Resolves the levels for `hosts`, whose new ids are `ids`. Fails if one needs something that the table lacks.
    fn add_readers(
        &self,
        tree: &Tree,
        hosts: &Hosts,
        ids: &[HostId],
        readers: &mut Readers,
    ) -> Option<()> {
        let locator = Locator::new(tree, hosts, &self.levels, Reach::OwnFiles);
        for (level_id, level) in self.levels.iter().enumerate() {
            let located = locator.locate(level);
            if !located.failures.is_empty() {
                return None;
            }
            for ((slot, path), positions) in located.readers {
                let file = match path {
                    Some(path) if slot.is_certain => Some(self.file_at(&path, level.reader())?),
                    Some(_) => return None,
                    None => None,
                };
                let hosts = positions.into_iter().map(|position| ids[position as usize]);
                readers.entry((level_id, slot, file)).or_default().extend(hosts);
            }
        }
        Some(())
    }

    /// Returns the file at a path, if it was read in the format that `reader` needs.
    fn file_at(&self, path: &str, reader: Option<Reader>) -> Option<FileId> {
        let id = *self.by_path.get(path)?;
        let used = self.files[id].reader;
        let fits = used == reader || (used, reader) == (Some(Reader::Eyaml), Some(Reader::Yaml));
        fits.then_some(id)
    }
}
