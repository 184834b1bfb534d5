//! A catalog together with the state of its evaluation.

use std::sync::atomic::AtomicBool;

use strata_diagnostics::Span;
use strata_eval::TemplateTrace;
use strata_files::Files as _;
use strata_value::{Map, SecretTrail, Value};

use super::instance::{Instance, Slot};
use super::listed::Listed;
use super::resource::Evaluated;
use super::run::Run;
use crate::declaration::Module;
use crate::failure::failure;
use crate::layers::opaque;
use crate::{Catalog, Configuration, Draft, Failure, Resource};

/// The result of [`Configuration::inspect`]. It can say what each attribute is computed from.
pub struct Inspection<'c> {
    pub(super) configuration: &'c Configuration,
    pub(super) facts: Value,
    /// The root module's variables, with their ciphertext.
    pub(super) values: Map,
    pub(super) instances: Vec<Instance>,
    /// In the order of evaluation, which `instances` refer to.
    pub(super) resources: Vec<Evaluated>,
    pub(super) listed: Listed,
    catalog: Catalog,
    has_remote_assets: bool,
    concealed: Vec<Value>,
    trail: SecretTrail,
    has_undecided_validation: bool,
}

impl Configuration {
    /// Like [`Self::draft`], for the values of an [`Inspector`](crate::layers::Inspector).
    ///
    /// All that is computed from an encrypted value is unknown. If that decides which resources there are,
    /// the failure [says so](Failure::is_opaque).
    pub fn inspect(&self, facts: &Value, values: &Map) -> Result<Inspection<'_>, Failure> {
        self.check_inventory()?;
        let interrupt = AtomicBool::new(false);
        let mut run = Run::new(self, facts, &interrupt, Some(Listed::default()), None);
        let values_of_run = run.with_unknown_ciphertext(values);
        let mut run = run.all_tasks(&values_of_run).map_err(failure)?;

        let resources = run.resources.clone();
        let Draft { catalog, remote } = run.take_draft();
        Ok(Inspection {
            configuration: self,
            facts: facts.clone(),
            values: values.clone(),
            instances: run.instances,
            resources,
            listed: run.listed.unwrap_or_default(),
            catalog,
            has_remote_assets: !remote.is_empty(),
            concealed: run.concealed.take(),
            trail: run.trail,
            has_undecided_validation: run.has_undecided_validation,
        })
    }
}

impl Inspection<'_> {
    /// Evaluates the host again, and records how the templates make their strings.
    pub fn trace_templates(&self) -> TemplateTrace {
        let interrupt = AtomicBool::new(false);
        let trace = TemplateTrace::default();
        let mut run =
            Run::new(self.configuration, &self.facts, &interrupt, None, Some(trace.clone()));
        let values = run.with_unknown_ciphertext(&self.values);
        run.possible_tasks(&values);
        trace
    }
}

impl Run<'_> {
    /// Prepares the variables for a run without a key.
    fn with_unknown_ciphertext(&mut self, values: &Map) -> Map {
        self.has_opaque_values = values.iter().any(|entry| entry.value.contains_capsule());
        if self.has_opaque_values {
            values.map_values(|_, entry| opaque::as_unknown(&entry.value))
        } else {
            values.clone()
        }
    }
}

impl<'c> Inspection<'c> {
    /// The catalog, in which each asset from a server is empty.
    pub const fn catalog(&self) -> &Catalog {
        &self.catalog
    }

    /// Whether the catalog has an asset from a server.
    pub const fn has_remote_assets(&self) -> bool {
        self.has_remote_assets
    }

    /// Lists the values that went into `sensitive(…)`, a sensitive output, a module's sensitive variable or a
    /// [credential](crate::credentials). Each is as it was before, so it may have no mark. Do not show them.
    pub fn concealed(&self) -> Vec<Value> {
        let mut all = self.concealed.clone();
        for resource in &self.catalog.resources {
            all.extend(crate::credentials::of(resource).cloned());
        }
        all
    }

    /// The values of the root module's variables, with their ciphertext.
    pub const fn values(&self) -> &Map {
        &self.values
    }

    /// Visits the variables and the locals of all instances of all modules.
    ///
    /// `visit` gets the directory of the module as messages name it, an address such as `var.zone`, and the value.
    pub fn visit_values(&self, mut visit: impl FnMut(&str, String, &Value)) {
        for (at, instance) in self.instances.iter().enumerate() {
            let module = self.module(at);
            let directory = self.configuration.cache.files.display(&module.directory);
            for (variable, slot) in module.variables.iter().zip(&instance.variables) {
                if let Slot::Known(value, _) = slot {
                    visit(&directory, format!("var.{}", variable.declared.name), value);
                }
            }
            for (local, slot) in module.locals.iter().zip(&instance.locals) {
                if let Slot::Known(value, _) = slot {
                    visit(&directory, format!("local.{}", local.name), value);
                }
            }
        }
    }

    /// The guessed secrets, and all that is computed from them.
    pub const fn trail(&self) -> &SecretTrail {
        &self.trail
    }

    /// Whether a validation depends on an encrypted value, so that the host may fail after all.
    pub const fn has_undecided_validation(&self) -> bool {
        self.has_undecided_validation
    }

    /// See [`Configuration::locate`].
    pub fn locate(&self, resource: &Resource) -> Option<Span> {
        self.configuration.locate(resource)
    }

    /// Lists where the outputs of the catalog are declared.
    pub fn output_spans(&self) -> impl Iterator<Item = Span> {
        self.module(0).outputs.iter().map(|output| output.span)
    }

    pub(super) fn module(&self, instance: usize) -> &'c Module {
        let configuration = self.configuration;
        &configuration.modules[configuration.tree.paths[self.instances[instance].path].module]
    }
}
