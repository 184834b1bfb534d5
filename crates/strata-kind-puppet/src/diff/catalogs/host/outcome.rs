//! Holds the result of comparing the catalogs of one host.
//!
//! The diff keeps this summary instead of the catalogs. From the summaries of all hosts, it then decides which keys
//! have no effect, and which hosts collect changed exports.
//!
//! A changed key is *idle* if both catalogs show that it has no effect on the host.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_puppet::catalog::Resource;
use strata_site::diff::Change;
use strata_site::model::Assumption;

use crate::catalog::exports::ExportsAndCollectors;
use crate::diff::catalogs::missing::MissingModules;

/// The changes of a host, and their summary.
pub(crate) struct HostDiff {
    pub outcome: HostOutcome,
    pub changes: Vec<Change>,
}

/// Says whether the catalogs of a host could be compared.
pub(crate) enum HostOutcome {
    /// The host compiles on at least one side.
    Compared(ComparedHost),
    /// No code declares anything for the host, so a node classifier that Strata does not know may do so.
    NoCatalog,
    /// The host compiles on neither side.
    StillFails {
        /// Whether a limit of Strata ends the new side, so that Puppet may well go on.
        is_at_limit: bool,
    },
}

/// The facts about a compared host that the rest of the diff needs.
#[derive(Default)]
pub(crate) struct ComparedHost {
    /// Whether a changed root key takes effect, or has given the host a doubt.
    pub has_effective_key: bool,
    /// The changed root keys that have no effect.
    pub idle_keys: Arc<HashSet<String>>,
    /// The changed keys among which only explained catalogs could choose the causes.
    pub undecided_keys: BTreeSet<String>,
    /// The missing modules that may read a changed key which has no effect otherwise.
    pub missing_readers: BTreeSet<String>,
    /// The exported resources that change, as each side has them.
    pub changed_exports: Vec<Resource>,
    /// The exports and the collectors of the new side.
    pub exports: Box<ExportsAndCollectors>,
    /// See [`ExportsAndCollectors::risks_more_than`].
    pub risks_duplicates: bool,
    /// For a typical host, the changed root keys that change a resource, or may.
    pub effective_keys: HashSet<String>,
    /// For a typical host, the assumptions that its catalogs rest on.
    pub assumptions: BTreeSet<Assumption>,
    /// For a typical host, the classes and defined types whose parameters an opaque value chooses.
    pub unsettled_definitions: BTreeSet<&'static str>,
}

impl HostDiff {
    pub(super) const fn without_changes(outcome: HostOutcome) -> Self {
        Self { outcome, changes: Vec::new() }
    }
}

impl HostOutcome {
    pub(crate) const fn compared(&self) -> Option<&ComparedHost> {
        if let Self::Compared(compared) = self { Some(compared) } else { None }
    }

    pub(crate) fn is_idle(&self, key: &str) -> bool {
        self.compared().is_some_and(|compared| compared.idle_keys.contains(key))
    }
}

impl ComparedHost {
    /// Whether its catalogs rest on assumptions or on unknown parameters, so that real hosts may differ.
    pub(crate) fn is_only_example(&self) -> bool {
        !self.assumptions.is_empty() || !self.unsettled_definitions.is_empty()
    }

    /// Marks `keys` as idle, except for each key that one of the host's missing modules may read.
    pub(super) fn set_idle_keys<'k>(
        &mut self,
        keys: impl Iterator<Item = &'k str>,
        missing_modules: &[String],
        origins: &MissingModules,
    ) {
        let mut idle_keys = HashSet::new();
        for key in keys {
            let mut is_idle = true;
            for module in missing_modules {
                if origins.may_read(module, key) {
                    is_idle = false;
                    self.missing_readers.insert(module.clone());
                }
            }
            if is_idle {
                idle_keys.insert(key.to_owned());
            }
        }
        self.idle_keys = Arc::new(idle_keys);
    }
}
