//! Adds to the changes of a host what a reviewer needs to weigh them.

use hashbrown::HashMap;
use strata_puppet::opaque;

use super::{HostPair, NEW};
use crate::model::diff::{Edit, Effect, MissingInput};
use crate::questions::diff::catalogs::subscriptions::add_refreshes;

impl HostPair<'_> {
    pub(super) fn add_effects(&mut self) {
        add_refreshes(&self.catalogs[NEW].catalog, &mut self.changes);
        for at in 0..self.changes.len() {
            self.changes[at].effect = self.effect(&self.changes[at].edit);
        }
        if self.changes.iter().any(|it| it.edit.doubt.is_some()) {
            let inputs = self.missing_inputs();
            for change in &mut self.changes {
                if let Some(input) = change.edit.doubt.as_ref().and_then(|it| inputs.get(it)) {
                    change.missing_input = Some(input.clone());
                }
            }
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
