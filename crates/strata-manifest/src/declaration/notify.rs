//! Separates `notify` from the rest of a resource's body.
//!
//! A resource is evaluated after everything that its body refers to. The resources in `notify` often
//! refer back to it, so that attribute has its own references and is evaluated later. A `notify` that
//! cannot hold a resource is meant for another tool, and stays an ordinary attribute.

use std::collections::HashSet;

use strata_value::Key;

use super::{Attribute, Module, Resource};
use crate::expression::RawReference;
use crate::reference::Uses;
use crate::types::{Type, TypeKind};

/// A `notify` attribute that may hold resources.
#[derive(Debug)]
pub(crate) struct Notify {
    pub(crate) attribute: Attribute,
    pub(crate) uses: Uses,
}

impl Module {
    /// The declarations must be sorted, and their references not yet resolved.
    pub(super) fn separate_notify(&mut self) {
        let name = Key::text("notify");
        for at in 0..self.resources.len() {
            let resource = &self.resources[at];
            let attributes = &resource.body.attributes;
            let Some(position) = attributes.iter().position(|set| set.name == name) else {
                continue;
            };
            let span = attributes[position].value.span;
            let is_inside =
                |written: &RawReference| (span.start..span.end).contains(&written.span.start);
            let (own, others): (Vec<_>, _) =
                resource.uses.written.iter().cloned().partition(is_inside);
            if !self.may_hold_resources(resource, &own) {
                continue;
            }
            let resource = &mut self.resources[at];
            resource.uses.written = others;
            resource.notify = Some(Notify {
                attribute: resource.body.attributes.remove(position),
                uses: Uses::written(own, resource.uses.expansion),
            });
        }
    }

    /// Follows references through local values and `for_each`.
    fn may_hold_resources(&self, resource: &Resource, references: &[RawReference]) -> bool {
        let mut open: Vec<&RawReference> = references.iter().collect();
        let mut seen = HashSet::new();
        while let Some(written) = open.pop() {
            let name = Key::text(written.name(1).map_or("", |(name, _)| name));
            if !seen.insert((written.root(), name)) {
                continue;
            }
            match written.root() {
                "resource" | "module" => return true,
                "var" => {
                    let found = self.variables.binary_search_by(|v| v.declared.name.cmp_text(name));
                    if found.is_ok_and(|at| has_resources(&self.variables[at].declared.ty)) {
                        return true;
                    }
                }
                "local" => {
                    if let Ok(at) = self.locals.binary_search_by(|local| local.name.cmp_text(name))
                    {
                        open.extend(&self.locals[at].uses.written);
                    }
                }
                "each" => {
                    if let Some(expansion) = &resource.expansion {
                        open.extend(&expansion.uses.written);
                    }
                }
                _ => {}
            }
        }
        false
    }
}

fn has_resources(ty: &Type) -> bool {
    match ty.kind() {
        TypeKind::Resource(_) => true,
        TypeKind::String | TypeKind::Bool | TypeKind::Number => false,
        TypeKind::List(element) | TypeKind::Set(element) | TypeKind::Map(element) => {
            has_resources(element)
        }
        TypeKind::Tuple(elements) => elements.iter().any(has_resources),
        TypeKind::Object(members) => members.iter().any(|member| has_resources(&member.ty)),
    }
}
