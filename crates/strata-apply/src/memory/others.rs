//! What the other owners of a host manage. A prune and a `purge` leave that alone.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::declared::Resolver;
use super::file::RecordFile;
use super::item::ItemKey;
use crate::host::Host;
use crate::problem::Result;
use crate::source::OwnerName;

/// The items that the last runs of the other owners have declared.
#[derive(Default)]
pub(crate) struct OtherOwners {
    items: HashMap<ItemKey, Rc<OwnerName>>,
    /// The directories above those items.
    above: HashMap<PathBuf, Rc<OwnerName>>,
}

impl OtherOwners {
    /// Reads their records, once in a run.
    pub(crate) fn of(host: &mut Host) -> Result<Rc<Self>> {
        if let Some(known) = host.caches.get::<Option<Rc<Self>>>() {
            return Ok(known.clone());
        }
        let others = Rc::new(Self::read(host)?);
        *host.caches.get() = Some(others.clone());
        Ok(others)
    }

    fn read(host: &Host) -> Result<Self> {
        let mut others = Self::default();
        // A directory may have moved since an owner's last run.
        let mut resolver = Resolver::default();
        for file in RecordFile::all(host, &host.own_names)? {
            let parsed = file.parse(host)?;
            let Some(owner) = parsed.owner.map(Rc::new) else { continue };
            for (mut key, item) in parsed.record.items {
                if item.is_dropped {
                    continue;
                }
                if let ItemKey::Path(path) = &mut key {
                    *path = resolver.resolve(path, host);
                    others.add_directories_above(path, &owner);
                }
                others.items.insert(key, owner.clone());
            }
        }
        Ok(others)
    }

    fn add_directories_above(&mut self, path: &Path, owner: &Rc<OwnerName>) {
        for directory in path.ancestors().skip(1) {
            if self.above.insert(directory.to_owned(), owner.clone()).is_some() {
                break;
            }
        }
    }

    /// Finds an owner that manages the item, or something in it.
    pub(super) fn needing(&self, key: &ItemKey) -> Option<&OwnerName> {
        self.items.get(key).or_else(|| self.above.get(key.path()?)).map(Rc::as_ref)
    }

    /// Finds an owner that manages a resolved path, something in it, or a directory between it and `top`.
    pub(crate) fn owner_of(&self, path: &Path, top: &Path) -> Option<&OwnerName> {
        let mut below_top = path.ancestors().take_while(|above| *above != top);
        let managed = below_top.find_map(|own| self.items.get(&ItemKey::Path(own.to_owned())));
        managed.or_else(|| self.above.get(path)).map(Rc::as_ref)
    }
}
