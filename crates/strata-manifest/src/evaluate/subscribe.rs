//! The `subscribe` attribute, which takes resources and is stored as their ids.

use std::collections::BTreeSet;

use strata_value::{Map, Marks, Value};

use super::dependencies::{Dependencies, Union};
use super::keys::KEYS;
use super::run::{Blocked, Run};
use super::scope::{LEFT_OUT, Site};
use crate::declaration::Attribute;
use crate::expression::Expression;
use crate::reference::Target;

/// The resources in a value, and the marks of the collections around them.
pub(super) struct Listed<'r> {
    pub(super) ids: BTreeSet<&'r str>,
    pub(super) marks: Marks,
}

impl Run<'_> {
    /// Evaluates an attribute. Only `subscribe` and `notify` may list resources that `control` left out.
    pub(super) fn attribute(
        &mut self,
        site: Site<'_>,
        attribute: &Attribute,
    ) -> Result<Value, Blocked> {
        let stand_in = |part| {
            let is_left_out = self.is_left_out(site, part);
            if is_left_out { Some(Value::NULL) } else { self.bare_module(site, part) }
        };
        let replaced: Vec<_> = attribute.parts.iter().map(stand_in).collect();
        if replaced.iter().all(Option::is_none) {
            return self.evaluate(site, &attribute.value);
        }
        let mut values = Vec::new();
        for (part, stand_in) in attribute.parts.iter().zip(replaced) {
            values.push(stand_in.map_or_else(|| self.evaluate(site, part), Ok)?);
        }
        values.retain(|value| !value.is_null());
        Ok(Value::tuple(values))
    }

    /// A module without outputs would silently subscribe to nothing. Its address gets a warning.
    fn bare_module(&self, site: Site<'_>, part: &Expression) -> Option<Value> {
        let reference = site.uses.list.iter().find(|found| found.span == part.span)?;
        let Target::Whole(call) = reference.target else { return None };
        let call = &self.module(site.instance).calls[call];
        let has_outputs = !self.configuration.modules[call.module].outputs.is_empty();
        (!has_outputs).then(|| Value::text(&format!("module.{}", call.name)))
    }

    /// A part that also refers to an enabled resource stays an error: dropping it would lose a refresh.
    fn is_left_out(&self, site: Site<'_>, part: &Expression) -> bool {
        let Err(errors) = part.program.evaluate(site.scope) else { return false };
        let range = part.span.start..part.span.end;
        let mut enabled = Union::default();
        for used in site.uses.list.iter().filter(|used| range.contains(&used.span.start)) {
            self.join_one(site.instance, used.target, &Dependencies::NONE, &mut enabled);
        }
        enabled.is_empty()
            && errors.into_iter().all(|error| self.explained(site, error).code == LEFT_OUT)
    }

    /// Replaces the resources in `subscribe` with a sorted list of their ids.
    pub(super) fn with_subscribed_ids(&self, attributes: Map, dependencies: &Dependencies) -> Map {
        let Some(at) = attributes.position(KEYS.subscribe) else { return attributes };
        match self.ids(&attributes.entries()[at].value, dependencies) {
            Some(ids) => attributes.with_changes([(at, ids)], Vec::new()),
            None => attributes,
        }
    }

    /// Returns the sorted ids, if the value holds resources and nothing else.
    pub(super) fn ids(&self, value: &Value, dependencies: &Dependencies) -> Option<Value> {
        let Listed { ids, marks } = self.listed(value, dependencies)?;
        let ids: Vec<Value> = ids.into_iter().map(Value::text).collect();
        (!ids.is_empty()).then(|| Value::tuple(ids).marked(marks))
    }

    /// Returns `None` for a free-form value, which may be meant for another tool.
    pub(super) fn listed(&self, value: &Value, dependencies: &Dependencies) -> Option<Listed<'_>> {
        let (mut ids, mut marks) = (BTreeSet::new(), value.marks());
        let mut open = vec![value.clone()];
        while let Some(value) = open.pop() {
            let (value, own_marks) = value.unmark();
            marks |= own_marks;
            if let Some(id) = self.id_of(&value, dependencies) {
                ids.insert(id);
            } else if !value.is_null() {
                open.extend(value.elements()?.map(|(_, element)| element.clone()));
            }
        }
        Some(Listed { ids, marks })
    }

    /// Accepts a dependency, or its `id`. Data that only looks like one creates no dependency.
    fn id_of(&self, value: &Value, dependencies: &Dependencies) -> Option<&str> {
        let id = value.as_str().or_else(|| value.as_map()?.get(KEYS.id)?.as_str())?;
        let (id, at) = self.by_id.get_key_value(id)?;
        dependencies.list().binary_search(&(*at as u32)).is_ok().then_some(id)
    }
}
