//! Checks the resources after all code has run, and turns them into a [`Catalog`].

use std::mem;

use hashbrown::HashMap;
use strata_files::escape_glob;
use strata_value::{Entry, Key, Map, Origin, Seq, Value};

use super::Evaluator;
use super::conditions::{ALWAYS, ConditionId};
use super::resource_types::{RELATIONSHIPS, TypeKind};
use super::resources::{Attribute, FIRST_DECLARED, MAIN, NAMES, Resource, ResourceId, plain_title};
use super::scopes::TOP;
use super::stop::{Outcome, Stop};
use crate::catalog::{self, Catalog, Class, OpaquePlace};
use crate::opaque;
use crate::value::compare::same;
use crate::value::{self, View, flat, flattened, is_undef, view};

/// The variables that the top scope starts with.
const BUILT_IN_VARIABLES: usize = 3;

impl Evaluator<'_> {
    pub(super) fn finish(&mut self) -> Outcome<()> {
        self.scopes.current = TOP;
        self.apply_relationships()?;
        self.apply_waiting_overrides()?;
        let declared = FIRST_DECLARED..self.resources.all.len();
        for id in declared.clone() {
            self.under(self.resources[id].condition, |this| this.check_attributes(id))?;
        }
        self.hand_down_attributes();
        self.note_sources();
        for id in declared {
            let Resource { condition, realized, is_virtual, .. } = self.resources[id];
            if !is_virtual {
                self.under(if realized == ALWAYS { condition } else { realized }, |this| {
                    this.check_relationships(id)
                })?;
            }
        }
        self.check_realized()
    }

    fn check_attributes(&mut self, id: ResourceId) -> Outcome<()> {
        let resource = &self.resources[id];
        match &resource.ty.kind {
            TypeKind::Core(core) => {
                let unknown = resource.attributes.iter().find(|it| !core.has(it.name));
                let Some(unknown) = unknown else { return Ok(()) };
                let message =
                    format!("{} has no attribute `{}`", resource.shown(), unknown.shown_name());
                Err(Stop::error(resource.span, message))
            }
            TypeKind::Written(definition) if !resource.has_begun => {
                self.check_unused(id, &definition.clone())
            }
            _ => Ok(()),
        }
    }

    /// A file or a directory behind `puppet:///modules/…` is part of its resource.
    fn note_sources(&mut self) {
        let name = Key::new("source");
        for source in flattened(self.resources.all.iter().filter_map(|it| it.value(name))) {
            let url = value::text_of(&source).filter(|_| !source.contains_marks());
            let name = url.and_then(|url| catalog::served_name(url));
            // The server may have other mounts, and decodes escapes.
            let is_unseen = match url {
                Some(url) => url.starts_with("puppet:") && name.is_none_or(|it| it.contains('%')),
                // Parts of it are opaque or secret.
                None => source
                    .unmark()
                    .0
                    .as_str()
                    .is_some_and(|it| it.starts_with("puppet:") && !it.contains("/modules/")),
            };
            if is_unseen {
                self.log.unseen_paths.push(source.clone());
            }
            let Some(name) = name else { continue };
            let name = if name.contains('/') { name.to_owned() } else { format!("{name}/") };
            if let Some(path) = self.environment.module_path_of("files", &name, &mut self.log.reads)
            {
                let below = format!("{}/**", escape_glob(&path));
                self.log.reads.extend([Key::new(&path), Key::new(&below)]);
            }
        }
    }

    pub(super) fn into_catalog(mut self) -> Catalog {
        let listed: Vec<_> =
            (FIRST_DECLARED..self.resources.all.len()).filter(|id| self.is_listed(*id)).collect();
        let mut positions = vec![None; self.resources.all.len()];
        for (position, id) in listed.iter().enumerate() {
            positions[*id] = Some(position);
        }
        let mut identities = HashMap::new();
        let mut entries = Vec::new();
        let mut resources = Vec::with_capacity(self.resources.all.len());
        let count = listed.len();
        let node = self.resources.by_type.get(&Key::new("Node")).and_then(|it| it.first().copied());
        for id in listed.into_iter().chain(0..FIRST_DECLARED).chain(node) {
            let parameters = take_parameters(&mut self.resources[id], &mut entries);
            resources.push(self.listed_resource(id, parameters, &positions, &mut identities));
        }
        let roots = resources.split_off(count);
        let unrealized = self.resources.all.iter().filter(|it| it.is_virtual);
        let log = mem::take(&mut self.log);
        let is_possible = |condition| self.conditions.is_possible(condition);

        let mut classes = Vec::new();
        for class in
            log.classes.iter().map(|id| &self.resources[*id]).filter(|it| is_possible(it.condition))
        {
            classes.push(Class {
                name: class.title_text().to_lowercase(),
                is_certain: self.is_certain(class.condition),
            });
        }
        let mut gaps = Vec::new();
        for (mut gap, inside, condition) in log.gaps.into_iter().filter(|gap| is_possible(gap.2)) {
            if !self.is_certain(condition) {
                let condition = self.conditions.identity(condition, &mut identities);
                gap.cause = opaque::derived("condition", &[&gap.cause, &condition]);
                if let Some(import) = &mut gap.import {
                    import.is_certain = false;
                }
            }
            gaps.push(OpaquePlace { inside: positions[inside], ..gap });
        }
        let failed = self.conditions.failed();
        let failure_conditions = failed
            .map(|it| self.conditions.identity(it, &mut identities))
            .chain(log.checks)
            .collect();
        let mut overruled = Vec::new();
        for (name, mut value, condition) in log.overruled {
            if !self.is_certain(condition) {
                let condition = self.conditions.identity(condition, &mut identities);
                value = opaque::derived("condition", &[&condition, &value]);
            }
            overruled.push((name, value));
        }
        let mut files: Vec<_> = log.reads.iter().filter_map(|path| path.as_str()).collect();
        files.sort_unstable();
        let variables = self.scopes.all[TOP].variables.iter().skip(BUILT_IN_VARIABLES);
        Catalog {
            variables: variables.map(|it| (it.name, it.value.clone())).collect(),
            overruled,
            node_block: log.node_block,
            classes,
            lookups: self.distinct_lookups(log.lookups),
            resources,
            roots,
            unrealized: unrealized.map(|it| it.reference.clone()).collect(),
            hazards: self.hazards.as_ref().map_or_default(|it| it.take().all),
            notices: log
                .notices
                .into_iter()
                .filter(|it| self.is_certain(it.1))
                .map(|it| it.0)
                .collect(),
            gaps,
            blind_spots: log.blind_spots,
            has_unseen_reader: log.has_unseen_reader
                || !log.unseen_paths.is_empty()
                || !log.missing_modules.is_empty(),
            unseen_paths: log.unseen_paths,
            concealed: log.concealed,
            ruby_inputs: log.ruby_inputs,
            assumed_types: log.assumed_types,
            possible_errors: log.possible_errors,
            failure_conditions,
            tolerated_errors: log.tolerated_errors,
            has_failed_statement: log.has_failed_statement,
            excused_errors: log.excused_errors,
            entered: log.entered,
            bounds: log.bounds,
            files,
            missing_modules: log.missing_modules.into_iter().collect(),
            provenance: self.provenance,
            texts: self.texts,
        }
    }

    fn is_certain(&self, condition: ConditionId) -> bool {
        self.conditions.holds_given(condition, ALWAYS)
    }

    fn is_listed(&self, id: ResourceId) -> bool {
        let resource = &self.resources[id];
        let is_real = !resource.is_virtual && self.conditions.is_possible(resource.realized);
        (is_real || resource.is_exported)
            && !resource.is_node()
            && self.conditions.is_possible(resource.condition)
    }

    fn distinct_lookups(&self, all: Vec<(catalog::Lookup, ConditionId)>) -> Vec<catalog::Lookup> {
        // For the first lookup of each kind, whether any of that kind is certain.
        let mut certain = vec![None; all.len()];
        let mut firsts = HashMap::with_capacity(all.len());
        for (at, (lookup, condition)) in all.iter().enumerate() {
            if self.conditions.is_possible(*condition) {
                let first = *firsts.entry(lookup).or_insert(at);
                *certain[first].get_or_insert(false) |=
                    lookup.is_certain && self.is_certain(*condition);
            }
        }
        drop(firsts);
        let firsts =
            all.into_iter().zip(certain).filter_map(|((lookup, _), it)| Some((lookup, it?)));
        firsts.map(|(lookup, is_certain)| catalog::Lookup { is_certain, ..lookup }).collect()
    }

    /// A class that only may contain this one is opaque.
    fn containers_of(&self, class: &Resource) -> Vec<Value> {
        if class.containers.is_empty() {
            return Vec::new();
        }
        let mut containers = Vec::new();
        for &(id, condition, place) in
            class.containers.iter().filter(|it| self.conditions.is_possible(it.1))
        {
            let container = &self.resources[id];
            containers.push((
                container,
                self.conditions.doubt(condition, container.condition),
                place,
            ));
        }
        containers
            .sort_unstable_by_key(|(container, doubt, _)| (&container.reference, doubt.is_some()));
        containers.dedup_by_key(|(container, ..)| &container.reference);
        let reference = |(container, doubt, place): (&Resource, Option<&Value>, Origin)| match doubt
        {
            Some(cause) => opaque::derived("contain", &[cause, &container.as_value()]),
            None => container.as_value().at(place),
        };
        containers.into_iter().map(reference).collect()
    }

    fn listed_resource(
        &self,
        id: ResourceId,
        mut parameters: Map,
        positions: &[Option<usize>],
        identities: &mut HashMap<ConditionId, Value>,
    ) -> catalog::Resource {
        let resource = &self.resources[id];
        let doubtful =
            [resource.condition, resource.realized].into_iter().filter(|it| !self.is_certain(*it));
        let condition = doubtful
            .map(|it| self.conditions.identity(it, identities))
            .reduce(|declared, realized| opaque::derived("condition", &[&declared, &realized]));
        let cause = condition.as_ref();
        let mut other_parameters = resource.others.clone().or_else(|| from_title(resource));
        if let Some(cause) = cause.filter(|_| self.conditions.is_blurred(resource.condition)) {
            other_parameters.get_or_insert_with(|| cause.clone());
            parameters = parameters
                .map_values(|_, entry| opaque::derived("attribute", &[cause, &entry.value]));
        }

        let mut declarer = self.scopes.all[resource.scope].resource;
        let is_of_node = self.resources[declarer].is_node();
        while positions[declarer].is_none() && declarer != MAIN {
            declarer = self.scopes.all[self.resources[declarer].scope].resource;
        }
        catalog::Resource {
            ty: resource.ty.name.as_str().unwrap_or_default(),
            title: resource.title.clone(),
            parameters,
            other_parameters,
            has_opaque_attributes: resource.others.is_some(),
            is_exported: resource.is_exported,
            is_collected: !resource.is_virtual,
            exported_tags: if resource.is_exported { self.all_tags(id) } else { Vec::new() },
            contained_in: self.containers_of(resource),
            condition,

            span: resource.span,
            guard: resource.guard,
            is_of_node,
            declared_by: positions[declarer],
        }
    }
}

/// Stands for the attributes that a type in Ruby takes from the title.
fn from_title(resource: &Resource) -> Option<Value> {
    let has_patterns = matches!(resource.ty.kind, TypeKind::Ruby(None));
    has_patterns.then(|| opaque::value("Ruby takes attributes from the title", &[&resource.title]))
}

/// Data can only write a reference as a string.
fn as_reference(value: &Value) -> Value {
    match view(value) {
        View::String(text) => value::reference::new(text.clone(), value.marks()).at(value.origin()),
        _ => value.clone(),
    }
}

/// Returns the value of `require` or its kin as a flat array of references.
fn as_references(value: Value) -> Value {
    let is_reference = |it: &Value| matches!(view(it), View::Reference(_));
    let list = match view(&value) {
        View::Array(list) if value.marks().is_empty() && list.iter().all(is_reference) => {
            return value;
        }
        View::Array(_) => flat(&value)
            .iter()
            .filter(|it| !is_undef(it))
            .map(as_reference)
            .collect::<Vec<_>>()
            .into(),
        View::Reference(_) | View::String(_) => Seq::of_exact([as_reference(&value)].into_iter()),
        _ => return value,
    };
    Value::list(list).at(value.origin())
}

/// Moves the attributes out, as a catalog has them. `entries` is empty, and only lends its memory.
fn take_parameters(resource: &mut Resource, entries: &mut Vec<Entry>) -> Map {
    if let Some(shared) = resource.attributes.shared() {
        let make = || parameters_of(resource, resource.attributes.to_vec(), entries);
        return shared.parameters.get_or_init(make).clone();
    }
    let attributes = mem::take(&mut *resource.attributes);
    parameters_of(resource, attributes, entries)
}

fn parameters_of(resource: &Resource, attributes: Vec<Attribute>, entries: &mut Vec<Entry>) -> Map {
    let namevar = match &resource.ty.kind {
        TypeKind::Core(core) => core.namevar_key(),
        TypeKind::Ruby(Some(namevar)) => *namevar,
        _ => NAMES.name,
    };
    if resource.reference.ends_with("/]") {
        let path =
            plain_title(resource.ty.name.as_str().unwrap_or_default(), resource.title_text());
        if path.len() < resource.title_text().len() {
            let value = Value::string(path).marked(resource.title.marks());
            entries.push(Entry { key: namevar, key_origin: Origin::NONE, value });
        }
    }
    let (own_name, relationships) = (NAMES.name, *RELATIONSHIPS);
    for Attribute { name, mut value, span, .. } in attributes {
        if is_undef(&value) {
            continue;
        }
        let key = if name == own_name { namevar } else { name };
        if key == namevar && same(&value, &resource.title) {
            entries.retain(|entry| entry.key != namevar);
            continue;
        }
        if relationships.contains(&key) {
            value = as_references(value);
        }
        entries.push(Entry { key, key_origin: Origin::at(span.start), value });
    }
    Map::take_distinct(entries, 0).unwrap_or_else(|| Map::new(mem::take(entries)))
}
