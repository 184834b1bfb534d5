//! Compares the two catalogs of one host.

mod contents;
mod doubts;
mod effects;
pub(super) mod errors;
pub(super) mod presence;

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{Diagnostics, Span};
use strata_puppet::catalog::{differs, forms};
use strata_puppet::opaque::comparable;
use strata_value::{Key, Value};

use super::causes::Causes;
use super::missing::MissingModules;
use super::{Sides, attributes, order, reach, served};
use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::catalog::exports::Trade;
use crate::kinds::puppet::catalog::{HostCatalog, Resource, Unlogged, reason_of};
use crate::model::diff::compare::keys_of_both;
use crate::model::diff::subject::{ORDERING, is_absent};
use crate::model::diff::{Change, Edit, Effect, Kind, WHOLE_HOST};
use crate::model::{Assumption, HostId, Location, State};
pub(super) use doubts::doubt_of_host;

const OLD: usize = 0;
pub(super) const NEW: usize = 1;

/// What the catalogs of a host say about its changed keys.
pub(super) enum HostOutcome {
    Compared(Compared),
    /// No code declares anything for the host, so a node classifier that Strata does not know may do so.
    NoCatalog,
    /// It compiles on neither side.
    StillFails,
}

#[derive(Default)]
pub(super) struct Compared {
    /// Whether a changed root key takes effect, or has given the host a doubt.
    pub has_effective_key: bool,
    /// The changed root keys that have no effect.
    pub idle_keys: Arc<HashSet<String>>,
    /// See [`Causes::undecided_keys`].
    pub undecided_keys: BTreeSet<String>,
    /// The missing modules that may read a changed key which has no effect otherwise.
    pub missing_readers: BTreeSet<String>,
    /// Its exported resources that change, as each side has them.
    pub changed_exports: Vec<Resource>,
    /// That of the new side.
    pub trade: Box<Trade>,
    /// See [`Trade::risks_more_than`].
    pub risks_duplicates: bool,
    /// Of a typical host, the changed root keys that change a resource or may, and what its catalogs rest on.
    pub effective_keys: HashSet<String>,
    pub assumptions: BTreeSet<Assumption>,
}

pub(super) struct HostPair<'p> {
    sides: &'p Sides<'p>,
    hosts: [HostId; 2],
    catalogs: [&'p HostCatalog; 2],
    causes: Causes<'p>,
    changes: Vec<Change>,
    changed_exports: Vec<Resource>,
    /// The changed files that its resources get.
    served: Vec<String>,
}

impl HostOutcome {
    pub(super) const fn compared(&self) -> Option<&Compared> {
        if let Self::Compared(compared) = self { Some(compared) } else { None }
    }
}

impl Compared {
    /// Notes the *idle* keys: those that have changed, but that both catalogs show to have no effect on the host.
    ///
    /// A key is not idle if a part that the catalogs lack may read it.
    fn set_idle_keys<'k>(
        &mut self,
        keys: impl Iterator<Item = &'k str>,
        lacked: &[String],
        missing: &MissingModules,
    ) {
        let mut idle_keys = HashSet::new();
        for key in keys {
            let mut readers = lacked.iter().filter(|it| missing.may_read(it, key)).peekable();
            if readers.peek().is_none() {
                idle_keys.insert(key.to_owned());
            }
            self.missing_readers.extend(readers.cloned());
        }
        self.idle_keys = Arc::new(idle_keys);
    }
}

impl<'p> HostPair<'p> {
    /// `changed_keys` are the root keys whose values differ for the host.
    ///
    /// Unless it `finds_causes`, the changes lack those that need an explained catalog.
    pub(super) fn compare(
        sides: &Sides<'_>,
        hosts: [HostId; 2],
        changed_keys: &HashSet<&str>,
        finds_causes: bool,
    ) -> (HostOutcome, Vec<Change>) {
        let is_all = !sides.has_other_code && hosts[OLD] == hosts[NEW];
        let explains = finds_causes && Causes::new(changed_keys, is_all, true).need_explanation();
        let evaluate = if explains { Fleet::explained_catalog } else { Fleet::catalog };
        let new = evaluate(sides.fleets[NEW], hosts[NEW]);
        let is_untouched =
            |new| sides.examples.is_some_and(|it| it.leaves_alone(new, changed_keys));
        let old = if new.as_ref().is_ok_and(is_untouched) {
            &new
        } else {
            &evaluate(sides.fleets[OLD], hosts[OLD])
        };
        let results = [old.as_ref(), new.as_ref()];
        for catalog in results.iter().flatten() {
            sides.secret_inputs.add(&catalog.secret_inputs);
            sides.reads().add_levels(catalog, sides.are_typical());
        }
        let catalogs = match results {
            [Ok(old), Ok(new)] => [old, new],
            [Err(_), Err(_)] => {
                sides.reads().is_partial = true;
                return (HostOutcome::StillFails, Vec::new());
            }
            results => {
                return of_failure(
                    sides,
                    hosts,
                    &results.map(|it| it.err().cloned()),
                    changed_keys,
                );
            }
        };
        if let Some(examples) = sides.examples {
            examples.note(sides.fleets[NEW], hosts[NEW], catalogs);
        }
        let only_side = presence::only_side(sides, hosts[NEW], catalogs);
        if let Some(errors) = errors::certain_errors(sides, hosts, catalogs)
            && only_side.is_none_or(|side| side == NEW && errors[NEW].is_some())
        {
            return of_failure(sides, hosts, &errors, changed_keys);
        }
        Self::compare_catalogs(sides, hosts, catalogs, changed_keys, is_all, explains)
    }

    /// `is_all` says whether nothing but the keys has changed.
    fn compare_catalogs(
        sides: &Sides<'_>,
        hosts: [HostId; 2],
        catalogs: [&HostCatalog; 2],
        changed_keys: &HashSet<&str>,
        is_all: bool,
        is_explained: bool,
    ) -> (HostOutcome, Vec<Change>) {
        let is_empty = catalogs.into_iter().all(reach::is_empty);
        if is_empty && !sides.are_typical() {
            return (HostOutcome::NoCatalog, Vec::new());
        }
        let mut read_keys = HashSet::new();
        if !changed_keys.is_empty() {
            let read = catalogs.into_iter().flat_map(HostCatalog::root_keys);
            read_keys.extend(read.filter_map(|key| changed_keys.get(key).copied()));
        }

        let mut pair = HostPair {
            sides,
            hosts,
            catalogs,
            causes: Causes::new(&read_keys, is_all, is_explained),
            changes: Vec::new(),
            changed_exports: Vec::new(),
            served: Vec::new(),
        };
        pair.add_resources();
        for (old, new) in catalogs[OLD].catalog.roots.iter().zip(&catalogs[NEW].catalog.roots) {
            if old.parameters != new.parameters {
                pair.add_attributes([old, new]);
            }
        }
        pair.mark_passed_texts();
        pair.add_assembled_files();
        if let Some(side) = presence::only_side(sides, hosts[NEW], catalogs) {
            pair.add_presence(side);
        } else {
            pair.add_doubts();
            pair.add_refusals();
        }
        let mut keys = HashSet::new();
        if !pair.changes.is_empty() {
            keys.extend(read_keys.iter().map(|key| (*key).to_owned()));
        }
        keys.extend(pair.add_blind_spots(changed_keys));
        pair.add_effects();
        let HostPair { changes, changed_exports, served, causes, .. } = pair;
        if sides.has_other_code {
            sides.reads().add(served, catalogs);
        }
        let trade = Trade::of(&catalogs[NEW].catalog);
        let mut compared = Compared {
            has_effective_key: !keys.is_empty(),
            undecided_keys: causes.undecided_keys(),
            changed_exports,
            risks_duplicates: !trade.imports.is_empty()
                && trade.risks_more_than(&Trade::of(&catalogs[OLD].catalog)),
            trade: Box::new(trade),
            ..Compared::default()
        };
        if sides.are_typical() {
            if changes.iter().any(|it| it.effect == Effect::Direct) {
                compared.effective_keys.clone_from(&keys);
            }
            if let Some(examples) = sides.examples
                && changes.iter().any(|it| {
                    (it.effect == Effect::Direct || it.edit.class().is_none())
                        && !it.edit.is_vague()
                })
            {
                examples.note_effect(catalogs);
            }
            compared
                .assumptions
                .extend(catalogs.iter().flat_map(|it| it.assumptions.iter().cloned()));
            if is_empty || catalogs.into_iter().any(crate::kinds::puppet::catalog::hides_classes) {
                compared.assumptions.insert(Assumption::Classes);
            }
        }
        let others = changed_keys.iter().copied().filter(|key| !keys.contains(*key));
        // For typical hosts, a missing module is suspected only if nothing else reads the key.
        let lacked: &[_] =
            if sides.are_typical() { &[] } else { &catalogs[NEW].catalog.missing_modules };
        compared.set_idle_keys(others, lacked, &sides.missing);
        (HostOutcome::Compared(compared), changes)
    }

    fn add_resources(&mut self) {
        let [old, new] = self.catalogs.map(|it| &it.catalog.resources);
        let name = |resource: &Resource| (resource.ty, comparable(&resource.title).unmark().0);
        // Packages of different providers may share a name.
        let mut unmatched: HashMap<_, VecDeque<&Resource>> = HashMap::new();
        let same_start = old.iter().zip(new).take_while(|(a, b)| name(a) == name(b)).count();
        for resource in &old[same_start..] {
            unmatched.entry(name(resource)).or_default().push_back(resource);
        }
        let declarers: HashSet<_> = new.iter().filter_map(|it| it.declared_by).collect();
        let has_files = self.sides.served.may_differ();
        for (at, resource) in new.iter().enumerate() {
            let earlier = if at < same_start {
                Some(&old[at])
            } else {
                unmatched.get_mut(&name(resource)).and_then(VecDeque::pop_front)
            };
            let Some(earlier) = earlier else {
                self.add_one_sided(NEW, resource);
                continue;
            };
            let first = self.changes.len();
            self.add_attributes([earlier, resource]);
            if let Some(doubt) = order::doubt([old, new], [earlier, resource]) {
                let edit = Edit::whole(
                    &resource.reference(),
                    Kind::Changed,
                    State::Missing,
                    State::Missing,
                );
                self.push(
                    resource,
                    Edit { doubt: Some(doubt), ..edit },
                    None,
                    self.place(NEW, resource.span),
                );
            }
            // A class or a defined type only passes its `source` on.
            if has_files && resource.ty != "Class" && !declarers.contains(&at) {
                self.add_files([earlier, resource]);
            }
            if self.changes.len() > first || !earlier.exports_same_tags(resource) {
                // A collector may stop taking it.
                self.note_export(earlier);
                self.note_export(resource);
            }
            if self.changes.len() > first {
                self.mark_moot(first, [earlier, resource], declarers.contains(&at));
            }
        }
        for resource in &old[same_start..] {
            if unmatched[&name(resource)].iter().any(|it| std::ptr::eq(*it, resource)) {
                self.add_one_sided(OLD, resource);
            }
        }
    }

    fn add_one_sided(&mut self, side: usize, resource: &Resource) {
        let mut kind = if side == NEW { Kind::Added } else { Kind::Removed };
        let mut doubt = resource.condition.as_ref().map(reason_of);
        if forms::is_opaque(&resource.title) {
            // The other side has it too, if only the inputs of its title have changed.
            kind = Kind::Changed;
            doubt = Some(reason_of(&resource.title));
        }
        // Most samples have a gap, and the resource may have come from there.
        let other = &self.catalogs[1 - side].catalog;
        if doubt.is_none() && self.sides.are_samples() && other.may_have(&resource.reference()) {
            let gap = other.gaps.first().map(|gap| reason_of(&gap.cause));
            doubt = Some(gap.unwrap_or_else(|| "an opaque title may be the same".to_owned()));
        }
        if doubt.is_none() && kind == Kind::Removed && resource.ty == "Class" {
            let name = forms::bare(&resource.title).to_lowercase();
            let module =
                other.missing_modules.iter().find(|it| name.split("::").next() == Some(it));
            doubt = module.map(|it| format!("the missing module `{it}` may still declare it"));
        }
        let cause = self.causes.of_resource(self.catalogs[side], resource);
        let edit = match kind {
            Kind::Added => attributes::of_new(&resource.reference(), &resource.parameters),
            _ => Edit::whole(&resource.reference(), kind, State::Missing, State::Missing),
        };
        self.push(resource, Edit { doubt, ..edit }, cause, self.place(side, resource.span));
        if let Some(change) = self.changes.last_mut() {
            change.was_absent = kind == Kind::Removed && is_absent(resource.parameter("ensure"));
        }
    }

    fn add_attributes(&mut self, resources: [&Resource; 2]) {
        let [old, new] = resources;
        if old.parameters != new.parameters {
            for name in keys_of_both(&old.parameters, &new.parameters) {
                let entries = resources.map(|it| it.parameters.entry(name));
                let side = usize::from(entries[NEW].is_some());
                let address = entries[side].and_then(|it| it.key_origin.address());
                let location =
                    address.and_then(|it| Location::at(it, &self.catalogs[side].sources));
                self.add_attribute(
                    resources,
                    name,
                    entries.map(|it| Some(&it?.value)),
                    &(side, location),
                );
            }
        }
        let facets: [(&str, Facet); 3] = [
            ("exported", |it| it.is_exported.then_some(Value::bool(true))),
            ("collected", |it| (it.is_exported && it.is_collected).then_some(Value::bool(true))),
            ("contained_in", |it| {
                (!it.contained_in.is_empty()).then(|| Value::list(it.contained_in.clone()))
            }),
        ];
        for (name, facet) in facets {
            let values = resources.map(facet);
            if values[OLD] != values[NEW] {
                let place = self.place(NEW, new.span);
                self.add_attribute(
                    resources,
                    Key::new(name),
                    values.each_ref().map(Option::as_ref),
                    &place,
                );
            }
        }
        // Opaque values may decide whether the host gets it, and what else it has.
        for values in
            [[&old.condition, &new.condition], [&old.other_parameters, &new.other_parameters]]
        {
            let values = values.map(Option::as_ref);
            if is_different(values) != Some(false) {
                let cause = self.cause_of(resources, values);
                let doubt = values.into_iter().flatten().last().map(reason_of);
                let edit =
                    Edit::whole(&new.reference(), Kind::Changed, State::Missing, State::Missing);
                self.push(new, Edit { doubt, ..edit }, cause, self.place(NEW, new.span));
            }
        }
    }

    fn add_attribute(
        &mut self,
        resources: [&Resource; 2],
        name: Key,
        values: [Option<&Value>; 2],
        place: &Place,
    ) {
        let answer = is_different(values);
        if answer == Some(false) {
            return;
        }
        let opaque =
            values.into_iter().flatten().filter(|it| answer.is_none() && forms::is_opaque(it));
        let conditions = resources.into_iter().filter_map(|it| it.condition.as_ref());
        let doubt = conditions.chain(opaque).last().map(reason_of);
        let cause = self.cause_of(resources, values);
        if self.sides.are_typical()
            && answer.is_none()
            && name.as_str().is_some_and(|it| ORDERING.contains(&it))
        {
            // An arrow from an opaque title reaches each resource that it may name, which says nothing about that one.
            let edit = Edit::whole(
                &resources[NEW].reference(),
                Kind::Changed,
                State::Missing,
                State::Missing,
            );
            return self.push(resources[NEW], Edit { doubt, ..edit }, cause, place.clone());
        }
        if let Some(edit) = self.edit_of_texts(resources, name, values) {
            return self.push(resources[NEW], edit, cause, place.clone());
        }
        for edit in attributes::edits(&resources[NEW].reference(), name, values) {
            self.push(resources[NEW], Edit { doubt: doubt.clone(), ..edit }, cause, place.clone());
        }
    }

    fn add_files(&mut self, resources: [&Resource; 2]) {
        let new = resources[NEW];
        let Some(source) = new.parameter("source") else { return };
        let mut doubt = new.condition.as_ref().map(reason_of);
        if forms::is_opaque(source)
            && self.sides.has_other_code
            && self
                .sides
                .served
                .may_name_changed(&Value::list(self.catalogs[NEW].catalog.possible_values(source)))
        {
            self.sides.reads().is_partial = true;
            doubt = Some(format!("its source may be a changed file: {}", reason_of(source)));
            let edit = Edit::whole(&new.reference(), Kind::Changed, State::Missing, State::Missing);
            return self.push(new, Edit { doubt, ..edit }, None, self.place(NEW, new.span));
        }
        let catalogs = self.catalogs;
        let is_hidden =
            |side: usize| Unlogged::new(&catalogs[side].catalog).hides_content(resources[side]);
        for file in self.sides.served.compare(self.hosts, resources).iter() {
            let edit = attributes::of_file(
                &new.reference(),
                &file.contents,
                is_hidden(OLD) || is_hidden(NEW),
            );
            let doubt = doubt.clone().or_else(|| served::doubt(new, file).map(str::to_owned));
            self.served.push(file.path.clone());
            let location = Location { file: file.path.clone(), line: 1 };
            let side = usize::from(file.contents[NEW].is_some());
            self.push(new, Edit { doubt, ..edit }, None, (side, Some(location)));
        }
    }

    fn cause_of(&self, resources: [&Resource; 2], values: [Option<&Value>; 2]) -> Option<&'p str> {
        let of_value = |side: usize| self.causes.of_value(self.catalogs[side], values[side]?);
        of_value(NEW)
            .or_else(|| of_value(OLD))
            .or_else(|| self.causes.of_kept_resource(self.catalogs[NEW], resources[NEW]))
    }

    fn place(&self, side: usize, span: Span) -> Place {
        (side, Location::at(span.start, &self.catalogs[side].sources).filter(|_| !span.is_none()))
    }

    fn push(&mut self, resource: &Resource, edit: Edit, cause: Option<&str>, place: Place) {
        self.note_export(resource);
        self.changes.push(change(edit, cause, place));
    }

    fn note_export(&mut self, resource: &Resource) {
        if resource.is_exported {
            self.changed_exports.push(resource.clone());
        }
    }
}

/// Reads a property of a resource that is compared like an attribute.
type Facet = fn(&Resource) -> Option<Value>;

/// A side, and a line of its code.
type Place = (usize, Option<Location>);

pub(super) fn change(edit: Edit, cause: Option<&str>, (side, location): Place) -> Change {
    let mut locations = [BTreeSet::new(), BTreeSet::new()];
    locations[side].extend(location);
    let [old_locations, new_locations] = locations;
    let edit = Edit { cause: cause.map(str::to_owned), is_of_resource: true, ..edit };
    Change { old_locations, new_locations, ..Change::new(edit) }
}

/// An opaque value may be undef, and so the same as none.
fn is_different(values: [Option<&Value>; 2]) -> Option<bool> {
    differs(values[OLD].unwrap_or(&Value::NULL), values[NEW].unwrap_or(&Value::NULL))
}

/// Compares a host that compiles on only one side. Any changed key may be the cause.
fn of_failure(
    sides: &Sides<'_>,
    hosts: [HostId; 2],
    errors: &[Option<Diagnostics>; 2],
    changed_keys: &HashSet<&str>,
) -> (HostOutcome, Vec<Change>) {
    let [old, new] = [OLD, NEW].map(|side| match &errors[side] {
        Some(errors) => State::failed(errors, sides.fleets[side].tree(hosts[side]).sources()),
        None => State::Missing,
    });
    sides.reads().is_partial = true;
    let kind = if errors[NEW].is_some() { Kind::Fails } else { Kind::Recovers };
    sides.reads().has_failure |= kind == Kind::Fails;
    let has_effective_key = !changed_keys.is_empty();
    let change = change(Edit::whole(WHOLE_HOST, kind, old, new), None, (NEW, None));
    (HostOutcome::Compared(Compared { has_effective_key, ..Compared::default() }), vec![change])
}
