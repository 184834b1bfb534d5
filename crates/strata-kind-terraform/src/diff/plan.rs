//! Evaluates one state of a stack, and records the files that this takes.
//!
//! A [`LoadRecipe`] says where the code and the variables are. Loading it gives a [`LoadedModule`], and evaluating
//! that gives a [`Plan`]. A comparison keeps the module, because it evaluates a side again for other purposes.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use strata_diagnostics::{Diagnostics, SourceMap, Span, Work};
use strata_eval::{Functions, Scope};
use strata_files::{Files, path};
use strata_repository::real;
use strata_terraform::boundary::Boundary;
use strata_terraform::stacks::{Checkout, OpenStack, StackDefinition};
use strata_terraform::{
    Footprint, Host, Inputs, InstalledModule, Item, Module, Moves, Purpose, RemoteCall, Review,
    Unreached, has_module, is_ignored_and_absent,
};

use super::changed::Way;
use crate::no_module;

/// Everything that is needed to load one state of a stack.
#[derive(Clone)]
pub(crate) struct LoadRecipe {
    /// The stack of a repository that the recipe was made from. A single module has none.
    pub stack: Option<OpenStack>,
    /// The directory of the root module.
    pub directory: String,
    pub machine: Arc<dyn Host>,
    /// The files to read instead of the machine's own.
    pub revision: Option<Arc<dyn Files>>,
    /// The absolute paths of the git submodules whose files are unknown.
    pub absent_submodules: Vec<String>,
    /// The absolute path of the repository. If it is set, the `.gitignore` files of the revision say which files are unknown.
    pub top: Option<String>,
    pub inputs: Inputs,
    pub sources: Arc<SourceMap>,
}

/// The values that `terraform plan` would start from, without a provider or a state, and the files that they come from.
///
/// Each set of paths has absolute paths, both as written and with links resolved.
#[derive(Default)]
pub(crate) struct Plan {
    pub items: Vec<Item>,
    pub review: Review,
    pub moves: Moves,
    pub warnings: Diagnostics,
    /// The paths of the directory of the root module.
    pub root_directory: BTreeSet<PathBuf>,
    /// The directories of the root module and its local modules.
    pub directories: BTreeSet<PathBuf>,
    /// The files of code and variables.
    pub loaded: BTreeSet<PathBuf>,
    /// The resources whose `prevent_destroy` is an expression that is true, with its location.
    pub protected: BTreeMap<String, Span>,
    /// The files and directories that functions have looked at.
    pub looked_at: BTreeSet<PathBuf>,
    /// The same paths with their readers, without those that only Terragrunt has looked at.
    pub file_reads: Vec<FileRead>,
    /// The calls of modules from git or a registry.
    pub remote_calls: Vec<RemoteCall>,
    /// The files and variables that Terragrunt has read, if the stack is one of its units.
    pub unit: Option<Footprint>,
    /// Whether the stack is a unit with code that Strata has not read, such as a module that was not fetched.
    pub has_unread_code: bool,
    /// Whether a variable file is encrypted together with its keys.
    pub has_encrypted_names: bool,
    /// The blocks and values that were not evaluated. It may have their items from the other side.
    pub skipped: Unreached,
    /// Whether both sides lack the skipped blocks, because no difference can reach one.
    pub lacks_blocks: bool,
}

impl Plan {
    /// Returns how the change may reach a variant of the stack, if this is its plan.
    pub(super) const fn way(&self) -> Way {
        if self.lacks_blocks { Way::Inputs } else { Way::Any }
    }

    /// Yields the variables of the root module, each with its name.
    pub(super) fn variables(&self) -> impl Iterator<Item = (&str, &Item)> {
        self.items.iter().filter_map(|item| Some((item.address.strip_prefix("var.")?, item)))
    }

    /// Returns the remote sources from which `terragrunt.stack.hcl` generates the unit, if it does.
    pub(crate) fn template_calls(&self) -> &[RemoteCall] {
        let generation = self.unit.as_ref().and_then(|unit| unit.generation.as_ref());
        generation.map_or(&[], |generation| &generation.calls)
    }
}

/// A module that is ready to be evaluated.
pub(crate) struct LoadedModule {
    pub recipe: Arc<LoadRecipe>,
    pub module: Module,
    host: Arc<PlanHost>,
    functions: Arc<Functions>,
}

/// The machine as the functions of a plan see it: it has the files of a revision, and time and chance are unknown.
struct PlanHost {
    machine: Arc<dyn Host>,
    revision: Option<Arc<dyn Files>>,
    absent_submodules: Vec<String>,
    top: Option<String>,
    /// The directories of all modules, once they are loaded. Functions may always read there.
    module_directories: OnceLock<Vec<String>>,
    reads: Mutex<Reads>,
}

/// The paths that functions were allowed to read.
#[derive(Default)]
struct Reads {
    /// Each path has the addresses of the blocks and values whose review has looked at it.
    readers_by_path: BTreeMap<String, BTreeSet<String>>,
    /// The address in the root module that the review is at. It is empty outside of a review.
    reader: String,
}

/// A file or directory that functions have looked at.
pub(crate) struct FileRead {
    /// Its absolute path, as written and with its links resolved.
    pub paths: BTreeSet<PathBuf>,
    /// The addresses of the blocks and values of the root module that it was for.
    pub readers: BTreeSet<String>,
}

impl LoadRecipe {
    pub(crate) fn of_stack(
        stack: &StackDefinition,
        checkout: &Checkout,
    ) -> Result<Self, Diagnostics> {
        Ok(Self::of_open_stack(checkout.open(stack)?, checkout))
    }

    pub(super) fn of_open_stack(stack: OpenStack, checkout: &Checkout) -> Self {
        Self {
            directory: stack.directory.clone(),
            machine: Arc::clone(&stack.host),
            revision: None,
            absent_submodules: Vec::new(),
            top: None,
            inputs: stack.inputs.clone(),
            sources: Arc::clone(&checkout.sources),
            stack: Some(stack),
        }
    }

    /// Returns the recipe for the variant of its stack that `reopen` makes. The recipe of a single module stays the same.
    pub(super) fn reopened(
        &self,
        reopen: impl FnOnce(&OpenStack) -> Result<OpenStack, Diagnostics>,
    ) -> Result<Self, Diagnostics> {
        let Some(stack) = &self.stack else { return Ok(self.clone()) };
        let stack = reopen(stack)?;
        let mut inputs = stack.inputs.clone();
        inputs.installed.clone_from(&self.inputs.installed);
        Ok(Self {
            directory: stack.directory.clone(),
            machine: Arc::clone(&stack.host),
            stack: Some(stack),
            inputs,
            ..self.clone()
        })
    }

    /// Lists the calls of modules from git or a registry. There are none if the stack does not load.
    pub(crate) fn remote_calls(self) -> Vec<RemoteCall> {
        let Ok(loaded) = self.load() else { return Vec::new() };
        loaded.module.remote_calls().to_vec()
    }

    pub(crate) fn load(self) -> Result<LoadedModule, Diagnostics> {
        let host = Arc::new(PlanHost {
            machine: Arc::clone(&self.machine),
            revision: self.revision.clone(),
            absent_submodules: self.absent_submodules.clone(),
            top: self.top.clone(),
            module_directories: OnceLock::new(),
            reads: Mutex::default(),
        });
        let directory = &self.directory;
        let is_unit = self.stack.as_ref().is_some_and(|stack| stack.unit.is_some());
        if !is_unit && !has_module(host.files(), directory) {
            return Err(no_module(directory));
        }
        let module = Module::load(&*host, directory, &self.inputs, &self.sources)?;
        let _ = host.module_directories.set(module.directories());
        let functions =
            strata_terraform::functions(host.clone(), directory, Arc::clone(&self.sources));
        Ok(LoadedModule { recipe: Arc::new(self), module, host, functions })
    }

    /// Lists the modules that `terraform init` has installed, and that the stack's calls would enter.
    pub(super) fn installed_modules(&self) -> Vec<InstalledModule> {
        let files = self.revision.as_deref().unwrap_or_else(|| self.machine.files());
        let mut modules = InstalledModule::list(files, &self.directory);
        if modules.is_empty() {
            return modules;
        }
        let mut trial = self.clone();
        trial.inputs.installed.clone_from(&modules);
        let Ok(loaded) = trial.load() else { return Vec::new() };
        let entered = loaded.module.directories();
        modules.retain(|module| entered.contains(&path::join(&self.directory, &module.directory)));
        modules
    }
}

impl LoadedModule {
    /// See [`Module::restarted`].
    pub(super) fn restarted(&self, purpose: Purpose, skipped: Unreached) -> Self {
        Self {
            recipe: Arc::clone(&self.recipe),
            module: self.module.restarted(purpose, skipped),
            host: Arc::clone(&self.host),
            functions: Arc::clone(&self.functions),
        }
    }

    /// Lists the [places](RemoteCall::place) of the modules that the stack cannot enter.
    pub(super) fn unread_modules(&self) -> BTreeSet<String> {
        let mut places = self.recipe.inputs.opaque.clone();
        for call in self.module.remote_calls() {
            if call.read.is_none() {
                places.insert(call.place.clone());
            }
        }
        if let Some(stack) = &self.recipe.stack {
            places.extend(stack.unknown_code.iter().cloned());
        }
        places
    }

    /// Lists what functions have looked at so far.
    fn file_reads(&self) -> Vec<FileRead> {
        let mut found = Vec::new();
        for (written, readers) in &self.host.reads().readers_by_path {
            found.push(FileRead { paths: self.host.absolute([written]), readers: readers.clone() });
        }
        found
    }

    pub(crate) fn items(&mut self) -> Vec<Item> {
        Work::Evaluation.add();
        self.module.items(&scope_with(&self.functions))
    }

    pub(super) fn review(&mut self) -> Review {
        let on_enter = |address: &str| address.clone_into(&mut self.host.reads().reader);
        let review = self.module.review(&scope_with(&self.functions), &on_enter);
        self.host.reads().reader.clear();
        review
    }

    /// See [`Module::boundary`].
    pub(super) fn boundary(&mut self, top: &str) -> Boundary {
        let unit = self.recipe.stack.as_ref().and_then(|stack| stack.unit.as_ref());
        self.module.boundary(&scope_with(&self.functions), top, unit)
    }

    /// Evaluates the stack for a comparison, without the `skipped` blocks and values.
    pub(super) fn plan(&mut self, skipped: Unreached) -> Plan {
        self.module = self.module.restarted(Purpose::Comparison, skipped.clone());
        let items = self.items();
        let moves = self.module.moves();
        let protected = self.module.computed_protections(&scope_with(&self.functions));
        let review = self.review();
        let directories = self.module.directories();
        let file_reads = self.file_reads();
        let mut plan = Plan {
            items,
            review,
            moves,
            protected,
            warnings: self.module.warnings().clone(),
            root_directory: self.host.absolute(directories.first()),
            directories: self.host.absolute(&directories),
            loaded: self.host.absolute(&self.module.files()),
            looked_at: file_reads.iter().flat_map(|read| read.paths.clone()).collect(),
            file_reads,
            remote_calls: self.module.remote_calls().to_vec(),
            has_encrypted_names: self.module.has_encrypted_names(),
            skipped,
            ..Plan::default()
        };
        if let Some(stack) = &self.recipe.stack {
            plan.has_unread_code = stack.has_unread_code();
            plan.unit.clone_from(&stack.unit);
        }
        if let Some(unit) = &plan.unit {
            plan.directories.insert(unit.directory.clone().into());
            let template = unit.generation.as_ref().and_then(|found| found.template.as_ref());
            plan.directories.extend(template.map(PathBuf::from));
            plan.loaded.extend(unit.loaded.iter().map(PathBuf::from));
            plan.looked_at.extend(unit.looked_at.difference(&unit.loaded).map(PathBuf::from));
        }
        plan
    }
}

fn scope_with(functions: &Functions) -> Scope<'_> {
    Scope::new().with_functions(functions).keeping_marks()
}

impl PlanHost {
    fn reads(&self) -> MutexGuard<'_, Reads> {
        self.reads.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn resolved(&self, path: &str) -> PathBuf {
        real(self.files().identity(path))
    }

    /// Makes each path absolute twice: as it is written, and with its links resolved.
    fn absolute<'p>(&self, paths: impl IntoIterator<Item = &'p String>) -> BTreeSet<PathBuf> {
        let base = self.working_directory();
        let mut all = BTreeSet::new();
        for written in paths {
            all.insert(path::join(&base, written).into());
            all.insert(path::join(&base, &self.files().identity(written)).into());
        }
        all
    }

    fn is_in_a_module(&self, path: &str) -> bool {
        let resolved = self.resolved(path);
        let Some(directories) = self.module_directories.get() else { return false };
        directories.iter().any(|directory| resolved.starts_with(self.resolved(directory)))
    }
}

impl Host for PlanHost {
    fn files(&self) -> &dyn Files {
        self.revision.as_deref().unwrap_or_else(|| self.machine.files())
    }

    /// Checks a read, and records it if it is allowed.
    fn may_read(&self, path: &str) -> bool {
        let is_allowed = self.machine.may_read(path) || self.is_in_a_module(path);
        if is_allowed {
            let Reads { readers_by_path, reader } = &mut *self.reads();
            let readers = readers_by_path.entry(path.to_owned()).or_default();
            if !reader.is_empty() {
                readers.insert(reader.clone());
            }
        }
        is_allowed
    }

    fn is_unavailable(&self, path: &str) -> bool {
        let is_ignored = match &self.top {
            Some(top) => {
                let absolute = path::join(&self.working_directory(), path);
                is_ignored_and_absent(self.files(), top, &absolute)
            }
            None => self.machine.is_unavailable(path),
        };
        let is_in = |submodule| self.resolved(path).starts_with(submodule);
        is_ignored || self.absent_submodules.iter().any(is_in)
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
