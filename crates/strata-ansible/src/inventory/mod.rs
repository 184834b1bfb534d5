//! An inventory: hosts, groups, and the variables that its own files give them.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_value::{Map, Origin};

use crate::config::Config;
use crate::jinja::Templates;
use crate::store::Store;

/// A position in [`Inventory::hosts`].
pub(crate) type HostId = usize;

/// A position in [`Inventory::groups`].
pub(crate) type GroupId = usize;

pub(crate) const ALL: GroupId = 0;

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
}

pub(crate) struct Host {
    pub name: String,
    /// Where it is first named.
    pub origin: Origin,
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
        _store: &Store,
        _config: &Config,
        _templates: &Templates,
        _paths: &[String],
    ) -> Result<Self, Diagnostics> {
        Err(Diagnostics::new())
    }

    /// Adds a host for each of these groups, with the name `group=NAME`. A group that is new becomes a child of `all`.
    ///
    /// They stand in for the hosts of a script or a plug-in.
    pub(crate) fn add_stand_ins(&mut self, _groups: &[String]) {}

    /// Takes constant time, as does [`Self::group`].
    pub(crate) fn host(&self, _name: &str) -> Option<HostId> {
        None
    }

    pub(crate) fn group(&self, _name: &str) -> Option<GroupId> {
        None
    }

    /// Lists the hosts of a play, in Ansible's order. The implicit `localhost` is none of them. The error is a message.
    pub(crate) fn matching(&self, _pattern: &str) -> Result<Vec<HostId>, String> {
        Ok(Vec::new())
    }
}

/// Splits a pattern into its terms, such as `web`, `&live` and `!web[0]`.
pub(crate) fn terms_of(_pattern: &str) -> Vec<String> {
    Vec::new()
}
