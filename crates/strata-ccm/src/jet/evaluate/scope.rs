//! Variable scopes.

use std::collections::HashMap;

use strata_value::Key;

use crate::jet::term::{Root, Term};

/// A stack of open scopes.
///
/// Block content runs in the scope where it was written, which may not be the top one. Each scope
/// therefore records its parent.
pub(super) struct Scopes {
    open: Vec<Scope>,
    current: usize,
}

#[derive(Default)]
struct Scope {
    parent: usize,
    variables: HashMap<Key, Term>,
}

impl Scopes {
    /// Declares `Data`, `Facts` and `Environ`, and their lower-case aliases.
    pub(super) fn new() -> Self {
        let mut variables = HashMap::new();
        for root in Root::ALL {
            let name = root.name();
            for name in [name, &name.to_ascii_lowercase()] {
                variables.insert(Key::new(name), Term::Root(root));
            }
        }
        Self { open: vec![Scope { parent: 0, variables }], current: 0 }
    }

    pub(super) fn open(&mut self) {
        self.open.push(Scope { parent: self.current, variables: HashMap::new() });
        self.current = self.open.len() - 1;
    }

    /// The current scope must be the top one.
    pub(super) fn close(&mut self) {
        self.current = self.open.pop().map_or(0, |scope| scope.parent);
    }

    pub(super) const fn current(&self) -> usize {
        self.current
    }

    pub(super) const fn enter(&mut self, scope: usize) {
        self.current = scope;
    }

    /// The stack depth, for [`Scopes::return_to`].
    pub(super) const fn count(&self) -> usize {
        self.open.len()
    }

    /// Unwinds the stack after a caught error.
    pub(super) fn return_to(&mut self, count: usize, current: usize) {
        self.open.truncate(count);
        self.current = current;
    }

    pub(super) fn declare(&mut self, name: Key, term: Term) {
        self.open[self.current].variables.insert(name, term);
    }

    /// Ignores parent scopes.
    pub(super) fn declares(&self, name: Key) -> bool {
        self.open[self.current].variables.contains_key(&name)
    }

    pub(super) fn get(&self, name: Key) -> Option<&Term> {
        let mut at = self.current;
        loop {
            let scope = &self.open[at];
            match scope.variables.get(&name) {
                Some(term) => return Some(term),
                None if at == 0 => return None,
                None => at = scope.parent,
            }
        }
    }

    pub(super) fn get_mut(&mut self, name: Key) -> Option<&mut Term> {
        let mut at = self.current;
        while !self.open[at].variables.contains_key(&name) {
            if at == 0 {
                return None;
            }
            at = self.open[at].parent;
        }
        self.open[at].variables.get_mut(&name)
    }
}
