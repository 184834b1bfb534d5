//! An inventory: hosts, groups, and the variables that its own files give them.

mod address;
mod constructed;
mod graph;
mod guess;
mod ini;
mod literal;
mod pattern;
mod sources;
#[cfg(test)]
mod tests;
mod yaml;

use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::{Map, Origin};

use crate::config::Config;
use crate::jinja::Templates;
use crate::store::Store;

pub(crate) use address::short_name;
pub(crate) use guess::{looks_like_broken_inventory, looks_like_inventory};
pub(crate) use pattern::terms_of;

/// A position in [`Inventory::hosts`].
pub(crate) type HostId = usize;

/// A position in [`Inventory::groups`].
pub(crate) type GroupId = usize;

pub(crate) const ALL: GroupId = 0;

/// The hosts of one inventory. More are an error, because a typo in a range can ask for billions.
const MAX_HOSTS: usize = 100_000;

pub(crate) const CODE: &str = "ansible-inventory";

#[derive(Default)]
pub(crate) struct Inventory {
    /// In the order of `groups.all`.
    pub hosts: Vec<Host>,
    pub groups: Vec<Group>,
    /// The files that were read, including the encrypted and the dynamic ones.
    pub files: Vec<String>,
    /// The directories whose `group_vars` and `host_vars` count, weakest first.
    pub directories: Vec<String>,
    /// The scripts, plug-ins and encrypted sources, which may have further hosts and groups.
    pub unread: Vec<String>,
    /// The surprises of INI and YAML.
    pub warnings: Diagnostics,
    links: graph::Links,
}

pub(crate) struct Host {
    pub name: String,
    /// All its groups and their ancestors but `all`, weakest first: by depth, priority and name.
    pub groups: Vec<GroupId>,
    /// Weakest first.
    pub variables: Vec<Section>,
}

pub(crate) struct Group {
    pub name: String,
    pub origin: Origin,
    pub depth: usize,
    pub priority: i64,
    /// Its direct parents.
    pub parents: Vec<GroupId>,
    /// With those of its descendants, in the order of `groups[name]`.
    pub hosts: Vec<HostId>,
    /// Weakest first.
    pub variables: Vec<Section>,
}

/// The variables on one line of a host, or in one section of a group. The hosts of a range share theirs.
#[derive(Clone)]
pub(crate) struct Section {
    pub file: Arc<str>,
    /// Each key and each value has its origin.
    pub values: Map,
}

impl Inventory {
    /// `paths` are files and directories, as for `-i`.
    pub(crate) fn read(
        store: &Store,
        config: &Config,
        templates: &Templates,
        paths: &[String],
    ) -> Result<Self, Diagnostics> {
        let mut inventory = Self::new(config.repairs_group_names);
        let reader = sources::Reader { store, config, templates };
        for path in paths {
            reader.read(path, &mut inventory)?;
        }
        inventory.finish()?;
        Ok(inventory)
    }

    /// Takes constant time, as does [`Self::group`].
    pub(crate) fn host(&self, name: &str) -> Option<HostId> {
        self.links.host_ids.get(name).copied()
    }

    pub(crate) fn group(&self, name: &str) -> Option<GroupId> {
        self.links.group_ids.get(name).copied()
    }

    /// Reports something that Ansible skips.
    fn warn(&mut self, origin: Origin, message: &str, hint: &str) {
        self.warnings.push(Diagnostic::warning(CODE, message).at(span(origin), "").hint(hint));
    }
}

fn error(origin: Origin, message: impl Into<String>, hint: &str) -> Diagnostics {
    Diagnostic::error(CODE, message).at(span(origin), "").hint(hint).into()
}
