//! The owners and groups that `recurse` has replaced below a directory.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::Outcome;
use crate::change::Change;
use crate::host::{Attributes, Host};
use crate::problem::Result;
use crate::types::sweep::{describe_owners, give_away};

#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct OwnersOriginal {
    /// Resolved.
    pub(crate) top: PathBuf,
    /// By their paths below `top`.
    entries: BTreeMap<String, OwnerChange>,
}

/// Each has the id of the user, and that of the group.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct OwnerChange {
    old: (u32, u32),
    written: (u32, u32),
}

impl OwnersOriginal {
    pub(crate) const fn new(top: PathBuf) -> Self {
        Self { top, entries: BTreeMap::new() }
    }

    /// A name that is not UTF-8 has no JSON, and so keeps its new owner.
    pub(crate) fn add(&mut self, relative: &Path, old: Attributes, new: Attributes) {
        if let Some(name) = relative.to_str() {
            let change = OwnerChange { old: (old.uid, old.gid), written: (new.uid, new.gid) };
            self.entries.insert(name.to_owned(), change);
        }
    }

    pub(super) fn follow(&mut self, later: &Self, is_repair: bool) -> bool {
        if !is_repair {
            for (name, change) in &later.entries {
                self.entries.entry(name.clone()).or_insert(*change).written = change.written;
            }
        }
        true
    }

    pub(super) fn check(&self, host: &mut Host) -> Result<Change> {
        let mut change = Change::new(Outcome::Changed);
        let mut changed_since = 0;
        for (name, OwnerChange { old, written }) in &self.entries {
            let path = self.top.join(name);
            let entry = host.files.entry(&path)?;
            let Some(found) = entry.attributes() else { continue };
            let mut below_top = path.ancestors().take_while(|above| *above != self.top);
            let is_declared = below_top.any(|above| host.is_owned(above));
            if is_declared || entry.path != path || entry.is_link() {
                continue;
            }
            match (found.uid, found.gid) {
                ids if ids == *old => {}
                ids if ids == *written => {
                    let new = Attributes { uid: old.0, gid: old.1, ..found };
                    change = change.step(give_away(host, &entry, found, new)?);
                }
                _ => changed_since += 1,
            }
        }
        if change.steps.is_empty() {
            return Ok(Change::none());
        }
        if changed_since > 0 {
            host.note(format!("{changed_since} more have got another owner since, and keep it"));
        }
        let action = describe_owners(change.steps.len());
        Ok(change.action(action))
    }
}
