//! The resources so far, and the names by which they are found.

use std::borrow::Cow;
use std::ops::{Index, IndexMut};
use std::sync::LazyLock;

use arcstr::ArcStr;
use hashbrown::HashMap;
use smallvec::SmallVec;
use strata_diagnostics::Span;
use strata_value::{Key, Marks, Origin, Value};

use super::Evaluator;
use super::attribute_list::AttributeList;
use super::collectors::reference_text;
use super::conditions::{ALWAYS, ConditionId};
use super::resource_types::{CoreType, ResourceType, STAGE, TypeKind};
use super::scopes::{ScopeId, TOP};
use super::stop::{Outcome, Stop};
use super::tags::Tag;
use super::unseen_classes::Declarer;
use crate::ast::{Definition, DefinitionKind};
use crate::catalog::{BlindSpot, Range};
use crate::limits::MAX_RESOURCES;
use crate::opaque::{self, bounds::Bounds};
use crate::value::text::{Text, as_text, shown};
use crate::value::{self, flat, reference, text_of};

pub(crate) type ResourceId = usize;

/// `Class[main]`, which stands for the top scope.
pub(crate) const MAIN: ResourceId = 0;

/// The resources up to here are Puppet's own, and no catalog lists them.
pub(crate) const FIRST_DECLARED: ResourceId = 2;

/// The names that the evaluator itself uses.
pub(crate) struct Names {
    pub class: Key,
    pub name: Key,
    pub title: Key,
    pub alias: Key,
    pub stage: Key,
    pub tag: Key,
    pub before: Key,
    pub notify: Key,
}

pub(crate) static NAMES: LazyLock<Names> = LazyLock::new(|| Names {
    class: Key::new("Class"),
    name: Key::new("name"),
    title: Key::new("title"),
    alias: Key::new("alias"),
    stage: Key::new("stage"),
    tag: Key::new("tag"),
    before: Key::new("before"),
    notify: Key::new("notify"),
});

pub(crate) struct Resources {
    pub all: Vec<Resource>,
    /// By their references, and by those with an alias as the title.
    by_reference: HashMap<ArcStr, ResourceId>,
    pub by_type: HashMap<Key, Vec<ResourceId>>,
    /// The classes and instances whose bodies may not have begun.
    pub with_bodies: Vec<ResourceId>,
    /// The types of which there may be more resources, each with an opaque value as the reason.
    pub open_types: HashMap<Key, Value>,
    /// The same for all types.
    pub unseen: Option<Value>,
}

#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
#[derive(Clone)]
pub(crate) struct Resource {
    pub ty: ResourceType,
    /// A string, which may be opaque.
    pub title: Value,
    /// The number or boolean that `create_resources` had for the title. `$title` keeps that type.
    pub given_title: Option<Value>,
    pub reference: ArcStr,
    pub attributes: AttributeList,
    /// An opaque hash of further attributes.
    pub others: Option<Value>,
    /// Where it is declared.
    pub scope: ScopeId,
    pub source: Key,
    pub span: Span,
    pub is_virtual: bool,
    pub is_exported: bool,
    pub has_begun: bool,
    /// Whether the declaration of a class has passed parameters.
    pub has_arguments: bool,
    /// Those from `tag`.
    pub tags: SmallVec<Tag, 1>,
    /// How many of them stand in the declaration.
    pub declared_tags: usize,
    /// Of a class, the further places that may have declared it first.
    pub other_declarers: Vec<Declarer>,
    /// Of a class, those that `contain` it, each with the place of its call.
    pub containers: Vec<(ResourceId, ConditionId, Origin)>,
    pub condition: ConditionId,
    /// The condition under which a virtual resource is realized.
    pub realized: ConditionId,
    pub guard: Origin,
}

#[derive(Clone)]
pub(crate) struct Attribute {
    pub name: Key,
    pub value: Value,
    /// The class or the defined type whose code has set it.
    pub source: Key,
    pub span: Span,
    pub is_append: bool,
}

impl Attribute {
    /// The name for a message. It may be a key of a secret hash.
    pub(super) fn shown_name(&self) -> String {
        shown(&self.name.to_value().marked(value::secrecy(self.value.marks())))
    }
}

impl Resources {
    pub(super) fn new() -> Self {
        let mut resources = Self {
            all: Vec::new(),
            by_reference: HashMap::new(),
            by_type: HashMap::new(),
            with_bodies: Vec::new(),
            open_types: HashMap::new(),
            unseen: None,
        };
        for (name, kind) in
            [("Class", TypeKind::Ruby(Some(NAMES.name))), ("Stage", TypeKind::Core(&STAGE))]
        {
            let ty = ResourceType { name: Key::new(name), kind };
            resources.push(Resource::new(ty, Value::string("main"), TOP, Key::new(""), Span::NONE));
        }
        // Puppet writes this class in lower case, and finds it in any.
        resources.by_reference.insert(arcstr::literal!("Class[Main]"), MAIN);
        resources
    }

    pub(super) fn reserve(&mut self, resources: usize) {
        self.all.reserve(resources);
        self.by_reference.reserve(resources);
        self.by_type.reserve(resources / 16);
    }

    #[inline]
    pub(super) fn push(&mut self, resource: Resource) -> ResourceId {
        let id = self.all.len();
        self.by_reference.insert(resource.reference.clone(), id);
        self.by_type.entry(resource.ty.name).or_default().push(id);
        if matches!(resource.ty.kind, TypeKind::Written(_) | TypeKind::Missing(_)) {
            self.with_bodies.push(id);
        }
        self.all.push(resource);
        id
    }

    pub(super) fn add_aliases(
        &mut self,
        id: ResourceId,
        aliases: impl IntoIterator<Item = ArcStr>,
    ) {
        for alias in aliases {
            self.by_reference.insert(alias, id);
        }
    }

    /// See [`Evaluator::may_exist`].
    pub(super) fn cause_of_unseen(&self, reference: &str) -> Option<&Value> {
        if self.open_types.is_empty() && self.unseen.is_none() {
            return None;
        }
        let (ty, _) = reference::parts(reference)?;
        self.open_types.get(&Key::new(ty)).or(self.unseen.as_ref())
    }

    pub(super) fn last_span(&self) -> Span {
        self.all.last().map_or(Span::NONE, |last| last.span)
    }
}

impl Index<ResourceId> for Resources {
    type Output = Resource;

    fn index(&self, id: ResourceId) -> &Resource {
        &self.all[id]
    }
}

impl IndexMut<ResourceId> for Resources {
    fn index_mut(&mut self, id: ResourceId) -> &mut Resource {
        &mut self.all[id]
    }
}

impl Resource {
    #[inline]
    pub(super) fn new(
        ty: ResourceType,
        title: Value,
        scope: ScopeId,
        source: Key,
        span: Span,
    ) -> Self {
        let text =
            if let strata_value::Kind::String(text) = value::content(&title) { text } else { "" };
        // The name of the type and the title of a class are capitalized already.
        let reference = reference::joined(ty.name.as_str().unwrap_or_default(), text);
        Self {
            ty,
            title,
            reference,
            attributes: AttributeList::default(),
            others: None,
            scope,
            source,
            span,
            is_virtual: false,
            is_exported: false,
            has_begun: false,
            has_arguments: false,
            given_title: None,
            tags: SmallVec::new(),
            declared_tags: 0,
            other_declarers: Vec::new(),
            containers: Vec::new(),
            condition: ALWAYS,
            realized: ALWAYS,
            guard: Origin::NONE,
        }
    }

    pub(crate) fn as_value(&self) -> Value {
        reference::new(self.reference.clone(), self.title.marks())
    }

    /// The reference for a message.
    pub(super) fn shown(&self) -> String {
        let title = if self.is_class() { self.title_text().to_owned() } else { shown(&self.title) };
        format!("`{}[{}]`", self.ty.name, title)
    }

    /// As it is in the reference.
    pub(crate) fn title_text(&self) -> &str {
        let start = self.ty.name.as_str().map_or(0, str::len) + 1;
        &self.reference[start..self.reference.len() - 1]
    }

    pub(crate) fn is_class(&self) -> bool {
        self.ty.name == NAMES.class
    }

    /// Whether this is a class that a further `include` leaves as it is.
    pub(super) fn is_settled_class(&self) -> bool {
        self.is_class() && self.has_begun && self.title.origin() != Origin::NONE
    }

    pub(crate) fn is_node(&self) -> bool {
        self.definition().is_some_and(|it| matches!(it.kind, DefinitionKind::Node(_)))
    }

    pub(crate) fn definition(&self) -> Option<&Definition> {
        if let TypeKind::Written(definition) = &self.ty.kind { Some(definition) } else { None }
    }

    #[inline]
    pub(super) fn attribute(&self, name: Key) -> Option<&Attribute> {
        self.attributes.iter().find(|attribute| attribute.name == name)
    }

    /// Returns an attribute that is set, and not to undef.
    #[inline]
    pub(crate) fn value(&self, name: Key) -> Option<&Value> {
        self.attribute(name).map(|it| &it.value).filter(|value| !value::is_undef(value))
    }

    pub(super) fn set(&mut self, attribute: Attribute) {
        match self.attributes.iter_mut().find(|own| own.name == attribute.name) {
            Some(own) => *own = attribute,
            None => self.attributes.push(attribute),
        }
    }

    /// Sets an attribute as its own declaration would have.
    pub(super) fn set_value(&mut self, name: Key, value: Value) {
        self.set(Attribute { name, value, source: self.source, span: self.span, is_append: false });
    }

    /// Like [`Self::set_value`], for an attribute that is not set yet.
    #[inline]
    pub(super) fn add_value(&mut self, name: Key, value: Value) {
        self.attributes.push(Attribute {
            name,
            value,
            source: self.source,
            span: self.span,
            is_append: false,
        });
    }

    /// Makes each attribute the opaque choice between its own value and another. Returns whether any differs.
    fn join(
        &mut self,
        cause: &Value,
        attributes: &[Attribute],
        others: Option<Value>,
        bounds: &mut Bounds,
    ) -> bool {
        let other = |name: Key| attributes.iter().find(|it| it.name == name).map(|it| &it.value);
        let only_own = self.attributes.iter().filter(|it| other(it.name).is_none());
        let names: Vec<_> = attributes.iter().chain(only_own).map(|it| it.name).collect();
        let mut differs = self.others != others;
        for name in names {
            let [own, other] =
                [self.value(name), other(name)].map(|it| it.cloned().unwrap_or(Value::NULL));
            differs |= own != other;
            self.set_value(name, bounds.either(cause, &own, &other));
        }
        self.others = self.others.take().or(others);
        differs
    }

    fn may_have_other_name(&self, core: &CoreType) -> bool {
        let identity = core.identity_keys();
        let is_part = |it: &Attribute| it.name == NAMES.name || identity.contains(&it.name);
        !identity.is_empty()
            && (self.reference.ends_with("/]") || self.attributes.iter().any(is_part))
    }

    /// Lists the further references that lead to this resource, and that no other may have.
    pub(super) fn aliases(&self) -> SmallVec<ArcStr, 2> {
        let ty = self.ty.name.as_str().unwrap_or_default();
        let mut aliases = SmallVec::new();
        let mut add = |title: &str| {
            if title != self.title_text() {
                aliases.push(reference::of_type(ty, title));
            }
        };
        if let Some(titles) = self.value(NAMES.alias) {
            flat(titles).iter().for_each(|title| add(&as_text(title)));
        }
        let name = || self.value(NAMES.name).map(as_text);
        match &self.ty.kind {
            TypeKind::Core(core) if self.may_have_other_name(core) => {
                let own = |attribute: &Key| match self.value(*attribute) {
                    Some(value) => as_text(value),
                    None if *attribute != core.namevar_key() => Cow::Borrowed(""),
                    None => name().unwrap_or_else(|| plain_title(ty, self.title_text()).into()),
                };
                // A package with no other part of its identity is found by its name alone.
                let parts = core.identity_keys().iter().map(own).filter(|part| !part.is_empty());
                add(&parts.reduce(|all, part| all + "\n" + part).unwrap_or_default());
            }
            TypeKind::Written(_) if !self.is_class() => name().iter().for_each(|name| add(name)),
            _ => {}
        }
        aliases
    }
}

/// A file's title may end in slashes that its path does not have.
pub(crate) fn plain_title<'t>(ty: &str, title: &'t str) -> &'t str {
    let trimmed = title.trim_end_matches('/');
    if ty != "File" || trimmed.is_empty() || trimmed.ends_with(':') { title } else { trimmed }
}

impl Evaluator<'_> {
    /// Whether the current code runs wherever a resource is declared.
    pub(super) fn is_certain_within(&self, id: ResourceId) -> bool {
        self.conditions.holds_given(self.conditions.current, self.resources[id].condition)
    }

    /// Finds a resource that may be declared, by its reference or an alias.
    pub(crate) fn find_resource(&self, reference: &str) -> Option<ResourceId> {
        let by_reference = &self.resources.by_reference;
        let id = by_reference.get(reference).or_else(|| {
            let (ty, title) = reference.ends_with("/]").then(|| reference::parts(reference))??;
            by_reference.get(reference::text(ty, plain_title(ty, title)).as_str())
        });
        let found =
            id.copied().filter(|id| self.conditions.is_possible(self.resources[*id].condition));
        if self.replay.is_recording() {
            self.note_search(reference, found);
        }
        found
    }

    /// Returns an opaque value as the reason, if a resource that was not found may still exist.
    pub(crate) fn may_exist(&self, reference: &str) -> Option<Value> {
        self.note_search_for_unseen(reference);
        self.resources.cause_of_unseen(reference).cloned()
    }

    /// Lists the resources that a reference may name although the texts differ, because a title is opaque.
    ///
    /// Each has the opaque value that decides.
    pub(super) fn candidates(&self, wanted: &Value) -> Vec<(ResourceId, Value)> {
        let Some(text) = reference_text(wanted) else { return Vec::new() };
        let ty = reference::parts(&text).map(|(ty, _)| Key::new(ty));
        // The type of a resource with an opaque title is open.
        let ty = ty.filter(|ty| opaque::is(wanted) || self.resources.open_types.contains_key(ty));
        let mut found = Vec::new();
        for &id in ty.and_then(|ty| self.resources.by_type.get(&ty)).into_iter().flatten() {
            let Resource { title, reference, .. } = &self.resources[id];
            if (opaque::is(wanted) || opaque::is(title)) && opaque::may_be_equal(&text, reference) {
                found.push((id, opaque::derived("reference", &[wanted, title])));
            }
        }
        found
    }

    /// For a resource that may be declared only if it is new: an opaque title may have declared it already.
    pub(crate) fn join_with_candidates(&mut self, reference: &Value) {
        let Some(id) = reference::text_of(reference).and_then(|it| self.find_resource(it)) else {
            return;
        };
        self.note_search_for_unseen(&self.resources[id].reference);
        if opaque::is(reference)
            || !self.resources.open_types.contains_key(&self.resources[id].ty.name)
        {
            return;
        }
        for (other, cause) in self.candidates(reference) {
            let Resource { attributes, others, .. } = &self.resources[other];
            let (attributes, others) = (attributes.clone(), others.clone());
            self.resources[id].join(&cause, &attributes, others, &mut self.log.bounds);
        }
    }

    /// Reads an attribute, as code sees it now.
    pub(crate) fn attribute_of(&self, id: ResourceId, name: Key) -> Value {
        let resource = &self.resources[id];
        let value = match (resource.value(name), &resource.others) {
            (Some(value), _) => value.clone(),
            (None, _) if name == NAMES.title => resource.title.clone(),
            (None, Some(others)) => opaque::derived("[]", &[others, &name.to_value()]),
            (None, None) => Value::NULL,
        };
        self.note_attribute(id, name, &value);
        value
    }

    /// Adds a resource with the defaults of its scope. An earlier one that is uncertain is joined with it instead.
    pub(super) fn add_resource(&mut self, mut resource: Resource) -> Outcome<ResourceId> {
        const STEPS_OF_A_RESOURCE: usize = 50;
        self.spend(STEPS_OF_A_RESOURCE + resource.attributes.len(), resource.span)?;
        if self.resources.all.len() >= MAX_RESOURCES {
            return Err(Stop::limit(
                resource.span,
                format!("the catalog has more than {MAX_RESOURCES} resources"),
            ));
        }
        for attribute in resource.attributes.iter() {
            self.attribute_values.add(&attribute.value, attribute.span)?;
        }
        resource.guard = self.provenance.guard;
        self.add_defaults(resource.scope, resource.ty.name, &mut resource.attributes);
        if resource.value(NAMES.stage).is_some() && !resource.is_class() {
            return Err(Stop::error(resource.span, "only a class can set `stage`"));
        }
        if let Some(tags) = resource.value(NAMES.tag).cloned() {
            super::tags::add(&mut resource, &tags, true)?;
            resource.declared_tags = resource.tags.len();
        }
        if let Some(earlier) = self.find_resource(&resource.reference) {
            self.stop_recording();
            let is_same_title = self.resources[earlier].reference == resource.reference;
            if is_same_title || self.conditions.holds(self.resources[earlier].condition) {
                return self.declare_again(earlier, resource);
            }
        }
        let aliases = resource.aliases();
        for alias in &aliases {
            let Some(earlier) = self.find_resource(alias) else { continue };
            self.stop_recording();

            if self.conditions.holds(self.resources[earlier].condition)
                && !differ_in_provider(&self.resources[earlier], &resource)
            {
                return Err(duplicate(&self.resources[earlier], &resource));
            }
        }
        let names = [Some(&resource.title), resource.value(NAMES.name), resource.others.as_ref()];
        if let Some(opaque) = names.into_iter().flatten().find(|name| opaque::is(name)) {
            self.resources.open_types.entry(resource.ty.name).or_insert_with(|| opaque.clone());
        }
        resource.condition = self.conditions.join();
        let id = self.resources.push(resource);
        self.resources.add_aliases(id, aliases);
        Ok(id)
    }

    #[cold]
    fn declare_again(&mut self, id: ResourceId, new: Resource) -> Outcome<ResourceId> {
        let earlier = &mut self.resources.all[id];
        // An opaque title may be an empty array.
        if self.conditions.holds(earlier.condition) {
            if opaque::is(&new.title) {
                return Ok(id);
            }
            if differ_in_provider(earlier, &new) {
                return Ok(self
                    .resources
                    .push(Resource { condition: self.conditions.join(), ..new }));
            }
            return Err(duplicate(earlier, &new));
        }
        let cause = self.conditions.cause(earlier.condition).clone();
        let differs = earlier.join(&cause, &new.attributes, new.others, &mut self.log.bounds);
        earlier.is_virtual &= new.is_virtual;
        let condition = earlier.condition;
        let has_arguments = earlier.has_arguments || new.has_arguments || !earlier.is_class();
        if earlier.has_begun && differs && has_arguments {
            self.blur(id, new.span);
        }
        self.conditions.extend(condition);
        Ok(id)
    }

    /// Notes that a body has run with one of several sets of parameters.
    pub(super) fn blur(&mut self, id: ResourceId, span: Span) {
        let resource = &self.resources[id];
        let values = value::array(resource.attributes.iter().map(|it| it.value.clone()));
        let cause =
            opaque::derived("declaration", &[self.conditions.cause(resource.condition), &values]);
        let definition = resource.definition().map(|definition| definition.name);
        self.conditions.blur(resource.condition);
        self.add_wide_gap(cause.clone(), span);
        // The class of a missing module has not run with any parameters.
        if definition.is_some() {
            let spot = BlindSpot { definition, ..BlindSpot::new(cause, Range::Code, span) };
            self.log.blind_spots.push(spot);
        }
    }
}

/// Two packages may have one name if only one of them has it as its title, and their providers differ.
fn differ_in_provider(earlier: &Resource, new: &Resource) -> bool {
    let provider =
        |resource: &Resource| resource.value(Key::new("provider")).and_then(text_of).cloned();
    earlier.ty.name.as_str() == Some("Package")
        && earlier.reference != new.reference
        && provider(earlier) != provider(new)
}

fn duplicate(earlier: &Resource, new: &Resource) -> Stop {
    let message = if earlier.reference == new.reference {
        format!("{} is already declared", new.shown())
    } else {
        format!("{} has the same name as {}", new.shown(), earlier.shown())
    };
    Stop::error(new.span, message).via(earlier.span, "the first declaration")
}

/// Returns a title as a string with its marks.
pub(super) fn title_of(value: &Value) -> Value {
    if value.marks() == Marks::NONE {
        value.clone()
    } else {
        Text::of(value).into_value().at(value.origin())
    }
}
