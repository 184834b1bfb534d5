//! Finds the differences between two evaluated sides of a stack.
//!
//! An *item* is anything with an address, such as a variable or an instance of a resource. A *concern* is a statement
//! that differs, by the review of the code. A *doubt* is a change that may happen, with the reason why it is not certain.
//!
//! 1. Move the old items to their new addresses, and compare the items. This gives the differences that have values.
//! 2. Add each statement that starts to fail, that may read a changed file, or whose code differs with an unknown
//!    effect. The other concerns usually repeat a difference, so they wait in [`StackDifferences::fallback`].
//! 3. `illustrate` gives the doubts values, where it can.
//!
//! If the code reads the workspace and the user has not chosen one, steps 1 and 2 run again for an unknown workspace.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::convert::Infallible;

use strata_diagnostics::{Diagnostics, SourceMap, Span};
use strata_files::{DiffSide, OldAndNew};
use strata_repository::DiffRequest;
use strata_site::diff::{Change, DoubtSource};
use strata_site::{Location, State};
use strata_terraform::{
    Cause, Concern, ConcernKind, DoubtedValue, Item, ItemKind, Mention, doubts, exact_numbers,
};
use strata_value::{Map, Seq, Value};

use super::addresses::{ItemsByAddress, ShownPaths, by_address, path_in, without_keys};
use super::plan::Plan;
use super::side::EvaluatedSide;
use super::{any_workspace, block_settings, fates, illustrate, known_keys};

/// The differences between two sides of a stack. They may still contain secrets.
#[derive(Default)]
pub(crate) struct StackDifferences {
    pub changes: Vec<Change>,
    /// The doubts that are worth showing only if nothing else differs.
    pub fallback: Vec<Change>,
    /// The addresses of the items that fail on both sides, with their new errors.
    pub failing: BTreeMap<String, Diagnostics>,
    /// The doubts about statements whose code differs. `illustrate` moves them to `changes`.
    pub code_doubts: Vec<CodeDoubt>,
    /// The doubts about statements that may read a changed file. `illustrate` moves them to `changes`.
    pub file_doubts: Vec<Change>,
}

/// A doubt about a statement whose code differs.
pub(crate) struct CodeDoubt {
    pub change: Change,
    /// The expressions that only one side has.
    pub expressions: OldAndNew<Vec<Span>>,
}

/// The options for comparing two sides of a stack.
pub(crate) struct StackComparer<'c> {
    /// The paths in the code through which a function may read a changed file. `None` unless the sides are revisions.
    pub changed_reads: Option<&'c BTreeSet<&'c Mention>>,
    /// Says which addresses the user asks for, and which paths into their values.
    pub request: &'c DiffRequest<'c>,
    pub sources: &'c SourceMap,
    /// Whether the sides are among the stacks of a repository, which ignore the environment.
    pub has_site: bool,
}

impl StackComparer<'_> {
    pub(crate) fn compare(&self, sides: &OldAndNew<EvaluatedSide>) -> StackDifferences {
        let mut found = self.compare_plans(&sides.old.plan, &sides.new.plan);
        if self.compares_revisions() {
            known_keys::add_instances(&mut found.changes, sides, self.sources);
        }
        illustrate::add_values(&mut found, sides, self);
        if sides.old.in_any_workspace.is_some() || sides.new.in_any_workspace.is_some() {
            self.add_other_workspaces(&mut found, sides);
        }
        block_settings::doubt_without_instances(&mut found.changes, sides);
        block_settings::mark_in_whole_blocks(&mut found.changes, sides);
        fates::doubt_errors_of_unknown_instances(&mut found.changes);
        let refusals = fates::refusals(&found.changes, &sides.new, self.sources);
        found.changes.extend(refusals);
        let paths = self.request.paths;
        if !paths.is_empty() {
            // A difference outside the requested paths explains a concern just as well, so collect `shown` before dropping those.
            let shown = ShownPaths::of(&found.changes);
            found.fallback.retain(|doubt| paths.may_include(&doubt.edit) && !shown.covers(doubt));
            found.changes.retain(|change| paths.may_include(&change.edit));
        }
        found
    }

    const fn compares_revisions(&self) -> bool {
        self.changed_reads.is_some()
    }

    /// Compares the sides again with an unknown workspace, and merges the result into `found`.
    fn add_other_workspaces(&self, found: &mut StackDifferences, sides: &OldAndNew<EvaluatedSide>) {
        let plans = sides.as_ref().map(EvaluatedSide::plan_for_any_workspace);
        let mut in_any = self.compare_plans(plans.old, plans.new);
        for doubt in in_any.code_doubts {
            in_any.changes.push(doubt.change);
        }
        in_any.changes.extend(in_any.file_doubts);

        let reason = if self.has_site {
            "it depends on the workspace; give the stack one in `strata.toml`"
        } else {
            "it depends on the workspace; set `TF_WORKSPACE`"
        };
        if self.has_site {
            any_workspace::doubt_unconfirmed(&mut found.changes, &in_any.changes, reason);
        }
        any_workspace::add_as_doubts(&mut found.changes, in_any.changes, reason);
        any_workspace::add_as_doubts(&mut found.fallback, in_any.fallback, reason);
    }

    /// Takes steps 1 and 2.
    fn compare_plans(&self, old: &Plan, new: &Plan) -> StackDifferences {
        let mut found = self.compare_items(old, new);
        // `--key 'aws_instance.web?0?'` also asks for the statements of that block.
        let mut wanted_blocks = BTreeSet::new();
        for item in &new.items {
            if self.request.wants(&item.address) {
                wanted_blocks.insert(without_keys(&item.address));
            }
        }
        let mut concerns = old.review.concerns(&new.review);
        if let Some(reads) = self.changed_reads {
            concerns.extend(new.review.readers_of(|mention| reads.contains(mention)));
        }
        for concern in concerns {
            self.add_concern(&mut found, concern, &wanted_blocks);
        }
        found
    }

    fn add_concern(
        &self,
        found: &mut StackDifferences,
        concern: Concern,
        wanted_blocks: &BTreeSet<String>,
    ) {
        let Concern { address, path, span, kind, code, .. } = concern;
        let is_wanted_by_name = self.request.wants(&address);
        if !is_wanted_by_name && !wanted_blocks.contains(&address) {
            return;
        }
        let expressions = OldAndNew::from(code);
        let has_expressions = !expressions.old.is_empty() || !expressions.new.is_empty();
        let doubt = |reason| {
            Change::doubtful(&address, &path, reason, Location::at(span.start, self.sources))
        };
        match kind {
            ConcernKind::Fails(errors) => {
                // One error fails every statement that needs it, so show it once.
                let failed = State::failed(&errors, self.sources);
                if found.changes.iter().all(|change| change.edit.new != failed) {
                    found.changes.extend(self.changes_between(&address, &State::Missing, &failed));
                }
            }
            ConcernKind::Code => {
                let change = doubt("its code differs, and a value is unknown");
                found.code_doubts.push(CodeDoubt { change, expressions });
            }
            ConcernKind::File => found.file_doubts.push(doubt("a file that it may read differs")),
            _ if has_expressions && found.failing.contains_key(&address) => {
                let change = doubt("its code differs, and its block fails on both sides");
                found.code_doubts.push(CodeDoubt { change, expressions });
            }
            ConcernKind::Other if is_wanted_by_name => {
                found.fallback.push(doubt("its code, its inputs or its type differ"));
            }
            ConcernKind::Other => {}
        }
    }

    /// Takes step 1.
    fn compare_items(&self, old_plan: &Plan, new_plan: &Plan) -> StackDifferences {
        let new_items = &new_plan.items;
        let (old_items, former_addresses) = new_plan.moves.applied_to(&old_plan.items, new_items);
        let old = by_address(&old_items);
        let new = by_address(new_items);
        let moved_blocks: BTreeSet<_> =
            former_addresses.keys().map(|key| without_keys(key)).collect();
        let mut doubts_by_address: BTreeMap<String, Vec<DoubtedValue>> = BTreeMap::new();
        for doubt in doubts(&old_items, new_items, false) {
            doubts_by_address.entry(doubt.address.clone()).or_default().push(doubt);
        }

        let mut found = StackDifferences::default();
        let removed = old_items.iter().filter(|item| !new.contains_key(&*item.address));
        for item in new_items.iter().chain(removed) {
            let address = item.address.as_str();
            if !self.request.wants(address) {
                continue;
            }
            let versions =
                OldAndNew { old: old.get(address).copied(), new: new.get(address).copied() };
            let is_on_one_side = versions.old.is_none() || versions.new.is_none();
            if let (Some(_), Some(errors)) = (errors_of(versions.old), errors_of(versions.new)) {
                found.failing.insert(address.to_owned(), errors.clone());
            } else if is_on_one_side
                && (is_in_failing_block(&old, item) || is_in_failing_block(&new, item))
            {
                // The item is neither new nor gone: one side could not list the instances.
                continue;
            } else if !moved_blocks.is_empty() && address.rsplit('.').next() == Some("moved") {
                // Skip the `moved` blocks, because the moves that they cause are shown and say more.
                continue;
            }
            if let Some(former) = former_addresses.get(address) {
                let location = Location::at(item.span.start, self.sources);
                found.changes.push(Change::of_move(former, address, location));
            }
            let doubts = doubts_by_address.remove(address).unwrap_or_default();
            if doubts.is_empty() && !is_on_one_side && old_plan.skipped.has(address) {
                // The old item is a copy of the new one.
                continue;
            }
            let mut changes = self.compare_item(item, versions, &doubts);
            if let (Some(old_item), Some(_)) = (versions.old, versions.new) {
                doubt_renamed_references(&mut changes, old_item, item, &moved_blocks);
            }
            if self.compares_revisions() && item.has_objects {
                let plans = OldAndNew { old: old_plan, new: new_plan };
                fates::add(&mut changes, address, &old_items, plans);
            }
            found.changes.extend(changes);
        }
        found
    }

    /// Compares the two `versions` of one item. `item` is the new version, or the old one if it is gone.
    fn compare_item(
        &self,
        item: &Item,
        versions: OldAndNew<Option<&Item>>,
        doubts: &[DoubtedValue],
    ) -> Vec<Change> {
        let mut states = versions
            .map(|version| version.map_or(State::Missing, |item| state_of(item, self.sources)));
        if let OldAndNew { old: Some(old), new: Some(new) } = versions {
            align_placeholders(&mut states, OldAndNew { old, new }, doubts);
        }
        let both = states.as_ref();
        if item.kind == ItemKind::Value
            && doubts.is_empty()
            && let Some(changes) =
                Change::between_paths(&item.address, self.request.paths, both, self.sources)
        {
            return changes;
        }
        let mut changes = Change::between_blocks(&item.address, both, self.sources);
        if item.kind == ItemKind::Text && !changes.is_empty() {
            return self.compare_as_written(item, versions, changes);
        }
        if item.kind == ItemKind::Value && changes.is_empty() {
            changes.extend(self.compare_sensitivity(&item.address, &states));
        }
        if let Some(value) = states.new.value() {
            for doubt in doubts {
                self.add_doubt(&mut changes, item, value, doubt);
            }
        }
        changes
    }

    /// Adds a doubt about a part of an item's new `value`, unless that part already has a change.
    fn add_doubt(
        &self,
        changes: &mut Vec<Change>,
        item: &Item,
        value: &Value,
        doubt: &DoubtedValue,
    ) {
        let (path, part) = match doubt.path.get(value) {
            Some(part) => (path_in(item, doubt.path.steps()), part),
            // The path leads into a secret, and would show its shape. So name the whole item instead.
            None => (item.address.clone(), value),
        };
        if changes.iter().any(|change| change.edit.path == path) {
            return;
        }
        let location = part.origin().address().and_then(|start| Location::at(start, self.sources));
        let mut change = Change::doubtful(&item.address, &path, &doubt.reason, location);
        if doubt.is_indirect {
            change.doubt_details.source = DoubtSource::OtherDoubt;
        }
        changes.push(change);
    }

    /// Compares the text of a block such as `lifecycle`, whose value is only a digest.
    ///
    /// If the text shows no difference, this returns `digest_changes` without the digests.
    fn compare_as_written(
        &self,
        item: &Item,
        versions: OldAndNew<Option<&Item>>,
        mut digest_changes: Vec<Change>,
    ) -> Vec<Change> {
        let mut written = versions.map(written_value);
        // An empty block on the other side makes each setting a change of its own.
        match (&written.old, &written.new) {
            (Some(old), None) => written.new = empty_like(old),
            (None, Some(new)) => written.old = empty_like(new),
            _ => {}
        }
        let states = written.map(|value| value.map_or(State::Missing, State::Value));
        let changes = match states.as_ref().map(|state| state.value()?.as_seq()) {
            OldAndNew { old: Some(old), new: Some(new) } if is_list_of_blocks(&item.address) => {
                self.compare_as_sets(&item.address, OldAndNew { old, new })
            }
            _ => self.changes_between(&item.address, &states.old, &states.new),
        };
        if !changes.is_empty() {
            return changes;
        }
        for change in &mut digest_changes {
            change.edit.old = State::Missing;
            change.edit.new = State::Missing;
        }
        digest_changes
    }

    /// Lists the blocks that come or go. Their order means nothing, so no block is the new version of another.
    fn compare_as_sets(&self, address: &str, blocks: OldAndNew<&Seq>) -> Vec<Change> {
        let only_on = |side: DiffSide| {
            let mut own = blocks[side].to_vec();
            own.retain(|block| !blocks[side.other()].contains(block));
            State::Value(Value::tuple(own))
        };
        let none = State::Value(Value::tuple(Vec::new()));
        let mut changes = self.changes_between(address, &none, &only_on(DiffSide::New));
        changes.extend(self.changes_between(address, &only_on(DiffSide::Old), &none));
        changes
    }

    /// Returns a change if a value starts or stops being sensitive. If it stops, it appears in plans and logs.
    fn compare_sensitivity(&self, address: &str, states: &OldAndNew<State>) -> Option<Change> {
        let values = OldAndNew { old: states.old.value()?, new: states.new.value()? };
        let is_sensitive = values
            .map(|value| State::Value(Value::bool(value.contains_marks()).at(value.origin())));
        let mut change =
            self.changes_between(address, &is_sensitive.old, &is_sensitive.new).pop()?;
        change.edit.path = format!("{address}.sensitive");
        Some(change)
    }

    fn changes_between(&self, address: &str, old: &State, new: &State) -> Vec<Change> {
        Change::between(address, OldAndNew { old, new }, OldAndNew::same(self.sources))
    }
}

/// Gives an old unknown value the placeholder of the new one, if it is in doubt and both may name the same source.
///
/// A placeholder names only a reference, and other code may take the rest of the way. For example, `b["pdf"]` in
/// `for_each` with `each.value.id` is the same as `b["pdf"].id` with `each.value`.
fn align_placeholders(
    states: &mut OldAndNew<State>,
    items: OldAndNew<&Item>,
    doubts: &[DoubtedValue],
) {
    let OldAndNew { old: State::Value(old), new: State::Value(new) } = states else { return };
    let mut paths = HashSet::new();
    for doubt in doubts {
        let causes = items.map(|item| item.causes(doubt.path.steps()));
        if are_all_among(causes.old, causes.new) && are_all_among(causes.new, causes.old) {
            paths.insert(doubt.path.steps());
        }
    }
    if paths.is_empty() {
        return;
    }
    let Ok(aligned) = old.replace_leaves::<Infallible>(&mut |path, leaf| {
        if paths.contains(path.steps()) && !leaf.contains_marks() {
            return Ok(path.get(new).filter(|new| !new.contains_marks()).cloned());
        }
        Ok(None)
    });
    *old = aligned;
}

/// Whether the address of each cause equals, extends or starts one of the `others`. An empty list of `others` fits all.
fn are_all_among(causes: &[Cause], others: &[Cause]) -> bool {
    let is_within = |inner: &Cause, outer: &Cause| {
        let rest = inner.address.strip_prefix(&outer.address);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    };
    let is_among_others =
        |cause| others.iter().any(|other| is_within(cause, other) || is_within(other, cause));
    others.is_empty() || causes.iter().all(is_among_others)
}

fn errors_of(item: Option<&Item>) -> Option<&Diagnostics> {
    item?.value.as_ref().err()
}

/// Returns the settings of a block such as `lifecycle`, with each reference as a string.
fn written_value(item: Option<&Item>) -> Option<Value> {
    item?.written.as_ref().map(exact_numbers)
}

fn is_list_of_blocks(address: &str) -> bool {
    matches!(address.rsplit('.').next(), Some("import" | "moved" | "removed"))
}

/// Returns an empty map for a map, and an empty list for a list.
fn empty_like(value: &Value) -> Option<Value> {
    if value.as_map().is_some() {
        Some(Value::object(Map::default()))
    } else if value.as_seq().is_some() {
        Some(Value::tuple(Vec::new()))
    } else {
        None
    }
}

/// Whether a side has an error for a block around an item, such as `module.net` for `module.net[0].aws_vpc.main`.
fn is_in_failing_block(side: &ItemsByAddress<'_>, item: &Item) -> bool {
    let mut blocks = item.address.match_indices(['[', '.']).map(|(end, _)| &item.address[..end]);
    blocks.any(|block| errors_of(side.get(block).copied()).is_some())
}

/// Replaces the values of a change with a doubt, if it refers to a resource that moves.
///
/// Such a reference has other code, but the same value. The move itself still keeps the diff from being clear.
fn doubt_renamed_references(
    changes: &mut [Change],
    old: &Item,
    new: &Item,
    moved_blocks: &BTreeSet<String>,
) {
    for steps in new.unknown_paths() {
        let reads_as_many_blocks =
            old.blocks_behind(steps).count() == new.blocks_behind(steps).count();
        let is_renamed = reads_as_many_blocks
            && new.blocks_behind(steps).any(|block| moved_blocks.contains(&without_keys(block)));
        if !is_renamed {
            continue;
        }
        let path = path_in(new, steps);
        for Change { edit, .. } in &mut *changes {
            if edit.path == path {
                edit.old = State::Missing;
                edit.new = State::Missing;
                edit.doubt = Some("it refers to a resource that moves".to_owned());
            }
        }
    }
}

/// Returns the value of an item with placeholders for its unknown parts, or else its error.
pub(crate) fn state_of(item: &Item, sources: &SourceMap) -> State {
    match item.with_placeholders() {
        Ok(value) => State::Value(exact_numbers(&value)),
        Err(errors) => State::failed(errors, sources),
    }
}
