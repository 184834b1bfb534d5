//! Compares the attributes of a resource that both catalogs have.
//!
//! A value is *opaque* if Strata cannot compute it. If such a value may differ, its edit gets a *doubt*: the reason
//! why the edit is only possible.

use strata_files::{DiffSide, OldAndNew};
use strata_puppet::catalog::{Resource, differs, forms};
use strata_site::diff::Edit;
use strata_site::diff::attributes::edits;
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::subject::ORDERING;
use strata_site::model::Location;
use strata_value::{Key, Value};

use super::HostPair;
use crate::catalog::reason_of;
use crate::diff::catalogs::changes::{SideLocation, possible_edit};
use crate::diff::catalogs::contents::FORMS;
use crate::diff::catalogs::newest;

impl<'p> HostPair<'p> {
    pub(super) fn add_attributes(&mut self, resources: OldAndNew<&Resource>) {
        if resources.old.parameters != resources.new.parameters {
            for name in keys_of_both(&resources.old.parameters, &resources.new.parameters) {
                self.add_parameter(resources, name);
            }
        }
        self.add_property(resources, "exported", exported);
        self.add_property(resources, "collected", collected);
        self.add_property(resources, "contained_in", contained_in);
        // Opaque values may decide whether the host gets the resource, and what else it has.
        self.add_opaque_input(resources, resources.map(|resource| resource.condition.as_ref()));
        self.add_opaque_input(
            resources,
            resources.map(|resource| resource.other_parameters.as_ref()),
        );
    }

    /// Compares an attribute that the code sets on at least one side.
    fn add_parameter(&mut self, resources: OldAndNew<&Resource>, name: Key) {
        let entries = resources.map(|resource| resource.parameters.entry(name));
        if is_same_mode(resources.new, name, entries.map(|entry| entry?.value.as_str())) {
            return;
        }
        let mut at = SideLocation::NONE;
        if let Some((side, entry)) = newest(entries)
            && let Some(address) = entry.key_origin.address()
        {
            let location = Location::at(address, &self.catalogs[side].sources);
            at = SideLocation { side, location };
        }
        self.add_attribute(resources, name, entries.map(|entry| Some(&entry?.value)), &at);
    }

    /// Compares a property of a resource as if it were an attribute with this name.
    fn add_property(
        &mut self,
        resources: OldAndNew<&Resource>,
        name: &str,
        value_of: fn(&Resource) -> Option<Value>,
    ) {
        let values = resources.map(value_of);
        if values.old != values.new {
            let at = self.locate(DiffSide::New, resources.new.span);
            self.add_attribute(resources, Key::new(name), values.as_ref().map(Option::as_ref), &at);
        }
    }

    /// Adds a doubt about the whole resource, if an opaque value that it depends on may differ.
    fn add_opaque_input(
        &mut self,
        resources: OldAndNew<&Resource>,
        values: OldAndNew<Option<&Value>>,
    ) {
        if is_different(values) == Some(false) {
            return;
        }
        let cause = self.cause_of(resources, values);
        self.push_possible(resources.new, values.new.or(values.old).map(reason_of), cause);
    }

    /// Adds the edits of one attribute, unless its values are equal for certain.
    fn add_attribute(
        &mut self,
        resources: OldAndNew<&Resource>,
        name: Key,
        values: OldAndNew<Option<&Value>>,
        at: &SideLocation,
    ) {
        let is_uncertain = match is_different(values) {
            Some(false) => return,
            Some(true) => false,
            None => true,
        };
        // An opaque value gives a better reason than the condition of the resource. The new side wins.
        let opaque_value = if is_uncertain {
            values.into_iter().flatten().rfind(|value| forms::is_opaque(value))
        } else {
            None
        };
        let doubt = opaque_value.or(newest_condition(resources)).map(reason_of);
        let cause = self.cause_of(resources, values);
        let new = resources.new;
        let is_relationship = name.as_str().is_some_and(|name| ORDERING.contains(&name));
        if self.comparison.has_typical_hosts() && is_uncertain && is_relationship {
            // With an opaque title, as in `Package[$name] -> File[a]`, each package may get the relationship.
            // Its values would say nothing about this resource, so the edit has none.
            self.push(new, possible_edit(&new.reference(), doubt), cause, at.clone());
        } else if let Some(edit) = self.edit_of_texts(resources, name, values) {
            self.push(new, edit, cause, at.clone());
        } else {
            for edit in edits(&new.reference(), name, values, FORMS) {
                self.push(new, Edit { doubt: doubt.clone(), ..edit }, cause, at.clone());
            }
        }
    }

    /// Finds the changed key behind the new value, the old value or the resource, in that order.
    fn cause_of(
        &self,
        resources: OldAndNew<&Resource>,
        values: OldAndNew<Option<&Value>>,
    ) -> Option<&'p str> {
        for side in [DiffSide::New, DiffSide::Old] {
            if let Some(value) = values[side]
                && let Some(cause) = self.causes.of_value(self.catalogs[side], value)
            {
                return Some(cause);
            }
        }
        self.causes.of_kept_resource(self.catalogs.new, resources.new)
    }
}

/// Returns the opaque value that decides whether the host gets a resource. The new side wins.
pub(super) fn newest_condition(resources: OldAndNew<&Resource>) -> Option<&Value> {
    resources.new.condition.as_ref().or(resources.old.condition.as_ref())
}

/// Whether two values differ, or `None` if opaque values decide that.
///
/// A missing value counts as undef, because an opaque value may be undef too.
fn is_different(values: OldAndNew<Option<&Value>>) -> Option<bool> {
    differs(values.old.unwrap_or(&Value::NULL), values.new.unwrap_or(&Value::NULL))
}

/// Whether two texts are the same mode of a file, as `644` and `0644` are.
fn is_same_mode(resource: &Resource, attribute: Key, texts: OldAndNew<Option<&str>>) -> bool {
    if attribute.as_str() != Some("mode")
        || !matches!(resource.ty, "File" | "Concat" | "Concat_file")
    {
        return false;
    }
    // Puppet takes three or four digits.
    let modes = texts
        .map(|text| u32::from_str_radix(text.filter(|text| matches!(text.len(), 3 | 4))?, 8).ok());
    modes.old.is_some() && modes.old == modes.new
}

fn exported(resource: &Resource) -> Option<Value> {
    resource.is_exported.then_some(Value::bool(true))
}

fn collected(resource: &Resource) -> Option<Value> {
    (resource.is_exported && resource.is_collected).then_some(Value::bool(true))
}

fn contained_in(resource: &Resource) -> Option<Value> {
    if resource.contained_in.is_empty() {
        return None;
    }
    Some(Value::list(resource.contained_in.clone()))
}
