//! Adds the details that a reviewer needs to weigh the changes of a host.
//!
//! These are the services that a change refreshes, its [`Effect`] on the host, and the missing fact or
//! module that makes it uncertain. This is the last step in the comparison of a host.

use hashbrown::{HashMap, HashSet};
use strata_files::{DiffSide, OldAndNew};
use strata_puppet::catalog::Resource;
use strata_puppet::{Layout, opaque};
use strata_site::diff::subject::type_of;
use strata_site::diff::{Change, Edit, Effect, MissingInput, Role};

use super::HostPair;
use super::resources::container_positions;
use crate::diff::catalogs::order::declarer;
use crate::diff::catalogs::subscriptions::add_refreshes;

impl HostPair<'_> {
    pub(super) fn add_effects(&mut self) {
        add_refreshes(&self.catalogs.new.catalog, &mut self.changes);
        for position in 0..self.changes.len() {
            let at_most = self.greatest_effect(&self.changes[position].edit);
            let change = &mut self.changes[position];
            change.effect = change.effect.min(at_most);
        }
        self.mark_containers();
        self.mark_defined_types();
        self.add_missing_inputs();
    }

    /// Marks as inert the changes of one resource that leave the host as it is. They start at `first_change`.
    ///
    /// An example is a new `source` that leads to the same content.
    pub(super) fn mark_moot(
        &mut self,
        first_change: usize,
        resources: OldAndNew<&Resource>,
        is_container: bool,
    ) {
        // Other types, such as `Package`, may use the URL itself and not only the content behind it.
        let takes_content = is_container || matches!(resources.new.ty, "File" | "Concat_fragment");
        for change in &mut self.changes[first_change..] {
            let is_moved_source = takes_content
                && change.edit.attribute() == Some("source")
                && self.comparison.served.are_equal(self.hosts, resources);
            if is_moved_source || change.edit.is_moot(resources.new.parameter("ensure")) {
                change.effect = Effect::Inert;
            }
        }
    }

    /// Marks a class that comes or goes as inert if the catalog has its resources, since it only repeats them.
    fn mark_containers(&mut self) {
        if !self.changes.iter().any(adds_or_removes_class) {
            return;
        }
        let mut containers = HashSet::new();
        for resources in self.resources() {
            for position in container_positions(resources) {
                let container = &resources[position];
                if container.parameter("noop").is_none() {
                    containers.insert(container.reference());
                }
            }
        }
        for change in &mut self.changes {
            if adds_or_removes_class(change) && containers.contains(&change.edit.key) {
                change.effect = Effect::Inert;
            }
        }
    }

    /// Marks the changes of instances of defined types that declare resources.
    fn mark_defined_types(&mut self) {
        if self.changes.is_empty() {
            return;
        }
        let mut defined_types = HashSet::new();
        for resources in self.resources() {
            let containers = resources.iter().filter_map(|resource| declarer(resources, resource));
            defined_types.extend(containers.map(|container| container.ty));
        }
        defined_types.remove("Class");
        for change in &mut self.changes {
            if change.edit.role != Role::Assembled {
                change.is_of_container = defined_types.contains(type_of(&change.edit.key));
            }
        }
    }

    /// Names the missing input of each change whose doubt is exactly the reason of that input.
    fn add_missing_inputs(&mut self) {
        if self.changes.iter().all(|change| change.edit.doubt.is_none()) {
            return;
        }
        let inputs = self.missing_inputs();
        for change in &mut self.changes {
            if let Some(doubt) = &change.edit.doubt
                && let Some(input) = inputs.get(doubt)
            {
                change.doubt_details.missing_input = Some(input.clone());
            }
        }
    }

    /// Lists the inputs that a fetch would bring, by the reason that each gives to its opaque values.
    pub(super) fn missing_inputs(&self) -> HashMap<String, MissingInput> {
        let mut inputs = HashMap::new();
        for side in DiffSide::BOTH {
            let layout = self.layout(side);
            for module in &layout.missing_modules {
                inputs.insert(opaque::not_installed(module), MissingInput::Module(module.clone()));
            }
            // The repository of a single module has no hosts whose facts could be fetched.
            if layout.own_module.is_some() {
                continue;
            }
            for (reason, name) in &self.catalogs[side].unknown_facts {
                inputs.insert(reason.clone(), MissingInput::Fact(name.clone()));
            }
        }
        inputs
    }

    /// Returns the most that an edit can do. A parameter of a class acts only through the code that reads it.
    fn greatest_effect(&self, edit: &Edit) -> Effect {
        let Some(key) = edit.parameter_key() else { return Effect::Direct };
        let missing_modules = &self.catalogs.new.catalog.missing_modules;
        if missing_modules.iter().any(|module| key.split("::").next() == Some(module)) {
            // The class is in a missing module, so its parameter stands for the resources that the catalog lacks.
            return Effect::Direct;
        }
        let has_unseen_reader = self.layout(DiffSide::New).own_module.is_some()
            || missing_modules.iter().any(|module| self.comparison.missing.may_read(module, &key));
        if has_unseen_reader { Effect::Possible } else { Effect::Inert }
    }

    pub(super) fn layout(&self, side: DiffSide) -> &Layout {
        self.site(side).code.environment().layout()
    }
}

fn adds_or_removes_class(change: &Change) -> bool {
    change.edit.is_one_sided() && change.edit.class().is_some()
}
