//! Declares classes, and runs the bodies of classes and defined types.

use std::mem;
use std::sync::Arc;

use strata_diagnostics::Span;
use strata_value::{Key, Origin, Value};

use super::Evaluator;
use super::conditions::ALWAYS;
use super::declarations::Attributes;
use super::resource_types::{ResourceType, TypeKind};
use super::resources::{NAMES, Resource, ResourceId};
use super::scopes::Scope;
use super::stop::{Exit, Outcome, Stop};
use crate::ast::{Definition, DefinitionKind};
use crate::opaque;
use crate::value::text::{is_lower_case, shown};
use crate::value::{self, View, flat, reference, type_phrase, view};

impl Evaluator<'_> {
    /// Runs `include`. Returns each class that is not opaque.
    pub(crate) fn include(&mut self, names: &[Value], span: Span) -> Outcome<Vec<ResourceId>> {
        if self.replay.is_recording() && !self.are_settled(names, span) {
            return self.include_between_stretches(names, span);
        }
        let names = &*self.log.bounds.with_sums_split(names);
        let mut classes = Vec::new();
        if self.note_classes(names, span) {
            return Ok(classes);
        }
        let mut unseen = Vec::new();
        // All are declared before the first one runs.
        for argument in names {
            for name in flat(argument).iter() {
                let name = self.provenance.part_of(name.clone(), argument);
                if opaque::is(&name) {
                    unseen.extend(self.add_unseen_class(&name, name.clone(), false, span));
                    continue;
                }
                let class = match self.add_class(&name, None, span) {
                    Ok(class) => class,
                    Err(stop) => {
                        self.tolerate(stop)?;
                        continue;
                    }
                };
                // An explanation says where the first declaration has the name from.
                let title = &mut self.resources[class].title;
                if title.origin() == Origin::NONE {
                    *title = title.clone().at(name.origin());
                }
                classes.push(class);
            }
        }
        for class in &classes {
            self.run_body(*class).map_err(|stop| stop.via(span, "included here"))?;
        }
        self.include_perhaps(unseen, span)?;
        Ok(classes)
    }

    /// Whether an `include` of these classes changes nothing.
    fn are_settled(&self, names: &[Value], span: Span) -> bool {
        value::flattened(names).iter().all(|name| {
            let Ok(key) = class_name(name, span) else { return false };
            let class =
                self.find_resource(&reference::text("Class", key.as_str().unwrap_or_default()));
            class.is_some_and(|id| self.resources[id].is_settled_class())
        })
    }

    /// Runs `class { 'name': … }`.
    pub(super) fn declare_class(
        &mut self,
        title: &Value,
        attributes: Attributes,
        span: Span,
    ) -> Outcome<Value> {
        self.stop_recording();

        if opaque::is(title) {
            let has_arguments = !attributes.is_empty();
            let values = value::array(attributes.into_values());
            let result = opaque::derived("class", &[title, &values]);
            let names = self.add_unseen_class(title, result.clone(), has_arguments, span);
            self.include_perhaps(names, span)?;
            return Ok(result);
        }
        let class = self.add_class(title, Some(attributes), span)?;
        self.resources[class].title = self.resources[class].title.clone().at(title.origin());
        self.run_body(class).map_err(|stop| stop.via(span, "declared here"))?;
        Ok(self.resources[class].as_value())
    }

    /// Puts a class into the catalog, after its parent. Only with `attributes` must it be new.
    pub(super) fn add_class(
        &mut self,
        name: &Value,
        attributes: Option<Attributes>,
        span: Span,
    ) -> Outcome<ResourceId> {
        let key = class_name(name, span)?;
        let text = key.as_str().unwrap_or_default();
        let [title, wanted] = self.environment.class_titles.get(key, || {
            [reference::capitalized(text), reference::text("Class", text)].map(|it| Key::new(&it))
        });
        if attributes.is_none()
            && let Some(id) = self.find_resource(wanted.as_str().unwrap_or_default())
        {
            let Resource { condition, has_arguments, .. } = self.resources[id];
            if !self.conditions.holds(condition) {
                if has_arguments {
                    self.blur(id, span);
                }
                self.add_possible_declarer(id, span);
            }
            self.conditions.extend(condition);
            return Ok(id);
        }
        let kind = match self.definition(key)? {
            Some(class) if class.kind == DefinitionKind::Class => TypeKind::Written(class),
            other => match self.missing_module(text) {
                Some(cause) if other.is_none() => {
                    self.note_unlisted("class", &shown(name), span);
                    TypeKind::Missing(cause)
                }
                _ => {
                    let message = format!("cannot find the class `{}`", shown(name));
                    return Err(
                        Stop::error(span, message).hint("check its name, and `--modulepath`")
                    );
                }
            },
        };
        if let TypeKind::Written(class) = &kind
            && let Some(parent) = class.parent
        {
            self.nested(span, |this| this.add_class(&parent.to_value(), None, span))
                .map_err(|it| it.via(class.span, "inherits it"))?;
        }
        let ty = ResourceType { name: NAMES.class, kind };
        let must_be_new = attributes.is_some();
        let attributes = attributes.unwrap_or_default();
        let mut class = Resource {
            has_arguments: !attributes.is_empty(),
            attributes: attributes.known.into(),
            others: attributes.others,
            ..Resource::new(
                ty,
                title.to_value(),
                self.scopes.current,
                self.scopes.current().source,
                span,
            )
        };
        if !must_be_new {
            self.allow_for_unseen(&mut class, text);
        }
        self.add_resource(class)
    }

    /// Runs the bodies that are waiting. Returns whether there were any.
    pub(super) fn run_new_bodies(&mut self) -> Outcome<bool> {
        let mut waiting = Vec::with_capacity(self.resources.with_bodies.len());
        for id in mem::take(&mut self.resources.with_bodies) {
            match self.resources[id] {
                Resource { has_begun: true, .. } => {}
                Resource { is_virtual: true, .. } => self.resources.with_bodies.push(id),
                _ => waiting.push(id),
            }
        }
        self.spend(self.resources.all.len() / 16, self.resources.last_span())?;
        for &id in &waiting {
            let Resource { condition, realized, span, .. } = self.resources[id];
            let run =
                |this: &mut Self| this.run_body(id).map_err(|stop| stop.via(span, "declared here"));
            self.under(if realized == ALWAYS { condition } else { realized }, run)?;
            self.resources[id].has_begun = true;
        }
        Ok(!waiting.is_empty())
    }

    /// Runs the body of a class, a defined type or a node definition, unless it has begun.
    pub(super) fn run_body(&mut self, id: ResourceId) -> Outcome<()> {
        let resource = &mut self.resources.all[id];
        if mem::replace(&mut resource.has_begun, true) {
            return Ok(());
        }
        let Resource { condition, span, .. } = *resource;
        match resource.ty.kind.clone() {
            TypeKind::Written(definition) => {
                // A later `include` can then make all that the class declares certain.
                let own = if resource.is_class() { condition } else { self.conditions.current };
                let outer = mem::replace(&mut self.conditions.current, own);
                let result = self.nested(span, |this| this.run_definition(id, &definition));
                self.conditions.current = outer;
                result
            }
            TypeKind::Missing(cause) if resource.is_class() => {
                self.log.classes.push(id);
                self.add_wide_gap(cause, span);
                Ok(())
            }
            _ => Ok(()),
        }
    }

    fn run_definition(&mut self, id: ResourceId, definition: &Arc<Definition>) -> Outcome<()> {
        let mut inherited = None;
        if let Some(name) = definition.parent {
            let parent = self.add_class(&name.to_value(), None, self.resources[id].span)?;
            // The parent is there wherever this class is.
            self.conditions.extend(self.resources[parent].condition);
            self.run_body(parent)?;
            inherited = self.scopes.of_classes.get(&name).copied();
            if inherited.is_none() && self.resources[parent].definition().is_some() {
                return Err(Stop::error(definition.span, "the class inherits from itself"));
            }
        }
        let scope = Scope::new(id, definition.name, definition.module);
        let scope = self.scopes.add(
            scope,
            inherited.unwrap_or(self.resources[id].scope),
            inherited.is_some(),
        );
        if inherited.is_none() && self.resources[id].is_class() {
            self.note_inherited_defaults(id, scope);
        }
        let caller = mem::replace(&mut self.scopes.current, scope);
        let result = if definition.kind == DefinitionKind::Define {
            self.run_instance(id, definition)
        } else {
            self.run_code(id, definition)
        };
        self.scopes.current_mut().close();
        self.scopes.current = caller;
        match result {
            Err(exit @ Stop::Exit(..)) => Err(Stop::Error(exit.into_diagnostic().into())),
            other => other.map(drop),
        }
    }

    /// The current scope is the new one of the resource.
    pub(super) fn run_code(&mut self, id: ResourceId, definition: &Definition) -> Outcome<Value> {
        self.bind_parameters(id, definition)?;
        self.check_stage(id)?;
        self.until(Exit::Return, |this| {
            this.until(Exit::Next, |this| this.enter_definition(&definition.code))
        })
    }

    /// A class runs in the stage of the one that declares it, unless it names its own.
    fn check_stage(&mut self, id: ResourceId) -> Outcome<()> {
        let resource = &self.resources[id];
        if !resource.is_class() {
            return Ok(());
        }
        let declarer = &self.resources[self.scopes.all[resource.scope].resource];
        let stage = resource.value(NAMES.stage).or_else(|| declarer.value(NAMES.stage));
        let Some(stage) = stage.cloned() else { return Ok(()) };
        let wanted = match view(&stage) {
            View::String(name) => reference::text("Stage", name),
            View::Reference(text) => text.to_string(),
            _ => return Ok(()),
        };
        if self.find_resource(&wanted).is_none() && self.may_exist(&wanted).is_none() {
            return Err(Stop::error(
                resource.span,
                format!("cannot find the stage `{}`", shown(&stage)),
            ));
        }
        if wanted != "Stage[main]" && resource.value(NAMES.stage).is_none() {
            self.resources[id].set_value(NAMES.stage, stage);
        }
        Ok(())
    }
}

/// Returns the name that a string or a reference gives, in lower case.
fn class_name(value: &Value, span: Span) -> Outcome<Key> {
    let name = match view(value) {
        View::String(name) => Some(name.as_str()),
        View::Reference(text) => {
            reference::parts(text).filter(|(ty, _)| *ty == "Class").map(|(_, title)| title)
        }
        _ => None,
    };
    match name {
        Some("") => Err(Stop::error(span, "the name of a class cannot be empty")),
        Some(name) => {
            let name = name.trim_prefix("::");
            Ok(if is_lower_case(name) { Key::new(name) } else { Key::new(&name.to_lowercase()) })
        }
        None => Err(Stop::error(
            span,
            format!("expected the name of a class, found {}", type_phrase(value)),
        )),
    }
}
