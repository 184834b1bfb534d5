//! Compares the two catalogs of one host. Start with [`HostPair::compare`].
//!
//! If both sides compile, each module adds its changes to a [`HostPair`], in this order:
//!
//! 1. `resources` matches the resources, and `attributes` compares each pair.
//! 2. `contents` shows each change of a file once, as its lines.
//! 3. `presence` reports a sample that is new or retired. For any other host, `doubts` and `errors`
//!    add the reasons why it may change in further ways, or fail.
//! 4. `blind_spots` adds the code that Strata cannot follow, if it may read what has changed.
//! 5. `effects` marks the changes that leave the host as it is.
//!
//! `outcome` has the summary that the rest of the diff needs.

mod attributes;
mod blind_spots;
mod contents;
mod doubts;
mod effects;
pub(super) mod errors;
mod outcome;
mod presence;
mod resources;

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostics, Span};
use strata_files::{DiffSide, OldAndNew};
use strata_puppet::catalog::{Range, Resource};
use strata_site::diff::{Change, Edit, Effect, Kind, WHOLE_HOST};
use strata_site::model::{Assumption, HostId, Location, State};
use strata_value::Key;

use super::causes::{CatalogDetail, CauseFinder, CauseSearch, need_explanation};
use super::changes::{SideLocation, catalog_change, host_may_change, possible_edit};
use super::comparison::CatalogComparison;
use super::reach;
use crate::catalog::HostCatalog;
use crate::catalog::exports::ExportsAndCollectors;
use crate::{Fleet, Site};
pub(super) use doubts::has_reordered_nodes;
pub(super) use outcome::{ComparedHost, HostDiff, HostOutcome};

/// The two catalogs of a host, and the changes between them so far.
pub(super) struct HostPair<'p> {
    comparison: &'p CatalogComparison<'p>,
    hosts: OldAndNew<HostId>,
    catalogs: OldAndNew<&'p HostCatalog>,
    /// The root keys whose values differ for the host.
    changed_keys: &'p HashSet<&'p str>,
    causes: CauseFinder<'p>,
    changes: Vec<Change>,
    /// The exported resources that change, as each side has them.
    changed_exports: Vec<Resource>,
    /// The paths of the changed files that the resources get through `source`.
    served: Vec<String>,
}

impl<'p> HostPair<'p> {
    /// Compiles a host on both sides, and compares the results.
    ///
    /// `changed_keys` are the root keys whose values differ for the host.
    pub(super) fn compare(
        comparison: &CatalogComparison<'_>,
        hosts: OldAndNew<HostId>,
        changed_keys: &HashSet<&str>,
        search: CauseSearch,
    ) -> HostDiff {
        let explains = search == CauseSearch::Full
            && need_explanation(changed_keys, comparison.only_keys_changed(hosts));
        let detail = if explains { CatalogDetail::Explained } else { CatalogDetail::Plain };
        let compile = if explains { Fleet::explained_catalog } else { Fleet::catalog };

        let catalog_on = |side: DiffSide| {
            if comparison.listed.only_side(hosts.new) == Some(side.other()) {
                return Ok(comparison.fleets[side].empty_catalog(hosts[side]));
            }
            compile(comparison.fleets[side], hosts[side])
        };
        let new = catalog_on(DiffSide::New);
        let is_old_the_same = new
            .as_ref()
            .is_ok_and(|catalog| comparison.reads_no_change(hosts, catalog, changed_keys));
        let old = if is_old_the_same { None } else { Some(catalog_on(DiffSide::Old)) };
        let results = OldAndNew { old: old.as_ref().unwrap_or(&new), new: &new };
        let diff = Self::compare_results(comparison, hosts, results, changed_keys, detail);

        // Keep the explained catalogs, because they are slow to compile and may be needed again.
        // Skip a host that one side lacks, because its catalog there is only an empty stand-in.
        let are_explained = explains && comparison.listed.only_side(hosts.new).is_none();
        if are_explained && !diff.changes.is_empty() {
            if let Some(Ok(catalog)) = old {
                comparison.fleets.old.explained.keep(hosts.old, catalog);
            }
            if let Ok(catalog) = new {
                comparison.fleets.new.explained.keep(hosts.new, catalog);
            }
        }
        diff
    }

    /// Compares the catalogs or the errors of a host.
    fn compare_results(
        comparison: &CatalogComparison<'_>,
        hosts: OldAndNew<HostId>,
        OldAndNew { old, new }: OldAndNew<&Result<HostCatalog, Diagnostics>>,
        changed_keys: &HashSet<&str>,
        detail: CatalogDetail,
    ) -> HostDiff {
        for catalog in [old, new].into_iter().flatten() {
            comparison.secret_inputs.add(&catalog.secret_inputs);
            comparison.reads().add_levels(catalog, comparison.has_typical_hosts());
        }
        let catalogs = match (old, new) {
            (Ok(old), Ok(new)) => OldAndNew { old, new },
            (Err(_), Err(errors)) => {
                comparison.reads().is_partial = true;
                let is_at_limit = errors.iter().any(|error| error.code == "puppet-limit");
                return HostDiff::without_changes(HostOutcome::StillFails { is_at_limit });
            }
            (old, new) => {
                let errors = OldAndNew {
                    old: old.as_ref().err().cloned(),
                    new: new.as_ref().err().cloned(),
                };
                return fails_on_one_side(comparison, hosts, &errors, changed_keys);
            }
        };
        if let Some(typical) = comparison.typical {
            typical.note_catalogs(comparison.fleets.new, hosts.new, catalogs);
        }
        let read_keys = keys_read_by(catalogs, changed_keys);
        let only_keys_changed = comparison.only_keys_changed(hosts);
        let pair = HostPair {
            comparison,
            hosts,
            catalogs,
            changed_keys,
            causes: CauseFinder { keys: &read_keys, only_keys_changed, detail },
            changes: Vec::new(),
            changed_exports: Vec::new(),
            served: Vec::new(),
        };
        pair.compare_catalogs()
    }

    /// Compares a host that has a catalog on both sides.
    fn compare_catalogs(mut self) -> HostDiff {
        let only_side = self.only_side();
        if let Some(errors) = self.certain_errors() {
            // An error does not count on a side that lacks the host, and never for a retired host.
            let errors_count = match only_side {
                None => true,
                Some(DiffSide::New) => errors.new.is_some(),
                Some(DiffSide::Old) => false,
            };
            if errors_count {
                return fails_on_one_side(self.comparison, self.hosts, &errors, self.changed_keys);
            }
        }
        if self.catalogs.into_iter().all(reach::is_empty) && !self.comparison.has_typical_hosts() {
            return HostDiff::without_changes(HostOutcome::NoCatalog);
        }
        let effective_keys = self.add_changes(only_side);
        self.finish(&effective_keys)
    }

    /// Adds all changes and doubts. Returns the changed keys that take effect, or may.
    fn add_changes(&mut self, only_side: Option<DiffSide>) -> HashSet<String> {
        self.add_resources();
        self.add_roots();
        self.mark_passed_texts();
        self.add_assembled_files();
        if let Some(side) = only_side {
            self.add_presence(side);
        } else {
            self.add_doubts();
            self.add_refusals();
        }
        let mut effective_keys = HashSet::new();
        if !self.changes.is_empty() {
            // Any changed key that the code reads may have a part in the changes.
            effective_keys.extend(self.causes.keys.iter().copied().map(str::to_owned));
        }
        effective_keys.extend(self.add_blind_spots());
        self.add_effects();
        effective_keys
    }

    /// Records what the catalogs have read, and sums up the host.
    fn finish(self, effective_keys: &HashSet<String>) -> HostDiff {
        let Self { comparison, catalogs, causes, changes, changed_exports, served, .. } = self;
        if comparison.code_may_differ {
            comparison.reads().add_files(served, catalogs);
        }
        let exports = ExportsAndCollectors::of(&catalogs.new.catalog);
        let mut compared = ComparedHost {
            has_effective_key: !effective_keys.is_empty(),
            undecided_keys: causes.undecided_keys(),
            changed_exports,
            risks_duplicates: !exports.imports.is_empty()
                && exports.risks_more_than(&ExportsAndCollectors::of(&catalogs.old.catalog)),
            exports: Box::new(exports),
            ..ComparedHost::default()
        };
        let mut missing_modules = catalogs.new.catalog.missing_modules.as_slice();
        if comparison.has_typical_hosts() {
            if changes.iter().any(|change| change.effect == Effect::Direct) {
                compared.effective_keys.clone_from(effective_keys);
            }
            if let Some(typical) = comparison.typical
                && changes.iter().any(shows_effect)
            {
                typical.note_effect(catalogs);
            }
            compared.assumptions = assumptions_of(catalogs);
            compared.unsettled_definitions = unsettled_definitions(catalogs);
            // For typical hosts, `typical::keys` checks the missing modules later, and only if no other code reads the key.
            missing_modules = &[];
        }
        let other_keys =
            self.changed_keys.iter().copied().filter(|key| !effective_keys.contains(*key));
        compared.set_idle_keys(other_keys, missing_modules, &comparison.missing);
        HostDiff { outcome: HostOutcome::Compared(compared), changes }
    }

    fn resources(&self) -> OldAndNew<&'p [Resource]> {
        self.catalogs.map(|host| host.catalog.resources.as_slice())
    }

    fn site(&self, side: DiffSide) -> &'p Site {
        self.comparison.fleets[side].site_of(self.hosts[side])
    }

    fn locate(&self, side: DiffSide, span: Span) -> SideLocation {
        if span.is_none() {
            return SideLocation { side, location: None };
        }
        SideLocation { side, location: Location::at(span.start, &self.catalogs[side].sources) }
    }

    fn push(&mut self, resource: &Resource, edit: Edit, cause: Option<&str>, at: SideLocation) {
        self.note_export(resource);
        self.changes.push(catalog_change(edit, cause, at));
    }

    /// Adds a change which says that a resource of the new side may change, but not how.
    fn push_possible(&mut self, resource: &Resource, doubt: Option<String>, cause: Option<&str>) {
        let edit = possible_edit(&resource.reference(), doubt);
        self.push(resource, edit, cause, self.locate(DiffSide::New, resource.span));
    }

    /// Adds a doubt about the whole host, and returns its change.
    fn push_doubt(&mut self, doubt: String, cause: Option<&str>, at: SideLocation) -> &mut Change {
        self.changes.push_mut(host_may_change(doubt, cause, at))
    }

    fn note_export(&mut self, resource: &Resource) {
        if resource.is_exported {
            self.changed_exports.push(resource.clone());
        }
    }
}

/// Lists the changed keys that either catalog has looked up.
fn keys_read_by<'k>(
    catalogs: OldAndNew<&HostCatalog>,
    changed_keys: &HashSet<&'k str>,
) -> HashSet<&'k str> {
    if changed_keys.is_empty() {
        return HashSet::new();
    }
    let read_keys = catalogs.into_iter().flat_map(HostCatalog::root_keys);
    read_keys.filter_map(|key| changed_keys.get(key).copied()).collect()
}

/// Whether a change shows a reviewer what happens to the host.
fn shows_effect(change: &Change) -> bool {
    let is_only_of_class = change.effect != Effect::Direct && change.edit.class().is_some();
    !is_only_of_class && !change.edit.is_vague()
}

/// Lists the assumptions that the catalogs of a typical host rest on.
fn assumptions_of(catalogs: OldAndNew<&HostCatalog>) -> BTreeSet<Assumption> {
    let mut assumptions = &catalogs.old.assumptions | &catalogs.new.assumptions;
    if catalogs.into_iter().all(reach::is_empty) || catalogs.into_iter().any(hides_role) {
        assumptions.insert(Assumption::Classes);
    }
    assumptions
}

/// Whether code that Strata could not follow may declare any class, as `include $role` does with an opaque `$role`.
fn hides_role(host: &HostCatalog) -> bool {
    let mut spots = host.catalog.blind_spots.iter();
    spots.any(|spot| spot.range == Range::Code && spot.definition.is_none())
}

/// Names the classes and defined types whose parameters an opaque value chooses, so that real hosts may differ.
fn unsettled_definitions(catalogs: OldAndNew<&HostCatalog>) -> BTreeSet<&'static str> {
    let spots = catalogs.into_iter().flat_map(|host| &host.catalog.blind_spots);
    spots.filter_map(|spot| spot.definition.and_then(Key::as_str)).collect()
}

/// Reports a host that starts or stops failing. Any changed key may be the cause.
fn fails_on_one_side(
    comparison: &CatalogComparison<'_>,
    hosts: OldAndNew<HostId>,
    errors: &OldAndNew<Option<Diagnostics>>,
    changed_keys: &HashSet<&str>,
) -> HostDiff {
    let states = OldAndNew::from_fn(|side| match &errors[side] {
        Some(errors) => State::failed(errors, comparison.fleets[side].tree(hosts[side]).sources()),
        None => State::Missing,
    });
    let kind = if errors.new.is_some() { Kind::Fails } else { Kind::Recovers };
    comparison.reads().is_partial = true;
    comparison.reads().has_failure |= kind == Kind::Fails;
    let edit = Edit::whole(WHOLE_HOST, kind, states.old, states.new);
    let compared =
        ComparedHost { has_effective_key: !changed_keys.is_empty(), ..ComparedHost::default() };
    HostDiff {
        outcome: HostOutcome::Compared(compared),
        changes: vec![catalog_change(edit, None, SideLocation::NONE)],
    }
}
