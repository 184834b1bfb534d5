//! Gives each local variable a slot. Prism has already decided to which scope it belongs.

use hashbrown::HashMap;
use strata_value::Key;

use super::calls::Passing;
use crate::syntax::{Kind, Local, Node, Parameters};

/// Each bare `super` repeats the parameters, so the tree could otherwise grow with the square of the text.
const MOST_PASSED_ON: usize = 32;

/// The scopes around a node, with the innermost last.
#[derive(Default)]
pub(super) struct Scopes(Vec<Scope>);

#[derive(Default)]
struct Scope {
    names: Vec<Key>,
    slots: HashMap<Key, u32>,
    /// How many scopes further out it can see.
    blocks: u32,
    /// For a method, the slots that a bare `super` passes on.
    signature: Option<Vec<(Passing, u32)>>,
}

impl Scopes {
    /// Starts a file, a class or a method.
    pub(super) fn open(&mut self) {
        self.0.push(Scope::default());
    }

    pub(super) fn open_block(&mut self) {
        self.0.push(Scope { blocks: self.blocks() + 1, ..Scope::default() });
    }

    /// Returns the name of each slot.
    pub(super) fn close(&mut self) -> Vec<Key> {
        self.0.pop().map_or_default(|it| it.names)
    }

    /// The number of blocks between here and the file, class or method.
    pub(super) fn blocks(&self) -> u32 {
        self.0.last().map_or(0, |it| it.blocks)
    }

    fn at(&mut self, depth: u32) -> &mut Scope {
        let innermost = self.0.len() - 1;
        &mut self.0[innermost - depth as usize]
    }

    /// Finds a variable. Its first use makes its slot.
    pub(super) fn local(&mut self, name: Key, depth: u32) -> Local {
        let depth = depth.min(self.blocks());
        let Scope { names, slots, .. } = self.at(depth);
        let slot = *slots.entry(name).or_insert_with(|| {
            names.push(name);
            names.len() as u32 - 1
        });
        Local { name, depth, slot }
    }

    /// Makes a slot. If a name repeats, as in `|_, _|`, the code sees the first.
    pub(super) fn parameter(&mut self, name: Key) -> Local {
        let Scope { names, slots, .. } = self.at(0);
        let slot = names.len() as u32;
        names.push(name);
        slots.entry(name).or_insert(slot);
        Local { name, depth: 0, slot }
    }

    pub(super) fn set_signature(&mut self, parameters: &Parameters) {
        self.at(0).signature = signature_of(parameters);
    }

    /// Lists what a bare `super` passes on from here.
    pub(super) fn signature(&mut self) -> Option<Vec<(Passing, Local)>> {
        let depth = self.blocks();
        let method = self.at(depth);
        let local = |slot| Local { name: method.names[slot as usize], depth, slot };
        Some(method.signature.as_ref()?.iter().map(|it| (it.0, local(it.1))).collect())
    }
}

/// Returns `None` if a parameter takes its argument apart, so that no slot has it.
fn signature_of(parameters: &Parameters) -> Option<Vec<(Passing, u32)>> {
    let positional = |node: &Node| match node.kind {
        Kind::Local(local) => Some((Passing::Positional, local.slot)),
        _ => None,
    };
    let mut signature = Vec::new();
    for node in &parameters.leading {
        signature.push(positional(node)?);
    }
    signature.extend(parameters.optional.iter().map(|it| (Passing::Positional, it.0)));
    signature.extend(parameters.rest.map(|slot| (Passing::Rest, slot)));
    for node in &parameters.trailing {
        signature.push(positional(node)?);
    }
    // The order shows in the hash that the other method gets.
    signature.extend(parameters.other_keywords.map(|slot| (Passing::OtherKeywords, slot)));
    signature.extend(parameters.keywords.iter().map(|it| (Passing::Keyword, it.0)));
    (signature.len() <= MOST_PASSED_ON).then_some(signature)
}
