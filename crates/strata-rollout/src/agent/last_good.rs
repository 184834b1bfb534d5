//! The last good version of a bundle, a manifest, its external data or its facts.
//!
//! A new version replaces the kept one once a run with it has ended without a failure, or has acted on the host.
//! One that acts and then fails is kept, but no record calls it good. The host has a part of it by then, so going
//! back whenever a server is down would swing the host, and let a store force an older release by staying silent.
//!
//! | the run with version 2 | the kept one |
//! | --- | --- |
//! | does not start, because a template is not valid | 1 |
//! | fails before it acts, because the owner of its only file is unknown | 1 |
//! | writes a file, and then a service fails | 2 |
//! | is killed, so nobody knows | 2 |

use std::cell::RefCell;

use super::cache::Cache;
use crate::{HostState, summary};

pub(super) struct LastGood {
    place: Place,
    /// The content, while the disk cannot take it.
    unsaved: RefCell<Option<Vec<u8>>>,
}

pub(super) enum Place {
    State(HostState, &'static str),
    /// Each name gets a copy, and the first that has one is read.
    Cache(Cache, Vec<String>),
}

/// The versions that a run uses, each with the one that it is to replace.
pub(super) type Versions<'a> = [(&'a LastGood, &'a [u8])];

/// The versions that a run has replaced. That happens before it acts, because it may be killed.
pub(super) struct Trial<'a>(Vec<(&'a LastGood, Vec<u8>)>);

impl LastGood {
    pub(super) const fn new(place: Place) -> Self {
        Self { place, unsaved: RefCell::new(None) }
    }

    /// A copy that cannot be read is as good as none.
    pub(super) fn read(&self) -> Option<Vec<u8>> {
        self.unsaved.borrow().clone().or_else(|| match &self.place {
            Place::State(state, name) => state.directory.read(name).ok()?,
            Place::Cache(cache, names) => names.iter().find_map(|name| cache.read(name)),
        })
    }

    /// The error is a note for the record. The next run tries again.
    pub(super) fn write(&self, bytes: &[u8]) -> Result<(), String> {
        let result = match &self.place {
            Place::State(state, name) => (state.directory.write(name, bytes))
                .map_err(|errors| format!("the {name} is only in memory: {}", summary(&errors))),
            Place::Cache(cache, names) => names.iter().try_for_each(|it| cache.write(it, bytes)),
        };
        self.unsaved.replace(result.is_err().then(|| bytes.to_vec()));
        result
    }

    fn is_saved(&self) -> bool {
        self.unsaved.borrow().is_none()
            && match &self.place {
                Place::State(..) => true,
                Place::Cache(cache, names) => names.iter().all(|name| cache.path(name).exists()),
            }
    }
}

impl<'a> Trial<'a> {
    pub(super) fn begin(versions: &Versions<'a>, notes: &mut Vec<String>) -> Self {
        let mut replaced = Vec::new();
        for &(last_good, bytes) in versions {
            let earlier = last_good.read();
            if earlier.as_deref() != Some(bytes) || !last_good.is_saved() {
                notes.extend(last_good.write(bytes).err());
                replaced.extend(earlier.map(|earlier| (last_good, earlier)));
            }
        }
        notes.dedup();
        Self(replaced)
    }

    /// Brings the earlier versions back, because the new ones have not worked.
    pub(super) fn undo(self, notes: &mut Vec<String>) {
        for (last_good, earlier) in self.0 {
            notes.extend(last_good.write(&earlier).err());
        }
        notes.dedup();
    }
}
