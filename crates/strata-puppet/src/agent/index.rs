//! Finds the resources of a catalog by their titles, names and aliases.

use std::borrow::Cow;

use hashbrown::HashMap;

use super::value_of;
use crate::Catalog;
use crate::catalog::Resource;
use crate::eval::resources::plain_title;
use crate::value::{flat, reference, text_of};

pub(super) struct Index<'c> {
    /// Those of the catalog, and then its [roots](Catalog::roots).
    pub all: Vec<&'c Resource>,
    first_root: usize,
    /// By the type, and then by the name. It lacks the resources that the host only exports.
    positions: HashMap<&'static str, HashMap<Cow<'c, str>, usize>>,
}

impl<'c> Index<'c> {
    pub(super) fn new(catalog: &'c Catalog) -> Self {
        let all: Vec<_> = catalog.resources.iter().chain(&catalog.roots).collect();
        let mut positions: HashMap<_, HashMap<_, _>> = HashMap::new();
        for (at, &resource) in all.iter().enumerate().filter(|(_, it)| it.is_collected) {
            let of_type = positions.entry(resource.ty).or_default();
            if let Some(title) = text_of(&resource.title) {
                of_type.insert(Cow::Borrowed(title.as_str()), at);
            }
            if let Some(aliases) = value_of(resource, "alias") {
                for alias in flat(aliases).iter().filter_map(text_of) {
                    of_type.entry(Cow::Owned(alias.to_string())).or_insert(at);
                }
            }
        }
        Self { all, first_root: catalog.resources.len(), positions }
    }

    pub(super) const fn main_stage(&self) -> usize {
        self.first_root + 1
    }

    /// Returns the class, the instance or the node definition whose code declares a resource.
    pub(super) fn declarer_of(&self, resource: &Resource) -> usize {
        if resource.is_of_node {
            self.all.len() - 1
        } else {
            resource.declared_by.unwrap_or(self.first_root)
        }
    }

    /// Whether the agent is certain to get a resource.
    pub(super) fn is_applied(&self, at: usize) -> bool {
        self.all[at].is_collected && self.all[at].condition.is_none()
    }

    /// Adds a further name of a resource. Returns another one that has it for certain.
    pub(super) fn claim(&mut self, at: usize, name: String) -> Option<usize> {
        let of_type = self.positions.entry(self.all[at].ty).or_default();
        let owner = *of_type.entry(Cow::Owned(name)).or_insert(at);
        (owner != at && self.is_applied(owner)).then_some(owner)
    }

    /// The type is capitalized, and so is the name of a class.
    pub(super) fn find(&self, ty: &str, name: &str) -> Option<usize> {
        let of_type = self.positions.get(ty)?;
        of_type.get(name).or_else(|| of_type.get(plain_title(ty, name))).copied()
    }

    /// Takes a text such as `File[/a]` in any spelling.
    pub(super) fn resolve(&self, text: &str) -> Option<usize> {
        let (ty, title) = reference::parts(text)?;
        self.find(ty, title).or_else(|| {
            let text = reference::text(ty, title);
            let (ty, title) = reference::parts(&text)?;
            self.find(ty, title)
        })
    }
}
