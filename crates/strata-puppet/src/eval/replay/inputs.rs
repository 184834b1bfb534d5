//! What a body reads from outside: how a recording notes it, and how a replay checks it.

use std::sync::Arc;

use arcstr::ArcStr;
use strata_diagnostics::Span;
use strata_ruby::Isolation;
use strata_value::{Entry, Key, Kind, Value};

use super::Stretch;
use crate::ast::{Place, Variable};
use crate::eval::Evaluator;
use crate::eval::attribute_list::AttributeList;
use crate::eval::conditions::ALWAYS;
use crate::eval::resources::{Attribute, ResourceId};
use crate::eval::scopes::{Defaults, TOP};
use crate::eval::variables::{path_into_facts, pruned};
use crate::opaque;

/// The inputs of every stretch: the instance, and its surroundings.
pub(super) struct Start {
    ty: Key,
    title: Value,
    source: Key,
    span: Span,
    attributes: AttributeList,
    defaults: Defaults,
    caller_module: Option<Key>,
    is_in_node: bool,
}

pub(super) enum Input {
    /// A function starts its search in the top scope, and all other code in that of the node.
    Variable {
        variable: Variable,
        is_from_top: bool,
        value: Option<Value>,
    },
    /// An opaque variable of the host, such as a missing `$clientversion`. Its identity differs between hosts.
    /// That does not count, because the effects of a recording have no opaque value.
    OpaqueFact {
        variable: Variable,
        is_from_top: bool,
        value: Value,
    },
    Absent(ArcStr),
    /// A search has found a certain resource. `is_older` says that it was there before the body began.
    Present {
        wanted: ArcStr,
        reference: ArcStr,
        is_settled: bool,
        is_older: bool,
    },
    /// No unseen resource can have this reference.
    NotUnseen(ArcStr),
    Attribute {
        reference: ArcStr,
        name: Key,
        value: Value,
    },
    /// Earlier Ruby has changed nothing that a template or a function uses.
    Isolated(Arc<Isolation>),
    /// The facts that templates see under another name.
    RenamedFacts(Vec<(Key, Key)>),
}

impl Start {
    pub(super) fn values(&self) -> impl Iterator<Item = &Value> {
        let attributes = self.attributes.iter().chain(self.defaults.iter().map(|it| &it.1));
        attributes.map(|it| &it.value).chain([&self.title])
    }
}

impl Stretch {
    /// Lists the known values that come from outside.
    pub(super) fn values_read(&self) -> impl Iterator<Item = &Value> {
        self.start.values().chain(self.inputs.iter().filter_map(|input| match input {
            Input::Variable { value, .. } => value.as_ref(),
            Input::Attribute { value, .. } => Some(value),
            _ => None,
        }))
    }
}

impl Input {
    /// Whether an earlier input of the same stretch makes this one needless.
    pub(super) fn repeats(&self, earlier: &Self) -> bool {
        match (self, earlier) {
            (Self::Isolated(own), Self::Isolated(other)) => Arc::ptr_eq(own, other),
            (Self::RenamedFacts(_), Self::RenamedFacts(_)) => true,
            _ => self.variable().is_some() && self.variable() == earlier.variable(),
        }
    }

    /// Whether two facts have one identity. Code can see that, and another host's facts may differ in it.
    pub(super) fn shares_identity_with(&self, other: &Self) -> bool {
        match (self, other) {
            (
                Self::OpaqueFact { variable, value, .. },
                Self::OpaqueFact { variable: other, value: other_value, .. },
            ) => variable.id != other.id && value == other_value,
            _ => false,
        }
    }

    const fn variable(&self) -> Option<(Key, Place, bool)> {
        match self {
            Self::Variable { variable, is_from_top, .. }
            | Self::OpaqueFact { variable, is_from_top, .. } => {
                Some((variable.id, variable.place, *is_from_top))
            }
            _ => None,
        }
    }
}

/// While nothing is being recorded, these do nothing.
impl Evaluator<'_> {
    pub(crate) fn note_variable(&self, variable: &Variable, found: Option<&Value>) {
        let Some(recorder) = &self.replay.recorder else { return };
        let scope = self.scopes.current();
        let is_own = if self.scopes.current == recorder.scope {
            scope.find(variable.name).is_some()
        } else {
            scope.local.variables.iter().any(|it| it.name == variable.name)
        };
        if is_own && variable.place == Place::Nearest {
            return;
        }
        let variable = variable.clone();
        let is_from_top = self.scopes.current == TOP;
        recorder.note(match found {
            Some(value)
                if opaque::sole_reason(value).is_some() && self.is_fact(&variable, value) =>
            {
                Input::OpaqueFact { variable, is_from_top, value: value.clone() }
            }
            _ => {
                let value =
                    found.map(|it| pruned(it, path_into_facts(variable.name, &variable.path)));
                Input::Variable { variable, is_from_top, value }
            }
        });
    }

    pub(crate) fn note_search(&self, wanted: &str, found: Option<ResourceId>) {
        let Some(recorder) = &self.replay.recorder else { return };
        let Some(id) = found else { return recorder.note(Input::Absent(wanted.into())) };
        let resource = &self.resources[id];
        if resource.condition != ALWAYS {
            recorder.spoil();
        } else if id < recorder.first_resource {
            recorder.note(Input::Present {
                wanted: wanted.into(),
                reference: resource.reference.clone(),
                is_settled: resource.is_settled_class(),
                is_older: id < recorder.first_resource_of_body,
            });
        }
    }

    pub(crate) fn note_search_for_unseen(&self, reference: &str) {
        let Some(recorder) = &self.replay.recorder else { return };
        match self.resources.cause_of_unseen(reference) {
            Some(_) => recorder.spoil(),
            None => recorder.note(Input::NotUnseen(reference.into())),
        }
    }

    pub(crate) fn note_attribute(&self, id: ResourceId, name: Key, value: &Value) {
        let Some(recorder) = &self.replay.recorder else { return };
        if id < recorder.first_resource {
            let reference = self.resources[id].reference.clone();
            recorder.note(Input::Attribute { reference, name, value: value.clone() });
        }
    }

    /// Notes Ruby that is about to run.
    pub(crate) fn note_ruby(&mut self, isolation: Option<&Arc<Isolation>>) {
        let Some(recorder) = &self.replay.recorder else { return };
        match isolation {
            Some(isolation) => recorder.note(Input::Isolated(Arc::clone(isolation))),
            None => self.stop_recording(),
        }
    }

    pub(crate) fn note_renamed_facts(&mut self) {
        if self.replay.is_recording() {
            let input = Input::RenamedFacts(self.renamed_facts().to_vec());
            if let Some(recorder) = &self.replay.recorder {
                recorder.note(input);
            }
        }
    }
}

/// The current scope is that of the instance.
impl Evaluator<'_> {
    pub(super) fn start(&mut self) -> Start {
        let caller_module = self.scopes.caller_module();
        let scope = self.scopes.current();
        let instance = &mut self.resources[scope.resource];
        Start {
            ty: instance.ty.name,
            title: instance.title.clone(),
            source: instance.source,
            span: instance.span,
            attributes: instance.attributes.share(),
            defaults: self.scopes.defaults(self.scopes.current).cloned().collect(),
            caller_module,
            is_in_node: scope.global != TOP,
        }
    }

    pub(super) fn is_at(&self, start: &Start) -> bool {
        let scope = self.scopes.current();
        let instance = &self.resources[scope.resource];
        let mut recorded = start.defaults.iter();
        for (ty, default) in self.scopes.defaults(self.scopes.current) {
            if !recorded.next().is_some_and(|it| it.0 == *ty && same_attribute(&it.1, default)) {
                return false;
            }
        }
        recorded.next().is_none()
            && start.ty == instance.ty.name
            && start.source == instance.source
            && start.span == instance.span
            && start.caller_module == self.scopes.caller_module()
            && start.is_in_node == (scope.global != TOP)
            && same_value(&start.title, &instance.title)
            && same_items(&start.attributes, &instance.attributes, same_attribute)
    }

    pub(super) fn holds(&mut self, input: &Input) -> bool {
        match input {
            Input::Variable { variable, is_from_top, value } => {
                let found = self.outer_variable(variable, *is_from_top);
                same_along(
                    value.as_ref(),
                    found.as_ref(),
                    path_into_facts(variable.name, &variable.path),
                )
            }
            Input::OpaqueFact { variable, is_from_top, value } => {
                let Some(found) = self.outer_variable(variable, *is_from_top) else { return false };
                opaque::sole_reason(&found) == opaque::sole_reason(value)
                    && opaque::is_any(&found) == opaque::is_any(value)
            }
            Input::Absent(wanted) => self.find_resource(wanted).is_none(),
            Input::Present { wanted, reference, is_settled, .. } => {
                let Some(id) = self.find_resource(wanted) else { return false };
                let found = &self.resources[id];
                found.condition == ALWAYS
                    && found.reference == *reference
                    && found.is_settled_class() == *is_settled
            }
            Input::NotUnseen(reference) => self.resources.cause_of_unseen(reference).is_none(),
            Input::Attribute { reference, name, value } => {
                let Some(id) = self.find_resource(reference) else { return false };
                same_value(&self.attribute_of(id, *name), value)
            }
            Input::Isolated(isolation) => self.bridge.isolates(isolation),
            Input::RenamedFacts(names) => self.renamed_facts() == names,
        }
    }

    /// Predicts an input of a later stretch, without a new question to the host.
    pub(super) fn is_likely_to_hold(&mut self, input: &Input) -> bool {
        let is_decided = match input {
            Input::Variable { variable, is_from_top, .. }
            | Input::OpaqueFact { variable, is_from_top, .. } => {
                let is_asked = self.known.facts.contains_key(&variable.id);
                match variable.place {
                    Place::Class(class) => self.scopes.of_classes.contains_key(&class),
                    Place::Nearest if !is_from_top => {
                        is_asked || self.scopes.nearest(variable.name).is_some()
                    }
                    Place::Nearest | Place::Top => {
                        is_asked || self.scopes.all[TOP].own(variable.name).is_some()
                    }
                }
            }
            Input::Present { is_older, .. } => *is_older,
            Input::Attribute { reference, .. } => self.find_resource(reference).is_some(),
            Input::Absent(_)
            | Input::NotUnseen(_)
            | Input::Isolated(_)
            | Input::RenamedFacts(_) => true,
        };
        !is_decided || self.holds(input)
    }

    fn outer_variable(&mut self, variable: &Variable, is_from_top: bool) -> Option<Value> {
        let scope = if is_from_top { TOP } else { self.scopes.current().global };
        self.in_scope(scope, |this| this.find_variable(variable))
    }

    fn is_fact(&self, variable: &Variable, value: &Value) -> bool {
        self.known.facts.get(&variable.id).is_some_and(|fact| fact.as_ref() == Some(value))
    }
}

fn same_along(first: Option<&Value>, second: Option<&Value>, path: &[Key]) -> bool {
    let (Some(first), Some(second)) = (first, second) else {
        return first.is_none() && second.is_none();
    };
    match (first.as_map(), second.as_map(), path) {
        (Some(first), Some(second), [key, rest @ ..]) => {
            same_along(first.get(*key), second.get(*key), rest)
        }
        _ => same_value(first, second),
    }
}

fn same_items<T>(first: &[T], second: &[T], same: impl Fn(&T, &T) -> bool) -> bool {
    std::ptr::eq(first, second)
        || first.len() == second.len()
            && first.iter().zip(second).all(|(one, other)| same(one, other))
}

fn same_attribute(first: &Attribute, second: &Attribute) -> bool {
    let Attribute { name, value, source, span, is_append } = first;
    (*name, *source, *span, *is_append)
        == (second.name, second.source, second.span, second.is_append)
        && same_value(value, &second.value)
}

/// Unlike `==`, this compares origins, the order of keys and the sign of zero.
fn same_value(first: &Value, second: &Value) -> bool {
    if first.origin() != second.origin() {
        return false;
    }
    match (first.kind(), second.kind()) {
        (Kind::String(first), Kind::String(second)) => first == second,
        (Kind::Float(first), Kind::Float(second)) => first.to_bits() == second.to_bits(),
        (Kind::List(first), Kind::List(second)) => same_items(first, second, same_value),
        (Kind::Map(first), Kind::Map(second)) => {
            same_items(first.entries(), second.entries(), same_entry)
        }
        _ => first == second,
    }
}

fn same_entry(first: &Entry, second: &Entry) -> bool {
    first.key == second.key
        && first.key_origin == second.key_origin
        && same_value(&first.value, &second.value)
}
