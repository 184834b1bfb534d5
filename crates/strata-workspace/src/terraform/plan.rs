//! Evaluates one state of a stack, and notes the files that this takes.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_diagnostics::Diagnostics;
use strata_eval::{Functions, Scope};
use strata_files::Files;
use strata_files::path::{self, PathExt as _};
use strata_terraform::{Host, Inputs, Item, Module, Review, has_module};

use super::{Stack, no_module};
use crate::real;

/// One side of a comparison.
#[derive(Default)]
pub(super) struct Side {
    /// In the workspace that the user has chosen, or in `default`.
    pub plan: Plan,
    /// With an unknown workspace, if the code uses it and the user has not chosen one.
    pub in_any_workspace: Option<Plan>,
}

/// What a plan would start from, without a provider or a state. Its paths are absolute, both as written and with links resolved.
#[derive(Default)]
pub(super) struct Plan {
    pub items: Vec<Item>,
    pub review: Review,
    pub warnings: Diagnostics,
    /// The directory of the root module.
    pub home: BTreeSet<PathBuf>,
    /// Those of the root and its local modules.
    pub directories: BTreeSet<PathBuf>,
    /// The files of code and variables.
    pub loaded: BTreeSet<PathBuf>,
    /// The files and directories that functions have looked at.
    pub looked_at: BTreeSet<PathBuf>,
}

/// A module that is ready to be evaluated.
pub(super) struct Loaded {
    pub module: Module,
    functions: Arc<Functions>,
    host: Arc<PlanHost>,
}

/// The machine with the files of a revision. Time and chance are unknown, as in a plan.
struct PlanHost {
    machine: Arc<dyn Host>,
    revision: Option<Arc<dyn Files>>,
    /// Functions may read the directories of all modules.
    directories: OnceLock<Vec<PathBuf>>,
    looked_at: Mutex<BTreeSet<String>>,
}

impl Side {
    /// Without a `revision`, the files are those of the machine.
    pub(super) fn new(
        stack: &Stack,
        revision: Option<&Arc<dyn Files>>,
    ) -> Result<Self, Diagnostics> {
        let mut inputs = stack.inputs(revision.map(|it| &**it))?;
        let plan = Loaded::new(stack, revision, &inputs)?.into_plan();
        let mut in_any_workspace = None;
        if plan.review.has_open_workspace {
            inputs.is_any_workspace = true;
            in_any_workspace = Some(Loaded::new(stack, revision, &inputs)?.into_plan());
        }
        Ok(Self { plan, in_any_workspace })
    }

    pub(super) fn plans(&self) -> impl Iterator<Item = &Plan> {
        [&self.plan].into_iter().chain(&self.in_any_workspace)
    }
}

impl Loaded {
    pub(super) fn new(
        stack: &Stack,
        revision: Option<&Arc<dyn Files>>,
        inputs: &Inputs,
    ) -> Result<Self, Diagnostics> {
        let host = Arc::new(PlanHost {
            machine: Arc::clone(&stack.machine),
            revision: revision.cloned(),
            directories: OnceLock::new(),
            looked_at: Mutex::default(),
        });
        let name = stack.directory.slashed();
        if !has_module(host.files(), &name) {
            return Err(no_module(&name));
        }
        let module = Module::load(&*host, &name, inputs, &stack.sources)?;
        host.directories
            .get_or_init(|| module.directories().iter().map(|it| host.resolved(it)).collect());
        let functions =
            strata_terraform::functions(host.clone(), &name, Arc::clone(&stack.sources));
        Ok(Self { module, functions, host })
    }

    pub(super) fn items(&mut self) -> Vec<Item> {
        self.module.items(&Scope::new().with_functions(&self.functions).keeping_marks())
    }

    fn into_plan(mut self) -> Plan {
        let items = self.items();
        let review =
            self.module.review(&Scope::new().with_functions(&self.functions).keeping_marks());
        let directories = self.module.directories();
        let looked_at = self.host.looked_at.lock().unwrap_or_else(PoisonError::into_inner);
        Plan {
            items,
            review,
            warnings: self.module.warnings().clone(),
            home: self.host.absolute(directories.first()),
            directories: self.host.absolute(&directories),
            loaded: self.host.absolute(&self.module.files()),
            looked_at: self.host.absolute(&*looked_at),
        }
    }
}

impl PlanHost {
    fn resolved(&self, path: &str) -> PathBuf {
        real(self.files().identity(path))
    }

    fn absolute<'p>(&self, paths: impl IntoIterator<Item = &'p String>) -> BTreeSet<PathBuf> {
        let base = self.working_directory();
        let mut all = BTreeSet::new();
        for written in paths {
            all.insert(path::join(&base, written).into());
            all.insert(path::join(&base, &self.files().identity(written)).into());
        }
        all
    }
}

impl Host for PlanHost {
    fn files(&self) -> &dyn Files {
        self.revision.as_deref().unwrap_or_else(|| self.machine.files())
    }

    fn may_read(&self, path: &str) -> bool {
        let resolved = self.resolved(path);
        let mut directories = self.directories.get().into_iter().flatten();
        let is_allowed =
            directories.any(|it| resolved.starts_with(it)) || self.machine.may_read(path);
        if is_allowed {
            self.looked_at.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned());
        }
        is_allowed
    }

    fn is_repeatable(&self) -> bool {
        true
    }

    fn working_directory(&self) -> String {
        self.machine.working_directory()
    }

    fn home(&self) -> Option<String> {
        self.machine.home()
    }

    fn environment(&self, name: &str) -> Option<String> {
        self.machine.environment(name)
    }

    fn rsa_decrypt(&self, ciphertext: &[u8], key: &str) -> Result<Vec<u8>, String> {
        self.machine.rsa_decrypt(ciphertext, key)
    }
}
