//! The attributes of a resource. Hosts that [replay](super::replay) its declaration share them until one changes them.

use std::mem;
use std::ops::{Deref, DerefMut};
use std::sync::{Arc, OnceLock};

use strata_value::Map;

use super::resources::Attribute;

#[derive(Clone, Default)]
pub(crate) struct AttributeList {
    /// It is empty while the list is shared.
    own: Vec<Attribute>,
    shared: Option<Arc<SharedAttributes>>,
}

/// All resources that share these have the same type and title.
#[derive(Default)]
pub(super) struct SharedAttributes {
    list: Vec<Attribute>,
    /// The attributes as a catalog has them.
    pub parameters: OnceLock<Map>,
    /// For an instance, the key of its recordings.
    pub key: OnceLock<u64>,
}

impl AttributeList {
    /// Returns a copy whose clones take constant time.
    pub(super) fn share(&mut self) -> Self {
        if self.shared.is_none() {
            let list = mem::take(&mut self.own);
            self.shared = Some(Arc::new(SharedAttributes { list, ..SharedAttributes::default() }));
        }
        self.clone()
    }

    pub(super) fn shared(&self) -> Option<&SharedAttributes> {
        self.shared.as_deref()
    }

    #[inline(never)]
    fn make_own(&mut self) {
        if let Some(shared) = self.shared.take() {
            // Most changes add an attribute.
            self.own.reserve(shared.list.len() + 1);
            self.own.extend_from_slice(&shared.list);
        }
    }
}

impl From<Vec<Attribute>> for AttributeList {
    fn from(own: Vec<Attribute>) -> Self {
        Self { own, shared: None }
    }
}

impl Deref for AttributeList {
    type Target = Vec<Attribute>;

    #[inline]
    fn deref(&self) -> &Self::Target {
        self.shared.as_ref().map_or(&self.own, |shared| &shared.list)
    }
}

impl DerefMut for AttributeList {
    #[inline]
    fn deref_mut(&mut self) -> &mut Self::Target {
        if self.shared.is_some() {
            self.make_own();
        }
        &mut self.own
    }
}
