//! Matches the resources of two catalogs by type and title, and reports the new and the removed ones.

use std::cell::LazyCell;
use std::collections::VecDeque;

use hashbrown::{HashMap, HashSet};
use strata_files::{DiffSide, OldAndNew};
use strata_puppet::catalog::{Resource, forms};
use strata_puppet::opaque::comparable;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::subject::is_absent;
use strata_site::diff::{Edit, Kind, ResourceFate, attributes};
use strata_site::model::Location;
use strata_value::Value;

use super::HostPair;
use crate::catalog::{Unlogged, reason_of};
use crate::diff::catalogs::changes::SideLocation;
use crate::diff::catalogs::contents::{FORMS, of_file};
use crate::diff::catalogs::{order, purge, served};

/// The name by which resources are matched.
#[derive(PartialEq, Eq, Hash)]
struct ResourceName {
    ty: &'static str,
    title: Value,
}

impl ResourceName {
    fn of(resource: &Resource) -> Self {
        let (title, _) = comparable(&resource.title).unmark();
        Self { ty: resource.ty, title }
    }
}

/// Lists the positions of the *containers*: the classes and instances that declare other resources.
pub(super) fn container_positions(resources: &[Resource]) -> HashSet<usize> {
    resources.iter().filter_map(|resource| resource.declared_by).collect()
}

impl HostPair<'_> {
    /// Adds the changes of all resources in the order of the new catalog, and then the removed resources.
    pub(super) fn add_resources(&mut self) {
        let OldAndNew { old, new } = self.resources();
        // Most catalogs start alike, and that part needs no table.
        let common_start = (old.iter().zip(new))
            .take_while(|(old, new)| ResourceName::of(old) == ResourceName::of(new))
            .count();
        // A name has a queue, because packages of different providers may share it.
        let mut unmatched: HashMap<_, VecDeque<&Resource>> = HashMap::new();
        for resource in &old[common_start..] {
            unmatched.entry(ResourceName::of(resource)).or_default().push_back(resource);
        }
        let containers = container_positions(new);
        let served_files_may_differ = self.comparison.served.may_differ();
        for (position, resource) in new.iter().enumerate() {
            let earlier = if position < common_start {
                Some(&old[position])
            } else {
                unmatched.get_mut(&ResourceName::of(resource)).and_then(VecDeque::pop_front)
            };
            let Some(earlier) = earlier else {
                self.add_one_sided(DiffSide::New, resource, None);
                continue;
            };
            let pair = OldAndNew { old: earlier, new: resource };
            let first_change = self.changes.len();
            self.add_attributes(pair);
            self.add_move(pair);
            // Skip a class or a defined type, which only passes its `source` on to a resource that is compared itself.
            if served_files_may_differ && resource.ty != "Class" && !containers.contains(&position)
            {
                self.add_served_files(pair);
            }
            let has_changed = self.changes.len() > first_change;
            if has_changed || !earlier.exports_same_tags(resource) {
                // If it is exported, record both versions. Another host may start or stop collecting it.
                self.note_export(earlier);
                self.note_export(resource);
            }
            if has_changed {
                self.mark_moot(first_change, pair, containers.contains(&position));
            }
        }
        let paths = LazyCell::new(|| purge::managed_paths(new));
        for resource in &old[common_start..] {
            let left_over = &unmatched[&ResourceName::of(resource)];
            if left_over.iter().any(|other| std::ptr::eq(*other, resource)) {
                self.add_one_sided(DiffSide::Old, resource, purge::fate(resource, &paths));
            }
        }
    }

    /// Compares `Class[main]`, `Stage[main]` and the node definition, which can have relationships too.
    pub(super) fn add_roots(&mut self) {
        let catalogs = self.catalogs;
        for (old, new) in catalogs.old.catalog.roots.iter().zip(&catalogs.new.catalog.roots) {
            if old.parameters != new.parameters {
                self.add_attributes(OldAndNew { old, new });
            }
        }
    }

    /// Adds a resource that only `side` has.
    fn add_one_sided(&mut self, side: DiffSide, resource: &Resource, fate: Option<ResourceFate>) {
        let mut kind = match side {
            DiffSide::Old => Kind::Removed,
            DiffSide::New => Kind::Added,
        };
        let mut doubt = resource.condition.as_ref().map(reason_of);
        if forms::is_opaque(&resource.title) {
            // An opaque title with other inputs may still name the same resource. So it may change, rather than come or go.
            kind = Kind::Changed;
            doubt = Some(reason_of(&resource.title));
        }
        if doubt.is_none() {
            doubt = self.why_other_side_may_have(side, resource);
        }
        let cause = self.causes.of_resource(self.catalogs[side], resource);
        let edit = match kind {
            Kind::Added => attributes::of_new(&resource.reference(), &resource.parameters, FORMS),
            _ => edit_without_values(&resource.reference(), kind),
        };
        self.push(resource, Edit { doubt, fate, ..edit }, cause, self.locate(side, resource.span));
        if let Some(change) = self.changes.last_mut() {
            change.was_absent = kind == Kind::Removed && is_absent(resource.parameter("ensure"));
        }
    }

    /// Says why the opposite side may have a resource of `side`, although its catalog does not list it.
    fn why_other_side_may_have(&self, side: DiffSide, resource: &Resource) -> Option<String> {
        let other = &self.catalogs[side.other()].catalog;
        // A sample's catalog often lacks code that could not be evaluated, and that may declare this resource.
        if self.comparison.has_plain_samples() && other.may_have(&resource.reference()) {
            return Some(match other.gaps.first() {
                Some(gap) => reason_of(&gap.cause),
                None => "an opaque title may be the same".to_owned(),
            });
        }
        if side == DiffSide::Old && resource.ty == "Class" {
            let class = forms::bare(&resource.title).to_lowercase();
            let module = class.split("::").next()?;
            if other.missing_modules.iter().any(|missing| missing == module) {
                return Some(format!("the missing module `{module}` may still declare it"));
            }
        }
        None
    }

    /// Adds a doubt if a resource moves to a class with other relationships.
    fn add_move(&mut self, resources: OldAndNew<&Resource>) {
        let Some(doubt) = order::doubt(self.resources(), resources) else { return };
        self.push_possible(resources.new, Some(doubt), None);
    }

    /// Adds the changed files that a resource gets through `source`.
    fn add_served_files(&mut self, resources: OldAndNew<&Resource>) {
        let new = resources.new;
        let Some(source) = new.parameter("source") else { return };
        if self.is_opaque_and_may_be_changed(source) {
            self.comparison.reads().is_partial = true;
            let doubt = format!("its source may be a changed file: {}", reason_of(source));
            self.push_possible(new, Some(doubt), None);
            return;
        }
        for file in self.comparison.served.compare(self.hosts, resources).iter() {
            let is_hidden = Unlogged::new(&self.catalogs.old.catalog).hides_content(resources.old)
                || Unlogged::new(&self.catalogs.new.catalog).hides_content(new);
            let edit = of_file(&new.reference(), &file.contents, is_hidden);
            let doubt = match &new.condition {
                Some(condition) => Some(reason_of(condition)),
                None => served::doubt(new, file).map(str::to_owned),
            };
            self.served.push(file.path.clone());
            let at = SideLocation {
                side: if file.contents.new.is_some() { DiffSide::New } else { DiffSide::Old },
                location: Some(Location { file: file.path.clone(), line: 1 }),
            };
            self.push(new, Edit { doubt, ..edit }, None, at);
        }
    }

    /// Whether a `source` of the new side is opaque, and may name a changed file.
    fn is_opaque_and_may_be_changed(&self, source: &Value) -> bool {
        if !forms::is_opaque(source) || !self.comparison.code_may_differ {
            return false;
        }
        let possible_urls = Value::list(self.catalogs.new.catalog.possible_values(source));
        self.comparison.served.may_name_changed(&possible_urls)
    }
}
