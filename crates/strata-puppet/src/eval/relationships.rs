//! Arrows, and the check that each reference in `require` and its kin leads to a resource.

use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Span;
use strata_value::{Key, Origin, Value};

use super::Evaluator;
use super::collectors::{COLLECTOR, reference_text};
use super::conditions::ConditionId;
use super::resource_types::{RELATIONSHIPS, TypeKind};
use super::resources::{Attribute, NAMES, ResourceId};
use super::stop::{Outcome, Stop};
use crate::ast::{Arrow, Expr};
use crate::opaque;
use crate::value::text::shown;
use crate::value::{self, View, flat, flattened, is_undef, reference, type_phrase, view};

/// One arrow between two references or collectors.
#[derive(Clone)]
pub(super) struct Relationship {
    pub first: Value,
    pub second: Value,
    notifies: bool,
    pub condition: ConditionId,
    /// The whole chain.
    span: Span,
    /// The operand after the arrow.
    place: Origin,
}

/// The resource if it is known, its reference, and the condition under which an arrow reaches it.
type End = (Option<ResourceId>, Value, ConditionId);

/// The references that arrows add to `before` and `notify`. Each attribute gets its own at once, since a list is copied when it grows.
#[derive(Default)]
struct Additions {
    all: Vec<Addition>,
    positions: HashMap<(ResourceId, Key), usize>,
}

struct Addition {
    id: ResourceId,
    name: Key,
    references: Vec<Value>,
    /// The last of the arrows.
    span: Span,
}

impl Additions {
    fn add(&mut self, id: ResourceId, name: Key, references: &[Value], span: Span) {
        let position = *self.positions.entry((id, name)).or_insert(self.all.len());
        if position == self.all.len() {
            self.all.push(Addition { id, name, references: Vec::new(), span });
        }
        let addition = &mut self.all[position];
        addition.references.extend(references.iter().map(|it| placed(it.clone(), span)));
        addition.span = span;
    }
}

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn arrows(
        &mut self,
        arrows: &[Arrow],
        operands: &[Expr],
        span: Span,
    ) -> Outcome<Value> {
        let mut left = self.operand(&operands[0])?;
        for (arrow, operand) in arrows.iter().zip(&operands[1..]) {
            let right = self.operand(operand)?;
            self.spend(left.len().saturating_mul(right.len()).saturating_mul(20), span)?;
            let (firsts, seconds) =
                if arrow.points_left { (&right, &left) } else { (&left, &right) };
            for first in firsts {
                self.waiting.relationships.extend(seconds.iter().map(|second| Relationship {
                    first: first.clone(),
                    second: second.clone(),
                    notifies: arrow.notifies,
                    condition: self.conditions.current,
                    span,
                    place: Origin::at(operand.span.start),
                }));
            }
            if let [only] = &right[..]
                && let Some(at) = collection_of(only)
            {
                self.waiting.collections[at].left_of_it.clone_from(&left);
            }
            // A chain goes on past an empty array.
            if !right.is_empty() {
                left = right;
            }
        }
        Ok(Value::list(left))
    }

    fn operand(&mut self, expr: &Expr) -> Outcome<Vec<Value>> {
        let mut operands = Vec::new();
        for value in flat(&self.eval(expr)?).iter() {
            let operand = match view(value) {
                View::Reference(_) | View::Opaque => Some(value.clone()),
                View::Other(COLLECTOR, _) => {
                    self.stop_recording();
                    Some(value.clone())
                }
                View::String(text) => reference::parts(text).map(|(ty, title)| {
                    reference::new(
                        reference::text(ty, title.trim_matches(['\'', '"'])),
                        value.marks(),
                    )
                }),
                _ => None,
            };
            let refusal = || {
                Stop::error(
                    expr.span,
                    format!("an arrow needs a resource, not {}", type_phrase(value)),
                )
            };
            operands.push(operand.ok_or_else(refusal)?);
        }
        if operands.len() > 1 {
            let mut seen = HashSet::new();
            operands.retain(|operand| seen.insert(operand.clone()));
        }
        Ok(operands)
    }

    pub(super) fn apply_relationships(&mut self) -> Outcome<()> {
        let relationships = std::mem::take(&mut self.waiting.relationships);
        for run in relationships.chunk_by(|one, next| one.condition == next.condition) {
            self.under(run[0].condition, |this| {
                let mut additions = Additions::default();
                for relationship in run {
                    this.follow_arrow(relationship, &mut additions)?;
                }
                for Addition { id, name, references, span } in additions.all {
                    this.append_references(id, name, references, span)?;
                }
                Ok(())
            })?;
            for relationship in run {
                self.add_to_gaps(relationship);
            }
        }
        Ok(())
    }

    /// An arrow also holds for what a collector gets from other hosts, so it is part of that gap.
    fn add_to_gaps(&mut self, relationship: &Relationship) {
        let Relationship { first, second, notifies, .. } = relationship;
        for (own, other, is_first) in [(first, second, true), (second, first, false)] {
            let Some(gap) = collection_of(own).and_then(|at| self.waiting.collections[at].gap)
            else {
                continue;
            };
            // The position of another collector changes too easily.
            let other = if collection_of(other).is_some() { &Value::NULL } else { other };
            let cause = &mut self.log.gaps[gap].0.cause;
            *cause = opaque::derived(
                "arrow",
                &[cause, other, &Value::bool(*notifies), &Value::bool(is_first)],
            );
        }
    }

    fn follow_arrow(
        &mut self,
        relationship: &Relationship,
        additions: &mut Additions,
    ) -> Outcome<()> {
        let Relationship { first, second, notifies, span, .. } = relationship;
        let firsts = self.ends(first, true, *span)?;
        let seconds = self.ends(second, false, *span)?;
        self.spend(firsts.len().saturating_mul(seconds.len()).saturating_mul(2), *span)?;
        let name = if *notifies { NAMES.notify } else { NAMES.before };
        if firsts.is_empty() && collection_of(first).is_none() {
            // No listed resource can hold this arrow, but a comparison must still notice it.
            let targets = Value::list(seconds.iter().map(|it| it.1.clone()).collect::<Vec<_>>());
            let inputs = [first, &targets, &name.to_value()];
            self.log.checks.push(opaque::value("an arrow starts at an unseen resource", &inputs));
        }
        for (id, first_condition) in firsts.iter().filter_map(|it| Some((it.0?, it.2))) {
            let given = self.resources[id].condition;
            let mut added = Vec::with_capacity(seconds.len());
            for (_, target, condition) in &seconds {
                let doubtful = [first_condition, *condition]
                    .into_iter()
                    .find(|it| !self.conditions.holds_given(*it, given));
                added.push(match doubtful.filter(|it| !self.conditions.holds(*it)) {
                    Some(doubtful) => {
                        opaque::derived("arrow", &[self.conditions.cause(doubtful), target])
                    }
                    None => target.clone().at(relationship.place),
                });
            }
            if !added.is_empty() {
                let sharers = self.sharers(id, name);
                self.spend(sharers.len().saturating_sub(1).saturating_mul(2 * added.len()), *span)?;
                for sharer in sharers {
                    additions.add(sharer, name, &added, *span);
                }
            }
        }
        Ok(())
    }

    /// In `file { ['/a', '/b']: before => [$x] }` Puppet gives both one array, so an arrow from either adds to both.
    pub(super) fn note_siblings(&mut self, references: &[Value]) {
        let ids = references.iter().filter_map(|it| self.find_resource(reference::text_of(it)?));
        let ids: Arc<[ResourceId]> = ids.collect();
        for name in [NAMES.before, NAMES.notify] {
            for id in ids.iter() {
                if let Some(attribute) = self.resources[*id].attribute(name)
                    && matches!(view(&attribute.value), View::Array(_))
                {
                    self.waiting.siblings.insert((*id, name), (attribute.span, Arc::clone(&ids)));
                }
            }
        }
    }

    /// Lists a resource, and the others that have the same array for an attribute.
    fn sharers(&self, id: ResourceId, name: Key) -> Vec<ResourceId> {
        let siblings = &self.waiting.siblings;
        let Some((span, ids)) = siblings.get(&(id, name)) else { return vec![id] };
        let shares =
            |other: &ResourceId| siblings.get(&(*other, name)).is_some_and(|it| it.0 == *span);
        ids.iter().copied().filter(shares).collect()
    }

    /// Adds references to an attribute such as `require`.
    pub(crate) fn append_references(
        &mut self,
        id: ResourceId,
        name: Key,
        added: Vec<Value>,
        span: Span,
    ) -> Outcome<()> {
        let resource = &self.resources[id];
        let earlier = resource.attribute(name).map_or(span, |it| it.span);
        let mut all: Vec<_> =
            flattened(resource.value(name)).into_iter().map(|it| placed(it, earlier)).collect();
        all.extend(added.into_iter().map(|it| placed(it, span)));
        let source = resource.source;
        self.spend(all.len() / 4, span)?;
        self.set_attribute(
            id,
            Attribute { name, value: Value::list(all), source, span, is_append: false },
        )
    }

    /// Lists what one side of an arrow stands for.
    fn ends(&mut self, operand: &Value, is_first: bool, span: Span) -> Outcome<Vec<End>> {
        let Some(at) = collection_of(operand) else {
            let found = self.resolve_reference(operand, span)?;
            if found.is_none() {
                self.note_undeclared(operand, span);
            }
            if found.is_none() && is_first {
                return Ok(self.possible_starts(operand, span));
            }
            return Ok(vec![(found, operand.clone(), self.conditions.current)]);
        };
        let collection = &self.waiting.collections[at];
        let mut ends = Vec::new();
        for &(id, matches) in &collection.members {
            let resource = &self.resources[id];
            if self.conditions.is_possible(resource.condition) {
                let is_certain = self.conditions.holds(matches);
                let condition = if is_certain && !is_first { resource.condition } else { matches };
                ends.push((Some(id), resource.as_value(), condition));
            }
        }
        if ends.is_empty() && is_first {
            for operand in collection.left_of_it.clone() {
                ends.extend(self.nested(span, |this| this.ends(&operand, true, span))?);
            }
        }
        Ok(ends)
    }

    /// Like [`Self::ends`], for the start of an arrow whose resource is opaque.
    fn possible_starts(&mut self, operand: &Value, span: Span) -> Vec<End> {
        if opaque::is_any(operand) {
            self.add_gap(operand.clone(), span);
        }
        let mut starts = Vec::new();
        for (id, cause) in self.candidates(operand) {
            starts.push((Some(id), operand.clone(), self.conditions.split(&cause)[0]));
        }
        starts
    }

    /// Finds the resource that a value names. It is `None` if that is opaque, and an error if there is none.
    pub(super) fn resolve_reference(
        &self,
        target: &Value,
        span: Span,
    ) -> Outcome<Option<ResourceId>> {
        let found = match reference::text_of(target) {
            Some(text) => self.find_resource(text),
            None => reference_text(target).and_then(|text| self.find_resource(&text)),
        };
        if found.is_some() || opaque::is(target) {
            return Ok(found);
        }
        let Some(text) = reference_text(target) else {
            return Err(Stop::error(
                span,
                format!("expected a reference, found {}", type_phrase(target)),
            ));
        };
        if self.may_exist(&text).is_some() || self.may_be_alias(&text) {
            return Ok(None);
        }
        Err(Stop::error(span, format!("cannot find the resource `{}`", shown(target))))
    }

    /// A type in Ruby may find a resource by any attribute, or by a part of its title.
    pub(super) fn may_be_alias(&self, text: &str) -> bool {
        let Some((ty, title)) = reference::parts(text) else { return false };
        let ids = self.resources.by_type.get(&Key::new(ty)).into_iter().flatten();
        let mut in_ruby =
            ids.map(|id| &self.resources[*id]).filter(|it| matches!(it.ty.kind, TypeKind::Ruby(_)));
        let has_title =
            |attribute: &Attribute| value::text_of(&attribute.value).is_some_and(|it| it == title);
        text == "Class[Settings]"
            || self.collects_exported(ty)
            || in_ruby.any(|it| {
                matches!(it.ty.kind, TypeKind::Ruby(None)) || it.attributes.iter().any(has_title)
            })
    }

    pub(super) fn check_relationships(&mut self, id: ResourceId) -> Outcome<()> {
        let is_relationship = |it: &&Attribute| RELATIONSHIPS.contains(&it.name);
        let mut undeclared = Vec::new();
        for attribute in self.resources[id].attributes.iter().filter(is_relationship) {
            for target in flat(&attribute.value).iter().filter(|it| !is_undef(it)) {
                if self.resolve_reference(target, attribute.span)?.is_none() {
                    undeclared.push((target.clone(), attribute.span));
                }
            }
        }
        for (target, span) in undeclared {
            self.note_undeclared(&target, span);
        }
        Ok(())
    }
}

/// Each reference keeps its own line, which the error about a cycle shows.
fn placed(reference: Value, span: Span) -> Value {
    if reference.origin() == Origin::NONE {
        reference.at(Origin::at(span.start))
    } else {
        reference
    }
}

fn collection_of(value: &Value) -> Option<usize> {
    if let View::Other(COLLECTOR, position) = view(value) { position.parse().ok() } else { None }
}
