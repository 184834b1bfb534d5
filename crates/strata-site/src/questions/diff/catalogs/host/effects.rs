//! Adds to the changes of a host what a reviewer needs to weigh them.

use hashbrown::{HashMap, HashSet};
use strata_puppet::opaque;

use super::{HostPair, NEW};
use crate::kinds::puppet::catalog::Resource;
use crate::model::diff::subject::type_of;
use crate::model::diff::{Edit, Effect, MissingInput, Role};
use crate::questions::diff::catalogs::subscriptions::add_refreshes;

impl HostPair<'_> {
    pub(super) fn add_effects(&mut self) {
        add_refreshes(&self.catalogs[NEW].catalog, &mut self.changes);
        for at in 0..self.changes.len() {
            self.changes[at].effect =
                self.changes[at].effect.min(self.effect(&self.changes[at].edit));
        }
        self.mark_containers();
        self.mark_defined_types();
        if self.changes.iter().any(|it| it.edit.doubt.is_some()) {
            let inputs = self.missing_inputs();
            for change in &mut self.changes {
                if let Some(input) = change.edit.doubt.as_ref().and_then(|it| inputs.get(it)) {
                    change.missing_input = Some(input.clone());
                }
            }
        }
    }

    /// Marks the changes of one resource, from `first` on, that leave the host as it is.
    pub(super) fn mark_moot(
        &mut self,
        first: usize,
        resources: [&Resource; 2],
        is_container: bool,
    ) {
        // Another type may use the name of its source.
        let takes_content = is_container || matches!(resources[NEW].ty, "File" | "Concat_fragment");
        for change in &mut self.changes[first..] {
            let is_move = takes_content
                && change.edit.attribute() == Some("source")
                && self.sides.served.are_equal(self.hosts, resources);
            if is_move || change.edit.is_moot(resources[NEW].parameter("ensure")) {
                change.effect = Effect::Inert;
            }
        }
    }

    /// A class that comes or goes only repeats its resources, if the catalog has those.
    fn mark_containers(&mut self) {
        let is_of_class = |edit: &Edit| edit.is_one_sided() && edit.class().is_some();
        if !self.changes.iter().any(|it| is_of_class(&it.edit)) {
            return;
        }
        let mut containers = HashSet::new();
        for resources in self.catalogs.map(|it| &it.catalog.resources) {
            let declarers: HashSet<_> = resources.iter().filter_map(|it| it.declared_by).collect();
            let declarers = declarers.iter().map(|at| &resources[*at]);
            containers.extend(
                declarers.filter(|it| it.parameter("noop").is_none()).map(Resource::reference),
            );
        }
        for change in &mut self.changes {
            if is_of_class(&change.edit) && containers.contains(&change.edit.key) {
                change.effect = Effect::Inert;
            }
        }
    }

    fn mark_defined_types(&mut self) {
        if self.changes.is_empty() {
            return;
        }
        let mut types = HashSet::new();
        for resources in self.catalogs.map(|it| &it.catalog.resources) {
            types.extend(resources.iter().filter_map(|it| Some(resources[it.declared_by?].ty)));
        }
        types.remove("Class");
        for change in self.changes.iter_mut().filter(|it| it.edit.role != Role::Assembled) {
            change.is_of_container = types.contains(type_of(&change.edit.key));
        }
    }

    /// Completes the last change, if its doubt says more than the `reason` of its opaque value.
    pub(super) fn set_missing_input(&mut self, reason: &str) {
        let input = self.missing_inputs().remove(reason);
        if let Some(change) = self.changes.last_mut() {
            change.missing_input = input;
        }
    }

    /// Lists the inputs that a fetch would bring, by the reason that each gives to its opaque values.
    fn missing_inputs(&self) -> HashMap<String, MissingInput> {
        let mut inputs = HashMap::new();
        for (side, catalog) in self.catalogs.iter().enumerate() {
            for module in &self.layout(side).missing_modules {
                inputs.insert(opaque::not_installed(module), MissingInput::Module(module.clone()));
            }
            if self.layout(side).own_module.is_some() {
                continue;
            }
            for (reason, name) in &catalog.unknown_facts {
                inputs.insert(reason.clone(), MissingInput::Fact(name.clone()));
            }
        }
        inputs
    }

    fn effect(&self, edit: &Edit) -> Effect {
        let Some(key) = edit.parameter_key() else { return Effect::Direct };
        let lacked = &self.catalogs[NEW].catalog.missing_modules;
        if lacked.iter().any(|module| key.split("::").next() == Some(module)) {
            // The class stands for its unseen resources.
            return Effect::Direct;
        }
        let has_unseen_reader = self.layout(NEW).own_module.is_some()
            || lacked.iter().any(|module| self.sides.missing.may_read(module, &key));
        if has_unseen_reader { Effect::Possible } else { Effect::Inert }
    }

    fn layout(&self, side: usize) -> &strata_puppet::Layout {
        self.sides.fleets[side].place(self.hosts[side]).0.site.code.environment().layout()
    }
}
