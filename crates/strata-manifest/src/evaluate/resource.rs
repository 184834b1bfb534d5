//! Evaluates resources and sorts them by dependency.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::Arc;

use strata_diagnostics::Diagnostic;
use strata_value::{Map, Value};

use super::dependencies::{Dependencies, Union};
use super::expand::combine;
use super::instance::{Declared, find};
use super::keys::{KEYS, suffix};
use super::run::{Blocked, Run};
use super::scope::{Site, entry, object, sensitive};
use crate::declaration::{Control, Resource as Declaration};
use crate::expression::Expression;
use crate::reference::{Target, Uses};
use crate::{BY_CONTENT, InstanceKey, Resource};

/// An evaluated resource instance.
#[derive(Clone)]
pub(super) struct Evaluated {
    /// `depends_on` stays empty until [`in_order`] fills it.
    pub(super) resource: Resource,
    /// The value of a reference to the instance.
    pub(super) handle: Value,
    pub(super) dependencies: Dependencies,
    pub(super) place: Place,
}

/// Where a resource instance was evaluated.
#[derive(Clone)]
pub(super) struct Place {
    /// The module instance.
    pub(super) instance: usize,
    /// An index into the module's resources.
    pub(super) declaration: usize,
    /// The variable `each` or `count`.
    pub(super) each: Option<Map>,
}

impl Run<'_> {
    /// Evaluates the `control` block first, then the instances.
    pub(super) fn resource(&mut self, instance: usize, at: usize) -> Result<Declared, Blocked> {
        let declaration = &self.module(instance).resources[at];
        if let Some(control) = &declaration.control
            && !self.is_enabled(instance, control)?
        {
            return Ok(Declared::Disabled(control.span));
        }
        let expansion = declaration.expansion.as_ref();
        let existing = self.resources.len();
        let expanded = self.expand(instance, expansion, existing)?;
        let dependencies = self.depends_on(instance, declaration, expanded.len())?;
        let attributes = self.with_scope(instance, &declaration.uses, None, |run, scope| {
            let mut attributes = Vec::with_capacity(expanded.len());
            let mut is_blocked = false;
            for (key, each) in expanded {
                if run.should_stop() {
                    return Err(Blocked);
                }
                let scope = match each.clone() {
                    Some(each) => scope.child().with_variables(each),
                    None => scope.child(),
                };
                let site = Site { instance, uses: &declaration.uses, scope: &scope };
                match run.body(site, &declaration.body) {
                    Ok(map) => attributes.push((key, each, map)),
                    Err(Blocked) => is_blocked = true,
                }
            }
            if is_blocked { Err(Blocked) } else { Ok(attributes) }
        })??;
        let mut indices = Vec::with_capacity(attributes.len());
        let mut handles = Vec::with_capacity(attributes.len());
        for (key, each, attributes) in attributes {
            let dependencies =
                self.with_keyed(instance, &declaration.depends_on, each.as_ref(), &dependencies)?;
            indices.push((key, self.resources.len() as u32));
            let place = Place { instance, declaration: at, each };
            handles.push((key, self.make(place, key, attributes, &dependencies)));
        }
        let all = Dependencies::of(indices.iter().map(|(_, at)| *at).collect());
        Ok(Declared::Known { instances: indices, all, value: combine(expansion, handles) })
    }

    pub(super) fn is_enabled(
        &mut self,
        instance: usize,
        control: &Control,
    ) -> Result<bool, Blocked> {
        let parts = [(&control.condition, true), (&control.exception, false)];
        for (part, wanted) in parts {
            let Some(expression) = part else { continue };
            let value = self.value(instance, &control.uses, None, expression)?;
            if self.condition(&value, expression)? != wanted {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn condition(&mut self, value: &Value, expression: &Expression) -> Result<bool, Blocked> {
        let value = &value.reveal(BY_CONTENT);
        if !value.marks().is_empty() {
            let why = "the presence of the resource would reveal the value";
            let error = sensitive("the `control` condition", why);
            return Err(self.fail(error.at(expression.span, "")));
        }
        self.check_decided(value, expression.span)?;
        value.as_bool().ok_or_else(|| {
            let message = format!(
                "a `control` condition must be true or false, found {}",
                value.kind_phrase()
            );
            let error = Diagnostic::error("config-control", message);
            self.fail(error.at(expression.span, "").note("values are not converted automatically"))
        })
    }

    /// Collects explicit and implicit dependencies, which all instances of the resource share.
    fn depends_on(
        &mut self,
        instance: usize,
        declaration: &Declaration,
        instances: usize,
    ) -> Result<Dependencies, Blocked> {
        self.check_dependencies(instance, &declaration.depends_on.fixed)?;
        let control = declaration.control.as_ref().map(|control| &control.uses);
        let expansion = declaration.expansion.as_ref().map(|expansion| &expansion.uses);
        let uses =
            [Some(&declaration.depends_on.fixed), control, expansion, Some(&declaration.uses)];
        let mut joined = Union::default();
        joined.add(&self.instances[instance].after);
        for uses in uses.into_iter().flatten() {
            self.join(instance, uses, &Dependencies::NONE, &mut joined);
        }
        let dependencies = self.joined(joined, declaration.span)?;
        let all = dependencies.list().len().saturating_mul(instances);
        self.count_dependencies(all, declaration.span)?;
        Ok(dependencies)
    }

    /// Checks that the resources in `depends_on` were evaluated and have the instances that it names.
    pub(super) fn check_dependencies(
        &mut self,
        instance: usize,
        depends_on: &Uses,
    ) -> Result<(), Blocked> {
        for used in &depends_on.list {
            if let Target::Resource(at, key) = used.target {
                match &self.instances[instance].resources[at] {
                    Declared::Failed => return Err(Blocked),
                    // There is nothing to wait for.
                    Declared::Disabled(_) => {}
                    Declared::Known { instances, .. } => {
                        if key.is_some_and(|key| find(instances, key).is_none()) {
                            let message = "there is no instance with this key";
                            let error = Diagnostic::error("config-reference", message);
                            return Err(self.fail(error.at(used.span, "")));
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// Records a resource instance and returns its handle.
    fn make(
        &mut self,
        place: Place,
        key: Option<InstanceKey>,
        attributes: Map,
        dependencies: &Dependencies,
    ) -> Value {
        let of = &self.instances[place.instance];
        let declaration = &self.module(place.instance).resources[place.declaration];
        let (ty, name) = (declaration.ty, declaration.name);
        let id: Arc<str> = format!("{}{ty}.{name}{}", of.prefix, suffix(key)).into();
        // The label is only the default for `name`.
        let declared_name = attributes.get(KEYS.name).filter(|name| !name.unmark().0.is_null());
        // These replace the attributes with the same names.
        let hidden = [KEYS.id, KEYS.name, KEYS.ty];
        let own = attributes.iter().filter(|entry| !hidden.contains(&entry.key));
        let handle = [
            entry(KEYS.id, Value::text(&id)),
            entry(KEYS.ty, ty.to_value()),
            entry(KEYS.name, declared_name.cloned().unwrap_or_else(|| name.to_value())),
        ];
        let handle = object(handle.into_iter().chain(own.cloned()).collect());
        self.by_id.insert(Arc::clone(&id), self.resources.len());
        let (module, depends_on) = (Arc::clone(&of.steps), Vec::new());
        let attributes = self.with_subscribed_ids(attributes, dependencies);
        self.note_guesses(&id, &attributes);
        let has_marks = attributes.iter().any(|entry| entry.value.contains_marks());
        let attributes =
            if has_marks { self.with_secrets_settled(&attributes) } else { attributes };
        let resource = Resource { id, ty, name, key, module, attributes, depends_on };
        self.resources.push(Evaluated {
            resource,
            handle: handle.clone(),
            dependencies: dependencies.clone(),
            place,
        });
        handle
    }
}

/// Puts resources in their [`sorted`] order, and fills in `depends_on`.
pub(super) fn in_order(evaluated: Vec<Evaluated>) -> Vec<Resource> {
    let order = sorted(&evaluated);
    let ids: Vec<Arc<str>> =
        evaluated.iter().map(|evaluated| Arc::clone(&evaluated.resource.id)).collect();
    let mut evaluated: Vec<Option<Evaluated>> = evaluated.into_iter().map(Some).collect();
    let mut ordered = Vec::with_capacity(evaluated.len());
    for at in order {
        let Some(Evaluated { mut resource, dependencies, .. }) = evaluated[at].take() else {
            continue;
        };
        let needed = dependencies.list().iter().map(|at| Arc::clone(&ids[*at as usize]));
        resource.depends_on = needed.collect();
        resource.depends_on.sort();
        ordered.push(resource);
    }
    ordered
}

/// Sorts the indices of resources topologically. Ties go to the smallest id.
///
/// Leaves out the resources that are in a cycle or depend on one.
pub(super) fn sorted(evaluated: &[Evaluated]) -> Vec<usize> {
    let mut waiting: Vec<usize> =
        evaluated.iter().map(|evaluated| evaluated.dependencies.list().len()).collect();
    let mut dependants: Vec<Vec<u32>> = vec![Vec::new(); evaluated.len()];
    for (at, evaluated) in evaluated.iter().enumerate() {
        for needed in evaluated.dependencies.list() {
            dependants[*needed as usize].push(at as u32);
        }
    }
    let by_id = |at: usize| Reverse((&*evaluated[at].resource.id, at));
    let free = (0..evaluated.len()).filter(|at| waiting[*at] == 0);
    let mut ready: BinaryHeap<_> = free.map(by_id).collect();
    let mut order = Vec::with_capacity(evaluated.len());
    while let Some(Reverse((_, at))) = ready.pop() {
        for dependant in &dependants[at] {
            let dependant = *dependant as usize;
            waiting[dependant] -= 1;
            if waiting[dependant] == 0 {
                ready.push(by_id(dependant));
            }
        }
        order.push(at);
    }
    order
}
