//! The `notify` attribute, which is stored as a `subscribe` of each resource that it lists.

use std::collections::{BTreeMap, HashMap};

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Entry, Key, Map, Origin, Value};

use super::dependencies::Dependencies;
use super::instance::Declared;
use super::keys::KEYS;
use super::resource::sorted;
use super::run::{Blocked, Run};
use super::scope::{Site, sensitive};
use super::subscribe::Listed;
use crate::declaration::Notify;

/// The dependencies that `notify` adds.
///
/// Indices refer to [`Run::resources`]. The outer key is the dependent resource, the inner one is
/// its dependency, and the span is the name of the attribute.
#[derive(Default)]
pub(super) struct LateEdges {
    /// From the notified resource to the one that notifies it.
    subscriptions: BTreeMap<usize, BTreeMap<usize, Span>>,
    /// From a resource to those that its free-form `notify` refers to, such as `resource.user.a.email`.
    references: BTreeMap<usize, BTreeMap<usize, Span>>,
}

impl Run<'_> {
    /// Evaluates `notify` for all instances of a resource.
    pub(super) fn notify(&mut self, instance: usize, at: usize) -> Result<(), Blocked> {
        let declaration = &self.module(instance).resources[at];
        let Some(notify) = &declaration.notify else { return Ok(()) };
        let Declared::Known { instances, .. } = self.instances[instance].resources[at].clone()
        else {
            return Ok(());
        };
        let expansion = declaration.expansion.as_ref();
        let of_each = match expansion {
            Some(expansion) => self.dependencies(instance, &expansion.uses, &Dependencies::NONE)?,
            None => Dependencies::NONE,
        };
        let referenced = self.dependencies(instance, &notify.uses, &of_each)?;
        let expanded = self.expand(instance, expansion, 0)?;
        self.with_scope(instance, &notify.uses, None, |run, scope| {
            for ((_, notifier), (_, each)) in instances.into_iter().zip(expanded) {
                if run.should_stop() {
                    return Err(Blocked);
                }
                let scope = scope.child().with_variables(each.unwrap_or_default());
                let site = Site { instance, uses: &notify.uses, scope: &scope };
                let value = run.attribute(site, &notify.attribute)?;
                run.add_edges(notifier as usize, notify, value, &referenced)?;
            }
            Ok(())
        })?
    }

    fn add_edges(
        &mut self,
        notifier: usize,
        notify: &Notify,
        value: Value,
        referenced: &Dependencies,
    ) -> Result<(), Blocked> {
        let span = notify.attribute.name_span;
        let Some(Listed { ids, marks }) = self.listed(&value, referenced) else {
            self.count_dependencies(referenced.list().len(), span)?;
            let edges = referenced.list().iter().map(|at| (*at as usize, span));
            self.late_edges.references.insert(notifier, edges.collect());
            self.set_attribute(notifier, notify.attribute.name, span, value);
            return Ok(());
        };
        if !marks.is_empty() {
            let why = "the order of the resources would reveal the value";
            return Err(self.fail(sensitive("`notify`", why).at(span, "")));
        }
        let targets: Vec<usize> = ids.into_iter().map(|id| self.by_id[id]).collect();
        self.count_dependencies(targets.len(), span)?;
        for target in targets {
            self.late_edges.subscriptions.entry(target).or_default().insert(notifier, span);
        }
        Ok(())
    }

    /// Adds the collected edges to the resources, after all tasks.
    pub(super) fn connect_notified(&mut self) -> Result<(), Blocked> {
        let edges = std::mem::take(&mut self.late_edges);
        if edges.subscriptions.is_empty() && edges.references.is_empty() {
            return Ok(());
        }
        for (at, needed) in edges.subscriptions.iter().chain(&edges.references) {
            let dependencies = &mut self.resources[*at].dependencies;
            let mut all = dependencies.list().to_vec();
            all.extend(needed.keys().map(|needed| *needed as u32));
            *dependencies = Dependencies::of(all);
        }
        if let Some(cycle) = self.find_cycle() {
            return Err(self.fail(self.cycle_error(&cycle, &edges)));
        }
        for (target, notifiers) in &edges.subscriptions {
            self.subscribe(*target, notifiers)?;
        }
        Ok(())
    }

    /// Adds the notifiers to the target's own `subscribe`.
    fn subscribe(
        &mut self,
        target: usize,
        notifiers: &BTreeMap<usize, Span>,
    ) -> Result<(), Blocked> {
        let evaluated = &self.resources[target];
        let own = evaluated.resource.attributes.get(KEYS.subscribe);
        let mut all = Vec::from_iter(own.cloned());
        all.extend(notifiers.keys().map(|at| Value::text(&self.resources[*at].resource.id)));
        let span = notifiers.values().next().copied().unwrap_or(Span::NONE);
        let Some(ids) = self.ids(&Value::tuple(all), &evaluated.dependencies) else {
            let id = &evaluated.resource.id;
            let message = format!("the `subscribe` of `{id}` is not a list of resources");
            let error = Diagnostic::error("config-reference", message)
                .at(span, "this adds to it")
                .hint("list only resources there, as `resource.TYPE.NAME` without quotes");
            return Err(self.fail(error));
        };
        self.set_attribute(target, KEYS.subscribe, span, ids);
        Ok(())
    }

    fn set_attribute(&mut self, at: usize, key: Key, span: Span, value: Value) {
        let attributes = &mut self.resources[at].resource.attributes;
        let mut entries = attributes.entries().to_vec();
        match entries.binary_search_by(|entry| entry.key.cmp_text(key)) {
            Ok(at) => entries[at].value = value,
            Err(at) => entries.insert(at, Entry { key, key_origin: Origin::at(span.start), value }),
        }
        *attributes = Map::new(entries);
    }

    /// Returns resources of which each depends on the next, and the last on the first.
    ///
    /// A resource that cannot be sorted has a dependency that cannot be sorted either. Following
    /// those leads to a resource for the second time, and the steps since its first visit are a cycle.
    fn find_cycle(&self) -> Option<Vec<usize>> {
        let mut is_stuck = vec![true; self.resources.len()];
        for at in sorted(&self.resources) {
            is_stuck[at] = false;
        }
        let mut at = is_stuck.iter().position(|is_stuck| *is_stuck)?;
        let mut steps = Vec::new();
        let mut visited = HashMap::new();
        loop {
            if let Some(first) = visited.insert(at, steps.len()) {
                return Some(steps.split_off(first));
            }
            steps.push(at);
            let needed = self.resources[at].dependencies.list();
            at = *needed.iter().find(|needed| is_stuck[**needed as usize])? as usize;
        }
    }

    fn cycle_error(&self, cycle: &[usize], edges: &LateEdges) -> Diagnostic {
        let id = |at: usize| &*self.resources[at].resource.id;
        let ids: Vec<&str> = cycle.iter().map(|at| id(*at)).collect();
        let message = match &*ids {
            [only] => format!("`{only}` depends on itself"),
            _ => format!("`{}` form a dependency cycle", ids.join("`, `")),
        };
        let mut error = Diagnostic::error("config-cycle", message);
        for (step, &at) in cycle.iter().enumerate() {
            let needed = cycle[(step + 1) % cycle.len()];
            let span_in = |edges: &BTreeMap<usize, BTreeMap<usize, Span>>| {
                edges.get(&at)?.get(&needed).copied()
            };
            let subscription = span_in(&edges.subscriptions);
            let reason = if subscription.is_some() { ", which notifies it" } else { "" };
            error = error.note(format!("`{}` depends on `{}`{reason}", id(at), id(needed)));
            if let Some(span) = subscription.or(span_in(&edges.references))
                && error.primary.is_none()
            {
                error = error.at(span, "");
            }
        }
        error.hint("remove one of these references to break the cycle")
    }
}
