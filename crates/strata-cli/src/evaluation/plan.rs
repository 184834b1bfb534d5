//! All values and arguments of a Terraform module, for `eval --expand` and `diff`.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_eval::Scope;
use strata_files::path::PathExt as _;
use strata_files::{Disk, Files};
use strata_terraform::{Inputs, Item, Module, has_module};
use strata_value::{Map, Value};

use super::context::no_module;
use super::system::System;
use super::{ModuleOptions, placeholder, replace_unknown, unset_placeholder};

/// What a plan would start from, without a provider or a state.
#[derive(Default)]
pub(crate) struct Plan {
    pub(crate) items: Vec<Item>,
    pub(crate) warnings: Diagnostics,
    /// Those of the root and its local modules.
    pub(crate) directories: Vec<String>,
    /// The absolute paths that functions have looked at.
    pub(crate) looked_at: BTreeSet<String>,
}

impl Plan {
    /// Reads a module from the disk, or from a revision. `given` are the names of `--scope` and `--var`.
    pub(crate) fn of(
        directory: &Path,
        revision: Option<Arc<dyn Files>>,
        options: &ModuleOptions,
        given: Map,
        sources: &Arc<SourceMap>,
    ) -> Result<Self, Diagnostics> {
        let mut inputs = Inputs::default();
        inputs.given = given;
        inputs.options = options.inputs(revision.as_deref(), sources)?;
        let files = revision.unwrap_or_else(|| Arc::new(Disk::unconfined()));
        let name = directory.slashed();
        if !has_module(&*files, &name) {
            return Err(no_module(&name));
        }
        let system = Arc::new(System::for_plan(options.allowed(directory)?, files));
        let mut module = Module::load(&*system, &name, &inputs, sources)?;
        system.allow(&module.directories());
        let functions = strata_terraform::functions(system.clone(), &name, Arc::clone(sources));
        Ok(Self {
            items: module.items(&Scope::new().with_functions(&functions).keeping_marks()),
            warnings: module.warnings().clone(),
            directories: module.directories(),
            looked_at: system.looked_at(),
        })
    }

    /// Replaces each unknown value of an item with a string that names its causes.
    pub(crate) fn with_placeholders(item: &Item, value: &Value) -> Value {
        replace_unknown(value, &mut |path, unknown| {
            let causes = item.causes(path);
            Value::string(unset_placeholder(causes).unwrap_or_else(|| placeholder(causes)))
                .at(unknown.origin())
        })
    }
}
