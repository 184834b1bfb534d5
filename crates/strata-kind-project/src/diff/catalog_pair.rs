//! Compares the old and the new catalog of one host of a layered manifest, and finds the key behind each change.
//!
//! The *derivation* of an attribute is the list of steps that compute it: expressions, and the keys that they read.
//!
//! An attribute that is computed from an encrypted value is unknown on both sides. It may change if anything in
//! its derivation does: an expression, a plain value, or a ciphertext.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use hashbrown::HashMap;
use strata_codec::span;
use strata_diagnostics::Span;
use strata_files::{DiffSide, OldAndNew};
use strata_manifest::Step;
use strata_site::diff::attributes::{self, Forms};
use strata_site::diff::compare::keys_of_both;
use strata_site::diff::{Change, Edit, Effect, Kind, ResourceFate};
use strata_site::layers::diff::LayerComparison;
use strata_site::model::{Location, State};
use strata_value::{Key, Value};

use super::prune::{DeclaredThings, drops_property, renames_thing};
use super::resources::only_cause;
use super::{purge, subscriptions};
use crate::catalog::{Compiled, CompiledResource, keys_read_by, root_of};

/// Tells the shared code for edits that these attributes are plain data, whose secrets already have marks.
const FORMS: Forms = Forms { has_secret: Value::contains_marks, plain: Value::clone };

/// How the two catalogs of a host differ.
#[derive(Default)]
pub(super) struct CatalogChanges {
    pub changes: Vec<Change>,
    /// The root keys that cause those changes, or may.
    pub effective_keys: Vec<Key>,
}

/// The two catalogs of one host, while they are compared.
struct CatalogPair<'c> {
    comparison: &'c LayerComparison<'c>,
    /// Both catalogs, with their resources taken out.
    compiled: OldAndNew<Compiled<'c>>,
    /// The root keys whose values differ for the host.
    changed_keys: &'c [Key],
    found: CatalogChanges,
}

/// Lists the changes in the order of the new catalog, and then the removed resources.
pub(super) fn compare<'c>(
    comparison: &'c LayerComparison<'c>,
    mut compiled: OldAndNew<Compiled<'c>>,
    changed_keys: &'c [Key],
) -> CatalogChanges {
    let old_resources = std::mem::take(&mut compiled.old.resources);
    let new_resources = std::mem::take(&mut compiled.new.resources);
    let mut pair =
        CatalogPair { comparison, compiled, changed_keys, found: CatalogChanges::default() };

    let mut unmatched: HashMap<_, _> =
        old_resources.iter().map(|resource| (resource.id.as_str(), resource)).collect();
    let paths = LazyCell::new(|| purge::managed_paths(&new_resources));
    let things = LazyCell::new(|| DeclaredThings::of(&new_resources));
    for new in &new_resources {
        let Some(old) = unmatched.remove(new.id.as_str()) else {
            pair.add_new_resource(new);
            continue;
        };
        // The fate of an edit says whether a host deletes or undoes something that the resource no longer has.
        let first_change = pair.found.changes.len();
        pair.compare_attributes(OldAndNew { old, new });
        for Change { edit, .. } in &mut pair.found.changes[first_change..] {
            edit.fate = purge::fate_of_edit(edit, old, &paths, &new_resources);
            if edit.fate.is_none() && renames_thing(edit, old) {
                edit.fate = things.fate(old);
            } else if drops_property(edit, old) {
                edit.fate = Some(ResourceFate::MayBePruned);
            }
        }
    }
    for old in &old_resources {
        if unmatched.contains_key(old.id.as_str()) {
            let fate = purge::fate(old, &paths, &new_resources).or_else(|| things.fate(old));
            pair.add_removed_resource(old, fate);
        }
    }
    subscriptions::add_refreshes(&new_resources, &mut pair.found.changes);
    pair.found
}

/// Lists all resources of a host that only one side has, as new or removed.
pub(super) fn of_one_side(compiled: &Compiled<'_>, side: DiffSide) -> Vec<Change> {
    let mut changes = Vec::new();
    for resource in &compiled.resources {
        let edit = match side {
            DiffSide::New => {
                attributes::of_new(&resource.id, &compiled.attributes(resource), FORMS)
            }
            DiffSide::Old => {
                Edit::whole(&resource.id, Kind::Removed, State::Missing, State::Missing)
            }
        };
        let mut locations = OldAndNew::default();
        locations[side] = compiled.location(resource);
        changes.push(resource_change(edit, None, locations));
    }
    changes
}

impl CatalogPair<'_> {
    fn add_new_resource(&mut self, resource: &CompiledResource) {
        let compiled = &self.compiled.new;
        let causes = self.causes(|| keys_read_by(&compiled.steps(resource, None)).collect());
        // The keys that its attributes read are effective too. A single changed key is effective anyway.
        if self.changed_keys.len() > 1 {
            for entry in &resource.attributes {
                let steps = compiled.steps(resource, Some(entry.key));
                self.found.effective_keys.extend(keys_read_by(&steps));
            }
        }
        let edit = attributes::of_new(&resource.id, &compiled.attributes(resource), FORMS);
        self.add_edits(vec![edit], &causes, DiffSide::New, resource.span);
    }

    fn add_removed_resource(&mut self, resource: &CompiledResource, fate: Option<ResourceFate>) {
        let compiled = &self.compiled.old;
        let causes = self.causes(|| keys_read_by(&compiled.steps(resource, None)).collect());
        let edit = Edit::whole(&resource.id, Kind::Removed, State::Missing, State::Missing);
        self.add_edits(vec![Edit { fate, ..edit }], &causes, DiffSide::Old, resource.span);
    }

    /// Compares a resource that both catalogs have.
    fn compare_attributes(&mut self, resources: OldAndNew<&CompiledResource>) {
        let OldAndNew { old, new } = resources;
        let first_change = self.found.changes.len();
        // The attributes with their secrets marked. Most resources do not change, and never need them.
        let mut marked = None;
        for name in keys_of_both(&old.attributes, &new.attributes) {
            let old_value = old.attributes.get(name);
            let new_value = new.attributes.get(name);
            let looks_equal = old_value == new_value;
            let is_opaque = old_value.is_some_and(Value::contains_unknown)
                || new_value.is_some_and(Value::contains_unknown);
            let may_change =
                !looks_equal || (is_opaque && self.may_differ(&self.derivations(resources, name)));
            if !may_change {
                continue;
            }

            let marked = marked.get_or_insert_with(|| OldAndNew {
                old: self.compiled.old.attributes(old),
                new: self.compiled.new.attributes(new),
            });
            let shown = OldAndNew { old: marked.old.get(name), new: marked.new.get(name) };
            // A list and a tuple differ in HCL, but not in a bundle. So compare again, after the conversion to plain data.
            if shown.old == shown.new && !is_opaque {
                continue;
            }
            let mut edits = attributes::edits(&new.id, name, shown, FORMS);
            if looks_equal {
                for edit in &mut edits {
                    edit.doubt = Some("it is computed from an encrypted value".to_owned());
                }
            }
            let causes = self.causes(|| changed_inputs(&self.derivations(resources, name)));
            let side = if new_value.is_some() { DiffSide::New } else { DiffSide::Old };
            self.add_edits(edits, &causes, side, span_of_attribute(resources[side], name));
        }
        for change in &mut self.found.changes[first_change..] {
            if change.edit.is_moot(new.attribute("ensure")) {
                change.effect = Effect::Inert;
            }
        }
    }

    fn derivations(
        &self,
        resources: OldAndNew<&CompiledResource>,
        attribute: Key,
    ) -> OldAndNew<Vec<Step>> {
        OldAndNew::from_fn(|side| self.compiled[side].steps(resources[side], Some(attribute)))
    }

    /// Whether two unknown values may be different ones, judging by their derivations.
    fn may_differ(&self, OldAndNew { old, new }: &OldAndNew<Vec<Step>>) -> bool {
        let comparison = self.comparison;
        // A template with an unknown argument is not even read, so any changed file may be that template.
        if comparison.files.has_other_than_code && new.iter().any(|step| self.may_read_file(step)) {
            return true;
        }
        if comparison.has_other_inventory && new.iter().any(|step| self.may_list_hosts(step)) {
            return true;
        }
        old.len() != new.len() || !old.iter().zip(new).all(|(old, new)| self.is_same_step(old, new))
    }

    fn may_read_file(&self, new_step: &Step) -> bool {
        // Each function that reads a file has one of these words in its name.
        let texts = self.expressions(DiffSide::New, new_step);
        texts.iter().flatten().any(|text| text.contains("file") || text.contains("asset"))
    }

    /// Whether a step has an unknown result that may come from the function `hosts`.
    fn may_list_hosts(&self, new_step: &Step) -> bool {
        if !new_step.value.as_ref().is_none_or(Value::contains_unknown) {
            return false;
        }
        let texts = self.expressions(DiffSide::New, new_step);
        texts.iter().flatten().any(|text| text.contains("hosts"))
    }

    fn is_same_step(&self, old: &Step, new: &Step) -> bool {
        old.name == new.name
            && old.value == new.value
            && self.expressions(DiffSide::Old, old) == self.expressions(DiffSide::New, new)
    }

    /// Returns the source text of each expression of a step.
    fn expressions(&self, side: DiffSide, step: &Step) -> Vec<Option<String>> {
        step.spans.iter().map(|span| self.compiled[side].text(*span)).collect()
    }

    /// Lists the changed keys among the inputs of a change. It calls `find_inputs` only if it must choose.
    fn causes(&self, find_inputs: impl FnOnce() -> Vec<Key>) -> Vec<Key> {
        if self.changed_keys.is_empty() {
            return Vec::new();
        }
        if let Some(key) = only_cause(self.comparison, self.changed_keys) {
            return vec![key];
        }
        let mut inputs = find_inputs();
        inputs.retain(|key| self.changed_keys.contains(key));
        inputs
    }

    /// Records some edits with their causes. `span` locates them in the code of `side`.
    fn add_edits(&mut self, edits: Vec<Edit>, causes: &[Key], side: DiffSide, span: Span) {
        // Without a known cause, any changed key may be one.
        let effective_keys = if causes.is_empty() { self.changed_keys } else { causes };
        self.found.effective_keys.extend(effective_keys);
        let mut locations = OldAndNew::default();
        locations[side] = self.compiled[side].locate(span);
        let cause = causes.first().copied();
        for edit in edits {
            self.found.changes.push(resource_change(edit, cause, locations.clone()));
        }
    }
}

/// Locates an attribute, or else its resource.
fn span_of_attribute(resource: &CompiledResource, name: Key) -> Span {
    let Some(entry) = resource.attributes.entry(name) else { return resource.span };
    let own_span = span(entry.key_origin);
    if own_span.is_none() { resource.span } else { own_span }
}

/// Lists the root keys whose part in a derivation is not the same on both sides, new side first.
fn changed_inputs(derivations: &OldAndNew<Vec<Step>>) -> Vec<Key> {
    let mut keys = Vec::new();
    for side in [DiffSide::New, DiffSide::Old] {
        let other_steps = &derivations[side.other()];
        for step in &derivations[side] {
            let Some(input) = &step.input else { continue };
            let is_on_both_sides = other_steps
                .iter()
                .any(|other| other.input == step.input && other.value == step.value);
            if !is_on_both_sides {
                keys.extend(root_of(input));
            }
        }
    }
    keys
}

/// Makes the change of a resource. `cause` is the root key that leads to it.
pub(super) fn resource_change(
    edit: Edit,
    cause: Option<Key>,
    locations: OldAndNew<Option<Location>>,
) -> Change {
    let edit = Edit { cause: cause.as_ref().map(Key::to_string), is_of_resource: true, ..edit };
    Change {
        old_locations: BTreeSet::from_iter(locations.old),
        new_locations: BTreeSet::from_iter(locations.new),
        ..Change::new(edit)
    }
}
