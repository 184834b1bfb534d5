//! Instantiates module calls.

use std::sync::Arc;

use strata_diagnostics::Diagnostic;
use strata_value::Map;

use super::dependencies::{Dependencies, Union};
use super::expand::combine;
use super::instance::{Called, Instance, Slot};
use super::keys::{KEYS, suffix};
use super::run::{Blocked, Run, paths};
use super::scope::{entry, known, object};
use crate::declaration::Call;
use crate::limits::MAX_DECLARATIONS;

impl Run<'_> {
    pub(super) fn calls(&mut self, instance: usize, at: usize) -> Result<Called, Blocked> {
        let call = &self.module(instance).calls[at];
        if let Some(control) = &call.control
            && !self.is_enabled(instance, control)?
        {
            return Ok(Called::Disabled(control.span));
        }
        let existing = self.instances.len();
        let expanded = self.expand(instance, call.expansion.as_ref(), existing)?;
        let path = self.configuration.tree.paths[self.instances[instance].path].calls[at];
        let module = &self.configuration.modules[call.module];
        self.declared = self.declared.saturating_add(module.len().saturating_mul(expanded.len()));
        if self.declared > MAX_DECLARATIONS {
            let message = format!(
                "the module instances have more than {MAX_DECLARATIONS} declarations in total"
            );
            let error = Diagnostic::error("config-limit", message);
            return Err(self.fail(error.at(call.span, "the limit is reached here")));
        }
        let dependencies = match &call.expansion {
            None => Dependencies::NONE,
            Some(expansion) => self.dependencies(instance, &expansion.uses, &Dependencies::NONE)?,
        };
        let after = self.after(instance, call)?;
        let base = [(KEYS.facts, self.facts.clone()), (KEYS.path, paths(&module.directory))];
        let base: Map = base.into_iter().collect();
        let mut children = Vec::with_capacity(expanded.len());
        for (key, each) in expanded {
            let after = self.with_keyed(instance, &call.depends_on, each.as_ref(), &after)?;
            let step = format!("{}{}", call.name, suffix(key));
            let outer = &self.instances[instance];
            let mut child = Instance::new(module, path, Some(instance));
            child.prefix = format!("{}module.{step}.", outer.prefix);
            child.steps = outer.steps.iter().cloned().chain([Arc::from(step)]).collect();
            child.each = each.map(|each| (each, dependencies.clone()));
            child.after = after;
            child.base = base.clone();
            children.push((key, self.instances.len()));
            self.by_path[path].push(self.instances.len());
            self.instances.push(child);
        }
        Ok(Called::Known(children))
    }

    /// Computes the dependencies that every resource in a call inherits: the `depends_on` of this
    /// call and of the enclosing ones.
    fn after(&mut self, instance: usize, call: &Call) -> Result<Dependencies, Blocked> {
        self.check_dependencies(instance, &call.depends_on.fixed)?;
        let mut joined = Union::default();
        joined.add(&self.instances[instance].after);
        self.join(instance, &call.depends_on.fixed, &Dependencies::NONE, &mut joined);
        self.joined(joined, call.span)
    }

    /// Combines the outputs of all instances of a call into one value.
    pub(super) fn whole(&mut self, instance: usize, at: usize) -> Result<Slot, Blocked> {
        let call = &self.module(instance).calls[at];
        let Called::Known(children) = &self.instances[instance].calls[at] else {
            return Err(Blocked);
        };
        let outputs = &self.configuration.modules[call.module].outputs;
        let mut joined = Union::default();
        let mut values = Vec::with_capacity(children.len());
        for (key, child) in children {
            let slots = &self.instances[*child].outputs;
            let mut entries = Vec::with_capacity(outputs.len());
            for (output, slot) in outputs.iter().zip(slots) {
                entries.push(entry(output.name, known(slot)?));
                joined.add(slot.dependencies());
            }
            values.push((*key, object(entries)));
        }
        let dependencies = self.joined(joined, call.span)?;
        Ok(Slot::Known(combine(call.expansion.as_ref(), values), dependencies))
    }
}
