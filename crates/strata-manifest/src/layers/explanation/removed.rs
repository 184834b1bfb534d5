//! Records the leaves that layers remove.

use hashbrown::HashMap;
use strata_merge::{Decision, Log};
use strata_value::{Key, Step};

use crate::layers::prefix::RemovalLog;
use crate::layers::schema::Removal;

/// The removed leaves of each variable.
pub(super) struct Removed {
    /// The index of the layer being applied.
    pub(super) by: usize,
    of: Vec<Tree>,
}

#[derive(Clone, Default)]
pub(super) struct Tree {
    pub(super) children: HashMap<Key, Tree>,
    /// The last layer that removed a leaf here.
    pub(super) by: Option<usize>,
}

impl Removed {
    pub(super) fn new(variables: usize) -> Self {
        Self { by: 0, of: vec![Tree::default(); variables] }
    }

    pub(super) fn of(&self, variable: usize) -> Option<&Tree> {
        Some(&self.of[variable]).filter(|tree| !tree.children.is_empty())
    }
}

impl RemovalLog for Removed {
    fn of<'a>(&'a mut self, removal: &'a Removal) -> impl Log + 'a {
        Leaves { by: self.by, tree: &mut self.of[removal.variable] }
    }
}

struct Leaves<'a> {
    by: usize,
    tree: &'a mut Tree,
}

impl Log for Leaves<'_> {
    const ON: bool = true;

    fn decide(&mut self, path: &[Step], _: Decision) {
        let mut tree = &mut *self.tree;
        for step in path {
            // Removals only traverse maps. Lists are leaves.
            let Step::Key(key) = step else { return };
            tree = tree.children.entry(*key).or_default();
        }
        tree.by = Some(self.by);
    }
}
