//! Resource statements.

use smallvec::SmallVec;
use strata_diagnostics::Span;
use strata_value::{Map, Seq, Value};

use super::Evaluator;
use super::resource_types::{ResourceType, TypeKind};
use super::resources::{Attribute, Resource, title_of};

use super::stop::{Outcome, Stop};
use crate::ast::{Declaration, Form, Setting};
use crate::opaque;
use crate::value::text::{Text, shown};
use crate::value::{self, View, flat, secrecy, type_phrase, view};

/// The attributes that one statement sets.
#[derive(Clone, Default)]
pub(crate) struct Attributes {
    pub known: Vec<Attribute>,
    /// An opaque hash of further ones.
    pub others: Option<Value>,
}

/// What to declare, except for the titles and the attributes.
#[derive(Clone, Copy)]
pub(crate) struct Statement<'s> {
    /// A name such as `file` or `class`, or a type.
    pub ty: &'s Value,
    pub is_virtual: bool,
    pub is_exported: bool,
    /// Whether the caller does not need the reference.
    pub is_discarded: bool,
    pub span: Span,
}

impl<'s> Statement<'s> {
    pub(crate) const fn new(ty: &'s Value, span: Span) -> Self {
        Self { ty, is_virtual: false, is_exported: false, is_discarded: false, span }
    }
}

impl Attributes {
    pub(super) const fn is_empty(&self) -> bool {
        self.known.is_empty() && self.others.is_none()
    }

    /// Lists all that the identity of an opaque declaration needs.
    pub(super) fn into_values(self) -> impl Iterator<Item = Value> {
        self.known.into_iter().flat_map(|it| [it.name.to_value(), it.value]).chain(self.others)
    }

    /// Adds those of `defaults` that are not set.
    pub(crate) fn fill_from(&mut self, defaults: &Self) {
        for default in &defaults.known {
            match (self.known.iter().any(|own| own.name == default.name), &self.others) {
                (true, _) => {}
                (false, None) => self.known.push(default.clone()),
                (false, Some(others)) => {
                    let value = opaque::derived("default", &[others, &default.value]);
                    self.known.push(Attribute { value, ..default.clone() });
                }
            }
        }
        if let Some(more) = &defaults.others {
            self.others = Some(opaque::derived("+", &[more, self.others.as_ref().unwrap_or(more)]));
        }
    }
}

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn declaration(&mut self, declaration: &Declaration, span: Span) -> Outcome<Value> {
        let ty = self.eval(&declaration.ty)?;
        let Declaration { is_virtual, is_exported, is_discarded, .. } = *declaration;
        let statement = Statement { ty: &ty, is_virtual, is_exported, is_discarded, span };
        let mut bodies = SmallVec::<_, 1>::new();
        let mut defaults = None;
        for (title, settings) in &declaration.bodies {
            let value = self.eval(title)?;
            let attributes = self.attributes(settings)?;
            // Most statements declare one resource, and need none of the lists below.
            if declaration.bodies.len() == 1
                && is_discarded
                && value.as_str().is_some_and(|title| !title.is_empty())
                && let Some(name) = declaration.type_name
                && let Ok(Some(ty)) = self.resource_type_of(name)
            {
                return self
                    .declare_resource(statement, ty, value, attributes)
                    .map_err(|it| it.via(span, ""));
            }
            let mut titles: SmallVec<_, 1> = flat(&value).iter().cloned().collect();
            if let Some(at) = titles.iter().position(|title| matches!(view(title), View::Default)) {
                titles.remove(at);
                defaults = Some(attributes.clone());
            }
            // Puppet names the line of the title, unless the statement has only one.
            bodies.push((
                titles,
                attributes,
                if declaration.bodies.len() == 1 { span } else { title.span },
            ));
        }
        let has_siblings = bodies.iter().map(|it| it.0.len()).sum::<usize>() > 1;
        let is_discarded = is_discarded && !has_siblings;
        let mut references = SmallVec::<_, 1>::new();
        for (titles, mut attributes, at) in bodies {
            if let Some(defaults) = &defaults {
                attributes.fill_from(defaults);
            }
            let statement = Statement { is_discarded, span: at, ..statement };
            let Some((last, titles)) = titles.split_last() else { continue };
            let mut declare = |title, attributes| {
                self.declare(statement, title, attributes).map_err(|it| it.via(span, ""))
            };
            for title in titles {
                references.push(declare(title, attributes.clone())?);
            }
            references.push(declare(last, attributes)?);
        }
        if has_siblings {
            self.note_siblings(&references);
        }
        Ok(if is_discarded {
            Value::NULL
        } else {
            Value::list(Seq::of_exact(references.into_iter()))
        })
    }

    /// Declares one resource, and returns its reference.
    pub(crate) fn declare(
        &mut self,
        statement: Statement<'_>,
        title: &Value,
        attributes: Attributes,
    ) -> Outcome<Value> {
        let span = statement.span;
        if self.outline.is_some() {
            if value::text_of(statement.ty).is_some_and(|name| name == "class") {
                self.note_classes(std::slice::from_ref(title), span);
            }
            return Ok(opaque::derived("declaration", &[statement.ty, title]));
        }
        let name = match view(statement.ty) {
            View::String(name) | View::Type(name) => name,
            View::Opaque => {
                let values = value::array(attributes.into_values());
                let result = opaque::derived("declaration", &[statement.ty, title, &values]);
                self.add_wide_gap(result.clone(), span);
                self.add_unseen_code(result.clone(), span);
                return Ok(result);
            }
            _ => {
                return Err(Stop::error(
                    span,
                    format!("expected a resource type, found {}", type_phrase(statement.ty)),
                ));
            }
        };
        match view(title) {
            View::String(text) if text.is_empty() => {
                return Err(Stop::error(span, "the title is empty"));
            }
            View::String(_) | View::Opaque => {}
            _ => {
                return Err(Stop::error(
                    span,
                    format!("a title must be a String, not {}", type_phrase(title)),
                ));
            }
        }
        if name.eq_ignore_ascii_case("class") {
            if statement.is_virtual {
                return Err(Stop::error(span, "a class cannot be virtual or exported"));
            }
            return self.declare_class(title, attributes, span);
        }
        let Some(ty) = self.resource_type(name)? else {
            return Err(Stop::error(
                span,
                format!("unknown resource type `{}`", shown(statement.ty)),
            ));
        };
        if !opaque::is_any(title) {
            return self.declare_resource(statement, ty, title_of(title), attributes);
        }
        // The title may be an array of any length.
        self.perhaps(title, span, &mut |this| {
            this.declare_resource(statement, ty.clone(), title_of(title), attributes.clone())
        })
    }

    fn declare_resource(
        &mut self,
        statement: Statement<'_>,
        ty: ResourceType,
        title: Value,
        attributes: Attributes,
    ) -> Outcome<Value> {
        if let TypeKind::Missing(cause) = &ty.kind {
            self.add_wide_gap(cause.clone(), statement.span);
            self.note_unlisted(
                "resource type",
                ty.name.as_str().unwrap_or_default(),
                statement.span,
            );
        }
        let source = self.scopes.current().source;
        let mut resource = Resource::new(ty, title, self.scopes.current, source, statement.span);
        resource.attributes = attributes.known.into();
        resource.others = attributes.others;
        resource.is_virtual = statement.is_virtual;
        resource.is_exported = statement.is_exported;
        let id = self.add_resource(resource)?;
        // The condition may be that it is not declared yet.
        if !self.is_certain_within(self.scopes.current().resource) {
            self.join_with_candidates(&self.resources[id].as_value());
        }
        Ok(if statement.is_discarded { Value::NULL } else { self.resources[id].as_value() })
    }

    pub(super) fn attributes(&mut self, settings: &[Setting]) -> Outcome<Attributes> {
        let source = self.scopes.current().source;
        // A default or an arrow often adds one.
        let mut attributes =
            Attributes { known: Vec::with_capacity(settings.len() + 1), others: None };
        for setting in settings {
            let mut value = self.eval(&setting.value)?;
            let is_new = match setting.value.kind {
                Form::Literal(_) => true,
                Form::Array(_) => value.depth() == 1,
                _ => false,
            };
            if !is_new {
                self.bridge.changes.separate(&mut value);
            }
            let start = attributes.known.len();
            let Setting { is_append, span, .. } = *setting;
            if let Some(name) = setting.name {
                attributes.known.push(Attribute { name, value, source, span, is_append });
            } else {
                let unfolded = self.attributes_in(&value, span)?;
                attributes.known.extend(unfolded.known);
                attributes.others = unfolded.others;
            }
            let (earlier, new) = attributes.known.split_at(start);
            if let Some(again) = new.iter().find(|it| earlier.iter().any(|own| own.name == it.name))
            {
                return Err(Stop::error(
                    span,
                    format!("the attribute `{}` is set twice", again.shown_name()),
                ));
            }
        }
        Ok(attributes)
    }

    /// Like [`Self::declare`], for a function. Unlike the titles of one statement, its resources share no collection.
    pub(crate) fn declare_copy(
        &mut self,
        statement: Statement<'_>,
        title: &Value,
        attributes: &Attributes,
    ) -> Outcome<Value> {
        let mut own = attributes.clone();
        for attribute in &mut own.known {
            self.bridge.changes.separate(&mut attribute.value);
        }
        if !matches!(view(title), View::Int(_) | View::Float(_) | View::Bool(_)) {
            return self.declare(statement, title, own);
        }
        // Only a statement checks the type of its titles. YAML often has numbers as keys.
        self.stop_recording();
        let declared =
            self.declare(statement, &Text::of(title).into_value().at(title.origin()), own)?;
        if let View::Reference(reference) = view(&declared)
            && let Some(id) = self.find_resource(reference)
        {
            self.resources[id].given_title = Some(title.clone());
        }
        Ok(declared)
    }

    /// Takes the entries of a hash as attributes.
    pub(crate) fn attributes_in(&mut self, hash: &Value, span: Span) -> Outcome<Attributes> {
        let map: &Map = match view(hash) {
            View::Hash(map) => map,
            View::Opaque => {
                return Ok(Attributes { known: Vec::new(), others: Some(hash.clone()) });
            }
            _ => {
                return Err(Stop::error(
                    span,
                    format!("expected a Hash of attributes, found {}", type_phrase(hash)),
                ));
            }
        };
        let source = self.scopes.current().source;
        let mut known = Vec::with_capacity(map.len());
        for entry in map {
            let value =
                self.provenance.part_of(entry.value.clone().marked(secrecy(hash.marks())), hash);
            known.push(Attribute { name: entry.key, value, source, span, is_append: false });
        }
        Ok(Attributes { known, others: None })
    }
}
