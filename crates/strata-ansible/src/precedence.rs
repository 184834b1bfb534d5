//! The levels that a host gets from its inventory, and from `group_vars` and `host_vars`.
//!
//! At each step, the files beside the playbook are above those beside the inventory. So a parent group there beats a
//! child group here.

use std::sync::Arc;

use strata_files::path;

use crate::inventory::{ALL, GroupId, Inventory, Section};
use crate::layers::{Level, Rank, Segment};
use crate::project::{Host, Project};

impl Project {
    /// Returns the levels of a host's groups, and its own. `directory` is a position among the play directories.
    pub(crate) fn segments_of<'h>(
        &self,
        host: &'h Host,
        directory: Option<usize>,
    ) -> &'h [Arc<Segment>; 2] {
        host.segments[directory.map_or(0, |position| position + 1)].get_or_init(|| {
            let fleet = self.fleet_of(host);
            let inventory = &fleet.inventory;
            // Reading the same files again would change nothing.
            let beside_play = directory.map(|position| &self.play_directories[position]);
            let beside_play = beside_play.filter(|own| inventory.directories.last() != Some(own));

            let (name, groups, sections) = fleet.entry_of(host.id);
            let of_groups = fleet.segments.get_or_make(&(groups.to_vec(), directory), || {
                self.layers.segment(self.levels_of_groups(inventory, groups, beside_play))
            });

            let owner = format!("host {name}").into();
            let mut levels = self.levels_of_sections(sections, Rank::HostLine, &owner);
            for directory in inventory.directories.iter().chain(beside_play) {
                for layer in self.layers.named(&path::join(directory, "host_vars"), name) {
                    levels.push(Level::new(Rank::HostFile, &owner, layer));
                }
            }
            let is_defined = |name| {
                let mut defaults =
                    self.plays.all.iter().flat_map(|play| &play.scopes).map(|it| &it.defaults);
                levels.iter().any(|level| level.layer.values.get(name).is_some())
                    || of_groups.get(name).is_some()
                    || defaults.any(|defaults| defaults.get(name).is_some())
            };
            levels.extend(
                self.layers.of_facts(name, is_defined).filter(|_| self.config.injects_facts),
            );
            [of_groups, self.layers.segment(levels)]
        })
    }

    fn levels_of_groups(
        &self,
        inventory: &Inventory,
        groups: &[GroupId],
        beside_play: Option<&String>,
    ) -> Vec<Level> {
        let mut levels = Vec::new();
        let mut add = |id: GroupId, rank, directory: Option<&String>| {
            let group = &inventory.groups[id];
            let owner = format!("group {}", group.name).into();
            let own = match directory {
                None => self.levels_of_sections(&group.variables, rank, &owner),
                Some(directory) => {
                    let layers =
                        self.layers.named(&path::join(directory, "group_vars"), &group.name);
                    layers.into_iter().map(|layer| Level::new(rank, &owner, layer)).collect()
                }
            };
            let standing = Some((group.depth, group.priority));
            levels.extend(own.into_iter().map(|level| Level { standing, ..level }));
        };
        for id in [ALL].iter().chain(groups) {
            add(*id, Rank::GroupSection, None);
        }
        for directory in inventory.directories.iter().chain(beside_play) {
            add(ALL, Rank::AllFile, Some(directory));
        }
        for directory in inventory.directories.iter().chain(beside_play) {
            let rank = if Some(directory) == beside_play {
                Rank::GroupFileOfPlay
            } else {
                Rank::GroupFile
            };
            for id in groups {
                add(*id, rank, Some(directory));
            }
        }
        levels
    }

    fn levels_of_sections(&self, sections: &[Section], rank: Rank, owner: &Arc<str>) -> Vec<Level> {
        let layers = sections
            .iter()
            .filter_map(|section| self.layers.of_section(&section.file, &section.values));
        layers.map(|layer| Level::new(rank, owner, layer)).collect()
    }
}
